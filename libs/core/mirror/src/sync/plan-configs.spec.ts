import { CONFIG_SOURCES } from '@milena/config-schema';
import { LONG_MAX_TEXT } from '@milena/model';
import { initialConfigs, planConfigs } from './plan-configs';

type Configs = Record<string, string>;

function plan({ set = {}, inherited = {}, local = {} }: { set?: Configs; inherited?: Configs; local?: Configs }) {
  const from = (configs: Configs, configSource: number) =>
    Object.entries(configs).map(([name, value]) => ({ name, value, configSource }));
  const source = [...from(set, CONFIG_SOURCES.topic), ...from(inherited, CONFIG_SOURCES.static)];
  const { changes, skipped } = planConfigs(source, new Map(Object.entries(local)));
  return { changes: Object.fromEntries(changes), skipped };
}

describe('planConfigs', () => {
  it("takes the source's defaults only of the keys that decide what is retained or accepted", () => {
    const inherited = {
      'retention.ms': '-1',
      'cleanup.policy': '',
      'segment.ms': '5',
      'message.format.version': '2.8-IV1',
    };
    expect(plan({ inherited, set: { 'min.insync.replicas': '2' } })).toEqual({
      changes: { 'retention.ms': '-1', 'cleanup.policy': '', 'min.insync.replicas': '2' },
      skipped: [],
    });
  });

  it("neither copies nor removes the protection of the schema registry's topic", () => {
    const configs = { 'schema.registry.topic.protected': 'true' };
    expect([plan({ set: configs }).changes, plan({ local: configs }).changes]).toEqual([{}, {}]);
  });

  it('deletes what the source no longer sets, but never falls back to the retention of this cluster', () => {
    const local = { 'segment.ms': '5', 'message.timestamp.after.max.ms': '7', 'retention.ms': '-1', 'flush.ms': '1' };
    expect(plan({ set: { 'flush.ms': '1' }, local })).toStrictEqual({
      changes: { 'segment.ms': undefined },
      skipped: [],
    });
  });

  it('leaves throttles and tiering alone on both sides', () => {
    const set = {
      'remote.storage.enable': 'true',
      'local.retention.ms': '1',
      'leader.replication.throttled.replicas': '*',
    };
    expect(plan({ set, local: { 'reassignment.throttled.rate': '9' } })).toStrictEqual({ changes: {}, skipped: [] });
  });

  it('reports an unknown key and an invalid value, and mirrors the rest', () => {
    expect(plan({ set: { constructor: 'x', 'segment.bytes': '100', 'segment.ms': '5' } })).toEqual({
      changes: { 'segment.ms': '5' },
      skipped: ['unknown topic config constructor', expect.stringMatching(/100.*segment.bytes|segment.bytes.*100/)],
    });
  });

  it('ignores a value that the source hides', () => {
    const hidden = { name: 'segment.ms', value: null, configSource: CONFIG_SOURCES.topic };
    expect(planConfigs([hidden], new Map())).toEqual({ changes: new Map(), skipped: [] });
  });

  it('translates message.timestamp.difference.max.ms, unless its successors are set', () => {
    const [before, after] = ['before', 'after'].map((side) => `message.timestamp.${side}.max.ms`) as [string, string];
    const old = { 'message.timestamp.difference.max.ms': '7' };
    expect(plan({ set: old })).toEqual({ changes: { [before]: '7', [after]: '7' }, skipped: [] });
    expect(plan({ set: { ...old, [after]: '3' }, inherited: { [before]: LONG_MAX_TEXT } }).changes).toEqual({
      [before]: '7',
      [after]: '3',
    });
  });
});

describe('initialConfigs', () => {
  it.each([
    ['compact', true, 'compact'],
    ['compact', false, 'delete'],
    ['', true, 'delete'],
  ])('for the policy %j and a start time %s has the policy %s, and no retention', (policy, hasStartTime, expected) => {
    const source = Object.entries({ 'delete.retention.ms': '5', 'cleanup.policy': policy }).map(([name, value]) => ({
      name,
      value,
      configSource: CONFIG_SOURCES.topic,
    }));
    const configs = initialConfigs(source, hasStartTime);
    expect([configs.get('cleanup.policy'), configs.get('retention.ms')]).toEqual([expected, '-1']);
  });
});

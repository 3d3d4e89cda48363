import { PROCESS_ROLES } from '@milena/model';
import { withoutDynamicConfigs } from './typed-config';
import { problemText, type ConfigEntry, type ConfigOrigin } from './config-value';
import { resolveServerConfig } from './resolve-server-config';

const MINIMAL = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'CONTROLLER' };

function entries(texts: Record<string, string>, source: ConfigOrigin['source'] = 'file'): ConfigEntry[] {
  return Object.entries(texts).map(([key, text], index) => ({
    key,
    text,
    origin: { source, place: source === 'file' ? `server.properties:${index + 1}` : source },
  }));
}

function problems(texts: Record<string, string>): readonly string[] {
  const resolved = resolveServerConfig(entries(texts));
  return resolved.ok ? [] : resolved.problems.map(problemText);
}

function configOf(list: readonly ConfigEntry[]) {
  const resolved = resolveServerConfig(list);
  if (!resolved.ok) throw new Error(resolved.problems.map(problemText).join('\n'));
  return resolved;
}

describe('resolveServerConfig', () => {
  it("fills in Kafka's defaults", () => {
    const { config, warnings } = configOf(entries(MINIMAL));
    expect(config.number('broker.session.timeout.ms')).toBe(9000);
    expect(config.boolean('auto.create.topics.enable')).toBe(true);
    expect(config.list('process.roles')).toEqual(['broker']);
    expect(config.string('broker.rack')).toBeUndefined();
    expect(config.isGiven('num.partitions')).toBe(false);
    expect(warnings).toEqual([]);
  });

  it('preserves the text of a long above 2^53 and clamps its number', () => {
    const { config } = configOf(entries({ ...MINIMAL, 'log.retention.ms': '9223372036854775807' }));
    expect(config.text('log.retention.ms')).toBe('9223372036854775807');
    expect(withoutDynamicConfigs(config).number('log.retention.ms')).toBe(Number.MAX_SAFE_INTEGER);
  });

  it('lets a later entry override an earlier one', () => {
    const both = [
      ...entries({ ...MINIMAL, 'num.partitions': '3' }),
      ...entries({ 'num.partitions': '6' }, 'environment'),
    ];
    const { config } = configOf(both);
    expect(config.number('num.partitions')).toBe(6);
    expect(config.origin('num.partitions').source).toBe('environment');
  });

  it('reports all errors at once, each with its location', () => {
    expect(problems({ 'process.roles': 'broker,king', 'node.id': '-2', 'log.segment.bytes': '10k' })).toEqual([
      `server.properties:1: process.roles: must be a list of ${PROCESS_ROLES.toSorted().join(', ')} (got "broker,king")`,
      'server.properties:2: node.id: must be an integer of 0 or more, or -1 (got "-2")',
      'controller.listener.names: is required but not set',
      'server.properties:3: log.segment.bytes: must be an integer from 1048576 to 2147483647, in bytes (got "10k")',
    ]);
  });

  it('suggests the closest key for a misspelt one', () => {
    expect(problems({ ...MINIMAL, 'log.segmnet.bytes': '1' })).toEqual([
      'server.properties:4: log.segmnet.bytes: unknown key, did you mean log.segment.bytes?',
    ]);
    expect(problems({ ...MINIMAL, 'my.own.plugin.setting.of.some.kind': '1' })).toEqual([
      'server.properties:4: my.own.plugin.setting.of.some.kind: unknown key',
    ]);
  });

  it('warns once about a Kafka key without effect, and keeps its value', () => {
    const twice = { ...MINIMAL, 'num.io.threads': '8', 'listener.name.internal.num.network.threads': '2' };
    const { warnings, config } = configOf([...entries(twice), ...entries({ 'num.io.threads': '16' }, 'environment')]);
    expect(config.text('num.io.threads')).toBe('16');
    expect(warnings.map(({ key }) => key)).toEqual(['listener.name.internal.num.network.threads', 'num.io.threads']);
  });

  it('only warns about an unknown key from the environment', () => {
    const { warnings } = configOf([...entries(MINIMAL), ...entries({ opts: '-Xmx1G' }, 'environment')]);
    expect(warnings.map(({ key }) => key)).toEqual(['opts']);
  });
});

describe('tiered storage', () => {
  const TIERED = { 'remote.log.storage.system.enable': 'true', 'remote.log.storage.url': 's3://bucket/prefix' };

  it('is rejected in ZooKeeper mode', () => {
    expect(problems({ ...MINIMAL, ...TIERED })).toEqual([]);
    expect(problems({ 'zookeeper.connect': 'zk:2181', ...TIERED })).toEqual([expect.stringContaining('KRaft mode')]);
  });

  it('requires a local retention within the total retention, as in Kafka', () => {
    const retention = { 'log.retention.hours': '1', 'log.local.retention.ms': '3600001' };
    expect(problems({ ...MINIMAL, ...retention })).toEqual([]);
    expect(problems({ ...MINIMAL, ...retention, ...TIERED })).toEqual([expect.stringContaining('value: 3600000')]);
  });
});

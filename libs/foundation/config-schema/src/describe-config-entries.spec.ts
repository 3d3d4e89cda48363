import {
  describeBrokerConfigEntries,
  describeClientMetricsConfigEntries,
  describeClusterConfigEntries,
  describeGroupConfigEntries,
  describeTopicConfigEntries,
} from './describe-config-entries';
import { resolveServerConfig } from './resolve-server-config';
import { layeredServerConfig, type ServerConfigLayers } from './server-config-layers';

/** The topic configs that Kafka 4.4 returns in DescribeConfigs. */
const TOPIC_KEYS_OF_KAFKA = `
cleanup.policy compression.gzip.level compression.lz4.level compression.type
compression.zstd.level delete.retention.ms errors.deadletterqueue.group.enable file.delete.delay.ms
flush.messages flush.ms follower.replication.throttled.replicas index.interval.bytes
leader.replication.throttled.replicas local.retention.bytes local.retention.ms max.compaction.lag.ms
max.decompressed.message.bytes max.message.bytes message.timestamp.after.max.ms message.timestamp.before.max.ms
message.timestamp.type min.cleanable.dirty.ratio min.compaction.lag.ms min.insync.replicas
preallocate remote.copy.lag.bytes remote.copy.lag.ms remote.log.copy.disable
remote.log.delete.on.disable remote.storage.enable retention.bytes retention.ms
segment.bytes segment.index.bytes segment.jitter.ms segment.ms
unclean.leader.election.enable
`
  .trim()
  .split(/\s+/);

type Entries = Readonly<Record<string, string>>;
const map = (entries: Entries = {}) => new Map(Object.entries(entries));

function layers(given: { server?: Entries; cluster?: Entries; broker?: Entries } = {}): ServerConfigLayers {
  const keys = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'C', ...given.server };
  const origin = { source: 'file', place: 'f:1' } as const;
  const resolved = resolveServerConfig(Object.entries(keys).map(([key, text]) => ({ key, text, origin })));
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return { server: resolved.config, cluster: map(given.cluster), broker: map(given.broker) };
}

function topicLine(name: string, own: Entries, given?: Parameters<typeof layers>[0]) {
  return describeTopicConfigEntries(map(own), layers(given)).find((line) => line.name === name);
}

describe('the effective broker configuration', () => {
  it('prefers per-broker configs to cluster-wide ones, and those to static ones', () => {
    const server = { 'message.max.bytes': '1', 'log.segment.bytes': '2000000', 'log.roll.ms': '5' };
    const cluster = { 'message.max.bytes': '2', 'log.segment.bytes': '3000000' };
    const config = layeredServerConfig(layers({ server, cluster, broker: { 'message.max.bytes': '3' } }));
    expect(config.number('message.max.bytes')).toBe(3);
    expect(config.number('log.segment.bytes')).toBe(3_000_000);
    expect(config.number('log.roll.ms')).toBe(5);
    expect(config.origin('message.max.bytes')).toEqual({ source: 'dynamic', place: 'broker' });
    expect(config.isGiven('log.segment.bytes')).toBe(true);
  });

  it('ignores read-only configs and unparsable values that a newer version wrote', () => {
    const cluster = { 'num.partitions': '9', 'message.max.bytes': 'many', 'no.such.key': '1', constructor: '1' };
    const config = layeredServerConfig(layers({ cluster }));
    expect(config.number('num.partitions')).toBe(1);
    expect(config.number('message.max.bytes')).toBe(1_048_588);
  });
});

describe('described topic configs', () => {
  it('list all synonyms in order of precedence', () => {
    const server = { 'log.retention.hours': '2' };
    const line = topicLine('retention.ms', { 'retention.ms': '5' }, { server, broker: { 'log.retention.ms': '7' } });
    expect(line).toMatchObject({
      value: '5',
      source: 'topic',
      readOnly: false,
      synonyms: [
        { name: 'retention.ms', value: '5', source: 'topic' },
        { name: 'log.retention.ms', value: '7', source: 'broker' },
        { name: 'log.retention.hours', value: '2', source: 'static' },
        { name: 'log.retention.hours', value: '168', source: 'default' },
      ],
    });
  });

  it('convert an inherited value to the unit of the topic config, with source default if only a unit variant is set', () => {
    const line = topicLine('retention.ms', {}, { server: { 'log.retention.hours': '2' } });
    expect(line).toMatchObject({ value: '7200000', source: 'default', synonyms: [] });
  });

  it('list the unit variants of a broker config after it, ordered by source', () => {
    const server = { 'log.roll.ms': '999999', 'log.roll.hours': '5' };
    const line = topicLine('segment.ms', {}, { server, cluster: { 'log.roll.ms': '55555' } });
    expect(line).toMatchObject({
      value: '55555',
      source: 'cluster',
      synonyms: [
        { name: 'log.roll.ms', value: '55555', source: 'cluster' },
        { name: 'log.roll.ms', value: '999999', source: 'static' },
        { name: 'log.roll.hours', value: '5', source: 'static' },
        { name: 'log.roll.hours', value: '168', source: 'default' },
      ],
    });
  });

  it('show values in normalized form', () => {
    expect(topicLine('min.cleanable.dirty.ratio', { 'min.cleanable.dirty.ratio': ' 1 ' })).toMatchObject({
      value: '1.0',
      synonyms: [{ value: '1.0' }, { name: 'log.cleaner.min.cleanable.ratio', value: '0.5' }],
    });
  });

  it('have the same names as in Kafka 4.4', () => {
    const names = describeTopicConfigEntries(map(), layers()).map(({ name }) => name);
    expect(names.sort()).toEqual(TOPIC_KEYS_OF_KAFKA);
  });
});

describe('described group configs', () => {
  it('prefer the override of the group to the broker synonym', () => {
    const given = layers({ server: { 'group.consumer.session.timeout.ms': '50000' } });
    const lines = describeGroupConfigEntries(map({ 'consumer.session.timeout.ms': '55000' }), given);
    expect(lines).toHaveLength(21);
    expect(lines.find(({ name }) => name === 'consumer.session.timeout.ms')).toMatchObject({
      value: '55000',
      source: 'group',
      synonyms: [
        { name: 'consumer.session.timeout.ms', value: '55000', source: 'group' },
        { name: 'group.consumer.session.timeout.ms', value: '50000', source: 'static' },
        { name: 'group.consumer.session.timeout.ms', value: '45000', source: 'default' },
      ],
    });
    expect(lines.find(({ name }) => name === 'share.isolation.level')).toMatchObject({
      value: 'read_uncommitted',
      synonyms: [{ name: 'share.isolation.level', source: 'default' }],
    });
  });
});

describe('described client metrics configs', () => {
  it('are the values of the subscription and the defaults', () => {
    expect(describeClientMetricsConfigEntries(map({ metrics: 'a,b' }))).toMatchObject([
      { name: 'interval.ms', value: '300000', source: 'default', synonyms: [] },
      { name: 'match', value: '', source: 'default' },
      { name: 'metrics', value: 'a,b', source: 'client metrics', synonyms: [{ value: 'a,b' }] },
    ]);
  });
});

describe('described broker configs', () => {
  it('show which configs can be updated dynamically', () => {
    const lines = new Map(
      describeBrokerConfigEntries(layers({ cluster: { 'num.partitions': '9' } })).map((line) => [line.name, line]),
    );
    expect(lines.get('message.max.bytes')).toMatchObject({ readOnly: false, source: 'default', type: 'int' });
    expect(lines.get('num.partitions')).toMatchObject({ readOnly: true, source: 'default', value: '1' });
    expect(lines.get('node.id')).toMatchObject({ readOnly: true, source: 'static', value: '1' });
    expect(lines.get('log.retention.ms')).toMatchObject({ value: undefined, source: 'default', synonyms: [] });
  });

  it('include unknown dynamic configs but hide their values', () => {
    const lines = describeBrokerConfigEntries(
      layers({ cluster: { 'my.key': 'secret' }, broker: { 'my.key': 'secret' } }),
    );
    expect(lines.at(-1)).toEqual({
      name: 'my.key',
      value: undefined,
      source: 'broker',
      readOnly: true,
      sensitive: true,
      type: undefined,
      doc: undefined,
      synonyms: [
        { name: 'my.key', value: undefined, source: 'broker' },
        { name: 'my.key', value: undefined, source: 'cluster' },
      ],
    });
    expect(lines.filter(({ name }) => name === 'my.key')).toHaveLength(1);
  });

  it('never show a password', () => {
    const lines = describeBrokerConfigEntries(layers({ server: { 'ssl.keystore.password': 'open sesame' } }));
    expect(JSON.stringify(lines)).not.toContain('open sesame');
  });

  it('of the default broker resource are only those that are set', () => {
    expect(describeClusterConfigEntries(map({ 'message.max.bytes': '5', 'my.key': '1' }))).toMatchObject([
      { name: 'message.max.bytes', value: '5', source: 'cluster', synonyms: [{ value: '5', source: 'cluster' }] },
      { name: 'my.key', value: undefined, source: 'cluster', sensitive: true },
    ]);
  });
});

describe.each([
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
])('the throttle rate %s', (key) => {
  const described = (given?: Parameters<typeof layers>[0]) =>
    describeBrokerConfigEntries(layers(given)).find(({ name }) => name === key);

  it('is not described while it is not set', () => {
    expect(described()).toBeUndefined();
  });

  it.each(['server', 'cluster', 'broker'])('is described when the %s layer sets it', (layer) => {
    expect(described({ [layer]: { [key]: '5' } })).toMatchObject({ value: '5' });
  });
});

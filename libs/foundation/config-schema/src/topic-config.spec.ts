import { resolveServerConfig } from './resolve-server-config';
import { resolveTopicConfig, topicKeyValidValues, validateTopicConfig } from './topic-config';

function server(texts: Record<string, string> = {}) {
  const all = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'CONTROLLER', ...texts };
  const resolved = resolveServerConfig(
    Object.entries(all).map(([key, text]) => ({ key, text, origin: { source: 'file', place: 'f:1' } })),
  );
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return resolved.config;
}

describe('validateTopicConfig', () => {
  it('accepts known keys, and null for the default', () => {
    expect(
      validateTopicConfig([
        ['retention.ms', '-1'],
        ['cleanup.policy', 'compact,delete'],
        ['segment.bytes', null],
      ]),
    ).toEqual({ ok: true, value: undefined });
  });

  it.each([
    [
      [['retention.ms', '-2']],
      'Invalid value -2 for configuration retention.ms: retention.ms must be an integer of -1 or more, in milliseconds (got "-2")',
    ],
    [[['retention.msec', '1']], 'Unknown topic config name: retention.msec, did you mean retention.ms?'],
    [[['constructor', '1']], 'Unknown topic config name: constructor'],
    [[['__proto__', '1']], 'Unknown topic config name: __proto__'],
    [
      [
        ['min.compaction.lag.ms', '10'],
        ['max.compaction.lag.ms', '5'],
      ],
      'min.compaction.lag.ms must not be greater than max.compaction.lag.ms',
    ],
  ] as const)('rejects %j with INVALID_CONFIG', (entries, message) => {
    expect(validateTopicConfig(entries)).toEqual({ ok: false, error: { code: 'INVALID_CONFIG', message } });
  });
});

describe('topic config values that Kafka accepts', () => {
  it.each([
    ['cleanup.policy', ['', 'compact,delete', 'delete,delete', 'delete ,compact'], ['a', 'compact,', ',']],
    ['compression.gzip.level', ['-1', '1', '9', '+5'], ['-2', '0', '10', '']],
    ['compression.lz4.level', ['1', '17'], ['0', '18']],
    ['compression.type', ['gzip', ' producer', 'uncompressed'], ['', 'GZIP', 'none']],
    ['compression.zstd.level', ['-3', '0', '22'], ['23', '1.5']],
    ['errors.deadletterqueue.group.enable', ['TRUE', ' false '], ['yes', '']],
    ['leader.replication.throttled.replicas', ['', '*', '0:1, 1:2', '0:1,'], ['a', '0:x', '*,*', '-0:1']],
    ['local.retention.ms', ['-2', '0'], ['-3']],
    ['max.decompressed.message.bytes', ['1', '2147483639'], ['0', '2147483640']],
    ['preallocate', ['true'], ['1']],
    ['remote.copy.lag.ms', ['-1'], ['-2']],
    ['remote.upload.interval.ms', ['-1', '1'], ['0', '-2']],
    ['retention.bytes', ['-3', '9223372036854775807'], ['9223372036854775808']],
    ['retention.ms', ['-1', '0'], ['-2']],
    ['segment.jitter.ms', ['0'], ['-1']],
  ])('%s', (key, good, bad) => {
    const isTaken = (text: string) => validateTopicConfig([[key, text]]).ok;
    expect(good.filter((text) => !isTaken(text))).toEqual([]);
    expect(bad.filter(isTaken)).toEqual([]);
  });
});

describe('topicKeyValidValues', () => {
  it('knows the topic configs, and no properties of Object.prototype', () => {
    expect(topicKeyValidValues('retention.ms')).toBe('an integer of -1 or more, in milliseconds');
    expect(topicKeyValidValues('toString')).toBeUndefined();
  });
});

describe('resolveTopicConfig', () => {
  it('uses the topic override, then the broker synonym, then the default', () => {
    const own = new Map([['segment.bytes', '2097152']]);
    const config = resolveTopicConfig(own, server({ 'log.segment.bytes': '4194304', 'message.max.bytes': '2000' }));
    expect(config.number('segment.bytes')).toBe(2097152);
    expect(config.number('max.message.bytes')).toBe(2000);
    expect(config.origin('max.message.bytes')).toEqual({ source: 'broker', place: 'message.max.bytes' });
    expect(config.number('index.interval.bytes')).toBe(4096);
  });

  it('converts hours and minutes to milliseconds, and prefers the finer unit', () => {
    const hours = resolveTopicConfig(new Map(), server({ 'log.retention.hours': '2' }));
    expect(hours.number('retention.ms')).toBe(7_200_000);
    const minutes = resolveTopicConfig(new Map(), server({ 'log.retention.hours': '2', 'log.retention.minutes': '5' }));
    expect(minutes.number('retention.ms')).toBe(300_000);
    expect(resolveTopicConfig(new Map(), server({ 'log.retention.hours': '-1' })).number('retention.ms')).toBe(-1);
  });

  it.each([
    ['compact', []],
    ['compact,delete', ['delete']],
  ])('does not let a tiered topic inherit compaction from log.cleanup.policy=%s', (policy, expected) => {
    const policyOf = (tiered: string) =>
      resolveTopicConfig(new Map([['remote.storage.enable', tiered]]), server({ 'log.cleanup.policy': policy })).list(
        'cleanup.policy',
      );
    expect(policyOf('true')).toEqual(expected);
    expect(policyOf('false')).toContain('compact');
  });

  it('falls back to the broker config if a stored value does not parse', () => {
    const config = resolveTopicConfig(new Map([['segment.bytes', 'new-syntax']]), server());
    expect(config.number('segment.bytes')).toBe(1073741824);
  });
});

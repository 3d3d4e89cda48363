import { validateBrokerConfig } from './broker-config-rules';

function validationError(entries: Readonly<Record<string, string>>, brokers: 'one' | 'all' = 'all') {
  const checked = validateBrokerConfig(Object.entries(entries), brokers);
  return checked.ok ? undefined : [checked.error.code, checked.error.message];
}

describe('dynamic broker configs', () => {
  it('accepts configs that brokers apply at runtime', () => {
    expect(validationError({ 'message.max.bytes': '5', 'log.retention.ms': '-1' })).toBeUndefined();
    expect(validationError({ 'message.max.bytes': '5' }, 'one')).toBeUndefined();
  });

  it('accepts and validates dynamic Kafka configs that have no effect in Milena', () => {
    const entries = { 'num.io.threads': '9', 'log.cleaner.threads': '2' };
    expect(validationError(entries)).toBeUndefined();
    expect(validationError({ 'num.io.threads': '0' })).toEqual([
      'INVALID_REQUEST',
      expect.stringMatching(/of 1 or more/),
    ]);
  });

  it('accepts unknown names', () => {
    expect(validationError({ 'my.own.key': 'v', constructor: '1' })).toBeUndefined();
  });

  it('reports each config that cannot be updated at that level, and each invalid value', () => {
    const entries = { 'num.partitions': '5', 'ssl.provider': 'none', 'message.max.bytes': 'x' };
    expect(validationError(entries)).toEqual([
      'INVALID_REQUEST',
      expect.stringMatching(
        /num\.partitions cannot be updated dynamically; ssl.* only for a single broker.*; message\.max\.bytes must be/,
      ),
    ]);
    expect(validationError({ 'listener.name.a.ssl.keystore.location': '/x' }, 'one')).toEqual([
      'INVALID_REQUEST',
      expect.stringMatching(/replace its file/),
    ]);
  });

  it.each([
    ['config.providers', 'file'],
    ['config.providers.file.class', 'org.apache.kafka.common.config.provider.FileConfigProvider'],
    ['sasl.mechanism.inter.broker.protocol', '${file:/etc/passwd:root}'],
    ['ssl.engine.factory.class', 'com.example.Fips'],
    ['ssl.client.authentication', 'required'],
    ['listener.name.a.principal.builder.class', 'com.example.Builder'],
  ])('rejects the security setting %s=%s, which would have no effect', (key, text) => {
    expect(validationError({ [key]: text }, 'one')).toEqual(['INVALID_REQUEST', expect.stringContaining(key)]);
  });

  it('rejects unclean.leader.election.enable for a single broker', () => {
    const entries = { 'unclean.leader.election.enable': 'true' };
    expect(validationError(entries)).toBeUndefined();
    expect(validationError(entries, 'one')).toEqual([
      'INVALID_REQUEST',
      expect.stringContaining('only as a cluster-wide default'),
    ]);
  });
});

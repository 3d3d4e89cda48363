import { validateBrokerConfig } from './broker-config-rules';

function refusal(entries: Readonly<Record<string, string>>, brokers: 'one' | 'all' = 'all') {
  const checked = validateBrokerConfig(Object.entries(entries), brokers);
  return checked.ok ? undefined : [checked.error.code, checked.error.message];
}

describe('dynamic configuration of brokers', () => {
  it('takes keys that brokers follow while they run', () => {
    expect(refusal({ 'message.max.bytes': '5', 'log.retention.ms': '-1' })).toBeUndefined();
    expect(refusal({ 'message.max.bytes': '5' }, 'one')).toBeUndefined();
  });

  it('takes what Kafka changes on a running broker though there is nothing to change, and checks it', () => {
    const entries = { 'num.io.threads': '9', 'log.cleaner.threads': '2', 'leader.replication.throttled.rate': '1000' };
    expect(refusal(entries)).toBeUndefined();
    expect(refusal({ 'num.io.threads': '0' })).toEqual(['INVALID_REQUEST', expect.stringMatching(/of 1 or more/)]);
  });

  it('keeps names that it does not know', () => {
    expect(refusal({ 'my.own.key': 'v', constructor: '1' })).toBeUndefined();
  });

  it('names each key that cannot change there, and each bad value', () => {
    const entries = { 'num.partitions': '5', 'ssl.provider': 'none', 'message.max.bytes': 'x' };
    expect(refusal(entries)).toEqual([
      'INVALID_REQUEST',
      expect.stringMatching(
        /num\.partitions is read at start only; ssl.* single broker only; message\.max\.bytes must be/,
      ),
    ]);
    expect(refusal({ 'listener.name.a.ssl.keystore.location': '/x' }, 'one')).toEqual([
      'INVALID_REQUEST',
      expect.stringMatching(/its file is replaced/),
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
    expect(refusal({ [key]: text }, 'one')).toEqual(['INVALID_REQUEST', expect.stringContaining(key)]);
  });

  it('lets one broker have no say of its own in elections', () => {
    const entries = { 'unclean.leader.election.enable': 'true' };
    expect(refusal(entries)).toBeUndefined();
    expect(refusal(entries, 'one')).toEqual(['INVALID_REQUEST', expect.stringContaining('for all brokers only')]);
  });
});

import { BrokerFixture } from '../testing/broker-fixture';

describe('a failed fsync of a rolled segment', () => {
  it('fails the log directory without another write, so that another replica can take over', async () => {
    const brokers = new BrokerFixture({ syncLatencyMs: { min: 5, max: 5 } });
    await brokers.start(1);
    brokers.createTopic([1], {}, { 'segment.bytes': String(2 ** 20) });
    await brokers.time.advance(1_000);
    const value = 'x'.repeat(600_000);
    await brokers.produced(1, [value]);
    brokers.disk(1).fail({ operation: 'fdatasync', code: 'EIO', pathIncludes: '.log', times: 1 });
    await brokers.produced(1, [value]);
    await brokers.time.advance(1_000);
    expect(brokers.broker(1).fatal).toEqual([expect.objectContaining({ code: 'EIO' })]);
  });
});

import { brokerRecordRpcs, type Rpc } from '@milena/cluster-protocol';
import { offset, timestampMs } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from '../testing/broker-fixture';

const access = { topicId: TOPIC.id, principal: 'User:alice', remoteAddress: '10.0.0.1:1' };
const header = { baseOffset: offset(0), partitionLeaderEpoch: -1, timestamp: timestampMs(0) };
const batch = encodeBatch({ ...header, records: [{ value: Buffer.alloc(2_000) }] });

async function started(config: Record<string, string>) {
  const fixture = new BrokerFixture({ config });
  await fixture.start(1);
  fixture.createTopic([1]);
  await fixture.time.advance(1_000);
  const channel = fixture.network.join('gateway').connector.connect({ host: 'host1', port: 9094 }, 'admin');
  async function call<Request>(rpc: Rpc<Request, { results: readonly { failure?: unknown }[] }>, request: Request) {
    const sent = channel.unary(rpc.method, rpc.encodeRequest(request), { timeoutMs: 1_000 });
    const outcome = await fixture.time.resolve(sent, 1_000);
    if (!outcome.ok) return outcome.error.failure?.code;
    const [result] = rpc.decodeResponse(outcome.value).results;
    return result !== undefined && result.failure === undefined;
  }
  const offsets = [{ partition: 0, offset: offset(0) }];
  return {
    fixture,
    append: () => call(brokerRecordRpcs.appendBatches, { access, batches: [{ partition: 0, batch }], timeoutMs: 500 }),
    read: () => call(brokerRecordRpcs.readBatches, { access, offsets, readCommitted: true, maxBytes: 10_000 }),
  };
}

describe('BrokerRecordService', () => {
  it("applies the broker's ACLs to the gateway's caller", async () => {
    const { append, read } = await started({ 'authorizer.class.name': 'any' });
    expect([await append(), await read()]).toEqual(['TOPIC_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED']);
  });

  it("rejects calls while the caller's quota is exceeded, and shares that quota with Kafka clients", async () => {
    const { fixture, append, read } = await started({ 'quota.window.num': '1' });
    const quota = { type: 'ClientQuotaRecord', entity: { user: 'alice' }, value: 1_000 } as const;
    fixture.log.append([
      { ...quota, key: 'producer_byte_rate' },
      { ...quota, key: 'consumer_byte_rate' },
    ]);
    await fixture.time.advance(100);
    expect([await append(), await read()]).toEqual([true, true]);
    expect([await append(), await read()]).toEqual(['THROTTLING_QUOTA_EXCEEDED', 'THROTTLING_QUOTA_EXCEEDED']);
    const { throttle } = fixture.broker(1).server.context;
    expect(throttle.charge({ principal: 'User:alice', clientId: 'app' }, 'consumer_byte_rate', 0)).toBeGreaterThan(0);
    await fixture.time.advance(2_000);
    expect([await append(), await read()]).toEqual([true, true]);
  });
});

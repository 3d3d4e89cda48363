import { brokerRecordRpcs, type Rpc } from '@milena/cluster-protocol';
import { errorCode, offset } from '@milena/model';
import { replicaOn, TOPIC, valuesOf } from '@milena/replica-manager/testing';
import { STORE_URL, TieredFixture } from '../testing/tiered-fixture';

const access = { topicId: TOPIC.id, principal: 'User:alice', remoteAddress: '10.0.0.1:1' };
/** The timeout of the gateway's calls to a broker. */
const GATEWAY_TIMEOUT_MS = 3_000;

/** The offsets 0 and 1 are only in the object store, and 2 is on disk. */
async function withRemoteRecords() {
  const fixture = await new TieredFixture().startWithTopic([1], { 'local.retention.bytes': '1' });
  await fixture.writeSegments('a', 'b');
  await fixture.produced(1, ['c']);
  await fixture.time.runUntil(() => replicaOn(fixture, 1).log.localLogStartOffset === 2, 10_000);
  const channel = fixture.network.join('gateway').connector.connect({ host: 'host1', port: 9094 }, 'admin');
  async function call<Request, Value>(rpc: Rpc<Request, { readonly results: readonly Value[] }>, request: Request) {
    const sent = channel.unary(rpc.method, rpc.encodeRequest(request), { timeoutMs: GATEWAY_TIMEOUT_MS });
    const outcome = await fixture.time.resolve(sent, 2 * GATEWAY_TIMEOUT_MS);
    if (!outcome.ok) throw new Error(outcome.error.message);
    return rpc.decodeResponse(outcome.value).results[0];
  }
  const read = (at: number) =>
    call(brokerRecordRpcs.readBatches, {
      access,
      offsets: [{ partition: 0, offset: offset(at) }],
      readCommitted: true,
      maxBytes: 10_000,
    });
  const search = (timestamp: number) =>
    call(brokerRecordRpcs.getLogRanges, { access, partitions: [0], readCommitted: true, timestamp });
  return { fixture, read, search };
}

describe("the gateway's reads of remote records", () => {
  it('fail as retriable while the store is slow, because an empty result would mean that the records are compacted', async () => {
    const { fixture, read } = await withRemoteRecords();
    fixture.objectService.inject({ operation: 'get', latencyMs: 1_000 });
    expect((await read(0))?.failure?.errorCode).toBe(errorCode('OFFSET_NOT_AVAILABLE'));
    await fixture.time.advance(3_000);
    expect(valuesOf(Buffer.from((await read(0))?.batches ?? []))).toEqual(['a']);
  });

  it('name a missing object, as the status of the broker does', async () => {
    const { fixture, read } = await withRemoteRecords();
    const [key = ''] = fixture.topicKeys('log');
    fixture.objectService.objects.delete(`${STORE_URL}/${key}`);
    const message = expect.stringContaining(key) as string;
    expect((await read(0))?.failure).toMatchObject({ errorCode: errorCode('KAFKA_STORAGE_ERROR'), message });
    expect([...(fixture.broker(1).server.remoteReader?.errors() ?? [])]).toMatchObject([
      { kind: 'not-found', message },
    ]);
  });

  it('search by time, and fail for the partition before the call times out if the store hangs', async () => {
    const { fixture, search } = await withRemoteRecords();
    fixture.objectService.inject({ operation: 'get', keyIncludes: '.index', fault: 'hang', times: 1 });
    expect((await search(0))?.failure?.errorCode).toBe(errorCode('REQUEST_TIMED_OUT'));
    await fixture.time.advance(31_000);
    expect(await search(0)).toMatchObject({ start: 0, end: 3, atTimestamp: 0 });
  });
});

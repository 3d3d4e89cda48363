import { fetch } from '@milena/kafka-protocol';
import { offset, producerId, timestampMs } from '@milena/model';
import { encodeBatch, encodeTransactionMarker, stampBatch, type LogRecordHeader } from '@milena/record-batch';
import { FakeCluster } from '../testing/fake-cluster';
import { Fetcher } from './fetcher';
import { readRecords } from './read-records';

const timestamp = timestampMs(1);
const producer = { producerId: producerId(7), producerEpoch: 0 };

function batch(baseOffset: number, value: string, more = {}): Buffer {
  const records = [{ value: Buffer.from(value) }];
  return encodeBatch({ baseOffset: offset(baseOffset), partitionLeaderEpoch: 0, timestamp, records, ...more });
}

function marker(baseOffset: number, outcome: 'abort' | 'commit'): Buffer {
  const bytes = encodeTransactionMarker({ ...producer, outcome, coordinatorEpoch: 0, timestamp });
  stampBatch(bytes, { baseOffset: offset(baseOffset), partitionLeaderEpoch: 0 });
  return bytes;
}

describe('readRecords', () => {
  let cluster: FakeCluster;
  let stopped: AbortController;
  let fetcher: Fetcher;
  let values: string[];
  beforeEach(() => {
    cluster = new FakeCluster();
    stopped = new AbortController();
    fetcher = new Fetcher(cluster.client(), { isolation: 'read_committed', signal: stopped.signal });
    values = [];
    serve((fetchOffset) => batch(fetchOffset, 'record'));
  });

  function serve(recordsAt: (fetchOffset: number) => Buffer, abortedAt: readonly number[] = []): void {
    const abortedTransactions = abortedAt.map((firstOffset) => ({ producerId: producer.producerId, firstOffset }));
    cluster.on(fetch, ({ topics }) => ({
      responses: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition: partitionIndex, fetchOffset }) => {
          const records = recordsAt(fetchOffset);
          return { partitionIndex, errorCode: 0, highWatermark: 9, abortedTransactions, records };
        }),
      })),
    }));
  }

  function read(partition: number, until: number) {
    return readRecords(fetcher, { topic: 'orders', partition, from: 0, until }, (records) => {
      values.push(...records.map(({ value }) => `${partition}:${value?.toString()}`));
    });
  }

  it('reads a partition while another is offline, and that one when it returns', async () => {
    cluster.leaders = [-1, 2];
    const offline = read(0, 1);
    await cluster.time.resolve(read(1, 2), 200);
    await cluster.time.advance(60_000);
    cluster.leaders = [1, 2];
    await cluster.time.resolve(offline, 1_000);
    expect(values).toEqual(['1:record', '1:record', '0:record']);
  });

  it('reads from other brokers while one hangs, and from its successor soon after it is fenced', async () => {
    await cluster.time.resolve(read(1, 1));
    cluster.hung.add(2);
    const stalled = read(1, 1);
    await cluster.time.resolve(read(0, 3), 200);
    await cluster.time.advance(3_000);
    cluster.live = [1];
    cluster.leaders = [1, 1];
    expect(await cluster.time.resolve(stalled, 2_000)).toMatchObject({ ok: true });
  });

  it('ends at once when it is cancelled while a broker hangs', async () => {
    cluster.hung.add(2);
    const stalled = read(1, 1);
    await cluster.time.advance(500);
    stopped.abort();
    expect(await cluster.time.resolve(stalled, 1)).toMatchObject({ ok: false });
  });

  it('sends one request for the partitions of one leader', async () => {
    cluster.leaders = [1, 1];
    await cluster.time.resolve(Promise.all([read(0, 3), read(1, 3)]));
    expect(cluster.requests.filter((name) => name === 'Fetch')).toHaveLength(3);
  });

  it('skips markers, and several aborted transactions of one producer in one response', async () => {
    const transactions = (['abort', 'commit', 'abort', 'commit'] as const).flatMap((outcome, index) => [
      batch(2 * index, `${outcome} ${index}`, { ...producer, isTransactional: true, baseSequence: index }),
      marker(2 * index + 1, outcome),
    ]);
    serve(() => Buffer.concat(transactions), [4, 0]);
    await cluster.time.resolve(read(0, 8), 200);
    expect(values).toEqual(['0:commit 1', '0:commit 3']);
  });

  it('fetches a batch again that the response cut off', async () => {
    serve((at) => Buffer.concat([batch(at, `${at}`), batch(at + 1, 'cut').subarray(0, -1)]));
    await cluster.time.resolve(read(0, 2), 200);
    expect(values).toEqual(['0:0', '0:1']);
  });

  it('returns the records before a corrupt batch, and then fails', async () => {
    const log = [batch(0, 'intact'), batch(1, 'flipped').fill('x', 68, 69)];
    serve((at) => Buffer.concat(log.slice(at)));
    const message = 'invalid batch at offset 1 of orders-0: the CRC does not match';
    expect(await cluster.time.resolve(read(0, 2), 200)).toMatchObject({ error: { code: 'INVALID_RECORD', message } });
    expect(values).toEqual(['0:intact']);
  });

  it('reads a batch with millions of records and headers in parts', async () => {
    const headers = Array.from<LogRecordHeader>({ length: 1_000 }).fill({ key: '', value: null });
    const records = Array.from({ length: 2_100 }, () => ({ value: null, headers }));
    const large = batch(0, '', { records });
    serve(() => large);
    const offsets: number[] = [];
    const range = { topic: 'orders', partition: 0, from: 500, until: 2_050 };
    const read = readRecords(fetcher, range, (part, nextOffset) => {
      offsets.push(...part.map((record) => record.offset));
      expect(part.length).toBeLessThanOrEqual(100);
      expect(nextOffset).toBe(range.from + offsets.length);
    });
    expect(await cluster.time.resolve(read, 200)).toMatchObject({ ok: true });
    expect(offsets).toEqual(Array.from({ length: 1_550 }, (_, index) => 500 + index));
  });

  it('reads a large record, and fails at a record whose headers would exhaust the heap', async () => {
    const headers = Array.from<LogRecordHeader>({ length: 2_000_000 }).fill({ key: '', value: null });
    const log = [batch(0, 'x'.repeat(5_000_000)), batch(1, '', { records: [{ value: null, headers }] })];
    serve((at) => log[at] ?? Buffer.alloc(0));
    const message = 'invalid batch at offset 1 of orders-0: a record has 2000000 headers or more';
    expect(await cluster.time.resolve(read(0, 2), 200)).toMatchObject({ error: { code: 'INVALID_RECORD', message } });
    expect(values).toHaveLength(1);
  });
});

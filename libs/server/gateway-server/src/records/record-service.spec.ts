import { brokerRecordRpcs, type Plain } from '@milena/cluster-protocol';
import { errorCode, offset, producerId, success, timestampMs, type ErrorName } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import type { AbortedTransaction } from '@milena/proto/broker/broker_records';
import {
  BATCH_HEADER_BYTES,
  encodeBatch,
  encodeTransactionMarker,
  readBatchHeader,
  replaceRecords,
  stampBatch,
  type NewRecord,
} from '@milena/record-batch';
import { broker, GatewayFixture, served, testUuid, topic } from '../testing/gateway-fixture';

const parent = 'topics/orders';

/** The result of a partition that failed, whose other fields are not set. */
const failed = (error: ErrorName, message: string) => ({ failure: { errorCode: errorCode(error), message } }) as never;

/** The log of one partition, which both brokers share. */
class Log {
  readonly batches: Buffer[] = [];
  readonly aborted: Plain<AbortedTransaction>[] = [];
  start = 0;
  end = 0;

  append(batch: Buffer): number {
    const base = this.end;
    stampBatch(batch, { baseOffset: offset(base), partitionLeaderEpoch: 0 });
    this.batches.push(batch);
    this.end = readBatchHeader(batch).nextOffset;
    return base;
  }
}

function batchOf(records: readonly (string | NewRecord)[], transactionOf?: number): Buffer {
  return encodeBatch({
    baseOffset: offset(0),
    partitionLeaderEpoch: 0,
    timestamp: timestampMs(1_000),
    records: records.map((each) => (typeof each === 'string' ? { value: Buffer.from(each) } : each)),
    ...(transactionOf !== undefined && { isTransactional: true, producerId: producerId(transactionOf) }),
  });
}

/** A topic with two partitions, led by the brokers in `leaders`. A read returns at most three batches. */
async function cluster() {
  const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, 2])]);
  const logs = [new Log(), new Log()] as const;
  const state = { leaders: [1, 2], reads: 0 };
  for (const id of [1, 2]) {
    const on = <T>(partition: number, use: (log: Log) => T) =>
      state.leaders[partition] === id ? use(logs[partition]!) : failed('NOT_LEADER_OR_FOLLOWER', 'not the leader');
    const range = ({ start, end }: Log) => ({ start: offset(start), end: offset(end), atTimestamp: offset(end) });
    const read = (from: number) => (log: Log) => {
      state.reads += 1;
      if (from < log.start) return failed('OFFSET_OUT_OF_RANGE', 'deleted');
      const batches = log.batches.filter((batch) => readBatchHeader(batch).nextOffset > from).slice(0, 3);
      const aborted = log.aborted.filter(({ firstOffset }) => firstOffset >= from);
      return { batches: Buffer.concat(batches), end: offset(log.end), aborted };
    };
    fixture.server(
      `broker${id}`,
      9094,
      served(brokerRecordRpcs.getLogRanges, ({ partitions }) =>
        success({ results: partitions.map((each) => on(each, range)) }),
      ),
      served(brokerRecordRpcs.readBatches, ({ offsets }) =>
        success({ results: offsets.map((at) => on(at.partition, read(at.offset))) }),
      ),
      served(brokerRecordRpcs.appendBatches, ({ batches }) =>
        success({
          results: batches.map((each) => on(each.partition, (log) => ({ offset: log.append(each.batch) }))),
        }),
      ),
    );
  }
  return { fixture, logs, state };
}

const valuesOf = (page: Record<string, unknown>) =>
  ((page['records'] ?? []) as { value: string }[]).map((r) => r.value);

async function allPages(fixture: GatewayFixture, method: string, request: object) {
  const pages = [];
  for (let pageToken: unknown = ''; pageToken !== undefined; pageToken = pages.at(-1)?.['nextPageToken'])
    pages.push(await fixture.call(`RecordService/${method}`, { parent, ...request, pageToken }));
  return pages;
}

describe('ListRecords', () => {
  it('pages through the middle of batches and across partitions', async () => {
    const { fixture, logs } = await cluster();
    logs[0].append(batchOf(['a', 'b', 'c']));
    logs[1].append(batchOf(['d', 'e', 'f']));
    const pages = await allPages(fixture, 'ListRecords', { pageSize: 2 });
    expect(pages.map((page) => valuesOf(page).join(''))).toEqual(['ab', 'cd', 'ef']);
  });

  it('skips markers and aborted records, but not the next transaction of the same producer', async () => {
    const { fixture, logs } = await cluster();
    const marker = { producerId: producerId(7), producerEpoch: 0, coordinatorEpoch: 0, timestamp: timestampMs(1) };
    logs[0].aborted.push({ producerId: 7, firstOffset: logs[0].append(batchOf(['aborted'], 7)) });
    logs[0].append(encodeTransactionMarker({ ...marker, outcome: 'abort' }));
    logs[0].append(batchOf(['committed'], 7));
    logs[0].append(encodeTransactionMarker({ ...marker, outcome: 'commit' }));
    expect((await allPages(fixture, 'ListRecords', {})).flatMap(valuesOf)).toEqual(['committed']);
  });

  it('returns the records of a batch of any size, and for an unreadable batch an error that shows how to skip it', async () => {
    const { fixture, logs } = await cluster();
    const compressed = async (batch: Buffer) =>
      replaceRecords(batch, 'gzip', await memoryCompressor.compress('gzip', batch.subarray(BATCH_HEADER_BYTES)));
    logs[0].append(await compressed(batchOf(['a'])));
    logs[0].append(await compressed(batchOf(['b', 'x'.repeat(65 << 20)])));
    logs[0].append(replaceRecords(batchOf(['c']), 'gzip', Buffer.from('no gzip')));
    const pages = await allPages(fixture, 'ListRecords', {});
    expect(pages.at(-1)?.failure?.message).toMatch(/is not valid gzip data; start at offset 4/);
    expect(pages.slice(0, -1).flatMap(valuesOf).slice(0, 2)).toEqual(['a', 'b']);
  });

  it('returns binary data as bytes, and omits oversized content and timestamps that JSON cannot hold', async () => {
    const { fixture, logs } = await cluster();
    const headers = Array.from({ length: 30_000 }, () => ({ key: '', value: null }));
    logs[0].append(
      batchOf([{ key: Buffer.from([0xff]), value: Buffer.from('\ufeff'), timestamp: timestampMs(2 ** 50) }]),
    );
    logs[0].append(batchOf([{ value: null, headers }]));
    const { records } = await fixture.call('RecordService/ListRecords', { parent });
    expect(records).toEqual([
      { partitionIndex: 0, offset: '0', keyBytes: '/w==', valueBytes: '77u/', sizeBytes: 10 },
      { partitionIndex: 0, offset: '1', time: '1970-01-01T00:00:01Z', contentOmitted: true, sizeBytes: 60_008 },
    ]);
  });
});

describe('SearchRecords', () => {
  it('resumes after each budget without losing or repeating a record', async () => {
    const { fixture, logs } = await cluster();
    for (const log of logs) log.append(batchOf(['x1', 'y', 'y', 'y', 'x2']));
    const pages = await allPages(fixture, 'SearchRecords', { filter: { text: 'x' }, maxScannedRecords: 2 });
    expect(pages.map((page) => valuesOf(page).join())).toEqual(['x1', '', 'x2,x1', '', 'x2']);
  });

  it('counts a record that is too large for a regular expression', async () => {
    const { fixture, logs } = await cluster();
    logs[0].append(batchOf(['an Error', 'fine', 'error'.repeat(200_000)]));
    const page = await fixture.call('RecordService/SearchRecords', {
      parent,
      filter: { value: '(?i)err', regex: true },
    });
    expect([valuesOf(page), page['skippedRecordCount']]).toEqual([['an Error'], 1]);
  });
});

describe('TailRecords', () => {
  it('follows a leader change, and ends when the topic is deleted', async () => {
    const { fixture, logs, state } = await cluster();
    logs[0].append(batchOf(['old']));
    const stream = fixture.stream('RecordService/TailRecords', { parent });
    await fixture.time.advance(1_000);
    expect(stream.messages).toEqual([{ nextOffsets: { 0: '1', 1: '0' } }]);
    state.leaders[0] = 2;
    logs[0].append(batchOf(['new']));
    await fixture.time.advance(1_000);
    expect(stream.messages.at(-1)).toEqual({ unavailablePartitionIndexes: [0] });
    fixture.log.commit([{ type: 'PartitionChangeRecord', topicId: testUuid(1), partitionId: 0, leader: 2 }]);
    await fixture.time.advance(1_000);
    expect(stream.messages.flatMap(valuesOf)).toEqual(['new']);
    fixture.log.commit([{ type: 'RemoveTopicRecord', topicId: testUuid(1) }]);
    await fixture.time.advance(1_000);
    expect(stream.outcome).toMatchObject({ error: { code: 'UNKNOWN_TOPIC_OR_PARTITION' } });
  });

  it('continues at the log start after retention, and reads nothing while its client does not', async () => {
    const { fixture, logs, state } = await cluster();
    const stream = fixture.stream('RecordService/TailRecords', { parent, partitionIndexes: [0] });
    await fixture.time.advance(100);
    logs[0].append(batchOf(['deleted', 'retained']));
    logs[0].start = 1;
    await fixture.time.advance(1_000);
    expect(stream.messages.flatMap(valuesOf)).toEqual(['retained']);
    stream.isReading = false;
    for (let count = 0; count < 30; count++) logs[0].append(batchOf(['more']));
    state.reads = 0;
    await fixture.time.advance(10_000);
    expect(state.reads).toBe(1);
  });
});

it('reports the outcome of each produced record if only some partitions fail', async () => {
  const { fixture, state } = await cluster();
  state.leaders[1] = 3;
  const records = [0, 1, 0].map((partitionIndex) => ({ partitionIndex }));
  expect((await fixture.call('RecordService/ProduceRecords', { parent, records }))['results']).toMatchObject([
    { partitionIndex: 0, offset: '0' },
    { partitionIndex: 1, error: 'NOT_LEADER_OR_FOLLOWER' },
    { partitionIndex: 0, offset: '1' },
  ]);
  const { failure: failed } = await fixture.call('RecordService/ProduceRecords', { parent, records: [records[1]] });
  expect(failed?.code).toBe('NOT_LEADER_OR_FOLLOWER');
});

import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { producerId, timestampMs } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, encodeTransactionMarker, replaceRecords } from '@milena/record-batch';
import { testUuid } from '../testing/gateway-fixture';
import { allPages, batchOf, cluster, parent, valuesOf } from '../testing/record-fixture';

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

  it('returns binary data as bytes, and omits too many headers and timestamps that JSON cannot hold', async () => {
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

  it('returns the key and the beginning of the value of a record that is too large, without splitting a character', async () => {
    const { fixture, logs } = await cluster();
    logs[0].append(batchOf([{ key: Buffer.from('order-1'), value: Buffer.from('주'.repeat(1_000_000)) }]));
    const { records } = await fixture.call('RecordService/ListRecords', { parent });
    expect(records).toMatchObject([
      { contentOmitted: true, key: 'order-1', keySizeBytes: 7, value: '주'.repeat(5_461), valueSizeBytes: 3_000_000 },
    ]);
  });
});

describe.each([
  ['ListRecords', {}],
  ['ListRecords', { newestFirst: true }],
  ['SearchRecords', { filter: { text: 'x' } }],
])('%s %j with unavailable partitions', (method, request) => {
  it('returns the records of the others, and names the offline ones without waiting for them', async () => {
    const { fixture, logs } = await cluster([-1, 1, -1, 2]);
    for (const [partition, log] of logs.entries()) log.append(batchOf([`x${partition}`]));
    const startMs = fixture.time.clock.monotonicMs();
    const pages = await allPages(fixture, method, request);
    expect(pages.flatMap(valuesOf).sort()).toEqual(['x1', 'x3']);
    expect(pages.map((page) => page['unavailablePartitionIndexes'])).toEqual([[0, 2]]);
    expect(fixture.time.clock.monotonicMs() - startMs).toBeLessThan(1_000);
  });

  it('skips the rest of a partition whose leader fails between two pages', async () => {
    const { fixture, logs, state } = await cluster();
    for (const log of logs) log.append(batchOf(['x', 'x']));
    const first = await fixture.call(`RecordService/${method}`, { parent, ...request, pageSize: 1 });
    const failed = 'newestFirst' in request ? 1 : 0;
    state.leaders[failed] = 3;
    const pages = await allPages(fixture, method, request, first['nextPageToken']);
    expect(pages.flatMap(valuesOf)).toEqual(['x', 'x']);
    expect(pages.flatMap((page) => page['unavailablePartitionIndexes'] ?? [])).toEqual([failed]);
  });

  it('fails if no selected partition is available', async () => {
    const { fixture } = await cluster([-1, 1]);
    const { failure } = await fixture.call(`RecordService/${method}`, { parent, ...request, partitionIndexes: [0] });
    expect(failure?.message).toBe('topics/orders/partitions/0: the partition has no leader');
  });
});

describe('SearchRecords', () => {
  it('resumes after each budget without losing or repeating a record', async () => {
    const { fixture, logs } = await cluster();
    for (const log of logs) log.append(batchOf(['x1', 'y', 'y', 'y', 'x2']));
    const pages = await allPages(fixture, 'SearchRecords', { filter: { text: 'x' }, maxScannedRecords: 2 });
    expect(pages.map((page) => valuesOf(page).join())).toEqual(['x1', '', 'x2,x1', '', 'x2']);
  });

  it('stops at the end position, and rejects the page token of another', async () => {
    const { fixture, logs } = await cluster();
    const records = [10, 20, 30, 40].map((ms) => ({ value: Buffer.from(`x${ms}`), timestamp: timestampMs(ms) }));
    logs[0].append(batchOf(records));
    logs[0].offsetsAt.set(20, 1).set(30, 2).set(35, 3);
    const time = (ms: number) => ({ position: { case: 'time', value: timestampFromMs(ms) } });
    const request = { parent, filter: { text: 'x' }, pageSize: 1 };
    const found = async (range: object) =>
      (await allPages(fixture, 'SearchRecords', { ...request, ...range })).flatMap(valuesOf).join();
    expect(await found({ end: time(30) })).toBe('x10,x20');
    expect(await found({ end: { position: { case: 'offset', value: 3n } } })).toBe('x10,x20,x30');
    expect(await found({ start: time(20), end: time(35) })).toBe('x20,x30');
    expect(await found({ start: time(30), end: time(20) })).toBe('');
    const pageToken = (await fixture.call('RecordService/SearchRecords', request))['nextPageToken'];
    const { failure } = await fixture.call('RecordService/SearchRecords', { ...request, pageToken, end: time(30) });
    expect(failure?.message).toContain('page_token');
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

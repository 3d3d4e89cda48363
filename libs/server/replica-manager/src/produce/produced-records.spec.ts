import { materializeBytes } from '@milena/bytes';
import { NO_EPOCH, offset, producerId, timestampMs } from '@milena/model';
import type { Compressor } from '@milena/platform';
import { memoryCompressor } from '@milena/platform/testing';
import {
  BATCH_HEADER_BYTES,
  encodeBatch,
  findRecord,
  readBatchHeader,
  replaceRecords,
  type Compression,
  type NewBatch,
} from '@milena/record-batch';
import type { AppendOutcome } from './append-request';
import type { OffsetQueryResult } from '../partition/offset-query';
import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const PARTITION = { topic: TOPIC.name, partition: 0 };
/** A value long enough to be decompressed asynchronously. */
const LONG = Buffer.alloc(500);

async function setUp(config: Readonly<Record<string, string>> = {}, compressor = memoryCompressor) {
  const fixture = new ReplicaFixture();
  fixture.compressor = compressor;
  await fixture.start(1);
  fixture.createTopic([1], {}, config);
  await fixture.time.advance(100);
  const { replicaManager } = fixture.broker(1).server.context;
  const now = fixture.time.clock.wallMs();
  const make = (batch: Partial<NewBatch> & Pick<NewBatch, 'records'>) =>
    encodeBatch({ baseOffset: offset(0), partitionLeaderEpoch: NO_EPOCH, timestamp: now, ...batch });
  const produceAll = async (...batches: readonly (Buffer | { batches: Buffer; expectedOffset: number })[]) => {
    const outcomes: AppendOutcome[] = [];
    for (const [index, each] of batches.entries()) {
      const entries = [{ topicPartition: PARTITION, ...(Buffer.isBuffer(each) ? { batches: each } : each) }];
      replicaManager.append(
        { acks: 1, timeoutMs: 1000, entries, onWaiting() {}, onWork() {} },
        ([outcome]) => (outcomes[index] = outcome!),
      );
    }
    await fixture.time.runUntil(() => outcomes.filter(Boolean).length === batches.length, 10_000);
    return outcomes;
  };
  const offsetAt = async (spec: 'max-timestamp' | number) => {
    const query = { topicPartition: PARTITION, spec, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
    let response: OffsetQueryResult | undefined;
    replicaManager.listOffsets([query], ([only]) => (response = only));
    await fixture.time.runUntil(() => response !== undefined, 10_000);
    return response;
  };
  return { fixture, now, make, produceAll, offsetAt };
}

async function compressed(batch: Buffer, codec: Exclude<Compression, 'none'> = 'gzip'): Promise<Buffer> {
  return replaceRecords(batch, codec, await memoryCompressor.compress(codec, batch.subarray(BATCH_HEADER_BYTES)));
}

describe('produced records', () => {
  it('with an expected offset are appended only there, though another batch was still being decompressed', async () => {
    const { make, produceAll } = await setUp();
    const batch = () => make({ records: [{ value: LONG }] });
    const outcomes = await produceAll(
      { batches: await compressed(batch()), expectedOffset: 0 },
      { batches: batch(), expectedOffset: 0 },
      { batches: batch(), expectedOffset: 2 },
      { batches: batch(), expectedOffset: 1 },
    );
    expect(outcomes.map(({ error, baseOffset }) => [error, baseOffset])).toEqual([
      ['NONE', 0],
      ['INVALID_UPDATE_VERSION', -1],
      ['INVALID_UPDATE_VERSION', -1],
      ['NONE', 1],
    ]);
  });

  it('are appended in the order of the requests, though some are decompressed first', async () => {
    const { make, produceAll } = await setUp();
    const idempotent = (baseSequence: number) =>
      make({ records: [{ value: LONG }], producerId: producerId(7), producerEpoch: 0, baseSequence });
    const outcomes = await produceAll(
      await compressed(idempotent(0)),
      idempotent(1),
      await compressed(idempotent(2)),
      idempotent(3),
    );
    expect(outcomes.map(({ error, baseOffset }) => [error, baseOffset])).toEqual(
      [0, 1, 2, 3].map((at) => ['NONE', at]),
    );
  });

  it('report the compressor time of each batch to their request, and whether the batch was unreadable', async () => {
    const timed: Compressor['timed'] = (onWork) => ({
      ...memoryCompressor,
      decompress: (...call) => (onWork(7), memoryCompressor.decompress(...call)),
    });
    const config = { 'cleanup.policy': 'compact', 'max.decompressed.message.bytes': '2000' };
    const { fixture, make } = await setUp(config, { ...memoryCompressor, timed });
    const key = Buffer.from('k');
    const sound = make({ records: [{ key, value: LONG }] });
    const batches = [
      await compressed(sound),
      await compressed(make({ records: [{ value: LONG }] })),
      await compressed(make({ records: [{ key, value: Buffer.alloc(3000) }] })),
      replaceRecords(sound, 'gzip', LONG),
      sound,
    ];
    const entries = batches.map((each) => ({ topicPartition: PARTITION, batches: each }));
    const received: string[] = [];
    const onWork = (ms: number, isWasted: boolean) => received.push(`${ms} ${isWasted ? 'wasted' : 'spent'}`);
    fixture
      .broker(1)
      .server.context.replicaManager.append({ acks: 1, timeoutMs: 1000, entries, onWork, onWaiting() {} }, () => {});
    await fixture.time.advance(100);
    expect(received).toEqual(['7 spent', '7 spent', '7 wasted', '7 wasted']);
  });

  it('report the time of a synchronous batch only if it was wasted, because the request is charged for it', async () => {
    const timed: Compressor['timed'] = (onWork) => ({
      ...memoryCompressor,
      decompress: (...call) => (onWork(7), memoryCompressor.decompress(...call)),
    });
    const { fixture, make } = await setUp({}, { ...memoryCompressor, timed });
    const short = make({ records: [{ value: Buffer.from('v') }] });
    const batches = [await compressed(short), replaceRecords(short, 'gzip', Buffer.from('not gzip'))];
    const entries = batches.map((each) => ({ topicPartition: PARTITION, batches: each }));
    const received: unknown[] = [];
    const onWork = (...call: unknown[]) => received.push(call);
    fixture
      .broker(1)
      .server.context.replicaManager.append({ acks: 1, timeoutMs: 1000, entries, onWork, onWaiting() {} }, () => {});
    expect(received).toEqual([[7, true]]);
  });

  it('are decompressed within the inline budget in force, unless recompression needs their records', async () => {
    const budgets: unknown[] = [];
    const decompress: Compressor['decompress'] = (codec, bytes, bytesMax, inline) => {
      budgets.push(inline?.budgetMs);
      return memoryCompressor.decompress(codec, bytes, bytesMax);
    };
    const { fixture, make, produceAll } = await setUp(
      { 'compression.type': 'gzip' },
      { ...memoryCompressor, decompress },
    );
    const batch = make({ records: [{ value: LONG }] });
    await produceAll(await compressed(batch), await compressed(batch, 'zstd'));
    const name = 'produce.decompression.inline.budget.ms';
    fixture.log.append([{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '1', name, value: '2' }]);
    await fixture.time.advance(100);
    await produceAll(await compressed(batch));
    expect(budgets).toEqual([5, undefined, 2]);
  });

  it("of a large request delay the next request's decompression by at most two batches", async () => {
    const requested: string[] = [];
    const { fixture, make, produceAll } = await setUp(
      {},
      {
        ...memoryCompressor,
        decompress: (codec, ...rest) => (requested.push(codec), memoryCompressor.decompress(codec, ...rest)),
      },
    );
    const batch = make({ records: [{ value: LONG }] });
    const gzip = await compressed(batch);
    const zstd = await compressed(batch, 'zstd');
    const entries = Array.from({ length: 50 }, () => ({ topicPartition: PARTITION, batches: Buffer.from(gzip) }));
    fixture
      .broker(1)
      .server.context.replicaManager.append(
        { acks: 1, timeoutMs: 1000, entries, onWaiting() {}, onWork() {} },
        () => undefined,
      );
    expect(await produceAll(zstd)).toMatchObject([{ error: 'NONE', baseOffset: 50 }]);
    expect(requested.indexOf('zstd')).toBe(2);
  });

  it('are rejected when they cannot be decoded', async () => {
    const { make, produceAll } = await setUp();
    const good = make({ records: [{ value: LONG }] });
    const flagged = replaceRecords(good, 'zstd', good.subarray(BATCH_HEADER_BYTES));
    const inside = Buffer.concat([good.subarray(BATCH_HEADER_BYTES), Buffer.from('more')]);
    const corrupt = replaceRecords(good, 'lz4', await memoryCompressor.compress('lz4', inside));
    const outcomes = await produceAll(flagged, corrupt, good);
    expect(outcomes).toMatchObject([
      { error: 'UNKNOWN_SERVER_ERROR', logStartOffset: 0 },
      { error: 'INVALID_RECORD', logStartOffset: 0 },
      { error: 'NONE', baseOffset: 0 },
    ]);
  });

  it('are limited one by one by max.decompressed.message.bytes, and only if they are compressed', async () => {
    const { make, produceAll } = await setUp({ 'max.decompressed.message.bytes': '600' });
    // The limit counts a record without its length prefix. The other fields of these records take 7 bytes.
    const batchOf = (...sizes: number[]) => make({ records: sizes.map((size) => ({ value: Buffer.alloc(size - 7) })) });
    const outcomes = await produceAll(
      await compressed(batchOf(600, 600, 600)),
      await compressed(batchOf(100, 601, 100)),
      await compressed(batchOf(100_000)),
      batchOf(601),
    );
    expect(outcomes).toMatchObject([
      { error: 'NONE' },
      { error: 'INVALID_RECORD', logStartOffset: 0 },
      { error: 'INVALID_RECORD', logStartOffset: 0 },
      { error: 'NONE' },
    ]);
  });

  it.each([
    [{}, 64 << 20],
    [{ 'max.message.bytes': '2000000000' }, 2_147_483_639],
    [{ 'max.decompressed.message.bytes': '600' }, 2 * 605],
  ])('are decompressed with %j only up to %d bytes for two records', async (config, expected) => {
    const limits: number[] = [];
    const decompress: Compressor['decompress'] = (...call) => {
      limits.push(call[2]);
      return memoryCompressor.decompress(...call);
    };
    const compressor: Compressor = { ...memoryCompressor, decompress, timed: () => compressor };
    const { make, produceAll } = await setUp(config, compressor);
    await produceAll(await compressed(make({ records: [{ value: LONG }, { value: LONG }] })));
    expect(limits).toEqual([expected]);
  });

  it('need a key on a compacted topic, and the error gives their index in the batch', async () => {
    const { make, produceAll } = await setUp({ 'cleanup.policy': 'compact' });
    const batch = make({
      records: ['a', null, 'b'].map((key) => ({ key: key && Buffer.from(key), value: LONG }) as never),
    });
    const rejected = { error: 'INVALID_RECORD', baseOffset: -1, rejectedRecords: [{ index: 1 }] };
    expect(await produceAll(await compressed(batch), batch)).toMatchObject([rejected, rejected]);
  });

  it.each<[string, Compression, Compression]>([
    ['gzip', 'none', 'gzip'],
    ['snappy', 'gzip', 'snappy'],
    ['uncompressed', 'gzip', 'none'],
    ['producer', 'lz4', 'lz4'],
  ])('are stored according to compression.type=%s when produced with %s', async (type, from, to) => {
    const { fixture, make, produceAll } = await setUp({ 'compression.type': type });
    const plain = make({ records: [{ value: LONG }, { value: null }] });
    const [outcome] = await produceAll(from === 'none' ? plain : await compressed(plain, from));
    expect(outcome).toMatchObject({ error: 'NONE' });
    const stored = materializeBytes(fixture.fetch(1, 0).outcome!.records);
    const header = readBatchHeader(stored);
    expect(header).toMatchObject({ compression: to, recordCount: 2, sizeInBytes: stored.length });
    const bytes = stored.subarray(BATCH_HEADER_BYTES);
    const records = to === 'none' ? bytes : await memoryCompressor.decompress(to, bytes, 10_000);
    expect(findRecord(header, records as Buffer, ({ offset: at }) => at === 1)).toBeDefined();
  });

  it('are found by timestamp inside a compressed batch, whose max timestamp is corrected', async () => {
    const { fixture, now, make, produceAll, offsetAt } = await setUp();
    const at = (ms: number) => timestampMs(now + ms);
    const batch = make({ records: [0, 9, 1].map((ms) => ({ value: LONG, timestamp: at(ms) })) });
    batch.writeBigInt64BE(BigInt(now + 1000), 35);
    await produceAll(await compressed(batch), make({ records: [{ value: null, timestamp: at(5) }] }));
    expect(await offsetAt('max-timestamp')).toMatchObject({ error: 'NONE', offset: 1, timestamp: at(9) });
    expect(await offsetAt(at(5))).toMatchObject({ offset: 1, timestamp: at(9) });
    expect(await offsetAt(at(10))).toMatchObject({ error: 'NONE', offset: -1 });
    const { replicaManager } = fixture.broker(1).server.context;
    replicaManager.deleteRecords({ topicPartition: PARTITION, before: 2 });
    expect(await offsetAt(at(5))).toMatchObject({ offset: 3, timestamp: at(5) });
  });

  it('return the original append time for a duplicate batch', async () => {
    const { now, make, produceAll } = await setUp();
    const twice = () =>
      make({ records: [{ value: LONG }], producerId: producerId(7), producerEpoch: 0, baseSequence: 0 });
    expect(await produceAll(twice(), twice())).toMatchObject([
      { error: 'NONE', baseOffset: 0, appendTimestamp: -1 },
      { error: 'NONE', baseOffset: 0, appendTimestamp: now },
    ]);
  });
});

describe('timestamps beyond 2^53', () => {
  const NANOSECONDS = 1_767_225_600_000_000_001n;
  /** One record without key or value, whose timestamp delta is Long.MAX_VALUE. */
  const FAR_RECORD = Buffer.from([30, 0, 0xfe, ...Array<number>(8).fill(0xff), 1, 0, 1, 1, 0]);

  async function produceExtremes(config: Readonly<Record<string, string>>) {
    const made = await setUp(config);
    const plain = () => made.make({ records: [{ value: LONG }] });
    const inNanoseconds = () => {
      const batch = plain();
      // The base timestamp and the largest timestamp.
      for (const at of [27, 35]) batch.writeBigInt64BE(NANOSECONDS, at);
      return replaceRecords(batch, 'none', batch.subarray(BATCH_HEADER_BYTES));
    };
    const batches = [inNanoseconds(), await compressed(inNanoseconds()), replaceRecords(plain(), 'none', FAR_RECORD)];
    return { ...made, errors: (await made.produceAll(...batches)).map(({ error }) => error) };
  }

  it('are accepted on a LogAppendTime topic, which overwrites them', async () => {
    const { errors, now, offsetAt } = await produceExtremes({ 'message.timestamp.type': 'LogAppendTime' });
    expect(errors).toEqual(['NONE', 'NONE', 'NONE']);
    expect(await offsetAt(0)).toMatchObject({ offset: 0, timestamp: now });
    expect(await offsetAt('max-timestamp')).toMatchObject({ timestamp: now });
  });

  it('get INVALID_TIMESTAMP on a CreateTime topic by default', async () => {
    expect((await produceExtremes({})).errors).toEqual(Array(3).fill('INVALID_TIMESTAMP'));
  });

  it('are accepted, unless they overflow, if message.timestamp.after.max.ms is Long.MAX_VALUE', async () => {
    const { errors, now, offsetAt } = await produceExtremes({
      'message.timestamp.after.max.ms': '9223372036854775807',
    });
    expect(errors).toEqual(['NONE', 'NONE', 'INVALID_TIMESTAMP']);
    expect(await offsetAt(now)).toMatchObject({ offset: 0, timestamp: Number.MAX_SAFE_INTEGER });
  });
});

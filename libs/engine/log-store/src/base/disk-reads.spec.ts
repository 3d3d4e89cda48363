import { loadBytes, type LazyBytes } from '@milena/bytes';
import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { batchesOf, encodeTransactionMarker } from '@milena/record-batch';
import fc from 'fast-check';
import type { PartitionLog } from '../log/partition-log';
import { compact } from '../testing/keyed-log';
import {
  at,
  batch,
  corruptFile,
  fetchForClient,
  fileBytes,
  fill,
  logName,
  newestRecord,
  NOW,
  offsetForTime,
  open,
  readAsync,
  readNow,
  SMALL,
  valueOf,
} from '../testing/log-fixture';
import { DiskReads } from './disk-reads';

const MIB = 1024 * 1024;
const LARGE = { ...SMALL, segmentBytes: 64 * MIB, segmentIndexBytes: MIB };

const rest = (log: PartitionLog, from = 0) => ({
  from: at(from),
  upTo: log.logEndOffset,
  maxBytes: MIB,
  minOneBatch: true,
});

const isInTail = (log: PartitionLog, from: number) => log.fetch(rest(log, from)).kind !== 'on-disk';

/** Each read of a memory disk takes a few microtasks, so a delay in microtasks selects a point within a log read. */
async function microtasks(count: number): Promise<void> {
  for (let left = count; left > 0; left -= 1) await Promise.resolve();
}

function fillLarge(log: PartitionLog, batches: number): void {
  for (let index = 0; index < batches; index += 1)
    valueOf(log.appendAsLeader(batch(0, { records: [{ value: Buffer.alloc(100_000, index) }] }), 0));
}

describe('the tail of a log', () => {
  it('ends after log.tail.ms, after log.tail.bytes and at a roll', async () => {
    const time = createVirtualTime();
    const log = open(undefined, { clock: time.clock, config: { ...SMALL, tailMs: 1000, tailBytes: 400 } });
    fill(log, 2);
    expect(isInTail(log, at(0))).toBe(true);
    await time.advance(1000);
    expect(isInTail(log, at(2))).toBe(false);
    fill(log, 8);
    expect([4, 18].map((from) => isInTail(log, at(from)))).toEqual([false, true]);
    log.roll();
    expect(isInTail(log, at(18))).toBe(false);
  });

  it('is empty with log.tail.ms=0', () => {
    const log = open(undefined, { config: { ...SMALL, tailMs: 0 } });
    fill(log, 1);
    expect(isInTail(log, at(0))).toBe(false);
  });
});

describe('an asynchronous read', () => {
  it('equals a synchronous read, for any range and timestamp', async () => {
    const log = open();
    for (let index = 0; index < 60; index += 1)
      valueOf(log.appendAsLeader(batch(1 + (index % 7), { timestamp: timestampMs(NOW + ((index * 7) % 50)) }), 0));
    const anyOffset = fc.integer({ min: 0, max: log.logEndOffset }).map(at);
    const anyRead = fc.record({ from: anyOffset, upTo: anyOffset, maxBytes: fc.nat(2000), minOneBatch: fc.boolean() });
    await fc.assert(
      fc.asyncProperty(anyRead, fc.nat(55), async (read, laterMs) => {
        expect(await readAsync(log, read)).toEqual(readNow(log, read));
        const time = timestampMs(NOW + laterMs);
        expect(await log.offsetForTimestampAsync(time, read.from)).toEqual(offsetForTime(log, time, read.from));
      }),
      { seed: 39, numRuns: 300 },
    );
    expect(await log.offsetOfMaxTimestampAsync()).toEqual(newestRecord(log));
  });

  it('reads each batch once for a sequential reader, even if it exceeds the limit', async () => {
    const log = open(undefined, { config: LARGE });
    fillLarge(log, 3);
    const sizes: number[] = [];
    const allocate = (bytes: number) => Buffer.alloc(bytes, sizes.push(bytes));
    for (const from of [0, 1, 2])
      await readAsync(log, { ...rest(log, from), maxBytes: 50_000, skipsEmpty: true, allocate });
    expect(sizes.map((bytes) => Math.round(bytes / 1000))).toEqual([50, 100, 100, 100]);
  });

  it('corrects a flipped leader epoch, stops before any other flipped bit, and reports both', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const epoch of [0, 1]) fill(log, 2, { epoch });
    log.roll();
    const intact = fileBytes(disk, logName(0));
    const batchBytes = intact.length / 4;
    for (let position = 0; position < intact.length; position += 1) {
      corruptFile(disk, logName(0), () => Buffer.from(intact.map((byte, each) => byte ^ (each === position ? 1 : 0))));
      const reported: number[] = [];
      log.onCorruption = ({ offset }) => reported.push(offset);
      const before = Math.floor(position / batchBytes);
      const isInEpoch = position % batchBytes >= 12 && position % batchBytes < 16;
      if (isInEpoch) {
        expect([valueOf(await readAsync(log, rest(log))).records, reported]).toEqual([intact, [2 * before]]);
        continue;
      }
      if (before > 0)
        expect(valueOf(await readAsync(log, rest(log))).records).toEqual(intact.subarray(0, before * batchBytes));
      expect(await readAsync(log, rest(log, 2 * before))).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
      expect(reported).toEqual([2 * before]);
    }
  });

  it.each([
    ['truncated', (log: PartitionLog) => void log.truncateTo(at(2))],
    ['deleted', (log: PartitionLog) => void log.deleteRecordsBefore(log.logEndOffset)],
    ['replaced', (log: PartitionLog) => log.truncateFullyAndStartAt(at(0))],
  ])('returns the records from before or after the log was %s, and reports no corruption', async (_, change) => {
    const outcomes = new Set<number>();
    for (let delay = 0; delay < 60; delay += 1) {
      const log = open();
      log.onCorruption = () => outcomes.add(NaN);
      fill(log, 30);
      const read = rest(log, 10);
      const before = readNow(log, read);
      const reading = readAsync(log, read);
      await microtasks(delay);
      change(log);
      fill(log, 30, { records: 3, epoch: 1 });
      const result = JSON.stringify(await reading);
      outcomes.add([before, readNow(log, read)].findIndex((each) => JSON.stringify(each) === result));
    }
    expect(outcomes).toEqual(new Set([0, 1]));
  });

  it('fails if the transaction index has lost its entries', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    const producer = { producerId: producerId(1), producerEpoch: 0 };
    valueOf(log.appendAsLeader(batch(1, { ...producer, baseSequence: 0, isTransactional: true }), 0));
    const marker = encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 1, timestamp: NOW });
    valueOf(log.appendAsLeader(marker, 0));
    corruptFile(disk, logName(0).replace('.log', '.txnindex'), () => Buffer.alloc(0));
    expect(await fetchForClient(log, rest(log), true)).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('never returns aborted records without their transaction when compaction removes both', async () => {
    const disk = createMemoryDisk();
    let duringRead: (() => Promise<unknown>) | undefined;
    const openFile = disk.open.bind(disk);
    disk.open = (path, options) => {
      const file = openFile(path, options);
      const read: typeof file.read = async (target, position) => {
        const count = await file.read(target, position);
        const work = duringRead;
        duringRead = undefined;
        await work?.();
        return count;
      };
      return { ...file, read };
    };
    const log = open(disk);
    const producer = { producerId: producerId(1), producerEpoch: 0 };
    const records = [{ key: Buffer.from('key'), value: Buffer.from('aborted') }];
    valueOf(log.appendAsLeader(batch(0, { ...producer, records, baseSequence: 0, isTransactional: true }), 0));
    const marker = encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 1, timestamp: NOW });
    valueOf(log.appendAsLeader(marker, 0));
    log.roll();
    const fetchAborted = async () => {
      const fetched = valueOf(await fetchForClient(log, rest(log), true));
      const headers = [...batchesOf(await loadBytes(fetched.records))].map(({ header }) => header);
      const hasRecords = headers.some(({ isControl, recordCount }) => !isControl && recordCount > 0);
      return { hasRecords, transactions: fetched.abortedTransactions?.length };
    };
    expect(await fetchAborted()).toEqual({ hasRecords: true, transactions: 1 });
    duringRead = () => compact(log);
    expect(await fetchAborted()).toMatchObject({ hasRecords: false });
  });
});

describe('records that wait for a slow client', () => {
  async function displaced() {
    const disk = createMemoryDisk();
    const log = open(disk, { config: LARGE });
    fillLarge(log, 10);
    const fetchAll = async () => valueOf(await fetchForClient(log, rest(log), false)).records;
    const first = await fetchAll();
    if (Buffer.isBuffer(first)) throw new Error('the records are not lazy');
    expect(first.availableBytes?.(0)).toBe(first.length);
    for (let client = 0; client < 40; client += 1) await fetchAll();
    expect(first.availableBytes?.(0)).toBe(0);
    return { disk, log, first };
  }

  it('lose their memory to later reads, and are read again', async () => {
    const { log, first } = await displaced();
    expect((await loadBytes(first)).equals(valueOf(readNow(log, rest(log))).records)).toBe(true);
  });

  it('keep their memory while it is lent to a socket', async () => {
    const { log } = await displaced();
    const fetchFrom = async (from: number) => valueOf(await fetchForClient(log, rest(log, from), false)).records;
    const lent = ((await fetchFrom(0)) as LazyBytes).lend();
    for (let client = 0; client < 40; client += 1) await fetchFrom(1);
    expect(lent.bytes.equals(valueOf(readNow(log, rest(log))).records)).toBe(true);
    lent.release();
    expect(((await fetchFrom(0)) as LazyBytes).lend().bytes.buffer).toBe(lent.bytes.buffer);
  });

  it('are verified again', async () => {
    const { disk, first } = await displaced();
    corruptFile(disk, logName(0), (bytes) => bytes.fill(0xff, 500_900, 500_901));
    await expect(loadBytes(first)).rejects.toThrow('EBADMSG');
  });

  it('are never replaced by other records after a truncation', async () => {
    const { log, first } = await displaced();
    log.truncateTo(at(0));
    fillLarge(log, 10);
    await expect(loadBytes(first)).rejects.toThrow('ESTALE');
  });
});

describe('the read queue of a log directory', () => {
  it('runs four reads at a time in order, and continues after a failure', async () => {
    const reads = new DiskReads();
    const started = new Map<number, (error: Error) => void>();
    for (let id = 0; id < 6; id += 1)
      reads.run(() => new Promise((_, reject) => started.set(id, reject))).catch(() => undefined);
    expect([[...started.keys()], reads.pending]).toEqual([[0, 1, 2, 3], 6]);
    started.get(2)?.(new Error('EIO'));
    await microtasks(10);
    expect([[...started.keys()], reads.pending]).toEqual([[0, 1, 2, 3, 4], 5]);
  });
});

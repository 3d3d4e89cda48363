import { materializeBytes } from '@milena/bytes';
import { FilePool, type Compressor, type Disk } from '@milena/platform';
import { createMemoryDisk, memoryCompressor, type MemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, batchesOf } from '@milena/record-batch';
import { compact, recordsOf, TableWriter } from '../testing/keyed-log';
import { at, batch, DIR, locate, open, readNow, SMALL, valueOf } from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

const SEGMENTS = { ...SMALL, segmentBytes: 600 };
const VALUE = 'v'.repeat(100);

/** Writes new values of one key, three to a segment. */
async function update(
  log: PartitionLog,
  count: number,
  key = 'a',
  writer = new TableWriter(),
  isCompressed = false,
): Promise<void> {
  for (let index = 0; index < count; index += 1) await writer.append(log, { rows: [[key, VALUE]], isCompressed });
}

/** Runs `during` while each asynchronous read is in flight, and `onBlocking` for each read on the event loop. */
function watchReads(disk: Disk, hooks: { during?: () => Promise<void>; onBlocking?: (path: string) => void }): Disk {
  const open: Disk['open'] = (path, options) => {
    const file = disk.open(path, options);
    return {
      ...file,
      read: (target, position) => file.read(target, position).finally(hooks.during),
      pread: (target, position) => (hooks.onBlocking?.(path), file.pread(target, position)),
    };
  };
  return new Proxy(disk, {
    get: (target, key) => (key === 'open' ? open : (Reflect.get(target, key) as () => unknown).bind(target)),
  });
}

const offsetsOf = async (log: PartitionLog): Promise<readonly number[]> =>
  (await recordsOf(log)).map(({ offset }) => offset);

describe('a log during compaction', () => {
  it('lets a pending read finish even after two compactions', async () => {
    const log = open(undefined, { config: SEGMENTS, pool: new FilePool(1) });
    const writer = new TableWriter();
    await update(log, 20, 'a', writer);
    const ranges = [];
    for (const key of ['b', 'c']) {
      const complete = { from: at(0), upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true };
      ranges.push({ bytes: valueOf(readNow(log, complete)).records, late: valueOf(locate(log, complete, 0)).records });
      await update(log, 10, key, writer);
      await compact(log);
    }
    for (const { bytes, late } of ranges) {
      expect(Buffer.isBuffer(late)).toBe(false);
      expect(materializeBytes(late)).toEqual(bytes);
    }
    expect((await offsetsOf(log)).length).toBeLessThan(10);
  });

  it('never returns only empty batches to a client while other batches follow', async () => {
    const log = open(undefined, { config: SEGMENTS });
    await update(log, 20);
    await compact(log);
    const read = { from: at(0), upTo: log.logEndOffset, maxBytes: 1, minOneBatch: true };
    const [first] = batchesOf(valueOf(readNow(log, read)).records);
    expect(first?.header).toMatchObject({ baseOffset: 0, recordCount: 0 });
    for (const found of [
      valueOf(readNow(log, { ...read, skipsEmpty: true })).records,
      materializeBytes(valueOf(locate(log, { ...read, skipsEmpty: true }, 0)).records),
    ]) {
      expect([...batchesOf(found)][0]?.header.recordCount).toBe(1);
    }
  });

  it('yields to other work even with tiny segments or highly compressed records', async () => {
    const turnsOf = async (value: string, isCompressed: boolean): Promise<number> => {
      const log = open(undefined, { config: SEGMENTS });
      const writer = new TableWriter();
      for (let index = 0; index < 300; index += 1) await writer.append(log, { rows: [['a', value]], isCompressed });
      let turns = 0;
      // Each batch decompresses to ten times its size on disk.
      const content = batch(0, { records: [{ key: Buffer.from('a'), value: Buffer.alloc(10_000) }] }).subarray(
        BATCH_HEADER_BYTES,
      );
      const compressor: Compressor = { ...memoryCompressor, decompress: () => content };
      await compact(log, { compressor, pause: () => Promise.resolve((turns += 1) > 0) });
      return turns;
    };
    // Compaction makes two passes, over 150 KB and 3 MB respectively.
    expect(await turnsOf('v'.repeat(440), false)).toBeGreaterThanOrEqual(1);
    expect(await turnsOf('v', true)).toBeGreaterThanOrEqual(20);
  });

  it.each<[string, (log: PartitionLog, disk: MemoryDisk) => unknown]>([
    ['truncated', (log) => log.truncateTo(at(4))],
    ['fully truncated', (log) => log.truncateFullyAndStartAt(at(100))],
    ['trimmed by DeleteRecords', (log) => valueOf(log.deleteRecordsBefore(at(7)))],
    ['closed', (log) => log.close()],
    ['abandoned', (log) => log.abandon()],
    ['deleted', (log, disk) => (void log.abandon(), disk.rename(DIR, `${DIR}.1-delete`))],
  ])('is not modified by the compaction if it is %s at any point during it', async (_, change) => {
    let isDone = false;
    let interruptions = 0;
    for (let pauses = 1; !isDone; pauses += 1) {
      let onSynced: () => void = () => undefined;
      const disk = createMemoryDisk({ onChange: (operation) => operation === 'synced' && onSynced() });
      const otherDisk = createMemoryDisk();
      // With a limit of one open file, files are constantly reopened under their original names.
      const log = open(disk, {
        config: SEGMENTS,
        disk: watchReads(disk, { during: () => turn() }),
        pool: new FilePool(1),
      });
      const other = open(otherDisk, { config: SEGMENTS });
      for (const each of [log, other]) await update(each, 12, 'a', new TableWriter(), true);
      let left = pauses;
      const turn = async (): Promise<void> => {
        left -= 1;
        if (left === 0) await change(log, disk);
      };
      onSynced = () => void turn();
      // Each batch is decompressed, and some are recompressed, asynchronously, so other work runs in between.
      const compressor: Compressor = {
        ...memoryCompressor,
        decompress: (...args) => turn().then(() => memoryCompressor.decompress(...args)),
        compress: (...args) => turn().then(() => memoryCompressor.compress(...args)),
      };
      const { isComplete } = await compact(log, { compressor });
      isDone = left > 0;
      // Compaction notices a deletion only if it affects segments that it has not yet cleaned.
      const mayComplete = isDone || log.logStartOffset === 7;
      expect(isComplete && !mayComplete).toBe(false);
      if (isDone) expect(isComplete).toBe(true);
      if (!isDone) {
        interruptions += 1;
        await change(other, otherDisk);
        expect([log.logStartOffset, log.logEndOffset]).toEqual([other.logStartOffset, other.logEndOffset]);
        expect(disk.list(DIR).filter((name) => /cleaned|swap/.test(name))).toEqual([]);
      }
    }
    expect(interruptions).toBeGreaterThan(20);
  });

  it('remains intact when the disk is full, and is compacted once there is free space', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const log = open(disk, { config: SEGMENTS, timers: time.timers });
    await update(log, 20);
    const before = await offsetsOf(log);
    disk.setCapacity(disk.usedBytes() + 100);
    await expect(compact(log)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(log.failure).toBeUndefined();
    expect(await offsetsOf(log)).toEqual(before);
    await time.advance(100);
    expect(disk.list(DIR).filter((name) => name.endsWith('.cleaned'))).toEqual([]);
    disk.setCapacity(Infinity);
    await compact(log);
    expect((await offsetsOf(log)).length).toBeLessThan(before.length);
  });

  it('can be truncated inside an offset gap, and is compacted again from there', async () => {
    const log = open(undefined, { config: { ...SMALL, segmentBytes: 100_000 } });
    const writer = new TableWriter();
    for (const key of 'abacadae') await writer.append(log, { rows: [[key, VALUE]] });
    log.roll();
    await writer.append(log, { rows: [['f', VALUE]] });
    await compact(log);
    expect(await offsetsOf(log)).toEqual([1, 3, 5, 6, 7, 8]);
    expect(log.firstDirtyOffset).toBe(8);
    log.truncateTo(at(4));
    expect(log.logEndOffset).toBe(4);
    expect(log.firstDirtyOffset).toBe(4);
    expect(await offsetsOf(log)).toEqual([1, 3]);
  });

  it('is not read on the event loop by the compaction', async () => {
    const blocking: string[] = [];
    let blockingBeforeSwap: readonly string[] | undefined;
    // A swap opens the cleaned segment, which has just been written.
    const onChange = (operation: string, path: string): void => {
      if (operation === 'rename' && path.endsWith('.cleaned')) blockingBeforeSwap ??= [...blocking];
    };
    const disk = watchReads(createMemoryDisk({ onChange }), { onBlocking: (path) => blocking.push(path) });
    const log = open(undefined, { config: SEGMENTS, disk });
    await update(log, 20);
    blocking.length = 0;
    await compact(log);
    expect(blockingBeforeSwap).toEqual([]);
  });

  it('is compacted although the leader epoch of a batch is corrupt', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config: SEGMENTS });
    await update(log, 20);
    disk.flipBits(`${DIR}/00000000000000000000.log`, 15, 1);
    expect((await compact(log)).isComplete).toBe(true);
  });

  it.each([
    ['a record', 100],
    ['the base offset', 7],
    ['the length', 11],
  ])('is left unchanged, and the corruption is reported, if %s of a batch is corrupt', async (_, position) => {
    const disk = createMemoryDisk();
    const log = open(disk, { config: SEGMENTS });
    await update(log, 20);
    await log.flush();
    const path = `${DIR}/00000000000000000000.log`;
    disk.flipBits(path, position, 1);
    const files = disk.list(DIR);
    const bytes = disk.readDurable(path);
    const reported: number[] = [];
    log.onCorruption = ({ offset }) => reported.push(offset);
    await expect(compact(log)).rejects.toThrow('CORRUPT_MESSAGE');
    expect(reported).toEqual([0]);
    expect(log.failure).toBeUndefined();
    expect([disk.list(DIR), disk.readDurable(path)]).toEqual([files, bytes]);
  });
});

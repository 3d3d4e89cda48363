import { producerId } from '@milena/model';
import { createMemoryDisk, createMemoryDiskWriter, createVirtualTime } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { compact, later, TableWriter } from '../testing/keyed-log';
import {
  at,
  batch,
  corruptFile,
  DIR,
  fill,
  idempotent,
  logName,
  NOW,
  openDirectory,
  SMALL,
  TOPIC_ID,
  valueOf,
} from '../testing/log-fixture';
import type { LogConfig } from '../base/log-config';
import type { PartitionLog } from './partition-log';

const ORDERS = { topic: 'orders', partition: 0 };
const pause = () => Promise.resolve(true);
const LARGE = { ...SMALL, segmentBytes: 4 << 20, segmentIndexBytes: 1 << 20 };

/** Opens a log directory with a writer thread. Its log has what `write` appended before the start, so nothing is cached. */
async function started(write: (log: PartitionLog) => unknown, config: LogConfig = SMALL) {
  const time = createVirtualTime();
  const { clock, timers } = time;
  const disk = createMemoryDisk({ clock });
  const before = await openDirectory(disk, time, { config });
  await write(valueOf(before.getOrCreate(ORDERS, TOPIC_ID)));
  await before.close();
  const diskWriter = () => createMemoryDiskWriter({ disk, timers, latencyMs: () => 1 });
  const directory = await time.resolve(openDirectory(disk, time, { config, diskWriter }));
  return { time, disk, directory, queue: directory.queue, log: directory.get(ORDERS)! };
}

function writeKeys(count: number, keys: number, value: string) {
  return async (log: PartitionLog) => {
    const table = new TableWriter();
    for (let index = 0; index < count; index += 1) await table.append(log, { rows: [[`${index % keys}`, value]] });
  };
}

function writeIdempotent(log: PartitionLog): void {
  for (let index = 0; index < 40; index += 1) valueOf(log.appendAsLeader(idempotent(2, 2 * index), 0));
}

describe('with a writer thread', () => {
  it('the cleaner finds overdue segments without a blocking read', async () => {
    const { time, queue, log } = await started((each) => fill(each, 40));
    const bounds = { firstUnstable: log.logEndOffset, now: later(5000), minLagMs: 0, maxLagMs: 1000 };
    log.cleanable(bounds);
    await time.advance(100);
    expect([log.cleanable(bounds).delayMs, queue.blockingReads]).toEqual([4000, 0]);
  });

  it('a compaction waits for its writes, and swaps its segment in without a blocking read', async () => {
    const { time, queue, log } = await started(writeKeys(100, 70, 'x'.repeat(50_000)), LARGE);
    const before = log.sizeInBytes;
    const queuedBytes: number[] = [];
    await time.resolve(compact(log, { pause: () => (queuedBytes.push(queue.queuedBytes), pause()) }));
    expect(log.sizeInBytes).toBeLessThan(before);
    expect([Math.max(...queuedBytes), queue.blockingReads]).toEqual([0, 0]);
  });

  it('a compaction that fills the disk frees its files, and leaves nothing in the queue', async () => {
    const { time, disk, queue, log } = await started(writeKeys(100, 70, 'x'.repeat(50_000)), LARGE);
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.cleaned' });
    await expect(time.resolve(compact(log))).rejects.toMatchObject({ isOutOfSpace: true });
    await time.advance(1000);
    expect(disk.list(DIR).filter((name) => name.endsWith('.cleaned'))).toEqual([]);
    expect([queue.written, log.failure]).toEqual([queue.queued, undefined]);
  });

  it.each([
    ['a flipped bit', (bytes: Buffer) => bytes.fill(0xff, 70, 71)],
    ['a lost end', (bytes: Buffer) => bytes.subarray(0, 100)],
  ])('a scan finds %s in a segment that is still cached', async (_, change) => {
    const { time, disk, directory } = await started(() => undefined);
    const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(log, 40);
    await time.resolve(log.flush());
    corruptFile(disk, logName(0), change);
    expect(valueOf(await time.resolve(log.integrity.scan(at(0), pause))).corruptRanges).toHaveLength(1);
    expect(directory.queue.blockingReads).toBe(0);
  });

  it('a deleted index and stale producer state are rebuilt without a blocking read', async () => {
    const { time, disk, queue, log } = await started(writeIdempotent);
    const { integrity } = log;
    const [, second = at(0)] = integrity.segmentOffsets();
    disk.removeFile(`${DIR}/${logName(0).replace('.log', '.index')}`);
    expect(valueOf(await time.resolve(integrity.scan(at(0), pause))).hasIntactIndexes).toBe(false);
    valueOf(await time.resolve(integrity.rebuildIndexes(at(0), pause)));
    expect(valueOf(await time.resolve(integrity.scan(at(0), pause))).hasIntactIndexes).toBe(true);
    valueOf(await time.resolve(integrity.markStateStale(second)));
    valueOf(await time.resolve(integrity.rebuildDerivedState({ isCompacted: false, highWatermark: at(0), pause })));
    expect([[...log.producers()].length, queue.blockingReads]).toEqual([1, 0]);
  });

  it('a tiered log is measured, uploaded and restarted without a blocking read', async () => {
    const { time, disk, queue, log } = await started(writeIdempotent);
    const { tiering } = log;
    tiering.backlog(at(2));
    await time.advance(100);
    expect(tiering.backlog(at(2)).bytes).toBe(log.sizeInBytes - idempotent(2, 0).length);
    expect(valueOf(await time.resolve(tiering.uploadSource(at(2), log.logEndOffset)))).toBeDefined();
    const base = { logStartOffset: at(0), offset: at(100), epochs: [], producers: [], quarantinesSegments: true };
    await time.resolve(tiering.restartAt(base));
    expect(disk.list(DIR).some((name) => name.endsWith('.quarantined'))).toBe(true);
    expect(queue.blockingReads).toBe(0);
  });

  it.each(['segments', 'a partition'])('the deletion of %s unlinks one log file per batch of changes', async (what) => {
    const { time, disk, directory, log } = await started((each) => fill(each, 60));
    const unlinkedAt: number[] = [];
    const removeFile = disk.removeFile.bind(disk);
    disk.removeFile = (path) => {
      if (path.includes('.log')) unlinkedAt.push(time.clock.monotonicMs());
      removeFile(path);
    };
    if (what === 'segments') valueOf(log.deleteRecordsBefore(log.logEndOffset));
    else await time.resolve(directory.delete(ORDERS, 0));
    await time.advance(5000);
    expect(unlinkedAt.length).toBeGreaterThan(2);
    expect(new Set(unlinkedAt).size).toBe(unlinkedAt.length);
  });

  it('a segment that an operator has deleted does not fail the log directory when it expires', async () => {
    const { time, disk, queue, log } = await started((each) => fill(each, 40));
    disk.removeFile(`${DIR}/${logName(0)}`);
    valueOf(log.deleteRecordsBefore(log.logEndOffset));
    await time.advance(100);
    expect(queue.failure).toBeUndefined();
  });

  it('a deleted partition is removed while a checkpoint waits for free space', async () => {
    const { time, disk, directory } = await started((each) => fill(each, 40));
    disk.fail({ operation: 'open', code: 'ENOSPC', pathIncludes: '-checkpoint.new' });
    directory.checkpointSoon();
    await time.advance(10);
    await time.resolve(directory.delete(ORDERS, 0));
    await time.advance(500);
    const deleted = disk.list('/data').find((name) => name.endsWith('-delete'));
    expect(disk.list(`/data/${deleted}`)).toEqual([]);
  });

  it('a stray directory that cannot be removed is reported, and one that is gone is no longer listed', async () => {
    const { time, disk, directory } = await started((each) => fill(each, 1));
    await time.resolve(directory.isolateStray(ORDERS));
    const { name } = directory.strays()[0]!;
    disk.fail({ operation: 'removeDirectory', code: 'EIO', times: 1 });
    expect(await time.resolve(directory.deleteStray(name))).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    valueOf(await time.resolve(directory.deleteStray(name)));

    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 1);
    await time.resolve(directory.isolateStray(ORDERS));
    disk.removeDirectory(`/data/${directory.strays()[0]!.name}`);
    await time.resolve(directory.refreshStrays());
    expect(directory.strays()).toEqual([]);
  });

  it('a partition that is marked as missing records is opened without a blocking read', async () => {
    const { directory, queue } = await started(() => undefined);
    directory.markMissingRecords(ORDERS);
    valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    expect([directory.missingRecords(ORDERS)?.isMarked, queue.blockingReads]).toEqual([true, 0]);
  });
});

describe('a log continues after another process has deleted', () => {
  function abort(log: PartitionLog, id: number): void {
    const producer = { producerId: producerId(id), producerEpoch: 0 };
    valueOf(log.appendAsLeader(batch(1, { ...producer, baseSequence: 0, isTransactional: true }), 0));
    const marker = encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 0, timestamp: NOW });
    valueOf(log.appendAsLeader(marker, 0));
  }

  async function transactional(part: string) {
    const running = await started((log) => (abort(log, 1), log.roll(), abort(log, 2)));
    /** Deletes the files whose name contains `part` before each step. */
    const run = async (...steps: readonly (() => unknown)[]): Promise<void> => {
      const { time, disk, queue, log } = running;
      const deleted: string[] = [];
      for (const step of steps) {
        deleted.push(...disk.list(DIR).filter((name) => name.includes(part)));
        for (const name of deleted) disk.removeFile(`${DIR}/${name}`);
        await time.resolve(Promise.resolve(step()));
        await time.advance(100);
        expect([queue.failure, log.failure]).toEqual([undefined, undefined]);
      }
      expect(deleted).not.toEqual([]);
    };
    return { log: running.log, run };
  }

  it.each(['.unsynced', '.txncrc', '.snapshot', 'mirrored-', 'gaps-', 'epochs-', 'leader-epoch'])(
    '%s',
    async (part) => {
      const { log, run } = await transactional(part);
      await run(
        () => (log.roll(), abort(log, 3)),
        () => log.truncateTo(at(3)),
        () => log.roll(),
        () => log.truncateTo(at(1)),
        ...[0, 1].map((epoch) => () => log.markMirrored(epoch)),
        ...[20, 30].map((base) => () => valueOf(log.appendAsFollower(batch(1, { baseOffset: at(base) })))),
        () => log.flush(),
        () => valueOf(log.deleteRecordsBefore(at(20))),
      );
    },
  );

  it('a cached snapshot that local retention needs, and retains the segments until it has written it again', async () => {
    const { time, disk, queue, log } = await started((each) => valueOf(each.appendAsLeader(idempotent(2, 0), 0)));
    valueOf(log.appendAsLeader(idempotent(2, 2), 0));
    log.roll();
    log['log'].startMarker.set(at(0));
    await time.resolve(log.flush());
    const snapshots = () => disk.list(DIR).filter((name) => name.endsWith('.snapshot'));
    const written = snapshots();
    for (const name of written) disk.removeFile(`${DIR}/${name}`);
    const limits = { retentionMs: undefined, retentionBytes: 0 };
    const retention = { limits, now: NOW, uploadedEnd: () => at(4), confirm: pause };
    const deleteUploaded = () => time.resolve(log.tiering.deleteUploadedSegments(retention));
    expect([await deleteUploaded(), await deleteUploaded()]).toEqual([0, 1]);
    expect([snapshots(), queue.failure, log.failure]).toEqual([written.slice(-1), undefined, undefined]);
  });

  it('the .txncrc of a segment that it then repairs', async () => {
    const { log, run } = await transactional('.txncrc');
    const request = { isCompacted: false, highWatermark: log.logEndOffset, pause };
    await run(
      () => log.integrity.rebuildIndexes(at(0), pause).then(valueOf),
      () => log.integrity.markStateStale(at(0)).then(valueOf),
      () => log.integrity.rebuildDerivedState(request).then(valueOf),
    );
  });
});

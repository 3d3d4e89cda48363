import { timestampMs } from '@milena/model';
import { DiskError } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf } from '@milena/record-batch';
import {
  at,
  batch,
  contents,
  DIR,
  fill,
  NOW,
  open,
  readNow,
  SMALL,
  TOPIC_ID,
  valueOf,
  queueFailureOf,
  logName,
} from '../testing/log-fixture';
import type { PartitionLog } from './partition-log';

/** Returns the log end offset that would survive a power failure. */
function durableEnd(disk: MemoryDisk): number {
  const logs = disk.listDurable(DIR).filter((name) => name.endsWith('.log'));
  const ends = logs.flatMap((name) =>
    [...batchesOf(disk.readDurable(`${DIR}/${name}`) ?? Buffer.alloc(0))].map(({ header }) => header.lastOffset + 1),
  );
  return ends.at(-1) ?? 0;
}

/** Returns a log whose queue retries under `time`, and 30 batches for it that fill several segments. */
function followerLog() {
  const time = createVirtualTime();
  const disk = createMemoryDisk();
  const log = open(disk, { timers: time.timers, topicId: TOPIC_ID });
  fill(log, 1);
  const batches = Array.from({ length: 30 }, (_, index) =>
    batch(2, { baseOffset: at(2 + index * 2), timestamp: timestampMs(NOW + index) }),
  );
  return { time, disk, log, many: Buffer.concat(batches) };
}

/** The changes of an append that rolls the log. */
const CHANGES_OF_APPEND = [
  ['pwrite', logName(2)],
  ['pwrite', logName(26)],
  ['pwrite', '.index'],
  ['pwrite', '.timeindex'],
  ['pwrite', '.snapshot'],
  ['open', logName(26)],
  ['open', '.index'],
] as const;

describe('a failing disk', () => {
  it.each(CHANGES_OF_APPEND)('holds back an append until there is free space to %s %s', async (operation, name) => {
    const { time, disk, log, many } = followerLog();
    disk.fail({ operation, code: 'ENOSPC', pathIncludes: name });
    valueOf(log.appendAsFollower(many));
    await time.advance(1000);
    expect(log).toMatchObject({ failure: undefined, writtenOffset: 2, logEndOffset: 62 });
    const appended = contents(log);
    expect(appended).toHaveLength(31);
    disk.clearFaults();
    await time.advance(100);
    expect(log.writtenOffset).toBe(62);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(appended);
  });

  it.each(CHANGES_OF_APPEND)(
    'fails the log, and leaves a prefix, at an I/O error in %s %s',
    async (operation, name) => {
      const { time, disk, log, many } = followerLog();
      disk.fail({ operation, code: 'EIO', pathIncludes: name, times: 1 });
      valueOf(log.appendAsFollower(many));
      const appended = contents(log);
      await time.advance(0);
      expect(log).toMatchObject({ failure: { code: 'EIO' }, writtenOffset: 2 });
      expect(log.appendAsLeader(batch(1), 0)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
      disk.crash('keep');
      const found = contents(open(disk));
      expect(found).toEqual(appended.slice(0, Math.max(1, Math.min(30, found.length))));
    },
  );

  it('writes the rest of a batch that a full disk has cut short', async () => {
    const { time, disk, log } = followerLog();
    disk.setCapacity(disk.usedBytes() + 10);
    fill(log, 1);
    await time.advance(1000);
    expect(log.writtenOffset).toBe(2);
    disk.setCapacity(Infinity);
    await time.advance(100);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(['0..1@0', '2..3@0']);
  });

  it.each([
    ['truncation', 'truncate', (log: PartitionLog): void => void log.truncateTo(at(2))],
    ['segment removal during truncation', 'rename', (log: PartitionLog): void => void log.truncateTo(at(2))],
    ['deletion', 'rename', (log: PartitionLog): void => void log.deleteRecordsBefore(at(39))],
    ['full truncation', 'open', (log: PartitionLog): void => log.truncateFullyAndStartAt(at(100))],
  ] as const)('marks the log as failed when a %s fails halfway', async (_, operation, change) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 20);
    disk.fail({ operation, code: 'EIO' });
    change(log);
    expect(await queueFailureOf(log)).toBe('EIO');
    disk.clearFaults();
    expect(() => fill(log, 1)).toThrow('EIO');
    expect(log.appendAsLeader(batch(1), 0)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
  });

  it('marks the log as failed when it is corrupt at the truncation point', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 4);
    disk.flipBits(`${DIR}/00000000000000000000.log`, 16, 0x40);
    expect(() => log.truncateTo(at(1))).toThrow('truncate /data/orders-0: EBADMSG');
    expect(log.failure).toMatchObject({ code: 'EBADMSG', path: DIR });
    expect(log.appendAsLeader(batch(1), 0)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
  });

  it('fails a truncation at a corrupt base offset instead of truncating earlier batches too', () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config: { ...SMALL, indexIntervalBytes: 4096 } });
    fill(log, 6);
    const [path] = disk.list(DIR).filter((name) => name.endsWith('.log'));
    // Flip a bit in the highest usable byte of the base offset, which the CRC does not cover.
    disk.flipBits(`${DIR}/${path}`, 2 * batch(2).length + 3, 8);
    expect(() => log.truncateTo(at(10))).toThrow('truncate /data/orders-0: EBADMSG');
    expect(log.failure).toMatchObject({ code: 'EBADMSG', path: DIR });
  });

  it.each([
    ['truncation', (log: PartitionLog): void => void log.truncateTo(at(2))],
    ['deletion', (log: PartitionLog): void => void log.deleteRecordsBefore(at(79))],
  ])('leaves no offset gap when a %s fails to remove one of many segments', async (_, change) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 40);
    const written = contents(log);
    const middle = disk.list(DIR).filter((name) => name.endsWith('.log'))[2] ?? '';
    disk.fail({ operation: 'rename', code: 'EIO', pathIncludes: middle });
    change(log);
    expect(await queueFailureOf(log)).toBe('EIO');
    disk.clearFaults();
    disk.crash('keep');
    const found = contents(open(disk));
    expect(found.length).toBeGreaterThan(10);
    expect(written.join().includes(found.join())).toBe(true);
  });

  it('marks the log as failed permanently after a failed fsync', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    const reached = log.recoveryPoint;
    disk.fail({ operation: 'fdatasync', code: 'EIO', times: 1 });
    await expect(log.flush()).rejects.toThrow(DiskError);
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(log.recoveryPoint).toBe(reached);
    expect(log.failure?.code).toBe('EIO');
    const read = { from: at(0), upTo: at(6), maxBytes: 100, minOneBatch: true };
    for (const response of [log.appendAsLeader(batch(1), 0), log.appendAsFollower(batch(1)), readNow(log, read)]) {
      expect(response).toMatchObject({ ok: false, error: { code: 'KAFKA_STORAGE_ERROR' } });
    }
    expect(() => log.truncateTo(at(0))).toThrow(DiskError);
    await log.close();
  });

  it.each(['leader-epoch-checkpoint', 'partition.metadata'])(
    'flushes everything later if the disk was full when writing %s',
    async (name) => {
      const disk = createMemoryDisk();
      const time = createVirtualTime();
      const log = open(disk, { topicId: TOPIC_ID, timers: time.timers });
      fill(log, 3);
      disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: name });
      await expect(log.flush()).rejects.toMatchObject({ code: 'ENOSPC', isOutOfSpace: true });
      expect([log.failure, log.recoveryPoint]).toEqual([undefined, 0]);
      fill(log, 1);
      disk.clearFaults();
      await time.advance(100);
      expect(await log.flush()).toBe(8);
      disk.crash('lose-unsynced');
      const found = open(disk, { recoveryPoint: at(8) });
      expect([found.topicId, found.latestEpoch, found.logEndOffset]).toEqual([TOPIC_ID, 0, 8]);
    },
  );

  it('retains the old segments if a full truncation cannot create the new one', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    const files = disk.list(DIR);
    disk.fail({ operation: 'open', code: 'EIO', pathIncludes: '00040.log' });
    log.truncateFullyAndStartAt(at(40));
    expect(await queueFailureOf(log)).toBe('EIO');
    expect(disk.list(DIR)).toEqual(files);
  });

  it('notifies the owner once when the background fsync of a rolled segment fails', async () => {
    const disk = createMemoryDisk();
    const reported: DiskError[] = [];
    const log = open(disk);
    log.onFailed = (error) => reported.push(error);
    fill(log, 3);
    disk.fail({ operation: 'fdatasync', code: 'EIO', times: 1 });
    log.roll();
    await new Promise(setImmediate);
    expect(reported).toMatchObject([{ code: 'EIO' }]);
    await expect(log.flush()).rejects.toThrow(DiskError);
    expect(reported).toHaveLength(1);
  });
});

describe('flushing', () => {
  it('reports only durable offsets, even to a caller that flushes just as another flush ends', async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 5, max: 5 } });
    const log = open(disk);
    const reported: { flushed: number; durable: number }[] = [];
    const flush = async (afterwards = (): Promise<unknown> => Promise.resolve()): Promise<void> => {
      const flushed = await log.flush();
      const more = afterwards();
      reported.push({ flushed, durable: durableEnd(disk) });
      await more;
    };
    fill(log, 1);
    const first = flush(() => {
      // Append more than one segment, so that directory fsyncs and the log's own background flush are involved.
      fill(log, 20);
      return Promise.all([flush(), flush()]);
    });
    const queued = flush(() => flush());
    await time.resolve(Promise.all([first, queued]), 1000);
    expect(reported).toHaveLength(5);
    for (const { flushed, durable } of reported) expect(durable).toBeGreaterThanOrEqual(flushed);
  });

  it('shares one fsync among concurrent callers', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 1);
    const first = log.flush();
    fill(log, 1);
    const second = log.flush();
    const third = log.flush();
    expect(second).toBe(third);
    expect([await first, await second]).toEqual([2, 4]);
  });

  it('never reports more than was appended before the flush began', async () => {
    const log = open();
    fill(log, 1);
    const flushing = log.flush();
    fill(log, 5);
    expect(await flushing).toBe(2);
    expect(log.recoveryPoint).toBe(2);
  });
});

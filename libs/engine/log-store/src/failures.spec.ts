import { timestampMs } from '@milena/model';
import { DiskError } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf } from '@milena/record-batch';
import { at, batch, contents, DIR, fill, NOW, open, readNow, SMALL, TOPIC_ID, valueOf } from './testing/log-fixture';
import type { PartitionLog } from './partition-log';

/** Returns the log end offset that would survive a power failure. */
function durableEnd(disk: MemoryDisk): number {
  const logs = disk.listDurable(DIR).filter((name) => name.endsWith('.log'));
  const ends = logs.flatMap((name) =>
    [...batchesOf(disk.readDurable(`${DIR}/${name}`) ?? Buffer.alloc(0))].map(({ header }) => header.lastOffset + 1),
  );
  return ends.at(-1) ?? 0;
}

describe('a failing disk', () => {
  it('leaves the log unchanged when an append hits a full disk, and continues once there is free space', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.log', times: 1 });
    expect(() => log.appendAsLeader(batch(2), 0)).toThrow(DiskError);
    expect(log.failure).toBeUndefined();
    expect(log.logEndOffset).toBe(6);
    fill(log, 1);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(['0..1@0', '2..3@0', '4..5@0', '6..7@0']);
  });

  it('rolls back the first part of an append whose second part failed', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 1);
    const many = Buffer.concat(Array.from({ length: 30 }, (_, index) => batch(2, { baseOffset: at(2 + index * 2) })));
    disk.fail({ operation: 'pwrite', code: 'EIO', pathIncludes: '00000000000000000026.log' });
    expect(() => log.appendAsFollower(many)).toThrow(DiskError);
    disk.clearFaults();
    expect(contents(log)).toEqual(['0..1@0']);
    valueOf(log.appendAsFollower(many));
    expect(contents(log).length).toBe(31);
  });

  it.each(['.index', '.timeindex'])('rolls back a batch whose entry could not be written to the %s', (index) => {
    const disk = createMemoryDisk();
    const log = open(disk, { config: { ...SMALL, segmentBytes: 100_000, segmentIndexBytes: 10_000 } });
    fill(log, 3);
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: index, times: 1 });
    expect(() => {
      // The failing write is that of the buffered entries.
      for (let count = 1; count < 100; count += 1)
        valueOf(log.appendAsLeader(batch(5, { timestamp: timestampMs(NOW + count) }), 0));
    }).toThrow(DiskError);
    const retained = contents(log);
    fill(log, 4);
    const after = contents(log);
    expect(after.slice(0, retained.length)).toEqual(retained);
    expect(after.length).toBe(retained.length + 4);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(after);
  });

  it('loses nothing when a roll fails halfway and smaller batches still go into the old segment', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 8);
    disk.open(`${DIR}/00000000000000000016.index`, { create: true }).close();
    disk.fail({ operation: 'open', code: 'EIO', pathIncludes: '16.index', times: 1 });
    expect(() => log.appendAsLeader(batch(100), 0)).toThrow(DiskError);
    fill(log, 40);
    const written = contents(log);
    expect(written.length).toBe(48);
    disk.crash('keep');
    expect(contents(open(disk))).toEqual(written);
  });

  it.each([
    ['truncation', 'truncate', (log: PartitionLog): void => void log.truncateTo(at(2))],
    ['segment removal during truncation', 'rename', (log: PartitionLog): void => void log.truncateTo(at(2))],
    ['deletion', 'rename', (log: PartitionLog): void => void log.deleteRecordsBefore(at(39))],
    ['full truncation', 'open', (log: PartitionLog): void => log.truncateFullyAndStartAt(at(100))],
  ] as const)('marks the log as failed when a %s fails halfway', (_, operation, change) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 20);
    disk.fail({ operation, code: 'EIO' });
    expect(() => change(log)).toThrow(DiskError);
    disk.clearFaults();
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
  ])('leaves no offset gap when a %s fails to remove one of many segments', (_, change) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 40);
    const written = contents(log);
    const middle = disk.list(DIR).filter((name) => name.endsWith('.log'))[2] ?? '';
    disk.fail({ operation: 'rename', code: 'EIO', pathIncludes: middle });
    expect(() => change(log)).toThrow(DiskError);
    disk.clearFaults();
    disk.crash('keep');
    const found = contents(open(disk));
    expect(found.length).toBeGreaterThan(10);
    expect(written.join().includes(found.join())).toBe(true);
  });

  it('marks the log as failed when a partial write cannot be truncated', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 1);
    disk.setCapacity(batch(2).length + 1000);
    disk.fail({ operation: 'truncate', code: 'EIO', pathIncludes: '.log' });
    expect(() => {
      for (let index = 0; index < 50; index += 1) log.appendAsLeader(batch(2), 0);
    }).toThrow(DiskError);
    expect(log.appendAsLeader(batch(1), 0)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
  });

  it('does not end below its start offset when a full disk rejects a batch that begins below that offset', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    log.truncateFullyAndStartAt(at(1));
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.log', times: 1 });
    expect(() => log.appendAsFollower(batch(2))).toThrow(DiskError);
    expect(log.logStartOffset).toBeLessThanOrEqual(log.logEndOffset);
    valueOf(log.appendAsFollower(batch(2)));
    expect(log.logEndOffset).toBe(2);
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
      const log = open(disk, { topicId: TOPIC_ID });
      fill(log, 3);
      disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: name });
      await expect(log.flush()).rejects.toMatchObject({ code: 'ENOSPC', isOutOfSpace: true });
      expect([log.failure, log.recoveryPoint]).toEqual([undefined, 0]);
      fill(log, 1);
      disk.clearFaults();
      expect(await log.flush()).toBe(8);
      disk.crash('lose-unsynced');
      const found = open(disk, { recoveryPoint: at(8) });
      expect([found.topicId, found.latestEpoch, found.logEndOffset]).toEqual([TOPIC_ID, 0, 8]);
    },
  );

  it('retains the old segments if a full truncation cannot create the new one', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 3);
    const files = disk.list(DIR);
    disk.fail({ operation: 'open', code: 'EIO', pathIncludes: '00040.log' });
    expect(() => {
      log.truncateFullyAndStartAt(at(40));
    }).toThrow(DiskError);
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

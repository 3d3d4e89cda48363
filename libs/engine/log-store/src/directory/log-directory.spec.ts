import { failure, type TopicPartition } from '@milena/model';
import { noMeter, silentLogger, sameThreadWriter } from '@milena/platform';
import { createMemoryDisk, createSeededRandom, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import type { LogDirectory } from './log-directory';
import { openLogDirectory } from './open-log-directory';
import { readTextFile } from '../checkpoints/small-file';
import { at, contents, fill, openDirectory, SMALL, TOPIC_ID, valueOf } from '../testing/log-fixture';

const OTHER_ID = 'EBESExQVFhcYGRobHB0eHw';
const ORDERS: TopicPartition = { topic: 'orders', partition: 0 };
const DASHED: TopicPartition = { topic: 'a-b', partition: 12 };

describe('log directory', () => {
  it('reloads its partitions and the broker epoch after a clean shutdown', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 30);
    fill(valueOf(directory.getOrCreate(DASHED, OTHER_ID)), 1);
    valueOf(directory.get(ORDERS)!.deleteRecordsBefore(at(25)));
    await directory.checkpointHighWatermarks([{ topicPartition: ORDERS, offset: at(40) }]);
    await directory.close(77);
    expect(readTextFile(disk, '/data/.kafka_cleanshutdown')).toBe('{"version":0,"brokerEpoch":77}');
    expect(readTextFile(disk, '/data/recovery-point-offset-checkpoint')).toBe('0\n2\norders 0 60\na-b 12 2\n');
    expect(readTextFile(disk, '/data/log-start-offset-checkpoint')).toBe('0\n2\norders 0 25\na-b 12 0\n');
    expect(readTextFile(disk, '/data/replication-offset-checkpoint')).toBe('0\n1\norders 0 40\n');
    expect(readTextFile(disk, '/data/orders-0/partition.metadata')).toBe(`version: 0\ntopic_id: ${TOPIC_ID}`);
    disk.crash();

    const reopened = await openDirectory(disk, time);
    expect([reopened.wasCleanShutdown, reopened.cleanShutdownEpoch]).toEqual([true, 77]);
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(false);
    const orders = reopened.get(ORDERS)!;
    expect([orders.logStartOffset, orders.logEndOffset, orders.recoveryPoint]).toEqual([25, 60, 60]);
    expect(orders.recovery.scannedSegments).toBe(0);
    expect(reopened.get(DASHED)?.topicId).toBe(OTHER_ID);
    expect(reopened.checkpointedHighWatermark(ORDERS)).toBe(40);
  });

  it('retains the high watermark of a log that a starting broker does not host yet', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const first = await openDirectory(disk, time);
    fill(valueOf(first.getOrCreate(ORDERS, TOPIC_ID)), 30);
    const withoutLog = { topicPartition: DASHED, offset: at(0) };
    await first.checkpointHighWatermarks([{ topicPartition: ORDERS, offset: at(40) }, withoutLog]);
    await first.close(77);
    const directory = await openDirectory(disk, time);
    await directory.checkpointHighWatermarks([]);
    expect(directory.checkpointedHighWatermark(ORDERS)).toBe(40);
    expect(readTextFile(disk, '/data/replication-offset-checkpoint')).toBe('0\n1\norders 0 40\n');
  });

  it('does not give a partition the high watermark of a deleted one of the same name, even after a crash', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const first = await openDirectory(disk, time);
    fill(valueOf(first.getOrCreate(ORDERS, TOPIC_ID)), 30);
    await first.checkpointHighWatermarks([{ topicPartition: ORDERS, offset: at(40) }]);
    disk.crash('keep');
    const directory = await openDirectory(disk, time);
    expect(directory.checkpointedHighWatermark(ORDERS)).toBe(40);
    await time.resolve(directory.delete(ORDERS));
    fill(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)), 30);
    expect(directory.checkpointedHighWatermark(ORDERS)).toBeUndefined();
    await time.settle();
    disk.crash('keep');
    expect((await openDirectory(disk, time)).checkpointedHighWatermark(ORDERS)).toBeUndefined();
  });

  it('retains the flushed records of a partition moved from another log directory across a power failure', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    const coming = { topicPartition: ORDERS, topicId: TOPIC_ID, config: SMALL };
    const future = directory.openFuture(coming);
    fill(future, 3);
    await future.flush();
    // Block the checkpoints, because they would fsync the same directory in the background.
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '-offset-checkpoint' });
    directory.promoteFuture(future, future);
    fill(future, 1);
    await future.flush();
    disk.crash('lose-unsynced');
    disk.clearFaults();
    expect((await openDirectory(disk, time)).get(ORDERS)?.logEndOffset).toBe(8);
  });

  it('shuts down on a full disk, and the next start recovers all records', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    await directory.flushAll();
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: '.snapshot', times: 1 });
    await directory.close(77);
    const reopened = await openDirectory(disk, time);
    expect([reopened.wasCleanShutdown, reopened.get(ORDERS)?.logEndOffset]).toEqual([false, 6]);
  });

  it('does not mistake an I/O error for a full disk at shutdown', async () => {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk, createVirtualTime());
    for (const [partition, id] of [[ORDERS, TOPIC_ID] as const, [DASHED, OTHER_ID] as const]) {
      fill(valueOf(directory.getOrCreate(partition, id)), 3);
    }
    await directory.flushAll();
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', pathIncludes: 'orders-0/', times: 1 });
    disk.fail({ operation: 'open', code: 'EIO', pathIncludes: 'a-b-12/', times: 1 });
    await expect(directory.close(77)).rejects.toMatchObject({ code: 'EIO' });
  });

  it('detects a crash, even right after a clean start', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    await (await openDirectory(disk, time)).close(1);
    const directory = await openDirectory(disk, time);
    const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(log, 10);
    await log.flush();
    fill(log, 10);
    disk.crash();
    const reopened = await openDirectory(disk, time);
    expect([reopened.wasCleanShutdown, reopened.cleanShutdownEpoch]).toEqual([false, undefined]);
    expect(reopened.get(ORDERS)!.logEndOffset).toBeGreaterThanOrEqual(20);
    expect(reopened.get(ORDERS)?.topicId).toBe(TOPIC_ID);
  });

  it('retains acknowledged but unflushed records when only the process dies', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    disk.crash('keep');
    const log = (await openDirectory(disk, time)).get(ORDERS)!;
    expect(contents(log)).toEqual(['0..1@0', '2..3@0', '4..5@0']);
    expect(log.topicId).toBe(TOPIC_ID);
  });

  describe('the clean shutdown epoch', () => {
    const segment = '/data/orders-0/00000000000000000000.log';

    /** Writes two batches, applies `end`, and returns the epoch that the next start finds. */
    async function epochAfter(end: (disk: MemoryDisk, directory: LogDirectory) => unknown) {
      const disk = createMemoryDisk();
      const time = createVirtualTime();
      await (await openDirectory(disk, time)).close(7);
      const directory = await openDirectory(disk, time);
      fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 2);
      await end(disk, directory);
      disk.crash('keep');
      return (await openDirectory(disk, time)).cleanShutdownEpoch;
    }

    it('is unknown after a kill, although the page cache has every record', async () => {
      expect(await epochAfter(() => undefined)).toBeUndefined();
    });

    it('is unknown after a shutdown on a volume that has dropped out', async () => {
      const epoch = await epochAfter(async (disk, directory) => {
        disk.fail({ operation: 'fdatasync', code: 'EIO', pathIncludes: '.log', times: 1 });
        await expect(directory.close(8)).rejects.toMatchObject({ code: 'EIO' });
      });
      expect(epoch).toBeUndefined();
    });

    it.each([
      ['nothing', 8, (size: number) => size],
      ['a part of its last batch', undefined, (size: number) => size - 1],
      ['its last batch', undefined, (size: number) => size / 2],
    ])('if a log loses %s after a clean shutdown, is %s', async (_name, expected, sizeAfter) => {
      const epoch = await epochAfter(async (disk, directory) => {
        await directory.close(8);
        const file = disk.open(segment);
        file.truncate(sizeAfter(file.size()));
      });
      expect(epoch).toBe(expected);
    });

    it('is unknown if recovery truncates one of several logs, although no checkpoint proves a loss', async () => {
      const epoch = await epochAfter(async (disk, directory) => {
        fill(valueOf(directory.getOrCreate(DASHED, OTHER_ID)), 1);
        await directory.close(8);
        disk.removeFile('/data/recovery-point-offset-checkpoint');
        const file = disk.open(segment);
        file.truncate(file.size() - 1);
      });
      expect(epoch).toBeUndefined();
    });
  });

  it.each([1, 2])('fsyncs after a restart the data that %i failed fsyncs left in the page cache', async (times) => {
    const disk = createMemoryDisk();
    const open = () => openDirectory(disk, createVirtualTime());
    fill(valueOf((await open()).getOrCreate(ORDERS, TOPIC_ID)), 2);
    for (let incarnation = 0; incarnation < times; incarnation += 1) {
      disk.crash('keep');
      disk.fail({ operation: 'fdatasync', pathIncludes: '.log', code: 'EIO', times: 1 });
      await expect((await open()).get(ORDERS)?.flush()).rejects.toThrow('EIO');
    }
    disk.crash('keep');
    await (await open()).get(ORDERS)?.flush();
    expect(disk.list('/data/orders-0')).not.toContain('sync-failed');
    disk.crash('lose-unsynced');
    expect(contents((await open()).get(ORDERS)!)).toEqual(['0..1@0', '2..3@0']);
  });

  it('retains data flushed after a process kill across a later power failure', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    fill(valueOf((await openDirectory(disk, time)).getOrCreate(ORDERS, TOPIC_ID)), 1);
    disk.crash('keep');
    const log = (await openDirectory(disk, time)).get(ORDERS)!;
    fill(log, 1);
    await log.flush();
    disk.crash('lose-unsynced');
    const reopened = (await openDirectory(disk, time)).get(ORDERS);
    expect(reopened && contents(reopened)).toEqual(['0..1@0', '2..3@0']);
  });

  it('renames an empty partition without a readable topic id as stray after a crash', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    disk.makeDirectory('/data/orders-0');
    const reopened = await openDirectory(disk, time);
    expect(reopened.get(ORDERS)).toBeUndefined();
    expect(disk.list('/data').filter((name) => /^orders-0\.[0-9a-f]{32}-stray$/.test(name)).length).toBe(1);
  });

  it('ignores directories that are not partitions, even after a crash', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    await openDirectory(disk, time);
    for (const name of ['.coordinator-state', 'lost+found', '__cluster_metadata-0']) {
      disk.makeDirectory(`/data/${name}`);
      disk.open(`/data/${name}/LOCK`, { create: true }).close();
    }
    disk.crash('keep');
    const directory = await openDirectory(disk, time, { deleteDelayMs: 0 });
    await time.advance(120_000);
    expect([...directory.logs()]).toEqual([]);
    for (const name of ['.coordinator-state', 'lost+found', '__cluster_metadata-0']) {
      expect(disk.list(`/data/${name}`)).toEqual(['LOCK']);
    }
  });

  it('can be opened by only one process at a time', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const { clock, timers } = time;
    const options = {
      disk,
      clock,
      timers,
      random: createSeededRandom(1),
      logger: silentLogger,
      path: '/data',
      config: SMALL,
    };
    const directory = await openDirectory(disk, time);
    expect(
      await openLogDirectory({
        pageCache: undefined,
        diskWriter: sameThreadWriter,
        ...options,
        meter: noMeter,
        verify: undefined,
      }),
    ).toMatchObject({
      error: { code: 'KAFKA_STORAGE_ERROR' },
    });
    await directory.close();
    expect(
      (
        await openLogDirectory({
          pageCache: undefined,
          diskWriter: sameThreadWriter,
          ...options,
          meter: noMeter,
          verify: undefined,
        })
      ).ok,
    ).toBe(true);
  });

  it('modifies nothing when meta.properties fails validation', async () => {
    const disk = createMemoryDisk();
    const { clock, timers } = createVirtualTime();
    const random = createSeededRandom(1);
    const verify = () => failure('INCONSISTENT_CLUSTER_ID', 'another cluster');
    const options = { disk, clock, timers, random, logger: silentLogger, path: '/data', config: SMALL, verify };
    expect(
      await openLogDirectory({ pageCache: undefined, diskWriter: sameThreadWriter, ...options, meter: noMeter }),
    ).toMatchObject({
      error: { code: 'INCONSISTENT_CLUSTER_ID' },
    });
    expect(disk.lock('/data/.lock')).toBeDefined();
  });

  it('does not open a partition for another topic of the same name until the old one is renamed as stray', async () => {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk, createVirtualTime());
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    expect(directory.getOrCreate(ORDERS, OTHER_ID)).toMatchObject({ error: { code: 'INCONSISTENT_TOPIC_ID' } });
    await directory.isolateStray(ORDERS);
    const log = valueOf(directory.getOrCreate(ORDERS, OTHER_ID));
    expect([log.logEndOffset, log.topicId]).toEqual([0, OTHER_ID]);
  });

  it('renames a deleted partition immediately and deletes its files later', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    const deleting = directory.delete(ORDERS);
    expect(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)).logEndOffset).toBe(0);
    await deleting;
    const deleted = () => disk.list('/data').filter((name) => name.endsWith('-delete'));
    expect(deleted()).toEqual([expect.stringMatching(/^orders-0\.[0-9a-f]{32}-delete$/)]);
    await time.advance(60_000);
    expect(deleted()).toEqual([]);
  });

  it.each([
    { outcome: 'never', isNeeded: new Promise<boolean>(() => undefined), strays: 1 },
    { outcome: 'yes', isNeeded: Promise.resolve(true), strays: 1 },
    { outcome: 'no', isNeeded: Promise.resolve(false), strays: 0 },
  ])('erases a removed replica after a restart only if it was not needed: $outcome', async ({ isNeeded, strays }) => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    void directory.delete(ORDERS, undefined, isNeeded);
    await time.advance(1_000);
    disk.crash('keep');
    const restarted = await openDirectory(disk, time);
    await time.advance(120_000);
    expect(restarted.strays()).toHaveLength(strays);
    expect(disk.list('/data').filter((name) => name.startsWith('orders'))).toHaveLength(strays);
  });

  it('yields to the event loop while it removes the directories of many deleted partitions', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    const partitions = Array.from({ length: 250 }, (_, partition) => ({ topic: 'orders', partition }));
    for (const partition of partitions) fill(valueOf(directory.getOrCreate(partition, TOPIC_ID)), 1);
    await Promise.all(partitions.map((partition) => directory.delete(partition)));
    const remaining = () => disk.list('/data').filter((name) => name.endsWith('-delete')).length;
    // This timer is due together with those of the removals, and runs after them.
    const afterFirstTurn = new Promise((resolve) => time.timers.after(60_000, () => resolve(remaining())));
    await time.advance(60_010);
    expect([await afterFirstTurn, remaining()]).toEqual([249, 0]);
  });

  it('shortens the directory name when a topic with the longest legal name is deleted', async () => {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk, createVirtualTime());
    for (const how of ['delete', 'isolateStray'] as const) {
      const longest = { topic: 'a'.repeat(249), partition: 12_345 };
      fill(valueOf(directory.getOrCreate(longest, TOPIC_ID)), 1);
      await directory[how](longest);
    }
    const retired = disk.list('/data').filter((name) => /^a+-12345\.[0-9a-f]{32}-(delete|stray)$/.test(name));
    expect(retired.map((name) => name.length)).toEqual([255, 255]);
  });

  it('does not give a directory that could not be renamed to a new topic of the same name', async () => {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk, createVirtualTime());
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    disk.fail({ operation: 'rename', code: 'EIO', pathIncludes: 'orders-0', times: 1 });
    await expect(directory.delete(ORDERS)).rejects.toThrow('EIO');
    expect(() => fill(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)), 1)).toThrow('EIO');
    disk.crash('keep');
    const restarted = await openDirectory(disk);
    expect(restarted.getOrCreate(ORDERS, OTHER_ID)).toMatchObject({ error: { code: 'INCONSISTENT_TOPIC_ID' } });
  });

  it("keeps a deleted partition's flush from writing into a new partition of the same name", async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 1, max: 3 } });
    const directory = await time.resolve(openDirectory(disk, time));
    const old = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(old, 3, { epoch: 9 });
    const flushing = old.flush().catch(() => undefined);
    const deleting = directory.delete(ORDERS);
    const log = valueOf(directory.getOrCreate(ORDERS, OTHER_ID));
    fill(log, 1, { epoch: 2 });
    await time.resolve(Promise.all([flushing, deleting]));
    await time.resolve(log.flush());
    expect(log.failure).toBeUndefined();
    expect(readTextFile(disk, '/data/orders-0/partition.metadata')).toContain(OTHER_ID);
    expect(readTextFile(disk, '/data/orders-0/leader-epoch-checkpoint')).toBe('0\n1\n2 0\n');
  });

  it('resolves a flush whose partition is deleted meanwhile', async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 1, max: 3 } });
    const directory = await time.resolve(openDirectory(disk, time));
    for (let delayMs = 0; delayMs < 12; delayMs += 1) {
      const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
      fill(log, 3, { epoch: 9 });
      const flushing = log.flush();
      await time.advance(delayMs);
      await time.resolve(Promise.all([flushing, directory.delete(ORDERS)]));
      expect(log.failure).toBeUndefined();
    }
  });

  it('does not apply the offsets of a deleted partition to a new one of the same name', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    const old = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(old, 30);
    await old.flush();
    valueOf(old.deleteRecordsBefore(at(40)));
    await directory.checkpoint();
    await directory.delete(ORDERS);
    await time.settle();
    fill(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)), 2);
    disk.crash('keep');
    const log = (await openDirectory(disk, time)).get(ORDERS)!;
    expect(contents(log)).toEqual(['0..1@0', '2..3@0']);
    expect(log.recoveryPoint).toBe(0);
  });

  it('leaves the files to the next start if a deletion finishes after close', async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 1, max: 3 } });
    const directory = await time.resolve(openDirectory(disk, time));
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 3);
    const deleting = directory.delete(ORDERS);
    await time.resolve(Promise.all([deleting, directory.close()]));
    await time.advance(60_000);
    expect(disk.list('/data').filter((name) => name.endsWith('-delete')).length).toBe(1);
  });

  it('removes partitions that were deleted before the restart', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    disk.makeDirectory('/data/orders-0.00-delete');
    const directory = await openDirectory(disk, time);
    expect([...directory.logs()]).toEqual([]);
    await time.advance(60_000);
    expect(disk.list('/data')).not.toContain('orders-0.00-delete');
  });

  it('writes the recovery points every minute', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(log, 2);
    await directory.flushAll();
    await time.advance(60_000);
    expect(readTextFile(disk, '/data/recovery-point-offset-checkpoint')).toBe('0\n1\norders 0 4\n');
    await time.advance(60_000);
    log.truncateTo(at(2));
    await time.settle();
    expect(readTextFile(disk, '/data/recovery-point-offset-checkpoint')).toBe('0\n1\norders 0 2\n');
  });

  it('writes no clean shutdown marker if a log has failed', async () => {
    const disk = createMemoryDisk();
    const directory = await openDirectory(disk, createVirtualTime());
    const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
    fill(log, 2);
    disk.fail({ operation: 'fdatasync', code: 'EIO', times: 1 });
    await expect(log.flush()).rejects.toThrow('EIO');
    await directory.close(5);
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(false);
  });

  it('fsyncs nothing for a partition without writes since the last clean shutdown', async () => {
    const synced: string[] = [];
    const onChange = (operation: string, path: string): void => {
      if (operation === 'fdatasync') synced.push(path);
    };
    const disk = createMemoryDisk({ onChange });
    const time = createVirtualTime();
    const first = await openDirectory(disk, time);
    fill(valueOf(first.getOrCreate(ORDERS, TOPIC_ID)), 30);
    fill(valueOf(first.getOrCreate(DASHED, OTHER_ID)), 30);
    await first.close();
    const second = await openDirectory(disk, time);
    synced.length = 0;
    fill(second.get(DASHED)!, 1);
    await second.close();
    expect(synced.filter((path) => path.startsWith('/data/orders-0/'))).toEqual([]);
    disk.crash('lose-unsynced');
    const third = await openDirectory(disk, time);
    expect([third.get(ORDERS)?.logEndOffset, third.get(DASHED)?.logEndOffset]).toEqual([60, 62]);
  });

  it('closes logs concurrently, up to a limit', async () => {
    const time = createVirtualTime();
    const disk = createMemoryDisk({ timers: time.timers, syncLatencyMs: { min: 10, max: 10 } });
    const directory = await time.resolve(openDirectory(disk, time));
    for (let partition = 0; partition < 64; partition += 1) {
      fill(valueOf(directory.getOrCreate({ topic: 'orders', partition }, TOPIC_ID)), 1);
    }
    const startedMs = time.nowMs();
    await time.resolve(directory.close(3));
    const tookMs = time.nowMs() - startedMs;
    expect(tookMs).toBeGreaterThan(100);
    // One log after the other would take over 6 s.
    expect(tookMs).toBeLessThan(2_000);
    expect(disk.exists('/data/.kafka_cleanshutdown')).toBe(true);
  });

  it('logs a checkpoint that keeps failing once', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const errors: string[] = [];
    const directory = await openDirectory(disk, time, {
      logger: { ...silentLogger, error: (text) => errors.push(text) },
    });
    disk.setCapacity(0);
    for (let count = 0; count < 5; count += 1) {
      directory.checkpointSoon();
      await time.advance(1_000);
    }
    expect(errors).toEqual(['failed to write checkpoint files; retrying at the next checkpoint']);
  });

  it('treats a corrupt checkpoint as empty', async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const directory = await openDirectory(disk, time);
    fill(valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)), 2);
    await directory.close();
    const file = disk.open('/data/recovery-point-offset-checkpoint');
    file.pwrite(Buffer.from('0\n9\n'), 0);
    file.close();
    expect((await openDirectory(disk, time)).get(ORDERS)?.logEndOffset).toBe(4);
  });
});

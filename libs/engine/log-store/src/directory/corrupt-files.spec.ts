import { offset, randomUuid, type TopicPartition } from '@milena/model';
import { noMeter, sameThreadWriter } from '@milena/platform';
import {
  createMemoryDisk,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
} from '@milena/platform/testing';
import {
  batch,
  contents,
  idempotent,
  newestRecord,
  NOW,
  offsetForTime,
  SMALL,
  TOPIC_ID,
  valueOf,
} from '../testing/log-fixture';
import type { LogDirectory } from './log-directory';
import { openLogDirectory } from './open-log-directory';
import type { PartitionLog } from '../log/partition-log';

const ORDERS: TopicPartition = { topic: 'orders', partition: 0 };
const random = createSeededRandom(22);

/** The ways to corrupt a file. Random bytes preserve its length, so that only the content reveals the corruption. */
const CORRUPTIONS = {
  removed: () => undefined,
  emptied: () => Buffer.alloc(0),
  'cut in half': (bytes: Buffer) => bytes.subarray(0, bytes.length >>> 1),
  'full of noise': (bytes: Buffer) => Buffer.from(random.bytes(bytes.length)),
  'full of noise but for its end': (bytes: Buffer) =>
    Buffer.concat([random.bytes(Math.max(0, bytes.length - 24)), bytes.subarray(-24)]),
  'of another version': (bytes: Buffer) => Buffer.concat([Buffer.from('7'), bytes.subarray(1)]),
} satisfies Record<string, (bytes: Buffer) => Buffer | undefined>;

async function openDirectory(
  disk: MemoryDisk,
  logger = createRecordingLogger(),
  { clock, timers } = createVirtualTime(),
): Promise<LogDirectory> {
  const seeded = createSeededRandom(1);
  const options = { disk, clock, timers, random: seeded, logger, path: '/data', config: SMALL };
  return valueOf(
    await openLogDirectory({
      pageCache: undefined,
      diskWriter: sameThreadWriter,
      ...options,
      meter: noMeter,
      verify: undefined,
    }),
  );
}

/** Creates the log directory of a stopped or killed broker, with several segments, epochs and producers. */
async function leaveDir(how: 'stopped' | 'killed'): Promise<MemoryDisk> {
  const disk = createMemoryDisk();
  const directory = await openDirectory(disk);
  const log = valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
  for (let index = 0; index < 60; index += 1) {
    valueOf(log.appendAsLeader(batch(2, { timestamp: (NOW + index * 5) as typeof NOW }), Math.floor(index / 20)));
    valueOf(log.appendAsLeader(idempotent(1, index), Math.floor(index / 20)));
  }
  await directory.checkpointHighWatermarks([{ topicPartition: ORDERS, offset: log.logEndOffset }]);
  await log.flush();
  await directory.checkpoint();
  if (how === 'stopped') await directory.close(7);
  disk.crash('keep');
  return disk;
}

const filesOf = (disk: MemoryDisk): readonly string[] =>
  ['/data', '/data/orders-0'].flatMap((dir) =>
    disk
      .list(dir)
      .map((name) => `${dir}/${name}`)
      .filter((path) => !disk.isDirectory(path)),
  );

function corruptFile(disk: MemoryDisk, path: string, change: (bytes: Buffer) => Buffer | undefined): void {
  const file = disk.open(path);
  const bytes = Buffer.alloc(file.size());
  file.pread(bytes, 0);
  const corrupt = change(bytes);
  if (corrupt === undefined) disk.removeFile(path);
  else {
    file.truncate(corrupt.length);
    file.pwrite(corrupt, 0);
  }
  file.close();
}

/** Returns all log state that a client can observe. */
function visible(directory: LogDirectory): unknown {
  const log = directory.get(ORDERS);
  if (log === undefined) return undefined;
  const times = Array.from({ length: 62 }, (_, index) => {
    const found = valueOf(offsetForTime(log, (NOW + index * 5 - 1) as typeof NOW));
    return found?.offset;
  });
  const producers = [...log.producers()].map(({ producerId, batches }) => [producerId, batches.at(-1)?.lastSequence]);
  return { batches: contents(log), times, newest: valueOf(newestRecord(log)), producers };
}

const HOLDS_RECORDS = (path: string): boolean => path.endsWith('.log');

/** Returns the batches that can be read before the log reports corruption. */
function readable(log: PartitionLog): readonly string[] {
  try {
    return contents(log);
  } catch (error) {
    expect(String(error)).toContain('CORRUPT_MESSAGE');
    return [];
  }
}

/** Reopens the log directory as a starting broker does, with the topic ids from the cluster metadata. */
async function startAgain(disk: MemoryDisk, logger = createRecordingLogger()): Promise<LogDirectory> {
  const directory = await openDirectory(disk, logger);
  valueOf(directory.getOrCreate(ORDERS, TOPIC_ID));
  return directory;
}

describe.each(['stopped', 'killed'] as const)('the log directory of a %s broker', (how) => {
  it.each(Object.entries(CORRUPTIONS))(
    "serves all records when any file other than a segment's log file is %s",
    async (_, change) => {
      const intact = visible(await openDirectory(await leaveDir(how)));
      const files = filesOf(await leaveDir(how)).filter((path) => !HOLDS_RECORDS(path));
      expect(files.length).toBeGreaterThan(15);
      for (const path of files) {
        const disk = await leaveDir(how);
        corruptFile(disk, path, change);
        expect([path, visible(await startAgain(disk))]).toEqual([path, intact]);
      }
    },
  );

  it.each(Object.entries(CORRUPTIONS))("reports lost records when a segment's log file is %s", async (_, change) => {
    const intact = contents((await openDirectory(await leaveDir(how))).get(ORDERS)!);
    const files = filesOf(await leaveDir(how)).filter(HOLDS_RECORDS);
    expect(files.length).toBeGreaterThan(3);
    for (const path of files) {
      const disk = await leaveDir(how);
      corruptFile(disk, path, change);
      const logger = createRecordingLogger();
      const left = readable((await startAgain(disk, logger)).get(ORDERS)!);
      const text = logger.lines.filter(
        ({ level, facts }) => level !== 'info' && String(Object.values(facts)).includes('/data/orders-0'),
      );
      expect([path, left.length < intact.length, text.length > 0]).toEqual([path, true, true]);
      expect(intact).toEqual(expect.arrayContaining([...left]));
    }
  });

  it('keeps the missing-records marker across restarts until it is resolved', async () => {
    const disk = await leaveDir(how);
    disk.removeDirectory('/data/orders-0');
    for (let start = 0; start < 2; start += 1) {
      const directory = await startAgain(disk);
      expect(directory.cleanShutdownEpoch).toBeUndefined();
      expect(directory.missingRecords(ORDERS)?.path).toBe('/data/orders-0/missing-records');
      await directory.close();
    }
    (await startAgain(disk)).missingRecords(ORDERS)?.resolve();
    disk.crash('keep');
    expect((await startAgain(disk)).missingRecords(ORDERS)).toBeUndefined();
  });
});

describe('loading a log directory', () => {
  it.each(['stopped', 'killed'] as const)(
    'does not report a partition as lost if its directory was renamed for deletion (%s)',
    async (how) => {
      const disk = await leaveDir(how);
      disk.rename('/data/orders-0', `/data/orders-0.${'0'.repeat(32)}-delete`);
      expect((await openDirectory(disk)).size).toBe(0);
    },
  );

  it.each([
    ['stopped', 180],
    ['killed', undefined],
  ] as const)(
    'with a deleted partition of the same name, after the broker was %s, yields high watermark %s',
    async (how, highWatermark) => {
      const disk = await leaveDir(how);
      disk.makeDirectory(`/data/orders-0.${'0'.repeat(32)}-delete`);
      expect((await openDirectory(disk)).checkpointedHighWatermark(ORDERS)).toBe(highWatermark);
    },
  );

  it('ignores a file named like a partition, and reports and deletes an interrupted future log', async () => {
    const disk = await leaveDir('stopped');
    const time = createVirtualTime();
    const future = `/data/moved-3.${'0'.repeat(32)}-future`;
    disk.open('/data/notes-1', { create: true }).close();
    disk.makeDirectory(future);
    const { size, interruptedMoves } = await openDirectory(disk, undefined, time);
    await time.runUntil(() => !disk.exists(future), 1);
    expect([size, interruptedMoves, disk.exists(future)]).toStrictEqual([1, [{ topic: 'moved', partition: 3 }], false]);
  });

  it.each([
    ['stopped', 0],
    ['killed', 1],
  ] as const)('after the broker was %s logs a recovery %i times', async (how, times) => {
    const logger = createRecordingLogger();
    await openDirectory(await leaveDir(how), logger);
    expect(logger.lines.filter(({ message }) => message === 'recovered log')).toHaveLength(times);
  });

  it.each([
    ['stopped', true],
    ['killed', false],
  ] as const)('after the broker was %s treats a short log as missing records: %s', async (how, isMissing) => {
    const disk = await leaveDir(how);
    corruptFile(
      disk,
      filesOf(disk).findLast((path) => path.endsWith('.log'))!,
      (bytes) => bytes.subarray(0, -1),
    );
    expect((await openDirectory(disk)).missingRecords(ORDERS) !== undefined).toBe(isMissing);
  });

  it.each([
    ['stopped', 2],
    ['killed', 1],
  ] as const)('after the broker was %s opens %i logs if one has no topic id and no records', async (how, size) => {
    const disk = await leaveDir(how);
    disk.makeDirectory('/data/empty-0');
    expect((await openDirectory(disk)).size).toBe(size);
  });
});

describe.each([ORDERS, { topic: 'o'.repeat(249), partition: 0 }])(
  'a partition with the same name as a deleted one',
  (name) => {
    /**
     * Deletes a partition with log start offset 30 while checkpoint writes fail, then re-creates it with 20 records.
     */
    async function recreatePartition() {
      const disk = createMemoryDisk();
      const time = createVirtualTime();
      const directory = await openDirectory(disk, createRecordingLogger(), time);
      const first = valueOf(directory.getOrCreate(name, TOPIC_ID));
      valueOf(first.appendAsLeader(batch(40), 0));
      valueOf(first.deleteRecordsBefore(offset(30)));
      await first.flush();
      await directory.checkpointHighWatermarks([{ topicPartition: name, offset: offset(40) }]);
      await directory.checkpoint();
      disk.fail({ operation: 'fdatasync', code: 'EIO', pathIncludes: 'offset-checkpoint' });
      await directory.delete(name, 0);
      const second = valueOf(
        directory.getOrCreate(
          name,
          randomUuid((count) => random.bytes(count)),
        ),
      );
      valueOf(second.appendAsLeader(batch(20), 0));
      await second.flush();
      await time.advance(10);
      disk.clearFaults();
      return { disk, time, directory, second };
    }

    it.each(['keep', 'lose-unsynced'] as const)(
      'inherits no checkpointed offsets of the deleted one after a crash (%s)',
      async (mode) => {
        const { disk } = await recreatePartition();
        disk.crash(mode);
        const directory = await openDirectory(disk);
        expect(directory.get(name)).toMatchObject({ logStartOffset: 0, logEndOffset: 20, recoveryPoint: 0 });
        expect(directory.checkpointedHighWatermark(name)).toBeUndefined();
      },
    );

    it('retains its own offsets once they are checkpointed', async () => {
      const { disk, directory, second } = await recreatePartition();
      valueOf(second.deleteRecordsBefore(offset(5)));
      await directory.checkpoint();
      disk.crash('lose-unsynced');
      expect((await openDirectory(disk)).get(name)).toMatchObject({ logStartOffset: 5, recoveryPoint: 20 });
    });

    it("frees the deleted one's disk space immediately, and removes its directory once the checkpoints are written", async () => {
      const { disk, time } = await recreatePartition();
      const deleted = () => disk.list('/data').filter((each) => each.endsWith('-delete'));
      expect(deleted().map((each) => disk.list(`/data/${each}`))).toEqual([[]]);
      await time.advance(3_000);
      expect(deleted()).toEqual([]);
    });
  },
);

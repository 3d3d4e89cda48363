import { openDiskQueue } from '@milena/disk-queue';
import { producerId, timestampMs } from '@milena/model';
import { silentLogger } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryDiskWriter,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
  type SeededRandom,
} from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { ALL_EPOCHS_MIRRORED } from '@milena/replication';
import type { PartitionLog } from '../log/partition-log';
import {
  at,
  batch,
  corruptFile,
  DIR,
  fileBytes,
  fill,
  idempotent,
  logName,
  NOW,
  open,
  SMALL,
  valueOf,
} from '../testing/log-fixture';
import type { PartitionLogOptions } from '../base/log-options';

/** Opens the log behind a queue whose buffer is so small that nearly every read misses it. */
function queuedLog(overrides: Partial<PartitionLogOptions> = {}, memory?: MemoryDisk, bufferBytes = 256) {
  const time = createVirtualTime();
  const { clock, timers } = time;
  const target = memory ?? createMemoryDisk({ clock, timers });
  target.makeDirectory('/data');
  const diskWriter = () => createMemoryDiskWriter({ disk: target, timers });
  const ports = { disk: target, diskWriter, clock, timers, logger: silentLogger };
  const { disk, queue } = openDiskQueue(ports, { root: '/data', pageCache: undefined, bufferBytes });
  const log = open(target, { disk, queue, timers, ...overrides });
  queue.start();
  /** Waits until `prepare` has nothing left to do, and returns how often it had. */
  async function prepared(prepare: () => Promise<void> | undefined): Promise<number> {
    let waits = 0;
    for (let wait = prepare(); wait !== undefined; wait = prepare(), waits += 1) await time.resolve(wait);
    return waits;
  }
  /** Appends batches of an idempotent producer, each after the one before was written. */
  async function write(batches: number): Promise<void> {
    for (let index = 0; index < batches; index += 1) {
      valueOf(log.appendAsLeader(idempotent(2, log.logEndOffset), 0));
      await time.advance(1);
    }
  }
  return { time, target, queue, log, prepared, write };
}

/** Returns a batch at the log end: plain, idempotent or transactional with a timestamp out of order, or a marker. */
function randomBatch(random: SeededRandom, log: PartitionLog): Buffer {
  const timestamp = timestampMs(NOW + random.below(50));
  const producer = { producerId: producerId(random.below(4)), producerEpoch: 0 };
  const isTransactional = producer.producerId >= 2;
  if (producer.producerId === 0) return batch(1 + random.below(3), { timestamp });
  if (isTransactional && random.chance(0.4)) {
    const outcome = random.chance(0.6) ? 'abort' : 'commit';
    return encodeTransactionMarker({ ...producer, outcome, coordinatorEpoch: 1, timestamp });
  }
  const baseSequence = (log.producer(producer.producerId)?.batches.at(-1)?.lastSequence ?? -1) + 1;
  return batch(1 + random.below(3), { ...producer, baseSequence, isTransactional, timestamp });
}

const stateOf = (log: PartitionLog) => ({
  end: log.logEndOffset,
  stable: log.lastStableOffset(log.logEndOffset),
  maxTimestamp: log.maxTimestamp,
  segments: log.segmentCount,
  producers: [...log.producers()],
});

const filesOf = (disk: MemoryDisk) => disk.list(DIR).map((name) => [name, fileBytes(disk, name).toString('hex')]);

describe('a prepared truncation', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])('never blocks, and leaves what an inline one leaves (seed %i)', async (seed) => {
    const random = createSeededRandom(seed);
    const { time, target, queue, log, prepared } = queuedLog();
    const inlineDisk = createMemoryDisk({ clock: time.clock });
    const inline = open(inlineDisk);
    let waits = 0;
    for (let step = 0; step < 300; step += 1) {
      if (random.chance(0.08)) {
        const to = at(Math.max(0, log.logEndOffset - random.below(40)));
        waits += await prepared(() => log.prepareTruncation(to));
        expect(log.truncateTo(to)).toBe(inline.truncateTo(to));
      } else if (random.chance(0.03)) for (const each of [log, inline]) each.roll();
      else {
        const bytes = randomBatch(random, log);
        for (const each of [log, inline]) valueOf(each.appendAsLeader(Buffer.from(bytes), 0));
      }
      if (random.chance(0.7)) await time.advance(1);
      expect(stateOf(log)).toEqual(stateOf(inline));
    }
    await time.resolve(Promise.all([log.close(), inline.close()]).then(() => queue.close()));
    expect(filesOf(target)).toEqual(filesOf(inlineDisk));
    expect(queue.blockingReads).toBe(0);
    expect(waits).toBeGreaterThan(0);
  });

  it('is made again if the log has changed meanwhile', async () => {
    const { log, queue, prepared, write } = queuedLog();
    await write(8);
    await prepared(() => log.prepareTruncation(at(12)));
    log.truncateFullyAndStartAt(at(0));
    await write(2);
    fill(log, 6);
    await prepared(() => log.prepareTruncation(at(12)));
    log.truncateTo(at(12));
    expect(log.producer(producerId(1))?.batches.at(-1)?.lastOffset).toBe(3);
    expect(queue.blockingReads).toBe(0);
  });

  it('waits for a stalled disk with one promise, and leaves the log as it is', async () => {
    const { time, target, log, write } = queuedLog();
    await write(8);
    target.stall();
    const wait = log.prepareTruncation(at(6));
    await time.advance(10_000);
    expect(log.prepareTruncation(at(6))).toBe(wait);
    target.unstall();
    await time.resolve(wait!);
    expect([log.prepareTruncation(at(6)), log.logEndOffset]).toEqual([undefined, 16]);
  });

  it('leaves it to the truncation to report a corrupt batch', async () => {
    const { target, log, queue, prepared, write } = queuedLog();
    await write(8);
    corruptFile(target, logName(0), (bytes) => bytes.fill(0xff, 8, 12));
    await prepared(() => log.prepareTruncation(at(1)));
    expect(log.failure).toBeUndefined();
    expect(() => log.truncateTo(at(1))).toThrow('EBADMSG');
    expect([log.failure?.code, queue.blockingReads]).toEqual(['EBADMSG', 0]);
  });

  it('replays a long segment in steps, and yields between them even if it is in memory', async () => {
    let nowMs = 0;
    const clock = { wallMs: () => NOW, monotonicMs: () => (nowMs += 1) };
    const config = { ...SMALL, segmentBytes: 1 << 30, segmentIndexBytes: 1 << 20 };
    const { time, log } = queuedLog({ clock, config }, undefined, 1 << 24);
    for (let index = 0; index < 20_000; index += 1) valueOf(log.appendAsLeader(idempotent(1, index), 0));
    await time.advance(1);
    let turns = 0;
    while (log.prepareTruncation(at(19_999)) !== undefined && (await time.step())) turns += 1;
    log.truncateTo(at(19_999));
    expect(turns).toBeGreaterThan(10);
    expect(log.producer(producerId(1))?.batches.at(-1)?.lastOffset).toBe(19_998);
  });
});

describe('a log behind a queue does not block', () => {
  const late = () => batch(1, { timestamp: timestampMs(NOW + SMALL.segmentMs + 1) });

  it('to roll by time after a restart', async () => {
    const disk = createMemoryDisk({ clock: createVirtualTime().clock });
    const before = open(disk);
    fill(before, 3);
    await before.close();
    const { log, queue } = queuedLog({ cleanShutdown: true, recoveryPoint: at(6) }, disk);
    valueOf(log.appendAsLeader(late(), 0));
    expect([log.segmentCount, queue.blockingReads]).toEqual([2, 0]);
  });

  it('to roll by time after a truncation into the offset gap at the end of an old segment', async () => {
    const disk = createMemoryDisk({ clock: createVirtualTime().clock });
    const before = open(disk);
    fill(before, 3);
    valueOf(before.appendAsFollower(batch(1, { baseOffset: at(20) })));
    // The second segment begins at offset 15.
    before.truncateTo(at(15));
    fill(before, 1);
    await before.close();
    const { log, queue, prepared } = queuedLog({ cleanShutdown: true, recoveryPoint: before.logEndOffset }, disk);
    await prepared(() => log.prepareTruncation(at(10)));
    log.truncateTo(at(10));
    valueOf(log.appendAsLeader(late(), 0));
    expect([log.segmentCount, queue.blockingReads]).toEqual([2, 0]);
  });

  it('to drop the state of its producers when it becomes a mirror', async () => {
    const { log, queue, prepared, write } = queuedLog();
    await write(8);
    await prepared(() => log.prepareMirroring(ALL_EPOCHS_MIRRORED));
    log.markMirrored(ALL_EPOCHS_MIRRORED);
    expect([[...log.producers()], queue.blockingReads]).toEqual([[], 0]);
    log.markMirrored(5);
    valueOf(log.appendAsLeader(idempotent(1, 0), 5));
    expect([...log.producers()]).toHaveLength(1);
  });
});

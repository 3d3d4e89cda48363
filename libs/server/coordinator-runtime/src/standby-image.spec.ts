import { DEFAULT_LOG_CONFIG, replaceFile, type PartitionLog } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import { NO_EPOCH, offset, timestampMs, ZERO_OFFSET, type KeyedBytes, type LogEntry } from '@milena/model';
import { noMeter, silentLogger, sleep } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type VirtualTime } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { LOG_BEGINNING } from './log-position';
import { StandbyImage, type ImageAt } from './standby-image';

const TOPIC_PARTITION = { topic: '__consumer_offsets', partition: 0 };
const DIR = '/data/__consumer_offsets-0';
/** Large enough that each chunk holds one record. */
const VALUE = Buffer.alloc(300_000);

const EMPTY: ImageAt<string> = { image: '', ...LOG_BEGINNING };

function openLog(time: VirtualTime, disk = createMemoryDisk(), cleanShutdown = false): PartitionLog {
  return openQueuedLog({
    timers: undefined,
    disk,
    clock: time.clock,
    logger: silentLogger,
    dir: DIR,
    topicPartition: TOPIC_PARTITION,
    config: DEFAULT_LOG_CONFIG,
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown,
    recoveryRules: undefined,
    onRecoveryPointLowered() {},
  });
}

function append(log: PartitionLog, keys: string, epoch: number): void {
  for (const key of keys) {
    const records = [{ key: Buffer.from(key), value: VALUE }];
    const timestamp = timestampMs(0);
    log.appendAsLeader(
      encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp, records }),
      epoch,
    );
  }
}

/** Creates a standby image of a fully committed log. Its state is the keys that it has read. */
function followed(time: VirtualTime, log: PartitionLog, load = () => Promise.resolve(EMPTY)): StandbyImage<string> {
  const partition = {
    topicPartition: TOPIC_PARTITION,
    log,
    get highWatermark() {
      return log.logEndOffset;
    },
    readableEnd: () => log.logEndOffset,
  };
  const keyOf = (entry: LogEntry): string => ('key' in entry ? entry.key.toString() : '');
  const replay = (image: string, entries: readonly LogEntry[]): string => image + entries.map(keyOf).join('');
  return new StandbyImage({ partition, replay, load, ...time, meter: noMeter, logger: silentLogger });
}

test('a follower has replayed the committed records before it becomes leader', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  const retained = followed(time, log);
  append(log, 'abc', 0);
  retained.follow();
  await time.advance(1000);
  append(log, 'd', 0);
  const read = await time.resolve(retained.readUpTo(log.logEndOffset));
  expect(read).toMatchObject({ image: 'abcd', readFrom: 3, nextOffset: 4 });
});

test('a log that is truncated and rewritten during a read is read again from the start', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  const retained = followed(time, log);
  append(log, 'abc', 0);
  retained.follow();
  await time.advance(55); // the read has started and is paused
  log.truncateTo(ZERO_OFFSET);
  append(log, 'xyz', 1);
  await time.advance(1000);
  expect(await time.resolve(retained.readUpTo(log.logEndOffset))).toMatchObject({ image: 'xyz', readFrom: 3 });
});

test('a log whose epoch history differs from its batches is read once, not endlessly', async () => {
  const time = createVirtualTime();
  const disk = createMemoryDisk();
  const log = openLog(time, disk);
  append(log, 'ab', 0);
  // A single batch that differs from the history would count as corrupt.
  append(log, 'cd', 1);
  await log.close();
  await replaceFile(disk, `${DIR}/leader-epoch-checkpoint`, '0\n1\n0 0\n');
  const reopened = openLog(time, disk, true);
  expect(reopened.latestEpoch).toBe(0);
  const retained = followed(time, reopened);
  expect(await time.resolve(retained.readUpTo(reopened.logEndOffset))).toMatchObject({ image: 'abcd', readFrom: 0 });
});

test('a replica that becomes leader while loading does not load again', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  let loads = 0;
  const retained = followed(time, log, async () => {
    loads += 1;
    await sleep(time.timers, 500);
    return EMPTY;
  });
  append(log, 'ab', 0);
  retained.follow();
  await time.advance(100);
  expect(await time.resolve(retained.readUpTo(log.logEndOffset))).toMatchObject({ image: 'ab', readFrom: 0 });
  expect(loads).toBe(1);
});

describe('with a slow disk', () => {
  /** Opens a log in which no record is recent, on a disk whose reads take 200 ms. */
  function slowLog(time: VirtualTime): PartitionLog {
    const log = openLog(time, createMemoryDisk({ timers: time.timers, readLatencyMs: { min: 200, max: 200 } }));
    log.reconfigure({ ...DEFAULT_LOG_CONFIG, tailMs: 0 });
    return log;
  }

  test('a follower makes progress although the high watermark advances during every read', async () => {
    const time = createVirtualTime();
    const log = slowLog(time);
    const retained = followed(time, log);
    append(log, 'abc', 0);
    for (let step = 0; step < 50; step += 1) {
      retained.follow();
      await time.advance(100);
    }
    expect(await time.resolve(retained.readUpTo(log.logEndOffset))).toMatchObject({ image: 'abc', readFrom: 3 });
  });

  test.each([100, 300, 500, 700])(
    'records that are truncated %d ms into the replay are not in the image',
    async (ms) => {
      const time = createVirtualTime();
      const log = slowLog(time);
      const retained = followed(time, log);
      append(log, 'abc', 0);
      retained.follow();
      await time.advance(ms);
      log.truncateTo(ZERO_OFFSET);
      append(log, 'x', 1);
      await time.advance(5000);
      expect(await time.resolve(retained.readUpTo(log.logEndOffset))).toMatchObject({ image: 'x', readFrom: 1 });
    },
  );

  test('a load that is cancelled during a read returns no image', async () => {
    const time = createVirtualTime();
    const log = slowLog(time);
    const retained = followed(time, log);
    append(log, 'a', 0);
    const loading = retained.readUpTo(log.logEndOffset);
    await time.advance(100);
    retained.release();
    expect(await time.resolve(loading)).toBeUndefined();
  });
});

test('records that are truncated in the same turn as their read are not in the image', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  append(log, 'a', 0);
  const fetch = log.fetch.bind(log);
  log.fetch = ((range: Parameters<typeof fetch>[0]) => {
    log.fetch = fetch;
    queueMicrotask(() => {
      log.truncateTo(ZERO_OFFSET);
      append(log, 'x', 1);
    });
    return fetch(range);
  }) as typeof fetch;
  expect(await time.resolve(followed(time, log).readUpTo(log.logEndOffset))).toMatchObject({ image: 'x' });
});

test('a leader loads once a corrupt batch is intact again', async () => {
  const time = createVirtualTime();
  const disk = createMemoryDisk();
  const log = openLog(time, disk);
  append(log, 'ab', 0);
  log.roll();
  const flip = (): void => disk.flipBits(`${DIR}/00000000000000000000.log`, 1000, 1);
  flip();
  const loading = followed(time, log).readUpTo(log.logEndOffset);
  await time.advance(3000);
  flip();
  expect(await time.resolve(loading)).toMatchObject({ image: 'ab' });
});

test('a leader loads a log that was truncated into an offset gap', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  append(log, 'ab', 0);
  const records = [{ key: Buffer.from('c'), value: VALUE }];
  log.appendAsFollower(
    encodeBatch({ baseOffset: offset(9), partitionLeaderEpoch: 0, timestamp: timestampMs(0), records }),
  );
  log.truncateTo(offset(5));
  const loading = followed(time, log).readUpTo(log.logEndOffset);
  expect(await time.resolve(loading, 10_000)).toMatchObject({ image: 'ab', nextOffset: 5 });
});

test('a leader loads a batch with more records than a function call can take as arguments', async () => {
  const time = createVirtualTime();
  const log = openLog(time);
  const records = Array<KeyedBytes>(200_000).fill({ key: Buffer.from('a'), value: null });
  log.appendAsFollower(
    encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp: timestampMs(0), records }),
  );
  const read = await time.resolve(followed(time, log).readUpTo(log.logEndOffset));
  expect(read?.image.length).toBe(records.length);
});

import { DEFAULT_LOG_CONFIG } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import { timestampMs, ZERO_OFFSET } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { createMemoryDisk, createVirtualTime } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { ShareReader } from './share-reader';

/** A reader of four old batches of one record each, on a disk whose reads take 10 ms. */
function createFixture() {
  const time = createVirtualTime();
  const disk = createMemoryDisk({ timers: time.timers, readLatencyMs: { min: 10, max: 10 } });
  const log = openQueuedLog({
    timers: undefined,
    disk,
    clock: time.clock,
    logger: silentLogger,
    dir: '/data/jobs-0',
    topicPartition: { topic: 'jobs', partition: 0 },
    config: { ...DEFAULT_LOG_CONFIG, tailMs: 0 },
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    recoveryRules: undefined,
    onRecoveryPointLowered() {},
  });
  const header = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp: timestampMs(0) };
  for (const job of 'abcd') log.appendAsLeader(encodeBatch({ ...header, records: [{ value: Buffer.from(job) }] }), 0);
  const wakeUps = { count: 0 };
  const partition = { log, readableEnd: () => log.logEndOffset };
  const reader = new ShareReader({ partition, timers: time.timers, onRead: () => (wakeUps.count += 1) });
  const read = (from: number, bytes = 1 << 20) => {
    const found = reader.read({ from, isolation: 'uncommitted', bytes });
    return found.ok ? found.value.batches.map(({ firstOffset }) => firstOffset) : found.error.code;
  };
  return { time, disk, reader, read, wakeUps };
}

test('one background read serves all fetches of its range', async () => {
  const { time, read, wakeUps } = createFixture();
  expect([read(0), read(0)]).toEqual([[], []]);
  await time.advance(100);
  expect([read(0), read(1, 1), read(2)]).toEqual([[0, 1, 2, 3], [1], [2, 3]]);
  await time.advance(100);
  expect(wakeUps.count).toBe(1);
});

test('a record that is released during a read is not skipped', async () => {
  const { time, read } = createFixture();
  read(2);
  await time.advance(100);
  expect(read(1)).toEqual([]);
  await time.advance(100);
  expect(read(1)).toEqual([1, 2, 3]);
});

test('an I/O error is returned once, and the next fetch reads again', async () => {
  const { time, disk, read } = createFixture();
  disk.fail({ operation: 'pread', pathIncludes: '.log', code: 'EIO', times: 1 });
  read(0);
  await time.advance(100);
  expect([read(0), read(0)]).toEqual(['KAFKA_STORAGE_ERROR', []]);
  await time.advance(100);
  expect(read(0)).toEqual([0, 1, 2, 3]);
});

test('records that no member fetches leave memory', async () => {
  const { time, read } = createFixture();
  read(0);
  await time.advance(31_000);
  expect(read(0)).toEqual([]);
});

test('a read that completes after the close wakes no member', async () => {
  const { time, reader, read, wakeUps } = createFixture();
  read(0);
  reader.close();
  await time.advance(100);
  expect(wakeUps.count).toBe(0);
});

import { DEFAULT_LOG_CONFIG, readAtStartup, type PartitionLog } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import { offset, timestampMs, ZERO_OFFSET } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { sourceBatch } from '../testing/mirrored-topic';
import { completeCopy, copySlice } from './copy-log';

function openLog(disk: MemoryDisk): PartitionLog {
  return openQueuedLog({
    timers: undefined,
    disk,
    clock: createVirtualTime().clock,
    logger: silentLogger,
    dir: '/data/orders-0',
    topicPartition: { topic: 'orders', partition: 0 },
    config: { ...DEFAULT_LOG_CONFIG, tailMs: 0 },
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    recoveryRules: undefined,
    onRecoveryPointLowered() {},
  });
}

function append(log: PartitionLog, values: string, epoch: number): void {
  const header = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: epoch, timestamp: timestampMs(0) };
  for (const value of values)
    log.appendAsLeader(encodeBatch({ ...header, records: [{ value: Buffer.from(value) }] }), epoch);
}

/** One read returns batches of only one segment. */
function contents(log: PartitionLog): Buffer {
  const parts: Buffer[] = [];
  for (let from = log.logStartOffset; from < log.logEndOffset;) {
    const read = readAtStartup(log.read({ from, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true }));
    if (!read.ok) throw new Error(read.error.message);
    parts.push(read.value.records);
    from = read.value.nextOffset;
  }
  return Buffer.concat(parts);
}

test.each<[string, (log: PartitionLog) => void]>([
  ['truncated below the copy', (log) => (log.truncateTo(ZERO_OFFSET), append(log, 'wxyz', 1))],
  ['truncated above the copy', (log) => (log.truncateTo(offset(1)), append(log, 'xy', 1))],
  ['trimmed beyond the copy', (log) => log.deleteRecordsBefore(offset(2))],
])('a copy equals a log that is %s during a read', async (_, change) => {
  const disk = createMemoryDisk();
  const from = openLog(disk);
  const to = openLog(createMemoryDisk());
  append(from, 'abc', 0);
  await copySlice(from, to, 1);
  expect(to.logEndOffset).toBe(1);
  disk.stall();
  const copying = copySlice(from, to, 1 << 20);
  await createVirtualTime().advance(1);
  expect(to.logEndOffset).toBe(1);
  change(from);
  disk.unstall();
  expect((await copying).ok).toBe(true);
  expect(contents(to)).toEqual(contents(from));
});

test('a copy starts over if its log was copied again from a leader that has removed tombstones', async () => {
  const from = openLog(createMemoryDisk());
  const disk = createMemoryDisk();
  const to = openLog(disk);
  append(from, 'ab', 0);
  await copySlice(from, to, 1 << 20);
  from.startCopyOf({ logStartOffset: ZERO_OFFSET, purgeOffset: offset(3) });
  append(from, 'wxyz', 0);
  await copySlice(from, to, 1);
  await copySlice(from, to, 1 << 20);
  expect(contents(to)).toEqual(contents(from));
  await to.close();
  expect(openLog(disk).purgeOffset).toBe(3);
});

test('a copy is not complete if the last offsets of its log have no batch', async () => {
  const from = openLog(createMemoryDisk());
  const records = [{ value: Buffer.from('a') }];
  for (const baseOffset of [ZERO_OFFSET, offset(5)])
    from.appendAsFollower(encodeBatch({ baseOffset, partitionLeaderEpoch: 0, timestamp: timestampMs(0), records }));
  from.truncateTo(offset(3));
  expect(from.logEndOffset).toBe(3);
  const to = openLog(createMemoryDisk());
  await copySlice(from, to, 1 << 20);
  expect(completeCopy(from, to, 1 << 20)).not.toEqual({ ok: true, value: true });
});

test('the copy of a mirror starts over if its log was truncated and has continued after an offset gap', async () => {
  const from = openLog(createMemoryDisk());
  const to = openLog(createMemoryDisk());
  from.markMirrored(10);
  from.appendAsFollower(Buffer.concat([sourceBatch(0, 1), sourceBatch(1, 1)]));
  await copySlice(from, to, 1 << 20);
  from.truncateTo(offset(1));
  from.appendAsFollower(sourceBatch(8, 2));
  while (to.logEndOffset < from.logEndOffset) await copySlice(from, to, 1 << 20);
  expect(contents(to)).toEqual(contents(from));
});

test.each([0, 1, 2])('the copy of a mirror starts over if that happens after %i of its reads', async (reads) => {
  const disk = createMemoryDisk();
  const from = openLog(disk);
  const to = openLog(createMemoryDisk());
  from.markMirrored(10);
  from.appendAsFollower(Buffer.concat([sourceBatch(0, 1), sourceBatch(1, 1)]));
  await copySlice(from, to, 1 << 20);
  from.appendAsFollower(sourceBatch(9, 1));
  disk.stall();
  const copying = copySlice(from, to, 1 << 20);
  for (let read = 0; read < reads; read++) {
    await createVirtualTime().advance(1);
    disk.unstall();
    disk.stall();
  }
  await createVirtualTime().advance(1);
  from.truncateTo(offset(1));
  from.appendAsFollower(sourceBatch(8, 2));
  disk.unstall();
  await copying;
  // A move copies another slice after every truncation, also if its copy is the longer log.
  do await copySlice(from, to, 1 << 20);
  while (to.logEndOffset < from.logEndOffset);
  expect(contents(to)).toEqual(contents(from));
});

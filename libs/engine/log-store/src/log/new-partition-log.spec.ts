import { producerId, success, type TopicPartition } from '@milena/model';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import type { LogDirectory } from '../directory/log-directory';
import {
  at,
  batch,
  contents,
  DIR,
  fill,
  idempotent,
  newestRecord,
  NOW,
  offsetForTime,
  TOPIC_ID,
  valueOf,
  openDirectory,
} from '../testing/log-fixture';
import type { PartitionLog } from './partition-log';

const ORDERS: TopicPartition = { topic: 'orders', partition: 0 };
const OTHER_ID = 'EBESExQVFhcYGRobHB0eHw';

async function created(
  disk: MemoryDisk,
  time = createVirtualTime(),
): Promise<{ directory: LogDirectory; log: PartitionLog }> {
  const directory = await openDirectory(disk, time);
  return { directory, log: valueOf(directory.getOrCreate(ORDERS, TOPIC_ID)) };
}

describe('a partition that has never been written to', () => {
  it('has no directory after any other operation, shutdown or startup', async () => {
    const disk = createMemoryDisk();
    const { directory, log } = await created(disk);
    expect(log.truncateTo(at(0))).toBe(false);
    expect(log.deleteRecordsBefore(at(0))).toEqual(success(0));
    expect(log.deleteOldSegments(NOW, at(0))).toBe(0);
    expect(offsetForTime(log, NOW)).toEqual(success(undefined));
    expect(newestRecord(log)).toEqual(success(undefined));
    log.roll();
    log.assignEpochStartOffset(3, at(0));
    expect(await log.flush()).toBe(0);
    expect([contents(log), log.latestEpoch, log.sizeInBytes]).toEqual([[], 3, 0]);
    await directory.close(1);
    expect(disk.exists(DIR)).toBe(false);
    const reopened = await openDirectory(disk);
    expect([reopened.wasCleanShutdown, reopened.get(ORDERS)]).toEqual([true, undefined]);
  });

  it('gets its directory, topic id and epochs with the first append, and they survive a power failure once flushed', async () => {
    const disk = createMemoryDisk();
    const { log } = await created(disk);
    log.assignEpochStartOffset(3, at(0));
    await log.flush();
    fill(log, 2, { epoch: 3 });
    await log.flush();
    disk.crash('lose-unsynced');
    const found = (await openDirectory(disk)).get(ORDERS);
    expect(found && contents(found)).toEqual(['0..1@3', '2..3@3']);
    expect([found?.topicId, found?.latestEpoch]).toEqual([TOPIC_ID, 3]);
  });

  it("starts at the leader's offset once there is free space", async () => {
    const disk = createMemoryDisk();
    const time = createVirtualTime();
    const { log } = await created(disk, time);
    disk.fail({ operation: 'makeDirectory', code: 'ENOSPC', times: 1 });
    log.truncateFullyAndStartAt(at(100));
    await time.advance(200);
    disk.crash('keep');
    const found = (await openDirectory(disk)).get(ORDERS);
    expect([found?.topicId, found?.logStartOffset, found?.logEndOffset]).toEqual([TOPIC_ID, 100, 100]);
  });

  it.each(['makeDirectory', 'open', 'pwrite'] as const)(
    'writes its first records later if the disk is full (%s)',
    async (operation) => {
      const disk = createMemoryDisk();
      const time = createVirtualTime();
      const { log } = await created(disk, time);
      disk.fail({ operation, code: 'ENOSPC', pathIncludes: DIR, times: 1 });
      fill(log, 1);
      expect([log.failure, log.writtenOffset]).toEqual([undefined, 0]);
      await time.advance(200);
      expect(log.writtenOffset).toBe(2);
      disk.crash('keep');
      const found = (await openDirectory(disk)).get(ORDERS);
      expect(found && contents(found)).toEqual(['0..1@0']);
    },
  );

  it('leaves no files when removed, so another topic can reuse its name', async () => {
    const disk = createMemoryDisk();
    const { directory } = await created(disk);
    expect(directory.getOrCreate(ORDERS, OTHER_ID)).toMatchObject({ error: { code: 'INCONSISTENT_TOPIC_ID' } });
    await directory.isolateStray(ORDERS);
    expect(valueOf(directory.getOrCreate(ORDERS, OTHER_ID)).topicId).toBe(OTHER_ID);
    await directory.delete(ORDERS);
    expect(disk.list('/data').filter((name) => name.startsWith('orders'))).toEqual([]);
  });
});

it("a new partition without producers still requires sequence 0 in a new producer's first batch after a truncation", async () => {
  const { log } = await created(createMemoryDisk());
  fill(log, 2);
  log.truncateTo(at(2));
  expect(log.appendAsLeader(idempotent(1, 1), 0, producerId(1))).toMatchObject({
    error: { code: 'OUT_OF_ORDER_SEQUENCE_NUMBER' },
  });
});

it('a new partition appends the retry of a truncated batch', async () => {
  const { log } = await created(createMemoryDisk());
  for (const sequence of [0, 1]) valueOf(log.appendAsLeader(idempotent(1, sequence), 0));
  log.truncateTo(at(1));
  expect(valueOf(log.appendAsLeader(idempotent(1, 1), 0)).isDuplicate).toBe(false);
});

it('a new mirror partition reopens a transaction whose marker is truncated', async () => {
  const { log } = await created(createMemoryDisk());
  log.markMirrored(5);
  const producer = { producerId: producerId(1), producerEpoch: 0 };
  valueOf(log.appendAsFollower(batch(1, { ...producer, baseSequence: 0, isTransactional: true })));
  valueOf(
    log.appendAsLeader(
      encodeTransactionMarker({ ...producer, outcome: 'commit', coordinatorEpoch: 0, timestamp: NOW }),
      0,
    ),
  );
  log.truncateTo(at(1));
  expect(log.mirroredTransactions()).toMatchObject([{ producerId: 1, currentTxnFirstOffset: 0 }]);
});

import { DEFAULT_LOG_CONFIG, openPartitionLog } from '@milena/log-store';
import { producerId, timestampMs, ZERO_OFFSET } from '@milena/model';
import { silentLogger } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, memoryCompressor } from '@milena/platform/testing';
import { encodeBatch, encodeTransactionMarker } from '@milena/record-batch';
import { readRecordChunk } from './record-chunk';

test('aborted records stay hidden if compaction drops their index entry during the read', async () => {
  const log = openPartitionLog({
    disk: createMemoryDisk(),
    clock: createVirtualTime().clock,
    logger: silentLogger,
    dir: '/data/__consumer_offsets-0',
    topicPartition: { topic: '__consumer_offsets', partition: 0 },
    config: DEFAULT_LOG_CONFIG,
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    recoveryRules: undefined,
    onRecoveryPointLowered() {},
  });
  const timestamp = timestampMs(1);
  const producer = { producerId: producerId(1), producerEpoch: 0, timestamp };
  const batch = (key: string) => {
    const records = [{ key: Buffer.from(key), value: Buffer.from(key) }];
    return { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp, records };
  };
  log.appendAsLeader(encodeBatch({ ...batch('aborted'), ...producer, baseSequence: 0, isTransactional: true }), 0);
  log.appendAsLeader(encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 0 }), 0);
  log.appendAsLeader(encodeBatch(batch('committed')), 0);
  log.roll();
  const upTo = log.logEndOffset;
  const lookUp = log.abortedTransactionsAsync.bind(log);
  log.abortedTransactionsAsync = async (...range) => {
    await log.compact({
      minCleanOffset: upTo,
      upTo,
      now: timestamp,
      deleteRetentionMs: 1000,
      offsetMapBytesMax: 4096,
      offsetMapLoadFactor: 0.9,
      hashSeed: 1,
      compressor: memoryCompressor,
      pause: () => Promise.resolve(true),
    });
    return lookUp(...range);
  };
  const chunk = await readRecordChunk(log, { from: ZERO_OFFSET, upTo, isStable: true });
  expect(log.abortedTransactions(ZERO_OFFSET, upTo)).toEqual([]);
  expect(chunk).toMatchObject({ value: { entries: [{ key: Buffer.from('committed') }], nextOffset: upTo } });
});

import { crc32c } from '@milena/bytes';
import { NO_EPOCH, OFFSET_MAX } from '@milena/model';
import { BATCH_HEADER_BYTES } from '@milena/record-batch';
import { MirroredTopic, sourceBatch, sourceMarker } from '../testing/mirrored-topic';
import { replicaOn } from '../testing/transactional-writes';

const SAFE = Number.MAX_SAFE_INTEGER;
const TIMESTAMPS = [-(2n ** 63n), -SAFE, SAFE, 2n ** 63n - 1n];
const INT32_MAX = 2 ** 31 - 1;

/** The position and the size of each field of a batch, and values that no honest source sends. */
const FIELDS = {
  // The fetcher rejects a higher high watermark.
  baseOffset: [0, 8, [2 ** 31, OFFSET_MAX - 2]],
  attributes: [21, 2, [0x01, 0x07, 0x20, 0x21, 0x30, 0x31, 0x70]],
  lastOffsetDelta: [23, 4, [-1, INT32_MAX]],
  baseTimestamp: [27, 8, TIMESTAMPS],
  maxTimestamp: [35, 8, TIMESTAMPS],
  producerId: [43, 8, [-2, -1, SAFE]],
  producerEpoch: [51, 2, [-2, 32_767]],
  baseSequence: [53, 4, [-2, INT32_MAX]],
  recordCount: [57, 4, [-1, 0, INT32_MAX]],
  recordLength: [BATCH_HEADER_BYTES, 1, [-1, 126]],
} as const;

const BATCHES = {
  'an idempotent batch': () => sourceBatch(1, 0, { records: 2, producer: 'idempotent' }),
  'a transactional batch': () => sourceBatch(1, 0, { records: 2, producer: 'transactional' }),
  'a marker': () => sourceMarker(1, 0),
};

/** Offers a batch to a mirror and, if it is appended, takes the log through a failover, lookups, compaction and recovery. */
async function fatalErrorsAfter(batch: Buffer): Promise<readonly Error[]> {
  const topicConfig = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
  const topic = await MirroredTopic.on([1], { topicConfig });
  topic.append(sourceBatch(0, 0, { producer: 'transactional' }));
  const appended = topic.mirror.append(batch);
  const { fatal } = topic.broker(1);
  const { topicPartition } = topic.mirror;
  if (!appended.ok || appended.value.bytes === 0) return fatal;
  await topic.makeWritable();
  for (const spec of [2_000, 'max-timestamp'] as const) {
    const query = { topicPartition, spec, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
    await topic.time.resolve(new Promise((respond) => topic.broker(1).server.replicas().listOffsets([query], respond)));
  }
  await topic.produced(1, ['a', 'b', 'c']);
  replicaOn(topic, 1).log.roll();
  await topic.time.resolve(topic.broker(1).server.replicas().compactLogs());
  topic.kill(1);
  await topic.start(1);
  return [...fatal, ...topic.broker(1).fatal];
}

it.each(Object.entries(BATCHES))('no field of %s with a valid CRC stops the broker', async (_, create) => {
  const failures: string[] = [];
  for (const [field, [at, size, values]] of Object.entries(FIELDS)) {
    for (const value of values) {
      const batch = create();
      // The newest batch is the one that a lookup by timestamp decodes.
      batch.writeBigInt64BE(2_000n, FIELDS.maxTimestamp[0]);
      if (size === 8) batch.writeBigInt64BE(BigInt(value), at);
      else batch.writeIntBE(Number(value), at, size);
      batch.writeUInt32BE(crc32c(batch.subarray(21)), 17);
      const errors = await fatalErrorsAfter(batch).catch((error: Error) => [error]);
      failures.push(...errors.map(({ message }) => `${field}=${value}: ${message}`));
    }
  }
  expect(failures).toEqual([]);
});

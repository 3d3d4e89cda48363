import { readAtStartup } from '@milena/log-store';
import { ByteReader, ByteWriter } from '@milena/bytes';
import { NO_EPOCH } from '@milena/model';
import { BATCH_HEADER_BYTES, batchesOf, replaceRecords, walkRecords } from '@milena/record-batch';
import { MirroredTopic, sourceBatch } from '../testing/mirrored-topic';
import { replicaOn } from '../testing/transactional-writes';

const NANOSECONDS = 1_767_225_600_000_000_001n;
const BASE_TIMESTAMP_AT = 27;
const MAX_TIMESTAMP_AT = 35;

/** Encodes a batch of an open transaction or of no producer. Its records are tombstones with keys of one letter. */
function batchOf(at: number, records: readonly (readonly [key: string, timestamp: bigint])[], isOpen = false): Buffer {
  const batch = sourceBatch(at, 0, { records: records.length, ...(isOpen && { producer: 'transactional' }) });
  const timestamps = records.map(([, timestamp]) => timestamp);
  batch.writeBigInt64BE(timestamps[0]!, BASE_TIMESTAMP_AT);
  batch.writeBigInt64BE(timestamps.toSorted((left, right) => Number(right - left))[0]!, MAX_TIMESTAMP_AT);
  const encoded = records.flatMap(([key, timestamp], index) => {
    const body = new ByteWriter(32);
    body.int8(0);
    body.bigVarlong(timestamp - timestamps[0]!);
    for (const field of [index, 1]) body.varint(field);
    body.utf8(key);
    for (const field of [-1, 0]) body.varint(field);
    return [Buffer.from([body.length * 2]), body.finish()];
  });
  return replaceRecords(batch, 'none', Buffer.concat(encoded));
}

/** Returns the exact timestamps of the first batch of a replica: those of its records, and then the largest. */
function storedTimestamps(topic: MirroredTopic, brokerId: number): readonly bigint[] {
  const { log } = replicaOn(topic, brokerId);
  const read = readAtStartup(
    log.read({ from: log.logStartOffset, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true }),
  );
  const { header, bytes } = [...batchesOf(read.ok ? read.value.records : Buffer.alloc(0))][0]!;
  const records = bytes.subarray(BATCH_HEADER_BYTES);
  const timestamps: bigint[] = [];
  walkRecords(records, header, ({ start }) => {
    timestamps.push(bytes.readBigInt64BE(BASE_TIMESTAMP_AT) + new ByteReader(records, start + 2).bigVarlong());
  });
  return [...timestamps, bytes.readBigInt64BE(MAX_TIMESTAMP_AT)];
}

function offsetAt(topic: MirroredTopic, spec: number | 'max-timestamp') {
  const { topicPartition } = topic.mirror;
  const query = { topicPartition, spec, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
  const replicas = topic.broker(topic.partition.leader).server.replicas();
  return topic.time.resolve(new Promise((respond) => replicas.listOffsets([query], respond)));
}

describe('timestamps in nanoseconds', () => {
  it('are mirrored, replicated, recovered and found by time', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    const mixed = [
      ['a', 5_000n],
      ['b', NANOSECONDS],
    ] as const;
    await topic.copy(batchOf(0, mixed), batchOf(2, [['c', NANOSECONDS + 1n]], true));
    replicaOn(topic, 2).log.roll();
    await topic.settle();
    topic.kill(2);
    await topic.start(2);
    await topic.time.runUntil(() => topic.partition.isr.includes(2), 10_000);
    await topic.elect(2);
    await topic.settle();
    expect(topic.batchesOn(2)).toEqual(['0@0', '2@0']);
    expect(storedTimestamps(topic, 2)).toEqual([5_000n, NANOSECONDS, NANOSECONDS]);
    expect(await offsetAt(topic, 4_000)).toMatchObject([{ offset: 0, timestamp: 5_000 }]);
    for (const spec of [5_001, 'max-timestamp'] as const)
      expect(await offsetAt(topic, spec)).toMatchObject([{ offset: 1, timestamp: Number.MAX_SAFE_INTEGER }]);
  });

  it('stay exact when compaction removes a record and sets a delete horizon', async () => {
    const topicConfig = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
    const topic = await MirroredTopic.on([1], { topicConfig });
    const records = [
      ['a', NANOSECONDS + 9n],
      ['a', 5_000n],
      ['b', NANOSECONDS + 2n],
    ] as const;
    await topic.copy(batchOf(0, records));
    await topic.makeWritable();
    replicaOn(topic, 1).log.roll();
    await topic.settle();
    await topic.time.resolve(topic.broker(1).server.replicas().compactLogs());
    expect(storedTimestamps(topic, 1)).toEqual([5_000n, NANOSECONDS + 2n, NANOSECONDS + 2n]);
  });
});

import { byTopic, LOG_ENDS, responseResult, type KafkaClient } from '@milena/kafka-client';
import { listOffsets } from '@milena/kafka-protocol';
import { failure, inBatches, success, topicPartitionName, type Failure, type Result } from '@milena/model';
import type { SourceCluster, SourceTopic } from './describe-source';

const PARTITIONS_PER_REQUEST = 2_000;
const CONSUMER_REPLICA_ID = -1;
const ENDS = {
  'log-start': { timestamp: LOG_ENDS.start, isolationLevel: 0 },
  'high-watermark': { timestamp: LOG_ENDS.end, isolationLevel: 0 },
  'last-stable-offset': { timestamp: LOG_ENDS.end, isolationLevel: 1 },
} as const;

interface LedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}

/** The ends of source partitions. */
interface SourceEnds {
  /** By topic name and partition index; -1 if an offset is unknown. */
  readonly offsets: ReadonlyMap<string, readonly number[]>;
  /** Set if an offset is unknown. */
  readonly error: Failure | undefined;
}

/** Reads one end of all partitions of some source topics, from all leaders at once. */
export async function readSourceEnds(
  { client, source }: { readonly client: KafkaClient; readonly source: SourceCluster },
  topics: ReadonlyMap<string, SourceTopic>,
  end: keyof typeof ENDS,
): Promise<SourceEnds> {
  const { timestamp, isolationLevel } = ENDS[end];
  const offsets = new Map([...topics].map(([name, { partitions }]) => [name, partitions.map(() => -1)]));
  const reasons = new Map<string, Failure>();
  const read = async (leaderId: number, partitions: readonly LedPartition[]): Promise<Result<void>> => {
    const leader = source.brokers.get(leaderId);
    if (leader === undefined) return failure('LEADER_NOT_AVAILABLE', 'it has no leader');
    for (const batch of inBatches(partitions, PARTITIONS_PER_REQUEST, () => 1)) {
      const body = { replicaId: CONSUMER_REPLICA_ID, isolationLevel, topics: requested(batch, timestamp) };
      const response = await client.withBroker(leader, 'offsets', (each) => each.request(listOffsets, body));
      if (!response.ok) return response;
      for (const { name, partitions: listed } of response.value.topics) {
        const ofTopic = offsets.get(name) ?? [];
        for (const { partitionIndex: partition, ...entry } of listed) {
          const checked = responseResult(entry);
          if (!checked.ok) reasons.set(topicPartitionName({ topic: name, partition }), checked.error);
          else if (partition in ofTopic && entry.offset >= 0) ofTopic[partition] = entry.offset;
        }
      }
    }
    return success(undefined);
  };
  await Promise.all(
    [...byLeader(topics)].map(async ([leaderId, partitions]) => {
      const outcome = await read(leaderId, partitions);
      if (!outcome.ok) for (const each of partitions) reasons.set(topicPartitionName(each), outcome.error);
    }),
  );
  return { offsets, error: firstUnknown(offsets, reasons) };
}

function byLeader(topics: ReadonlyMap<string, SourceTopic>): ReadonlyMap<number, readonly LedPartition[]> {
  const led = new Map<number, LedPartition[]>();
  for (const [topic, { partitions }] of topics) {
    for (const [partition, { leaderId, leaderEpoch }] of partitions.entries()) {
      if (!led.has(leaderId)) led.set(leaderId, []);
      led.get(leaderId)?.push({ topic, partition, leaderEpoch });
    }
  }
  return led;
}

function requested(partitions: readonly LedPartition[], timestamp: number) {
  return byTopic(partitions, ({ partition, leaderEpoch }) => ({
    partitionIndex: partition,
    currentLeaderEpoch: leaderEpoch,
    timestamp,
  }));
}

function firstUnknown(offsets: SourceEnds['offsets'], reasons: ReadonlyMap<string, Failure>): Failure | undefined {
  for (const [topic, ofTopic] of offsets) {
    const partition = ofTopic.indexOf(-1);
    if (partition < 0) continue;
    const name = topicPartitionName({ topic, partition });
    const { code = 'OFFSET_NOT_AVAILABLE', message = 'its leader returned none' } = reasons.get(name) ?? {};
    return { code, message: `Cannot read the end offset of partition ${name} of the source: ${message}` };
  }
  return undefined;
}

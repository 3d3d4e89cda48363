// Helpers for the requests about topics and records.
import { until } from '../../process.ts';

import type { RecordingKafkaClient } from './recording-kafka-client.ts';

const readyWithinMs = 20_000;
const mebibyte = 1024 * 1024;

/** Creates a topic and waits until it can be written to; gives its name and id. */
export async function newTopic(broker: RecordingKafkaClient, name: string, { partitions = 1, configs = {} } = {}) {
  const topic = broker.named(name);
  const created = await broker.request('CreateTopics', 7, {
    TimeoutMillis: readyWithinMs,
    Topics: [
      {
        Topic: topic,
        NumPartitions: partitions,
        ReplicationFactor: 1,
        Configs: Object.entries(configs).map(([key, value]) => ({ Name: key, Value: value })),
      },
    ],
  });
  const [{ ErrorCode, ErrorMessage, TopicID }] = created.Topics;
  if (ErrorCode !== 0) throw new Error(`${topic} was not created: ${ErrorCode} ${ErrorMessage}`);
  // Kafka names a leader before that leader serves.
  await until(`${topic} to be served`, readyWithinMs, async () => {
    const indexes = Array.from({ length: partitions }, (_, index) => index);
    const { Topics } = await broker.request('ListOffsets', 8, offsetOf(topic, -1, indexes));
    return Topics[0].Partitions.every((each) => each.ErrorCode === 0);
  });
  return { topic, topicId: TopicID };
}

/** Body of a ListOffsets request. */
export function offsetOf(topic: string, timestamp: number | bigint, partitions = [0], more = {}) {
  const requested = partitions.map((index) => ({ Partition: index, CurrentLeaderEpoch: -1, Timestamp: timestamp }));
  return { ReplicaID: -1, Topics: [{ Topic: topic, Partitions: requested }], ...more };
}

/** Body of a sessionless Fetch of one partition of `topic`, which is a name or an ID. */
export function fetching<Topic extends object>(
  topic: Topic,
  offset: number,
  {
    partition = 0,
    epoch = -1,
    bytesMax = mebibyte,
    partitionBytesMax = mebibyte,
    ...more
  }: Record<string, unknown> = {},
) {
  const requested = {
    Partition: partition,
    CurrentLeaderEpoch: epoch,
    FetchOffset: offset,
    LastFetchedEpoch: -1,
    LogStartOffset: -1,
    PartitionMaxBytes: partitionBytesMax,
  };
  const topics = [{ ...topic, Partitions: [requested] }];
  return {
    ReplicaID: -1,
    MaxWaitMillis: 0,
    MinBytes: 0,
    MaxBytes: bytesMax,
    SessionEpoch: -1,
    Topics: topics,
    ...more,
  };
}

/** Body of a Produce request with one piece of `records`: a buffer, or null. */
export function recordsTo(topic: string, records: Buffer | null, { partition = 0, acks = -1 } = {}) {
  const piece = { Partition: partition, Records: records === null ? null : records.toString('base64') };
  return { Acks: acks, TimeoutMillis: 5_000, Topics: [{ Topic: topic, Partitions: [piece] }] };
}

/** Produces records that a later request needs. Throws on an error. */
export async function store(broker: RecordingKafkaClient, topic: string, records: Buffer) {
  const { Topics } = await broker.request('Produce', 9, recordsTo(topic, records));
  const [{ ErrorCode }] = Topics[0].Partitions;
  if (ErrorCode !== 0) throw new Error(`records for ${topic} were rejected: ${ErrorCode}`);
}

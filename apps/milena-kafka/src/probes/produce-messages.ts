import { produce } from '@milena/kafka-protocol';
import { errorCode, NO_EPOCH, ZERO_OFFSET, type TopicPartition } from '@milena/model';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import { parseTopics, partitionOfMessage, type SeedMessage } from '@milena/seed';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess, TIMEOUT } from './send-direct-request';
import { createEmptyTopics, partitionsOf } from './partitions';

/** The default `batch.size` of a Kafka producer. */
const BATCH_BYTES = 16 * 1024;

interface Placed {
  readonly record: NewRecord;
  readonly partition: number;
  offset: number;
}

async function append(cluster: Cluster, to: TopicPartition, placed: readonly Placed[]): Promise<void> {
  const head = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp: cluster.time.wallMs() };
  const records = encodeBatch({ ...head, records: placed.map(({ record }) => record) });
  if (records.length > BATCH_BYTES && placed.length > 1) {
    const step = Math.ceil(placed.length / Math.ceil(records.length / BATCH_BYTES));
    for (let at = 0; at < placed.length; at += step) await append(cluster, to, placed.slice(at, at + step));
    return;
  }
  const topicData = [{ name: to.topic, partitionData: [{ index: to.partition, records }] }];
  const responding = sendDirectRequest(cluster.leaderOf(to), produce, { acks: -1, topicData, ...TIMEOUT });
  const { responses } = await cluster.activity.race(responding, `the leader of ${to.topic} has not responded`);
  const { baseOffset } = requireSuccess(`write to ${to.topic}`, responses[0]?.partitionResponses[0]);
  for (const [index, each] of placed.entries()) each.offset = baseOffset + index;
}

/**
 * Produces messages with acks=all, creating the topic if needed. Resolves to the partition and offset of each message.
 */
export async function produceMessages(cluster: Cluster, topic: string, messages: readonly SeedMessage[]) {
  const [made] =
    partitionsOf(cluster, topic).length === 0 ? await createEmptyTopics(cluster, parseTopics([topic])) : [];
  // A concurrent call may have created the topic, whose metadata is still on its way.
  if (made?.errorCode === errorCode('TOPIC_ALREADY_EXISTS'))
    await cluster.activity.until(() => partitionsOf(cluster, topic).length > 0 || `topic ${topic} does not exist`);
  const partitions = partitionsOf(cluster, topic);
  if (partitions.length === 0) requireSuccess(`create topic ${topic}`, made);
  const placed = messages.map((message) => ({
    record: message.record,
    partition: partitionOfMessage(message, partitions.length),
    offset: -1,
  }));
  for (const partition of new Set(placed.map((each) => each.partition)))
    await append(
      cluster,
      { topic, partition },
      placed.filter((each) => each.partition === partition),
    );
  return placed.map(({ partition, offset }) => ({ partition, offset }));
}

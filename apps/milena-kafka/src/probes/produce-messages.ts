import { produce } from '@milena/kafka-protocol';
import { NO_EPOCH, timestampMs, ZERO_OFFSET, type TopicPartition } from '@milena/model';
import { encodeBatch, partitionOfKey, type NewRecord } from '@milena/record-batch';
import type { Content, MessageInput, NewMessage } from '../api/options';
import { checkPropertyNames, checkIntegerInRange } from '../cluster/check-options';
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

function bytesOf(content: Content = null): Buffer | null {
  if (content === null || Buffer.isBuffer(content)) return content;
  return Buffer.from(typeof content === 'string' ? content : JSON.stringify(content));
}

function place(input: MessageInput, partitions: number): Placed {
  const message: NewMessage = typeof input === 'string' || input instanceof Uint8Array ? { value: input } : input;
  checkPropertyNames(message, ['key', 'value', 'headers', 'partition', 'timestamp'], 'a message');
  checkIntegerInRange('partition', message.partition, [0, partitions - 1]);
  checkIntegerInRange('timestamp', message.timestamp, [0, Number.MAX_SAFE_INTEGER]);
  const key = bytesOf(message.key);
  const { partition = key === null ? 0 : partitionOfKey(key, partitions), timestamp } = message;
  const headers = Object.entries(message.headers ?? {}).map(([name, value]) => ({ key: name, value: bytesOf(value) }));
  const time = timestamp !== undefined && { timestamp: timestampMs(timestamp) };
  return { record: { key, value: bytesOf(message.value), headers, ...time }, partition, offset: -1 };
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
export async function produceMessages(cluster: Cluster, topic: string, messages: readonly MessageInput[]) {
  const [made] = partitionsOf(cluster, topic).length === 0 ? await createEmptyTopics(cluster, [[topic, {}]]) : [];
  const partitions = partitionsOf(cluster, topic);
  if (partitions.length === 0) requireSuccess(`create topic ${topic}`, made);
  const placed = [messages].flat().map((message) => place(message, partitions.length));
  for (const partition of new Set(placed.map((each) => each.partition)))
    await append(
      cluster,
      { topic, partition },
      placed.filter((each) => each.partition === partition),
    );
  return placed.map(({ partition, offset }) => ({ partition, offset }));
}

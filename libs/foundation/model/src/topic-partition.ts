import { failure, success, type Result } from './result';

/** A topic name and a partition index. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

/** The single partition of the metadata log (KIP-595). */
export const METADATA_PARTITION: TopicPartition = { topic: '__cluster_metadata', partition: 0 };

/** Formats Kafka's `topic-partition`, used as the name of a partition directory and as a map key. */
export function topicPartitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Parses `topic-partition`. Returns undefined if the text is not in that form. */
export function parseTopicPartition(text: string): TopicPartition | undefined {
  const match = /^(.+)-(\d{1,9})$/.exec(text);
  if (match?.[1] === undefined || match[2] === undefined) return undefined;
  return { topic: match[1], partition: Number(match[2]) };
}

/** Orders partitions by topic name, then by partition index. */
export function compareTopicPartitions(left: TopicPartition, right: TopicPartition): number {
  if (left.topic !== right.topic) return left.topic < right.topic ? -1 : 1;
  return left.partition - right.partition;
}

/**
 * Returns the distinct partitions of `named` in order, or all partitions of the topic if `named` is empty. Fails with
 * UNKNOWN_TOPIC_OR_PARTITION.
 */
export function selectPartitions(
  { name, partitionCount }: { readonly name: string; readonly partitionCount: number },
  named: readonly number[],
): Result<readonly number[]> {
  if (named.length === 0) return success([...Array(partitionCount).keys()]);
  const missing = named.find((partition) => partition < 0 || partition >= partitionCount);
  if (missing === undefined) return success([...new Set(named)].sort((left, right) => left - right));
  const message = `topic '${name}' has no partition ${missing}, only 0 to ${partitionCount - 1}`;
  return failure('UNKNOWN_TOPIC_OR_PARTITION', message);
}

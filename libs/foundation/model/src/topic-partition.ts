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

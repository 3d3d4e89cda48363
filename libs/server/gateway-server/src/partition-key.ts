import type { TopicPartition } from '@milena/model';

/** Key of a partition in a page token. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}

/** Whether `text` is a valid partition key of a page token. */
export function isPartitionKey(text: string): boolean {
  return /\/\d{1,9}$/.test(text);
}

/** Parses the partition key of a page token. */
export function parsePartitionKey(key: string): TopicPartition {
  const slash = key.lastIndexOf('/');
  return { topic: key.slice(0, slash), partition: Number(key.slice(slash + 1)) };
}

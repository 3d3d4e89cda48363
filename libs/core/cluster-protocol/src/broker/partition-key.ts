import { MalformedInput } from '@milena/bytes';
import type { TopicPartition } from '@milena/model';
import type { WirePartitionKey } from '@milena/proto';
import { naturalFromWire } from '../wire-values';

/** Converts a topic partition to the fields of a PartitionKey message. */
export function partitionToWire({ topic, partition }: TopicPartition): { topic: string; partition: number } {
  return { topic, partition };
}

/** Reads a required PartitionKey. Throws MalformedInput if it is missing or invalid. */
export function partitionFromWire(key: WirePartitionKey | undefined): TopicPartition {
  if (key === undefined) throw new MalformedInput('the partition is missing');
  return { topic: key.topic, partition: naturalFromWire(key.partition, 'partition') };
}

/** Converts the `after` cursor of a list request to a message field; unset for the first page. */
export function afterToWire(after: TopicPartition | undefined): { after?: { topic: string; partition: number } } {
  return after === undefined ? {} : { after: partitionToWire(after) };
}

/** Reads the `after` cursor of a list request; unset for the first page. */
export function afterFromWire(key: WirePartitionKey | undefined): { after?: TopicPartition } {
  return key === undefined ? {} : { after: partitionFromWire(key) };
}

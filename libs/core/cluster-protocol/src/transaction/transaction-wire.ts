import { MalformedInput } from '@milena/bytes';
import { isSafeLong, producerId, type ProducerId } from '@milena/model';
import type { TransactionTopic } from '@milena/proto/transaction/transaction';
import { naturalFromWire } from '../wire-values';

export interface TransactionTopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Reads a required producer id. Throws MalformedInput if it is negative or too large. */
export function producerIdFromWire(value: bigint): ProducerId {
  if (value < 0n || !isSafeLong(value)) throw new MalformedInput(`invalid producer id ${value}`);
  return producerId(Number(value));
}

/** Reads a transaction's partitions, grouped by topic. */
export function topicsFromWire(topics: readonly TransactionTopic[]): readonly TransactionTopicPartitions[] {
  return topics.map(({ name, partitions }) => ({
    topic: name,
    partitions: partitions.map((partition) => naturalFromWire(partition, 'partition')),
  }));
}

/** Converts a transaction's partitions, grouped by topic, to messages. */
export function topicsToWire(topics: readonly TransactionTopicPartitions[]) {
  return topics.map(({ topic, partitions }) => ({ name: topic, partitions: [...partitions] }));
}

import type { TopicOutcomes } from '@milena/groups';
import type { ErrorName } from '@milena/model';

/** Returns a lookup of the error code for a partition; UNKNOWN_SERVER_ERROR if the partition has no result. */
export function outcomesByPartition(topics: readonly TopicOutcomes[]): (topic: string, partition: number) => ErrorName {
  const errors = new Map<string, Map<number, ErrorName>>();
  for (const { topic, partitions } of topics) {
    const known = errors.get(topic) ?? new Map<number, ErrorName>();
    for (const { partition, error } of partitions) known.set(partition, error);
    errors.set(topic, known);
  }
  return (topic, partition) => errors.get(topic)?.get(partition) ?? 'UNKNOWN_SERVER_ERROR';
}

import type { TopicPartitions } from '@milena/model';
import type { SpanAttributes } from '@milena/platform';

/** Maximum number of topics listed in a span's attributes. */
const TOPICS_MAX = 10;

/** Describes partitions as span attributes: their topics, their number, and the partition if there is only one. */
export function partitionSetAttributes(topics: readonly TopicPartitions[]): SpanAttributes {
  const names = new Set(topics.map(({ topic }) => topic));
  const indexes = topics.flatMap(({ partitions }) => partitions);
  return {
    'messaging.destination.name': [...names].slice(0, TOPICS_MAX).join(','),
    ...(indexes.length === 1 ? { 'messaging.destination.partition.id': indexes.join() } : {}),
    'milena.partitions': indexes.length,
  };
}

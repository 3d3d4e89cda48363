import type { TopicPartition } from '@milena/model';
import type { SpanAttributes } from '@milena/platform';

/** Returns OpenTelemetry's messaging attributes for an offset in a partition. A negative offset is left out. */
export function partitionAttributes({ topic, partition }: TopicPartition, offset: number): SpanAttributes {
  return {
    'messaging.system': 'kafka',
    'messaging.destination.name': topic,
    'messaging.destination.partition.id': `${partition}`,
    ...(offset < 0 ? {} : { 'messaging.kafka.offset': offset }),
  };
}

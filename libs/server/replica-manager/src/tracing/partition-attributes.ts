import type { TopicPartition } from '@milena/model';
import type { SpanAttributes } from '@milena/platform';

/** Returns OpenTelemetry's messaging attributes for a partition and an offset in it. A negative offset is left out. */
export function partitionAttributes({ topic, partition }: TopicPartition, offset = -1): SpanAttributes {
  return {
    'messaging.system': 'kafka',
    'messaging.destination.name': topic,
    'messaging.destination.partition.id': `${partition}`,
    ...(offset < 0 ? {} : { 'messaging.kafka.offset': offset }),
  };
}

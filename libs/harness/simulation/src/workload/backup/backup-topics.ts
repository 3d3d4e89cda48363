import type { MetadataImage } from '@milena/metadata';
import type { TopicPartition } from '@milena/model';

/** The partition that the jobs consume. Its records are deleted behind them, as in a repartition topic of Kafka Streams. */
export const INPUT = { topic: 'input', partition: 0 } as const;
/** The topics that the jobs write to, apart from those that are created during the run. */
export const OUTPUT = 'output';
export const STATE = 'state';

/** The configs of the two kinds of protected topics. */
export const PROTECTED_CONFIGS = {
  // With the default `remote.upload.interval.ms`, only recovery points upload from the active segment.
  tiered: { 'remote.storage.enable': 'true', 'segment.ms': '2500', 'retention.ms': '-1' },
  // Compaction can remove a tombstone between two recovery points.
  compacted: {
    'cleanup.policy': 'compact',
    'segment.ms': '200',
    'min.cleanable.dirty.ratio': '0',
    'delete.retention.ms': '50',
  },
} as const;

/** Returns the partitions that the topics have now. */
export function partitionsOf(image: MetadataImage, topics: readonly string[]): readonly TopicPartition[] {
  return topics.flatMap((topic) =>
    Array.from({ length: image.topicByName(topic)?.partitionCount ?? 0 }, (_, partition) => ({ topic, partition })),
  );
}

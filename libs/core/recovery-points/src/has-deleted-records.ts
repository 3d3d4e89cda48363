import type { MetadataImage } from '@milena/metadata';
import { partitionKey, type PartitionBackup, type TieredBackup } from './partition-backup';

/**
 * Returns the keys of the tiered partitions whose log start has passed a group's offset since `before`, as when Kafka
 * Streams purges a repartition topic. The group can no longer repeat that work, so the point must have its results: the
 * other partitions must be uploaded again. `offsetsOf` returns the offsets that the point has in a partition.
 */
export function overtakenPartitions(
  backups: Iterable<PartitionBackup>,
  before: Pick<MetadataImage, 'remoteLog'>,
  offsetsOf: (partition: TieredBackup) => readonly number[],
): ReadonlySet<string> {
  const overtaken = new Set<string>();
  for (const backup of backups) {
    if (backup.kind !== 'tiered') continue;
    const from = before.remoteLog(backup.topicId, backup.partition)?.startOffset ?? 0;
    const to = backup.state.startOffset;
    if (from < to && offsetsOf(backup).some((offset) => from <= offset && offset < to))
      overtaken.add(partitionKey(backup));
  }
  return overtaken;
}

import type { MetadataImage } from '@milena/metadata';
import type { PartitionBackup } from './partition-backup';

/**
 * Whether the log start of a tiered partition has advanced since `before`, as when Kafka Streams purges a repartition
 * topic. A group can then no longer repeat that work, so the point must have its results. The offsets of the point do
 * not tell whether a group is affected, because its first commit may have come after them.
 */
export function hasDeletedRecords(
  backups: Iterable<PartitionBackup>,
  before: Pick<MetadataImage, 'remoteLog'>,
): boolean {
  for (const backup of backups) {
    const from = before.remoteLog(backup.topicId, backup.partition)?.startOffset ?? 0;
    if (backup.kind === 'tiered' && backup.state.startOffset > from) return true;
  }
  return false;
}

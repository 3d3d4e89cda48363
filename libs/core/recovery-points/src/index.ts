export { continuedSegments } from './continued-segments';
export { hasDeletedRecords } from './has-deleted-records';
export {
  backupRange,
  partitionKey,
  type BackupSegment,
  type CompactedBackup,
  type PartitionBackup,
} from './partition-backup';
export { expiredPoints, isPointOverdue, parsePointName, pointName, pointRank } from './point-names';
export { RESTORING_KEY, RETENTION_PAUSED_KEY, topicProtection } from './protection';

export { ClusterBackup } from './cluster-backup';
export { readBackupObject } from './format/backup-object';
export { decodeOffsetEntry } from './format/offset-entries';
export { backupSegmentKey, POINTS_PREFIX } from './format/point-keys';
export { RecoveryPoint } from './format/recovery-point';
export { findPointLog } from './restore/find-point-log';
export { findRemoteLog } from './restore/find-remote-log';

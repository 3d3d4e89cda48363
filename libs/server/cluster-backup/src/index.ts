export { ClusterBackup } from './cluster-backup';
export { decodeOffsetEntry } from './format/offset-entries';
export { backupSegmentKey, POINTS_PREFIX } from './format/point-keys';
export { RecoveryPoint } from './format/recovery-point';
export { findRemoteLog } from './restore/find-remote-log';

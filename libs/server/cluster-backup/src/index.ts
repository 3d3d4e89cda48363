export { ClusterBackup } from './cluster-backup';
export { findRemoteLog } from './restore/find-remote-log';

export type { LocalRetentionReason, RemoteLogStatus, RemotePartitionStatus, StoreState } from './remote-log-status';
export { RemoteLogManager } from './remote-log-manager';

export type { BackupHolds } from './backup-holds';
export type {
  LocalRetentionReason,
  RemoteLogStatus,
  RemotePartitionStatus,
  RetainedData,
  StoreState,
} from './remote-log-status';
export { RemoteLogManager } from './remote-log-manager';

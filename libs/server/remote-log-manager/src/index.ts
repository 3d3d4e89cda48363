export type {
  LastError,
  LocalRetentionReason,
  RemoteLogStatus,
  RemotePartitionStatus,
  StoreState,
  StoreStatus,
} from './remote-log-status';

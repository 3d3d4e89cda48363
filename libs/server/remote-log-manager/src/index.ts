export type {
  LastError,
  LocalRetentionReason,
  RemoteLogStatus,
  RemotePartitionStatus,
  StoreState,
  StoreStatus,
} from './remote-log-status';
export { RemoteLogManager } from './remote-log-manager';
export type { StoreOwnership } from './store/store-ownership';

export { applySpan } from './delivery/apply-span';
export { createRaftDriver, type RaftDriver } from './raft-driver';
export type { RaftDriverOptions, StaticVoter } from './raft-driver-options';
export type {
  CommittedBatch,
  CommittedLeaderChange,
  LeaderInfo,
  MetadataLog,
  MetadataLogListener,
  MetadataSnapshot,
  QuorumDescription,
  ReplicaProgress,
} from './metadata-log';
export {
  SnapshotGenerator,
  snapshotTriggers,
  type NewSnapshot,
  type SnapshotGeneratorOptions,
  type SnapshotTriggers,
} from './snapshots/snapshot-generator';
export { COMMITTED_MARK_FILE, decodeCommittedMark } from './log/committed-mark';
export { UnusableMetadataLog } from './log/unusable-metadata-log';
export { type MetadataRetention } from './log/clean-log';
export { UnusableSnapshot } from './snapshots/unusable-snapshot';
export { createChannelCache, type ChannelCache } from './peers/channel-cache';
export {
  createActiveControllerChannel,
  type CallSeries,
  type ControllerCalls,
  type ActiveControllerChannel,
  type ActiveControllerChannelOptions,
} from './peers/active-controller-channel';
export {
  createQuorumLeaderChannel,
  type LeaderCall,
  type QuorumLeaderChannel,
  type QuorumLeaderChannelOptions,
} from './peers/quorum-leader-channel';
export {
  storedBatches,
  storedFiles,
  storedRecords,
  UnreadableMetadataLog,
  type StoredBatch,
  type StoredFile,
  type StoredRecord,
} from './storage/stored-records';
export { planRecovery, type RecoveryPlan, type RecoverySubject } from './storage/plan-recovery';
export { recoverQuorum, type RecoveredQuorum } from './storage/recover-quorum';
export {
  formatStorage,
  metadataDir,
  type FirstVoter,
  type FirstVoters,
  type FormatStorageOptions,
  type FormattedDirectory,
} from './storage/format-storage';
export {
  checkMetaProperties,
  ownMetaProperties,
  readMetaProperties,
  UnusableLogDirectory,
  type MetaProperties,
} from './storage/meta-properties';
export {
  readBootstrapCheckpoint,
  UnusableBootstrapCheckpoint,
  type BootstrapCheckpoint,
} from './storage/bootstrap-checkpoint';
export {
  QUORUM_STATE_FILE,
  readQuorumState,
  UnusableQuorumState,
  type QuorumStateFormat,
} from './storage/quorum-state-file';

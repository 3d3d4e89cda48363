export { applySpan } from './delivery/apply-span';
export { createRaftDriver, type RaftDriver } from './raft-driver';
export type { RaftDriverOptions, StaticVoter } from './raft-driver-options';
export type {
  CommittedBatch,
  CommittedLeaderChange,
  MetadataLog,
  MetadataLogListener,
  MetadataSnapshot,
  QuorumDescription,
  ReplicaIdentity,
} from './metadata-log';
export { UNKNOWN_IDENTITY } from './metadata-log';
export { writeLogId } from './log/log-id';
export {
  SnapshotGenerator,
  snapshotTriggers,
  type NewSnapshot,
  type SnapshotTriggers,
} from './snapshots/snapshot-generator';
export { COMMITTED_MARK_FILE, decodeCommittedMark } from './log/committed-mark';
export { UnusableMetadataLog } from './log/unusable-metadata-log';
export { UnusableSnapshot } from './snapshots/unusable-snapshot';
export { notRetained } from './peers/serve-history';
export {
  batchRecords,
  storedBatches,
  storedFiles,
  storedRecords,
  UnreadableMetadataLog,
  type StoredFile,
  type StoredRecord,
} from './storage/stored-records';
export { inspectedRecords, inspectLog, type InspectedLog } from './recovery/inspect-log';
export { planRecovery, type RecoveryPlan } from './recovery/plan-recovery';
export { ownLogDirs, recoverQuorum } from './recovery/recover-quorum';
export { lockLogDir } from './storage/lock-log-dir';
export {
  formatStorage,
  metadataDir,
  type FirstVoter,
  type FirstVoters,
  type FormattedDirectory,
} from './storage/format-storage';
export {
  checkMetaProperties,
  ownMetaProperties,
  readMetaProperties,
  UnusableLogDirectory,
  writeMetaProperties,
  type MetaProperties,
} from './storage/meta-properties';
export { removeMetadataLog } from './storage/remove-metadata-log';
export { writeInitialSnapshot } from './storage/write-initial-snapshot';
export {
  BOOTSTRAP_CHECKPOINT_FILE,
  readBootstrapCheckpoint,
  UnusableBootstrapCheckpoint,
  type BootstrapCheckpoint,
} from './storage/bootstrap-checkpoint';
export { QUORUM_STATE_FILE, readQuorumState, UnusableQuorumState } from './storage/quorum-state-file';

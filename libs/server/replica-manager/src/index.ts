export type { BrokerModule } from './broker-module';
export { BrokerReplicas } from './broker-replicas';
export type { FetchEntry, FetchOutcome, FetchRequest } from './fetch/fetch-request';
export type { RemoteReads } from './tiering/remote-reads';
export { BrokerDirectory, type OpenedDirectory } from './log-dirs/broker-directory';
export { cleanShutdownEpochOf } from './log-dirs/clean-shutdown-epoch';
export { BrokerStrays } from './log-dirs/broker-strays';
export type { DescribedReplica, DirectoryState, LogDirectories } from './placement/log-directories';
export { Throttler } from './log-dirs/throttler';
export type { MirrorBlocker, MirrorLeader } from './mirror/mirror-leader';
export type { MirrorLeaders } from './mirror/mirror-leaders';
export { MIRROR_COORDINATOR_EPOCH, type CurrentLeader } from '@milena/replication';
export type { Isolation } from './replica/isolation';
export type {
  EpochEndResult,
  EpochEndQuery,
  OffsetQueryResult,
  OffsetQuery,
  OffsetSpec,
} from './partition/offset-query';
export { openStoredRecords } from './partition/open-records';
export { Partition } from './partition/partition';
export { observers, type PartitionObserver } from './partition/partition-observer';
export type { RecordDeletion } from './partition/record-deletion';
export { verifyWithCoordinator, TransactionGuard } from './partition/transaction-guard';
export type { TransactionVerificationRequest } from './produce/admit-transaction';
export type { AppendEntry, AppendOutcome, AppendRequest, RequiredAcks } from './produce/append-request';
export type { MarkerEntry } from './produce/write-markers';
export type { ReplicaLogs } from './replica-logs';
export type { ReplicaManager } from './replica-manager';
export { partitionAttributes } from './tracing/partition-attributes';
export { loadRecords } from './fetch/load-records';
export { readCommittedBatches } from './read-committed-batches';
export type { AbandonedReplicas } from './partition-assignment';
export type { UploadBlocker } from './tiering/partition-tiering';
export { LOST_DOWNLOADS, type RemoteLogs, type RestartPoint, type TieredPartition } from './tiering/remote-logs';

export type {
  AddVoterRequest,
  AddVoterResponse,
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  DescribeQuorumRequest,
  DescribeQuorumResponse,
  DescribeReplicaRequest,
  DescribeReplicaResponse,
  DivergingEpoch,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  KraftVersions,
  RaftRequest,
  RaftResponse,
  ReadIndexRequest,
  ReadIndexResponse,
  RemoveVoterRequest,
  RemoveVoterResponse,
  ReplicaProgress,
  RaftResponseBase,
  UpdateVoterRequest,
  UpdateVoterResponse,
  VoterChangeOutcome,
  VoterChangeResponse,
  VoteRequest,
  VoteResponse,
} from './messages';
export { replicaKey, type ReplicaKey } from './voters/replica-key';
export { VoterSet, type Voter } from './voters/voter-set';
export { INITIAL_QUORUM_STATE, type QuorumState } from './quorum-state';
export type { RaftLog } from './raft-log';
export type { KraftUpgrade } from './voters/kraft-upgrade';
export { continuesSnapshot } from './replication/epoch-ends';
export { truncationOffset } from './replication/fetching';
export { checkNewSnapshot } from './snapshots/new-snapshot-check';
export type { ControlRecord, RaftBatch, RaftBatches } from './raft-batches';
export { DEFAULT_RAFT_SETTINGS, type BootstrapVoters, type RaftOptions, type RaftSettings } from './raft-options';
export type { Leadership, LogFlush, OutgoingResponse, OutgoingRequest, RaftEffects, RoleName } from './raft-effects';
export { createRaft, type Raft } from './raft';
export type { Appended } from './replication/leadership';
export { isAheadOfRecovery, type QuorumRecovery } from './recovery';

import type { Endpoint, ErrorName, Offset, OffsetAndEpoch, TimestampMs, Uuid } from '@milena/model';
import type { ReplicaKey } from './voters/replica-key';

/** Requests a vote or, with `preVote`, checks whether the vote would be granted (KIP-595, KIP-996). */
export interface VoteRequest {
  readonly type: 'vote';
  readonly clusterId: Uuid;
  /** The voter that the request is addressed to. */
  readonly voter: ReplicaKey;
  /** The candidate's epoch. A pre-vote carries the current epoch, not incremented. */
  readonly epoch: number;
  readonly candidate: ReplicaKey;
  /** Epoch of the last record of the candidate's log, 0 when it is empty. */
  readonly lastEpoch: number;
  /** End offset of the candidate's log. */
  readonly lastOffset: Offset;
  readonly preVote: boolean;
}

/** Fields common to all responses: the error code and the responding replica's view of epoch and leader. */
export interface RaftResponseBase {
  readonly error: ErrorName;
  /** The current epoch of the responding replica. */
  readonly epoch: number;
  /** The leader of `epoch`, or NO_NODE if the responding replica knows none. */
  readonly leaderId: number;
  /** The leader's endpoint for Raft RPCs, if known. */
  readonly leaderEndpoint?: Endpoint;
}

/** Response to a VoteRequest. */
export interface VoteResponse extends RaftResponseBase {
  readonly type: 'vote';
  readonly voteGranted: boolean;
}

/** Announces a leader to voters that do not fetch from it yet. Repeated for voters that have stopped fetching. */
export interface BeginQuorumEpochRequest {
  readonly type: 'beginQuorumEpoch';
  readonly clusterId: Uuid;
  readonly voter: ReplicaKey;
  readonly leaderId: number;
  readonly epoch: number;
  readonly leaderEndpoint: Endpoint;
}

/** Response to a BeginQuorumEpochRequest. */
export interface BeginQuorumEpochResponse extends RaftResponseBase {
  readonly type: 'beginQuorumEpoch';
}

/** Notifies a voter that the leader has resigned, and lists its preferred successors, most up to date first. */
export interface EndQuorumEpochRequest {
  readonly type: 'endQuorumEpoch';
  readonly clusterId: Uuid;
  readonly voter: ReplicaKey;
  readonly leaderId: number;
  readonly epoch: number;
  readonly preferredCandidates: readonly ReplicaKey[];
}

/** Response to an EndQuorumEpochRequest. */
export interface EndQuorumEpochResponse extends RaftResponseBase {
  readonly type: 'endQuorumEpoch';
}

/** The sender of a Fetch or FetchSnapshot request. */
export interface Fetcher {
  readonly replica: ReplicaKey;
  /** Whether the sender is not authorized to act as a voter. The receiver sets this; it is never on the wire. */
  readonly isObserverOnly?: boolean;
}

/** Fetches records from the leader. A voter's fetch offset also acknowledges that all earlier records are flushed. */
export interface FetchRequest extends Fetcher {
  readonly type: 'fetch';
  readonly clusterId: Uuid;
  /** The current epoch of the fetching replica (currentLeaderEpoch). */
  readonly epoch: number;
  readonly fetchOffset: Offset;
  /** Epoch of the record before `fetchOffset`, 0 when the log is empty. */
  readonly lastFetchedEpoch: number;
  /** How long the leader may delay the response while it has no new records. */
  readonly maxWaitMs: number;
  /** The high watermark the fetching replica knows; absent when it knows none. */
  readonly highWatermark?: Offset;
  /**
   * The highest `readRound` that the fetching replica has received from the leader of `epoch`, if any (read-index.ts).
   */
  readonly readRound?: number;
  /** Milena version that the fetching replica runs; only reported by DescribeQuorum, never acted on. */
  readonly softwareVersion?: string;
  /** The endpoint of a controller that is not a voter. DescribeQuorum reports it, for use in an AddVoter request. */
  readonly endpoint?: Endpoint;
  /**
   * Set on a heartbeat (stalled-disks.ts): the end of the sender's log, which is not flushed yet. A heartbeat has the
   * `fetchOffset` 0, acknowledges nothing and gets no records.
   */
  readonly unflushedEnd?: OffsetAndEpoch;
}

/**
 * The point where the follower's log diverges: the leader's largest epoch at or below `lastFetchedEpoch`, and that
 * epoch's end offset in the leader's log.
 */
export interface DivergingEpoch {
  readonly epoch: number;
  readonly endOffset: Offset;
}

/** Response to a FetchRequest. */
export interface FetchResponse extends RaftResponseBase {
  readonly type: 'fetch';
  /** The leader's high watermark. Absent until the leader has committed a record of its own epoch. */
  readonly highWatermark?: Offset;
  readonly logStartOffset: Offset;
  readonly divergingEpoch?: DivergingEpoch;
  /** The snapshot to download first, if the leader's log no longer has the records that the fetching replica needs. */
  readonly snapshotId?: OffsetAndEpoch;
  /** Sequence number of the latest ReadIndex request in this epoch, if any. The next Fetch request echoes it. */
  readonly readRound?: number;
  /** Id of the responding replica's log, if it knows it. The driver sets and checks it; the state machine does not. */
  readonly logId?: number;
  /** Zero or more complete record batches. */
  readonly records: Uint8Array;
}

/** Fetches a chunk of a snapshot from the leader (KIP-630). Counts for check-quorum, but acknowledges no records. */
export interface FetchSnapshotRequest extends Fetcher {
  readonly type: 'fetchSnapshot';
  readonly clusterId: Uuid;
  /** The current epoch of the fetching replica. */
  readonly epoch: number;
  readonly snapshotId: OffsetAndEpoch;
  /** Byte position in the snapshot to read from: the number of bytes received so far. */
  readonly position: number;
  readonly maxBytes: number;
}

/**
 * Response to a FetchSnapshotRequest. SNAPSHOT_NOT_FOUND means that the leader has deleted the snapshot; the next Fetch
 * returns the id of a newer one.
 */
export interface FetchSnapshotResponse extends RaftResponseBase {
  readonly type: 'fetchSnapshot';
  /** The snapshot id from the request. */
  readonly snapshotId: OffsetAndEpoch;
  /** Total size of the snapshot in bytes; 0 on error. */
  readonly size: number;
  /** The byte position from the request. */
  readonly position: number;
  /** The snapshot chunk. It may begin and end inside a record batch. */
  readonly bytes: Uint8Array;
}

/** Requests the replication progress of all voters and observers from the leader. */
export interface DescribeQuorumRequest {
  readonly type: 'describeQuorum';
  /** Cluster id, validated if present. Admin clients omit it, as in Kafka's request. */
  readonly clusterId?: Uuid;
}

/** The replication progress of one replica, as tracked by the leader. */
export interface ReplicaProgress {
  readonly replica: ReplicaKey;
  /** The replica's endpoint for Raft RPCs; absent for an observer that is not a controller. */
  readonly endpoint?: Endpoint;
  /** The replica's log end offset, or NO_OFFSET if it has not fetched in this epoch. */
  readonly logEndOffset: Offset;
  /** Time of the replica's last fetch, or NO_TIMESTAMP if it has not fetched in this epoch. */
  readonly lastFetchTimestamp: TimestampMs;
  /** When the replica was last caught up with the leader's log end, or NO_TIMESTAMP if never in this epoch. */
  readonly lastCaughtUpTimestamp: TimestampMs;
  /** Milena version that the replica sent with its last fetch in this epoch; absent when it sent none. */
  readonly softwareVersion?: string;
  /** Set while the leader rejects the replica's fetches, because its log has records that a quorum recovery left out. */
  readonly isAheadOfRecovery?: true;
}

/** Response to a DescribeQuorumRequest. The lists are empty unless the responding replica is the leader. */
export interface DescribeQuorumResponse extends RaftResponseBase {
  readonly type: 'describeQuorum';
  /** Cluster id of the responding replica, also set on error. */
  readonly clusterId: string;
  readonly highWatermark?: Offset;
  readonly voters: readonly ReplicaProgress[];
  readonly observers: readonly ReplicaProgress[];
}

/**
 * Requests the offset up to which a reader must replay the log to see everything committed before this request (a
 * linearizable read).
 */
export interface ReadIndexRequest {
  readonly type: 'readIndex';
  /** Cluster id, validated if present. */
  readonly clusterId?: Uuid;
  /** How long the leader may take to confirm that it is still the leader. */
  readonly timeoutMs: number;
}

/** Response to a ReadIndexRequest. */
export interface ReadIndexResponse extends RaftResponseBase {
  readonly type: 'readIndex';
  /**
   * Exclusive end offset of committed records, covering all that were committed before the request. Absent on error.
   */
  readonly readIndex?: Offset;
}

/** The range of kraft.version levels that a replica supports. Dynamic voters require level 1. */
export interface KraftVersions {
  readonly min: number;
  readonly max: number;
}

/**
 * Requests a node's replica key and supported kraft.version range. The leader sends it to verify an endpoint before
 * writing that endpoint to the voter set.
 */
export interface DescribeReplicaRequest {
  readonly type: 'describeReplica';
  readonly clusterId: Uuid;
  /** The replica that the leader expects at this endpoint. */
  readonly replica: ReplicaKey;
}

/** Response to a DescribeReplicaRequest. */
export interface DescribeReplicaResponse extends RaftResponseBase {
  readonly type: 'describeReplica';
  /** The key of the responding replica, also set on error. */
  readonly replica: ReplicaKey;
  readonly kraftVersions: KraftVersions;
}

/**
 * Requests that the leader add a voter (KIP-853). The leader probes the new voter's endpoint, waits until it has caught
 * up, and appends the new voter set, all within `timeoutMs`.
 */
export interface AddVoterRequest {
  readonly type: 'addVoter';
  /** Cluster id, validated if present. */
  readonly clusterId?: Uuid;
  /** The voter to add. The directory id is required. */
  readonly voter: ReplicaKey;
  readonly endpoint: Endpoint;
  /** How long the leader may take, the commit included. */
  readonly timeoutMs: number;
  /**
   * Whether to respond only after the commit. If false, the leader responds once the new voter set is appended: a
   * replica that adds itself must keep fetching for the change to commit.
   */
  readonly ackWhenCommitted: boolean;
  /** The high watermark that the sender knew. The request fails if the voter set has changed since. */
  readonly knownHighWatermark?: number;
}

/** Requests that the leader remove a voter, which may be the leader itself (KIP-853). */
export interface RemoveVoterRequest {
  readonly type: 'removeVoter';
  /** Cluster id, validated if present. */
  readonly clusterId?: Uuid;
  /** The voter to remove. The directory id is required. */
  readonly voter: ReplicaKey;
  /** Set by a controller that wants to take the voter's place: fails with DUPLICATE_VOTER while the voter is running. */
  readonly onlyIfInactive?: true;
  /** The high watermark that the sender knew. The request fails if the voter set has changed since. */
  readonly knownHighWatermark?: number;
}

/**
 * Sent by a voter whose endpoint or supported kraft.version range differs from its entry in the voter set (KIP-853).
 */
export interface UpdateVoterRequest {
  readonly type: 'updateVoter';
  /** Cluster id, validated if present. */
  readonly clusterId?: Uuid;
  /** The current epoch of the voter (currentLeaderEpoch). */
  readonly epoch: number;
  /** The voter to update. The directory id is required. */
  readonly voter: ReplicaKey;
  readonly endpoint: Endpoint;
  readonly kraftVersions: KraftVersions;
}

/** Fields common to the AddVoter, RemoveVoter and UpdateVoter responses. */
export interface VoterChangeOutcome extends RaftResponseBase {
  /** Human-readable reason for the error. */
  readonly message?: string;
}

/** Response to an AddVoterRequest. */
export interface AddVoterResponse extends VoterChangeOutcome {
  readonly type: 'addVoter';
}

/** Response to a RemoveVoterRequest. Success means that the removal is committed. */
export interface RemoveVoterResponse extends VoterChangeOutcome {
  readonly type: 'removeVoter';
}

/** Response to an UpdateVoterRequest. Success means that the update is committed. */
export interface UpdateVoterResponse extends VoterChangeOutcome {
  readonly type: 'updateVoter';
}

export type VoterChangeRequest = AddVoterRequest | RemoveVoterRequest | UpdateVoterRequest;

/** The response to a request to change the voter set. */
export type VoterChangeResponse = AddVoterResponse | RemoveVoterResponse | UpdateVoterResponse;

/** Any request of the Raft protocol. */
export type RaftRequest =
  | VoteRequest
  | BeginQuorumEpochRequest
  | EndQuorumEpochRequest
  | FetchRequest
  | FetchSnapshotRequest
  | DescribeQuorumRequest
  | ReadIndexRequest
  | DescribeReplicaRequest
  | VoterChangeRequest;

/** Any response of the Raft protocol. */
export type RaftResponse =
  | VoteResponse
  | BeginQuorumEpochResponse
  | EndQuorumEpochResponse
  | FetchResponse
  | FetchSnapshotResponse
  | DescribeQuorumResponse
  | ReadIndexResponse
  | DescribeReplicaResponse
  | VoterChangeResponse;

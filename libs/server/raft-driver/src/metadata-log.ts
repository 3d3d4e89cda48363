import type { LeaderInfo, QuorumView } from '@milena/controller-client';
import type { Offset, OffsetAndEpoch, Result, TimestampMs, Uuid } from '@milena/model';
import type { CallOrigin, ChannelFailure, TraceContext } from '@milena/platform';
import type { KraftUpgrade } from '@milena/raft';

/** What identifies this node's replica of the metadata log. */
export interface ReplicaIdentity {
  /** The id that all copies of the log share, and that a newly formatted quorum does not; undefined while unknown. */
  readonly logId: number | undefined;
  /** Whether the voter set has this node's id with another directory id. */
  readonly isNodeIdTaken: boolean;
}

/** The identity of a replica that has not started or belongs to no quorum. */
export const UNKNOWN_IDENTITY: ReplicaIdentity = { logId: undefined, isNodeIdTaken: false };

/** A committed batch of metadata records. Its records are applied atomically. */
export interface CommittedBatch {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  /** Leader epoch in which the batch was written. */
  readonly epoch: number;
  /** When the leader appended the batch. */
  readonly timestamp: TimestampMs;
  /** Record values in offset order; never empty. The buffers stay valid after the callback returns. */
  readonly records: readonly Buffer[];
  /** The span that caused the batch, as stored in the log. Its trace may have ended long ago; spans use `trace`. */
  readonly traceparent?: string;
  /** The span by which the batch reached this node while its trace was open. Absent if it is replayed from disk. */
  readonly trace?: TraceContext;
  /** The id of the RPC that caused the batch, if it had one. */
  readonly callId?: string;
}

/** A snapshot of all metadata at one offset. It replaces the log before that offset. */
export interface MetadataSnapshot {
  /** The snapshot's end offset (exclusive) and the leader epoch of its last record. */
  readonly id: OffsetAndEpoch;
  /** When the snapshot's last record was appended to the log. */
  readonly timestamp: TimestampMs;
  /**
   * Reads the record values lazily from disk, batch by batch. Valid only during `onSnapshot`; each batch is valid until
   * the next one is read. One batch is read ahead of each step, so a step that takes several may block on the disk.
   * Throws UnusableSnapshot if the file is corrupt.
   */
  batches(): Iterable<{ readonly records: readonly Buffer[] }>;
}

/** A committed leader change from the metadata log. It is identical on every node. */
export interface CommittedLeaderChange {
  readonly leaderId: number;
  readonly epoch: number;
  /** Last offset of the control batch with the LeaderChange record. */
  readonly offset: Offset;
  /** When the new leader appended the LeaderChange record. */
  readonly timestamp: TimestampMs;
}

/**
 * Receives the committed content of the metadata log (Kafka's RaftClient.Listener). Callbacks run one at a time and
 * never inside a call to the log. An exception is fatal to the node, because a listener that missed a batch no longer
 * matches the log.
 */
export interface MetadataLogListener {
  /**
   * Delivers a snapshot, which replaces all state delivered so far; the batches after it follow. Called first if the
   * log does not start at offset 0, and again if this node fell so far behind that it fetched a snapshot. To load it
   * incrementally, return an iterable, such as a generator that yields after each batch. Other work then runs between
   * the steps, and the listener gets no other callback until the last step. The iteration ends early if the node stops.
   */
  onSnapshot(snapshot: MetadataSnapshot): Iterable<void> | void;
  /**
   * Delivers each committed data batch once, in offset order, from offset 0 or a snapshot on. Control batches are
   * skipped. If the batch is much work, return the remaining steps, as for a snapshot.
   */
  onCommitted(batch: CommittedBatch): Iterable<void> | void;
  /**
   * Reports a committed leader change, in log order among the batches, for listeners that show the leader history.
   * After a snapshot it reports the leader of the snapshot's epoch, unless a later epoch has begun, whose leader change
   * follows in the log.
   */
  onCommittedLeaderChange(change: CommittedLeaderChange): void;
  /**
   * Reports that everything before `end` was delivered, including control batches, which may cause no other callback.
   * Called after the batches, usually once for several of them.
   */
  onDelivered(end: Offset): void;
  /**
   * A listener that supplies this callback does not wait for a leader after a restart: it receives the records that this node's
   * disk marks as committed, and then this call, once. There is no call if the disk has no such records.
   */
  readonly onLocalReplayDone: (() => void) | undefined;
  /**
   * If true, the listener gets committed batches from other voters while this node's disk is stalled. It can then be
   * ahead of the local log and of `highWatermark`, so it must not act on `onLeader`.
   */
  readonly readsAhead?: boolean;
  /**
   * Reports that this node is the leader of `epoch`, the epoch's first record is committed, and everything before its
   * offset, `startOffset`, has been delivered (KAFKA-15345). From now on `append` may be called with this epoch. Work
   * that the previous leader left unfinished is traced under `trace`.
   */
  onLeader(epoch: number, startOffset: Offset, trace?: TraceContext): void;
  onLeaderChange(leader: LeaderInfo): void;
  /**
   * Reports whether an election is in progress for this voter: it is a candidate or awaits the result, it resigned and
   * knows no successor, or it leads an epoch whose first record is not committed yet. True is always followed by false,
   * after the `onLeader` or `onLeaderChange` that ends the election.
   */
  onElection(isOpen: boolean): void;
  /**
   * Reports the loss of leadership after an `onLeader` of the same epoch. Appended but undelivered records may never
   * commit.
   */
  onResigned(epoch: number): void;
  /** Reports that a replica's Fetch stream to this node broke. The reason `reset` suggests that its process died. */
  onReplicaLost(replicaId: number, failure: ChannelFailure): void;
}

/** The replication progress of one replica of the metadata log, as last seen by the leader. */
export interface ReplicaProgress {
  readonly id: number;
  readonly directoryId?: Uuid;
  /** Undefined before the replica's first fetch. */
  readonly logEndOffset: Offset | undefined;
  readonly lastFetchTimestamp: TimestampMs | undefined;
  /** When the replica was last caught up to the leader's log end offset. */
  readonly lastCaughtUpTimestamp: TimestampMs | undefined;
}

/** The quorum as one of its nodes sees it (KIP-642). */
export interface QuorumDescription {
  readonly leaderId: number | undefined;
  readonly leaderEpoch: number;
  readonly highWatermark: Offset | undefined;
  readonly voters: readonly ReplicaProgress[];
  readonly observers: readonly ReplicaProgress[];
}

/** The metadata log as a controller or broker uses it. */
export interface MetadataLog extends QuorumView {
  readonly nodeId: number;
  identity(): ReplicaIdentity;
  logEndOffset(): Offset;
  /**
   * Appends record values as one atomic batch and returns its offsets. The batch is known to be committed only when it
   * is delivered. Fails with NOT_CONTROLLER if this node is not the leader of `epoch`, or with MESSAGE_TOO_LARGE if the
   * batch exceeds the log's limit.
   */
  append(
    epoch: number,
    records: readonly Uint8Array[],
    origin?: CallOrigin,
  ): Result<{ readonly baseOffset: Offset; readonly lastOffset: Offset }>;
  /**
   * Writes a snapshot of the state delivered before `id.offset`, so that retention can later delete that part of the
   * log. `records` is consumed lazily, a few milliseconds at a time, so it must come from an immutable value. A failure
   * leaves no file behind:
   * - INVALID_REQUEST: `id` is not a batch boundary at or below the high watermark, or not newer than the latest
   * snapshot.
   * - OPERATION_NOT_ATTEMPTED: another snapshot is being written, the node stops, or the leader's snapshot superseded
   * it.
   * - KAFKA_STORAGE_ERROR: the disk is full or has failed.
   */
  createSnapshot(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>>;
  /**
   * Registers `listener`. It receives the log from the latest snapshot (or offset 0) on, and the leader if one is
   * known.
   */
  subscribe(listener: MetadataLogListener): void;
  /** The finalized kraft.version: 1 if the voter set is in this node's log, 0 if it is static or unknown. */
  kraftVersion(): number;
  /**
   * Upgrades kraft.version in `epoch`, or only validates the upgrade if `validateOnly` is set. The new version takes
   * effect when it is appended, and commits before any later record. Fails like `upgradeKraftVersion` of the raft lib.
   */
  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void>;
  /**
   * Confirms that no later epoch than `epoch` had a leader when this call began. It takes a round trip to a majority of
   * the voters, as a ReadIndex request does, and waits for no disk. Fails with NOT_CONTROLLER if this node does not lead
   * `epoch`, with REQUEST_TIMED_OUT, or with THROTTLING_QUOTA_EXCEEDED if too many confirmations are pending.
   */
  confirmLeadership(epoch: number): Promise<Result<void>>;
  /** Resigns the leadership of `epoch`. Does nothing if this node is not its leader. */
  resign(epoch: number): void;
  /** Describes the quorum as this node sees it. Only the leader reports replicas and their progress. */
  describe(): QuorumDescription;
}

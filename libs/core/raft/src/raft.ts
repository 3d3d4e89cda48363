import type { Offset, OffsetAndEpoch, Result } from '@milena/model';
import type { ChannelFailureReason } from '@milena/platform';
import type { KraftUpgrade } from './voters/kraft-upgrade';
import type { DescribeQuorumResponse, RaftRequest, RaftResponse } from './messages';
import type { Leadership, LogFlush, RaftEffects } from './raft-effects';
import type { VoterSet } from './voters/voter-set';

/** The offsets of an appended batch. The batch is committed when the high watermark passes `lastOffset`. */
export interface Appended {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
}

/** A voter set that is stored in the log or a snapshot, with its kraft.version. */
export interface WrittenVoterSet {
  readonly kraftVersion: number;
  readonly voters: VoterSet;
}

/**
 * The KRaft state machine of one replica of the metadata log (KIP-595, KIP-853, KIP-996). It is synchronous and has no
 * I/O of its own: the driver calls the input methods, then carries out what `takeEffects` returns. Each input reads the
 * monotonic clock.
 */
export interface Raft {
  /** Restores the replica's state. Must be called exactly once, before any other input. */
  start(): void;
  /** Runs the timeouts that are due. Call it at `nextTickMs`; calling it earlier is harmless. */
  tick(): void;
  /** Handles a request from a peer. The driver chooses `requestId`, which is returned with the response. */
  request(requestId: number, request: RaftRequest): void;
  /** Cancels a pending inbound request whose stream has closed. */
  requestCancelled(requestId: number): void;
  /** Handles the response to an outbound request. */
  response(correlationId: number, response: RaftResponse): void;
  /**
   * Handles an outbound request that failed. With `reset` or `refused` from the leader, the leader is suspected dead.
   */
  requestFailed(correlationId: number, reason: ChannelFailureReason): void;
  /** Reports that a connection to the node was reset or refused while no request was in flight (decision 11). */
  peerSuspected(nodeId: number): void;
  /**
   * Appends one batch if this replica is the leader of `epoch`. `encode` returns the final bytes of the batch for the
   * given base offset. Fails without writing anything with NOT_CONTROLLER, or with THROTTLING_QUOTA_EXCEEDED while too
   * many records are uncommitted.
   */
  append(epoch: number, encode: (baseOffset: Offset) => Uint8Array): Result<Appended>;
  /** Reports that the `persist` effect completed in `tookMs`. A slow disk lengthens the backoff between elections. */
  stateStored(tookMs: number): void;
  /** Reports that a requested flush has completed. */
  flushed(flush: LogFlush): void;
  /**
   * Reports that `installSnapshot` completed: the snapshot and the empty log that starts at its end are both durable.
   */
  snapshotInstalled(id: OffsetAndEpoch): void;
  /**
   * Reports that the snapshot of `installSnapshot` was corrupt and has been discarded. The replica fetches it again.
   */
  snapshotRejected(id: OffsetAndEpoch): void;
  /** Upgrades kraft.version, which turns static voters into dynamic ones. Later appends commit after the upgrade. */
  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void>;
  /** Resigns in favour of the most up-to-date voter. Does nothing unless this replica is the leader of `epoch`. */
  resign(epoch: number): void;
  /**
   * Begins a graceful shutdown. A leader resigns and keeps serving requests until the `stopped` effect, which comes
   * after `timeoutMs` at the latest.
   */
  shutdown(timeoutMs: number): void;
  /** Returns and clears the effects accumulated since the last call. */
  takeEffects(): RaftEffects;
  readonly leadership: Leadership;
  /** The high watermark: all records before it are committed. Undefined while unknown. */
  readonly highWatermark: Offset | undefined;
  /** The latest voter set, committed or not. */
  readonly voters: VoterSet;
  /**
   * Returns the voter set and kraft.version for a snapshot that ends at `end`: the last set written before that offset,
   * or undefined if there is none. Valid from the latest snapshot that this replica started with or installed.
   */
  votersAt(end: Offset): WrittenVoterSet | undefined;
  /** The kraft.version: 1 if the log has a voter set, committed or not; 0 if the voters are static or not yet known. */
  readonly kraftVersion: number;
  /** Describes the quorum as DescribeQuorum does. The replica lists are empty unless this replica is the leader. */
  describe(): DescribeQuorumResponse;
}

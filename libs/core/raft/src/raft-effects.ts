import type { Endpoint, Offset, OffsetAndEpoch } from '@milena/model';
import type { RaftRequest, RaftResponse } from './messages';
import type { QuorumState } from './quorum-state';

/** Name of a role; the legal transitions are in quorum.ts. */
export type RoleName = 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned';

/** A request for the driver to send. The driver must call exactly one of `response` and `requestFailed` for it. */
export interface OutgoingRequest {
  /** NO_NODE when only the address is known (a bootstrap server). */
  readonly nodeId: number;
  readonly endpoint: Endpoint;
  readonly correlationId: number;
  readonly request: RaftRequest;
  readonly timeoutMs: number;
}

/** The response to an inbound request. Each request gets exactly one; a Fetch response may be delayed. */
export interface OutgoingResponse {
  readonly requestId: number;
  readonly response: RaftResponse;
}

/** A request to flush the log. The driver passes it unchanged to `flushed` when the flush is complete. */
export interface LogFlush {
  /** Exclusive end offset of the records to flush. */
  readonly endOffset: Offset;
  /** Number of truncations so far, so that a flush that started before a truncation is ignored after it. */
  readonly generation: number;
}

/** This replica's role, its epoch, and the leader that it knows. */
export interface Leadership {
  readonly role: RoleName;
  readonly epoch: number;
  readonly leaderId: number | undefined;
  readonly leaderEndpoint: Endpoint | undefined;
  /**
   * Offset of the leader change record; set only on the leader. The controller may become active once it has replayed
   * all earlier records, which is possible when the high watermark has passed this offset.
   */
  readonly epochStartOffset: Offset | undefined;
}

/**
 * The effects that the driver must carry out, accumulated since the last `takeEffects`. This is the only statement of
 * the ordering contract:
 *
 * 1. `persist` is made durable first. No other effect, of this set or a later one, is carried out before that. The driver
 * may report the end of a leadership earlier, because that reveals nothing of the new state.
 * 2. Then `requests`, `responses`, `leadership` and `highWatermark` are carried out, earlier sets first.
 * 3. `flush` may start at any time and runs concurrently. The driver delays no request or response for it: the state
 * machine itself holds back what depends on it (a voter's next fetch, the leader's own contribution to the high
 * watermark) until `flushed`. Flushes may be merged: one that starts after several were requested completes the last of
 * them.
 * 4. Inputs may continue during a flush, and during `persist` as long as rule 1 holds.
 * 5. `installSnapshot` also runs concurrently; flushes that started earlier do not count for the resulting log. The
 * received file is synced and renamed to its final name, then the log is emptied to start at the snapshot's end offset.
 * When that is durable too, the driver calls `snapshotInstalled`. The replica does not fetch until then. A crash in
 * between leaves a log that does not continue its latest snapshot (`continuesSnapshot`); the next startup empties that
 * log before Raft starts.
 *
 * A failed write or flush is fatal to the process and is never retried.
 */
export interface RaftEffects {
  readonly persist: QuorumState | undefined;
  readonly flush: LogFlush | undefined;
  readonly requests: readonly OutgoingRequest[];
  readonly responses: readonly OutgoingResponse[];
  /** The new high watermark, if it advanced. Never decreases while the process runs. */
  readonly highWatermark: Offset | undefined;
  /**
   * A fully downloaded snapshot to install (rule 5). The driver then calls `snapshotInstalled` or `snapshotRejected`.
   */
  readonly installSnapshot: OffsetAndEpoch | undefined;
  /** Set when role, epoch, leader or its endpoint changed. */
  readonly leadership: Leadership | undefined;
  /** Set once, when a requested shutdown may complete. The driver carries out these effects and then stops. */
  readonly stopped: boolean;
  /** Monotonic time by which `tick` must be called unless another input arrives first; undefined if no timer is set. */
  readonly nextTickMs: number | undefined;
}

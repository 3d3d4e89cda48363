import { invariant, type Offset, type OffsetAndEpoch, type Result } from '@milena/model';
import type { ChannelFailureReason } from '@milena/platform';
import { describeQuorum } from './describe-quorum';
import { handleRequestFailure, handleRequest, handleResponse } from './dispatch';
import { failDelayedFetches, maybeAdvanceHighWatermark } from './replication/fetch-requests';
import { suspectDead } from './replication/following';
import { appendAsLeader, resign, type Appended } from './replication/leadership';
import { upgradeKraftVersion, type KraftUpgrade } from './voters/kraft-upgrade';
import { DYNAMIC_VOTERS } from './voters/kraft-versions';
import type { DescribeQuorumResponse, RaftRequest, RaftResponse } from './messages';
import { pollRole } from './poll-role';
import { RaftContext } from './raft-context';
import type { Leadership, LogFlush, RaftEffects } from './raft-effects';
import type { RaftOptions } from './raft-options';
import { mayStop } from './elections/resigning';
import { failPendingReads } from './replication/read-index';
import { restoreVoters } from './voters/restore-voters';
import { dropSnapshotOfFormerLeader } from './snapshots/snapshot-fetching';
import { snapshotInstalled, snapshotRejected } from './snapshots/snapshot-install';
import { postponeTimeoutsAfterStall } from './stalls';
import { abortVoterChange } from './voters/voter-changes';
import type { VoterSet } from './voters/voter-set';

/** A voter set that is stored in the log or a snapshot, with its kraft.version. */
export interface WrittenVoterSet {
  readonly kraftVersion: number;
  readonly voters: VoterSet;
}

/**
 * Creates the Raft state machine of one replica of the metadata log (KIP-595).
 *
 * A voter that has lost its leader first sends a pre-vote, then a Vote request in a new epoch. The winner announces
 * itself with BeginQuorumEpoch. Replicas pull records with Fetch, and the fetch offset acknowledges all earlier
 * records. So only fetches advance the high watermark, and a leader that receives none resigns. A replica that needs
 * records from before the leader's log start offset first downloads a snapshot with FetchSnapshot (KIP-630). A
 * resigning leader sends EndQuorumEpoch. There is no AppendEntries: the leader never pushes records.
 */
export function createRaft(options: RaftOptions): Raft {
  return new Raft(options);
}

/**
 * The KRaft state machine of one replica of the metadata log (KIP-595, KIP-853, KIP-996). It is synchronous and has no
 * I/O of its own: the driver calls the input methods, then carries out what `takeEffects` returns. Each input reads the
 * monotonic clock.
 */
export class Raft {
  private readonly context: RaftContext;
  private isStarted = false;
  private isStopped = false;
  private nextTickMs = Infinity;

  constructor(private readonly options: RaftOptions) {
    this.context = new RaftContext(options, (context, before) => {
      dropSnapshotOfFormerLeader(context);
      if (before.name !== 'leader') return;
      failDelayedFetches(context, before);
      failPendingReads(context, before);
      abortVoterChange(context, before);
    });
  }

  /** Restores the replica's state. Must be called exactly once, before any other input. */
  start(): void {
    invariant(!this.isStarted, 'start() must be called only once');
    this.isStarted = true;
    this.input((context) => {
      restoreVoters(context);
      context.quorum.restore(this.options.restored, context.log.lastEpoch(), context.nowMs);
      if (context.log.endOffset() > context.log.startOffset()) context.scheduleFlush();
    });
  }

  /** Runs the timeouts that are due. Call it at `nextTickMs`; calling it earlier is harmless. */
  tick(): void {
    this.input(() => undefined);
  }

  /** Handles a request from a peer. The driver chooses `requestId`, which is returned with the response. */
  request(requestId: number, request: RaftRequest): void {
    this.input((context) => {
      handleRequest(context, requestId, request);
    });
  }

  /** Cancels a pending inbound request whose stream has closed. */
  requestCancelled(requestId: number): void {
    const { role } = this.context.quorum;
    if (role.name !== 'leader') return;
    role.parked.delete(requestId);
    role.reads.delete(requestId);
  }

  /** Handles the response to an outbound request. */
  response(correlationId: number, response: RaftResponse): void {
    this.input((context) => {
      handleResponse(context, correlationId, response);
    });
  }

  /**
   * Handles an outbound request that failed. With `reset` or `refused` from the leader, the leader is suspected dead.
   */
  requestFailed(correlationId: number, reason: ChannelFailureReason): void {
    this.input((context) => {
      handleRequestFailure(context, correlationId, reason);
    });
  }

  /** Reports that a connection to the node was reset or refused while no request was in flight (decision 11). */
  peerSuspected(nodeId: number): void {
    this.input((context) => {
      suspectDead(context, nodeId);
    });
  }

  /**
   * Appends one batch if this replica is the leader of `epoch`. `encode` returns the final bytes of the batch for the
   * given base offset. Fails without writing anything with NOT_CONTROLLER, or with THROTTLING_QUOTA_EXCEEDED while too
   * many records are uncommitted.
   */
  append(epoch: number, encode: (baseOffset: Offset) => Uint8Array): Result<Appended> {
    return this.input((context) => appendAsLeader(context, epoch, encode));
  }

  /** Upgrades kraft.version, which turns static voters into dynamic ones. Later appends commit after the upgrade. */
  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void> {
    return this.input((context) => upgradeKraftVersion(context, upgrade));
  }

  /** Reports that the `persist` effect completed in `tookMs`. A slow disk lengthens the backoff between elections. */
  stateStored(tookMs: number): void {
    this.context.timing.stored(tookMs);
  }

  /** Reports that a requested flush has completed. */
  flushed(flush: LogFlush): void {
    this.input((context) => {
      context.durable.flushed(flush);
      const { role } = context.quorum;
      if (role.name === 'leader') maybeAdvanceHighWatermark(context, role);
    });
  }

  /**
   * Reports that `installSnapshot` completed: the snapshot and the empty log that starts at its end are both durable.
   */
  snapshotInstalled(id: OffsetAndEpoch): void {
    this.input((context) => {
      snapshotInstalled(context, id);
    });
  }

  /**
   * Reports that the snapshot of `installSnapshot` was corrupt and has been discarded. The replica fetches it again.
   */
  snapshotRejected(id: OffsetAndEpoch): void {
    this.input((context) => {
      snapshotRejected(context, id);
    });
  }

  /** Resigns in favour of the most up-to-date voter. Does nothing unless this replica is the leader of `epoch`. */
  resign(epoch: number): void {
    this.input((context) => {
      const { role } = context.quorum;
      if (role.name === 'leader' && role.epoch === epoch) resign(context, role);
    });
  }

  /**
   * Begins a graceful shutdown. A leader resigns and keeps serving requests until the `stopped` effect, which comes
   * after `timeoutMs` at the latest.
   */
  shutdown(timeoutMs: number): void {
    this.input((context) => {
      const { role, isOnlyVoter } = context.quorum;
      const isHandingOver = (role.name === 'leader' || role.name === 'resigned') && !isOnlyVoter;
      context.stopping = { deadlineMs: context.nowMs + timeoutMs, isHandingOver };
      if (role.name === 'leader' && isHandingOver) resign(context, role);
    });
  }

  /** Returns and clears the effects accumulated since the last call. */
  takeEffects(): RaftEffects {
    return this.context.effects.take(this.context.leadership, this.nextTickMs);
  }

  get leadership(): Leadership {
    return this.context.leadership;
  }

  /** The high watermark: all records before it are committed. Undefined while unknown. */
  get highWatermark(): Offset | undefined {
    return this.context.highWatermark;
  }

  /** Whether a recovered quorum has rejected this replica's log, which has records that the recovery left out. */
  get isAheadOfRecovery(): boolean {
    return this.context.quorum.isAheadOfRecovery;
  }

  /** How often this replica has resigned because its disk had stalled while those of a majority worked. */
  get stalledDiskResignations(): number {
    return this.context.stalledDiskResignations;
  }

  /** The latest voter set, committed or not. */
  get voters(): VoterSet {
    return this.context.history.latest;
  }

  /**
   * Returns the voter set and kraft.version for a snapshot that ends at `end`: the last set written before that offset,
   * or undefined if there is none. Valid from the latest snapshot that this replica started with or installed.
   */
  votersAt(end: Offset): WrittenVoterSet | undefined {
    const voters = this.context.history.writtenBefore(end);
    return voters === undefined ? undefined : { kraftVersion: DYNAMIC_VOTERS, voters };
  }

  /** The kraft.version: 1 if the log has a voter set, committed or not; 0 if the voters are static or not yet known. */
  get kraftVersion(): number {
    return this.context.history.isWritten ? DYNAMIC_VOTERS : 0;
  }

  /** Describes the quorum as DescribeQuorum does. The replica lists are empty unless this replica is the leader. */
  describe(): DescribeQuorumResponse {
    return describeQuorum(this.context);
  }

  /** Handles one input, then runs the timeouts and sends the requests that have become due. */
  private input<T>(handle: (context: RaftContext) => T): T {
    invariant(this.isStarted, 'start() must be called before any other input');
    const { context } = this;
    postponeTimeoutsAfterStall(context, this.nextTickMs);
    const result = handle(context);
    if (this.isStopped) return result;
    this.nextTickMs = pollRole(context);
    const { stopping } = context;
    if (stopping === undefined) return result;
    this.nextTickMs = Math.min(this.nextTickMs, stopping.deadlineMs);
    if (mayStop(context, stopping)) {
      this.isStopped = true;
      this.nextTickMs = Infinity;
      context.effects.stop();
    }
    return result;
  }
}

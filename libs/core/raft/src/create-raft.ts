import { invariant, type Offset, type OffsetAndEpoch, type Result } from '@milena/model';
import type { ChannelFailureReason } from '@milena/platform';
import { describeQuorum } from './describe-quorum';
import { handleRequestFailure, handleRequest, handleResponse } from './dispatch';
import { failDelayedFetches, maybeAdvanceHighWatermark } from './replication/fetch-requests';
import { suspectDead } from './replication/following';
import { appendAsLeader, resign } from './replication/leadership';
import { upgradeKraftVersion, type KraftUpgrade } from './voters/kraft-upgrade';
import { DYNAMIC_VOTERS } from './voters/kraft-versions';
import type { DescribeQuorumResponse, RaftRequest, RaftResponse } from './messages';
import { pollRole } from './poll-role';
import type { Appended, Raft, WrittenVoterSet } from './raft';
import { RaftContext } from './raft-context';
import type { Leadership, LogFlush, RaftEffects } from './raft-effects';
import type { RaftOptions } from './raft-options';
import { mayStop } from './elections/resigning';
import { failPendingReads } from './replication/read-index';
import { restoreVoters } from './voters/restore-voters';
import { dropSnapshotOfFormerLeader } from './snapshots/snapshot-fetching';
import { snapshotInstalled, snapshotRejected } from './snapshots/snapshot-install';
import { abortVoterChange } from './voters/voter-changes';
import type { VoterSet } from './voters/voter-set';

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
  return new Replica(options);
}

class Replica implements Raft {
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

  start(): void {
    invariant(!this.isStarted, 'start() must be called only once');
    this.isStarted = true;
    this.input((context) => {
      restoreVoters(context);
      context.quorum.restore(this.options.restored, context.log.lastEpoch(), context.nowMs);
      if (context.log.endOffset() > context.log.startOffset()) context.scheduleFlush();
    });
  }

  tick(): void {
    this.input(() => undefined);
  }

  request(requestId: number, request: RaftRequest): void {
    this.input((context) => {
      handleRequest(context, requestId, request);
    });
  }

  requestCancelled(requestId: number): void {
    const { role } = this.context.quorum;
    if (role.name !== 'leader') return;
    role.parked.delete(requestId);
    role.reads.delete(requestId);
  }

  response(correlationId: number, response: RaftResponse): void {
    this.input((context) => {
      handleResponse(context, correlationId, response);
    });
  }

  requestFailed(correlationId: number, reason: ChannelFailureReason): void {
    this.input((context) => {
      handleRequestFailure(context, correlationId, reason);
    });
  }

  peerSuspected(nodeId: number): void {
    this.input((context) => {
      suspectDead(context, nodeId);
    });
  }

  append(epoch: number, encode: (baseOffset: Offset) => Uint8Array): Result<Appended> {
    return this.input((context) => appendAsLeader(context, epoch, encode));
  }

  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void> {
    return this.input((context) => upgradeKraftVersion(context, upgrade));
  }

  stateStored(tookMs: number): void {
    this.context.timing.stored(tookMs);
  }

  flushed(flush: LogFlush): void {
    this.input((context) => {
      context.durable.flushed(flush);
      const { role } = context.quorum;
      if (role.name === 'leader') maybeAdvanceHighWatermark(context, role);
    });
  }

  snapshotInstalled(id: OffsetAndEpoch): void {
    this.input((context) => {
      snapshotInstalled(context, id);
    });
  }

  snapshotRejected(id: OffsetAndEpoch): void {
    this.input((context) => {
      snapshotRejected(context, id);
    });
  }

  resign(epoch: number): void {
    this.input((context) => {
      const { role } = context.quorum;
      if (role.name === 'leader' && role.epoch === epoch) resign(context, role);
    });
  }

  shutdown(timeoutMs: number): void {
    this.input((context) => {
      const { role, isOnlyVoter } = context.quorum;
      const isHandingOver = (role.name === 'leader' || role.name === 'resigned') && !isOnlyVoter;
      context.stopping = { deadlineMs: context.nowMs + timeoutMs, isHandingOver };
      if (role.name === 'leader' && isHandingOver) resign(context, role);
    });
  }

  takeEffects(): RaftEffects {
    return this.context.effects.take(this.context.leadership, this.nextTickMs);
  }

  get leadership(): Leadership {
    return this.context.leadership;
  }

  get highWatermark(): Offset | undefined {
    return this.context.highWatermark;
  }

  get voters(): VoterSet {
    return this.context.history.latest;
  }

  votersAt(end: Offset): WrittenVoterSet | undefined {
    const voters = this.context.history.writtenBefore(end);
    return voters === undefined ? undefined : { kraftVersion: DYNAMIC_VOTERS, voters };
  }

  get kraftVersion(): number {
    return this.context.history.isWritten ? DYNAMIC_VOTERS : 0;
  }

  describe(): DescribeQuorumResponse {
    return describeQuorum(this.context);
  }

  /** Handles one input, then runs the timeouts and sends the requests that have become due. */
  private input<T>(handle: (context: RaftContext) => T): T {
    invariant(this.isStarted, 'start() must be called before any other input');
    const { context } = this;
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

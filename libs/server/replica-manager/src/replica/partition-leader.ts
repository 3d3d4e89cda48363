import type { LogAppend } from '@milena/log-store';
import type { PartitionState } from '@milena/metadata';
import { readOnlyMirrorError } from '@milena/mirror';
import { failure, invariant, maxOffset, success, type ErrorName, type Offset, type Result } from '@milena/model';
import { encodeTransactionMarker, type BatchHeader } from '@milena/record-batch';
import {
  LeaderState,
  MIRROR_COORDINATOR_EPOCH,
  type FollowerFetch,
  type IsrDecision,
  type IsrProposal,
} from '@milena/replication';
import { WRITES_OVERDUE } from '../log-dirs/write-admission';
import { AckQueue } from './ack-queue';
import type { LocalReplica } from './local-replica';

/** The leader role of a partition: appends, the ISR, the high watermark, and the produce requests that wait for it. */
export class PartitionLeader {
  /** Produce requests with acks=all that wait for the high watermark. */
  readonly replicatedAcks = new AckQueue();
  /** Produce requests with acks=1 that wait for `localAckEnd`. */
  readonly localAcks = new AckQueue();
  /** The partition epoch in which this broker has last tried to resign as leader. */
  #resignEpoch: number | undefined;

  constructor(private readonly replica: LocalReplica) {}

  /** Begins to lead in the leader epoch of the given state. */
  begin({ leaderEpoch, partitionEpoch, replicas, addingReplicas, isr }: PartitionState): void {
    const { log, options, settings, highWatermark } = this.replica;
    const state = new LeaderState({
      localId: options.nodeId,
      leaderEpoch,
      partitionEpoch,
      replicas,
      addingReplicas,
      isr,
      epochStartOffset: log.logEndOffset,
      highWatermark,
      minInsyncReplicas: settings.minInsyncReplicas,
      lagTimeMaxMs: options.lagTimeMaxMs,
      isEligible: options.isEligible,
      machineOf: options.machineOf,
      nowMs: this.#now(),
    });
    this.replica.beginLeadership(state);
    this.applySettings();
  }

  /** Applies a metadata change within the current leader epoch. */
  update(partitionState: PartitionState): void {
    const state = this.replica.leaderState;
    if (state?.update(partitionState, this.#now()) === true) this.#isrChanged(state);
  }

  /** Applies the topic's `min.insync.replicas` and `flush.messages`. */
  applySettings(): void {
    const state = this.replica.leaderState;
    if (state === undefined) return;
    state.setMinInsyncReplicas(this.replica.settings.minInsyncReplicas);
    this.replica.acknowledged.appended();
    this.acknowledgedEndMoved();
    this.#isrChanged(state);
  }

  /** Stops leading, and hands over the produce requests that are waiting. */
  end(error: ErrorName): void {
    const { leaderState, events } = this.replica;
    this.replica.endLeadership();
    if (leaderState === undefined) return;
    for (const acks of [this.replicatedAcks.take(), this.localAcks.take()])
      if (acks.size > 0) events.onAcksLeft({ leaderEpoch: leaderState.leaderEpoch, acks, error });
  }

  /** Appends validated batches, as `PartitionLog.appendAsLeader`. The caller must have checked that this broker is the leader. */
  append(batches: Buffer, header?: BatchHeader): Result<LogAppend> {
    const { replica } = this;
    const { log, leader, newProducers, options } = replica;
    if (replica.settings.isReadOnlyMirror) return readOnlyMirrorError(options.topicPartition.topic);
    if (replica.settings.isRestoring) return failure('KAFKA_STORAGE_ERROR', 'The topic is being restored.');
    if (replica.directory.writes.isOverfull) return WRITES_OVERDUE;
    const before = log.logEndOffset;
    const isLeader = replica.leaderState?.leaderEpoch === leader.leaderEpoch;
    invariant(isLeader, 'only the leader of the latest leader epoch may assign offsets', options.topicPartition);
    invariant(
      replica.highWatermark <= before,
      'a leader must not append below its high watermark',
      options.topicPartition,
    );
    const appended = replica.onLog(() => log.appendAsLeader(batches, leader.leaderEpoch, newProducers.firstId, header));
    if (!appended.ok || appended.value.isDuplicate || log.logEndOffset === before) return appended;
    this.#appended(batches.length);
    return appended;
  }

  /**
   * Aborts the transactions that were open when a mirror became writable, if this broker leads it: no coordinator will end
   * them. A later call completes what a full disk or corruption has prevented.
   */
  abortMirroredTransactions(): void {
    const { log, settings, leaderState, options } = this.replica;
    if (leaderState === undefined || log.firstLocalEpoch === undefined || settings.isReadOnlyMirror) return;
    const open = log.mirroredTransactions();
    // A corrupt range may hold the commit marker.
    if (open.length === 0 || log.integrity.hasStaleState || log.integrity.corruptRanges().length > 0) return;
    const timestamp = options.clock.wallMs();
    const marker = { outcome: 'abort', coordinatorEpoch: MIRROR_COORDINATOR_EPOCH, timestamp } as const;
    for (const { producerId, epoch: producerEpoch, currentTxnFirstOffset: firstOffset } of open) {
      if (!this.append(encodeTransactionMarker({ ...marker, producerId, producerEpoch })).ok) return;
      options.logger.info('aborted open transaction of a former mirror', {
        ...options.topicPartition,
        producerId,
        firstOffset,
      });
    }
  }

  /** Appends the batches of a mirror or a restore with their offsets and epochs, as `PartitionLog.appendAsFollower`. */
  appendMirrored(batches: Buffer): Result<LogAppend> {
    const { replica } = this;
    const { log, highWatermark } = replica;
    if (replica.directory.writes.isOverfull) return WRITES_OVERDUE;
    const appended = replica.onLog(() => log.appendAsFollower(batches));
    if (appended.ok) this.#appended(batches.length);
    // An empty log restarts below a batch that contains its log start offset, and may then fail to write that batch.
    const isShort = replica.leaderState !== undefined && log.logEndOffset < highWatermark;
    const restored = isShort ? this.restartAt(highWatermark) : appended;
    return restored.ok ? appended : restored;
  }

  #appended(bytes: number): void {
    const { replica } = this;
    replica.appended(bytes);
    // Otherwise the writer thread reports it.
    if (replica.log.writtenOffset === replica.log.logEndOffset) this.acknowledgedEndMoved();
    replica.events.onAppended(bytes);
  }

  /** Empties the log of a mirror or a restore, and restarts it at `startOffset`, which must not be below its end. */
  restartAt(startOffset: Offset): Result<void> {
    const { replica } = this;
    const { isReadOnlyMirror, isRestoring } = replica.settings;
    const isSkipping = (isReadOnlyMirror || isRestoring) && startOffset >= replica.log.logEndOffset;
    invariant(
      isSkipping,
      'a leader empties its log only to follow the log start of a source',
      replica.options.topicPartition,
    );
    return replica.onLog(() => {
      replica.log.truncateFullyAndStartAt(startOffset);
      replica.leaderState?.logRestarted(startOffset);
      replica.truncated();
      replica.events.onRecordsDeleted();
      replica.highWatermarkAdvanced();
      return success(undefined);
    });
  }

  /** The bytes that this leader has appended above the high watermark. */
  get unreplicatedBytes(): number {
    return this.replica.unreplicatedBytes;
  }

  /** Whether a truncation of the log is not yet durable. */
  get isSyncingTruncation(): boolean {
    return this.replica.acknowledged.isSyncingTruncation;
  }

  /** The offset up to which acks=1 is acknowledged. Fast fencing must not lose acknowledged records (decision 69). */
  get localAckEnd(): Offset {
    const { replica } = this;
    const waitsForIsr =
      replica.options.allowsFastFencing() || this.#isResigning || replica.leaderState?.isResignationPending === true;
    return waitsForIsr ? replica.highWatermark : replica.acknowledged.offset;
  }

  /** Whether the controller may yet accept a request to resign. A new partition epoch invalidates such a request. */
  get #isResigning(): boolean {
    const state = this.#resignEpoch === undefined ? undefined : this.replica.leaderState;
    return state?.hasMinIsr === true && state.partitionEpoch === this.#resignEpoch;
  }

  /**
   * Makes acks=1 wait for the high watermark until the partition epoch changes, and waits until the ISR has the records that
   * were acknowledged before. Resolves to true if another ISR member can now take over without losing any of them.
   */
  async prepareToResign(): Promise<boolean> {
    const { replica } = this;
    this.#resignEpoch = replica.leaderState?.partitionEpoch;
    const end = replica.log.logEndOffset;
    if (this.#isResigning && replica.highWatermark < end) {
      await new Promise((settle) => this.replicatedAcks.add(end, { hasResponse: false, settle }, 0));
    }
    return this.#isResigning && replica.highWatermark >= end;
  }

  /**
   * Proposes another leader, if the followers have the records below `endOffset` and all that were acknowledged with acks=1.
   * Returns whether it did. Unlike `prepareToResign`, it needs no progress of the high watermark, and so none of this disk.
   */
  resign(endOffset: Offset): boolean {
    const { leaderState, acknowledged, events } = this.replica;
    const proposal = leaderState?.proposeResignation(maxOffset(endOffset, acknowledged.offset));
    if (proposal === undefined) return false;
    this.#resignEpoch = proposal.partitionEpoch;
    events.onProposal(proposal);
    return true;
  }

  /** Proposes removing a follower with a stalled disk from the ISR, unless this broker's disk is no better. */
  followerStalled(replicaId: number): void {
    const { leaderState: state, directory, events } = this.replica;
    if (state === undefined) return;
    state.follower(replicaId)?.stalled();
    const proposal = directory.stall.isSlow ? undefined : state.proposeShrinkOfStalled();
    if (proposal !== undefined) events.onProposal(proposal);
    this.#advance(state);
  }

  /**
   * Records a follower's fetch offset. This may advance the high watermark and propose adding the follower to the ISR.
   */
  followerFetched(fetch: Omit<FollowerFetch, 'nowMs'>): void {
    const { leaderState: state, log, events } = this.replica;
    if (state === undefined) return;
    const nowMs = this.#now();
    const follower = state.follower(fetch.replicaId);
    const previousStart = follower?.logStartOffset ?? 0;
    const previousLocalStart = follower?.localLogStartOffset;
    if (!state.followerFetched({ ...fetch, nowMs }, log.logEndOffset)) return;
    const { logStartOffset = 0 } = fetch;
    if (logStartOffset > previousStart || fetch.localLogStartOffset !== previousLocalStart)
      events.onFollowerDeletedRecords();
    // A follower that missed a DeleteRecords request must not become eligible as leader before it has applied it.
    const proposal = logStartOffset < log.logStartOffset ? undefined : state.proposeExpansion(fetch.replicaId);
    if (proposal !== undefined) events.onProposal(proposal);
    this.#advance(state);
  }

  /** Proposes removing lagging followers from the ISR. */
  maybeShrinkIsr(): void {
    const { leaderState, log, events } = this.replica;
    const proposal = leaderState?.proposeShrink(log.logEndOffset, this.#now());
    if (proposal !== undefined) events.onProposal(proposal);
  }

  /** Applies an ISR change that the controller accepted. */
  proposalAccepted(proposal: IsrProposal, decision: IsrDecision): void {
    const state = this.replica.leaderState;
    if (state?.proposalAccepted(proposal, decision) === true) this.#isrChanged(state);
  }

  /** Handles an ISR change that the controller rejected or did not respond to. Returns true if it must be retried. */
  proposalFailed(proposal: IsrProposal, error: ErrorName): boolean {
    const state = this.replica.leaderState;
    if (state === undefined) return false;
    const retry = state.proposalFailed(proposal, error) === 'retry';
    this.#advance(state);
    return retry;
  }

  /** Acknowledges what a write or an fsync has completed. Does nothing unless this broker is the leader. */
  acknowledgedEndMoved(): void {
    const state = this.replica.leaderState;
    if (state === undefined) return;
    // Committed records were already acknowledged, even if the recovery point from before a restart is lower.
    state.localEndMoved(maxOffset(this.replica.acknowledged.offset, state.highWatermark));
    this.localAcks.reached(this.localAckEnd);
    this.#advance(state);
  }

  #isrChanged(state: LeaderState): void {
    if (!state.hasMinIsr) this.replicatedAcks.fail('NOT_ENOUGH_REPLICAS_AFTER_APPEND');
    // The change may have ended an attempt to resign.
    this.localAcks.reached(this.localAckEnd);
    this.#advance(state);
  }

  #advance(state: LeaderState): void {
    const { log, options } = this.replica;
    if (!state.advanceHighWatermark(log.logEndOffset, this.#now())) return;
    const isInLog = state.highWatermark <= log.logEndOffset;
    invariant(isInLog, 'the high watermark must not advance beyond the log end offset', options.topicPartition);
    this.replicatedAcks.reached(state.highWatermark);
    this.localAcks.reached(state.highWatermark);
    this.replica.highWatermarkAdvanced();
  }

  #now(): number {
    return this.replica.options.clock.monotonicMs();
  }
}

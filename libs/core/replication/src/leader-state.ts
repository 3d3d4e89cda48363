import { invariant, meetsMinIsr, minOffset, type MachineLookup, type Offset } from '@milena/model';
import { IsrState, type IsrProposal, type IsrDecision } from './isr-state';
import { ReplicaProgress, type FollowerFetch } from './replica-progress';

/** The initial state of a partition when a broker becomes its leader. */
export interface LeaderOptions {
  readonly localId: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly isr: readonly number[];
  /** Log end offset at the moment of becoming leader. */
  readonly epochStartOffset: Offset;
  /** The replica's high watermark before it became leader. */
  readonly highWatermark: Offset;
  readonly minInsyncReplicas: number;
  readonly lagTimeMaxMs: number;
  /**
   * Whether a broker may join the ISR according to the latest metadata: it is registered with exactly this broker
   * epoch, unfenced, and not in controlled shutdown.
   */
  readonly isEligible: (brokerId: number, brokerEpoch: number) => boolean;
  /** The machines of the brokers according to the latest metadata. */
  readonly machineOf: MachineLookup;
  /** The current monotonic time in milliseconds. */
  readonly nowMs: number;
}

/** A partition change from the metadata log that leaves the leader and the leader epoch unchanged. */
export interface PartitionUpdate extends IsrDecision {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
}

/**
 * The state of a partition on its leader: follower progress, the ISR and the high watermark. It does no I/O: the caller
 * reports appends, fetches and controller decisions, and polls for ISR proposals.
 *
 * The high watermark is the smallest log end offset among the maximal ISR and the caught-up followers that are about to
 * join it. It never decreases. It does not advance while the committed ISR is smaller than min.insync.replicas
 * (KIP-966, KAFKA-15583), so every record that a consumer has seen is on at least that many replicas. Replicas
 * that share a machine count once (`meetsMinIsr`).
 */
export class LeaderState {
  readonly leaderEpoch: number;
  readonly epochStartOffset: Offset;
  readonly #options: LeaderOptions;
  readonly #isr: IsrState;
  #minInsyncReplicas: number;
  #replicas: readonly number[];
  #addingReplicas: readonly number[];
  /** Cached, because every append and every fetch reads it. */
  #hasMinIsr = false;
  #followers = new Map<number, ReplicaProgress>();
  #highWatermark: Offset;
  #localEndOffset: Offset;

  constructor(options: LeaderOptions) {
    const { localId, highWatermark, epochStartOffset, isr, leaderEpoch } = options;
    invariant(isr.includes(localId), 'the leader must be in the ISR', { localId, isr });
    invariant(highWatermark <= epochStartOffset, "the high watermark must not exceed the new leader's log end offset", {
      highWatermark,
      epochStartOffset,
    });
    this.#options = options;
    this.leaderEpoch = leaderEpoch;
    this.epochStartOffset = epochStartOffset;
    this.#isr = new IsrState(leaderEpoch, isr, options.partitionEpoch);
    this.#minInsyncReplicas = options.minInsyncReplicas;
    this.#highWatermark = highWatermark;
    this.#localEndOffset = this.#highWatermark;
    this.#replicas = options.replicas;
    this.#addingReplicas = options.addingReplicas;
    this.#trackFollowers(options.nowMs);
    this.#checkMinIsr();
  }

  get highWatermark(): Offset {
    return this.#highWatermark;
  }

  /** The ISR as the controller committed it. */
  get isr(): readonly number[] {
    return this.#isr.committed;
  }

  /** The maximal ISR, which acks=all waits for: the committed members plus those being added. */
  get maximalIsr(): readonly number[] {
    return this.#isr.maximal;
  }

  get partitionEpoch(): number {
    return this.#isr.partitionEpoch;
  }

  get replicas(): readonly number[] {
    return this.#replicas;
  }

  /** min.insync.replicas, capped at the number of replicas. */
  get effectiveMinIsr(): number {
    return Math.min(this.#minInsyncReplicas, this.#replicas.length);
  }

  /** Whether the committed ISR has enough brokers and machines for min.insync.replicas, as acks=all requires. */
  get hasMinIsr(): boolean {
    return this.#hasMinIsr;
  }

  /** The message of NOT_ENOUGH_REPLICAS, for a partition without `hasMinIsr`. */
  get minIsrMessage(): string {
    const { isr, effectiveMinIsr } = this;
    return isr.length < effectiveMinIsr
      ? `The ISR size of ${isr.length} is below min.insync.replicas (${effectiveMinIsr}).`
      : `The ISR [${isr.join()}] is on fewer machines than min.insync.replicas (${effectiveMinIsr}).`;
  }

  #checkMinIsr(): void {
    this.#hasMinIsr = this.#meetsMinIsr(this.isr, this.effectiveMinIsr);
  }

  #meetsMinIsr(isr: readonly number[], minIsr: number): boolean {
    const state = { isr, replicas: this.#replicas, addingReplicas: this.#addingReplicas };
    return meetsMinIsr(state, minIsr, this.#options.machineOf);
  }

  /** Returns a follower's progress; undefined if the broker is not a follower of this partition. */
  follower(replicaId: number): ReplicaProgress | undefined {
    return this.#followers.get(replicaId);
  }

  /** Returns the log start offsets of the followers whose brokers are alive. */
  followerLogStartOffsets(isAlive: (brokerId: number) => boolean): readonly number[] {
    const followers = [...this.#followers.values()].filter(({ replicaId }) => isAlive(replicaId));
    return followers.map(({ logStartOffset }) => logStartOffset);
  }

  /** Returns the local log start offset of every follower by id, in or out of the ISR; undefined if unreported. */
  followerLocalLogStartOffsets(): Map<number, Offset | undefined> {
    return new Map(Array.from(this.#followers, ([id, { localLogStartOffset }]) => [id, localLogStartOffset]));
  }

  /** Returns the lowest clean offset of all replicas, including those outside the ISR, given the leader's own. */
  minCleanOffset(localCleanOffset: Offset): Offset {
    let lowest = localCleanOffset;
    for (const { cleanOffset } of this.#followers.values()) lowest = minOffset(lowest, cleanOffset);
    return lowest;
  }

  /** Applies a change of the topic's min.insync.replicas. */
  setMinInsyncReplicas(minInsyncReplicas: number): void {
    this.#minInsyncReplicas = minInsyncReplicas;
    this.#checkMinIsr();
  }

  /**
   * Sets the offset up to which the leader's own log counts for the high watermark: its log end offset, or its flushed
   * offset if records must be flushed before they are acknowledged.
   */
  localEndMoved(endOffset: Offset): void {
    invariant(endOffset >= this.#localEndOffset, "the leader's log end offset must not decrease", {
      from: this.#localEndOffset,
      to: endOffset,
    });
    this.#localEndOffset = endOffset;
  }

  /** Moves the high watermark to the offset at which the leader of a mirror has restarted its log, without records. */
  logRestarted(startOffset: Offset): void {
    this.localEndMoved(startOffset);
    this.#highWatermark = startOffset;
  }

  /**
   * Records a follower's fetch. Must not be called for a fetch that got an error or a diverging epoch (KAFKA-13141).
   * Returns false if the fetch is ignored because its replica is unknown or its broker epoch is stale.
   */
  followerFetched(fetch: FollowerFetch, leaderEndOffset: Offset): boolean {
    const { replicaId, brokerEpoch } = fetch;
    const follower = this.#followers.get(replicaId);
    if (follower === undefined) return false;
    // A lower epoch is current if the metadata says so: the follower has changed between ZooKeeper mode and KRaft.
    if (brokerEpoch < follower.brokerEpoch && !this.#options.isEligible(replicaId, brokerEpoch)) return false;
    follower.fetched(fetch, leaderEndOffset);
    return true;
  }

  /** Advances the high watermark as far as possible. Returns whether it moved. */
  advanceHighWatermark(leaderEndOffset: Offset, nowMs: number): boolean {
    if (!this.hasMinIsr) return false;
    let candidate = this.#localEndOffset;
    for (const follower of this.#followers.values()) {
      if (follower.logEndOffset < candidate && this.#counts(follower, leaderEndOffset, nowMs)) {
        candidate = follower.logEndOffset;
      }
    }
    if (candidate <= this.#highWatermark) return false;
    this.#highWatermark = candidate;
    return true;
  }

  /** Whether a replication throttle may delay a follower: it lacks committed records, and no producer waits for it. */
  mayThrottle(replicaId: number, leaderEndOffset: Offset, nowMs: number): boolean {
    const follower = this.#followers.get(replicaId);
    if (follower === undefined || follower.logEndOffset >= this.#highWatermark) return false;
    return !this.#counts(follower, leaderEndOffset, nowMs);
  }

  /** Whether the high watermark waits for this follower: a member of the maximal ISR, or just about to become one. */
  #counts(follower: ReplicaProgress, leaderEndOffset: Offset, nowMs: number): boolean {
    if (this.maximalIsr.includes(follower.replicaId)) return true;
    if (follower.isStalled) return false;
    const { isEligible, lagTimeMaxMs } = this.#options;
    return (
      follower.isCaughtUp(leaderEndOffset, nowMs, lagTimeMaxMs) && isEligible(follower.replicaId, follower.brokerEpoch)
    );
  }

  /**
   * Proposes adding `replicaId` to the ISR. Returns undefined if the replica does not qualify or a proposal is pending.
   */
  proposeExpansion(replicaId: number): IsrProposal | undefined {
    const follower = this.#followers.get(replicaId);
    if (follower === undefined || this.#isr.pending !== undefined || this.maximalIsr.includes(replicaId))
      return undefined;
    const { logEndOffset, brokerEpoch } = follower;
    // Also require the epoch's start offset: until then the high watermark may be below what earlier leaders
    // acknowledged.
    if (logEndOffset < this.#highWatermark || logEndOffset < this.epochStartOffset) return undefined;
    if (!this.#options.isEligible(replicaId, brokerEpoch)) return undefined;
    return this.#isr.propose('expand', this.#members([...this.isr, replicaId]));
  }

  /**
   * Proposes removing the followers that have lagged for longer than `lagTimeMaxMs`. Returns undefined if there are
   * none or a proposal is pending.
   */
  proposeShrink(leaderEndOffset: Offset, nowMs: number): IsrProposal | undefined {
    if (this.#isr.pending !== undefined) return undefined;
    const { localId, lagTimeMaxMs } = this.#options;
    const retained = this.isr.filter(
      (id) => id === localId || this.#followers.get(id)?.isCaughtUp(leaderEndOffset, nowMs, lagTimeMaxMs) === true,
    );
    return retained.length === this.isr.length ? undefined : this.#isr.propose('shrink', this.#members(retained));
  }

  /**
   * Proposes removing the stalled followers. Returns undefined if the ISR has none, if a proposal is pending, or if acks=all
   * would then rely on one copy. Kafka accepts that only after `lagTimeMaxMs`, and so does `proposeShrink`.
   */
  proposeShrinkOfStalled(): IsrProposal | undefined {
    const retained = this.#isrWithoutStalled();
    if (retained.length === this.isr.length) return undefined;
    if (this.effectiveMinIsr < 2 && !this.#meetsMinIsr(retained, 2)) return undefined;
    return this.#isr.propose('shrink', this.#members(retained));
  }

  /**
   * Proposes that a follower becomes the leader, and that the stalled followers leave the ISR, so that none of them is
   * elected. Returns undefined unless a follower remains, and all that remain have the records below `endOffset`.
   */
  proposeResignation(endOffset: Offset): IsrProposal | undefined {
    const retained = this.#isrWithoutStalled();
    const isReady = (id: number): boolean => (this.#followers.get(id)?.logEndOffset ?? endOffset) >= endOffset;
    if (retained.length < 2 || !retained.every(isReady)) return undefined;
    return this.#isr.propose('resign', this.#members(retained));
  }

  /** Whether the outcome of a proposal of `proposeResignation` is unknown. */
  get isResignationPending(): boolean {
    return this.#isr.pending?.kind === 'resign';
  }

  #isrWithoutStalled(): readonly number[] {
    return this.isr.filter((id) => this.#followers.get(id)?.isStalled !== true);
  }

  #members(ids: readonly number[]): { brokerId: number; brokerEpoch: number }[] {
    return ids.map((brokerId) => ({ brokerId, brokerEpoch: this.#followers.get(brokerId)?.brokerEpoch ?? -1 }));
  }

  /** Handles the controller's acceptance of `proposal`. Returns whether the ISR state changed. */
  proposalAccepted(proposal: IsrProposal, decision: IsrDecision): boolean {
    const hasChanged = this.#isr.accepted(proposal, decision);
    this.#checkMinIsr();
    return hasChanged;
  }

  /** Handles a `proposal` that the controller rejected or did not respond to. See `IsrState.failed`. */
  proposalFailed(proposal: IsrProposal, error: Parameters<IsrState['failed']>[1]): ReturnType<IsrState['failed']> {
    return this.#isr.failed(proposal, error);
  }

  /** Applies a partition change from the metadata log within this leader epoch. Returns false if it is stale. */
  update(update: PartitionUpdate, nowMs: number): boolean {
    // An AlterPartition response may have delivered this partition epoch already. It lacks the replicas, which the same
    // change alters if it completes a reassignment.
    const isCurrent = update.leaderEpoch === this.leaderEpoch && update.partitionEpoch === this.partitionEpoch;
    const isCompleted = isCurrent && update.addingReplicas.length !== this.#addingReplicas.length;
    if (!this.#isr.commit(update) && !isCompleted) return false;
    this.#replicas = update.replicas;
    this.#addingReplicas = update.addingReplicas;
    this.#trackFollowers(nowMs);
    this.#checkMinIsr();
    return true;
  }

  #trackFollowers(nowMs: number): void {
    const before = this.#followers;
    this.#followers = new Map();
    for (const id of this.#replicas) {
      if (id === this.#options.localId) continue;
      this.#followers.set(id, before.get(id) ?? new ReplicaProgress(id, this.isr.includes(id), nowMs));
    }
  }
}

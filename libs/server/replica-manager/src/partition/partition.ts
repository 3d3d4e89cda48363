import {
  failure,
  invariant,
  maxOffset,
  minOffset,
  NO_EPOCH,
  NO_NODE,
  offset,
  ZERO_OFFSET,
  type ErrorName,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import type { LogAppend, MissingRecords, PartitionLog } from '@milena/log-store';
import { isInternalTopic, type PartitionState } from '@milena/metadata';
import { DiskError } from '@milena/platform';
import {
  followerHighWatermark,
  highWatermarkAfterTruncation,
  type FollowerFetch,
  type LeaderState,
  type IsrDecision,
  type IsrProposal,
  type ReplicaFetchResult,
} from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { newLeaderState } from './new-leader-state';
import { NewProducers } from './new-producers';
import { onDisk } from './on-disk';
import { AckQueue } from './ack-queue';
import { AcknowledgedEnd } from './acknowledged-end';
import type { CurrentLeader } from './current-leader';
import type { Isolation } from './isolation';
import type { PartitionOptions } from './partition-options';
import type { PartitionRole } from './partition-role';
import type { TopicSettings } from './topic-settings';
import { UnreadableBytes } from './unreadable-bytes';

/** A partition with a replica on this broker: its log, its role, and the produce requests that wait on it. */
export class Partition {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** Produce requests with acks=all that wait for the high watermark. */
  readonly replicatedAcks = new AckQueue();
  /** Produce requests with acks=1 that wait for `localAckEnd`. */
  readonly localAcks = new AckQueue();
  readonly #options: PartitionOptions<Partition>;
  readonly #newProducers: NewProducers;
  #directory: BrokerDirectory;
  #log: PartitionLog;
  #acknowledged: AcknowledgedEnd;
  readonly #unreadable: Readonly<Record<Isolation, UnreadableBytes>> = {
    uncommitted: new UnreadableBytes(),
    committed: new UnreadableBytes(),
  };
  #settings: TopicSettings;
  #role: PartitionRole = { kind: 'follower' };
  #leader: CurrentLeader = { leaderId: NO_NODE, leaderEpoch: NO_EPOCH };
  #assignment: Pick<PartitionState, 'isr' | 'addingReplicas'> = { isr: [], addingReplicas: [] };
  #highWatermark: Offset;
  /** The last stable offset that delayed fetches were last notified of. */
  #stableEnd: Offset = ZERO_OFFSET;
  /** The minimum clean offset that the current leader last sent. */
  #leaderMinCleanOffset = ZERO_OFFSET;
  /** The leader from which this process has copied the entire log, until another broker leads. */
  #copySourceId: number | undefined;
  #missingRecords: MissingRecords | undefined;
  /** The partition epoch in which this broker has last tried to resign as leader. */
  #resignEpoch: number | undefined;

  constructor(options: PartitionOptions<Partition>) {
    const { log, settings, topicPartition, topicId, directory } = options;
    this.#options = options;
    this.topicPartition = topicPartition;
    this.topicId = topicId;
    this.#directory = directory;
    this.#log = this.#watched(log);
    this.#settings = settings;
    this.#newProducers = new NewProducers(options);
    this.#missingRecords = options.missingRecords;
    this.#highWatermark = maxOffset(log.logStartOffset, minOffset(options.highWatermark, log.logEndOffset));
    this.#acknowledged = this.#createAcknowledgedEnd();
    // Records that a previous incarnation left unsynced must not be acknowledged by the first fetch either.
    this.#acknowledged.appended();
  }

  #watched(log: PartitionLog): PartitionLog {
    log.onCorruption = ({ offset }) => this.#options.events.onCorruption(this, offset);
    // No request sees the failure of a background fsync. The log operation that may be in progress must end first.
    log.onFailed = (error) => void Promise.resolve().then(() => log === this.#log && this.diskFailed(error));
    return log;
  }

  #createAcknowledgedEnd(): AcknowledgedEnd {
    const { diskSpace } = this.directory;
    return new AcknowledgedEnd(
      this.log,
      this.#settings.flushMessages,
      () => this.#acknowledgedEndMoved(),
      (error) => this.diskFailed(error),
      (error) => {
        diskSpace.markFull(error);
        return diskSpace.afterNextCheck();
      },
    );
  }

  /** The log directory that holds the partition's log. */
  get directory(): BrokerDirectory {
    return this.#directory;
  }

  get log(): PartitionLog {
    return this.#log;
  }

  /** Whether records that this replica used to have are missing from its log. */
  get isIncomplete(): boolean {
    return this.#missingRecords !== undefined;
  }

  /** Switches to a complete copy of the log in another log directory. */
  moveTo(directory: BrokerDirectory, log: PartitionLog): void {
    invariant(
      log.logEndOffset === this.log.logEndOffset,
      'a move must not change the log end offset',
      this.topicPartition,
    );
    this.#acknowledged.close();
    this.#directory = directory;
    this.#log = this.#watched(log);
    this.#acknowledged = this.#createAcknowledgedEnd();
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
  }

  get role(): PartitionRole {
    return this.#role;
  }

  /** The leader state, or undefined if this broker is not the leader. */
  get leaderState(): LeaderState | undefined {
    return this.#role.kind === 'leader' ? this.#role.state : undefined;
  }

  /** The leader and leader epoch according to the latest metadata. */
  get leader(): CurrentLeader {
    return this.#leader;
  }

  /** The ISR and the replicas that a reassignment is adding, according to the latest metadata. */
  get assignment(): Pick<PartitionState, 'isr' | 'addingReplicas'> {
    return this.#assignment;
  }

  /** Whether this replica is a follower that is in the ISR according to the latest metadata. */
  get isInSyncFollower(): boolean {
    return this.#role.kind === 'follower' && this.#assignment.isr.includes(this.#options.nodeId);
  }

  get settings(): TopicSettings {
    return this.#settings;
  }

  get highWatermark(): Offset {
    return this.leaderState?.highWatermark ?? this.#highWatermark;
  }

  /**
   * Returns the offset up to which consumers may read: the high watermark, or the last stable offset for `committed`.
   */
  readableEnd(isolation: Isolation): Offset {
    const committed = minOffset(this.highWatermark, this.log.logEndOffset);
    return isolation === 'uncommitted' ? committed : this.log.lastStableOffset(committed);
  }

  /** The offset at which compaction must stop: the last stable offset. Later records are uncommitted or undecided. */
  get firstUncleanableOffset(): Offset {
    return this.readableEnd('committed');
  }

  /** The offset below which every replica is known to be compacted, so that tombstones and markers may be removed. */
  get minCleanOffset(): Offset {
    return this.leaderState?.minCleanOffset(this.log.cleanOffset) ?? this.#leaderMinCleanOffset;
  }

  /** The producers from this id on must start at sequence 0; see `NewProducers`. */
  get firstNewProducerId(): ProducerId | undefined {
    return this.#newProducers.firstId;
  }

  /**
   * The offset up to which this replica may acknowledge: the log end offset, or less while a required fsync is pending.
   */
  get acknowledgedEnd(): Offset {
    return this.#acknowledged.offset;
  }

  /** The offset up to which acks=1 is acknowledged. Fast fencing must not lose acknowledged records (decision 69). */
  get localAckEnd(): Offset {
    return this.#options.allowsFastFencing() || this.#isResigning ? this.highWatermark : this.acknowledgedEnd;
  }

  /** Whether the controller may yet accept a request to resign. A new partition epoch invalidates such a request. */
  get #isResigning(): boolean {
    const state = this.#resignEpoch === undefined ? undefined : this.leaderState;
    return state?.hasMinIsr === true && state.partitionEpoch === this.#resignEpoch;
  }

  /**
   * Makes acks=1 wait for the high watermark until the partition epoch changes, and waits until the ISR has the records that
   * were acknowledged before. Resolves to true if another ISR member can now take over without losing any of them.
   */
  async prepareToResign(): Promise<boolean> {
    this.#resignEpoch = this.leaderState?.partitionEpoch;
    const end = this.log.logEndOffset;
    if (this.#isResigning && this.highWatermark < end) {
      await new Promise((settle) => this.replicatedAcks.add(end, { hasResponse: false, settle }, 0));
    }
    return this.#isResigning && this.highWatermark >= end;
  }

  /** Returns an error if this broker cannot serve as leader in `currentLeaderEpoch`. NO_EPOCH skips the epoch check. */
  leaderError(currentLeaderEpoch: number): ErrorName | undefined {
    if (this.#role.kind === 'offline' || this.#role.kind === 'incomplete') return 'KAFKA_STORAGE_ERROR';
    if (currentLeaderEpoch !== NO_EPOCH) {
      if (currentLeaderEpoch < this.#leader.leaderEpoch) return 'FENCED_LEADER_EPOCH';
      if (currentLeaderEpoch > this.#leader.leaderEpoch) return 'UNKNOWN_LEADER_EPOCH';
    }
    return this.#role.kind === 'leader' ? undefined : 'NOT_LEADER_OR_FOLLOWER';
  }

  /**
   * Applies the partition's state from the metadata log, becoming leader or follower. This broker must be a replica.
   */
  applyState(state: PartitionState): void {
    if (this.#role.kind === 'offline' || state.leaderEpoch < this.#leader.leaderEpoch) return;
    const isSameEpoch = state.leaderEpoch === this.#leader.leaderEpoch;
    this.#leader = { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
    this.#assignment = { isr: state.isr, addingReplicas: state.addingReplicas };
    if (state.leader !== NO_NODE && state.leader !== this.#copySourceId) this.#copySourceId = undefined;
    if (!isSameEpoch) this.#newProducers.epochBegan(state, this.log.logEndOffset);
    if (isSameEpoch && this.#role.kind === 'leader') {
      if (this.#role.state.update(state, this.#now())) this.#isrChanged(this.#role.state);
    } else if (state.leader === this.#options.nodeId) {
      this.#makeLeader(state);
    } else if (!isSameEpoch) {
      this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
      this.#options.events.onRoleChanged(this);
    }
  }

  /**
   * Becomes leader, or continues as leader in a new epoch, as after a reassignment that removed replicas. In that case
   * produce requests keep waiting for the high watermark, because their records are still in the leader's log.
   */
  #makeLeader(state: PartitionState): void {
    if (this.#role.kind === 'leader') this.#highWatermark = this.highWatermark;
    else this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
    if (this.#missingRecords !== undefined) {
      this.#role = { kind: 'incomplete' };
      this.#options.events.onRoleChanged(this);
      return;
    }
    const epochStartOffset = this.log.logEndOffset;
    const leaderState = newLeaderState(this.#options, state, {
      epochStartOffset,
      highWatermark: this.#highWatermark,
      minInsyncReplicas: this.#settings.minInsyncReplicas,
    });
    try {
      this.log.assignEpochStartOffset(state.leaderEpoch, epochStartOffset);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.diskFailed(error);
      return;
    }
    this.#role = { kind: 'leader', state: leaderState };
    this.#stableEnd = this.readableEnd('committed');
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
    this.#isrChanged(leaderState);
    this.#options.events.onRoleChanged(this);
  }

  #stopLeading(error: ErrorName): void {
    this.#highWatermark = this.highWatermark;
    this.#role = { kind: 'follower' };
    this.#leaderMinCleanOffset = ZERO_OFFSET;
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
    this.replicatedAcks.fail(error);
    this.localAcks.fail(error);
  }

  /** Appends validated batches. The caller must have checked that this broker is the leader. */
  appendAsLeader(batches: Buffer): Result<LogAppend> {
    const before = this.log.logEndOffset;
    const { leaderEpoch } = this.#leader;
    const isLeader = this.leaderState?.leaderEpoch === leaderEpoch;
    invariant(isLeader, 'only the leader of the latest leader epoch may assign offsets', this.topicPartition);
    invariant(this.highWatermark <= before, 'a leader must not append below its high watermark', this.topicPartition);
    const appended = this.#onLog(() => this.log.appendAsLeader(batches, leaderEpoch, this.firstNewProducerId));
    if (!appended.ok || appended.value.isDuplicate || this.log.logEndOffset === before) return appended;
    for (const bytes of Object.values(this.#unreadable)) bytes.appended(this.log.logEndOffset, batches.length);
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
    this.#options.events.onAppended(this, batches.length);
    return appended;
  }

  /**
   * Appends fetched records and adopts the leader's high watermark and log start offset. Returns KAFKA_STORAGE_ERROR
   * while the disk is full: the replica then falls behind and leaves the ISR, but still adopts the log start offset,
   * which frees space. A log that the leader's records cannot continue is emptied instead.
   */
  appendAsFollower(records: Buffer, leader: ReplicaFetchResult): Result<void> {
    invariant(this.#role.kind !== 'leader', 'a leader must not append fetched records', this.topicPartition);
    this.#leaderMinCleanOffset = leader.minCleanOffset;
    this.#newProducers.leaderReported(leader.firstNewProducerId);
    if (this.#mustCopyAgain(leader)) return this.#startCopy(leader);
    const isTaken =
      this.directory.diskSpace.admitReplicated(records.length) || isInternalTopic(this.topicPartition.topic);
    const committed = this.#highWatermark;
    const outcome = this.#onLog(() => {
      if (records.length > 0 && isTaken) {
        const appended = this.log.appendAsFollower(records);
        if (!appended.ok) return appended;
        for (const bytes of Object.values(this.#unreadable)) bytes.appended(this.log.logEndOffset, records.length);
        this.#acknowledged.appended();
      }
      this.#highWatermark = followerHighWatermark(this.#highWatermark, leader.highWatermark, this.log.logEndOffset);
      if (leader.highWatermark <= this.log.logEndOffset) this.#clearMissingRecords();
      const logStart = minOffset(offset(Math.max(0, leader.logStartOffset)), this.#highWatermark);
      const deleted = logStart > this.log.logStartOffset ? this.log.deleteRecordsBefore(logStart) : undefined;
      return deleted?.ok === false ? deleted : { ok: true, value: undefined };
    });
    // A new replica restarts below a batch that contains its log start offset, and may then fail to write that batch.
    if (!outcome.ok && this.#highWatermark > this.log.logEndOffset && this.#role.kind === 'follower') this.#truncated();
    if (this.#highWatermark > committed) this.#highWatermarkAdvanced();
    return records.length > 0 && !isTaken
      ? failure('KAFKA_STORAGE_ERROR', 'The disk of the log directory is full.')
      : outcome;
  }

  /**
   * Whether this log may need a tombstone or a transaction marker that the leader has removed (decision 74). Below the
   * leader's purge offset, only an unbroken copy of that leader's log has nothing left to delete or to end.
   */
  #mustCopyAgain({ purgeOffset, highWatermark }: ReplicaFetchResult): boolean {
    const { log } = this;
    // A log that has all committed records may be needed for the next election.
    if (log.logEndOffset >= Math.min(purgeOffset, highWatermark)) return false;
    return this.#copySourceId !== this.#leader.leaderId || log.purgeOffset < purgeOffset;
  }

  #startCopy({ logStartOffset, purgeOffset }: ReplicaFetchResult): Result<void> {
    if (this.log.sizeInBytes > 0) this.#options.events.onDiscarding(this, purgeOffset);
    this.#copySourceId = undefined;
    return this.#onLog(() => {
      this.log.startCopyOf({ logStartOffset: offset(Math.max(0, logStartOffset)), purgeOffset });
      this.#copySourceId = this.#leader.leaderId;
      this.#truncated();
      return { ok: true, value: undefined };
    });
  }

  /** Clears the missing-records state once the log has all committed records again. */
  #clearMissingRecords(): void {
    this.#missingRecords?.resolve();
    this.#missingRecords = undefined;
  }

  /** Deletes committed records below `before`. Returns the new log start offset. */
  deleteRecordsBefore(before: Offset): Result<Offset> {
    const start = this.#onLog(() => this.log.deleteRecordsBefore(before));
    this.#options.events.onRecordsDeleted(this);
    return start;
  }

  /** Deletes the committed segments that exceed the retention limits and returns their number. Throws DiskError. */
  deleteOldSegments(now: TimestampMs): number {
    const segments = this.log.deleteOldSegments(now, this.highWatermark);
    if (segments > 0) this.#options.events.onRecordsDeleted(this);
    return segments;
  }

  /** Truncates a follower's log to offset `to`. */
  truncateTo(to: Offset): Result<void> {
    invariant(this.#role.kind !== 'leader', 'a leader must not truncate its log', this.topicPartition);
    return this.#onLog(() => {
      this.log.truncateTo(to);
      this.#truncated();
      return { ok: true, value: undefined };
    });
  }

  /** Truncates a follower's log fully and restarts it at `startOffset`. */
  restartAt(startOffset: Offset): Result<void> {
    invariant(this.#role.kind !== 'leader', 'a leader must not discard its log', this.topicPartition);
    return this.#onLog(() => {
      this.log.truncateFullyAndStartAt(startOffset);
      this.#truncated();
      return { ok: true, value: undefined };
    });
  }

  #truncated(): void {
    this.#highWatermark = highWatermarkAfterTruncation(this.#highWatermark, this.log);
    this.#stableEnd = minOffset(this.#stableEnd, this.#highWatermark);
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
    this.#acknowledged.truncated();
  }

  /**
   * Returns a promise that resolves when this replica may acknowledge its entire log, or undefined if it already may.
   */
  acknowledgeable = (): Promise<void> | undefined => this.#acknowledged.settled();

  /**
   * Records a follower's fetch offset. This may advance the high watermark and propose adding the follower to the ISR.
   */
  followerFetched(fetch: Omit<FollowerFetch, 'nowMs'>): void {
    const state = this.leaderState;
    if (state === undefined) return;
    const nowMs = this.#now();
    const previousStart = state.follower(fetch.replicaId)?.logStartOffset ?? 0;
    if (!state.followerFetched({ ...fetch, nowMs }, this.log.logEndOffset)) return;
    const { logStartOffset = 0 } = fetch;
    if (logStartOffset > previousStart) this.#options.events.onFollowerDeletedRecords(this);
    // A follower that missed a DeleteRecords request must not become eligible as leader before it has applied it.
    const proposal = logStartOffset < this.log.logStartOffset ? undefined : state.proposeExpansion(fetch.replicaId);
    if (proposal !== undefined) this.#options.events.onProposal(this, proposal);
    this.#advance(state);
  }

  /** Proposes removing lagging followers from the ISR. */
  maybeShrinkIsr(): void {
    const proposal = this.leaderState?.proposeShrink(this.log.logEndOffset, this.#now());
    if (proposal !== undefined) this.#options.events.onProposal(this, proposal);
  }

  /** Applies an ISR change that the controller accepted. */
  proposalAccepted(proposal: IsrProposal, decision: IsrDecision): void {
    const state = this.leaderState;
    if (state?.proposalAccepted(proposal, decision) === true) this.#isrChanged(state);
  }

  /** Handles an ISR change that the controller rejected or did not respond to. Returns true if it must be retried. */
  proposalFailed(proposal: IsrProposal, error: ErrorName): boolean {
    const state = this.leaderState;
    if (state === undefined) return false;
    const retry = state.proposalFailed(proposal, error) === 'retry';
    this.#advance(state);
    return retry;
  }

  /** Applies a changed topic configuration. */
  reconfigure(settings: TopicSettings): void {
    this.#settings = settings;
    this.log.reconfigure(settings.log);
    this.#acknowledged.setFlushMessages(settings.flushMessages);
    const state = this.leaderState;
    if (state === undefined) return;
    state.setMinInsyncReplicas(settings.minInsyncReplicas);
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
    this.#isrChanged(state);
  }

  /** Fails waiting requests when the replica is removed or the broker stops. The log is closed by its log directory. */
  close(error: ErrorName): void {
    this.#acknowledged.close();
    this.#stopLeading(error);
    this.#options.events.onRoleChanged(this);
  }

  #isrChanged(state: LeaderState): void {
    if (!state.hasMinIsr) this.replicatedAcks.fail('NOT_ENOUGH_REPLICAS_AFTER_APPEND');
    // The change may have ended an attempt to resign.
    this.localAcks.reached(this.localAckEnd);
    this.#advance(state);
  }

  #acknowledgedEndMoved(): void {
    const state = this.leaderState;
    if (state === undefined) return;
    // Committed records were already acknowledged, even if the recovery point from before a restart is lower.
    state.localEndMoved(maxOffset(this.acknowledgedEnd, state.highWatermark));
    this.localAcks.reached(this.localAckEnd);
    this.#advance(state);
  }

  #advance(state: LeaderState): void {
    if (!state.advanceHighWatermark(this.log.logEndOffset, this.#now())) return;
    const isInLog = state.highWatermark <= this.log.logEndOffset;
    invariant(isInLog, 'the high watermark must not advance beyond the log end offset', this.topicPartition);
    this.replicatedAcks.reached(state.highWatermark);
    this.localAcks.reached(state.highWatermark);
    this.#highWatermarkAdvanced();
  }

  /** Wakes the readers that wait for the last stable offset, after the log has rebuilt its producer state. */
  stableOffsetChanged(): void {
    this.#highWatermarkAdvanced();
  }

  #highWatermarkAdvanced(): void {
    this.#becameReadable('uncommitted', this.highWatermark);
    // This also makes the log drop the completed transactions below the high watermark.
    const stableEnd = this.readableEnd('committed');
    if (stableEnd > this.#stableEnd) this.#becameReadable('committed', stableEnd);
    this.#stableEnd = stableEnd;
    this.#options.events.onCommitted(this);
  }

  #becameReadable(isolation: Isolation, end: Offset): void {
    // Report at least 1 byte: records appended by previous leaders are not counted, but must also wake delayed fetches.
    const bytes = Math.max(1, this.#unreadable[isolation].readable(end));
    this.#options.events.onReadable(this, isolation, bytes);
  }

  /** Runs a log operation, handles a disk failure, and returns it to the caller as KAFKA_STORAGE_ERROR. */
  #onLog<T>(work: () => Result<T>): Result<T> {
    const outcome = onDisk(work, (error) => this.diskFailed(error));
    if (this.log.failure !== undefined) this.diskFailed(this.log.failure);
    return outcome;
  }

  /**
   * Handles a failed write or fsync. The partition goes offline even if its log is intact, so that a leader that cannot
   * write does not block replicas that can. The exception is a full disk, which is temporary and still allows reads.
   */
  diskFailed(error: unknown): void {
    if (this.#role.kind === 'offline') return;
    if (this.log.failure === undefined && error instanceof DiskError && error.isOutOfSpace) {
      this.directory.diskSpace.markFull(error);
      return;
    }
    this.goOffline();
    // Prefer the log's own error: running out of space breaks a log only if the rollback of the write fails too.
    this.#options.events.onFailed(this, this.log.failure ?? error);
  }

  /** Takes the partition offline until the broker restarts. */
  goOffline(): void {
    if (this.#role.kind === 'offline') return;
    this.#acknowledged.close();
    this.#stopLeading('KAFKA_STORAGE_ERROR');
    this.#role = { kind: 'offline' };
    this.#options.events.onRoleChanged(this);
  }

  #now(): number {
    return this.#options.clock.monotonicMs();
  }
}

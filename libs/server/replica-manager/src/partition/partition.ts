import {
  failure,
  maxOffset,
  minOffset,
  NO_EPOCH,
  NO_NODE,
  offset,
  ZERO_OFFSET,
  type ErrorName,
  type Offset,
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
  type LeaderState,
  type IsrDecision,
  type IsrProposal,
} from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { newLeaderState } from './new-leader-state';
import { onDisk } from './on-disk';
import { AckQueue } from './ack-queue';
import { AcknowledgedEnd } from './acknowledged-end';
import type { CurrentLeader } from './current-leader';
import type { Isolation } from './isolation';
import type { PartitionOptions } from './partition-options';
import type { PartitionRole } from './partition-role';
import type { TopicSettings } from './topic-settings';
import { UnreadableBytes } from './unreadable-bytes';

/** One partition with a replica on this broker: its log, its role, and who waits for it. */
export class Partition {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** Produce requests that wait for the high watermark. */
  readonly replicatedAcks = new AckQueue();
  /** Produce requests that wait until this replica may acknowledge its own log. */
  readonly localAcks = new AckQueue();
  readonly #options: PartitionOptions<Partition>;
  /** Where the log ended when this broker began to work with it, if it may have lost records before. */
  readonly #doubtfulEnd: Offset | undefined;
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
  #highWatermark: Offset;
  /** The last stable offset that readers have been told of. */
  #stableEnd: Offset = ZERO_OFFSET;
  #missingRecords: MissingRecords | undefined;

  constructor(options: PartitionOptions<Partition>) {
    const { log, settings, topicPartition, topicId, directory } = options;
    this.#options = options;
    this.topicPartition = topicPartition;
    this.topicId = topicId;
    this.#directory = directory;
    this.#log = log;
    this.#doubtfulEnd = directory.logs.lostNothing ? undefined : log.logEndOffset;
    this.#settings = settings;
    this.#missingRecords = options.missingRecords;
    this.#highWatermark = maxOffset(log.logStartOffset, minOffset(options.highWatermark, log.logEndOffset));
    this.#acknowledged = this.#createAcknowledgedEnd();
    // What a former life left unsynced must not be acknowledged by the first fetch either.
    this.#acknowledged.appended();
  }

  #createAcknowledgedEnd(): AcknowledgedEnd {
    const { room } = this.directory;
    return new AcknowledgedEnd(
      this.log,
      this.#settings.flushMessages,
      () => this.#acknowledgedEndMoved(),
      (error) => this.diskFailed(error),
      (error) => {
        room.ranOut(error);
        return room.afterNextLook();
      },
    );
  }

  /** Where its log is. */
  get directory(): BrokerDirectory {
    return this.#directory;
  }

  get log(): PartitionLog {
    return this.#log;
  }

  /** Whether the log is known to have had all its records when the broker started, or has grown since. */
  get isWhole(): boolean {
    return this.log.logEndOffset !== this.#doubtfulEnd;
  }

  /** Whether records are missing that this replica had. */
  get isIncomplete(): boolean {
    return this.#missingRecords !== undefined;
  }

  /** Goes on with a log in another directory, which has all that the present one has. */
  moveTo(directory: BrokerDirectory, log: PartitionLog): void {
    this.#acknowledged.close();
    this.#directory = directory;
    this.#log = log;
    this.#acknowledged = this.#createAcknowledgedEnd();
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
  }

  get role(): PartitionRole {
    return this.#role;
  }

  /** The leader's state while this broker leads. */
  get leaderState(): LeaderState | undefined {
    return this.#role.kind === 'leader' ? this.#role.state : undefined;
  }

  /** Leader and leader epoch as of the newest metadata. */
  get leader(): CurrentLeader {
    return this.#leader;
  }

  get settings(): TopicSettings {
    return this.#settings;
  }

  get highWatermark(): Offset {
    return this.leaderState?.highWatermark ?? this.#highWatermark;
  }

  /** Where clients may read to: the high watermark, or the last stable offset for those who want no open transactions. */
  readableEnd(isolation: Isolation): Offset {
    const committed = minOffset(this.highWatermark, this.log.logEndOffset);
    return isolation === 'uncommitted' ? committed : this.log.lastStableOffset(committed);
  }

  /** Where compaction has to stop: what comes after is not committed, or not decided (the last stable offset). */
  get firstUncleanableOffset(): Offset {
    return this.readableEnd('committed');
  }

  /** Where this replica's log may be acknowledged to: its end, or what is synced when records must be synced first. */
  get acknowledgedEnd(): Offset {
    return this.#acknowledged.offset;
  }

  /** Why this broker cannot serve as the leader of `currentLeaderEpoch`; NO_EPOCH skips the check of the epoch. */
  leaderError(currentLeaderEpoch: number): ErrorName | undefined {
    if (this.#role.kind === 'offline' || this.#role.kind === 'incomplete') return 'KAFKA_STORAGE_ERROR';
    if (currentLeaderEpoch !== NO_EPOCH) {
      if (currentLeaderEpoch < this.#leader.leaderEpoch) return 'FENCED_LEADER_EPOCH';
      if (currentLeaderEpoch > this.#leader.leaderEpoch) return 'UNKNOWN_LEADER_EPOCH';
    }
    return this.#role.kind === 'leader' ? undefined : 'NOT_LEADER_OR_FOLLOWER';
  }

  /** Takes in what the metadata log says of this partition; the broker is one of its replicas. */
  follow(state: PartitionState): void {
    if (this.#role.kind === 'offline' || state.leaderEpoch < this.#leader.leaderEpoch) return;
    const isSameEpoch = state.leaderEpoch === this.#leader.leaderEpoch;
    this.#leader = { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
    if (isSameEpoch && this.#role.kind === 'leader') {
      if (this.#role.state.update(state, this.#now())) this.#inSyncSetChanged(this.#role.state);
    } else if (state.leader === this.#options.nodeId) {
      this.#lead(state);
    } else if (!isSameEpoch) {
      this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
      this.#options.events.onRoleChanged(this);
    }
  }

  /**
   * Begins to lead, or goes on leading in a new epoch, as when a reassignment took replicas away. In that case whoever
   * waits for the high watermark goes on waiting: the records are in this log, and this log still decides.
   */
  #lead(state: PartitionState): void {
    if (this.#role.kind === 'leader') this.#highWatermark = this.highWatermark;
    else this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
    if (this.#missingRecords !== undefined) {
      this.#role = { kind: 'incomplete' };
      this.#options.events.onRoleChanged(this);
      return;
    }
    const epochStartOffset = this.log.logEndOffset;
    const leaderState = newLeaderState(this.#options, state, {
      latestEpoch: this.log.latestEpoch,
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
    this.#inSyncSetChanged(leaderState);
    this.#options.events.onRoleChanged(this);
  }

  #stopLeading(error: ErrorName): void {
    this.#highWatermark = this.highWatermark;
    this.#role = { kind: 'follower' };
    for (const bytes of Object.values(this.#unreadable)) bytes.clear();
    this.replicatedAcks.fail(error);
    this.localAcks.fail(error);
  }

  /** Appends validated batches as the leader; the caller has checked that this broker leads. */
  appendAsLeader(batches: Buffer): Result<LogAppend> {
    const before = this.log.logEndOffset;
    const appended = this.#onLog(() => this.log.appendAsLeader(batches, this.#leader.leaderEpoch));
    if (!appended.ok || appended.value.isDuplicate || this.log.logEndOffset === before) return appended;
    for (const bytes of Object.values(this.#unreadable)) bytes.appended(this.log.logEndOffset, batches.length);
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
    this.#options.events.onAppended(this, batches.length);
    return appended;
  }

  /**
   * Appends what the leader sent, and takes over its high watermark and log start. KAFKA_STORAGE_ERROR while there is no room:
   * the replica then falls behind and leaves the ISR, but still takes over the log start offset, which frees space.
   */
  appendAsFollower(records: Buffer, leader: { highWatermark: number; logStartOffset: number }): Result<void> {
    const isTaken = this.directory.room.takesReplicated(records.length) || isInternalTopic(this.topicPartition.topic);
    const committed = this.#highWatermark;
    const outcome = this.#onLog(() => {
      if (records.length > 0 && isTaken) {
        const appended = this.log.appendAsFollower(records);
        if (!appended.ok) return appended;
        this.#acknowledged.appended();
      }
      this.#highWatermark = followerHighWatermark(this.#highWatermark, leader.highWatermark, this.log.logEndOffset);
      if (leader.highWatermark <= this.log.logEndOffset) this.#recordsAreBack();
      const logStart = minOffset(offset(Math.max(0, leader.logStartOffset)), this.#highWatermark);
      const deleted = logStart > this.log.logStartOffset ? this.log.deleteRecordsBefore(logStart) : undefined;
      return deleted?.ok === false ? deleted : { ok: true, value: undefined };
    });
    if (this.#highWatermark > committed) {
      // Lets the log forget the transactions that have ended for certain.
      this.log.lastStableOffset(this.#highWatermark);
      this.#options.events.onCommitted(this);
    }
    return records.length > 0 && !isTaken ? failure('KAFKA_STORAGE_ERROR', 'the disk is full') : outcome;
  }

  /** All that is committed is in this log. */
  #recordsAreBack(): void {
    this.#missingRecords?.resolve();
    this.#missingRecords = undefined;
  }

  /** Deletes committed records below `before`; the start of the log afterwards. */
  deleteRecordsBefore(before: Offset): Result<Offset> {
    const start = this.#onLog(() => this.log.deleteRecordsBefore(before));
    this.#options.events.onRecordsDeleted(this);
    return start;
  }

  /** Deletes the committed segments that retention lets go; how many. Throws DiskError. */
  deleteOldSegments(now: TimestampMs): number {
    const segments = this.log.deleteOldSegments(now, this.highWatermark);
    if (segments > 0) this.#options.events.onRecordsDeleted(this);
    return segments;
  }

  /** Cuts a follower's log back to `to`. */
  truncateTo(to: Offset): Result<void> {
    return this.#onLog(() => {
      this.log.truncateTo(to);
      return this.#truncated();
    });
  }

  /** Throws a follower's log away; it goes on at `startOffset`. */
  restartAt(startOffset: Offset): Result<void> {
    return this.#onLog(() => {
      this.log.truncateFullyAndStartAt(startOffset);
      return this.#truncated();
    });
  }

  #truncated(): Result<void> {
    this.#highWatermark = highWatermarkAfterTruncation(this.#highWatermark, this.log);
    this.#acknowledged.truncated();
    return { ok: true, value: undefined };
  }

  /** Settles once this replica may acknowledge all of its log; undefined when it may already. */
  acknowledgeable = (): Promise<void> | undefined => this.#acknowledged.settled();

  /** A follower fetched: moves the high watermark and may propose to take it into the ISR. */
  followerFetched(fetch: { replicaId: number; brokerEpoch: number; fetchOffset: Offset }): void {
    const state = this.leaderState;
    if (state === undefined) return;
    const nowMs = this.#now();
    if (!state.followerFetched({ ...fetch, nowMs }, this.log.logEndOffset)) return;
    const proposal = state.proposeExpansion(fetch.replicaId);
    if (proposal !== undefined) this.#options.events.onProposal(this, proposal);
    this.#advance(state);
  }

  /** Proposes to drop followers that fell behind. */
  shrinkInSyncSet(): void {
    const proposal = this.leaderState?.proposeShrink(this.log.logEndOffset, this.#now());
    if (proposal !== undefined) this.#options.events.onProposal(this, proposal);
  }

  /** The controller accepted a proposal of this partition. */
  proposalAccepted(proposal: IsrProposal, decision: IsrDecision): void {
    const state = this.leaderState;
    if (state?.proposalAccepted(proposal, decision) === true) this.#inSyncSetChanged(state);
  }

  /** The controller refused a proposal, or its answer was lost; true when it must be sent again. */
  proposalFailed(proposal: IsrProposal, error: ErrorName): boolean {
    const state = this.leaderState;
    if (state === undefined) return false;
    const retry = state.proposalFailed(proposal, error) === 'retry';
    this.#advance(state);
    return retry;
  }

  /** The topic's configuration changed. */
  reconfigure(settings: TopicSettings): void {
    this.#settings = settings;
    this.log.reconfigure(settings.log);
    this.#acknowledged.setFlushMessages(settings.flushMessages);
    const state = this.leaderState;
    if (state === undefined) return;
    state.setMinInsyncReplicas(settings.minInsyncReplicas);
    this.#acknowledged.appended();
    this.#acknowledgedEndMoved();
    this.#inSyncSetChanged(state);
  }

  /** The broker has no replica of this partition any more, or stops; the log is closed by its owner. */
  close(error: ErrorName): void {
    this.#acknowledged.close();
    this.#stopLeading(error);
    this.#options.events.onRoleChanged(this);
  }

  #inSyncSetChanged(state: LeaderState): void {
    if (!state.hasEnoughInSync) this.replicatedAcks.fail('NOT_ENOUGH_REPLICAS_AFTER_APPEND');
    this.#advance(state);
  }

  #acknowledgedEndMoved(): void {
    const state = this.leaderState;
    if (state === undefined) return;
    // What is committed was acknowledged before: a recovery point from before a restart does not take it back.
    state.localEndMoved(maxOffset(this.acknowledgedEnd, state.highWatermark));
    this.localAcks.reached(this.acknowledgedEnd);
    this.#advance(state);
  }

  #advance(state: LeaderState): void {
    if (!state.advanceHighWatermark(this.log.logEndOffset, this.#now())) return;
    this.replicatedAcks.reached(state.highWatermark);
    this.#becameReadable('uncommitted', state.highWatermark);
    const stableEnd = this.readableEnd('committed');
    if (stableEnd > this.#stableEnd) this.#becameReadable('committed', stableEnd);
    this.#stableEnd = stableEnd;
    this.#options.events.onCommitted(this);
  }

  #becameReadable(isolation: Isolation, end: Offset): void {
    // What former leaders appended is in no sum, but whoever waits for it must wake up too.
    const bytes = Math.max(1, this.#unreadable[isolation].readable(end));
    this.#options.events.onReadable(this, isolation, bytes);
  }

  /** A failed disk is an answer to whoever asked. */
  #onLog<T>(work: () => Result<T>): Result<T> {
    const outcome = onDisk(work, (error) => this.diskFailed(error));
    if (this.log.failure !== undefined) this.diskFailed(this.log.failure);
    return outcome;
  }

  /**
   * A write or sync failed. The partition goes offline also when the log is whole: a leader that can write nothing must not
   * stand in the way of those who can. Only on a full disk it stays, for there will be room again, and can be read meanwhile.
   */
  diskFailed(error: unknown): void {
    if (this.#role.kind === 'offline') return;
    if (this.log.failure === undefined && error instanceof DiskError && error.isForWantOfRoom) {
      this.directory.room.ranOut(error);
      return;
    }
    this.goOffline();
    // A write that found no room may have broken the log only by failing to be taken back.
    this.#options.events.onFailed(this, this.log.failure ?? error);
  }

  /** Serves nobody any more, until the broker restarts. */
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

import {
  failure,
  invariant,
  NO_EPOCH,
  success,
  ZERO_OFFSET,
  type ErrorName,
  type Offset,
  type ProducerId,
  type RemoteLogState,
  type Result,
  type TimestampMs,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import type { PartitionLog } from '@milena/log-store';
import type { MirrorPartition, PartitionState } from '@milena/metadata';
import { DiskError } from '@milena/platform';
import { ALL_EPOCHS_MIRRORED, type LeaderState } from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { PartitionTiering } from '../tiering/partition-tiering';
import type { CurrentLeader } from '../replica/current-leader';
import type { Isolation } from '../replica/isolation';
import { LocalReplica } from '../replica/local-replica';
import { PartitionFollower } from '../replica/partition-follower';
import { PartitionLeader } from '../replica/partition-leader';
import type { PartitionOptions } from '../replica/partition-options';
import type { PartitionRole } from '../replica/partition-role';
import type { TopicSettings } from '../replica/topic-settings';

/** A partition with a replica on this broker: its log, and the changes between its leader and follower role. */
export class Partition {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly asLeader: PartitionLeader<Partition>;
  readonly asFollower: PartitionFollower<Partition>;
  readonly tiering: PartitionTiering<Partition>;
  readonly #options: PartitionOptions<Partition>;
  readonly #replica: LocalReplica<Partition>;
  #assignment: Pick<PartitionState, 'isr' | 'addingReplicas'> = { isr: [], addingReplicas: [] };
  /** The state in which this broker was elected, while its role is `restarting`. */
  #election: PartitionState | undefined;

  constructor(options: PartitionOptions<Partition>) {
    this.#options = options;
    this.topicPartition = options.topicPartition;
    this.topicId = options.topicId;
    this.#replica = new LocalReplica<Partition>(this, options);
    this.asLeader = new PartitionLeader(this.#replica);
    this.asFollower = new PartitionFollower(this.#replica);
    this.tiering = new PartitionTiering(this.#replica, (markers) => this.#leadAfterRestart(markers));
    // Records that a previous incarnation left unsynced must not be acknowledged by the first fetch either.
    this.#replica.acknowledged.appended();
  }

  /** The log directory that holds the partition's log. */
  get directory(): BrokerDirectory {
    return this.#replica.directory;
  }

  get log(): PartitionLog {
    return this.#replica.log;
  }

  /** Whether records that this replica used to have are missing from its log. */
  get isIncomplete(): boolean {
    return this.#replica.missingRecords !== undefined;
  }

  /** Switches to a complete copy of the log in another log directory. */
  moveTo(directory: BrokerDirectory, log: PartitionLog): void {
    invariant(
      log.logEndOffset === this.log.logEndOffset,
      'a move must not change the log end offset',
      this.topicPartition,
    );
    this.#replica.switchLog(directory, log);
    this.#replica.acknowledged.appended();
    this.asLeader.acknowledgedEndMoved();
    this.tiering.apply();
  }

  get role(): PartitionRole {
    return this.#replica.role;
  }

  /** The leader state, or undefined if this broker is not the leader. */
  get leaderState(): LeaderState | undefined {
    return this.#replica.leaderState;
  }

  /** The leader and leader epoch according to the latest metadata. */
  get leader(): CurrentLeader {
    return this.#replica.leader;
  }

  /** The ISR and the replicas that a reassignment is adding, according to the latest metadata. */
  get assignment(): Pick<PartitionState, 'isr' | 'addingReplicas'> {
    return this.#assignment;
  }

  /** Whether this replica is a follower that is in the ISR according to the latest metadata. */
  get isInSyncFollower(): boolean {
    return this.role.kind === 'follower' && this.#assignment.isr.includes(this.#options.nodeId);
  }

  get settings(): TopicSettings {
    return this.#replica.settings;
  }

  get highWatermark(): Offset {
    return this.#replica.highWatermark;
  }

  /**
   * Returns the offset up to which consumers may read: the high watermark, or the last stable offset for `committed`.
   */
  readableEnd(isolation: Isolation): Offset {
    return this.#replica.readableEnd(isolation);
  }

  /** The offset at which compaction must stop: the last stable offset. Later records are uncommitted or undecided. */
  get firstUncleanableOffset(): Offset {
    return this.readableEnd('committed');
  }

  /** The offset below which every replica is known to be compacted, so that tombstones and markers may be removed. */
  get minCleanOffset(): Offset {
    return this.leaderState?.minCleanOffset(this.log.cleanOffset) ?? this.asFollower.leaderMinCleanOffset;
  }

  /** The producers from this id on must start at sequence 0; see `NewProducers`. */
  get firstNewProducerId(): ProducerId | undefined {
    return this.#replica.newProducers.firstId;
  }

  /** Returns an error if this broker cannot serve as leader in `currentLeaderEpoch`. NO_EPOCH skips the epoch check. */
  leaderError(currentLeaderEpoch: number): ErrorName | undefined {
    if (this.role.kind !== 'leader' && this.role.kind !== 'follower') return 'KAFKA_STORAGE_ERROR';
    if (currentLeaderEpoch !== NO_EPOCH) {
      if (currentLeaderEpoch < this.leader.leaderEpoch) return 'FENCED_LEADER_EPOCH';
      if (currentLeaderEpoch > this.leader.leaderEpoch) return 'UNKNOWN_LEADER_EPOCH';
    }
    return this.role.kind === 'leader' ? undefined : 'NOT_LEADER_OR_FOLLOWER';
  }

  /**
   * Applies the partition's state from the metadata log, becoming leader or follower. This broker must be a replica.
   * `mirror` is the partition's mirror state, if it has one.
   */
  applyState(state: PartitionState, mirror: MirrorPartition | undefined): void {
    if (this.role.kind === 'offline' || state.leaderEpoch < this.leader.leaderEpoch) return;
    if (!this.#markMirrored(state)) return;
    const isSameEpoch = state.leaderEpoch === this.leader.leaderEpoch;
    this.#replica.leader = { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
    this.#assignment = { isr: state.isr, addingReplicas: state.addingReplicas };
    this.asFollower.leaderIs(state.leader);
    if (!isSameEpoch) this.#replica.newProducers.epochBegan(state, this.log.logEndOffset);
    if (this.settings.isReadOnlyMirror) this.#replica.newProducers.clear();
    if (isSameEpoch && this.role.kind === 'leader') {
      this.asLeader.update(state);
    } else if (state.leader === this.#options.nodeId) {
      if (!this.#giveUpMissingRecords(state)) return;
      const beginsEpoch = !isSameEpoch || this.role.kind === 'incomplete';
      if (beginsEpoch && mirror !== undefined && !this.#followSource(mirror, state)) return;
      this.#makeLeader(state);
    } else if (!isSameEpoch) {
      this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
      this.#options.events.onRoleChanged(this);
    }
  }

  /**
   * Lets a replica lead without its missing records if its topic allows unclean elections, and it has won one. It is then
   * the whole ISR, so no other replica would ever take over. Returns false if the partition has gone offline.
   */
  #giveUpMissingRecords({ leaderRecoveryState }: PartitionState): boolean {
    const { missingRecords } = this.#replica;
    const isAllowed = this.settings.allowsUncleanElection && leaderRecoveryState === 'RECOVERING';
    if (missingRecords === undefined || !isAllowed) return true;
    this.#options.logger.warn('leading without the missing records, because unclean.leader.election.enable is true', {
      ...this.topicPartition,
      logEndOffset: this.log.logEndOffset,
    });
    this.#replica.missingRecords = undefined;
    return this.#replica.onLog(() => success(missingRecords.resolve())).ok;
  }

  /**
   * Stores in the log which of its batches are mirrored. A topic becomes writable only together with a new leader epoch.
   * Returns false if the partition has gone offline.
   */
  #markMirrored({ leaderEpoch }: PartitionState): boolean {
    const { log } = this;
    // Metadata that was restored may have a former mirror as an ordinary topic.
    const isOrphan = log.firstLocalEpoch === ALL_EPOCHS_MIRRORED;
    const epoch = this.settings.firstLocalEpoch ?? (isOrphan ? leaderEpoch : undefined);
    return epoch === undefined || this.#replica.onLog(() => success(log.markMirrored(epoch))).ok;
  }

  /**
   * Applies what the metadata log has recorded about a mirror's source to the log of a new leader: a truncation, and
   * missed offsets, beyond which consumers may be already. Returns false if the partition has gone offline.
   */
  #followSource({ truncation, missedEndOffset }: MirrorPartition, { leaderEpoch }: PartitionState): boolean {
    if (truncation?.leaderEpoch === leaderEpoch) {
      const facts = { ...this.topicPartition, offset: truncation.offset, logEndOffset: this.log.logEndOffset };
      this.#options.logger.warn('truncating mirror partition to follow its source', facts);
      this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
      if (!this.asFollower.truncateTo(truncation.offset).ok) return false;
    }
    if (this.log.logEndOffset >= missedEndOffset || this.log.isTiered || this.isIncomplete) return true;
    this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
    return this.asFollower.restartAt(missedEndOffset).ok;
  }

  /**
   * Becomes leader, or continues as leader in a new epoch, as after a reassignment that removed replicas. In that case
   * produce requests keep waiting for the high watermark, because their records are still in the leader's log.
   */
  #makeLeader(state: PartitionState): void {
    // A leader that has missed the epochs of other leaders may also have missed their uploads.
    const hasMissedUploads = this.highWatermark < (this.tiering.remoteLog?.endOffset ?? 0);
    if (this.role.kind !== 'leader' || hasMissedUploads || !this.tiering.isReadyToLead) {
      this.#stopLeading('NOT_LEADER_OR_FOLLOWER');
      // As a follower, the replica may have been truncated, or may have caught up, since the remote log last changed.
      this.tiering.apply();
    }
    if (this.role.kind === 'offline') return;
    if (this.isIncomplete) this.#replica.role = { kind: 'incomplete' };
    else if (!this.tiering.isReadyToLead) this.#awaitRestart(state);
    else if (!this.asLeader.begin(state)) return;
    this.#options.events.onRoleChanged(this);
    this.asLeader.abortMirroredTransactions();
    this.#replica.tieringIsDue();
  }

  #awaitRestart(state: PartitionState): void {
    this.#replica.role = { kind: 'restarting' };
    this.#election = state;
    this.tiering.recover();
  }

  #leadAfterRestart(markers: readonly Buffer[]): Result<void> {
    const state = this.#election;
    invariant(state !== undefined, 'only an elected replica may begin to lead', this.topicPartition);
    this.tiering.apply();
    if (this.role.kind === 'offline' || !this.asLeader.begin(state))
      return failure('KAFKA_STORAGE_ERROR', 'The log could not record the leader epoch.');
    for (const marker of markers) {
      const appended = this.asLeader.append(marker);
      if (appended.ok) continue;
      // The producer's next transaction would otherwise continue the open one, and decide its outcome.
      if (this.leaderState !== undefined) this.#makeLeader(state);
      return appended;
    }
    this.#election = undefined;
    this.#options.events.onRoleChanged(this);
    this.asLeader.abortMirroredTransactions();
    this.#replica.tieringIsDue();
    return success(undefined);
  }

  /**
   * Applies the committed remote log, and the topic's settings, which the same metadata change may have changed. Call it
   * before `applyState` for that change, so that a new leader never begins without it.
   */
  applyRemoteLog(remoteLog: RemoteLogState | undefined, state: PartitionState): void {
    this.tiering.committed = remoteLog;
    this.tiering.apply();
    if (state.leaderEpoch !== this.leader.leaderEpoch) return;
    const isOvertaken = this.role.kind === 'leader' && !this.tiering.agreesWithRemoteLog;
    const needsNoRestart = this.role.kind === 'restarting' && this.tiering.isReadyToLead;
    if (isOvertaken || needsNoRestart) this.#makeLeader(state);
  }

  #stopLeading(error: ErrorName): void {
    this.#replica.makeFollower();
    this.#election = undefined;
    this.asFollower.leaderMinCleanOffset = ZERO_OFFSET;
    this.asLeader.end(error);
  }

  /** Deletes committed records below `before`. Returns the new log start offset. */
  deleteRecordsBefore(before: Offset): Result<Offset> {
    const start = this.#replica.onLog(() => this.log.deleteRecordsBefore(before));
    this.#options.events.onRecordsDeleted(this);
    this.#replica.tieringIsDue();
    return start;
  }

  /** Deletes the committed segments that exceed the retention limits and returns their number. Throws DiskError. */
  deleteOldSegments(now: TimestampMs): number {
    const { logStartOffset } = this.log;
    const segments = this.log.deleteOldSegments(now, this.tiering.applyTotalRetention(now));
    if (segments > 0 || this.log.logStartOffset > logStartOffset) {
      this.#options.events.onRecordsDeleted(this);
      this.#replica.tieringIsDue();
    }
    void this.tiering.deleteUploadedSegments();
    return segments;
  }

  /** Applies a changed topic configuration. */
  reconfigure(settings: TopicSettings): void {
    this.#replica.settings = settings;
    this.log.reconfigure(settings.log);
    this.#replica.acknowledged.setFlushMessages(settings.flushMessages);
    this.asLeader.applySettings();
    this.#replica.tieringIsDue();
  }

  /** Fails waiting requests when the replica is removed or the broker stops. The log is closed by its log directory. */
  close(error: ErrorName): void {
    this.#replica.acknowledged.close();
    this.tiering.close();
    this.#stopLeading(error);
    this.#options.events.onRoleChanged(this);
  }

  /** Wakes the readers that wait for the last stable offset, after the log has rebuilt its producer state. */
  stableOffsetChanged(): void {
    this.asLeader.abortMirroredTransactions();
    this.#replica.highWatermarkAdvanced();
  }

  /**
   * Handles a failed write or fsync. The partition goes offline even if its log is intact, so that a leader that cannot
   * write does not block replicas that can. The exception is a full disk, which is temporary and still allows reads.
   */
  diskFailed(error: unknown): void {
    if (this.role.kind === 'offline') return;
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
    if (this.role.kind === 'offline') return;
    this.#replica.acknowledged.close();
    this.tiering.close();
    this.#stopLeading('KAFKA_STORAGE_ERROR');
    this.#replica.role = { kind: 'offline' };
    this.#options.events.onRoleChanged(this);
  }
}

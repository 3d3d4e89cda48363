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
import {
  nextReplicaState,
  type CurrentLeader,
  type DiskOperation,
  type LeaderState,
  type ReplicaEffect,
  type ReplicaEvent,
  type ReplicaFacts,
  type ReplicaRole,
} from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import type { Isolation } from '../replica/isolation';
import { LocalReplica } from '../replica/local-replica';
import type { PartitionEvents } from '../replica/partition-events';
import { PartitionFollower } from '../replica/partition-follower';
import { PartitionLeader } from '../replica/partition-leader';
import type { ReplicaOptions } from '../replica/replica-options';
import type { TopicSettings } from '../replica/topic-settings';
import { PartitionTiering } from '../tiering/partition-tiering';
import type { RemoteLogs } from '../tiering/remote-logs';

export interface PartitionOptions extends ReplicaOptions {
  /** Undefined on a broker without tiered storage. */
  readonly remoteLogs: RemoteLogs | undefined;
  readonly eventsOf: (partition: Partition) => PartitionEvents;
}

/** A partition with a replica on this broker. `nextReplicaState` decides its role, and this class executes the effects. */
export class Partition {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly asLeader: PartitionLeader;
  readonly asFollower: PartitionFollower;
  readonly tiering: PartitionTiering;
  readonly #replica: LocalReplica;
  /** The event whose effects are being executed, and the events that those effects have caused. */
  readonly #queue: ReplicaEvent[] = [];
  #preparation: Promise<void> | undefined;

  constructor(options: PartitionOptions) {
    this.topicPartition = options.topicPartition;
    this.topicId = options.topicId;
    this.#replica = new LocalReplica(options, {
      ...this.#withTiering(options.eventsOf(this)),
      onSynced: () => this.asLeader.acknowledgedEndMoved(),
      onDiskError: (error) => this.diskFailed(error),
    });
    this.asLeader = new PartitionLeader(this.#replica);
    this.asFollower = new PartitionFollower(this.#replica);
    this.tiering = new PartitionTiering(this.#replica, options.remoteLogs, (markers) =>
      this.#leadAfterRestart(markers),
    );
    // Records that a previous incarnation left unsynced must not be acknowledged by the first fetch either.
    this.#replica.acknowledged.appended();
  }

  /** Subscribes tiering to the events after which a leader may have something to upload or to commit. */
  #withTiering(events: PartitionEvents): PartitionEvents {
    return {
      ...events,
      onCommitted: () => {
        events.onCommitted();
        this.tiering.stableOffsetAdvanced();
      },
      onRecordsDeleted: () => {
        events.onRecordsDeleted();
        this.tiering.reportDue();
      },
      // The remote log must record what a follower has, before a reassignment can remove that follower.
      onFollowerDeletedRecords: () => {
        events.onFollowerDeletedRecords();
        this.tiering.reportDue();
      },
    };
  }

  /** The log directory that holds the partition's log. */
  get directory(): BrokerDirectory {
    return this.#replica.directory;
  }

  get log(): PartitionLog {
    return this.#replica.log;
  }

  /** Whether records that this replica used to have are missing from its log. */
  get hasMissingRecords(): boolean {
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

  /** Whether a truncation of the log is not yet durable. */
  get isSyncingTruncation(): boolean {
    return this.#replica.acknowledged.isSyncingTruncation;
  }

  get role(): ReplicaRole {
    return this.#replica.role;
  }

  /** Whether the last `applyState` must be repeated after `preparation`. */
  get isInterrupted(): boolean {
    return this.#replica.state.isInterrupted;
  }

  /** The reads for which the last `applyState` was interrupted, because they would have blocked the event loop. */
  get preparation(): Promise<void> | undefined {
    return this.#preparation;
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
    return this.#replica.state.partition;
  }

  /** Whether this replica is a follower that is in the ISR according to the latest metadata. */
  get isInSyncFollower(): boolean {
    return this.role === 'follower' && this.assignment.isr.includes(this.#replica.options.nodeId);
  }

  get settings(): TopicSettings {
    return this.#replica.settings;
  }

  get highWatermark(): Offset {
    return this.#replica.highWatermark;
  }

  /**
   * The offset that a new leader's high watermark must reach to cover all that earlier leaders may have acknowledged
   * (KIP-207). Undefined once it has, and on a follower.
   */
  get catchUpOffset(): Offset | undefined {
    const state = this.leaderState;
    return state !== undefined && state.highWatermark < state.epochStartOffset ? state.epochStartOffset : undefined;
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

  /** Returns an error if this broker cannot serve clients as leader in `currentLeaderEpoch`. NO_EPOCH skips that check. */
  leaderError(currentLeaderEpoch: number): ErrorName | undefined {
    return this.settings.isRestoring ? 'KAFKA_STORAGE_ERROR' : this.replicationError(currentLeaderEpoch);
  }

  /** Like `leaderError`, for followers, which also replicate a topic that is being restored. */
  replicationError(currentLeaderEpoch: number): ErrorName | undefined {
    if (this.role !== 'leader' && this.role !== 'follower') return 'KAFKA_STORAGE_ERROR';
    if (currentLeaderEpoch !== NO_EPOCH) {
      if (currentLeaderEpoch < this.leader.leaderEpoch) return 'FENCED_LEADER_EPOCH';
      if (currentLeaderEpoch > this.leader.leaderEpoch) return 'UNKNOWN_LEADER_EPOCH';
    }
    return this.role === 'leader' ? undefined : 'NOT_LEADER_OR_FOLLOWER';
  }

  /**
   * Applies the partition's state from the metadata log, becoming leader or follower. This broker must be a replica.
   * `mirror` is the partition's mirror state, if it has one.
   */
  applyState(partition: PartitionState, mirror: MirrorPartition | undefined): void {
    this.#preparation = undefined;
    this.#handle({ kind: 'partition-changed', partition, mirror });
  }

  /**
   * Applies the committed remote log, and the topic's settings, which the same metadata change may have changed. Call it
   * before `applyState` for that change, so that a new leader never begins without it.
   */
  applyRemoteLog(remoteLog: RemoteLogState | undefined, { leaderEpoch }: PartitionState): void {
    this.tiering.committed = remoteLog;
    this.#handle({ kind: 'topic-changed', leaderEpoch });
  }

  /** Deletes committed records below `before`. Returns the new log start offset. */
  deleteRecordsBefore(before: Offset): Result<Offset> {
    const start = this.#replica.onLog(() => this.log.deleteRecordsBefore(before));
    this.#replica.events.onRecordsDeleted();
    return start;
  }

  /** Deletes the committed segments that exceed the retention limits and returns their number. Throws DiskError. */
  deleteOldSegments(now: TimestampMs): number {
    const { logStartOffset } = this.log;
    const segments = this.log.deleteOldSegments(now, this.tiering.applyTotalRetention(now));
    if (segments > 0 || this.log.logStartOffset > logStartOffset) this.#replica.events.onRecordsDeleted();
    void this.tiering.deleteUploadedSegments();
    return segments;
  }

  /** Applies a changed topic configuration. */
  reconfigure(settings: TopicSettings): void {
    this.#replica.settings = settings;
    this.log.reconfigure(settings.log);
    this.#replica.acknowledged.setFlushMessages(settings.flushMessages);
    this.asLeader.applySettings();
  }

  /** Fails waiting requests when the replica is removed or the broker stops. The log is closed by its log directory. */
  close(error: ErrorName): void {
    this.#handle({ kind: 'closed', error });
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
    if (this.role === 'offline') return;
    const isFull = this.log.failure === undefined && error instanceof DiskError && error.isOutOfSpace;
    if (isFull) this.directory.diskSpace.markFull(error);
    else this.#handle({ kind: 'log-failed', error: this.log.failure ?? error });
  }

  /** Takes the partition offline until the broker restarts, because its log directory has failed. */
  goOffline(): void {
    this.#handle({ kind: 'directory-failed' });
  }

  #leadAfterRestart(markers: readonly Buffer[]): Result<void> {
    this.#handle({ kind: 'recovered', markers });
    if (this.role === 'leader') return success(undefined);
    return failure('KAFKA_STORAGE_ERROR', 'The log could not append the lost transaction markers.');
  }

  /** An event that an effect causes waits until all effects before it have been executed, so nothing is re-entered. */
  #handle(event: ReplicaEvent): void {
    this.#queue.push(event);
    if (this.#queue.length > 1) return;
    try {
      for (const next of this.#queue) {
        const { state, effects } = nextReplicaState(this.#replica.state, next, this.#facts());
        this.#replica.state = state;
        for (const effect of effects) this.#execute(effect);
      }
    } finally {
      this.#queue.length = 0;
    }
  }

  #facts(): ReplicaFacts {
    const { log, settings, highWatermark } = this.#replica;
    return {
      allowsUncleanElection: settings.allowsUncleanElection,
      topicFirstLocalEpoch: settings.firstLocalEpoch,
      logFirstLocalEpoch: log.firstLocalEpoch,
      logEndOffset: log.logEndOffset,
      highWatermark,
      hasMissingRecords: this.hasMissingRecords,
      isTiered: log.isTiered,
      remoteLog: this.tiering.facts,
    };
  }

  #execute(effect: ReplicaEffect): void {
    const { state, events, newProducers, acknowledged } = this.#replica;
    switch (effect.kind) {
      case 'adopt-metadata':
        this.asFollower.leaderIs(state.leader.leaderId);
        if (effect.isNewEpoch) newProducers.epochBegan(state.partition, this.log.logEndOffset);
        if (this.settings.isReadOnlyMirror) newProducers.clear();
        return;
      case 'end-leadership':
        this.asFollower.leaderMinCleanOffset = ZERO_OFFSET;
        return this.asLeader.end(effect.error);
      case 'begin-leadership':
        return this.asLeader.begin(state.partition);
      case 'update-leader':
        return this.asLeader.update(state.partition);
      case 'recover-from-remote-log':
        return this.tiering.recover();
      case 'announce-role':
        return events.onRoleChanged();
      case 'abort-mirrored-transactions':
        return this.asLeader.abortMirroredTransactions();
      case 'stop-work':
        acknowledged.close();
        return this.tiering.close();
      case 'fail-directory':
        return events.onFailed(effect.error);
      case 'run':
        return this.#handle({
          kind: 'operation-ended',
          isOk: this.#prepare(effect.operation) && this.#run(effect.operation).ok,
        });
    }
  }

  /** Returns false if the operation must first read from the disk, and starts those reads. */
  #prepare(operation: DiskOperation): boolean {
    if (operation.kind === 'truncate') this.#preparation = this.log.prepareTruncation(operation.offset);
    else if (operation.kind === 'mark-mirrored')
      this.#preparation = this.log.prepareMirroring(operation.firstLocalEpoch);
    else return true;
    return this.#preparation === undefined;
  }

  #run(operation: DiskOperation): Result<unknown> {
    const replica = this.#replica;
    const { log, leader, missingRecords, options } = replica;
    const { logEndOffset } = log;
    switch (operation.kind) {
      case 'mark-mirrored':
        return replica.onLog(() => success(log.markMirrored(operation.firstLocalEpoch)));
      case 'drop-missing-records':
        options.logger.warn('leading without the missing records, because unclean.leader.election.enable is true', {
          ...this.topicPartition,
          logEndOffset,
        });
        return replica.onLog(() => {
          missingRecords?.resolve();
          replica.missingRecords = undefined;
          return success(undefined);
        });
      case 'truncate':
        options.logger.warn('truncating mirror partition to follow its source', {
          ...this.topicPartition,
          offset: operation.offset,
          logEndOffset,
        });
        return this.asFollower.truncateTo(operation.offset);
      case 'restart-log':
        return this.asFollower.restartAt(operation.offset);
      case 'apply-remote-log':
        return success(this.tiering.apply());
      case 'assign-epoch':
        return replica.onLog(() => success(log.assignEpochStartOffset(leader.leaderEpoch, logEndOffset)));
      case 'append-markers':
        for (const marker of operation.markers) {
          const appended = this.asLeader.append(marker);
          if (!appended.ok) return appended;
        }
        return success(undefined);
    }
  }
}

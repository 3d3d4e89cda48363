import type { PartitionLog, UploadBacklog, UploadMark, UploadSource } from '@milena/log-store';
import {
  hasRemoteRecords,
  maxOffset,
  minOffset,
  success,
  ZERO_OFFSET,
  type Offset,
  type RemoteLogState,
  type Result,
  type TimestampMs,
} from '@milena/model';
import { DiskError } from '@milena/platform';
import type { ReplicaFacts } from '@milena/replication';
import type { LocalReplica } from '../replica/local-replica';
import { onDisk } from '../replica/on-disk';
import { producersWithLostMarker } from './lost-markers';
import type { RemoteLogs } from './remote-logs';
import { RemoteRecovery, type RecoveryOwner, type RemoteRecoveryStatus } from './remote-recovery';

/**
 * Why a replica has nothing to upload now.
 * - `not-leader`: this broker does not lead the partition, or its topic is not tiered.
 * - `restarting-log`: the leader waits for the state at the end of the remote log.
 * - `copy-disabled`, `copy-lag`: the topic's `remote.log.copy.disable` or `remote.copy.lag.*`.
 * - `active-segment`: no closed segment has records beyond the remote end, and no recovery point needs any.
 * - `not-replicated`, `open-transaction`: the next segment ends above the high watermark, or the last stable offset.
 * - `local-corruption`: a repair has not finished, or the segments that follow the remote end are lost.
 */
export type UploadBlocker =
  | 'not-leader'
  | 'restarting-log'
  | 'copy-disabled'
  | 'copy-lag'
  | 'active-segment'
  | 'not-replicated'
  | 'open-transaction'
  | 'local-corruption';

/** One replica's side of tiered storage (decision 86): what it may upload, delete and skip, given the committed remote log. */
export class PartitionTiering {
  /** The state in the latest metadata. Only `Partition` assigns it. */
  committed: RemoteLogState | undefined;
  #recovery: RemoteRecovery | undefined;
  #reportedLocalStart: Offset | undefined;
  /** The end of the stable closed segments at the last `stableOffsetAdvanced`. */
  #uploadableEnd: Offset = ZERO_OFFSET;
  /** Where the last `requestUpload` found the end of the log. It holds only for that log and leader epoch. */
  #requested: { readonly mark: UploadMark; readonly log: PartitionLog; readonly leaderEpoch: number } | undefined;
  #isDeleting = false;
  #deletesAgain = false;
  readonly #loggedErrors = new Set<string>();
  #isClosed = false;
  /** The read for which `apply` has last waited. */
  #comparing: Promise<void> | undefined;

  constructor(
    private readonly replica: LocalReplica,
    /** Undefined on a broker without tiered storage. */
    readonly remoteLogs: RemoteLogs | undefined,
    readonly lead: RecoveryOwner['lead'],
  ) {}

  /** The committed remote log. Undefined before the first commit, and once tiering is off and the remote log is empty. */
  get remoteLog(): RemoteLogState | undefined {
    const { committed, replica } = this;
    if (committed === undefined || replica.settings.tiering !== undefined) return committed;
    // An unclean leader must still skip the offsets below the committed start: enabling tiering again deletes them.
    const isBehind =
      replica.leader.leaderId === replica.options.nodeId && replica.log.logEndOffset < committed.endOffset;
    const isOver = !hasRemoteRecords(committed) && !isBehind && replica.role !== 'restarting';
    return isOver ? undefined : committed;
  }

  /** Where the next upload begins. It is above the remote end if all remote records are deleted, and more. */
  get uploadOffset(): Offset {
    return maxOffset(this.remoteLog?.endOffset ?? ZERO_OFFSET, this.replica.log.logStartOffset);
  }

  /** Whether the records that follow the remote log are missing, because the local ones begin later. */
  get hasGap(): boolean {
    return this.uploadOffset < this.replica.log.localLogStartOffset;
  }

  /** The records that only local disks have. On a replica that disagrees with the remote log, it means nothing. */
  get backlog(): UploadBacklog {
    return this.replica.log.tiering.backlog(this.uploadOffset);
  }

  /** The bytes that a new follower of this leader would copy; undefined if it would not start at the remote end. */
  get newReplicaBytes(): number | undefined {
    const skipsAhead = this.replica.settings.tiering?.startsAtRemoteEnd === true;
    return this.remoteLog !== undefined && skipsAhead ? this.backlog.bytes : undefined;
  }

  /**
   * The first offset on this replica's disk, once tiering is turned off and neither local retention nor a restart of the
   * log can raise it. Undefined otherwise, and when the remote log has no more records. Also undefined behind a gap,
   * whose records may be in uploads that the metadata log has lost.
   */
  get finalLocalStart(): Offset | undefined {
    const isTurnedOff = this.replica.settings.tiering === undefined && hasRemoteRecords(this.committed);
    return isTurnedOff && this.agreesWithRemoteLog && !this.hasGap ? this.replica.log.localLogStartOffset : undefined;
  }

  /** The `finalLocalStart` of each replica by broker id, as far as this leader knows it. Empty on a follower. */
  get finalLocalStarts(): ReadonlyMap<number, Offset | undefined> {
    const { leaderState, options } = this.replica;
    return leaderState?.followerLocalLogStartOffsets().set(options.nodeId, this.finalLocalStart) ?? new Map();
  }

  /** Undefined unless the replica waits for the store, in order to restart its log or to restore its state. */
  get recoveryStatus(): RemoteRecoveryStatus | undefined {
    return this.#recovery?.status;
  }

  /** Why there is nothing to upload; undefined if `nextUpload` has something. */
  get uploadBlocker(): UploadBlocker | undefined {
    const { role, settings, log } = this.replica;
    if (settings.tiering === undefined) return 'not-leader';
    if (role !== 'leader') return role === 'restarting' ? 'restarting-log' : 'not-leader';
    if (this.#recovery?.lacksEpochs === true) return 'restarting-log';
    if (settings.tiering.isCopyDisabled) return 'copy-disabled';
    if (this.hasGap || log.integrity.hasStaleState) return 'local-corruption';
    const found = onDisk(() => success(log.tiering.firstClosedSegment(this.uploadOffset)));
    if (!found.ok) return 'local-corruption';
    const { pendingMark } = this;
    const endOffset = Math.min(found.value?.endOffset ?? Infinity, pendingMark?.endOffset ?? Infinity);
    if (endOffset === Infinity) return 'active-segment';
    if (endOffset > this.replica.readableEnd('uncommitted')) return 'not-replicated';
    if (endOffset > this.replica.readableEnd('committed')) return 'open-transaction';
    if (found.value === undefined || pendingMark !== undefined) return undefined;
    const { retentionTimestamp, newerBytes } = found.value;
    const { copyLagMs = Infinity, copyLagBytes = Infinity } = settings.tiering;
    const ageMs = this.replica.options.clock.wallMs() - retentionTimestamp;
    // Neither timestamps in the future nor the lack of any limit may delay an upload for ever.
    const isDelayed = ageMs >= 0 && ageMs < copyLagMs && newerBytes < copyLagBytes;
    return isDelayed && Math.min(copyLagMs, copyLagBytes) < Infinity ? 'copy-lag' : undefined;
  }

  /** Returns the records from `uploadOffset` on that are due for upload, if any. Errors: those of `LogTiering.uploadSource`. */
  async nextUpload(): Promise<Result<UploadSource | undefined>> {
    if (this.uploadBlocker !== undefined) return success(undefined);
    const { replica } = this;
    return replica.log.tiering.uploadSource(this.uploadOffset, replica.readableEnd('committed'), this.pendingMark);
  }

  /** The end of the records that a recovery point waits for; undefined if they are uploaded. */
  get pendingMark(): UploadMark | undefined {
    const { log, leader } = this.replica;
    const requested = this.#requested;
    const isCurrent = requested?.log === log && requested.leaderEpoch === leader.leaderEpoch;
    if (!isCurrent || requested.mark.endOffset <= this.uploadOffset) this.#requested = undefined;
    return this.#requested?.mark;
  }

  /**
   * Has this leader upload all records that its log has now, once they are stable, and without a roll. Returns their end,
   * or undefined while the producer state is being repaired. A later call replaces the request.
   */
  requestUpload(): Offset | undefined {
    const { log, leader } = this.replica;
    if (log.integrity.hasStaleState) return undefined;
    if (log.logEndOffset > this.uploadOffset)
      this.#requested = { mark: log.tiering.mark(), log, leaderEpoch: leader.leaderEpoch };
    this.reportDue();
    return log.logEndOffset;
  }

  /** Rolls the leader's active segment if it is `remote.upload.interval.ms` old, and has the only records to upload. */
  rollIfQuiet(): void {
    if (!this.#isActiveSegmentOld(this.uploadOffset) || this.uploadBlocker !== 'active-segment') return;
    if (this.#roll()) this.reportDue();
  }

  /** A follower rolls as often as its leader, or the records that the leader has uploaded would stay in its active segment. */
  #rollIfPartlyUploaded(): void {
    const { log } = this.replica;
    const hasUploaded = log.tiering.closedEnd(log.logEndOffset) < this.#uploadedEnd();
    if (hasUploaded && this.#isActiveSegmentOld(ZERO_OFFSET)) this.#roll();
  }

  /** Whether the active segment is `remote.upload.interval.ms` old, and has records from offset `from` on. */
  #isActiveSegmentOld(from: Offset): boolean {
    const { log, settings, options } = this.replica;
    const sinceMs = log.tiering.activeSinceMs(from);
    // A wall clock that was set back must not delay the roll until it has caught up.
    const ageMs = sinceMs === undefined ? -1 : Math.abs(options.clock.wallMs() - sinceMs);
    return ageMs >= (settings.tiering?.uploadIntervalMs ?? Infinity);
  }

  #roll(): boolean {
    return this.replica.onLog(() => success(this.replica.log.roll())).ok;
  }

  /** Notifies tiered storage if this broker leads the partition, and the partition is tiered or has just been. */
  reportDue(): void {
    const { settings, log, role, options } = this.replica;
    if ((settings.tiering !== undefined || log.isTiered) && role === 'leader') this.remoteLogs?.onDue(options);
  }

  /** Notifies tiered storage if another closed segment of a leader has become stable. */
  stableOffsetAdvanced(): void {
    const { replica } = this;
    if (replica.settings.tiering === undefined || replica.role !== 'leader') return;
    const uploadableEnd = replica.log.tiering.closedEnd(replica.readableEnd('committed'));
    if (uploadableEnd !== this.#uploadableEnd) this.reportDue();
    this.#uploadableEnd = uploadableEnd;
  }

  /** Applies the remote log and the settings to the log. A replica that is neither tiered nor was does nothing. */
  apply(): void {
    // First, because a log that stops being tiered reports nothing afterwards. The work begins only later.
    this.reportDue();
    const { replica, remoteLog } = this;
    const { log, role } = replica;
    if (role === 'offline' || this.#isClosed) return;
    if (remoteLog === undefined && !log.isTiered) return;
    const { logStartOffset, localLogStartOffset } = log;
    // No commit has dropped the records before the local ones, so the metadata log has lost some. The log start must stay.
    const droppedEnd = maxOffset(logStartOffset, this.committed?.endOffset ?? ZERO_OFFSET);
    if (remoteLog === undefined && droppedEnd < localLogStartOffset) return this.#warnOfLostCommits();
    if (remoteLog === undefined && replica.settings.tiering !== undefined) return;
    const comparing = remoteLog && log.tiering.prepareComparison(remoteLog);
    if (comparing !== undefined) return this.#applyAfter(comparing);
    const applied = replica.onLog(() =>
      remoteLog === undefined ? success(log.tiering.disable()) : this.#adopt(remoteLog),
    );
    if (log.logStartOffset > logStartOffset) replica.events.onRecordsDeleted();
    if (!applied.ok || remoteLog === undefined) return;
    if (this.finalLocalStart !== this.#reportedLocalStart) replica.events.onFinalLocalStartChanged();
    this.#reportedLocalStart = this.finalLocalStart;
    this.#warnIfUnreachable(remoteLog);
    this.recover();
    void this.deleteUploadedSegments();
  }

  #applyAfter(comparing: Promise<void>): void {
    // A replica that was elected meanwhile waits in its recovery.
    this.recover();
    if (this.#comparing === comparing) return;
    this.#comparing = comparing;
    void comparing.then(() => this.apply());
  }

  #adopt(remote: RemoteLogState): Result<unknown> {
    const { replica } = this;
    const { log } = replica;
    log.tiering.enable(remote);
    // No commit has dropped the records of a gap, and an upload that the metadata log has lost may have them.
    const keepsGap = replica.settings.tiering !== undefined && this.hasGap && !log.isRestarting;
    if (!hasRemoteRecords(remote) && !keepsGap) log.tiering.dropRemotePart();
    if (!log.tiering.agreesWith(remote)) return success(undefined);
    // Only committed records are uploaded, but a follower learns the high watermark late, and a checkpoint is stale.
    replica.raiseHighWatermark(remote.endOffset);
    const start = minOffset(remote.startOffset, replica.highWatermark);
    return start > log.logStartOffset ? log.deleteRecordsBefore(start) : success(undefined);
  }

  #warnIfUnreachable({ startOffset, endOffset }: RemoteLogState): void {
    if (this.remoteLogs !== undefined || startOffset === endOffset) return;
    this.#logOnce(
      'partition is tiered, but this broker lacks remote.log.storage.system.enable=true: it uploads nothing, retains its local segments, and cannot serve remote records',
    );
  }

  #warnOfLostCommits(): void {
    this.#logOnce(
      'the first records of the partition are in the object store, but the metadata log has no remote log; set remote.storage.enable=true, and run milena topic rebuild-manifest',
    );
  }

  #logOnce(message: string): void {
    const { log, options } = this.replica;
    if (this.#loggedErrors.has(message)) return;
    this.#loggedErrors.add(message);
    options.logger.error(message, { ...options.topicPartition, localLogStart: log.localLogStartOffset });
  }

  /** Whether the log continues the remote log. If not, the replica must not lead. */
  get agreesWithRemoteLog(): boolean {
    const { remoteLog } = this;
    return remoteLog === undefined || this.replica.log.tiering.agreesWith(remoteLog);
  }

  /** How the log relates to the remote log, for the choice of the replica's role. */
  get facts(): ReplicaFacts['remoteLog'] {
    const { remoteLog } = this;
    if (remoteLog === undefined) return undefined;
    const hasLostMarkers = producersWithLostMarker(this.replica.log, remoteLog).length > 0;
    return { endOffset: remoteLog.endOffset, isContinued: this.agreesWithRemoteLog, hasLostMarkers };
  }

  /** Starts to get from the remote log whatever the replica needs in its current role. */
  recover(): void {
    if (this.remoteLog !== undefined) this.#startedRecovery()?.start();
  }

  #startedRecovery(): RemoteRecovery | undefined {
    return this.#isClosed ? undefined : (this.#recovery ??= new RemoteRecovery(this.replica, this));
  }

  /** Whether a follower must not fetch yet. An empty one begins to restart at the remote end (KIP-1023). */
  delaysFetch(nowMs: number): boolean {
    if (this.committed === undefined) return false;
    const { log, settings } = this.replica;
    const isEmpty = log.logStartOffset === log.logEndOffset;
    if (isEmpty && settings.tiering?.startsAtRemoteEnd === true && !this.agreesWithRemoteLog)
      this.#startedRecovery()?.skipAhead(undefined);
    return this.#recovery?.delaysFetch(nowMs) === true;
  }

  /** Handles OFFSET_MOVED_TO_TIERED_STORAGE: the leader no longer has the next records of this follower. */
  offsetMoved(leaderLocalStart: number): void {
    this.#startedRecovery()?.skipAhead(leaderLocalStart < 0 ? Infinity : leaderLocalStart);
  }

  /**
   * Returns the offset below which total retention may delete local segments. Records are deleted only from the start of
   * the log, so the leader first deletes the remote log, once all of it has expired. That needs no object store; parts of
   * the remote log are deleted by `remote-log-manager`. Followers adopt the leader's log start offset. Throws DiskError.
   */
  applyTotalRetention(now: TimestampMs): Offset {
    const { remoteLog, replica } = this;
    const { log, highWatermark, leaderState } = replica;
    const isPaused = replica.settings.tiering !== undefined && this.remoteLogs?.isRetentionPaused === true;
    if (remoteLog === undefined) return isPaused ? log.logStartOffset : highWatermark;
    if (leaderState === undefined || this.remoteLogs?.mayApplyRetention === false) return log.logStartOffset;
    if (log.logStartOffset >= remoteLog.endOffset) return highWatermark;
    const { retentionMs = Infinity, retentionBytes = Infinity } = log.config;
    if (now - remoteLog.maxTimestamp <= retentionMs && this.backlog.bytes < retentionBytes) return log.logStartOffset;
    return log.deleteRecordsBefore(remoteLog.endOffset).ok ? highWatermark : log.logStartOffset;
  }

  /** Counts the offsets that total retention would delete if it applied now, and the remote log retained nothing. */
  countExpiredLocalOffsets(): Result<number> {
    const { log, highWatermark, options } = this.replica;
    return onDisk(() => success(log.countExpiredOffsets(options.clock.wallMs(), highWatermark)));
  }

  /** Applies local retention. A failure is logged, and the next commit or retention check tries again. */
  async deleteUploadedSegments(): Promise<void> {
    this.#deletesAgain = true;
    if (this.#isDeleting || this.committed === undefined) return;
    const { logger, topicPartition, clock } = this.replica.options;
    this.#isDeleting = true;
    try {
      while (this.#deletesAgain) {
        this.#deletesAgain = false;
        const { log, settings } = this.replica;
        const limits = settings.tiering?.localRetention;
        const uploadedEnd = (): Offset => (log === this.replica.log ? this.#uploadedEnd() : ZERO_OFFSET);
        if (limits === undefined || uploadedEnd() <= log.localLogStartOffset) return;
        this.#rollIfPartlyUploaded();
        const segments = await log.tiering.deleteUploadedSegments({
          limits,
          now: clock.wallMs(),
          uploadedEnd,
          confirm: (end) => this.#isStoredBelow(end),
        });
        const facts = { ...topicPartition, segments, localLogStart: log.localLogStartOffset };
        if (segments > 0) logger.info('deleted uploaded log segments due to local retention', facts);
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      logger.error('failed to apply local retention; retrying at the next retention check', {
        ...topicPartition,
        error,
      });
    } finally {
      this.#isDeleting = false;
    }
  }

  /**
   * Resolves to whether the store may lack uploaded records of this replica, which is being removed. The other replicas
   * may start later. Undefined if the replica has no uploaded record.
   */
  mayHaveLastCopy(): Promise<boolean> | undefined {
    const { log, options } = this.replica;
    const end = minOffset(this.remoteLog?.endOffset ?? ZERO_OFFSET, log.logEndOffset);
    if (end <= log.localLogStartOffset || this.remoteLogs === undefined) return undefined;
    return this.#isStoredBelow(end).then((isStored) => {
      const message =
        'failed to find the records of a removed replica in the object store; retaining it as a stray directory';
      if (!isStored) options.logger.warn(message, { ...options.topicPartition });
      return !isStored;
    });
  }

  /** A commit does not prove that an object still exists: a lifecycle rule or an interrupted copy may have lost it. */
  async #isStoredBelow(to: Offset): Promise<boolean> {
    const { remoteLog } = this;
    const { log, options } = this.replica;
    if (remoteLog === undefined || this.remoteLogs === undefined) return false;
    return this.remoteLogs.hasSegments(options, remoteLog, { from: log.localLogStartOffset, to });
  }

  /** The offset below which this broker can read every record of its log from the remote log. */
  #uploadedEnd(): Offset {
    const { remoteLog } = this;
    const { log, settings } = this.replica;
    const isReadable = !this.#isClosed && this.remoteLogs?.mayApplyRetention === true && settings.tiering !== undefined;
    if (!isReadable || remoteLog === undefined || !log.isTiered || !this.agreesWithRemoteLog) return ZERO_OFFSET;
    return remoteLog.startOffset <= log.logStartOffset ? remoteLog.endOffset : ZERO_OFFSET;
  }

  /** Stops all work, for a replica that is removed or offline. */
  close(): void {
    this.#isClosed = true;
    this.#recovery?.close();
  }
}

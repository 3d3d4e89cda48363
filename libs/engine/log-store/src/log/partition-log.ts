import {
  failure,
  minOffset,
  success,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import type { DiskError } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import type { ProducerEntry, EpochEnd } from '@milena/replication';
import { appendAsFollower, appendAsLeader } from '../changes/append-batches';
import type { CleanableBounds, CleanablePart } from '../compaction/cleanable-part';
import { compactLog } from '../compaction/compact-log';
import type { Compaction, CompactionRequest } from '../compaction/compaction-request';
import { findCleanablePart } from '../compaction/find-cleanable-part';
import { countExpiredOffsets, deleteOldSegments, deleteRecordsBefore } from '../changes/delete-segments';
import { LogIntegrity } from '../integrity/log-integrity';
import { findGapStart } from '../reads/find-gap-start';
import { PreparedChange } from '../changes/prepared-change';
import { runRead } from '../reads/run-read';
import { fetchRecords, type FetchAttempt } from '../reads/fetch-records';
import type { LogConfig } from '../base/log-config';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import { markMirrored, MIRRORING } from '../changes/mark-mirrored';
import type {
  LogAppend,
  LogFetch,
  LogRead,
  LogReadResult,
  LogRecovery,
  TimestampedOffset,
} from '../state/partition-log-types';
import { TRUNCATION } from '../changes/plan-truncation';
import { findAborted, readLog } from '../reads/query-log';
import type { RemoteReader, TieredLog } from '../state/remote-reader';
import { maxTimestampOf, searchByTime, searchMaxTimestamp } from '../reads/search-remote';
import { renameLog, type FormerLog } from '../changes/rename-log';
import { rollLog } from '../changes/roll-log';
import type { ReadSteps } from '../base/read-steps';
import type { AbortedTransaction } from '../segments/transaction-index';
import { LogTiering } from '../tiering/log-tiering';
import { truncateFullyAndStartAt, truncateTo } from '../changes/truncate-log';
import type { LogCorruption } from '../segments/corrupt-range';

/**
 * The log of one partition on disk, in Kafka's file format, used for both data partitions and the metadata log. It has
 * a single owner. An append survives `kill -9` once `writtenOffset` has passed it, and is durable after a later `flush`.
 * A write that finds the disk full waits in the queue. Any other failed write, and a failed fsync, marks the log as
 * failed permanently: `failure` is set, methods that return a Result return
 * KAFKA_STORAGE_ERROR, and the others throw `failure`.
 */
export class PartitionLog {
  readonly #truncation = new PreparedChange(TRUNCATION);
  readonly #mirroring = new PreparedChange(MIRRORING);
  #isClosed = false;
  #tiering: LogTiering | undefined;

  constructor(private readonly log: LogState) {}

  /** Finds and repairs corruption in this log. */
  get integrity(): LogIntegrity {
    return new LogIntegrity(this.log, () => !this.#isClosed && this.failure === undefined);
  }

  /** Uploads, local retention and restarts of a tiered log. */
  get tiering(): LogTiering {
    return (this.#tiering ??= new LogTiering(this.log, () => this.unusable === undefined));
  }

  /** Whether the log stores its log start offset apart from its first segment; see `LogTiering.enable`. */
  get isTiered(): boolean {
    return this.log.startMarker.offset !== undefined;
  }

  /** Whether `LogTiering.restartAt` has begun and has not succeeded. The log must not be appended to meanwhile. */
  get isRestarting(): boolean {
    return this.log.isRestarting;
  }

  get topicPartition(): TopicPartition {
    return this.log.options.topicPartition;
  }

  get dir(): string {
    return this.log.options.dir;
  }

  get topicId(): Uuid | undefined {
    return this.log.metadata.topicId;
  }

  get config(): LogConfig {
    return this.log.config;
  }

  /** The first offset that clients may read. */
  get logStartOffset(): Offset {
    return this.log.logStartOffset;
  }

  /** The first readable offset on this disk. It is above `logStartOffset` only if the records between are tiered. */
  get localLogStartOffset(): Offset {
    return localLogStartOffset(this.log);
  }

  get logEndOffset(): Offset {
    return this.log.logEndOffset;
  }

  /** The log end offset, or the base offset of the last batch if its leader epoch may have a flipped bit (decision 101). */
  get confirmedEndOffset(): Offset {
    return this.log.doubtfulFrom ?? this.log.logEndOffset;
  }

  /** The kernel has all records below this offset. The others are in the queue of the log directory. */
  get writtenOffset(): Offset {
    return this.log.unwritten.firstOffset ?? this.log.logEndOffset;
  }

  /** The listener that is called when the writer thread has advanced `writtenOffset`. */
  set onWritten(listener: () => void) {
    this.log.unwritten.onWritten = listener;
  }

  /** The latest epoch in the leader epoch cache, or -1 if the cache is empty. */
  get latestEpoch(): number {
    return this.log.epochs.latestEpoch;
  }

  /** Number of truncations since the log was opened. A reader compares it across a wait. */
  get truncations(): number {
    return this.log.truncations;
  }

  /** Number of deletions and replacements of segments since the log was opened. A reader compares it across a wait. */
  get segmentRemovals(): number {
    return this.log.segments.removals;
  }

  /** The first offset that has not been compacted. */
  get firstDirtyOffset(): Offset {
    return this.log.firstDirtyOffset;
  }

  /**
   * The offset below which the log is compacted and durable. No tombstone below it has a record left to
   * delete in this log, and no transaction marker below it can be lost.
   */
  get cleanOffset(): Offset {
    return minOffset(this.firstDirtyOffset, this.recoveryPoint);
  }

  /**
   * The offset below which the log may lack tombstones and transaction markers, because compaction removed them here or
   * in the log that this one was copied from. Another log that ends below this offset must not be continued from this one.
   */
  get purgeOffset(): Offset {
    return this.log.purgeMarker.offset;
  }

  /**
   * All records below this offset are durable. After an unclean shutdown it starts from the checkpointed value; flush
   * to advance it.
   */
  get recoveryPoint(): Offset {
    return this.log.flusher.recoveryPoint;
  }

  get sizeInBytes(): number {
    return this.log.segments.sizeInBytes;
  }

  /** A timestamp that no record of the log exceeds, or -1 if no record has one. It needs no I/O. */
  get maxTimestamp(): number {
    return maxTimestampOf(this.log, this);
  }

  /** Number of segments. It is 0 until the first append creates the partition directory. */
  get segmentCount(): number {
    return this.log.segments.all.length;
  }

  get failure(): DiskError | undefined {
    return this.log.flusher.failure;
  }

  get recovery(): LogRecovery {
    return this.log.recovery;
  }

  /** Returns the state of all known producers (DescribeProducers), least recently active first. */
  producers(): Iterable<ProducerEntry> {
    return this.log.producers.entries();
  }

  get producerCount(): number {
    return this.log.producers.size;
  }

  producer(producerId: ProducerId): ProducerEntry | undefined {
    return this.log.producers.entry(producerId);
  }

  /** The producers whose open transaction began in a mirrored batch, oldest first. */
  mirroredTransactions(): readonly ProducerEntry[] {
    return this.log.producers.mirroredTransactions();
  }

  /** The batches with a lower leader epoch are mirrored. Undefined if the log has never been a mirror. */
  get firstLocalEpoch(): number | undefined {
    return this.log.mirrorMarker.firstLocalEpoch;
  }

  /** Like `prepareTruncation`, for `markMirrored`, which may have to rebuild the producer state. */
  prepareMirroring(firstLocalEpoch: number): Promise<void> | undefined {
    return this.unusable === undefined ? this.#mirroring.prepare(this.log, firstLocalEpoch) : undefined;
  }

  /**
   * Stores that the batches below leader epoch `firstLocalEpoch` come from another cluster (decision 88), so that they
   * leave no producer state except for open transactions. Call it before they are appended. Throws DiskError.
   */
  markMirrored(firstLocalEpoch: number): void {
    markMirrored(this.#working(), firstLocalEpoch, this.#mirroring);
  }

  /**
   * Returns the last stable offset, which bounds read_committed consumers and compaction: the lower of the high
   * watermark and the first offset of the oldest transaction that is open or whose marker is not yet replicated. Never
   * below the log start offset.
   */
  lastStableOffset(highWatermark: Offset): Offset {
    return this.log.producers.lastStableOffset(highWatermark, this.log.logStartOffset);
  }

  /**
   * Returns the aborted transactions with records in [from, upTo), ordered by the offset of their abort marker, which
   * may be beyond `upTo`. The list is complete up to the last stable offset. Errors: CORRUPT_MESSAGE,
   * KAFKA_STORAGE_ERROR.
   */
  abortedTransactionsAsync(from: Offset, upTo: Offset): Promise<Result<readonly AbortedTransaction[]>> {
    const { log } = this;
    return this.#guardedAsync(() =>
      runRead(log, function* () {
        return success(yield* findAborted(log, from, upTo));
      }),
    );
  }

  /** The KAFKA_STORAGE_ERROR that methods return because the log has failed or is closed; otherwise undefined. */
  get unusable(): TieredLog['unusable'] {
    if (this.failure !== undefined) return failure('KAFKA_STORAGE_ERROR', this.failure.message);
    return this.#isClosed ? failure('KAFKA_STORAGE_ERROR', `the log in ${this.dir} is closed`) : undefined;
  }

  #guarded<T>(run: () => Result<T>): Result<T> {
    return this.unusable ?? run();
  }

  async #guardedAsync<T>(run: () => Promise<Result<T>>): Promise<Result<T>> {
    return this.unusable ?? run();
  }

  #working(): LogState {
    if (this.failure !== undefined) throw this.failure;
    return this.log;
  }

  /** Writes partition.metadata if the log has no topic id. Returns INCONSISTENT_TOPIC_ID if it has a different one. */
  assignTopicId(topicId: Uuid): Result<void> {
    return this.#guarded(() => this.log.metadata.assign(topicId));
  }

  /** Replaces the config. It applies from the next append on. */
  reconfigure(config: LogConfig): void {
    this.log.config = config;
  }

  /** Records that leader epoch `epoch` starts at `startOffset`. A new leader calls this before its first append. */
  assignEpochStartOffset(epoch: number, startOffset: Offset): void {
    const log = this.#working();
    if (log.epochs.assign(epoch, startOffset)) log.flusher.epochsChanged();
  }

  /**
   * Appends one or more complete, validated batches. Offsets, leader epoch and LogAppendTime are patched into `batches`
   * in place; records are not inspected. Errors: OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH,
   * RECORD_LIST_TOO_LARGE, CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR. Nothing is written on error. The producers from
   * `firstNewProducerId` on have written to no other log of this partition, so their first batch must have sequence 0
   * unless the log may have dropped their state (see `ProducerState.check`). A caller that appends one batch and has
   * already decoded it passes its `header`.
   */
  appendAsLeader(
    batches: Buffer,
    leaderEpoch: number,
    firstNewProducerId?: ProducerId,
    header?: BatchHeader,
  ): Result<LogAppend> {
    return this.#guarded(() => appendAsLeader(this.log, batches, leaderEpoch, firstNewProducerId, header));
  }

  /**
   * Appends batches from the partition leader (or Raft leader) unchanged. CRCs are verified, and offsets must increase
   * from the log end offset. Errors: CORRUPT_MESSAGE, OFFSET_OUT_OF_RANGE, KAFKA_STORAGE_ERROR.
   */
  appendAsFollower(batches: Buffer): Result<LogAppend> {
    return this.#guarded(() => appendAsFollower(this.log, batches));
  }

  /**
   * Reads complete batches from one segment: the entry point for every reader in a running broker (decision 64).
   *
   * The tail of the log, which this process wrote within `tailMs` and `tailBytes`, is `ready` at once. Older records are
   * `on-disk`. Their read runs off the event loop and verifies every batch: its result ends before a corrupt batch, and a
   * corrupt leader epoch is corrected from the leader epoch cache. Records below the local log start offset come from
   * `remoteReader`: `ready` if it has them cached, otherwise `remote`.
   *
   * Errors: OFFSET_OUT_OF_RANGE outside [log start offset, log end offset], CORRUPT_MESSAGE if the first batch is
   * corrupt, KAFKA_STORAGE_ERROR. Reading `LazyBytes` throws DiskError if the records have been deleted or truncated.
   */
  fetch(read: LogFetch & { readonly readNowMax?: never; readonly defersLargeBatch?: never }): FetchAttempt<Buffer>;
  fetch(read: LogFetch): FetchAttempt;
  fetch(read: LogFetch): FetchAttempt {
    return fetchRecords(this.log, read, this);
  }

  /**
   * Reads complete batches from one segment without verifying them, for an owner that does so itself, as Raft does. Errors:
   * those of `fetch`. Throws DiskError.
   */
  *read(read: LogRead): ReadSteps<Result<LogReadResult>> {
    return this.unusable ?? (yield* readLog(this.log, read));
  }

  /**
   * Finds the first record at or above both the log start offset and `from` whose timestamp is at least `timestamp`, in the
   * remote log too; success(undefined) if there is none. For a compressed batch, the offset is its base offset or `from`,
   * whichever is higher. Errors: those of `fetch`, and
   * REQUEST_TIMED_OUT if the object store has not responded by the monotonic time `deadlineMs`.
   */
  offsetForTimestampAsync(
    timestamp: TimestampMs,
    from = this.logStartOffset,
    deadlineMs = 0,
  ): Promise<Result<TimestampedOffset | undefined>> {
    return this.#guardedAsync(() => searchByTime({ log: this.log, owner: this, deadlineMs }, timestamp, from));
  }

  /**
   * Finds the first record with the largest timestamp (ListOffsets -3), with the errors of `offsetForTimestampAsync`. For a
   * compressed batch, the offset is its last offset.
   */
  offsetOfMaxTimestampAsync(deadlineMs = 0): Promise<Result<TimestampedOffset | undefined>> {
    return this.#guardedAsync(() => searchMaxTimestamp({ log: this.log, owner: this, deadlineMs }));
  }

  /** Provides the records below the local log start offset. Without it, reading them fails with KAFKA_STORAGE_ERROR. */
  set remoteReader(reader: RemoteReader | undefined) {
    this.log.remoteReader = reader;
  }

  /** The listener that is called each time an asynchronous read finds a corrupt batch. */
  set onCorruption(listener: ((corruption: LogCorruption) => void) | undefined) {
    this.log.onCorruption = listener;
  }

  /**
   * The listener that is called once, as soon as the log is marked as failed, even if that happens in the background
   * with no caller to see the error.
   */
  set onFailed(listener: (error: DiskError) => void) {
    this.log.flusher.onFailed = listener;
  }

  /** Returns the end offset of leader epoch `epoch` in this log (KIP-101, KIP-279). */
  endOffsetForEpoch(epoch: number): EpochEnd {
    return this.log.epochs.endOffsetFor(epoch, this.log.logEndOffset);
  }

  /** Returns the leader epoch of offset `at` according to the leader epoch cache, or -1 if unknown. */
  epochAt(at: Offset): number {
    return this.log.epochs.epochAt(at);
  }

  /**
   * Resolves to the start of the offset gap that contains the offset before `at`, but at least to the local log start
   * offset. Resolves to `at` if a batch contains that offset, or if a failed read leaves it unknown. Reads off the event loop.
   */
  async gapStartBefore(at: Offset): Promise<Offset> {
    return this.unusable === undefined ? findGapStart(this.log, at) : at;
  }

  /**
   * Reads what `truncateTo(to)` needs off the event loop. Returns undefined if that call would not block now. Otherwise
   * call this again once the promise has resolved, because the log may have changed. The promise never rejects:
   * `truncateTo` throws the error.
   */
  prepareTruncation(to: Offset): Promise<void> | undefined {
    return this.unusable === undefined ? this.#truncation.prepare(this.log, to) : undefined;
  }

  /**
   * Removes all batches that contain offsets from `to` on, and updates the leader epoch cache and producer state.
   * Returns true if data was removed. A mirrored log then ends with a batch, and never inside an offset gap.
   */
  truncateTo(to: Offset): boolean {
    return truncateTo(this.#working(), to, this.#truncation);
  }

  /**
   * Removes all data and starts an empty log at `startOffset`. The log start offset becomes `logStartOffset`, if given.
   */
  truncateFullyAndStartAt(startOffset: Offset, logStartOffset?: Offset): void {
    truncateFullyAndStartAt(this.#working(), startOffset, logStartOffset);
  }

  /**
   * Removes all data, so that the log can be copied from the start of `source`, and adopts the purge offset of
   * `source`. Throws DiskError.
   */
  startCopyOf(source: Pick<PartitionLog, 'logStartOffset' | 'purgeOffset'>): void {
    this.truncateFullyAndStartAt(source.logStartOffset);
    this.raisePurgeOffset(source.purgeOffset);
  }

  /** Raises the purge offset of a log that has a segment to at least `to`. Throws DiskError. */
  raisePurgeOffset(to: Offset): void {
    if (to <= this.purgeOffset) return;
    this.#working().purgeMarker.raiseTo(to);
    this.log.flusher.directoryChanged();
  }

  /**
   * Advances the log start offset to `before` and deletes the segments entirely below it. Returns OFFSET_OUT_OF_RANGE
   * above the log end offset.
   */
  deleteRecordsBefore(before: Offset): Result<Offset> {
    return this.#guarded(() => deleteRecordsBefore(this.log, before));
  }

  /**
   * Deletes segments by retention time and size, but no record at or above `highWatermark`. Returns the number of
   * deleted segments.
   */
  deleteOldSegments(now: TimestampMs, highWatermark: Offset): number {
    this.log.superseded.expire();
    this.log.reads.buffers.trim();
    return deleteOldSegments(this.#working(), now, highWatermark);
  }

  /** Counts the offsets that `deleteOldSegments` would delete. Throws DiskError. */
  countExpiredOffsets(now: TimestampMs, highWatermark: Offset): number {
    return countExpiredOffsets(this.#working(), now, highWatermark);
  }

  /** Returns the part of the log that is eligible for compaction. */
  cleanable(bounds: CleanableBounds): CleanablePart {
    return findCleanablePart(this.log, bounds);
  }

  /**
   * Compacts the closed segments below `request.upTo`: removes all but the latest record of each key, and expired
   * tombstones (KIP-534). Offsets do not change, and reads and appends continue meanwhile. Returns CORRUPT_MESSAGE if a
   * record cannot be read. Rejects with DiskError; if the disk was merely full, the log remains usable. Calls must not
   * overlap.
   */
  async compact(request: CompactionRequest): Promise<Result<Compaction>> {
    return compactLog(this.#working(), request, () => !this.#isClosed && this.failure === undefined);
  }

  /** Removes the state of idempotent producers that have not written for `producerIdExpirationMs`. */
  expireProducers(now: TimestampMs): void {
    this.log.producers.expire(now, this.log.config.producerIdExpirationMs);
  }

  /**
   * Closes the active segment and starts a new one at the log end offset, for example so that a snapshot can replace
   * the old one.
   */
  roll(): void {
    rollLog(this.#working());
  }

  /**
   * Makes everything appended before this call durable (batches, then leader epochs and directory entries) and resolves
   * to the new recovery point. Concurrent calls share fsyncs. Rejects with DiskError: a failed fsync marks the log as
   * failed, but after a full disk (`isOutOfSpace`) a later flush may succeed.
   */
  flush(): Promise<Offset> {
    return this.log.flusher.flush();
  }

  /** Whether a flush is in progress, for example the one that follows a roll. */
  get isFlushing(): boolean {
    return this.log.flusher.isFlushing;
  }

  /**
   * Renames the partition directory of a copy of `former` that is not flushing. The next flush makes that durable. Until the
   * rename is written and durable, `writtenOffset` and `recoveryPoint` are at most those of `former`. Throws DiskError.
   */
  renameTo(dir: string, former: FormerLog): void {
    renameLog(this.#working(), dir, former);
  }

  /** Reports that recovery-point-offset-checkpoint now durably contains this recovery point of the log. */
  recoveryPointCheckpointed(recoveryPoint: Offset): void {
    const { segments, unsyncedMarker } = this.log;
    // A truncation during the write has made the checkpoint stale already.
    if (segments.isEmpty || this.failure !== undefined || recoveryPoint > this.recoveryPoint) return;
    unsyncedMarker.checkpointed(recoveryPoint, { coversClosedSegments: recoveryPoint >= segments.active.baseOffset });
  }

  /** Flushes, writes a producer snapshot, trims the indexes and closes all files. A failed log only closes its files. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { segments, flusher, snapshots, producers, options } = this.log;
    try {
      if (this.failure !== undefined) return;
      await flusher.flush();
      if (segments.isEmpty || flusher.isUnchangedSinceShutdown) return;
      // The snapshot at the start of a tiered log cannot be rebuilt, so it is never overwritten.
      const isAtLocalStart = this.isTiered && this.logEndOffset === segments.first.baseOffset;
      if (!isAtLocalStart) snapshots.write(this.logEndOffset, producers);
      segments.active.deactivate();
      await segments.active.sync(true);
      await options.disk.fsyncDirectory(this.dir);
    } finally {
      await this.#closeFiles();
    }
  }

  /** Closes the files without writing anything more. Used for a partition that is being deleted. */
  async abandon(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.log.flusher.stop();
    await this.#closeFiles();
  }

  async #closeFiles(): Promise<void> {
    // Closing the queue drops the writes that wait for space. None of them was acknowledged, so that is no storage error.
    this.onFailed = () => undefined;
    for (const segment of this.log.segments.all) await segment.close();
    await this.log.superseded.close();
  }
}

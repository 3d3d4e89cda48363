import {
  failure,
  maxOffset,
  type Offset,
  type ProducerId,
  type Result,
  type TimestampMs,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import type { DiskError, SyncOptions } from '@milena/platform';
import type { ProducerEntry, EpochEnd } from '@milena/replication';
import { appendAsFollower, appendAsLeader } from './append-batches';
import type { CleanableBounds, CleanablePart } from './compaction/cleanable-part';
import { compactLog } from './compaction/compact-log';
import type { Compaction, CompactionRequest } from './compaction/compaction-request';
import { findCleanablePart } from './compaction/find-cleanable-part';
import { deleteOldSegments, deleteRecordsBefore } from './segments/delete-segments';
import type { LogConfig } from './log-config';
import type { LogState } from './log-state';
import type {
  LocatedRecords,
  LogAppend,
  LogRead,
  LogReadResult,
  LogRecovery,
  PartitionLog,
  TimestampedOffset,
} from './partition-log';
import { abortedTransactions, locateRecords, offsetForTimestamp, offsetOfMaxTimestamp, readLog } from './query-log';
import { rollLog } from './roll-log';
import type { AbortedTransaction } from './segments/transaction-index';
import { truncateFullyAndStartAt, truncateTo } from './truncate-log';

/**
 * The only implementation of `PartitionLog`: Kafka's segmented log on top of the `Disk` port. It rejects operations
 * once the log has failed.
 */
export class SegmentedLog implements PartitionLog {
  #isClosed = false;

  constructor(private readonly log: LogState) {}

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

  get logStartOffset(): Offset {
    return this.log.logStartOffset;
  }

  get logEndOffset(): Offset {
    return this.log.logEndOffset;
  }

  get latestEpoch(): number {
    return this.log.epochs.latestEpoch;
  }

  get firstDirtyOffset(): Offset {
    return this.log.firstDirtyOffset;
  }

  get recoveryPoint(): Offset {
    return this.log.flusher.recoveryPoint;
  }

  get sizeInBytes(): number {
    return this.log.segments.sizeInBytes;
  }

  get segmentCount(): number {
    return this.log.segments.all.length;
  }

  get failure(): DiskError | undefined {
    return this.log.flusher.failure;
  }

  get recovery(): LogRecovery {
    return this.log.recovery;
  }

  producers(): Iterable<ProducerEntry> {
    return this.log.producers.entries();
  }

  producer(producerId: ProducerId): ProducerEntry | undefined {
    return this.log.producers.entry(producerId);
  }

  lastStableOffset(highWatermark: Offset): Offset {
    return maxOffset(this.log.logStartOffset, this.log.producers.transactions.lastStableOffset(highWatermark));
  }

  abortedTransactions(from: Offset, upTo: Offset): readonly AbortedTransaction[] {
    return abortedTransactions(this.#working(), from, upTo);
  }

  #guarded<T>(run: () => Result<T>): Result<T> {
    if (this.failure !== undefined) return failure('KAFKA_STORAGE_ERROR', this.failure.message);
    if (this.#isClosed) return failure('KAFKA_STORAGE_ERROR', `the log in ${this.dir} is closed`);
    return run();
  }

  #working(): LogState {
    if (this.failure !== undefined) throw this.failure;
    return this.log;
  }

  assignTopicId(topicId: Uuid): Result<void> {
    return this.#guarded(() => this.log.metadata.assign(topicId));
  }

  reconfigure(config: LogConfig): void {
    this.log.config = config;
  }

  assignEpochStartOffset(epoch: number, startOffset: Offset): void {
    const log = this.#working();
    if (log.epochs.assign(epoch, startOffset)) log.flusher.epochsChanged();
  }

  appendAsLeader(batches: Buffer, leaderEpoch: number): Result<LogAppend> {
    return this.#guarded(() => appendAsLeader(this.log, batches, leaderEpoch));
  }

  appendAsFollower(batches: Buffer): Result<LogAppend> {
    return this.#guarded(() => appendAsFollower(this.log, batches));
  }

  read(read: LogRead): Result<LogReadResult> {
    return this.#guarded(() => readLog(this.log, read));
  }

  locate(read: LogRead, readNowMax: number): Result<LocatedRecords> {
    return this.#guarded(() => locateRecords(this.log, read, readNowMax));
  }

  endOffsetForEpoch(epoch: number): EpochEnd {
    return this.log.epochs.endOffsetFor(epoch, this.log.logEndOffset);
  }

  epochAt(at: Offset): number {
    return this.log.epochs.epochAt(at);
  }

  offsetForTimestamp(timestamp: TimestampMs, from?: Offset): Result<TimestampedOffset | undefined> {
    return this.#guarded(() => offsetForTimestamp(this.log, timestamp, from));
  }

  offsetOfMaxTimestamp(): Result<TimestampedOffset | undefined> {
    return this.#guarded(() => offsetOfMaxTimestamp(this.log));
  }

  truncateTo(to: Offset): boolean {
    return truncateTo(this.#working(), to);
  }

  truncateFullyAndStartAt(startOffset: Offset, logStartOffset?: Offset): void {
    truncateFullyAndStartAt(this.#working(), startOffset, logStartOffset);
  }

  deleteRecordsBefore(before: Offset): Result<Offset> {
    return this.#guarded(() => deleteRecordsBefore(this.log, before));
  }

  deleteOldSegments(now: TimestampMs, highWatermark: Offset): number {
    this.log.superseded.expire();
    return deleteOldSegments(this.#working(), now, highWatermark);
  }

  cleanable(bounds: CleanableBounds): CleanablePart {
    return findCleanablePart(this.log, bounds);
  }

  async compact(request: CompactionRequest): Promise<Result<Compaction>> {
    return compactLog(this.#working(), request, () => !this.#isClosed && this.failure === undefined);
  }

  expireProducers(now: TimestampMs): void {
    this.log.producers.expire(now, this.log.config.producerIdExpirationMs);
  }

  roll(): void {
    rollLog(this.#working());
  }

  flush(options?: SyncOptions): Promise<Offset> {
    return this.log.flusher.flush(options);
  }

  recoveryPointCheckpointed(recoveryPoint: Offset): void {
    const { segments, unsyncedMarker } = this.log;
    // A truncation during the write has made the checkpoint stale already.
    if (segments.isEmpty || this.failure !== undefined || recoveryPoint > this.recoveryPoint) return;
    unsyncedMarker.checkpointed(recoveryPoint, { coversClosedSegments: recoveryPoint >= segments.active.baseOffset });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { segments, flusher, snapshots, producers, options } = this.log;
    try {
      if (this.failure !== undefined) return;
      await flusher.flush();
      if (segments.isEmpty || flusher.isUnchangedSinceShutdown) return;
      snapshots.write(this.logEndOffset, producers);
      segments.active.deactivate();
      await segments.active.sync(true);
      await options.disk.fsyncDirectory(this.dir);
    } finally {
      await this.#closeFiles();
    }
  }

  async abandon(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.log.flusher.stop();
    await this.#closeFiles();
  }

  async #closeFiles(): Promise<void> {
    for (const segment of this.log.segments.all) await segment.close();
    await this.log.superseded.close();
  }
}

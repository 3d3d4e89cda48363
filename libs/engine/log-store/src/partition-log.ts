import type { LazyBytes } from '@milena/bytes';
import type { Offset, ProducerId, Result, TimestampMs, TopicPartition, Uuid } from '@milena/model';
import type { Clock, Disk, DiskError, Logger, SyncOptions } from '@milena/platform';
import type { ProducerEntry, EpochEnd } from '@milena/replication';
import type { CleanableBounds, CleanablePart } from './compaction/cleanable-part';
import type { Compaction, CompactionRequest } from './compaction/compaction-request';
import type { LogConfig } from './log-config';
import type { RecoveryRules } from './recovery-rules';
import type { AbortedTransaction } from './segments/transaction-index';
import type { FoundRecord } from './find-by-timestamp';

/** The options of `openPartitionLog`. */
export interface PartitionLogOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Path of the partition directory. It is created if missing. */
  readonly dir: string;
  readonly topicPartition: TopicPartition;
  /** The topic id, which is written to partition.metadata if the partition has none. */
  readonly topicId?: Uuid;
  readonly config: LogConfig;
  /** All records below this offset are known to be durable (from recovery-point-offset-checkpoint). 0 if unknown. */
  readonly recoveryPoint: Offset;
  /** Whether the owner checkpoints the recovery point and reports that with `recoveryPointCheckpointed` (see UnsyncedMarker). */
  readonly isCheckpointed?: boolean;
  /** From log-start-offset-checkpoint. The log starts at this offset or at its first segment, whichever is higher. */
  readonly logStartOffset?: Offset;
  /** From cleaner-offset-checkpoint: the log is compacted and durable below this offset. 0 if unknown. */
  readonly firstDirtyOffset?: Offset;
  /**
   * Whether the last shutdown was clean. If not, the segments from the recovery point on are scanned for torn or
   * corrupt batches.
   */
  readonly cleanShutdown: boolean;
  /** Whether the partition directory was just renamed. The first flush then makes the rename durable. */
  readonly isRenamed?: boolean;
  /** Additional checks that the owner of the log applies to each batch during recovery. */
  readonly recoveryRules?: RecoveryRules;
  /** Called when a truncation lowers the recovery point, so that the owner can update the checkpoint soon. */
  readonly onRecoveryPointLowered?: () => void;
  /**
   * Called once, as soon as the log is marked as failed, even if that happens in the background with no caller to see
   * the error.
   */
  readonly onFailed?: (error: DiskError) => void;
  /**
   * Called before recovery discards more than the torn tail of an append, that is, before it drops data that had been
   * written.
   */
  readonly beforeLoss?: () => void;
}

/** The outcome of recovery when a log was opened. */
export interface LogRecovery {
  /** Number of segments that were validated batch by batch. */
  readonly scannedSegments: number;
  /** Bytes removed from the first invalid batch on, including entire later segments. */
  readonly truncatedBytes: number;
  /**
   * True if the log ends below its recovery point and no truncation explains it: data that had been fsynced, and
   * possibly acknowledged, is lost. The owner must decide whether the replica may continue.
   */
  readonly lostDurableData: boolean;
}

/**
 * The result of an append. For a duplicate batch from an idempotent producer, the offsets are those of the original.
 */
export interface LogAppend {
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  /** The LogAppendTime that the leader set in the batches, or -1 with CreateTime. */
  readonly appendTimestamp: TimestampMs;
  readonly logStartOffset: Offset;
  /** True if nothing was written because the producer's batch is already in the log. */
  readonly isDuplicate: boolean;
}

/** The parameters of a read from a log. */
export interface LogRead {
  /** The read starts at the batch that contains this offset, or else at the next batch. */
  readonly from: Offset;
  /**
   * Exclusive upper bound for all offsets in the returned batches: the high watermark for consumers, the log end offset
   * for followers.
   */
  readonly upTo: Offset;
  readonly maxBytes: number;
  /** Return the first batch even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
  /**
   * Skip leading batches that compaction has emptied, unless nothing follows them. Some clients treat a response with
   * only empty batches as the end of the log. Not for followers, which must replicate them.
   */
  readonly skipsEmpty?: boolean;
  /**
   * Allocates the result buffer, for example from a pool. It must return at least `bytes` bytes; the result is a view
   * of its start. Default: a new buffer.
   */
  readonly allocate?: (bytes: number) => Buffer;
}

/**
 * Zero or more complete batches read from a log. The caller owns the buffer and may hold it as long as needed. The
 * first batch may start below the requested offset.
 */
export interface LogReadResult {
  readonly records: Buffer;
  /** The offset to read next. Equals the requested offset if `records` is empty. */
  readonly nextOffset: Offset;
}

/** Records located in a log, either already read or to be read later. */
export interface LocatedRecords {
  readonly records: Buffer | LazyBytes;
  /** Exclusive upper bound of the offsets in `records`. */
  readonly upTo: Offset;
}

/** The result of a timestamp lookup. `leaderEpoch` is -1 if unknown. */
export interface TimestampedOffset extends FoundRecord {
  readonly leaderEpoch: number;
}

/**
 * The log of one partition on disk, in Kafka's file format, used for both data partitions and the metadata log. It has
 * a single owner. A synchronous call has reached the page cache when it returns, and is durable after a later `flush`.
 * I/O errors are thrown as DiskError. A failed append leaves the log unchanged. A failed fsync, or an append that
 * cannot be rolled back, marks the log as failed permanently: `failure` is set, methods that return a Result return
 * KAFKA_STORAGE_ERROR, and the others throw `failure`.
 */
export interface PartitionLog {
  readonly topicPartition: TopicPartition;
  readonly dir: string;
  readonly topicId: Uuid | undefined;
  readonly config: LogConfig;
  readonly logStartOffset: Offset;
  readonly logEndOffset: Offset;
  /** The latest epoch in the leader epoch cache, or -1 if the cache is empty. */
  readonly latestEpoch: number;
  /** The first offset that has not been compacted. */
  readonly firstDirtyOffset: Offset;
  /**
   * All records below this offset are durable. After an unclean shutdown it starts from the checkpointed value; flush
   * to advance it.
   */
  readonly recoveryPoint: Offset;
  readonly sizeInBytes: number;
  /** Number of segments. It is 0 until the first append creates the partition directory. */
  readonly segmentCount: number;
  readonly failure: DiskError | undefined;
  readonly recovery: LogRecovery;

  /** Returns the state of all known producers (DescribeProducers), least recently active first. */
  producers(): Iterable<ProducerEntry>;
  producer(producerId: ProducerId): ProducerEntry | undefined;
  /**
   * Returns the last stable offset, which bounds read_committed consumers and compaction: the lower of the high
   * watermark and the first offset of the oldest transaction that is open or whose marker is not yet replicated. Never
   * below the log start offset.
   */
  lastStableOffset(highWatermark: Offset): Offset;
  /**
   * Returns the aborted transactions with records in [from, upTo), ordered by the offset of their abort marker, which
   * may be beyond `upTo`. The list is complete up to the last stable offset. Throws DiskError.
   */
  abortedTransactions(from: Offset, upTo: Offset): readonly AbortedTransaction[];

  /** Writes partition.metadata if the log has no topic id. Returns INCONSISTENT_TOPIC_ID if it has a different one. */
  assignTopicId(topicId: Uuid): Result<void>;
  /** Replaces the config. It applies from the next append on. */
  reconfigure(config: LogConfig): void;
  /** Records that leader epoch `epoch` starts at `startOffset`. A new leader calls this before its first append. */
  assignEpochStartOffset(epoch: number, startOffset: Offset): void;

  /**
   * Appends one or more complete, validated batches. Offsets, leader epoch and LogAppendTime are patched into `batches`
   * in place; records are not inspected. Errors: OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH,
   * RECORD_LIST_TOO_LARGE, CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR. Nothing is written on error.
   */
  appendAsLeader(batches: Buffer, leaderEpoch: number): Result<LogAppend>;
  /**
   * Appends batches from the partition leader (or Raft leader) unchanged. CRCs are verified, and offsets must increase
   * from the log end offset. Errors: CORRUPT_MESSAGE, OFFSET_OUT_OF_RANGE, RECORD_LIST_TOO_LARGE, KAFKA_STORAGE_ERROR.
   */
  appendAsFollower(batches: Buffer): Result<LogAppend>;

  /**
   * Reads complete batches from one segment. Errors: OFFSET_OUT_OF_RANGE outside [log start offset, log end offset],
   * KAFKA_STORAGE_ERROR.
   */
  read(read: LogRead): Result<LogReadResult>;
  /**
   * Like `read`, but a result larger than `readNowMax` bytes is read from disk only when it is needed. That later read
   * throws DiskError if the records have been deleted or truncated.
   */
  locate(read: LogRead, readNowMax: number): Result<LocatedRecords>;
  /** Returns the end offset of leader epoch `epoch` in this log (KIP-101, KIP-279). */
  endOffsetForEpoch(epoch: number): EpochEnd;
  /** Returns the leader epoch of offset `at` according to the leader epoch cache, or -1 if unknown. */
  epochAt(at: Offset): number;
  /**
   * Finds the first record at or above both the log start offset and `from` whose timestamp is at least `timestamp`;
   * success(undefined) if there is none. For a compressed batch, the offset is its base offset or `from`, whichever is
   * higher.
   */
  offsetForTimestamp(timestamp: TimestampMs, from?: Offset): Result<TimestampedOffset | undefined>;
  /**
   * Finds the first record with the largest timestamp (ListOffsets -3). For a compressed batch, the offset is its last
   * offset.
   */
  offsetOfMaxTimestamp(): Result<TimestampedOffset | undefined>;

  /**
   * Removes all batches that contain offsets from `to` on, and updates the leader epoch cache and producer state.
   * Returns true if data was removed.
   */
  truncateTo(to: Offset): boolean;
  /**
   * Removes all data and starts an empty log at `startOffset`. The log start offset becomes `logStartOffset`, if given.
   */
  truncateFullyAndStartAt(startOffset: Offset, logStartOffset?: Offset): void;
  /**
   * Advances the log start offset to `before` and deletes the segments entirely below it. Returns OFFSET_OUT_OF_RANGE
   * above the log end offset.
   */
  deleteRecordsBefore(before: Offset): Result<Offset>;
  /**
   * Deletes segments by retention time and size, but no record at or above `highWatermark`. Returns the number of
   * deleted segments.
   */
  deleteOldSegments(now: TimestampMs, highWatermark: Offset): number;
  /** Returns the part of the log that is eligible for compaction. */
  cleanable(bounds: CleanableBounds): CleanablePart;
  /**
   * Compacts the closed segments below `request.upTo`: removes all but the latest record of each key, and expired
   * tombstones (KIP-534). Offsets do not change, and reads and appends continue meanwhile. Returns CORRUPT_MESSAGE if a
   * record cannot be read. Rejects with DiskError; if the disk was merely full, the log remains usable. Calls must not
   * overlap.
   */
  compact(request: CompactionRequest): Promise<Result<Compaction>>;
  /** Removes the state of idempotent producers that have not written for `producerIdExpirationMs`. */
  expireProducers(now: TimestampMs): void;
  /**
   * Closes the active segment and starts a new one at the log end offset, for example so that a snapshot can replace
   * the old one.
   */
  roll(): void;

  /**
   * Makes everything appended before this call durable (batches, then leader epochs and directory entries) and resolves
   * to the new recovery point. Concurrent calls share fsyncs; `options` apply only if no flush is in progress. Rejects
   * with DiskError: a failed fsync marks the log as failed, but after a full disk (`isOutOfSpace`) a later flush may
   * succeed.
   */
  flush(options?: SyncOptions): Promise<Offset>;
  /** Reports that recovery-point-offset-checkpoint now durably contains this recovery point of the log. */
  recoveryPointCheckpointed(recoveryPoint: Offset): void;
  /** Flushes, writes a producer snapshot, trims the indexes and closes all files. A failed log only closes its files. */
  close(): Promise<void>;
  /** Closes the files without writing anything more. Used for a partition that is being deleted. */
  abandon(): Promise<void>;
}

import type { LazyBytes } from '@milena/bytes';
import type { Failure, Offset, TimestampMs } from '@milena/model';
import type { AbortedTransaction } from '../segments/transaction-index';
import type { FoundRecord } from '../segments/find-by-timestamp';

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
  // eslint-disable-next-line house/required-callbacks -- a read without it returns the same bytes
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

/** The parameters of `PartitionLog.fetch`. */
export interface LogFetch extends LogRead {
  /** Whether to list the aborted transactions of the records. Only for ranges below the last stable offset. */
  readonly listsAborted?: boolean;
  /**
   * Set for a response that a client may be slow to receive. The records may then be `LazyBytes`, which stay in the page
   * cache or in bounded buffers until they are sent. At the tail, results of up to this many bytes are read at once.
   */
  readonly readNowMax?: number;
  /** Whether a batch above `LARGE_BYTES` that is before the tail may be `LazyBytes`. `readNowMax` implies it. */
  readonly defersLargeBatch?: boolean;
  /** Set if the reader will not continue after these records, so that nothing is downloaded ahead of it. */
  readonly isLookup?: boolean;
}

/** Zero or more complete batches of one segment. The first may start below the requested offset. */
export interface FetchedRecords<Records = Buffer | LazyBytes> {
  readonly records: Records;
  /** The offset to read next. Equals the requested offset if `records` is empty. */
  readonly nextOffset: Offset;
  /** The aborted transactions with records in `records`, if the fetch requested them. */
  readonly abortedTransactions?: readonly AbortedTransaction[];
}

/** The `FetchAttempt` of records that needed no wait. */
export interface ReadyFetch<Records = Buffer | LazyBytes> extends FetchedRecords<Records> {
  readonly kind: 'ready';
  /** Set for local records before the tail, which may end well short of `maxBytes` although the log has more. */
  readonly isBeforeTail?: boolean;
}

/** The `FetchAttempt` of a fetch that failed at once. */
export interface FailedFetch {
  readonly kind: 'failed';
  readonly error: Failure;
}

/** The result of a timestamp lookup. `leaderEpoch` is -1 if unknown. */
export interface TimestampedOffset extends FoundRecord {
  readonly leaderEpoch: number;
}

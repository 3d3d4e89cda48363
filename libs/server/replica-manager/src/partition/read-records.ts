import { failure, success, type Offset, type Result } from '@milena/model';
import type { LogRead } from '@milena/log-store';
import type { Partition } from './partition';

/** The remaining size limit of a fetch response. */
export interface ReadBudget {
  /** Bytes left for this partition and the following ones. */
  readonly bytes: number;
  /** Whether the first batch may exceed the limit, so that a large batch never results in an empty response. */
  readonly minOneBatch: boolean;
}

/** The read budget of a response that copies its records. They are read into buffers from `allocate`. */
export interface CopyingBudget extends ReadBudget {
  readonly allocate: (bytes: number) => Buffer;
  /** Whether the response can send a large batch without holding it in memory. */
  readonly defersLargeBatch: boolean;
  /** Whether the response can send records from their file. */
  readonly sendsFileRanges: boolean;
}

/** The read budget of a consumer's response. Records beyond `readNowMax` bytes are read only when they are sent. */
export interface LazyReadBudget extends ReadBudget {
  readonly readNowMax: number;
}

/** The offsets [from, upTo) of a partition to read, and the maximum number of bytes. */
export interface ReadRange {
  readonly from: Offset;
  readonly upTo: Offset;
  readonly maxBytes: number;
}

/**
 * Converts the error of a read from a corrupt log. Clients and followers retry after KAFKA_STORAGE_ERROR, and so reach
 * the repaired log or a new leader. The Java consumer throws CORRUPT_MESSAGE at the application.
 */
export function retriableIfCorrupt<T>(read: Result<T>): Result<T> {
  return !read.ok && read.error.code === 'CORRUPT_MESSAGE' ? failure('KAFKA_STORAGE_ERROR', read.error.message) : read;
}

/** Validates the range and returns the parameters of the log read, or undefined if there is nothing to read. */
export function toRead(
  { log }: Partition,
  { from, upTo, maxBytes }: ReadRange,
  { bytes, minOneBatch }: ReadBudget,
): Result<LogRead | undefined> {
  if (from < log.logStartOffset || from > log.logEndOffset) {
    return failure(
      'OFFSET_OUT_OF_RANGE',
      `Offset ${from} is out of range [${log.logStartOffset}, ${log.logEndOffset}].`,
    );
  }
  const bytesMax = Math.min(maxBytes, bytes);
  const isNothing = from >= upTo || (bytesMax <= 0 && !minOneBatch);
  return success(isNothing ? undefined : { from, upTo, maxBytes: bytesMax, minOneBatch });
}

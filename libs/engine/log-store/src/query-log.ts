import { MalformedInput } from '@milena/bytes';
import { failure, maxOffset, success, type Offset, type Result, type TimestampMs } from '@milena/model';
import { LazyRecords } from './disk-reads/lazy-records';
import { viewOf } from './disk-reads/run-read';
import { findByTimestamp, findMaxTimestamp, type FoundRecord } from './find-by-timestamp';
import type { LogSegment } from './segments/log-segment';
import { localLogStartOffset } from './log-start';
import type { LogState } from './log-state';
import type { FetchedRecords, LogFetch, LogRead, LogReadResult, TimestampedOffset } from './partition-log-types';
import { locateInSegment, readSegment } from './segments/read-segment';
import type { AbortedTransaction } from './segments/transaction-index';

const EMPTY = Buffer.alloc(0);

/** Runs a read of a segment. If the segment is corrupt, logs an error and returns CORRUPT_MESSAGE. */
function guarded<T>({ options }: LogState, segment: LogSegment, read: () => T): Result<T> {
  try {
    return success(read());
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    const file = segment.path('log');
    options.logger.error('log segment is corrupt; the read fails with CORRUPT_MESSAGE', {
      file,
      reason: error.message,
    });
    return failure('CORRUPT_MESSAGE', `${file} is corrupt: ${error.message}`);
  }
}

/** Calls `read` on each segment from offset `from` on, and returns the first result that is not undefined. */
function firstOf<T>(log: LogState, from: Offset, read: (segment: LogSegment) => T | undefined): Result<T | undefined> {
  for (const segment of log.segments.from(from)) {
    const result = guarded(log, segment, () => read(segment));
    if (!result.ok || result.value !== undefined) return result;
  }
  return success(undefined);
}

/** Returns the error of a read from the local segments that cannot start at `from`. */
export function rangeError(log: LogState, from: Offset): Result<never> | undefined {
  const { logStartOffset, logEndOffset } = log;
  if (from < logStartOffset || from > logEndOffset)
    return failure('OFFSET_OUT_OF_RANGE', `offset ${from} is outside the log range ${logStartOffset}..${logEndOffset}`);
  // OFFSET_OUT_OF_RANGE would make a consumer skip the remote records.
  if (from < localLogStartOffset(log))
    return failure('KAFKA_STORAGE_ERROR', `offset ${from} is only in the remote log`);
  return undefined;
}

/** Whether offset `from` is in the tail of the log, where a read is unlikely to need the disk. */
export function isRecent({ segments, logEndOffset, config, options }: LogState, from: Offset): boolean {
  if (from >= logEndOffset || segments.isEmpty) return true;
  const { tail, size, file } = segments.active;
  if (tail.start !== undefined) tail.expire(options.clock.monotonicMs(), size, config, file.cachedFrom());
  return from >= (tail.start?.offset ?? Infinity);
}

/**
 * Checks the offset range of a read and returns the first result of `look`, or undefined if there is nothing to read.
 */
function readable<T>(
  log: LogState,
  read: LogRead,
  look: (segment: LogSegment, read: LogRead) => T | undefined,
): Result<T | undefined> {
  const { from, upTo, skipsEmpty } = read;
  const error = rangeError(log, from);
  if (error !== undefined) return error;
  if (from >= upTo || from === log.logEndOffset) return success(undefined);
  const found = firstOf(log, from, (segment) => look(segment, read));
  const hasOnlyEmpty = skipsEmpty === true && found.ok && found.value === undefined;
  return hasOnlyEmpty ? readable(log, { ...read, skipsEmpty: false }, look) : found;
}

/** Implements `PartitionLog.read`: reads complete batches from one segment. */
export function readLog(log: LogState, read: LogRead): Result<LogReadResult> {
  const found = readable(log, read, readSegment);
  return found.ok ? success(found.value ?? { records: EMPTY, nextOffset: read.from }) : found;
}

/** Finds the batches of a fetch, if there are any. If they exceed `readNowMax` bytes, they are read only when needed. */
export function findRecords(log: LogState, read: LogFetch): Result<FetchedRecords | undefined> {
  const { readNowMax } = read;
  if (readNowMax === undefined) return readable(log, read, readSegment);
  return readable(log, read, (segment, wanted) => {
    const view = viewOf(log, segment);
    return locateInSegment(
      segment,
      wanted.upTo <= view.endOffset ? wanted : { ...wanted, upTo: view.endOffset },
      readNowMax,
      (start, length) => new LazyRecords(log, view, { start, length }),
    );
  });
}

/** Implements `PartitionLog.abortedTransactions`: returns the aborted transactions with records in [from, upTo). */
export function abortedTransactions({ segments }: LogState, from: Offset, upTo: Offset): readonly AbortedTransaction[] {
  const found: AbortedTransaction[] = [];
  if (from >= upTo) return found;
  for (const { transactionIndex } of segments.from(from)) {
    const { transactions, isComplete } = transactionIndex.find(from, upTo);
    found.push(...transactions);
    if (isComplete) break;
  }
  return found;
}

/** Adds the leader epoch to the result of a timestamp lookup. */
export function located(log: LogState, found: FoundRecord): TimestampedOffset {
  return { ...found, leaderEpoch: log.epochs.epochAt(found.offset) };
}

/** Implements `PartitionLog.offsetForTimestamp`: finds the first record with a timestamp of at least `timestamp`. */
export function offsetForTimestamp(
  log: LogState,
  timestamp: TimestampMs,
  from: Offset = log.logStartOffset,
): Result<TimestampedOffset | undefined> {
  const start = maxOffset(from, log.logStartOffset);
  const found = firstOf(log, start, (segment) => findByTimestamp(segment, timestamp, start));
  return found.ok ? success(found.value && located(log, found.value)) : found;
}

/** Implements `PartitionLog.offsetOfMaxTimestamp`: finds the record with the largest timestamp. */
export function offsetOfMaxTimestamp(log: LogState): Result<TimestampedOffset | undefined> {
  const newest = segmentWithMaxTimestamp(log);
  if (newest === undefined) return success(undefined);
  const found = guarded(log, newest, () => findMaxTimestamp(newest));
  return found.ok ? success(found.value && locatedNewest(log, found.value)) : found;
}

/** Returns the first segment with the largest timestamp; undefined if the log has no records. */
export function segmentWithMaxTimestamp(log: LogState): LogSegment | undefined {
  const [first, ...others] = log.segments.from(log.logStartOffset);
  if (first === undefined || log.logStartOffset === log.logEndOffset) return undefined;
  return others.reduce((best, each) => (each.maxTimestamp > best.maxTimestamp ? each : best), first);
}

/** Completes the result of a lookup of the largest timestamp, which may be below the log start offset. */
export function locatedNewest(log: LogState, found: FoundRecord): TimestampedOffset {
  return located(log, { ...found, offset: maxOffset(found.offset, log.logStartOffset) });
}

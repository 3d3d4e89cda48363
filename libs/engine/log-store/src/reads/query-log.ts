import { MalformedInput } from '@milena/bytes';
import { failure, maxOffset, success, type Offset, type Result } from '@milena/model';
import { LazyRecords } from './lazy-records';
import { firstInSegments, readStable, viewOf } from './run-read';
import type { FoundRecord } from '../segments/find-by-timestamp';
import type { LogSegment } from '../segments/log-segment';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { FetchedRecords, LogFetch, LogRead, LogReadResult, TimestampedOffset } from '../state/partition-log-types';
import { locateInSegment, readSegment } from './read-segment';
import type { ReadSteps } from '../base/read-steps';
import type { AbortedTransaction } from '../segments/transaction-index';

const EMPTY = Buffer.alloc(0);

/** Returns the error of a read from the local segments that cannot start at `from`. */
function rangeError(log: LogState, from: Offset): Result<never> | undefined {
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

/** Checks the offset range of a read and returns the first result of `look`, or undefined if there is nothing to read. */
export function* findBatches<T>(
  log: LogState,
  read: LogRead,
  look: (segment: LogSegment, read: LogRead) => ReadSteps<T | undefined>,
): ReadSteps<Result<T | undefined>> {
  const { from, upTo, skipsEmpty } = read;
  const error = rangeError(log, from);
  if (error !== undefined) return error;
  if (from >= upTo || from === log.logEndOffset) return success(undefined);
  const found = yield* firstInSegments(log, from, (segment) => look(segment, read));
  if (found !== undefined || skipsEmpty !== true) return success(found);
  return yield* findBatches(log, { ...read, skipsEmpty: false }, look);
}

/** Implements `PartitionLog.read`: reads complete batches from one segment. */
export function* readLog(log: LogState, read: LogRead): ReadSteps<Result<LogReadResult>> {
  try {
    const found = yield* readStable(log, () => findBatches(log, read, readSegment));
    return found.ok ? success(found.value ?? { records: EMPTY, nextOffset: read.from }) : found;
  } catch (error) {
    return corruptLog(log, read.from, error);
  }
}

/** Logs a MalformedInput from a read that verifies nothing, and returns it as CORRUPT_MESSAGE. Throws other errors again. */
export function corruptLog(
  { options }: LogState,
  from: Offset,
  error: unknown,
): Result<never> & { readonly ok: false } {
  if (!(error instanceof MalformedInput)) throw error;
  const { dir: directory, logger } = options;
  logger.error('log segment is corrupt; the read fails with CORRUPT_MESSAGE', {
    directory,
    from,
    reason: error.message,
  });
  return failure('CORRUPT_MESSAGE', `the log in ${directory} is corrupt near offset ${from}: ${error.message}`);
}

/** Finds the batches of a fetch, if there are any. If they exceed `readNowMax` bytes, they are read only when needed. */
export function findRecords(log: LogState, read: LogFetch): ReadSteps<Result<FetchedRecords | undefined>> {
  const { readNowMax } = read;
  if (readNowMax === undefined) return findBatches(log, read, readSegment);
  return findBatches(log, read, (segment, wanted) => {
    const view = viewOf(log, segment);
    return locateInSegment(
      segment,
      wanted.upTo <= view.endOffset ? wanted : { ...wanted, upTo: view.endOffset },
      readNowMax,
      (start, length) => new LazyRecords(log, view, { start, length }),
    );
  });
}

/** Lists the aborted transactions with records in [from, upTo). Throws DiskError or CorruptTransactionIndex. */
export function* findAborted(
  { segments }: LogState,
  from: Offset,
  upTo: Offset,
): ReadSteps<readonly AbortedTransaction[]> {
  let found: readonly AbortedTransaction[] = [];
  let segment = from < upTo ? segments.floor(from) : undefined;
  while (segment !== undefined && segments.mayHaveAborted(segment, upTo)) {
    const { transactions, isComplete } = yield* segment.transactionIndex.find(from, upTo);
    found = found.length === 0 ? transactions : found.concat(transactions);
    segment = isComplete ? undefined : segments.after(segment);
  }
  return found;
}

/** Adds the leader epoch to the result of a timestamp lookup. */
export function located(log: LogState, found: FoundRecord): TimestampedOffset {
  return { ...found, leaderEpoch: log.epochs.epochAt(found.offset) };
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

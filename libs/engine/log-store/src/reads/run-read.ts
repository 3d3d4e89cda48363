import { MalformedInput } from '@milena/bytes';
import { failure, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';
import { FILE_DELETED } from '../segments/placeholder';
import { peek, runSteps, unlessStale, type FileRead, type ReadSteps } from '../base/read-steps';
import { parseSegmentFileName } from '../base/segment-files';
import { CorruptTransactionIndex } from '../segments/transaction-index';
import { trustTime } from '../segments/trusted-ranges';
import { CorruptBatch, type SegmentView } from './read-verified';
import type { LogCorruption } from '../segments/corrupt-range';

/** How often a read starts over because the log changed under it. */
const ATTEMPTS_MAX = 4;

/** Captures the current extent of a segment of the log. */
export function viewOf(log: LogState, segment: LogSegment): SegmentView {
  const { segments, logEndOffset, epochs } = log;
  const { generation } = segment;
  const endOffset = segments.after(segment)?.baseOffset ?? logEndOffset;
  return {
    segment,
    size: segment.size,
    readEnds: segment.readEnds,
    endOffset,
    epochAt: (at: Offset) => epochs.epochAt(at),
    onEpochCorrected(corruption) {
      segment.trusted.clear();
      // After a truncation, the cache describes other batches.
      if (segment.generation === generation) log.onCorruption?.(corruption);
    },
    onVerified(range) {
      if (segment.generation === generation) segment.trusted.add(segment.file, range, trustTime(log));
    },
  };
}

/** Returns the result of `steps`, or undefined if the log is truncated, or segments are deleted or replaced, meanwhile. */
function unlessChanged<T>(log: LogState, steps: ReadSteps<T>): ReadSteps<T | undefined> {
  const version = (): number => log.truncations + log.segments.removals;
  const before = version();
  return unlessStale(() => version() !== before, steps);
}

/** Starts a read over for as long as the log changes under it. */
export function* readStable<T extends object>(log: LogState, read: () => ReadSteps<T>): ReadSteps<T> {
  for (;;) {
    const result = yield* unlessChanged(log, read());
    if (result !== undefined) return result;
  }
}

/**
 * Runs a read when it is its turn in the log directory, and starts it over if the log changes under it. Errors:
 * CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR.
 */
export function runRead<T>(log: LogState, read: () => ReadSteps<Result<T>>): Promise<Result<T>> {
  return log.reads.run(async () => runSteps(attempt(log, read), fromCachesOrThread));
}

/** The page cache may serve these reads, because they verify what they use. */
function fromCachesOrThread(read: FileRead): number | Promise<number> {
  const { file, target, position, skipsCopy } = read;
  const count = peek(read);
  if (count !== undefined) return count;
  const isCached = skipsCopy !== true && file.pageCache()?.peekWithoutMiss(target, position) === true;
  return isCached ? target.length : file.read(target, position);
}

function* attempt<T>(log: LogState, read: () => ReadSteps<Result<T>>): ReadSteps<Result<T>> {
  try {
    for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts += 1) {
      const result = yield* unlessChanged(log, read());
      if (result !== undefined) return result;
    }
    return failure('KAFKA_STORAGE_ERROR', `the log in ${log.options.dir} changed during every attempt to read it`);
  } catch (error) {
    return failureOf(log, error);
  }
}

function failureOf(log: LogState, error: unknown): Result<never> {
  if (error instanceof DiskError) {
    reportIfDeleted(log, error);
    return failure('KAFKA_STORAGE_ERROR', error.message);
  }
  reportIfCorruptIndex(log, error);
  // If a batch is malformed despite its valid CRC, it was written like this and no replica has a better copy.
  if (error instanceof MalformedInput) return failure('CORRUPT_MESSAGE', error.message);
  if (!(error instanceof CorruptBatch)) throw error;
  reportCorruption(log, error.corruption);
  const { offset, reason } = error.corruption;
  return failure('CORRUPT_MESSAGE', `the log in ${log.options.dir} is corrupt at offset ${offset}: ${reason}`);
}

function reportIfDeleted(log: LogState, { code, path }: DiskError): void {
  const offset = code === 'ENOENT' ? parseSegmentFileName(path.slice(path.lastIndexOf('/') + 1))?.offset : undefined;
  if (offset !== undefined)
    reportCorruption(log, { segmentBaseOffset: offset, position: 0, offset, reason: FILE_DELETED });
}

/** Calls the log's corruption listener. Clients retry, so the same place is logged only once in a row. */
export function reportCorruption(log: LogState, corruption: LogCorruption): void {
  if (log.lastCorruptOffset !== corruption.offset) {
    log.options.logger.error('log segment is corrupt; the read fails', { directory: log.options.dir, ...corruption });
  }
  log.lastCorruptOffset = corruption.offset;
  log.segments.floor(corruption.segmentBaseOffset)?.trusted.clear();
  log.onCorruption?.(corruption);
}

/** Calls `reportCorruption` if `error` comes from a corrupt transaction index, so that the scrubber rebuilds it. */
export function reportIfCorruptIndex(log: LogState, error: unknown): void {
  if (!(error instanceof CorruptTransactionIndex)) return;
  const { baseOffset, message } = error;
  reportCorruption(log, { segmentBaseOffset: baseOffset, position: 0, offset: baseOffset, reason: message });
}

/** Returns the first result of `look` that is not undefined, for the segments from offset `from` on. */
export function* firstInSegments<T>(
  { segments }: LogState,
  from: Offset,
  look: (segment: LogSegment) => ReadSteps<T | undefined>,
): ReadSteps<T | undefined> {
  for (let segment = segments.floor(from); segment !== undefined; segment = segments.after(segment)) {
    const found = yield* look(segment);
    if (found !== undefined) return found;
  }
  return undefined;
}

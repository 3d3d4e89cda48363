import { MalformedInput } from '@milena/bytes';
import { failure, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { LogState } from '../log-state';
import type { LogSegment } from '../segments/log-segment';
import { FILE_DELETED } from '../segments/placeholder';
import { parseSegmentFileName } from '../segments/segment-files';
import { CorruptTransactionIndex } from '../segments/transaction-index';
import { CorruptBatch, type LogCorruption, type SegmentView } from './read-verified';

/** How often a read starts over because the log changed under it. */
const ATTEMPTS_MAX = 4;

/** Captures the current extent of a segment of the log. */
export function viewOf(log: LogState, segment: LogSegment): SegmentView {
  const { segments, logEndOffset, epochs } = log;
  const { generation } = segment;
  const endOffset = segments.endOf(segments.all.indexOf(segment), logEndOffset);
  return {
    segment,
    size: segment.size,
    readEnds: segment.readEnds,
    endOffset,
    epochAt: (at: Offset) => epochs.epochAt(at),
    onEpochCorrected(corruption) {
      // After a truncation, the cache describes other batches.
      if (segment.generation === generation) log.onCorruption?.(corruption);
    },
  };
}

/**
 * Runs an asynchronous read in the queue of the log directory. If the log was truncated, or segments were deleted or
 * replaced meanwhile, the outcome is discarded and the read starts over. Errors: CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR.
 */
export function runRead<T>(log: LogState, read: () => Promise<Result<T>>): Promise<Result<T>> {
  const version = (): number => log.truncations + log.segments.removals;
  return log.reads.run(async () => {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      const before = version();
      try {
        const result = await read();
        if (version() === before) return result;
      } catch (error) {
        if (!(error instanceof DiskError || error instanceof CorruptBatch || error instanceof MalformedInput))
          throw error;
        if (version() !== before) continue;
        reportIfCorruptIndex(log, error);
        if (error instanceof DiskError) {
          reportIfDeleted(log, error);
          return failure('KAFKA_STORAGE_ERROR', error.message);
        }
        // If a batch is malformed despite its valid CRC, it was written like this and no replica has a better copy.
        if (error instanceof MalformedInput) return failure('CORRUPT_MESSAGE', error.message);
        reportCorruption(log, error.corruption);
        const { offset, reason } = error.corruption;
        return failure('CORRUPT_MESSAGE', `the log in ${log.options.dir} is corrupt at offset ${offset}: ${reason}`);
      }
    }
    return failure('KAFKA_STORAGE_ERROR', `the log in ${log.options.dir} changed during every attempt to read it`);
  });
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
  log.onCorruption?.(corruption);
}

/** Calls `reportCorruption` if `error` comes from a corrupt transaction index, so that the scrubber rebuilds it. */
export function reportIfCorruptIndex(log: LogState, error: unknown): void {
  if (!(error instanceof CorruptTransactionIndex)) return;
  const { baseOffset, message } = error;
  reportCorruption(log, { segmentBaseOffset: baseOffset, position: 0, offset: baseOffset, reason: message });
}

/** Returns the first result of `look` that is not undefined, for the segments from offset `from` on. */
export async function firstInSegments<T>(
  log: LogState,
  from: Offset,
  look: (view: SegmentView) => Promise<T | undefined>,
): Promise<Result<T | undefined>> {
  for (const segment of log.segments.from(from)) {
    const found = await look(viewOf(log, segment));
    if (found !== undefined) return success(found);
  }
  return success(undefined);
}

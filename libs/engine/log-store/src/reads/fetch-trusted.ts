import { MalformedInput } from '@milena/bytes';
import { minOffset, addOffset } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { LogState } from '../state/log-state';
import type { LogFetch, ReadyFetch } from '../state/partition-log-types';
import { findAborted } from './query-log';
import { scanHeaders, type ScannedBatch } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';
import { peekSteps, readBytes, type FileRead, type ReadSteps } from '../base/read-steps';
import { CorruptTransactionIndex } from '../segments/transaction-index';
import { isStillCached, trustTime, type BatchRange } from '../segments/trusted-ranges';
import { findBoundary } from './find-boundary';
import { COPIED_BYTES_MAX, LazyRecords } from './lazy-records';
import { viewOf } from './run-read';

/** With at most this many batches in a result, reading their headers costs less than a search in the index. */
const SCANNED_BATCHES_MAX = 8;

/**
 * Serves a consumer from a trusted range of the page cache, on the event loop. It reads only a few index entries and batch
 * headers. Returns undefined in every other case, including errors, which the verifying read then reports.
 */
export function fetchTrusted(log: LogState, read: LogFetch): ReadyFetch | undefined {
  const { from, upTo, readNowMax } = read;
  const isPlain = readNowMax !== undefined && from >= log.logStartOffset && from < upTo;
  const segment = isPlain ? log.segments.floor(from) : undefined;
  const range = segment?.findTrusted(trustTime(log), (each) => each.from <= from && from < each.upTo);
  if (segment === undefined || range === undefined) return undefined;
  const peekTrusted = ({ file, target, position }: FileRead): number | undefined => {
    if (file === segment.file && (position < range.start || position + target.length > range.end)) return undefined;
    return file.peek(target, position) ?? (file.pageCache()?.peek(target, position) ? target.length : undefined);
  };
  try {
    return peekSteps(locate(log, segment, range, read), peekTrusted);
  } catch (error) {
    if (error instanceof DiskError || error instanceof MalformedInput || error instanceof CorruptTransactionIndex)
      return undefined;
    throw error;
  }
}

function* locate(
  log: LogState,
  segment: LogSegment,
  range: BatchRange,
  read: LogFetch,
): ReadSteps<ReadyFetch | undefined> {
  const { from, upTo, maxBytes, minOneBatch, skipsEmpty, listsAborted, readNowMax = 0 } = read;
  const { file } = segment;
  const view = viewOf(log, segment);
  const before = from === range.from ? range.start : (yield* findBoundary(view, from)).position;
  const first = yield* scanHeaders(
    file,
    before,
    range.end,
    ({ header }) => header.nextOffset > from && (skipsEmpty !== true || header.recordCount > 0),
  );
  if (first === undefined || first.header.nextOffset > upTo) return undefined;
  if (first.header.sizeInBytes > maxBytes && !minOneBatch)
    return { kind: 'ready', records: Buffer.alloc(0), nextOffset: from };
  const beyond = yield* firstBeyond(segment, range, first, read);
  const end = { position: beyond?.position ?? range.end, offset: beyond?.header.baseOffset ?? range.upTo };
  const cached = file.pageCache();
  // The last bytes may not be written yet, and are then in the write buffer.
  const writtenEnd = Math.max(before, Math.min(end.position, file.cachedFrom()));
  if (cached === undefined || !isStillCached(cached, before, writtenEnd - before)) return undefined;
  view.readEnds.set(end.offset, end);
  const start = { position: first.position, offset: first.header.baseOffset };
  const length = end.position - start.position;
  const records =
    length <= Math.max(readNowMax, COPIED_BYTES_MAX)
      ? yield* readBytes(file, start.position, length)
      : new LazyRecords(log, view, { start, length });
  const fetched = { kind: 'ready', isBeforeTail: true, records, nextOffset: end.offset } as const;
  if (listsAborted !== true) return fetched;
  return { ...fetched, abortedTransactions: yield* findAborted(log, from, end.offset) };
}

/** Finds the first batch of the range after `first` that exceeds `maxBytes` or `upTo`. */
function* firstBeyond(
  segment: LogSegment,
  range: BatchRange,
  first: ScannedBatch,
  { upTo, maxBytes }: LogFetch,
): ReadSteps<ScannedBatch | undefined> {
  const reach = first.position + maxBytes;
  if (reach >= range.end && upTo >= range.upTo) return undefined;
  let start = first.position + first.header.sizeInBytes;
  if (maxBytes > SCANNED_BATCHES_MAX * first.header.sizeInBytes) {
    const byPosition = reach < range.end ? yield* segment.batchStartBefore(reach) : range.end;
    const lastOffset = addOffset(minOffset(upTo, range.upTo), -1);
    const byOffset = upTo < range.upTo ? (yield* segment.boundaryBefore(lastOffset)).position : range.end;
    start = Math.max(start, Math.min(byPosition, byOffset));
  }
  const isBeyond = ({ header, position }: ScannedBatch): boolean =>
    position + header.sizeInBytes > reach || header.nextOffset > upTo;
  return yield* scanHeaders(segment.file, start, range.end, isBeyond);
}

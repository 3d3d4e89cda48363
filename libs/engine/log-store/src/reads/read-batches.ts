import { failure, success, type Offset, type Result } from '@milena/model';
import { batchesOf, readBatchExtent, readBatchHeader, type BatchHeader } from '@milena/record-batch';
import type { LogState } from '../state/log-state';
import type { FetchedRecords, LogFetch, LogRead, LogReadResult } from '../state/partition-log-types';
import { findAborted, findBatches } from './query-log';
import { COPIED_BYTES_MAX, LazyRecords } from './lazy-records';
import { CorruptTransactionIndex, type AbortedTransaction } from '../segments/transaction-index';
import { findBoundary } from './find-boundary';
import type { LargeBatch } from './large-batch';
import { readVerified, type SegmentView } from './read-verified';
import type { BatchBoundary } from '../segments/batch-boundary';
import type { ReadSteps } from '../base/read-steps';
import { runRead, viewOf } from './run-read';

const EMPTY = Buffer.alloc(0);
/** Read in addition to the wanted bytes if batches before them must be skipped: twice the default of `index.interval.bytes`. */
const LEAD_BYTES = 8 * 1024;

interface FoundBatches extends LogReadResult {
  readonly view: SegmentView;
  readonly start: BatchBoundary;
  /** Set if the result is this one batch, of which `records` has only the header. */
  readonly large: LargeBatch | undefined;
}

function* readInSegment(
  view: SegmentView,
  read: LogRead,
  defersLargeBatch: boolean,
): ReadSteps<FoundBatches | undefined> {
  const { from, upTo, skipsEmpty = false, minOneBatch, allocate = Buffer.allocUnsafe } = read;
  let start = yield* findBoundary(view, from);
  for (let leadBytes = start.offset < from ? LEAD_BYTES : 0; start.position < view.size; leadBytes = LEAD_BYTES) {
    const maxBytes = Math.max(0, read.maxBytes) + leadBytes;
    const {
      bytes,
      end: verifiedEnd,
      large,
    } = yield* readVerified(view, start, { maxBytes, allocate, defersLargeBatch });
    const readPosition = start.position;
    let end = start;
    let isFull = false;
    while (end.position < verifiedEnd.position) {
      const at = end.position - readPosition;
      const { sizeInBytes, nextOffset, partitionLeaderEpoch } = readBatchExtent(bytes, at);
      const position = end.position + sizeInBytes;
      const after =
        position === verifiedEnd.position
          ? verifiedEnd
          : { position, offset: nextOffset, previousEpoch: partitionLeaderEpoch };
      const isFirst = end === start;
      if (isFirst && (nextOffset <= from || (skipsEmpty && readBatchHeader(bytes, at).recordCount === 0)))
        start = after;
      else isFull = nextOffset > upTo || (position - start.position > read.maxBytes && !(isFirst && minOneBatch));
      if (isFull) break;
      end = after;
    }
    const isCutShort = leadBytes === 0 && start.position > readPosition;
    if (isFull || (end !== start && !isCutShort)) {
      view.readEnds.set(end.offset, end);
      yield* cacheIndex(view, end);
      const records = bytes.subarray(start.position - readPosition, end.position - readPosition);
      if (end === start) return { view, start, records, nextOffset: from, large: undefined };
      return { view, start, records, nextOffset: end.offset, large };
    }
  }
  return undefined;
}

/** `fetchTrusted` needs the index, and cannot wait for it. Consecutive reads from the disk would never bring it back. */
function* cacheIndex({ segment }: SegmentView, { position }: BatchBoundary): ReadSteps<void> {
  // Records that are not written yet must not wait for a disk that may be stalled.
  if (segment.file.pageCache()?.isWritten(0, position) === true)
    yield* segment.offsetIndex.lookup({ by: 'position', atMost: position, skipped: 0 });
}

/** Reads and verifies batches off the event loop. With `readNowMax`, they stay in the log directory's bounded buffers. */
export function fetchAsync(log: LogState, read: LogFetch): Promise<Result<FetchedRecords>> {
  const { buffers } = log.reads;
  return runRead<FetchedRecords>(log, function* () {
    // Taken first, because a rebuild may end during the read.
    const staleFrom = log.staleState.offset;
    const taken = read.readNowMax === undefined ? undefined : buffers.forOneRead();
    const limits = taken === undefined ? read : { ...read, allocate: taken.allocate };
    const defersLargeBatch = taken !== undefined || read.defersLargeBatch === true;
    const found = yield* findBatches(log, limits, (segment, wanted) =>
      readInSegment(viewOf(log, segment), wanted, defersLargeBatch),
    );
    if (!found.ok) return found;
    if (found.value === undefined) return success({ records: EMPTY, nextOffset: read.from });
    const { view, start, records, nextOffset: upTo, large } = found.value;
    // In the same attempt as the records, because compaction drops aborted records together with their index entries.
    const aborted = read.listsAborted === true && {
      abortedTransactions: yield* abortedIn(log, read.from, found.value),
    };
    if (
      aborted !== false &&
      staleFrom !== undefined &&
      dependsOnState(staleFrom, found.value, aborted.abortedTransactions)
    )
      return failure(
        'KAFKA_STORAGE_ERROR',
        `the transactions in ${log.options.dir} are unknown until a repair has ended`,
      );
    const fetched = { records, nextOffset: upTo, ...aborted };
    if (large !== undefined) {
      if (taken !== undefined) buffers.release(taken.hold(EMPTY));
      const lazy = new LazyRecords(log, view, { start, length: large.header.sizeInBytes, large });
      return success({ ...fetched, records: lazy });
    }
    if (taken === undefined) return success(fetched);
    const held = taken.hold(records);
    if (records.length > COPIED_BYTES_MAX) {
      const lazy = new LazyRecords(log, view, { start, length: records.length, loaded: held });
      return success({ ...fetched, records: lazy });
    }
    buffers.release(held);
    return success({ ...fetched, records: Buffer.from(records) });
  });
}

function headersOf({ records, large }: FoundBatches): readonly BatchHeader[] {
  return large === undefined ? Array.from(batchesOf(records), ({ header }) => header) : [large.header];
}

/**
 * Whether the outcome of a transaction in `found` rests on the state that was derived from offset `from` on. Without a
 * record, that state shows an aborted transaction as committed. Without a commit marker, it extends the next abort back.
 */
function dependsOnState(from: Offset, found: FoundBatches, aborted: readonly AbortedTransaction[]): boolean {
  for (const header of headersOf(found)) {
    const isAbortedLater = ({ producerId, firstOffset, lastOffset }: AbortedTransaction): boolean =>
      producerId === header.producerId && firstOffset <= header.baseOffset && lastOffset >= from;
    if (header.isTransactional && (header.baseOffset >= from || aborted.some(isAbortedLater))) return true;
  }
  return false;
}

/** Like `findAborted`, but a corrupt transaction index does not hold back records that are in no transaction. */
function* abortedIn(log: LogState, from: Offset, found: FoundBatches): ReadSteps<readonly AbortedTransaction[]> {
  try {
    return yield* findAborted(log, from, found.nextOffset);
  } catch (error) {
    if (!(error instanceof CorruptTransactionIndex)) throw error;
    if (headersOf(found).some((header) => header.isTransactional)) throw error;
    return [];
  }
}

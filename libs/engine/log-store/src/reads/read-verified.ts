import { LARGE_BYTES } from '@milena/bytes';
import { addOffset, NO_EPOCH, type LruCache, type Offset } from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  batchesOf,
  readBatchExtent,
  ReusedBatchExtent,
  stampBatch,
  tryReadBatchHeader,
  verifyCrc,
  verifyCrcsAtOnce,
  type BatchExtent,
  type BatchView,
} from '@milena/record-batch';
import type { BatchBoundary } from '../segments/batch-boundary';
import { readHeaderAt } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';
import type { ReadSteps } from '../base/read-steps';
import type { BatchRange } from '../segments/trusted-ranges';
import { LargeBatch } from './large-batch';
import type { LogCorruption } from '../segments/corrupt-range';

/** A segment with the size and end offset that it had when a read began. */
export interface SegmentView {
  readonly segment: LogSegment;
  readonly size: number;
  readonly endOffset: Offset;
  /** The segment's `readEnds`. A read that a truncation overtakes thus writes to a map that is no longer used. */
  readonly readEnds: LruCache<Offset, BatchBoundary>;
  readonly epochAt: (at: Offset) => number;
  /** Called when a read has corrected the leader epoch of a batch, which is still corrupt on disk. */
  readonly onEpochCorrected: (corruption: LogCorruption) => void;
  /** Called when a read has found batches intact in the file. */
  readonly onVerified: (range: BatchRange) => void;
}

/** The reason for a corrupt batch that has only a wrong leader epoch. */
export const WRONG_EPOCH = 'leader epoch differs from the leader epoch cache';

/** Thrown by a read whose first batch is corrupt. */
export class CorruptBatch extends Error {
  constructor(readonly corruption: LogCorruption) {
    super(corruption.reason);
  }
}

/** One or more intact batches, and the boundary after them. */
export interface VerifiedBatches {
  readonly bytes: Buffer;
  readonly end: BatchBoundary;
  /** Set if the result is this one batch, of which `bytes` has only the header. */
  readonly large?: LargeBatch;
}

/** How much `readVerified` reads, and from where. */
export interface VerifiedRead {
  readonly maxBytes: number;
  /** May be called twice, and each result replaces the previous one. */
  readonly allocate: (bytes: number) => Buffer;
  /** Whether bytes in memory may stand in for the file. Otherwise every read takes a thread, and lets other work run. */
  readonly mayPeek?: boolean;
  /** Whether a first batch above `LARGE_BYTES` is to be returned as `large`. */
  readonly defersLargeBatch?: boolean | undefined;
}

/** The reads of a scan begin small, because it usually ends at its first or second batch. */
const SCAN_BYTES = { min: 16 * 1024, max: 64 * 1024 } as const;
/** A longer scan must not hold the event loop. */
const PEEKED_SCAN_BYTES = 1024 * 1024;

/** Returns the first result of `look` for the verified batches from `boundary` on. Throws like `readVerified`. */
export function* firstInBatches<T>(
  view: SegmentView,
  boundary: BatchBoundary,
  look: (batch: BatchView) => T | undefined,
): ReadSteps<T | undefined> {
  for (let start = boundary; start.position < view.size;) {
    const scannedBytes = start.position - boundary.position;
    const { bytes, end } = yield* readVerified(view, start, {
      maxBytes: Math.min(SCAN_BYTES.max, SCAN_BYTES.min + scannedBytes),
      allocate: Buffer.allocUnsafe,
      mayPeek: scannedBytes < PEEKED_SCAN_BYTES,
    });
    for (const batch of batchesOf(bytes)) {
      const found = look(batch);
      if (found !== undefined) return found;
    }
    start = end;
  }
  return undefined;
}

/**
 * Reads the batches within `maxBytes` from `start`, but at least one. Returns those before the first corrupt batch.
 * Throws CorruptBatch if there are none, or DiskError.
 * A corrupt leader epoch is corrected in the result, because the CRC shows that the records are intact.
 */
export function* readVerified(
  view: SegmentView,
  start: BatchBoundary,
  { maxBytes, allocate, mayPeek = false, defersLargeBatch = false }: VerifiedRead,
): ReadSteps<VerifiedBatches> {
  const { segment, size } = view;
  const { position, offset } = start;
  const corrupt = (reason: string) =>
    new CorruptBatch({ segmentBaseOffset: segment.baseOffset, position, offset, reason });
  // A read that the write buffer may serve says nothing about the file. A thread gets only unwritten bytes from there.
  const isBeforeBuffer = position < segment.file.cachedFrom();
  let isWritten = false;
  // The header after the last batch is read too, because it confirms the fields that the CRC does not cover.
  function* read(count: number): ReadSteps<Buffer> {
    const wanted = Math.min(count + BATCH_HEADER_BYTES, size - position);
    const target = allocate(wanted).subarray(0, wanted);
    isWritten = segment.file.pageCache()?.isWritten(position, wanted) === true;
    return target.subarray(0, yield { file: segment.file, position, target, skipsCopy: !mayPeek });
  }
  const { batchBytes = 0 } = start;
  const readBytes = Math.max(maxBytes, batchBytes > LARGE_BYTES ? 0 : batchBytes);
  let bytes = yield* read(readBytes);
  const first = tryReadBatchHeader(bytes);
  if (first === undefined) throw corrupt('invalid batch header');
  const firstEnd = position + first.sizeInBytes;
  if (firstEnd > size) throw corrupt('batch extends beyond the segment');
  const isDeferred = defersLargeBatch && first.sizeInBytes > LARGE_BYTES;
  if (first.sizeInBytes > readBytes && !isDeferred) {
    // A corrupt length must not cause a huge allocation.
    const isDoubtful = first.sizeInBytes > LARGE_BYTES && firstEnd < size;
    if (isDoubtful && (yield* readHeaderAt(segment.file, firstEnd)) === undefined)
      throw corrupt('invalid batch length');
    bytes = yield* read(first.sizeInBytes);
  }
  const intact = isDeferred
    ? yield* intactLargeBatch(view, start, Buffer.from(bytes.subarray(0, BATCH_HEADER_BYTES)), allocate)
    : intactPrefix(view, start, bytes, Math.max(maxBytes, first.sizeInBytes));
  if (intact.bytes.length === 0) throw corrupt(intact.defect ?? 'file ends inside the batch');
  const { end, isCorrected } = intact;
  const isFromFile = isBeforeBuffer || (isWritten && !isDeferred);
  // The small ranges of searches would push out those of consumers.
  if (!isCorrected && !mayPeek && isFromFile)
    view.onVerified({ start: position, end: end.position, from: offset, upTo: end.offset });
  return intact;
}

/** The intact batches of a read, which may be none, and what is wrong with the next one. */
interface IntactBatches extends VerifiedBatches {
  readonly defect: string | undefined;
  readonly isCorrected: boolean;
}

/** Applies the checks of `intactPrefix` to the batch whose header is `head`. */
function* intactLargeBatch(
  view: SegmentView,
  start: BatchBoundary,
  head: Buffer,
  allocate: VerifiedRead['allocate'],
): ReadSteps<IntactBatches> {
  const { file } = view.segment;
  const large = new LargeBatch(file, start, head);
  const { header } = large;
  const position = start.position + header.sizeInBytes;
  const next = position < view.size ? yield* readHeaderAt(file, position) : undefined;
  const defect = (yield* large.verify(allocate)) ? offsetDefect(view, start, header, next) : 'CRC mismatch';
  if (defect !== undefined) return { bytes: head.subarray(0, 0), end: start, defect, isCorrected: false };
  const epoch = trueEpoch(view, start, header, next);
  const isCorrected = epoch !== header.partitionLeaderEpoch;
  if (isCorrected) correctEpoch(view, start, head, epoch);
  const end = { position, offset: header.nextOffset, previousEpoch: epoch, batchBytes: next?.sizeInBytes };
  return { bytes: head, end, large, defect, isCorrected };
}

function correctEpoch(view: SegmentView, { position, offset }: BatchBoundary, batch: Buffer, epoch: number): void {
  stampBatch(batch, { baseOffset: readBatchExtent(batch, 0).baseOffset, partitionLeaderEpoch: epoch });
  view.onEpochCorrected({ segmentBaseOffset: view.segment.baseOffset, position, offset, reason: WRONG_EPOCH });
}

function intactPrefix(view: SegmentView, start: BatchBoundary, bytes: Buffer, maxBytes: number): IntactBatches {
  // A read can have thousands of batches, so the loop reuses these three objects. It reads only the extent of a header,
  // because the CRC covers the other fields.
  const { position, offset, previousEpoch, batchBytes } = start;
  const end = { position, offset, previousEpoch, batchBytes };
  const batch = new ReusedBatchExtent();
  const following = new ReusedBatchExtent();
  const verifiedBytes = verifyCrcsAtOnce(bytes, maxBytes);
  let at = 0;
  let defect: string | undefined;
  let isCorrected = false;
  while (batch.read(bytes, at)) {
    const after = at + batch.sizeInBytes;
    if (after > Math.min(maxBytes, bytes.length)) break;
    const next = following.read(bytes, after) ? following : undefined;
    const hasValidCrc = after <= verifiedBytes || verifyCrc(bytes, at, after);
    defect = hasValidCrc ? offsetDefect(view, end, batch, next) : 'CRC mismatch';
    if (defect !== undefined) break;
    const epoch = trueEpoch(view, end, batch, next);
    if (epoch !== batch.partitionLeaderEpoch) {
      correctEpoch(view, end, bytes.subarray(at, after), epoch);
      isCorrected = true;
    }
    end.position = position + after;
    end.offset = batch.nextOffset;
    end.previousEpoch = epoch;
    end.batchBytes = next?.sizeInBytes;
    at = after;
  }
  return { bytes: bytes.subarray(0, at), end, defect, isCorrected };
}

/** Checks the base offset, which the CRC does not cover. */
function offsetDefect(
  { size, endOffset }: SegmentView,
  { position, offset }: BatchBoundary,
  { baseOffset, nextOffset, sizeInBytes }: BatchExtent,
  next: BatchExtent | undefined,
): string | undefined {
  // Compaction leaves gaps. A batch after a gap needs the next header to show that its base offset has not shifted.
  const isFollowed = next !== undefined && nextOffset <= next.baseOffset && next.nextOffset <= endOffset;
  const isShifted = baseOffset > offset && position + sizeInBytes < size && !isFollowed;
  return baseOffset < offset || nextOffset > endOffset || isShifted ? 'base offset out of order' : undefined;
}

/** Returns the leader epoch that a batch was written with. The CRC does not cover that field either. */
function trueEpoch(
  { epochAt }: SegmentView,
  { offset, previousEpoch }: BatchBoundary,
  { nextOffset, partitionLeaderEpoch: epoch }: BatchExtent,
  next: BatchExtent | undefined,
): number {
  const expected = epochAt(addOffset(nextOffset, -1));
  if (epoch === expected || epoch === NO_EPOCH || expected === NO_EPOCH) return epoch;
  // If a neighbour contradicts the cache in the same way, the cache is wrong.
  const isCacheWrong =
    (epoch === previousEpoch && epochAt(addOffset(offset, -1)) !== epoch) ||
    (epoch === next?.partitionLeaderEpoch && epochAt(addOffset(next.nextOffset, -1)) !== epoch);
  return isCacheWrong ? epoch : expected;
}

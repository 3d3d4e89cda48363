import type { LazyBytes } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchExtent } from '@milena/record-batch';
import { scanHeaders, type ScannedBatch } from '../segments/batch-scan';
import type { BatchBoundary } from '../segments/batch-boundary';
import type { LogSegment } from '../segments/log-segment';
import type { ReadSteps } from '../base/read-steps';
import type { FetchedRecords, LogRead, LogReadResult } from '../state/partition-log-types';

const EMPTY = Buffer.alloc(0);

/**
 * Reads complete batches from one segment, without verifying them. Returns undefined if the segment ends before `from`; the
 * caller then tries the next one. A single read of up to `maxBytes` is trimmed to the last complete batch below `upTo`.
 */
export function* readSegment(segment: LogSegment, read: LogRead): ReadSteps<LogReadResult | undefined> {
  const first = yield* firstBatch(segment, read);
  if (first === undefined) return undefined;
  return isWanted(first, read) ? yield* readFrom(segment, first, read) : { records: EMPTY, nextOffset: read.from };
}

/**
 * Like `readSegment`, but if the result may exceed `readNowMax` bytes, it only locates the batches and defers the read.
 */
export function* locateInSegment(
  segment: LogSegment,
  read: LogRead,
  readNowMax: number,
  defer: (start: BatchBoundary, length: number) => LazyBytes,
): ReadSteps<FetchedRecords | undefined> {
  const first = yield* firstBatch(segment, read);
  if (first === undefined) return undefined;
  if (!isWanted(first, read)) return { records: EMPTY, nextOffset: read.from };
  if (readableBytes(segment, first, read) <= readNowMax) return yield* readFrom(segment, first, read);
  const { position, upTo } = yield* endOfBatches(segment, first, read);
  return {
    records: defer({ position: first.position, offset: first.header.baseOffset }, position - first.position),
    nextOffset: upTo,
  };
}

function* firstBatch(segment: LogSegment, { from, skipsEmpty }: LogRead): ReadSteps<ScannedBatch | undefined> {
  let batch = yield* segment.find(from);
  while (skipsEmpty === true && batch?.header.recordCount === 0) batch = yield* segment.find(batch.header.nextOffset);
  return batch;
}

function isWanted({ header }: ScannedBatch, { upTo, maxBytes, minOneBatch }: LogRead): boolean {
  return header.nextOffset <= upTo && (header.sizeInBytes <= maxBytes || minOneBatch);
}

/** Returns the maximum number of bytes that the read may return, starting at its first batch. */
function readableBytes(segment: LogSegment, { header, position }: ScannedBatch, { maxBytes }: LogRead): number {
  return Math.max(header.sizeInBytes, Math.min(maxBytes, segment.size - position));
}

function* readFrom(segment: LogSegment, first: ScannedBatch, read: LogRead): ReadSteps<LogReadResult> {
  const wanted = readableBytes(segment, first, read);
  const buffer = (read.allocate ?? Buffer.allocUnsafe)(wanted).subarray(0, wanted);
  const count = yield { file: segment.file, position: first.position, target: buffer };
  const { end, nextOffset } = endOfCompleteBatches(buffer.subarray(0, count), read);
  return { records: buffer.subarray(0, end), nextOffset };
}

/**
 * Finds the end of the last complete batch below `upTo`. It reads only three fields per batch, because it runs for
 * every fetched batch.
 */
function endOfCompleteBatches(
  bytes: Buffer,
  { from, upTo }: LogRead,
): { readonly end: number; readonly nextOffset: Offset } {
  let end = 0;
  let nextOffset = from;
  while (end + BATCH_HEADER_BYTES <= bytes.length) {
    const { sizeInBytes, nextOffset: next } = readBatchExtent(bytes, end);
    if (end + sizeInBytes > bytes.length || next > upTo) break;
    end += sizeInBytes;
    nextOffset = next;
  }
  return { end, nextOffset };
}

/**
 * Finds the end of the last complete batch within `maxBytes` and below `upTo`, using the index to skip the batches in
 * between.
 */
function* endOfBatches(
  segment: LogSegment,
  first: ScannedBatch,
  read: LogRead,
): ReadSteps<{ readonly position: number; readonly upTo: Offset }> {
  const reach = first.position + readableBytes(segment, first, read);
  const readableEnd = (yield* segment.find(read.upTo))?.position ?? segment.size;
  if (reach >= readableEnd) return { position: readableEnd, upTo: read.upTo };
  const start = Math.max(first.position + first.header.sizeInBytes, yield* segment.batchStartBefore(reach));
  const isBeyond = ({ header, position }: ScannedBatch): boolean => position + header.sizeInBytes > reach;
  const beyond = yield* scanHeaders(segment.file, start, readableEnd, isBeyond);
  return { position: beyond?.position ?? readableEnd, upTo: beyond?.header.baseOffset ?? read.upTo };
}

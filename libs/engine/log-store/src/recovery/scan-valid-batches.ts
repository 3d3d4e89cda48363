import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import type { DiskFile } from '@milena/platform';
import {
  BATCH_HEADER_BYTES,
  LOG_OVERHEAD_BYTES,
  readBatchHeader,
  verifyCrc,
  type BatchHeader,
} from '@milena/record-batch';
import type { ScannedBatch } from '../segments/batch-scan';
import { FileWindow } from '../segments/file-window';
import { INT32_MAX } from '../segments/log-segment';

function headerAt(window: FileWindow, position: number): BatchHeader | undefined {
  try {
    return readBatchHeader(window.bytes(position, BATCH_HEADER_BYTES));
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

/**
 * Whether the bytes from `position` on are only the start of one batch, as left by a process killed during an append.
 * Any other invalid data had once been written completely.
 */
export function isTornAppend(file: DiskFile, position: number): boolean {
  const left = file.size() - position;
  if (left < BATCH_HEADER_BYTES) return true;
  const window = new FileWindow(file, file.size());
  const header = headerAt(window, position);
  if (header === undefined || header.sizeInBytes <= left) return false;
  // The CRC does not cover the length field, so a complete batch with a flipped length bit can also seem to extend
  // beyond the file.
  const sizes = sizesButForOneBit(header).filter((size) => size >= BATCH_HEADER_BYTES && size <= left);
  return !sizes.some((size) => verifyCrc(window.bytes(position, size)));
}

function sizesButForOneBit({ sizeInBytes }: BatchHeader): readonly number[] {
  const length = sizeInBytes - LOG_OVERHEAD_BYTES;
  return Array.from({ length: 31 }, (_, bit) => LOG_OVERHEAD_BYTES + (length ^ (1 << bit)));
}

/** Whether a batch begins at or after `end`, and its offsets fit into the segment that has `segmentBaseOffset`. */
export function mayFollowInSegment(header: BatchHeader, end: Offset, segmentBaseOffset: Offset): boolean {
  return header.baseOffset >= end && header.lastOffset - segmentBaseOffset <= INT32_MAX;
}

/**
 * Whether the batch at `position` lies between its segment's base offset and the next segment, but too far above the base
 * offset for the indexes. Kafka's log cleaner wrote such segments in old versions (KAFKA-5413).
 */
export function overflowsSegment(
  file: DiskFile,
  position: number,
  segment: { readonly baseOffset: Offset; readonly endOffset: Offset },
): boolean {
  if (position + BATCH_HEADER_BYTES > file.size()) return false;
  const header = headerAt(new FileWindow(file, file.size()), position);
  return (
    header !== undefined && header.lastOffset - segment.baseOffset > INT32_MAX && header.nextOffset <= segment.endOffset
  );
}

/**
 * Iterates over the batches of a log file during recovery, validating header, length, CRC, and that offsets increase
 * from the segment's `baseOffset`. Stops at the end of the file or before the first invalid batch.
 */
export function* scanValidBatches(file: DiskFile, baseOffset: Offset): Generator<ScannedBatch, void, undefined> {
  const size = file.size();
  const window = new FileWindow(file, size);
  let next = baseOffset;
  for (let position = 0; position + BATCH_HEADER_BYTES <= size;) {
    const header = headerAt(window, position);
    if (header === undefined || !mayFollowInSegment(header, next, baseOffset) || position + header.sizeInBytes > size)
      return;
    const bytes = window.bytes(position, header.sizeInBytes);
    if (bytes.length < header.sizeInBytes || !verifyCrc(bytes)) return;
    yield { header, position };
    position += header.sizeInBytes;
    next = header.nextOffset;
  }
}

// No CRC covers the base offset of a batch. One that a flipped bit has lowered overlaps the previous batch. One that it
// has raised looks like an offset gap that compaction has left, and only what follows the batch tells them apart.
import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchHeader } from '@milena/record-batch';
import type { ScannedBatch } from './batch-scan';
import type { LogSegment } from './log-segment';

/** Whether a flipped bit can explain that a batch begins at `baseOffset`, above the end offset of the previous batch. */
export function isOneBitAbove(baseOffset: Offset, previousEnd: Offset): boolean {
  if (baseOffset <= previousEnd) return false;
  const flipped = BigInt(baseOffset) ^ BigInt(previousEnd);
  return (flipped & (flipped - 1n)) === 0n;
}

/** What a log says about the place of a batch, apart from that batch's own header. */
export interface BatchSurroundings {
  /** The end offset of the previous batch, or the segment's base offset. */
  readonly previousEnd: Offset;
  readonly nextSegment: LogSegment | undefined;
  /** The checkpointed recovery point. */
  readonly recoveryPoint: Offset;
}

/**
 * Whether a flipped bit has raised the base offset of a batch: the batch is one bit above the previous one, and neither
 * the next batch, the next segment nor the recovery point confirms its place. A follower that has caught up with such a
 * batch rolls its log, so that a real gap is confirmed.
 */
export function hasMovedUp(
  segment: LogSegment,
  { header, position }: ScannedBatch,
  { previousEnd, nextSegment, recoveryPoint }: BatchSurroundings,
): boolean {
  if (!isOneBitAbove(header.baseOffset, previousEnd)) return false;
  const following = baseOffsetAt(segment, position + header.sizeInBytes) ?? nextSegment?.baseOffset;
  return header.nextOffset > (following ?? recoveryPoint);
}

function baseOffsetAt({ file }: LogSegment, position: number): Offset | undefined {
  const bytes = Buffer.allocUnsafe(BATCH_HEADER_BYTES);
  if (file.pread(bytes, position) < bytes.length) return undefined;
  try {
    return readBatchHeader(bytes).baseOffset;
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

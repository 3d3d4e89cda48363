// No CRC covers the base offset of a batch. One that a flipped bit has lowered overlaps the previous batch. One that it
// has raised looks like an offset gap that compaction has left, and only what follows the batch tells them apart.
import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchHeader } from '@milena/record-batch';
import type { ScannedBatch } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';

/** What a log says about the place of a batch, apart from that batch's own header. */
export interface BatchSurroundings {
  /** The end offset of the previous batch, or the segment's base offset. */
  readonly previousEnd: Offset;
  readonly nextSegment: LogSegment | undefined;
  /** Whether a power failure may have lost the last batches before `nextSegment`. */
  readonly mayLackTail: boolean;
  /** The checkpointed recovery point. It may predate a truncation, so it confirms only a batch that ends exactly there. */
  readonly recoveryPoint: Offset;
  /** The recovery point, unless a later truncation or roll has lowered it. */
  readonly durableEnd: Offset;
  readonly cleanShutdown: boolean;
  /** The offset of the log's gap marker. */
  readonly gapsEnd: Offset;
}

/**
 * Whether corruption has raised the base offset of a batch. Neither the next batch, the next segment, the recovery point
 * nor the gap marker may confirm its place. A log that Kafka wrote has no marker, so there must be evidence too: with
 * one bit cleared, the batch would close the gap or fit before what follows it; or it would end at the recovery point of a clean
 * shutdown without the gap.
 */
export function hasMovedUp(
  segment: LogSegment,
  { header, position }: ScannedBatch,
  { previousEnd, nextSegment, mayLackTail, recoveryPoint, durableEnd, cleanShutdown, gapsEnd }: BatchSurroundings,
): boolean {
  const gap = header.baseOffset - previousEnd;
  if (gap <= 0) return false;
  const nextBase = nextSegment?.baseOffset;
  const segmentEnd = mayLackTail && header.nextOffset < (nextBase ?? 0) ? undefined : nextBase;
  const following = baseOffsetAt(segment, position + header.sizeInBytes) ?? segmentEnd;
  const excess = header.nextOffset - (following ?? Math.max(durableEnd, gapsEnd));
  if (excess <= 0 || (following === undefined && header.nextOffset === recoveryPoint)) return false;
  if (cleanShutdown && header.nextOffset - gap === recoveryPoint) return true;
  for (let bit = 1; bit <= gap; bit *= 2) {
    const isSet = Math.floor(header.baseOffset / bit) % 2 === 1;
    if (isSet && (bit === gap || bit >= excess)) return true;
  }
  return false;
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

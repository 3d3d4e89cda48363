import type { Offset } from '@milena/model';
import type { CorruptRange } from '../segments/corrupt-range';
import type { IntactBatch, SegmentReader } from './segment-reader';

/** A part of a log file: an intact batch or a corrupt range. */
export type SegmentPart = IntactBatch | CorruptRange;

/**
 * Divides a segment into intact batches and corrupt ranges, from the batch boundary `start` on.
 *
 * The CRC does not cover the base offset, and compaction leaves offset gaps. So a batch that does not continue an intact
 * batch is held back until the next one is known. It is corrupt if it overlaps that batch, or if it is next to corrupt
 * bytes and continues neither neighbour. A base offset that moved within a gap cannot be detected.
 */
export async function* walkSegment(
  reader: SegmentReader,
  start = { position: 0, offset: reader.segment.baseOffset },
): AsyncGenerator<SegmentPart, void, undefined> {
  /** Where the last intact batch ends. */
  let intact = start;
  let held: IntactBatch | undefined;
  let reason: string | undefined;
  /** Whether the open range has taken in the batch after it. In a compacted log, gaps would extend it for ever. */
  let isExtended = false;

  function* closeRange(position: number, upTo: Offset): Generator<CorruptRange> {
    if (reason === undefined) return;
    const where = { position: intact.position, bytes: position - intact.position, from: intact.offset, upTo };
    yield { segmentBaseOffset: reader.segment.baseOffset, ...where, reason };
    reason = undefined;
    isExtended = false;
  }

  function* accept(batch: IntactBatch): Generator<SegmentPart> {
    yield* closeRange(batch.position, batch.header.baseOffset);
    intact = { position: batch.position + batch.header.sizeInBytes, offset: batch.header.nextOffset };
    yield batch;
  }

  function* settleHeld(following: Offset): Generator<SegmentPart> {
    if (held === undefined) return;
    const gap = following - held.header.nextOffset;
    if (gap < 0) reason ??= 'base offset out of order';
    else if (gap > 0 && reason !== undefined && !isExtended) isExtended = true;
    else yield* accept(held);
    held = undefined;
  }

  for (let { position } = start; position < reader.size;) {
    const batch = await reader.batchAt(position, intact.offset);
    if (typeof batch === 'string') {
      // An invalid batch can still confirm the offsets of the held one.
      if (held !== undefined && (await hasBaseOffset(reader, position, held.header.nextOffset))) yield* accept(held);
      reason ??= batch;
      held = undefined;
      position = await reader.nextBatchAfter(position, intact.offset);
      continue;
    }
    yield* settleHeld(batch.header.baseOffset);
    if (reason === undefined && batch.header.baseOffset === intact.offset) yield* accept(batch);
    else held = batch;
    position += batch.header.sizeInBytes;
  }
  yield* settleHeld(reader.end);
  yield* closeRange(reader.size, reader.end);
}

async function hasBaseOffset(reader: SegmentReader, position: number, expected: Offset): Promise<boolean> {
  const field = position + 8 <= reader.size ? await reader.bytes(position, 8) : undefined;
  return field?.readBigInt64BE() === BigInt(expected);
}

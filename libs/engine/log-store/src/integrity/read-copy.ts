import { minOffset, type Offset } from '@milena/model';
import type { BatchBoundary } from '../segments/batch-boundary';
import { awaitSteps } from '../base/read-steps';
import type { LargeBatch } from '../reads/large-batch';
import type { SegmentReader } from './segment-reader';
import { walkSegment } from './walk-segment';

/** A copy ends with the batch that makes it at least this large. */
const COPY_BYTES = 512 * 1024;

/** Verified batches that one replica provides for the repair of another. */
export interface RangeCopy {
  /** A batch above `LARGE_BYTES` comes alone, in memory of its own that the caller may free. */
  readonly records: Buffer;
  /** `records` has all batches of the replica from the requested offset up to this one. */
  readonly nextOffset: Offset;
  /** The replica has compacted its log below this offset. */
  readonly firstDirtyOffset: Offset;
  /** If the copy ends at a corrupt range of the replica, the end of that range. */
  readonly corruptUpTo: Offset | undefined;
}

/** Reads the first intact batches of a segment with offsets in [from, upTo). The copy ends at a corrupt range. */
export async function readCopy(reader: SegmentReader, from: Offset, upTo: Offset): Promise<RangeCopy> {
  const { firstDirtyOffset } = reader.log;
  const batches: Buffer[] = [];
  let bytes = 0;
  let reached = from;
  const copy = (nextOffset: Offset, corruptUpTo?: Offset): RangeCopy => ({
    records: Buffer.concat(batches),
    nextOffset,
    firstDirtyOffset,
    corruptUpTo,
  });
  for await (const part of walkSegment(reader, await startBefore(reader, from))) {
    if (!('header' in part)) {
      if (part.upTo <= from) continue;
      return copy(reached, part.upTo);
    }
    const { baseOffset, nextOffset } = part.header;
    if (nextOffset <= from) continue;
    if (baseOffset >= upTo) break;
    if (nextOffset > upTo) return copy(reached);
    if (part.large !== undefined && bytes > 0) return copy(reached);
    if (part.large !== undefined) return { ...copy(nextOffset), records: await readWhole(reader, part.large) };
    batches.push(part.bytes);
    bytes += part.bytes.length;
    reached = nextOffset;
    if (bytes >= COPY_BYTES || reached === upTo) return copy(reached);
  }
  return copy(minOffset(upTo, reader.end));
}

async function readWhole(reader: SegmentReader, large: LargeBatch): Promise<Buffer> {
  const records = Buffer.allocUnsafe(large.header.sizeInBytes);
  let at = 0;
  for await (const piece of reader.piecesOf(large)) at += piece.copy(records, at);
  return records;
}

/** Finds a batch before `from` on which the offset index and the log file agree; undefined if there is none. */
export async function startBefore(reader: SegmentReader, from: Offset): Promise<BatchBoundary | undefined> {
  const { offsetIndex, baseOffset } = reader.segment;
  for (let atMost = from - 1, step = 1; ; step *= 2) {
    const entry = await awaitSteps(offsetIndex.lookup({ by: 'offset', atMost, skipped: 0 }));
    if (entry === undefined) return undefined;
    const { position, lastOffset } = entry;
    const batch = position < 0 ? 'no position' : await reader.batchAt(position, baseOffset);
    if (typeof batch !== 'string' && batch.header.lastOffset === lastOffset)
      return { position, offset: batch.header.baseOffset };
    atMost = lastOffset - step;
  }
}

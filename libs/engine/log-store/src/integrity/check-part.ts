import { maxOffset, minOffset, type Offset } from '@milena/model';
import { deleteHorizonOf, type BatchHeader } from '@milena/record-batch';
import { FILE_DELETED } from '../segments/placeholder';
import type { CorruptRange } from '../segments/corrupt-range';
import { startBefore } from './read-copy';
import type { SegmentReader } from './segment-reader';
import { walkSegment } from './walk-segment';

/** A part ends once it has this many bytes, or this many batches and corrupt ranges. */
const PART_BYTES = 4 * 1024 * 1024;
const PART_ITEMS = 2048;

/** The identity of an intact batch. `crc` is absent if compaction has rewritten the batch. */
interface BatchChecksum extends Pick<BatchHeader, 'baseOffset' | 'nextOffset'> {
  readonly leaderEpoch: number;
  readonly crc?: number;
}

/** The result of checking consecutive batches of one segment. */
export interface CheckedPart {
  readonly segmentBaseOffset: Offset;
  /** The offset at which the next part starts. */
  readonly upTo: Offset;
  readonly bytes: number;
  readonly batches: readonly BatchChecksum[];
  readonly corruptRanges: readonly CorruptRange[];
}

/** Checks the first batches of a segment with offsets in [from, upTo), and continues past corrupt ranges. */
export async function checkPart(reader: SegmentReader, from: Offset, upTo: Offset): Promise<CheckedPart> {
  const batches: BatchChecksum[] = [];
  const corruptRanges: CorruptRange[] = [];
  let bytes = 0;
  let end = reader.end;
  for await (const part of walkSegment(reader, await startBefore(reader, from))) {
    if (!('header' in part)) {
      // Corrupt bytes between two consecutive batches have no offsets.
      if (part.upTo <= from && part.from < from) continue;
      corruptRanges.push(part);
      bytes += part.bytes;
      continue;
    }
    const { header } = part;
    if (header.nextOffset <= from) continue;
    if (header.nextOffset > upTo || bytes >= PART_BYTES || batches.length + corruptRanges.length >= PART_ITEMS) {
      end = header.baseOffset;
      break;
    }
    batches.push(checksumOf(header));
    bytes += header.sizeInBytes;
  }
  const segmentBaseOffset = reader.segment.baseOffset;
  return { segmentBaseOffset, upTo: maxOffset(from, minOffset(end, upTo)), bytes, batches, corruptRanges };
}

/** Reports the offsets in [from, upTo) of a segment whose log file was deleted as one corrupt range. */
export function deletedPart({ segment, size, end }: SegmentReader, from: Offset, upTo: Offset): CheckedPart {
  const part = { segmentBaseOffset: segment.baseOffset, upTo: maxOffset(from, minOffset(end, upTo)) };
  const range = { ...part, position: 0, bytes: size, from, reason: FILE_DELETED };
  return { ...part, bytes: 0, batches: [], corruptRanges: [range] };
}

function checksumOf(header: BatchHeader): BatchChecksum {
  const { baseOffset, nextOffset, partitionLeaderEpoch: leaderEpoch, crc } = header;
  const isRewritten = header.recordCount !== nextOffset - baseOffset || deleteHorizonOf(header) !== undefined;
  return { baseOffset, nextOffset, leaderEpoch, ...(!isRewritten && { crc }) };
}

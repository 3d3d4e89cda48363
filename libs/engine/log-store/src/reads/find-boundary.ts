import { addOffset, minOffset, type Offset } from '@milena/model';
import type { SegmentView } from './read-verified';
import type { BatchBoundary } from '../segments/batch-boundary';
import type { ReadSteps } from '../base/read-steps';

/**
 * Finds a batch boundary shortly before offset `at`. It is after all known corrupt ranges that end by `at`, so that a
 * consumer can seek past a range that cannot be repaired.
 */
export function* findBoundary(
  { segment, size, readEnds, endOffset }: SegmentView,
  at: Offset,
): ReadSteps<BatchBoundary> {
  const known = readEnds.peek(at);
  // A caller at the end of the segment needs its last batch. The segment may have grown beyond the view.
  const isBeforeEnd = known !== undefined && known.position < size;
  const found = isBeforeEnd ? known : yield* segment.boundaryBefore(minOffset(at, addOffset(endOffset, -1)));
  const corrupt = segment.corruptRanges.findLast(({ upTo }) => upTo <= at);
  if (corrupt === undefined || corrupt.position + corrupt.bytes <= found.position) return found;
  return { position: corrupt.position + corrupt.bytes, offset: corrupt.upTo };
}

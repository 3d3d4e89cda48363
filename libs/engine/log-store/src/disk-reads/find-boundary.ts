import type { Offset } from '@milena/model';
import { readHeaderAt, type SegmentView } from './read-verified';
import type { BatchBoundary } from '../segments/batch-boundary';

/**
 * Finds a batch boundary shortly before offset `at`, off the event loop. It is after all known corrupt ranges that end
 * by `at`, so that a consumer can seek past a range that cannot be repaired. Rejects with DiskError.
 */
export async function findBoundary(view: SegmentView, at: Offset): Promise<BatchBoundary> {
  const { baseOffset, offsetIndex } = view.segment;
  const headerAt = async (position: number) => (position < view.size ? readHeaderAt(view, position) : undefined);
  const segmentStart = { position: 0, offset: baseOffset };
  const found = view.readEnds.peek(at) ?? (await offsetIndex.findBatchStart(at, headerAt)) ?? segmentStart;
  const corrupt = view.segment.corruptRanges.findLast(({ upTo }) => upTo <= at);
  if (corrupt === undefined || corrupt.position + corrupt.bytes <= found.position) return found;
  return { position: corrupt.position + corrupt.bytes, offset: corrupt.upTo };
}

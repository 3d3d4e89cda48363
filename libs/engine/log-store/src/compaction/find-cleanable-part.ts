import { maxOffset } from '@milena/model';
import type { LogState } from '../state/log-state';
import type { CleanableBounds, CleanablePart } from './cleanable-part';

/** Implements `PartitionLog.cleanable`: finds the closed segments that are eligible for compaction. */
export function findCleanablePart(
  { segments, firstDirtyOffset, logStartOffset }: LogState,
  bounds: CleanableBounds,
): CleanablePart {
  const { firstUnstable, now, minLagMs, maxLagMs } = bounds;
  const firstDirty = maxOffset(firstDirtyOffset, logStartOffset);
  let firstUncleanable = firstDirty;
  let cleanBytes = 0;
  let cleanableBytes = 0;
  let delayMs = 0;
  for (const [index, segment] of segments.all.entries()) {
    const next = segments.all[index + 1];
    if (next === undefined || next.baseOffset > firstUnstable) break;
    if (next.baseOffset <= firstDirty) {
      cleanBytes += segment.size;
      continue;
    }
    if (minLagMs > 0 && segment.largestTimestamp > now - minLagMs) break;
    firstUncleanable = next.baseOffset;
    cleanableBytes += segment.size;
    if (segment.firstTimestamp > 0) delayMs = Math.max(delayMs, now - segment.firstTimestamp - maxLagMs);
  }
  return { firstUncleanable, cleanBytes, cleanableBytes, delayMs };
}

import { maxOffset } from '@milena/model';
import type { BackgroundLookup } from '../disk-reads/background-lookup';
import type { LogState } from '../log-state';
import type { LogSegment } from '../segments/log-segment';
import type { CleanableBounds, CleanablePart } from './cleanable-part';

/** Implements `PartitionLog.cleanable`: finds the closed segments that are eligible for compaction. */
export function findCleanablePart(
  { segments, firstDirtyOffset, logStartOffset }: LogState,
  bounds: CleanableBounds,
  firstTimestamps: BackgroundLookup,
): CleanablePart {
  const { firstUnstable, now, minLagMs, maxLagMs } = bounds;
  const firstDirty = maxOffset(firstDirtyOffset, logStartOffset);
  let firstUncleanable = firstDirty;
  let cleanBytes = 0;
  let cleanableBytes = 0;
  const dirty: LogSegment[] = [];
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
    dirty.push(segment);
  }
  let delayMs = 0;
  const findDelay = (): void => {
    const present = new Set(segments.all);
    for (const { firstTimestamp } of dirty.filter((segment) => present.has(segment)))
      if (firstTimestamp > 0) delayMs = Math.max(delayMs, now - firstTimestamp - maxLagMs);
  };
  // The first timestamps may cost reads, and with the default lag no record can be overdue.
  if (maxLagMs < now) firstTimestamps.attempt(findDelay);
  return { firstUncleanable, cleanBytes, cleanableBytes, delayMs };
}

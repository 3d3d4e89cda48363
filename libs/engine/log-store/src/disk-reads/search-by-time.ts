import { maxOffset, success, type Offset, type Result, type TimestampMs } from '@milena/model';
import type { BatchView } from '@milena/record-batch';
import { findInBatch, newestInBatch, type FoundRecord } from '../find-by-timestamp';
import type { LogState } from '../log-state';
import type { TimestampedOffset } from '../partition-log-types';
import { located, locatedNewest, segmentWithMaxTimestamp } from '../query-log';
import { batchesAfter } from './batches-after';
import { findBoundary } from './find-boundary';
import type { SegmentView } from './read-verified';
import { firstInSegments, runRead, viewOf } from './run-read';

/** Iterates over the verified batches of a segment, from the one that contains offset `from`. */
async function* batchesFrom(view: SegmentView, from: Offset): AsyncGenerator<BatchView> {
  for await (const batch of batchesAfter(view, await findBoundary(view, from))) {
    if (batch.header.lastOffset >= from) yield batch;
  }
}

/** Returns an offset below which all records of the segment are older than `timestamp`. */
async function olderUntil(view: SegmentView, timestamp: TimestampMs): Promise<Offset> {
  const { timeIndex, baseOffset } = view.segment;
  const entry = await timeIndex.lookupAsync(timestamp);
  if (entry === undefined) return baseOffset;
  // Indexes have no checksums, so the entry counts only if it matches its batch.
  for await (const { header } of batchesFrom(view, entry.offset)) {
    return header.maxTimestamp === entry.timestamp && entry.timestamp < timestamp ? entry.offset : baseOffset;
  }
  return baseOffset;
}

async function search(view: SegmentView, timestamp: TimestampMs, start: Offset): Promise<FoundRecord | undefined> {
  const { segment } = view;
  if ((segment.isPlaceholder ? segment.largestTimestamp : segment.maxTimestamp) < timestamp) return undefined;
  for await (const { header, bytes } of batchesFrom(view, maxOffset(start, await olderUntil(view, timestamp)))) {
    const found = findInBatch(header, () => bytes, { timestamp, start });
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Finds the first local record from `from` on that has at least `timestamp`, off the event loop. */
export function offsetForTimestampAsync(
  log: LogState,
  timestamp: TimestampMs,
  from: Offset,
): Promise<Result<TimestampedOffset | undefined>> {
  return runRead(log, async () => {
    const start = maxOffset(from, log.logStartOffset);
    const found = await firstInSegments(log, start, (view) => search(view, timestamp, start));
    return found.ok ? success(found.value && located(log, found.value)) : found;
  });
}

/** Finds the local record with the largest timestamp, off the event loop. */
export function offsetOfMaxTimestampAsync(log: LogState): Promise<Result<TimestampedOffset | undefined>> {
  return runRead(log, async () => {
    const segment = segmentWithMaxTimestamp(log);
    if (segment === undefined || segment.maxTimestamp < 0) return success(undefined);
    for await (const { header, bytes } of batchesFrom(viewOf(log, segment), segment.offsetOfMaxTimestamp)) {
      return success(locatedNewest(log, newestInBatch(header, bytes)));
    }
    return success(undefined);
  });
}

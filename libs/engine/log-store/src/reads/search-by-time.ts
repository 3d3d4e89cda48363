import { maxOffset, success, type Offset, type Result, type TimestampMs } from '@milena/model';
import type { BatchView } from '@milena/record-batch';
import { findInBatch, newestInBatch, type FoundRecord } from '../segments/find-by-timestamp';
import type { LogState } from '../state/log-state';
import type { TimestampedOffset } from '../state/partition-log-types';
import { located, locatedNewest, segmentWithMaxTimestamp } from './query-log';
import type { ReadSteps } from '../base/read-steps';
import { findBoundary } from './find-boundary';
import { firstInBatches, type SegmentView } from './read-verified';
import { firstInSegments, viewOf } from './run-read';

type Found = Result<TimestampedOffset | undefined>;

/** Like `firstInBatches`, from the batch that contains offset `from`. */
function* firstFrom<T>(
  view: SegmentView,
  from: Offset,
  look: (batch: BatchView) => T | undefined,
): ReadSteps<T | undefined> {
  const start = yield* findBoundary(view, from);
  return yield* firstInBatches(view, start, (batch) => (batch.header.lastOffset < from ? undefined : look(batch)));
}

function* search(view: SegmentView, timestamp: TimestampMs, start: Offset): ReadSteps<FoundRecord | undefined> {
  const { segment } = view;
  if ((segment.isPlaceholder ? segment.largestTimestamp : segment.maxTimestamp) < timestamp) return undefined;
  const look = ({ header, bytes }: BatchView): FoundRecord | undefined =>
    findInBatch(header, () => bytes, { timestamp, start });
  const entry = yield* segment.timeIndex.lookup(timestamp);
  if (entry.offset > maxOffset(start, segment.baseOffset)) {
    // Indexes have no checksums, so the entry counts only if it matches its batch.
    let isMatched: boolean | undefined;
    const found = yield* firstFrom(view, entry.offset, (batch) =>
      (isMatched ??= batch.header.maxTimestamp === entry.timestamp) ? look(batch) : 'mismatch',
    );
    if (isMatched === true && found !== 'mismatch') return found;
  }
  return yield* firstFrom(view, start, look);
}

/** Finds the first local record from `from` on that has at least `timestamp`. */
export function* findByTimestamp(log: LogState, timestamp: TimestampMs, from: Offset): ReadSteps<Found> {
  const start = maxOffset(from, log.logStartOffset);
  const found = yield* firstInSegments(log, start, (segment) => search(viewOf(log, segment), timestamp, start));
  return success(found && located(log, found));
}

/** Finds the local record with the largest timestamp. */
export function* findMaxTimestamp(log: LogState): ReadSteps<Found> {
  const segment = segmentWithMaxTimestamp(log);
  if (segment === undefined || segment.maxTimestamp < 0) return success(undefined);
  const found = yield* firstFrom(viewOf(log, segment), segment.offsetOfMaxTimestamp, ({ header, bytes }) =>
    newestInBatch(header, bytes),
  );
  return success(found && locatedNewest(log, found));
}

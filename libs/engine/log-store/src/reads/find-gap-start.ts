import { maxOffset, minOffset, offset, success, type Offset } from '@milena/model';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { ReadSteps } from '../base/read-steps';
import { findBoundary } from './find-boundary';
import { firstInBatches, type SegmentView } from './read-verified';
import { runRead, viewOf } from './run-read';

/** Implements `PartitionLog.gapStartBefore`. */
export async function findGapStart(log: LogState, at: Offset): Promise<Offset> {
  const found = await runRead(log, function* () {
    for (const segment of log.segments.all.filter(({ baseOffset }) => baseOffset < at).reverse()) {
      // The records of a segment that was deleted by another process are unknown, which proves no gap.
      if (segment.isPlaceholder) return success(at);
      const end = yield* endOfLastBatch(viewOf(log, segment), at);
      if (end !== undefined) return success(end);
    }
    return success(localLogStartOffset(log));
  });
  return found.ok ? minOffset(at, maxOffset(found.value, localLogStartOffset(log))) : at;
}

/** Returns the end of the segment's last batch that begins below `at`, or undefined if it has none. */
function* endOfLastBatch(view: SegmentView, at: Offset): ReadSteps<Offset | undefined> {
  const start = yield* findBoundary(view, offset(at - 1));
  let end = start.position > 0 ? start.offset : undefined;
  yield* firstInBatches(view, start, ({ header }) => {
    if (header.baseOffset >= at) return header;
    end = header.nextOffset;
    return undefined;
  });
  return end;
}

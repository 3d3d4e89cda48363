import { maxOffset, minOffset, offset, success, type Offset } from '@milena/model';
import { localLogStartOffset } from '../log-start';
import type { LogState } from '../log-state';
import { batchesAfter } from './batches-after';
import { findBoundary } from './find-boundary';
import type { SegmentView } from './read-verified';
import { runRead, viewOf } from './run-read';

/** Implements `PartitionLog.gapStartBefore`. */
export async function findGapStart(log: LogState, at: Offset): Promise<Offset> {
  const found = await runRead(log, async () => {
    for (const segment of log.segments.all.filter(({ baseOffset }) => baseOffset < at).reverse()) {
      // The records of a segment that was deleted by another process are unknown, which proves no gap.
      if (segment.isPlaceholder) return success(at);
      const end = await endOfLastBatch(viewOf(log, segment), at);
      if (end !== undefined) return success(end);
    }
    return success(localLogStartOffset(log));
  });
  return found.ok ? minOffset(at, maxOffset(found.value, localLogStartOffset(log))) : at;
}

/** Returns the end of the segment's last batch that begins below `at`, or undefined if it has none. */
async function endOfLastBatch(view: SegmentView, at: Offset): Promise<Offset | undefined> {
  const start = await findBoundary(view, offset(at - 1));
  let end = start.position > 0 ? start.offset : undefined;
  for await (const { header } of batchesAfter(view, start)) {
    if (header.baseOffset >= at) break;
    end = header.nextOffset;
  }
  return end;
}

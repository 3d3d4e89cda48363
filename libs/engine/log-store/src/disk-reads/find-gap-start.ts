import { maxOffset, minOffset, offset, success, type Offset } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import { localLogStartOffset } from '../log-start';
import type { LogState } from '../log-state';
import { findBoundary } from './find-boundary';
import { readVerified, type SegmentView } from './read-verified';
import { runRead, viewOf } from './run-read';

const SCAN = { maxBytes: 8 * 1024, allocate: (bytes: number) => Buffer.allocUnsafe(bytes) };

/** Implements `PartitionLog.gapStartBefore`. */
export async function findGapStart(log: LogState, at: Offset): Promise<Offset> {
  const found = await runRead(log, async () => {
    for (const segment of log.segments.all.filter(({ baseOffset }) => baseOffset < at).reverse()) {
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
  let start = await findBoundary(view, offset(at - 1));
  let end = start.position > 0 ? start.offset : undefined;
  while (start.position < view.size) {
    const verified = await readVerified(view, start, SCAN);
    for (const { header } of batchesOf(verified.bytes)) {
      if (header.baseOffset >= at) return end;
      end = header.nextOffset;
    }
    start = verified.end;
  }
  return end;
}

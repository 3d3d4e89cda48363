import { batchesOf, type BatchView } from '@milena/record-batch';
import type { BatchBoundary } from '../segments/batch-boundary';
import { readVerified, type SegmentView } from './read-verified';

const SCAN = { maxBytes: 64 * 1024, allocate: (bytes: number) => Buffer.allocUnsafe(bytes) };

/** Iterates over the verified batches of a segment from `boundary` on. Rejects with CorruptBatch or DiskError. */
export async function* batchesAfter(view: SegmentView, boundary: BatchBoundary): AsyncGenerator<BatchView> {
  for (let start = boundary; start.position < view.size;) {
    const { bytes, end } = await readVerified(view, start, SCAN);
    yield* batchesOf(bytes);
    start = end;
  }
}

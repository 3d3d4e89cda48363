import { tryReadBatchHeader } from '@milena/record-batch';

/**
 * Whether compaction has removed a record between `fetchOffset` and the end of the batches in a fetch response. It reads
 * only their headers, and leaves a malformed one to `selectBatches`.
 */
export function lacksOffsets(records: Buffer, fetchOffset: number): boolean {
  for (let position = 0, expected = fetchOffset; ;) {
    const header = tryReadBatchHeader(records.subarray(position));
    if (header === undefined) return false;
    if (header.baseOffset > expected || header.recordCount <= header.lastOffsetDelta) return true;
    position += header.sizeInBytes;
    expected = header.nextOffset;
  }
}

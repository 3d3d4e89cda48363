import { isAborted } from '@milena/coordinator-runtime';
import { success, type Offset, type Result } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import { onDisk, readRecords, type Isolation, type Partition } from '@milena/replica-manager';
import type { ReadBatch } from '@milena/share-partitions';

/** Bytes read at a time. Members acquire only a few records per fetch. */
const READ_BYTES = 256 * 1024;

/** Complete record batches read for a share fetch, with their offset ranges and sizes. */
export interface ShareRead {
  readonly records: Buffer;
  readonly batches: readonly (ReadBatch & { readonly bytes: number })[];
}

/**
 * Reads the next batches for a share fetch. Flags control batches and, under `read_committed`, aborted ones as skipped.
 */
export function readForShareFetch(
  partition: Partition,
  { from, isolation, bytes }: { readonly from: number; readonly isolation: Isolation; readonly bytes: number },
): Result<ShareRead> {
  const range = { from: from as Offset, upTo: partition.readableEnd(isolation), maxBytes: READ_BYTES };
  const allocate = (size: number): Buffer => Buffer.allocUnsafe(size);
  const read = readRecords(partition, range, { bytes, minOneBatch: true, allocate });
  if (!read.ok) return read;
  const headers = [...batchesOf(read.value)].map(({ header }) => header);
  const end = headers.at(-1)?.nextOffset;
  const isSelective = isolation === 'committed' && end !== undefined;
  const aborted = isSelective ? onDisk(() => success(partition.log.abortedTransactions(range.from, end))) : success([]);
  if (!aborted.ok) return aborted;
  const batches = headers.map((header) => ({
    firstOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    isSkipped: header.isControl || isAborted(header, aborted.value),
    bytes: header.sizeInBytes,
  }));
  return success({ records: read.value, batches });
}

/** Returns the bytes of the batches that overlap an offset range. */
export function recordsBetween({ records, batches }: ShareRead, first: number, last: number): Buffer {
  let [start, end, position] = [0, 0, 0];
  for (const { firstOffset, lastOffset, bytes } of batches) {
    if (lastOffset < first) start = position + bytes;
    position += bytes;
    if (firstOffset <= last) end = position;
  }
  return records.subarray(start, end);
}

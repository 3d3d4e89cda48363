import { MalformedInput } from '@milena/bytes';
import { BATCH_HEADER_BYTES, readBatchExtent } from '@milena/record-batch';

/** What the source's leader has reported about a partition. */
interface SourceLimits {
  readonly highWatermark: number;
  readonly leaderEpoch: number;
}

/**
 * Cuts the records of a fetch response before the first batch that the source cannot have committed: it ends above the
 * high watermark, or its epoch is above the leader's. The CRC covers neither a batch's base offset nor its epoch, and a
 * wrong value would block the partition for ever. Malformed batches are left to `selectBatches`.
 */
export function committedPrefix(records: Buffer, { highWatermark, leaderEpoch }: SourceLimits): Buffer {
  try {
    for (let position = 0; position + BATCH_HEADER_BYTES <= records.length;) {
      const { nextOffset, partitionLeaderEpoch, sizeInBytes } = readBatchExtent(records, position);
      if (nextOffset > highWatermark || partitionLeaderEpoch > leaderEpoch) return records.subarray(0, position);
      position += sizeInBytes;
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
  }
  return records;
}

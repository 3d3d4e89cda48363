import { crc32c } from '@milena/bytes';
import { BATCH_FIELD } from './batch-header';

/** Computes the CRC-32C from the attributes field to the end of `batch`, which must be exactly one batch. */
export function computeBatchCrc(batch: Buffer): number {
  return crc32c(batch.subarray(BATCH_FIELD.attributes));
}

/** Whether the CRC stored in `batch`, which must be exactly one batch, matches its bytes. */
export function verifyCrc(batch: Buffer): boolean {
  return batch.readUInt32BE(BATCH_FIELD.crc) === computeBatchCrc(batch);
}

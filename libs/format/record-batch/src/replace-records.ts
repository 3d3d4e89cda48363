import { computeBatchCrc } from './batch-crc';
import {
  BATCH_ATTRIBUTE,
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  compressionId,
  LOG_OVERHEAD_BYTES,
  type Compression,
} from './batch-header';

/**
 * Returns a new batch with the header of `batch` and `records`, which are the same records already compressed with
 * `compression`.
 */
export function replaceRecords(batch: Buffer, compression: Compression, records: Buffer): Buffer {
  const replaced = Buffer.concat([batch.subarray(0, BATCH_HEADER_BYTES), records]);
  const others = replaced.readInt16BE(BATCH_FIELD.attributes) & ~BATCH_ATTRIBUTE.compressionMask;
  replaced.writeInt16BE(others | compressionId(compression), BATCH_FIELD.attributes);
  replaced.writeInt32BE(replaced.length - LOG_OVERHEAD_BYTES, BATCH_FIELD.batchLength);
  replaced.writeUInt32BE(computeBatchCrc(replaced), BATCH_FIELD.crc);
  return replaced;
}

import { failure, success, type Result } from '@milena/model';
import type { Compressor, DecompressionFailure } from '@milena/platform';
import { BATCH_HEADER_BYTES, type Compression } from '@milena/record-batch';

/** How a batch is opened. */
export interface OpenRecordsOptions {
  readonly compressor: Compressor;
  readonly compression: Compression;
  /** What the records may come to, as the topic's settings have it. */
  readonly recordsBytesMax: number;
}

/**
 * The records of a whole batch, uncompressed; a promise where they are decompressed away from the event loop. Failures, as
 * Kafka has them: UNKNOWN_SERVER_ERROR for bytes that the codec did not make, INVALID_RECORD for too many.
 */
export function openRecords(
  batch: Buffer,
  { compressor, compression, recordsBytesMax }: OpenRecordsOptions,
): Result<Buffer> | Promise<Result<Buffer>> {
  const bytes = batch.subarray(BATCH_HEADER_BYTES);
  if (compression === 'none') return success(bytes);
  const opened = (records: Buffer | DecompressionFailure): Result<Buffer> => {
    if (Buffer.isBuffer(records)) return success(records);
    return records === 'damaged'
      ? failure('UNKNOWN_SERVER_ERROR', `the records are not what ${compression} makes`)
      : failure('INVALID_RECORD', `the records come to more than ${recordsBytesMax} bytes when decompressed`);
  };
  const records = compressor.decompress(compression, bytes, recordsBytesMax);
  return records instanceof Promise ? records.then(opened) : opened(records);
}

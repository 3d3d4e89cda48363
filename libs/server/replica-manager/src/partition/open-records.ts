import { failure, success, type Result } from '@milena/model';
import type { Compressor, DecompressionFailure, InlineDecompression } from '@milena/platform';
import { BATCH_HEADER_BYTES, STORED_RECORDS_BYTES_MAX, type BatchView, type Compression } from '@milena/record-batch';

export interface OpenRecordsOptions {
  readonly compressor: Compressor;
  readonly compression: Compression;
  /** Maximum decompressed size of the records. */
  readonly recordsBytesMax: number;
  /** Set only by a caller that has finished with a synchronous result before anything else is decompressed. */
  readonly inline?: InlineDecompression | undefined;
}

/**
 * Returns the uncompressed records of a complete batch, as a promise if they are decompressed off the event loop.
 * Errors match Kafka's: UNKNOWN_SERVER_ERROR for corrupt compressed data, INVALID_RECORD if the records are too large.
 */
export function openRecords(
  batch: Buffer,
  { compressor, compression, recordsBytesMax, inline }: OpenRecordsOptions,
): Result<Buffer> | Promise<Result<Buffer>> {
  const bytes = batch.subarray(BATCH_HEADER_BYTES);
  if (compression === 'none') return success(bytes);
  const opened = (records: Buffer | DecompressionFailure): Result<Buffer> => {
    if (Buffer.isBuffer(records)) return success(records);
    return records === 'corrupt'
      ? failure('UNKNOWN_SERVER_ERROR', `Failed to decompress the record batch: it is not valid ${compression} data.`)
      : failure(
          'INVALID_RECORD',
          `The record batch exceeds the limit of ${recordsBytesMax} bytes when decompressed. The limit follows from max.decompressed.message.bytes and max.message.bytes.`,
        );
  };
  const records = compressor.decompress(compression, bytes, recordsBytesMax, inline);
  return records instanceof Promise ? records.then(opened) : opened(records);
}

/** Returns the uncompressed records of a batch from a log, to which the topic's limits on producers do not apply. */
export function openStoredRecords(
  { header: { compression }, bytes }: BatchView,
  compressor: Compressor,
  inline?: InlineDecompression,
): Result<Buffer> | Promise<Result<Buffer>> {
  return openRecords(bytes, { compressor, compression, recordsBytesMax: STORED_RECORDS_BYTES_MAX, inline });
}

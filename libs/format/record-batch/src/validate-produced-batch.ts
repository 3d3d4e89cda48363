import { MalformedInput } from '@milena/bytes';
import { failure, NO_PRODUCER_ID, success, type ErrorName, type Result } from '@milena/model';
import { verifyCrc } from './batch-crc';
import { BATCH_FIELD, compressionOf, readBatchHeader, type BatchHeader } from './batch-header';

/** Runs the checks on raw bytes that must pass before the header can be decoded. */
function frameError(batch: Buffer, messageBytesMax: number): readonly [ErrorName, string] | undefined {
  if (batch.readInt32BE(BATCH_FIELD.baseOffset) !== 0 || batch.readInt32BE(BATCH_FIELD.baseOffset + 4) !== 0) {
    return ['INVALID_RECORD', 'the base offset of a produced record batch must be 0'];
  }
  if (batch.length > messageBytesMax) {
    return [
      'MESSAGE_TOO_LARGE',
      `record batch of ${batch.length} bytes is larger than the topic's max.message.bytes (${messageBytesMax})`,
    ];
  }
  if (!verifyCrc(batch)) return ['CORRUPT_MESSAGE', 'record batch failed its CRC check'];
  if (compressionOf(batch.readInt16BE(BATCH_FIELD.attributes)) === undefined) {
    return ['UNKNOWN_SERVER_ERROR', 'unknown compression type'];
  }
  return undefined;
}

function headerError(header: BatchHeader): string | undefined {
  if (header.recordCount === 0) return 'record batch is empty';
  if (header.recordCount !== header.lastOffsetDelta + 1) {
    return `record batch declares ${header.recordCount} records, but its last offset delta is ${header.lastOffsetDelta}`;
  }
  if (header.isControl) return 'clients may not write control batches';
  if (header.producerId === NO_PRODUCER_ID) return undefined;
  if (header.producerId < 0) return `invalid producer id ${header.producerId} in record batch`;
  if (header.producerEpoch < 0) return `invalid producer epoch ${header.producerEpoch} in record batch`;
  if (header.baseSequence < 0) return `invalid base sequence ${header.baseSequence} in record batch`;
  return undefined;
}

/**
 * Validates the header of a produced batch that has passed `checkProducedFrame`: at most `messageBytesMax`, a valid
 * CRC, a known codec, one offset per record from 0 on, no control bit, valid producer fields. The errors match Kafka's,
 * including UNKNOWN_SERVER_ERROR for an unknown codec. `checkRecords` validates the records.
 */
export function validateProducedBatch(batch: Buffer, messageBytesMax: number): Result<BatchHeader> {
  const frame = frameError(batch, messageBytesMax);
  if (frame !== undefined) return failure(frame[0], frame[1]);
  let header: BatchHeader;
  try {
    header = readBatchHeader(batch);
  } catch (error) {
    if (error instanceof MalformedInput) return failure('INVALID_RECORD', error.message);
    throw error;
  }
  const invalid = headerError(header);
  return invalid === undefined ? success(header) : failure('INVALID_RECORD', invalid);
}

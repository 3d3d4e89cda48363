import { ByteReader, MalformedInput } from '@milena/bytes';
import { addOffset, type Offset, type TimestampMs } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchHeader, type BatchHeader, type Compression } from './batch-header';
import { addInt64, clampTimestamp } from './record-timestamps';

/** Thrown by `decodeRecords` for a compressed batch. The caller must first decompress it, with a size limit. */
export class CompressedBatch extends Error {
  override readonly name = 'CompressedBatch';

  constructor(readonly compression: Exclude<Compression, 'none'>) {
    super(`records are compressed with ${compression}`);
  }
}

/** A decoded record header. The value is a view into the batch. */
export interface LogRecordHeader {
  readonly key: string;
  readonly value: Buffer | null;
}

/** A decoded record. Key, value and header values are views into the batch, not copies. */
export interface LogRecord {
  readonly offset: Offset;
  readonly timestamp: TimestampMs;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly LogRecordHeader[];
}

/** Size of the smallest record: length, attributes, two deltas, null key, null value, no headers. */
const RECORD_BYTES_MIN = 7;
const RECORD_HEADER_BYTES_MIN = 2;

export function readBlob(reader: ByteReader): Buffer | null {
  const length = reader.varint();
  if (length < -1) throw new MalformedInput(`invalid record field length ${length}`);
  return length === -1 ? null : reader.bytes(length);
}

export function readHeaders(reader: ByteReader): LogRecordHeader[] {
  const count = reader.varint();
  if (count < 0 || count > reader.remaining / RECORD_HEADER_BYTES_MIN) {
    throw new MalformedInput(`invalid record header count ${count} with ${reader.remaining} bytes remaining`);
  }
  const headers: LogRecordHeader[] = [];
  for (let index = 0; index < count; index += 1) {
    const keyBytes = reader.varint();
    headers.push({ key: reader.utf8(keyBytes), value: readBlob(reader) });
  }
  return headers;
}

/** Reads a record's timestamp, clamped to the safe integers. A LogAppendTime batch has it in its header. */
export function readTimestamp(reader: ByteReader, header: BatchHeader): TimestampMs {
  const delta = reader.varlongExact();
  if (header.timestampType === 'LogAppendTime') return header.maxTimestamp;
  return clampTimestamp(addInt64(header.baseTimestamp, delta));
}

function readRecord(reader: ByteReader, header: BatchHeader): LogRecord {
  const size = reader.varint();
  const end = reader.position + size;
  if (size < RECORD_BYTES_MIN - 1 || size > reader.remaining) throw new MalformedInput(`invalid record size ${size}`);
  reader.skip(1);
  const timestamp = readTimestamp(reader, header);
  const offsetDelta = reader.varint();
  if (offsetDelta < 0 || offsetDelta > header.lastOffsetDelta) {
    throw new MalformedInput(`record offset delta ${offsetDelta} is outside the batch`);
  }
  const record: LogRecord = {
    offset: addOffset(header.baseOffset, offsetDelta),
    timestamp,
    key: readBlob(reader),
    value: readBlob(reader),
    headers: readHeaders(reader),
  };
  if (reader.position !== end) throw new MalformedInput('record length does not match its fields');
  return record;
}

/**
 * Decodes the records of one complete, uncompressed batch. Throws CompressedBatch if they are compressed, and
 * MalformedInput if they do not match the header: a wrong count, a wrong length or trailing bytes.
 */
export function decodeRecords(batch: Buffer): readonly LogRecord[] {
  const header = readBatchHeader(batch);
  if (header.compression !== 'none') throw new CompressedBatch(header.compression);
  if (header.sizeInBytes > batch.length) throw new MalformedInput('batch is truncated');
  const reader = new ByteReader(batch, BATCH_HEADER_BYTES, header.sizeInBytes);
  if (header.recordCount > reader.remaining / RECORD_BYTES_MIN) {
    throw new MalformedInput(
      `batch declares ${header.recordCount} records, which cannot fit in ${reader.remaining} bytes`,
    );
  }
  const records: LogRecord[] = [];
  for (let index = 0; index < header.recordCount; index += 1) records.push(readRecord(reader, header));
  if (reader.remaining > 0) throw new MalformedInput(`${reader.remaining} unexpected bytes after the last record`);
  return records;
}

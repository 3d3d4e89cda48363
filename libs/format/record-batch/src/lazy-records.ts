import { ByteReader, MalformedInput } from '@milena/bytes';
import { addOffset } from '@milena/model';
import type { BatchHeader } from './batch-header';
import { readBlob, readHeaders, readTimestamp, type LogRecord, type LogRecordHeader } from './decode-records';

/** A record whose headers are decoded on demand, because two bytes of input make one header object. */
export interface LazyRecord extends Omit<LogRecord, 'headers'> {
  /** Size of the record without its length prefix. */
  readonly sizeInBytes: number;
  readonly headerCount: number;
  /** Decodes the headers. Throws MalformedInput if they are invalid. */
  headers(): readonly LogRecordHeader[];
}

/**
 * Decodes records one at a time from `bytes`, the uncompressed records section of a batch. Unlike `decodeRecords`, it
 * needs constant memory for a batch of millions of records. Throws MalformedInput at the first invalid record.
 */
export function* lazyRecords(header: BatchHeader, bytes: Buffer): Generator<LazyRecord, void, undefined> {
  const batch = new ByteReader(bytes);
  for (let index = 0; index < header.recordCount; index += 1) {
    const record = batch.bytes(batch.varint());
    const reader = new ByteReader(record);
    reader.skip(1);
    const timestamp = readTimestamp(reader, header);
    const offsetDelta = reader.varint();
    if (offsetDelta < 0 || offsetDelta > header.lastOffsetDelta)
      throw new MalformedInput(`record offset delta ${offsetDelta} is outside the batch`);
    const key = readBlob(reader);
    const value = readBlob(reader);
    const headersStart = reader.position;
    yield {
      offset: addOffset(header.baseOffset, offsetDelta),
      timestamp,
      key,
      value,
      sizeInBytes: record.length,
      headerCount: reader.varint(),
      headers: () => readHeaders(new ByteReader(record, headersStart)),
    };
  }
}

import { maxOffset, type Offset, type TimestampMs } from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  clampTimestamp,
  deleteHorizonOf,
  findRecord,
  type BatchHeader,
} from '@milena/record-batch';

/** The offset and timestamp of a record found by a timestamp lookup. */
export interface FoundRecord {
  readonly offset: Offset;
  readonly timestamp: TimestampMs;
  /** Set if the record is inside this compressed batch. `offset` and `timestamp` are then approximate. */
  readonly compressedBatch?: Buffer;
}

/** Finds the first record of a batch with an offset of at least `start` and a timestamp of at least `timestamp`. */
export function findInBatch(
  header: BatchHeader,
  bytes: () => Buffer,
  { timestamp, start }: { readonly timestamp: TimestampMs; readonly start: Offset },
): FoundRecord | undefined {
  if (header.maxTimestamp < timestamp || header.lastOffset < start) return undefined;
  if (header.compression !== 'none') {
    const isFirst = header.baseTimestamp >= timestamp && deleteHorizonOf(header) === undefined;
    const exact = isFirst ? clampTimestamp(header.baseTimestamp) : header.maxTimestamp;
    return { offset: maxOffset(header.baseOffset, start), timestamp: exact, compressedBatch: bytes() };
  }
  const records = bytes().subarray(BATCH_HEADER_BYTES);
  return findRecord(header, records, (each) => each.timestamp >= timestamp && each.offset >= start);
}

/** Finds the first record of a batch that has the batch's largest timestamp. */
export function newestInBatch(header: BatchHeader, bytes: Buffer): FoundRecord {
  const last = { offset: header.lastOffset, timestamp: header.maxTimestamp };
  if (header.compression !== 'none') return { ...last, compressedBatch: bytes };
  const records = bytes.subarray(BATCH_HEADER_BYTES);
  return findRecord(header, records, (each) => each.timestamp === header.maxTimestamp) ?? last;
}

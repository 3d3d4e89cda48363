import { maxOffset, type Offset, type TimestampMs } from '@milena/model';
import { decodeRecords, deleteHorizonOf, type LogRecord } from '@milena/record-batch';
import type { ScannedBatch } from './segments/batch-scan';
import type { LogSegment } from './segments/log-segment';

/** The offset and timestamp of a record found by a timestamp lookup. */
export interface FoundRecord {
  readonly offset: Offset;
  readonly timestamp: TimestampMs;
  /** Set if the record is inside this compressed batch. `offset` and `timestamp` are then approximate. */
  readonly compressedBatch?: Buffer;
}

function bytesOf(segment: LogSegment, { header, position }: ScannedBatch): Buffer {
  const bytes = Buffer.allocUnsafe(header.sizeInBytes);
  segment.file.pread(bytes, position);
  return bytes;
}

function recordsOf(segment: LogSegment, batch: ScannedBatch): readonly LogRecord[] {
  return decodeRecords(bytesOf(segment, batch));
}

/** Finds the first record of a segment with an offset of at least `start` and a timestamp of at least `timestamp`. */
export function findByTimestamp(segment: LogSegment, timestamp: TimestampMs, start: Offset): FoundRecord | undefined {
  if (segment.maxTimestamp < timestamp) return undefined;
  for (const batch of segment.headersFrom(segment.olderUntil(timestamp))) {
    const { header } = batch;
    if (header.maxTimestamp < timestamp || header.lastOffset < start) continue;
    if (header.compression !== 'none') {
      const isFirst = header.baseTimestamp >= timestamp && deleteHorizonOf(header) === undefined;
      const exact = isFirst ? header.baseTimestamp : header.maxTimestamp;
      const compressedBatch = bytesOf(segment, batch);
      return { offset: maxOffset(header.baseOffset, start), timestamp: exact, compressedBatch };
    }
    const record = recordsOf(segment, batch).find((each) => each.timestamp >= timestamp && each.offset >= start);
    if (record !== undefined) return { offset: record.offset, timestamp: record.timestamp };
  }
  return undefined;
}

/** Finds the record with the largest timestamp in a segment. Returns undefined if no record has a timestamp. */
export function findMaxTimestamp(segment: LogSegment): FoundRecord | undefined {
  if (segment.maxTimestamp < 0) return undefined;
  const batch = segment.find(segment.offsetOfMaxTimestamp);
  if (batch === undefined) return undefined;
  const { header } = batch;
  const last = { offset: header.lastOffset, timestamp: header.maxTimestamp };
  if (header.compression !== 'none') return { ...last, compressedBatch: bytesOf(segment, batch) };
  const record = recordsOf(segment, batch).find((each) => each.timestamp === header.maxTimestamp);
  return record === undefined ? last : { offset: record.offset, timestamp: record.timestamp };
}

import { ByteWriter } from '@milena/bytes';
import { NO_TIMESTAMP, type TimestampMs } from '@milena/model';
import { computeBatchCrc } from './batch-crc';
import { BATCH_ATTRIBUTE, BATCH_FIELD, BATCH_HEADER_BYTES, LOG_OVERHEAD_BYTES, type BatchHeader } from './batch-header';
import { addInt64, clampTimestamp } from './record-timestamps';
import { walkRecords, type WalkedRecord } from './record-walk';
import { writeInt64 } from './stamp-batch';

/** The position of a retained record in the records section of its batch. */
type RetainedRecord = Pick<WalkedRecord, 'start' | 'end' | 'afterTimestamp' | 'timestampDelta'>;

/** The records of a batch that compaction retains. */
export interface RetainedRecords {
  readonly places: readonly RetainedRecord[];
  readonly hasTombstone: boolean;
}

/**
 * Selects the records that satisfy `isPersisted` from a batch's uncompressed records section. Throws MalformedInput like
 * `walkRecords`.
 */
export function chooseRecords(
  records: Buffer,
  header: BatchHeader,
  isPersisted: (record: Readonly<WalkedRecord>) => boolean,
): RetainedRecords {
  const places: RetainedRecord[] = [];
  let hasTombstone = false;
  walkRecords(records, header, (record) => {
    if (!isPersisted(record)) return;
    const { start, end, afterTimestamp, timestampDelta } = record;
    places.push({ start, end, afterTimestamp, timestampDelta });
    hasTombstone ||= !record.hasValue;
  });
  return { places, hasTombstone };
}

/**
 * Returns the delete horizon of a batch: the time until which its tombstones and markers are retained (KIP-534).
 * Undefined if not set.
 */
export function deleteHorizonOf(header: Pick<BatchHeader, 'attributes' | 'baseTimestamp'>): TimestampMs | undefined {
  return (header.attributes & BATCH_ATTRIBUTE.deleteHorizon) === 0 ? undefined : clampTimestamp(header.baseTimestamp);
}

/**
 * Returns an uncompressed copy of `batch` with only the retained records. The batch covers the same offsets and
 * sequence numbers, and each record keeps its own. A new `deleteHorizon` replaces the base timestamp, and the timestamp
 * deltas are rewritten relative to it.
 */
export function retainRecords(
  batch: Buffer,
  header: BatchHeader,
  records: Buffer,
  { places }: RetainedRecords,
  deleteHorizon?: TimestampMs,
): Buffer {
  const remaining =
    deleteHorizon === undefined || deleteHorizon === header.baseTimestamp
      ? places.map(({ start, end }) => records.subarray(start, end))
      : [rebaseTimestamps(deleteHorizon, header, records, places)];
  const retained = Buffer.concat([batch.subarray(0, BATCH_HEADER_BYTES), ...remaining]);
  let attributes = header.attributes & ~BATCH_ATTRIBUTE.compressionMask;
  if (deleteHorizon !== undefined) {
    attributes |= BATCH_ATTRIBUTE.deleteHorizon;
    writeInt64(retained, deleteHorizon, BATCH_FIELD.baseTimestamp);
  }
  if (header.timestampType === 'CreateTime') {
    const timestamps = places.map(({ timestampDelta }) => addInt64(header.baseTimestamp, timestampDelta));
    const newest = timestamps.reduce((max, each) => (each > max ? each : max), timestamps[0] ?? NO_TIMESTAMP);
    writeInt64(retained, newest, BATCH_FIELD.maxTimestamp);
  }
  return sealed(retained, attributes, places.length);
}

/**
 * Returns a batch without records that preserves the last offset, leader epoch and sequence number of `batch`, as
 * Kafka's cleaner does.
 */
export function emptyBatch(batch: Buffer, header: BatchHeader): Buffer {
  const empty = Buffer.from(batch.subarray(0, BATCH_HEADER_BYTES));
  writeInt64(empty, NO_TIMESTAMP, BATCH_FIELD.baseTimestamp);
  return sealed(empty, header.attributes & ~(BATCH_ATTRIBUTE.compressionMask | BATCH_ATTRIBUTE.deleteHorizon), 0);
}

function sealed(batch: Buffer, attributes: number, recordCount: number): Buffer {
  batch.writeInt32BE(batch.length - LOG_OVERHEAD_BYTES, BATCH_FIELD.batchLength);
  batch.writeInt16BE(attributes, BATCH_FIELD.attributes);
  batch.writeInt32BE(recordCount, BATCH_FIELD.recordCount);
  batch.writeUInt32BE(computeBatchCrc(batch), BATCH_FIELD.crc);
  return batch;
}

/** Re-encodes records with timestamp deltas relative to `base`. */
function rebaseTimestamps(
  base: TimestampMs,
  header: BatchHeader,
  records: Buffer,
  places: readonly RetainedRecord[],
): Buffer {
  const writer = new ByteWriter(records.length + places.length);
  for (const { end, afterTimestamp, timestampDelta } of places) {
    const timestamp =
      header.timestampType === 'LogAppendTime' ? header.maxTimestamp : addInt64(header.baseTimestamp, timestampDelta);
    const delta = BigInt(addInt64(timestamp, -base));
    writer.varint(1 + varlongSize(delta) + end - afterTimestamp);
    // Record attributes, which are unused.
    writer.int8(0);
    writer.bigVarlong(delta);
    writer.bytes(records.subarray(afterTimestamp, end));
  }
  return writer.finish();
}

function varlongSize(value: bigint): number {
  let size = 1;
  for (let rest = (value < 0n ? ~value : value) >> 6n; rest > 0n; rest >>= 7n) size += 1;
  return size;
}

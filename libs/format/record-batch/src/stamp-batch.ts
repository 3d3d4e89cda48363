import type { Int64, Offset } from '@milena/model';
import { computeBatchCrc } from './batch-crc';
import { BATCH_ATTRIBUTE, BATCH_FIELD, exactInt64At, type TimestampType } from './batch-header';

/** The header fields that the leader sets when it appends a batch. */
export interface BatchStamp {
  readonly baseOffset: Offset;
  readonly partitionLeaderEpoch: number;
}

const PRESERVED_ATTRIBUTES = BATCH_ATTRIBUTE.compressionMask | BATCH_ATTRIBUTE.transactional | BATCH_ATTRIBUTE.control;

/** Writes a big-endian int64. A number needs no bigint for that. */
export function writeInt64(batch: Buffer, value: Int64, at: number): void {
  if (typeof value === 'bigint') return void batch.writeBigInt64BE(value, at);
  batch.writeInt32BE(Math.floor(value / 2 ** 32), at);
  batch.writeUInt32BE(value >>> 0, at + 4);
}

/** Writes the base offset and leader epoch into `batch` in place. The CRC does not cover them, so it stays valid. */
export function stampBatch(batch: Buffer, { baseOffset, partitionLeaderEpoch }: BatchStamp): void {
  writeInt64(batch, baseOffset, BATCH_FIELD.baseOffset);
  batch.writeInt32BE(partitionLeaderEpoch, BATCH_FIELD.partitionLeaderEpoch);
}

/**
 * Sets the timestamp type and largest timestamp of `batch` (exactly one batch) in place, and recomputes the CRC if
 * anything changed. Clears the attribute bits that a client must not set. Returns whether the header has changed.
 */
export function stampTimestamps(batch: Buffer, type: TimestampType, maxTimestamp: Int64): boolean {
  const attributes = batch.readInt16BE(BATCH_FIELD.attributes);
  const wanted = (attributes & PRESERVED_ATTRIBUTES) | (type === 'LogAppendTime' ? BATCH_ATTRIBUTE.logAppendTime : 0);
  if (wanted === attributes && exactInt64At(batch, BATCH_FIELD.maxTimestamp) === maxTimestamp) return false;
  batch.writeInt16BE(wanted, BATCH_FIELD.attributes);
  writeInt64(batch, maxTimestamp, BATCH_FIELD.maxTimestamp);
  batch.writeUInt32BE(computeBatchCrc(batch), BATCH_FIELD.crc);
  return true;
}

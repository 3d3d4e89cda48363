import { MalformedInput } from '@milena/bytes';
import { offset, ZERO_OFFSET, type Int64, type Offset, type ProducerId, type TimestampMs } from '@milena/model';
import { clampTimestamp } from './record-timestamps';

/** Size of the header of a version 2 batch, in bytes. */
export const BATCH_HEADER_BYTES = 61;
/** Size of the base offset and length fields, which `batchLength` does not include (Kafka's LOG_OVERHEAD). */
export const LOG_OVERHEAD_BYTES = 12;
/** The only batch format that is written or accepted (KIP-98). */
export const CURRENT_MAGIC = 2;

/** Byte positions of the header fields inside a batch. */
export const BATCH_FIELD = {
  baseOffset: 0,
  batchLength: 8,
  partitionLeaderEpoch: 12,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  producerId: 43,
  producerEpoch: 51,
  baseSequence: 53,
  recordCount: 57,
} as const;

/** Bit masks of the attributes field of a batch. */
export const BATCH_ATTRIBUTE = {
  compressionMask: 0x07,
  logAppendTime: 0x08,
  transactional: 0x10,
  control: 0x20,
  deleteHorizon: 0x40,
} as const;

/** How the records section of a batch is compressed; ids 0 to 4 in this order. */
export type Compression = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
/** Whether the producer (CreateTime) or the broker (LogAppendTime) set the timestamps of a batch. */
export type TimestampType = 'CreateTime' | 'LogAppendTime';

const COMPRESSIONS: readonly Compression[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/**
 * The decoded header of a record batch. `sizeInBytes` is the size of the entire batch, including base offset and
 * length; `lastOffset` and `nextOffset` are derived. `producerId`, `producerEpoch` and `baseSequence` are -1 if the
 * batch is not idempotent.
 */
export interface BatchHeader {
  readonly baseOffset: Offset;
  readonly sizeInBytes: number;
  readonly partitionLeaderEpoch: number;
  readonly magic: number;
  readonly crc: number;
  readonly attributes: number;
  readonly compression: Compression;
  readonly timestampType: TimestampType;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  readonly lastOffsetDelta: number;
  readonly lastOffset: Offset;
  readonly nextOffset: Offset;
  /** Exact, because the timestamps of the records are relative to it. */
  readonly baseTimestamp: Int64;
  /** Clamped to the safe integers. */
  readonly maxTimestamp: TimestampMs;
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly recordCount: number;
}

/** Returns the compression codec in the low bits of `attributes`, or undefined for the unassigned ids 5 to 7. */
export function compressionOf(attributes: number): Compression | undefined {
  return COMPRESSIONS[attributes & BATCH_ATTRIBUTE.compressionMask];
}

/** Returns the id of a compression codec in the batch attributes. */
export function compressionId(compression: Compression): number {
  return COMPRESSIONS.indexOf(compression);
}

/** Reads an int16 without the bounds check that Buffer's readers repeat on every call. */
function int16At(buffer: Buffer, at: number): number {
  return (((buffer[at] ?? 0) << 24) >> 16) | (buffer[at + 1] ?? 0);
}

function int32At(buffer: Buffer, at: number): number {
  return (
    ((buffer[at] ?? 0) << 24) | ((buffer[at + 1] ?? 0) << 16) | ((buffer[at + 2] ?? 0) << 8) | (buffer[at + 3] ?? 0)
  );
}

/** Reads an int64. If it is not a safe integer, returns `outOfRange`, or throws MalformedInput if that is not given. */
function int64At(buffer: Buffer, at: number, outOfRange?: number): number {
  const value = int32At(buffer, at) * 2 ** 32 + (int32At(buffer, at + 4) >>> 0);
  if (Number.isSafeInteger(value)) return value;
  if (outOfRange === undefined) throw new MalformedInput(`64-bit value at position ${at} is out of range`);
  return outOfRange;
}

/** Reads any int64. */
export function exactInt64At(buffer: Buffer, at: number): Int64 {
  const value = int64At(buffer, at, Infinity);
  return value === Infinity ? buffer.readBigInt64BE(at) : value;
}

/**
 * Reads the header of the version 2 batch at `position`. Only the 61 header bytes must be in `buffer`; the caller
 * checks that `sizeInBytes` fits, as `batchesOf` does. Throws MalformedInput for another magic, a length smaller than
 * the header, negative counts or offsets, and offsets or a producer id that are not safe integers. Does not verify
 * the CRC.
 */
export function readBatchHeader(buffer: Buffer, position = 0): BatchHeader {
  // Runs for every batch written or read: one bounds check for all fields, then plain reads.
  if (buffer.length - position < BATCH_HEADER_BYTES)
    throw new MalformedInput(`incomplete batch header at position ${position}`);
  const magic = buffer[position + BATCH_FIELD.magic];
  if (magic !== CURRENT_MAGIC) throw new MalformedInput(`unsupported batch magic ${magic} at position ${position}`);
  const base = int64At(buffer, position + BATCH_FIELD.baseOffset);
  const sizeInBytes = int32At(buffer, position + BATCH_FIELD.batchLength) + LOG_OVERHEAD_BYTES;
  const attributes = int16At(buffer, position + BATCH_FIELD.attributes);
  const lastOffsetDelta = int32At(buffer, position + BATCH_FIELD.lastOffsetDelta);
  const recordCount = int32At(buffer, position + BATCH_FIELD.recordCount);
  const compression = compressionOf(attributes);
  if (sizeInBytes < BATCH_HEADER_BYTES || base < 0 || lastOffsetDelta < 0 || recordCount < 0 || !compression) {
    throw new MalformedInput(`invalid batch header at position ${position}`);
  }
  const isLogAppendTime = (attributes & BATCH_ATTRIBUTE.logAppendTime) !== 0;
  return {
    baseOffset: offset(base),
    sizeInBytes,
    partitionLeaderEpoch: int32At(buffer, position + BATCH_FIELD.partitionLeaderEpoch),
    magic,
    crc: int32At(buffer, position + BATCH_FIELD.crc) >>> 0,
    attributes,
    compression,
    timestampType: isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    isTransactional: (attributes & BATCH_ATTRIBUTE.transactional) !== 0,
    isControl: (attributes & BATCH_ATTRIBUTE.control) !== 0,
    lastOffsetDelta,
    lastOffset: endingAt(base + lastOffsetDelta, position),
    nextOffset: endingAt(base + lastOffsetDelta + 1, position),
    baseTimestamp: exactInt64At(buffer, position + BATCH_FIELD.baseTimestamp),
    maxTimestamp: clampTimestamp(exactInt64At(buffer, position + BATCH_FIELD.maxTimestamp)),
    producerId: int64At(buffer, position + BATCH_FIELD.producerId) as ProducerId,
    producerEpoch: int16At(buffer, position + BATCH_FIELD.producerEpoch),
    baseSequence: int32At(buffer, position + BATCH_FIELD.baseSequence),
    recordCount,
  };
}

/** The place of a batch in its log: the part of its header needed to step to the next batch and to check their order. */
export type BatchExtent = Pick<BatchHeader, 'baseOffset' | 'nextOffset' | 'sizeInBytes' | 'partitionLeaderEpoch'>;

/** A `BatchExtent` that a loop reuses for many batches, so that it allocates no object for each. */
export class ReusedBatchExtent implements BatchExtent {
  baseOffset = ZERO_OFFSET;
  nextOffset = ZERO_OFFSET;
  sizeInBytes = 0;
  partitionLeaderEpoch = 0;

  /** Reads the batch at `position`. Returns false, and changes nothing, if its header is cut off or invalid. */
  read(buffer: Buffer, position: number): boolean {
    if (buffer.length - position < BATCH_HEADER_BYTES) return false;
    const base = int64At(buffer, position + BATCH_FIELD.baseOffset, -1);
    const sizeInBytes = int32At(buffer, position + BATCH_FIELD.batchLength) + LOG_OVERHEAD_BYTES;
    const lastOffsetDelta = int32At(buffer, position + BATCH_FIELD.lastOffsetDelta);
    const next = base + lastOffsetDelta + 1;
    const hasOffsets = base >= 0 && lastOffsetDelta >= 0 && Number.isSafeInteger(next);
    if (!hasOffsets || sizeInBytes < BATCH_HEADER_BYTES || buffer[position + BATCH_FIELD.magic] !== CURRENT_MAGIC)
      return false;
    this.baseOffset = base as Offset;
    this.nextOffset = next as Offset;
    this.sizeInBytes = sizeInBytes;
    this.partitionLeaderEpoch = int32At(buffer, position + BATCH_FIELD.partitionLeaderEpoch);
    return true;
  }
}

/** Reads the extent of the batch at `position`. Throws MalformedInput if its header is cut off or invalid. */
export function readBatchExtent(buffer: Buffer, position: number): BatchExtent {
  const extent = new ReusedBatchExtent();
  if (!extent.read(buffer, position)) throw new MalformedInput(`invalid batch header at position ${position}`);
  return extent;
}

function endingAt(value: number, position: number): Offset {
  if (!Number.isSafeInteger(value)) throw new MalformedInput(`batch offsets out of range at position ${position}`);
  return value as Offset;
}

/** The header of a record batch; undefined if the bytes are malformed. */
export function tryReadBatchHeader(batch: Buffer): BatchHeader | undefined {
  try {
    return readBatchHeader(batch);
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

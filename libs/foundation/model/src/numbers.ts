import { invariant } from './invariant';

declare const brand: unique symbol;
type Branded<Name extends string> = number & { readonly [brand]: Name };

/** Absolute position of a record in a partition's log, or of the next one to be written. A safe integer, 0 or more. */
export type Offset = Branded<'Offset'>;

/** Milliseconds since the Unix epoch, as stored in a record or checkpoint. -1 means no timestamp. */
export type TimestampMs = Branded<'TimestampMs'>;

/** Id of an idempotent or transactional producer; -1 for none. */
export type ProducerId = Branded<'ProducerId'>;

/**
 * Any signed 64-bit value, for data that the broker only stores and returns, such as a committed offset. A safe integer is always
 * a `number`, so that ordinary values allocate nothing and `===` compares correctly; only other values are a `bigint`.
 */
export type Int64 = number | bigint;

/** Offset 0, the first offset of a new log. */
export const ZERO_OFFSET = 0 as Offset;
/** Kafka's sentinel for "no offset": -1. */
export const NO_OFFSET = -1 as Offset;
/** Kafka's sentinel for "no timestamp": -1. */
export const NO_TIMESTAMP = -1 as TimestampMs;
/** Kafka's sentinel for "no producer id" (-1), used in batches that are not idempotent. */
export const NO_PRODUCER_ID = -1 as ProducerId;
/** Kafka's sentinel for "no leader epoch": -1. */
export const NO_EPOCH = -1;
/** Kafka's sentinel for "no node" (-1), used when a partition has no leader. */
export const NO_NODE = -1;
/**
 * Long.MAX_VALUE as written in config values. A JavaScript number cannot hold it, so arithmetic uses
 * Number.MAX_SAFE_INTEGER.
 */
export const LONG_MAX_TEXT = '9223372036854775807';

function safeInteger(value: number, kind: string, min: number): number {
  invariant(Number.isSafeInteger(value) && value >= min, `not a valid ${kind}`, { value });
  return value;
}

/** Converts a trusted number to the `Offset` type. A negative or unsafe value violates an invariant. */
export function offset(value: number): Offset {
  return safeInteger(value, 'offset', 0) as Offset;
}

/** Returns the offset `base + delta`. */
export function addOffset(base: Offset, delta: number): Offset {
  return offset(base + delta);
}

/** The smaller of two offsets. */
export function minOffset(left: Offset, right: Offset): Offset {
  return left < right ? left : right;
}

/** The larger of two offsets. */
export function maxOffset(left: Offset, right: Offset): Offset {
  return left > right ? left : right;
}

/** Converts a number to the `TimestampMs` type. -1 is allowed and means none. */
export function timestampMs(value: number): TimestampMs {
  return safeInteger(value, 'timestamp', -1) as TimestampMs;
}

/** Converts a number to the `ProducerId` type. -1 is allowed and means none. */
export function producerId(value: number): ProducerId {
  return safeInteger(value, 'producer id', -1) as ProducerId;
}

/**
 * Whether a 64-bit value is a safe integer. Check external input with this before converting it to an offset, timestamp
 * or id.
 */
export function isSafeLong(value: bigint): boolean {
  return value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER);
}

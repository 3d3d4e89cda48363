import { MalformedInput } from '@milena/bytes';
import { runAtOnce, type Int64, type Steps } from '@milena/model';
import type { BatchHeader } from './batch-header';

/** Size of the smallest record: length, attributes, two deltas, null key, null value, no headers. */
const RECORD_BYTES_MIN = 7;

/** Records and headers that are read in one step. */
const ITEMS_PER_STEP = 100_000;

/** Payload bits of the longest varint (5 bytes); `LONG_BITS` is those of the longest varlong (10 bytes). */
const INT_BITS = 35;
const LONG_BITS = 70;

/**
 * The layout of one record, without its contents. The object is reused for the next record. Positions are relative to
 * the records section.
 */
export interface WalkedRecord {
  /** Index of the record in its batch. It equals the offset delta unless compaction has removed records. */
  index: number;
  offsetDelta: number;
  timestampDelta: Int64;
  hasKey: boolean;
  /** Start of the key; `keyEnd` is its end. They are equal for a null key. */
  keyStart: number;
  keyEnd: number;
  /** False for a tombstone. */
  hasValue: boolean;
  /** Start of the record, including its length prefix; `end` is its end. */
  start: number;
  end: number;
  /** Size of the record without its length prefix. */
  bodyBytes: number;
  /** Position of the offset delta, which follows the timestamp delta. */
  afterTimestamp: number;
}

/** Reads varints in place. Every read is checked against `end`, so that no length field leads beyond the records. */
class Cursor {
  constructor(
    private readonly bytes: Buffer,
    public position: number,
    public end: number,
  ) {}

  /**
   * Reads a zig-zag varint of at most `bits`, because clients reject longer encodings. Returns Infinity beyond 2^52.
   */
  varint(bits = INT_BITS): number {
    // Nearly every varint has one or two bytes. This method stays small, so that V8 inlines it into the walk.
    const { bytes, position, end } = this;
    let value = bytes[position] ?? 0;
    let next = position + 1;
    if (value >= 0x80) value = (value & 0x7f) | ((bytes[next++] ?? 0) << 7);
    if (value >= 0x4000 || next > end) return this.#anyVarint(bits);
    this.position = next;
    return (value >>> 1) ^ -(value & 1);
  }

  #anyVarint(bits: number): number {
    let value = 0;
    for (let factor = 1; factor < 2 ** bits; factor *= 2 ** 7) {
      const byte = this.#byte();
      value += (byte & 0x7f) * factor;
      // The tenth byte holds only the last of 64 bits.
      if (byte >= 0x80 || (factor === 2 ** 63 && byte > 1)) continue;
      if (value > Number.MAX_SAFE_INTEGER) return Infinity;
      return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
    throw new MalformedInput(`varint before position ${this.position} is out of range`);
  }

  /** Reads a zig-zag varlong of any value. */
  varlong(): Int64 {
    const start = this.position;
    const value = this.varint(LONG_BITS);
    if (value !== Infinity) return value;
    // In two halves, because a bigint operation for each byte would make a large batch stall the event loop.
    let low = 0;
    let high = 0;
    for (let at = this.position - 1; at >= start; at -= 1) {
      const bits = (this.bytes[at] ?? 0) & 0x7f;
      if (at < start + 4) low = low * 2 ** 7 + bits;
      else high = high * 2 ** 7 + bits;
    }
    const magnitude = (BigInt(high) << 27n) + BigInt(low >>> 1);
    return low % 2 === 0 ? magnitude : ~magnitude;
  }

  /** Skips a length-prefixed key or value and returns its length, or -1 if it is null. */
  field(): number {
    const length = this.varint();
    if (length < -1) throw new MalformedInput(`invalid record field length ${length}`);
    if (length > 0) this.skip(length);
    return length;
  }

  skip(count: number): void {
    if (count < 0 || count > this.end - this.position) throw new MalformedInput(`invalid record field length ${count}`);
    this.position += count;
  }

  #byte(): number {
    if (this.position >= this.end) throw new MalformedInput(`record is truncated at position ${this.position}`);
    return this.bytes[this.position++] ?? 0;
  }
}

/**
 * Visits the records in `bytes`, the uncompressed records section of a batch, without copying and reusing one object.
 * Throws MalformedInput for anything that a consumer could not read: a count other than `recordCount`, a wrong length,
 * offset deltas that do not increase or exceed the last one, or trailing bytes. A batch with as many offsets as records
 * therefore has each offset once. `visit` may return true to stop.
 */
export function walkRecords(...walk: Parameters<typeof walkRecordsInSteps>): void {
  runAtOnce(walkRecordsInSteps(...walk));
}

/** Does the work of `walkRecords` in steps. */
export function* walkRecordsInSteps(
  bytes: Buffer,
  { recordCount, lastOffsetDelta }: Pick<BatchHeader, 'recordCount' | 'lastOffsetDelta'>,
  visit: (record: Readonly<WalkedRecord>) => boolean | void,
): Steps {
  const limit = bytes.length;
  if (recordCount > limit / RECORD_BYTES_MIN) {
    throw new MalformedInput(`batch declares ${recordCount} records, which cannot fit in ${limit} bytes`);
  }
  const cursor = new Cursor(bytes, 0, limit);
  const record = beforeFirstRecord();
  let itemsInStep = 0;
  for (let index = 0; index < recordCount; index += 1) {
    cursor.end = limit;
    record.start = cursor.position;
    const size = cursor.varint();
    if (size < RECORD_BYTES_MIN - 1 || size > limit - cursor.position)
      throw new MalformedInput(`invalid record size ${size}`);
    cursor.end = cursor.position + size;
    cursor.skip(1);
    record.timestampDelta = cursor.varlong();
    record.afterTimestamp = cursor.position;
    const offsetDelta = cursor.varint();
    if (offsetDelta <= record.offsetDelta || offsetDelta > lastOffsetDelta) {
      throw new MalformedInput(`record ${index} has invalid offset delta ${offsetDelta}`);
    }
    record.index = index;
    record.offsetDelta = offsetDelta;
    const keyBytes = cursor.field();
    record.hasKey = keyBytes >= 0;
    record.keyEnd = cursor.position;
    record.keyStart = cursor.position - Math.max(0, keyBytes);
    record.hasValue = cursor.field() >= 0;
    record.end = cursor.end;
    record.bodyBytes = size;
    let headersLeft = cursor.varint();
    if (headersLeft < 0) throw new MalformedInput(`invalid record header count ${headersLeft}`);
    itemsInStep += 1;
    // One record may have millions of headers.
    while (itemsInStep + headersLeft > ITEMS_PER_STEP) {
      const count = Math.min(headersLeft, ITEMS_PER_STEP);
      passHeaders(cursor, count);
      headersLeft -= count;
      itemsInStep = 0;
      yield;
    }
    passHeaders(cursor, headersLeft);
    itemsInStep += headersLeft;
    if (cursor.position !== cursor.end) throw new MalformedInput(`record ${index} is longer than its fields`);
    if (visit(record) === true) return;
  }
  if (cursor.position < limit)
    throw new MalformedInput(`${limit - cursor.position} unexpected bytes after the last record`);
}

function beforeFirstRecord(): WalkedRecord {
  return {
    index: 0,
    offsetDelta: -1,
    timestampDelta: 0,
    hasKey: false,
    keyStart: 0,
    keyEnd: 0,
    hasValue: false,
    start: 0,
    end: 0,
    bodyBytes: 0,
    afterTimestamp: 0,
  };
}

function passHeaders(cursor: Cursor, count: number): void {
  for (let index = 0; index < count; index += 1) {
    cursor.skip(cursor.varint());
    cursor.field();
  }
}

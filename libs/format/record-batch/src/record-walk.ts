import { MalformedInput } from '@milena/bytes';
import type { BatchHeader } from './batch-header';

/** Shortest record: length, attributes, two deltas, null key, null value, no headers. */
const RECORD_BYTES_MIN = 7;

/** Bits in the bytes that a varint and a varlong may have: five and ten. */
const INT_BITS = 35;
const LONG_BITS = 70;

/** What is told of a record without reading it out; reused for the next one. Positions are those in the records. */
export interface WalkedRecord {
  /** How many stand before it; its offset delta too, unless compaction took some. */
  index: number;
  offsetDelta: number;
  /** Infinity if it is out of range, which only a walk that `allowsAnyTimestamp` reports. */
  timestampDelta: number;
  hasKey: boolean;
  /** Where the key begins and ends; the same without one. */
  keyStart: number;
  keyEnd: number;
  /** False for a tombstone. */
  hasValue: boolean;
  /** Where the record begins, its length included, and ends. */
  start: number;
  end: number;
  /** Where the offset delta begins, which follows the timestamp delta. */
  afterTimestamp: number;
}

/** Reads varints in place. Every read is checked against `end`, so that no length leads beyond the records. */
class Cursor {
  constructor(
    private readonly bytes: Buffer,
    public position: number,
    public end: number,
  ) {}

  /** Zig-zag varint of at most `bits`: clients give up on one that is longer than its type needs. Infinity beyond 2^52. */
  varint(bits = INT_BITS): number {
    const first = this.#byte();
    if (first < 0x80) return (first >>> 1) ^ -(first & 1);
    const second = this.#byte();
    let value = (first & 0x7f) | ((second & 0x7f) << 7);
    if (second < 0x80) return (value >>> 1) ^ -(value & 1);
    for (let factor = 2 ** 14; factor < 2 ** bits; factor *= 2 ** 7) {
      const byte = this.#byte();
      value += (byte & 0x7f) * factor;
      // The tenth byte holds only the last of 64 bits.
      if (byte >= 0x80 || (factor === 2 ** 63 && byte > 1)) continue;
      if (value > Number.MAX_SAFE_INTEGER) return Infinity;
      return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
    throw new MalformedInput(`number before position ${this.position} is out of range`);
  }

  /** Passes over a key or value with its length, which is returned; -1 when there is none. */
  field(): number {
    const length = this.varint();
    if (length < -1) throw new MalformedInput(`record field of length ${length}`);
    if (length > 0) this.skip(length);
    return length;
  }

  skip(count: number): void {
    if (count < 0 || count > this.end - this.position) throw new MalformedInput(`record field of length ${count}`);
    this.position += count;
  }

  #byte(): number {
    if (this.position >= this.end) throw new MalformedInput(`record ends at position ${this.position}`);
    return this.bytes[this.position++] ?? 0;
  }
}

/**
 * Passes over the records of a batch, which stand uncompressed and alone in `bytes`, without copies and with one
 * object for all. Throws MalformedInput for whatever a consumer would stumble over: another count than `recordCount`, a
 * length that lies, offset deltas that do not rise or pass the last one, bytes left over. So a batch with as many offsets as
 * records has each of them once. `visit` may return true to end the walk. A timestamp delta that is out of range is
 * malformed unless `allowsAnyTimestamp`, as in a LogAppendTime batch, where no reader uses it.
 */
export function walkRecords(
  bytes: Buffer,
  {
    recordCount,
    lastOffsetDelta,
    timestampType,
  }: Pick<BatchHeader, 'recordCount' | 'lastOffsetDelta' | 'timestampType'>,
  visit: (record: Readonly<WalkedRecord>) => boolean | void,
  allowsAnyTimestamp = timestampType === 'LogAppendTime',
): void {
  const limit = bytes.length;
  if (recordCount > limit / RECORD_BYTES_MIN) {
    throw new MalformedInput(`${recordCount} records in ${limit} bytes`);
  }
  const cursor = new Cursor(bytes, 0, limit);
  const record: WalkedRecord = {
    index: 0,
    offsetDelta: -1,
    timestampDelta: 0,
    hasKey: false,
    keyStart: 0,
    keyEnd: 0,
    hasValue: false,
    start: 0,
    end: 0,
    afterTimestamp: 0,
  };
  for (let index = 0; index < recordCount; index += 1) {
    cursor.end = limit;
    record.start = cursor.position;
    const size = cursor.varint();
    if (size < RECORD_BYTES_MIN - 1 || size > limit - cursor.position)
      throw new MalformedInput(`record of ${size} bytes`);
    cursor.end = cursor.position + size;
    cursor.skip(1);
    record.timestampDelta = cursor.varint(LONG_BITS);
    if (record.timestampDelta === Infinity && !allowsAnyTimestamp) {
      throw new MalformedInput(`the timestamp of record ${index} is out of range`);
    }
    record.afterTimestamp = cursor.position;
    const offsetDelta = cursor.varint();
    if (offsetDelta <= record.offsetDelta || offsetDelta > lastOffsetDelta) {
      throw new MalformedInput(`record ${index} has offset delta ${offsetDelta}`);
    }
    record.index = index;
    record.offsetDelta = offsetDelta;
    const keyBytes = cursor.field();
    record.hasKey = keyBytes >= 0;
    record.keyEnd = cursor.position;
    record.keyStart = cursor.position - Math.max(0, keyBytes);
    record.hasValue = cursor.field() >= 0;
    record.end = cursor.end;
    passHeaders(cursor);
    if (cursor.position !== cursor.end) throw new MalformedInput(`record ${index} is longer than its fields`);
    if (visit(record) === true) return;
  }
  if (cursor.position < limit) throw new MalformedInput(`${limit - cursor.position} bytes after the last record`);
}

function passHeaders(cursor: Cursor): void {
  const count = cursor.varint();
  if (count < 0) throw new MalformedInput(`${count} record headers`);
  for (let index = 0; index < count; index += 1) {
    cursor.skip(cursor.varint());
    cursor.field();
  }
}

import { MalformedInput } from './malformed-input';

/**
 * Reads big-endian values in order from a Buffer. Every read checks the bytes that remain, so a length declared by a
 * peer never allocates more than what was received. Returned byte ranges are views, not copies.
 */
export class ByteReader {
  #position: number;
  readonly #end: number;

  constructor(
    readonly buffer: Buffer,
    position = 0,
    end = buffer.length,
  ) {
    this.#position = position;
    this.#end = end;
  }

  get position(): number {
    return this.#position;
  }

  get remaining(): number {
    return this.#end - this.#position;
  }

  #take(count: number): number {
    if (count < 0 || count > this.#end - this.#position) {
      throw new MalformedInput(
        `cannot read ${count} bytes at position ${this.#position}: ${this.remaining} bytes remain`,
      );
    }
    const at = this.#position;
    this.#position = at + count;
    return at;
  }

  int8(): number {
    return this.buffer.readInt8(this.#take(1));
  }

  uint8(): number {
    return this.buffer[this.#take(1)] ?? 0;
  }

  int16(): number {
    return this.buffer.readInt16BE(this.#take(2));
  }

  uint16(): number {
    return this.buffer.readUInt16BE(this.#take(2));
  }

  int32(): number {
    return this.buffer.readInt32BE(this.#take(4));
  }

  uint32(): number {
    return this.buffer.readUInt32BE(this.#take(4));
  }

  float64(): number {
    return this.buffer.readDoubleBE(this.#take(8));
  }

  /** Reads a signed 64-bit value as a number. Throws MalformedInput if it is not a safe integer. */
  int64(): number {
    const at = this.#take(8);
    const value = this.buffer.readInt32BE(at) * 2 ** 32 + this.buffer.readUInt32BE(at + 4);
    if (!Number.isSafeInteger(value)) throw new MalformedInput(`64-bit value at position ${at} is out of range`);
    return value;
  }

  /** Reads a signed 64-bit value, clamped to the safe integers. For fields where Long.MAX_VALUE means "no limit". */
  int64Clamped(): number {
    const at = this.#take(8);
    const value = this.buffer.readInt32BE(at) * 2 ** 32 + this.buffer.readUInt32BE(at + 4);
    return Math.min(Number.MAX_SAFE_INTEGER, Math.max(Number.MIN_SAFE_INTEGER, value));
  }

  /** Reads any signed 64-bit value: a number if it is a safe integer, otherwise a bigint. */
  int64Exact(): number | bigint {
    const at = this.#take(8);
    const value = this.buffer.readInt32BE(at) * 2 ** 32 + this.buffer.readUInt32BE(at + 4);
    return Number.isSafeInteger(value) ? value : this.buffer.readBigInt64BE(at);
  }

  bigInt64(): bigint {
    return this.buffer.readBigInt64BE(this.#take(8));
  }

  boolean(): boolean {
    return this.uint8() !== 0;
  }

  /** Reads an unsigned LEB128 of at most 5 bytes (Kafka's UNSIGNED_VARINT). */
  unsignedVarint(): number {
    // Fast path: most varints are one byte long.
    let value = this.uint8();
    if (value < 0x80) return value;
    value &= 0x7f;
    for (let shift = 7; shift < 35; shift += 7) {
      const byte = this.uint8();
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) {
        if (value > 0xffffffff) break;
        return value;
      }
    }
    throw new MalformedInput(`varint at position ${this.#position} is longer than 32 bits`);
  }

  /** Reads a zig-zag varint of at most 5 bytes (Kafka's VARINT). */
  varint(): number {
    const raw = this.unsignedVarint();
    return raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2;
  }

  /**
   * Reads a zig-zag varlong of at most 10 bytes (Kafka's VARLONG). Throws MalformedInput if it is not a safe integer.
   */
  varlong(): number {
    const value = this.varlongExact();
    if (typeof value === 'number') return value;
    throw new MalformedInput(`varlong before position ${this.#position} is out of range`);
  }

  /** Reads any zig-zag varlong: a number if it is a safe integer, otherwise a bigint. */
  varlongExact(): number | bigint {
    let low = this.uint8();
    if (low < 0x80) return low % 2 === 0 ? low / 2 : -(low + 1) / 2;
    low &= 0x7f;
    for (let shift = 7; shift < 49; shift += 7) {
      const byte = this.uint8();
      low += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return low % 2 === 0 ? low / 2 : -(low + 1) / 2;
    }
    let raw = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.uint8();
      raw |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return this.#zigZag(raw);
    }
    throw new MalformedInput(`varlong at position ${this.#position} is longer than 64 bits`);
  }

  /** Reads a zig-zag varlong of any 64-bit value. */
  bigVarlong(): bigint {
    let raw = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.uint8();
      raw |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80 && raw < 1n << 64n) return (raw >> 1n) ^ -(raw & 1n);
    }
    throw new MalformedInput(`varlong at position ${this.#position} is longer than 64 bits`);
  }

  /** Skips a varlong of any value. */
  skipVarlong(): void {
    for (let count = 0; count < 10; count += 1) if (this.uint8() < 0x80) return;
    throw new MalformedInput(`varlong at position ${this.#position} is longer than 64 bits`);
  }

  #zigZag(raw: bigint): number | bigint {
    const value = BigInt.asIntN(64, (raw >> 1n) ^ -(raw & 1n));
    return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }

  /** Reads the next `count` bytes as a view, without copying. */
  bytes(count: number): Buffer {
    const at = this.#take(count);
    return this.buffer.subarray(at, at + count);
  }

  utf8(byteCount: number): string {
    const at = this.#take(byteCount);
    return this.buffer.toString('utf8', at, at + byteCount);
  }

  skip(count: number): void {
    this.#take(count);
  }
}

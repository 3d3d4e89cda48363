/** The protobuf wire types that the fast path supports. */
const VARINT = 0;
const LENGTH_DELIMITED = 2;
/** Maximum size of a varint on the fast path (values below 2^28). Longer ones are left to the generated code. */
const VARINT_BYTES_MAX = 4;
/** Maximum size of a long varint on the fast path (values below 2^49, which a double represents exactly). */
const LONG_BYTES_MAX = 7;

/**
 * A fast protobuf reader for messages with "plain" values only: small varints, packed lists of them, ASCII strings and
 * bytes. On anything else `isPlain` becomes false and the values returned are meaningless; the caller must then fall
 * back to the generated decoder. Never reads past the end of the buffer.
 */
export class PlainFieldReader {
  #position = 0;
  /** End position of the message being read. */
  #limit: number;
  isPlain = true;

  constructor(private readonly bytes: Buffer) {
    this.#limit = bytes.length;
  }

  /** Enters a nested message. Returns the outer limit, which must be passed to `leave` after reading the fields. */
  enter(): number {
    const outer = this.#limit;
    this.#limit = this.#end();
    return outer;
  }

  leave(outer: number): void {
    this.#limit = outer;
  }

  /**
   * Reads the next field number; 0 at the end of the message. Expects a length-delimited field if `isText`, else a
   * varint.
   */
  next(isText: (field: number) => boolean): number {
    if (this.#position >= this.#limit || !this.isPlain) return 0;
    const tag = this.varint();
    const field = tag >>> 3;
    if (field === 0 || (tag & 7) !== (isText(field) ? LENGTH_DELIMITED : VARINT)) this.isPlain = false;
    return field;
  }

  /** Reads a varint below 2^28. */
  varint(): number {
    let value = 0;
    for (let read = 0; read < VARINT_BYTES_MAX; read++) {
      const byte = this.bytes[this.#position++];
      if (byte === undefined) break;
      value |= (byte & 0x7f) << (7 * read);
      if (byte < 0x80) return value;
    }
    this.isPlain = false;
    return 0;
  }

  /** Reads a varint below 2^49. */
  long(): number {
    let value = 0;
    for (let read = 0, scale = 1; read < LONG_BYTES_MAX; read++, scale *= 0x80) {
      const byte = this.bytes[this.#position++];
      if (byte === undefined) break;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    this.isPlain = false;
    return 0;
  }

  /** Reads length-prefixed bytes without copying them. */
  view(): Buffer {
    const end = this.#end();
    const start = this.#position;
    this.#position = end;
    return this.bytes.subarray(start, end);
  }

  /** Reads a zigzag varint. */
  signed(): number {
    const value = this.varint();
    return (value >>> 1) ^ -(value & 1);
  }

  /** Reads a length-prefixed packed list of varints. */
  list(): number[] {
    const end = this.#end();
    const list: number[] = [];
    while (this.#position < end && this.isPlain) list.push(this.varint());
    if (this.#position !== end) this.isPlain = false;
    return list;
  }

  /** Reads a length-prefixed ASCII string. */
  text(): string {
    const start = this.#position;
    const end = this.#end();
    const begin = this.#position;
    for (let index = begin; index < end; index++) if ((this.bytes[index] ?? 0x80) >= 0x80) this.isPlain = false;
    this.#position = end;
    return this.isPlain && start < end ? this.bytes.toString('latin1', begin, end) : '';
  }

  /** Reads a nested message that is empty or has a packed list as its field 1. */
  listMessage(): number[] {
    const end = this.#end();
    if (this.#position === end) return [];
    const isList = this.varint() === ((1 << 3) | LENGTH_DELIMITED);
    const list = isList ? this.list() : [];
    if (!isList || this.#position !== end) this.isPlain = false;
    return list;
  }

  /** Reads a length prefix and returns the end position of the value, which never exceeds the current message. */
  #end(): number {
    const end = this.varint() + this.#position;
    if (end <= this.#limit && this.isPlain) return end;
    this.isPlain = false;
    return this.#position;
  }
}

/** A fast protobuf writer for "plain" values (see PlainFieldReader). Fields must be written in field number order. */
export class PlainFieldWriter {
  #bytes: Buffer;
  #position = 0;
  isPlain = true;

  constructor(capacity: number) {
    this.#bytes = Buffer.allocUnsafe(capacity);
  }

  /** Writes a varint field, omitting 0 as proto3 does. */
  number(field: number, value: number): void {
    if (value !== 0) this.present(field, value);
  }

  /** Writes a varint field, even if it is 0. */
  present(field: number, value: number): void {
    this.#tag(field, VARINT);
    this.#varint(value);
  }

  /** Writes a varint field below 2^49, omitting 0. */
  long(field: number, value: number): void {
    if (value === 0) return;
    this.#tag(field, VARINT);
    this.#reserve(LONG_BYTES_MAX);
    if (!(value > 0 && value < 2 ** (7 * LONG_BYTES_MAX))) this.isPlain = false;
    let rest = this.isPlain ? value : 0;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#bytes[this.#position++] = (rest % 0x80) | 0x80;
    this.#bytes[this.#position++] = rest;
  }

  /** Writes the tag and length of a nested message. The caller writes its `length` bytes of fields next. */
  message(field: number, length: number): void {
    this.#tag(field, LENGTH_DELIMITED);
    this.#varint(length);
  }

  /** Writes a bytes field, even if it is empty. */
  bytes(field: number, bytes: Uint8Array): void {
    this.message(field, bytes.length);
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#position);
    this.#position += bytes.length;
  }

  /** Writes a zigzag varint field, even if it is 0. */
  presentSigned(field: number, value: number): void {
    this.present(field, value < 0 ? -2 * value - 1 : 2 * value);
  }

  /** Writes a packed list, omitting an empty one. */
  list(field: number, list: readonly number[]): void {
    if (list.length === 0) return;
    this.#tag(field, LENGTH_DELIMITED);
    this.#varint(this.#lengthOf(list));
    for (const value of list) this.#varint(value);
  }

  /** Writes a nested message with the list as its field 1. */
  listMessage(field: number, list: readonly number[]): void {
    this.#tag(field, LENGTH_DELIMITED);
    const length = this.#lengthOf(list);
    // The fast path supports only lists whose length prefixes fit into one byte.
    if (length >= 0x80 - 2) this.isPlain = false;
    this.#varint(length === 0 ? 0 : length + 2);
    this.list(1, list);
  }

  /** Writes an ASCII string field, even if it is empty. */
  text(field: number, text: string): void {
    this.#tag(field, LENGTH_DELIMITED);
    this.#varint(text.length);
    this.#reserve(text.length);
    for (let index = 0; index < text.length; index++) {
      const unit = text.charCodeAt(index);
      if (unit >= 0x80) this.isPlain = false;
      this.#bytes[this.#position++] = unit;
    }
  }

  /** Returns the bytes written. */
  finish(): Buffer {
    return this.#bytes.subarray(0, this.#position);
  }

  #tag(field: number, wireType: number): void {
    this.#varint((field << 3) | wireType);
  }

  #lengthOf(list: readonly number[]): number {
    let length = 0;
    for (const value of list) length += varintLength(value);
    return length;
  }

  #varint(value: number): void {
    if (value < 0 || value >= 2 ** 28) this.isPlain = false;
    this.#reserve(VARINT_BYTES_MAX + 1);
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#position++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#bytes[this.#position++] = rest;
  }

  #reserve(count: number): void {
    if (this.#position + count <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(2 * this.#bytes.length + count);
    larger.set(this.#bytes.subarray(0, this.#position));
    this.#bytes = larger;
  }
}

/** The encoded size in bytes of a varint below 2^28. */
export function varintLength(value: number): number {
  return value < 0x80 ? 1 : value < 0x4000 ? 2 : value < 0x200000 ? 3 : 4;
}

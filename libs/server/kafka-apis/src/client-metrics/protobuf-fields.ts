import { ByteReader, MalformedInput } from '@milena/bytes';

/** One field of a protobuf message: its field number, and its bytes without tag and length. */
export interface ProtobufField {
  readonly number: number;
  /**
   * The content of a length-delimited field, or the 8 or 4 little-endian bytes of a fixed-size one; empty for a varint.
   */
  readonly bytes: Buffer;
}

/** Protobuf wire types. */
const VARINT = 0;
const FIXED_64 = 1;
const DELIMITED = 2;
const FIXED_32 = 5;
const VARINT_BYTES_MAX = 10;

/**
 * Iterates over the fields of a protobuf message without copying. Varint values are skipped. Throws `MalformedInput` if
 * the bytes are not a valid message.
 */
export function* protobufFields(message: Buffer): Iterable<ProtobufField> {
  const reader = new ByteReader(message);
  while (reader.remaining > 0) {
    const tag = reader.unsignedVarint();
    yield { number: Math.floor(tag / 8), bytes: contentOf(reader, tag % 8) };
  }
}

function contentOf(reader: ByteReader, kind: number): Buffer {
  switch (kind) {
    case FIXED_64:
      return reader.bytes(8);
    case FIXED_32:
      return reader.bytes(4);
    case DELIMITED:
      return reader.bytes(reader.unsignedVarint());
    case VARINT:
      for (let count = 0; count < VARINT_BYTES_MAX; count++) if (reader.uint8() < 0x80) return reader.bytes(0);
      throw new MalformedInput('a varint is too long');
    default:
      throw new MalformedInput(`unknown protobuf wire type ${kind}`);
  }
}

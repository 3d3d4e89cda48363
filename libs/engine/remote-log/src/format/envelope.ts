import { ByteReader, ByteWriter, crc32c, MalformedInput, UnsupportedFormat } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { corruptObject, newerObject, type RemoteResult } from '../remote-result';

/** "MLNA" in ASCII. */
const MAGIC = 0x4d4c4e41;
const FORMAT_VERSION = 1;
const CRC_BYTES = 4;

/** Encodes an object: magic, format version, the object's own key, the body, and a CRC-32C of all of these. */
export function encodeObject(key: string, writeBody: (writer: ByteWriter) => void): Buffer {
  const writer = new ByteWriter();
  writer.uint32(MAGIC);
  writer.uint16(FORMAT_VERSION);
  writeText(writer, key);
  writeBody(writer);
  writer.uint32(0);
  const bytes = writer.finish();
  bytes.writeUInt32BE(crc32c(bytes.subarray(0, -CRC_BYTES)), bytes.length - CRC_BYTES);
  return bytes;
}

/** Decodes the untrusted bytes that the store returned for `key`. `readBody` may throw MalformedInput. */
export function decodeObject<T>(key: string, bytes: Buffer, readBody: (reader: ByteReader) => T): RemoteResult<T> {
  try {
    check(bytes.length > CRC_BYTES, 'it is truncated');
    check(crc32c(bytes.subarray(0, -CRC_BYTES)) === checksumOf(bytes), 'its checksum does not match');
    const reader = new ByteReader(bytes, 0, bytes.length - CRC_BYTES);
    check(reader.uint32() === MAGIC, 'Milena did not write it');
    const version = reader.uint16();
    if (version !== FORMAT_VERSION) return newerObject(key, `it has format version ${version}`);
    check(readText(reader) === key, 'it was written under another key');
    const value = readBody(reader);
    // The checksum covers these bytes, so their writer meant them.
    if (reader.remaining > 0) return newerObject(key, 'it has unknown fields');
    return { ok: true, value };
  } catch (error) {
    if (error instanceof UnsupportedFormat) return newerObject(key, error.message);
    if (error instanceof MalformedInput) return corruptObject(key, error.message);
    throw error;
  }
}

/** Encodes the body of the untrusted object `key` again, under `newKey`. */
export function encodeUnderKey(key: string, bytes: Buffer, newKey: string): RemoteResult<Buffer> {
  return decodeObject(key, bytes, (reader) =>
    encodeObject(newKey, (writer) => writer.bytes(reader.bytes(reader.remaining))),
  );
}

/** Returns the checksum that an encoded object ends with. */
export function checksumOf(encoded: Buffer): number {
  return encoded.readUInt32BE(encoded.length - CRC_BYTES);
}

/** Throws MalformedInput with `problem` unless the condition holds. */
export function check(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new MalformedInput(problem);
}

/** Writes a string in UTF-8, after its length. */
export function writeText(writer: ByteWriter, text: string): void {
  writer.unsignedVarint(Buffer.byteLength(text));
  writer.utf8(text);
}

/** Reads a string of `writeText`. Throws MalformedInput. */
export function readText(reader: ByteReader): string {
  return reader.utf8(reader.unsignedVarint());
}

export function writeList<T>(writer: ByteWriter, items: readonly T[], writeItem: (item: T) => void): void {
  writer.unsignedVarint(items.length);
  for (const item of items) writeItem(item);
}

/** Reads a list. It grows item by item, so that a false count allocates no more than the input justifies. */
export function readList<T>(reader: ByteReader, readItem: () => T): T[] {
  const items: T[] = [];
  for (let count = reader.unsignedVarint(); count > 0; count -= 1) items.push(readItem());
  return items;
}

/** Reads a varlong that must be at least `min`. */
export function readAtLeast(reader: ByteReader, min: number): number {
  const value = reader.varlong();
  check(value >= min, `it has the number ${value} where at least ${min} is required`);
  return value;
}

export function readOffset(reader: ByteReader): Offset {
  return readAtLeast(reader, 0) as Offset;
}

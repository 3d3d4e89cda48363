import { type ByteReader, type ByteWriter, MalformedInput } from '@milena/bytes';
import { uuidFromBytes, uuidToBytes, type Uuid } from '@milena/model';

/**
 * Reads the length of a non-null compact array. Throws MalformedInput if it is null or too large for the remaining
 * bytes.
 */
export function readCompactLength(reader: ByteReader, elementBytesMin: number): number {
  const length = reader.unsignedVarint() - 1;
  if (length < 0 || length * elementBytesMin > reader.remaining) {
    throw new MalformedInput(`invalid compact array length ${length} with ${reader.remaining} bytes remaining`);
  }
  return length;
}

/** Reads a non-null compact string. */
export function readCompactString(reader: ByteReader): string {
  return reader.utf8(readCompactLength(reader, 1));
}

/** Writes a non-null compact string. */
export function writeCompactString(writer: ByteWriter, text: string): void {
  writer.unsignedVarint(Buffer.byteLength(text, 'utf8') + 1);
  writer.utf8(text);
}

/** Reads a 16-byte uuid. */
export function readUuid(reader: ByteReader): Uuid {
  return uuidFromBytes(reader.bytes(16));
}

/** Writes a uuid as 16 bytes. */
export function writeUuid(writer: ByteWriter, uuid: Uuid): void {
  writer.bytes(uuidToBytes(uuid));
}

/** Skips the tagged fields that end every flexible struct (KIP-482); tags of newer writers are ignored. */
export function skipTaggedFields(reader: ByteReader): void {
  for (let count = reader.unsignedVarint(); count > 0; count -= 1) {
    reader.unsignedVarint();
    reader.skip(reader.unsignedVarint());
  }
}

/** Writes an empty tagged field section. */
export function writeNoTaggedFields(writer: ByteWriter): void {
  writer.unsignedVarint(0);
}

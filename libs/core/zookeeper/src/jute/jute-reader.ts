import { MalformedInput, type ByteReader } from '@milena/bytes';

/** Reads a Jute ustring. Returns undefined for null. */
function readOptionalText(reader: ByteReader): string | undefined {
  const length = readLength(reader);
  return length === undefined ? undefined : reader.utf8(length);
}

/** Reads a Jute ustring. Null reads as the empty string, which is neither a valid path nor a valid scheme. */
export function readText(reader: ByteReader): string {
  return readOptionalText(reader) ?? '';
}

/** Reads a Jute buffer without copying. Returns undefined for null. */
export function readOptionalBytes(reader: ByteReader): Buffer | undefined {
  const length = readLength(reader);
  return length === undefined ? undefined : reader.bytes(length);
}

/**
 * Reads a Jute vector; null reads as empty. Throws MalformedInput if the remaining bytes cannot hold the declared
 * number of items at `itemBytesMin` each.
 */
export function readVector<Item>(
  reader: ByteReader,
  itemBytesMin: number,
  readItem: (reader: ByteReader) => Item,
): Item[] {
  const count = readLength(reader) ?? 0;
  if (count * itemBytesMin > reader.remaining) {
    throw new MalformedInput(`vector of ${count} items does not fit in ${reader.remaining} bytes`);
  }
  const items: Item[] = [];
  for (let index = 0; index < count; index += 1) items.push(readItem(reader));
  return items;
}

/** Reads a Jute vector of ustrings. */
export function readTexts(reader: ByteReader): string[] {
  return readVector(reader, 4, readText);
}

function readLength(reader: ByteReader): number | undefined {
  const length = reader.int32();
  if (length < -1) throw new MalformedInput(`invalid length ${length}`);
  return length === -1 ? undefined : length;
}

import { ByteReader, ByteWriter } from '@milena/bytes';
import type { NewRecord } from '@milena/record-batch';

/** Encodes the key and the value of a record of the schemas topic. The registry reads nothing else of a record. */
export function encodeSchemaEntry({ key = null, value }: NewRecord): Buffer {
  const writer = new ByteWriter();
  for (const bytes of [key, value]) {
    writer.varint(bytes?.length ?? -1);
    if (bytes !== null) writer.bytes(bytes);
  }
  return writer.finish();
}

/** Decodes an entry of `encodeSchemaEntry`. Throws MalformedInput. */
export function decodeSchemaEntry(entry: Buffer): NewRecord {
  const reader = new ByteReader(entry);
  const readField = (): Buffer | null => {
    const length = reader.varint();
    return length < 0 ? null : reader.bytes(length);
  };
  return { key: readField(), value: readField() };
}

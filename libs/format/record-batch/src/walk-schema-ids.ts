import { ByteReader } from '@milena/bytes';
import {
  prefixedSchemaGuid,
  prefixedSchemaId,
  SCHEMA_ID_HEADERS,
  SEARCHED_HEADERS_MAX,
  type RecordPart,
  type SchemaIdOrGuid,
  type Steps,
} from '@milena/model';
import type { BatchHeader } from './batch-header';
import { walkRecordsInSteps, type WalkedRecord } from './record-walk';

/**
 * Visits the schema id or GUID of each key or each value in uncompressed records that have passed `checkRecords`. As in
 * Confluent's deserializers, a header takes precedence over the first bytes, also if it is malformed. The id is undefined
 * if the bytes are not in Confluent's wire format. A null key or value is skipped.
 */
export function walkSchemaIds(
  records: Buffer,
  header: BatchHeader,
  part: RecordPart,
  visit: (index: number, id: SchemaIdOrGuid | undefined) => void,
): Steps {
  const name = Buffer.from(SCHEMA_ID_HEADERS[part]);
  function visitRecord({ index, hasKey, keyStart, keyEnd, hasValue }: WalkedRecord): void {
    if (!(part === 'key' ? hasKey : hasValue)) return;
    const reader = new ByteReader(records, keyEnd);
    const valueBytes = Math.max(0, reader.varlong());
    const valueStart = reader.position;
    reader.skip(valueBytes);
    const inHeader = lastHeader(records, reader, name);
    if (inHeader !== null) visit(index, prefixedSchemaId(inHeader) ?? prefixedSchemaGuid(inHeader));
    else if (part === 'key') visit(index, prefixedSchemaId(records, keyStart, keyEnd));
    else visit(index, prefixedSchemaId(records, valueStart, valueStart + valueBytes));
  }
  return walkRecordsInSteps(records, header, visitRecord);
}

/** Reads a record's headers, and returns the value of the last one with this name; null if there is none. */
function lastHeader(records: Buffer, reader: ByteReader, name: Buffer): Buffer | null {
  const count = reader.varlong();
  if (count > SEARCHED_HEADERS_MAX) return null;
  let start = 0;
  let length = -1;
  for (let index = 0; index < count; index += 1) {
    const keyBytes = reader.varlong();
    const matches =
      keyBytes === name.length && name.compare(records, reader.position, reader.position + keyBytes) === 0;
    reader.skip(keyBytes);
    const valueBytes = reader.varlong();
    if (matches) {
      start = reader.position;
      length = valueBytes;
    }
    reader.skip(Math.max(0, valueBytes));
  }
  return length < 0 ? null : records.subarray(start, start + length);
}

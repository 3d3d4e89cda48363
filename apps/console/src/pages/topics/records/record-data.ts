import { printableLines } from '@milena/model/untrusted-text';
import { DecodedFormat, type DecodedData, type Record as KafkaRecord } from '@milena/proto/admin/record';
import { formatHex } from '../../../format/bytes';

const PREVIEW_CHARACTERS = 200;
const PREVIEW_BYTES = 48;
const FORMAT_NAMES: Partial<Record<DecodedFormat, string>> = {
  [DecodedFormat.AVRO]: 'Avro',
  [DecodedFormat.PROTOBUF]: 'Protobuf',
  [DecodedFormat.JSON_SCHEMA]: 'JSON Schema',
  [DecodedFormat.INT32]: 'int32',
  [DecodedFormat.INT64]: 'int64',
  [DecodedFormat.INTERNAL]: 'Kafka',
  [DecodedFormat.JSON]: 'JSON',
  [DecodedFormat.PROTOBUF_FIELDS]: 'Protobuf fields by number',
  [DecodedFormat.STRINGS]: 'strings',
};

/** A key, a value or the value of a header: text, bytes, or undefined for null. */
export type RecordData = string | Uint8Array | undefined;

/** Identifies a record in its topic, e.g. `2:1500`. */
export function positionOf({ partitionIndex, offset }: Pick<KafkaRecord, 'partitionIndex' | 'offset'>): string {
  return `${partitionIndex}:${offset}`;
}

/** The beginning of text, or of bytes in hex. */
export function preview(data: string | Uint8Array): string {
  const isText = typeof data === 'string';
  const start = isText ? printableLines(data.slice(0, PREVIEW_CHARACTERS)) : formatHex(data.subarray(0, PREVIEW_BYTES));
  return data.length > (isText ? PREVIEW_CHARACTERS : PREVIEW_BYTES) ? `${start}…` : start;
}

/** Names how a key or value was read, e.g. `Avro`; empty if nothing was readable. */
export function formatName({ format }: DecodedData): string {
  return FORMAT_NAMES[format] ?? '';
}

/** Names the schema of a key or value, e.g. `schema id 7`; empty if it names none. */
export function schemaName({ schemaId, schemaGuid }: DecodedData): string {
  return schemaId === undefined ? schemaGuid && `schema GUID ${schemaGuid}` : `schema id ${schemaId}`;
}

/** Whether `data` is only the beginning of a key or value, given the record's `key_size_bytes` or `value_size_bytes`. */
export function isTruncated(data: RecordData, completeBytes: number): boolean {
  if (data === undefined || completeBytes === 0) return false;
  return (typeof data === 'string' ? new TextEncoder().encode(data) : data).length < completeBytes;
}

// Confluent's wire format: byte 0, the schema id in four bytes, and the payload. Newer serializers can put that prefix,
// or byte 1 and a GUID, in a header instead. Protobuf's message indexes follow the prefix wherever it is.
import {
  prefixedSchemaGuid,
  prefixedSchemaId,
  SCHEMA_GUID_PREFIX_BYTES,
  SCHEMA_ID_HEADERS,
  SCHEMA_ID_PREFIX_BYTES,
  type RecordPart,
} from '@milena/model';

/** A key or value that names its schema. */
export interface Frame {
  readonly locator: { readonly id: number } | { readonly guid: string };
  /** What follows the schema id, which for Protobuf begins with the message indexes. */
  readonly payload: Buffer;
  readonly isInHeader: boolean;
}

/** A header of a record. */
export interface Header {
  readonly key: string;
  readonly value: Buffer | null;
}

/** Splits off the schema id at the start of `bytes`. */
export function prefixedFrame(bytes: Buffer): Frame | undefined {
  const id = prefixedSchemaId(bytes);
  if (id === undefined) return undefined;
  return { locator: { id }, payload: bytes.subarray(SCHEMA_ID_PREFIX_BYTES), isInHeader: false };
}

/** Reads the schema id or GUID in the last `__key_schema_id` or `__value_schema_id` header. */
export function headerFrame(part: RecordPart, bytes: Buffer, headers: readonly Header[]): Frame | undefined {
  const prefix = headers.findLast(({ key }) => key === SCHEMA_ID_HEADERS[part])?.value;
  if (prefix === undefined || prefix === null) return undefined;
  const frame = prefixedFrame(prefix) ?? guidFrame(prefix);
  return frame && { locator: frame.locator, payload: Buffer.concat([frame.payload, bytes]), isInHeader: true };
}

function guidFrame(prefix: Buffer): Omit<Frame, 'isInHeader'> | undefined {
  const guid = prefixedSchemaGuid(prefix);
  return guid === undefined ? undefined : { locator: { guid }, payload: prefix.subarray(SCHEMA_GUID_PREFIX_BYTES) };
}

/** Puts byte 0 and a schema id before a payload. */
export function withSchemaId(id: number, payload: Uint8Array): Buffer {
  const prefix = Buffer.alloc(SCHEMA_ID_PREFIX_BYTES);
  prefix.writeInt32BE(id, 1);
  return Buffer.concat([prefix, payload]);
}

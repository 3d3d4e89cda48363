/** The schema formats, named as in the `schemaType` field of Confluent's REST API. */
export const SCHEMA_TYPES = ['AVRO', 'JSON', 'PROTOBUF'] as const;

/** A schema format: Avro, JSON Schema or Protobuf. */
export type SchemaType = (typeof SCHEMA_TYPES)[number];

/** A schema's dependency on a version of a subject. */
export interface SchemaReference {
  /** The name that the schema uses: a full Avro name, the path of a Protobuf import, or the URL of a JSON `$ref`. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** The most direct and indirect references of one schema. It also bounds the depth of a recursion over them. */
export const SCHEMA_IMPORTS_MAX = 1000;

/** The text of a schema that another schema references, under the name of that reference. */
export interface SchemaImport {
  readonly name: string;
  readonly text: string;
}

/** A schema together with everything that is needed to parse it. */
export interface ResolvedSchema {
  readonly type: SchemaType;
  /** The schema's text. For Protobuf, either `.proto` source or a FileDescriptorProto in base64. */
  readonly text: string;
  /** The direct and indirect references. Each appears once, after the schemas that it references itself. */
  readonly imports: readonly SchemaImport[];
}

/** The texts of a valid schema that a registry stores and compares. */
export interface SchemaForms {
  /** The schema without insignificant white space; `.proto` source for Protobuf. A registry stores this text. */
  readonly canonical: string;
  /** The text that a registry stores with `normalize=true`, in which insignificant order is removed too. */
  readonly normalized: string;
  readonly keys: SchemaKeys;
}

/** Strings that are equal for schemas that may share an id. Such schemas give each Protobuf message the same index. */
export interface SchemaKeys {
  /** Ignores only what changes when a client or another registry prints the schema again. */
  readonly asWritten: string;
  /** Also ignores the order that normalization removes. */
  readonly sorted: string;
  /** The `sorted` key of the normalized text. It differs if normalization changes the index of a message. */
  readonly normalized: string;
}

/** Returns the forms of a schema whose text is stored and compared as it is. */
export function verbatimForms(text: string): SchemaForms {
  return { canonical: text, normalized: text, keys: { asWritten: text, sorted: text, normalized: text } };
}

/** One reason why a reader's schema cannot read data that was written with a writer's schema. */
export interface Incompatibility {
  /** The kind, named as in Apache Avro or Confluent's registry, e.g. `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly kind: string;
  /** Where the schemas differ, e.g. `/fields/1` or `#/Order/2`. */
  readonly path: string;
  /** A sentence that names the field or type, and calls the two schemas "the reader" and "the writer". */
  readonly description: string;
  /** Set if Confluent's registry accepts the change, so that only the strict check rejects it. */
  readonly isStrict?: true;
}

/** A record's key or value, decoded with its schema. */
export interface DecodedPayload {
  /** Compact JSON text, in which 64-bit integers are exact. Encoding it gives an equal payload. */
  readonly json: string;
  /** Full name of the Avro record or Protobuf message; empty if the type has no name. */
  readonly typeName: string;
}

/** The parts of a record that can have a schema. */
export type RecordPart = 'key' | 'value';

/** Size of the prefix of Confluent's wire format: byte 0, and the schema id in four bytes. */
export const SCHEMA_ID_PREFIX_BYTES = 5;

/**
 * Returns the schema id at the start of a key or value, or undefined if it has none. Registries count ids from 1, and
 * small integers begin with id 0.
 */
export function prefixedSchemaId(bytes: Buffer, start = 0, end = bytes.length): number | undefined {
  if (end - start < SCHEMA_ID_PREFIX_BYTES || bytes[start] !== 0) return undefined;
  const id = bytes.readInt32BE(start + 1);
  return id > 0 ? id : undefined;
}

/** A schema id, or a schema GUID in the form of `schemaGuidText`. */
export type SchemaIdOrGuid = number | string;

/** The headers in which a serializer can put the prefix of the wire format, or byte 1 and a schema GUID. */
export const SCHEMA_ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const;

/** The headers of a record that has more are not searched for a schema id. */
export const SEARCHED_HEADERS_MAX = 1_000;

/** Size of byte 1 and a schema GUID. */
export const SCHEMA_GUID_PREFIX_BYTES = 17;

/** Returns the text of the schema GUID in the 16 bytes from `start`: lower-case hex digits, grouped 8-4-4-4-12. */
export function schemaGuidText(bytes: Buffer, start = 0): string {
  const hex = bytes.toString('hex', start, start + 16);
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}

/** Returns the schema GUID at the start of a header's value, or undefined if it has none. */
export function prefixedSchemaGuid(bytes: Buffer): string | undefined {
  return bytes.length >= SCHEMA_GUID_PREFIX_BYTES && bytes[0] === 1 ? schemaGuidText(bytes, 1) : undefined;
}

/** At the end of a subject that a broker looks up, stands for the record name of each schema. No topic name has it. */
export const ANY_RECORD_NAME = '<record name>';

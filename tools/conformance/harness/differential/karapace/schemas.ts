// Request bodies with a schema.

/** A schema that another one imports under `name`. */
export interface SchemaReference {
  name: string;
  subject: string;
  version: number;
}

/** The body of a request that registers, finds or checks a schema. The default type is AVRO. */
export interface SchemaRequest {
  schemaType?: string;
  schema: string;
  references?: readonly SchemaReference[] | undefined;
}

export const avro = (schema: unknown, references?: readonly SchemaReference[]) => ({
  schema: JSON.stringify(schema),
  references,
});
export const json = (schema: unknown, references?: readonly SchemaReference[]) => ({
  schemaType: 'JSON',
  schema: JSON.stringify(schema),
  references,
});
export const protobuf = (text: string, references?: readonly SchemaReference[]) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; ${text}`,
  references,
});

/** An Avro record. A field is `[name, type]` or `[name, type, default]`. */
export const record = (name: string, ...fields: [name: string, type: unknown, fallback?: unknown][]) => ({
  type: 'record',
  name,
  fields: fields.map(([field, type, value]) => ({ name: field, type, default: value })),
});

// Request bodies with a schema.

export const avro = (schema, references) => ({ schema: JSON.stringify(schema), references });
export const json = (schema, references) => ({ schemaType: 'JSON', schema: JSON.stringify(schema), references });
export const protobuf = (text, references) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; ${text}`,
  references,
});

/** An Avro record. A field is `[name, type]` or `[name, type, default]`. */
export const record = (name: string, ...fields) => ({
  type: 'record',
  name,
  fields: fields.map(([field, type, value]) => ({ name: field, type, default: value })),
});

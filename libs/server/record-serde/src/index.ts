export type { RecordPart } from '@milena/model';
export { CachedSchemas } from './cached-schemas';
export { searchedTexts, type DecodedData, type DecodedRecord } from './decoded-data';
export { encodeData, type DataEncoding } from './encode-data';
export { RecordDecoder, type DataFormat } from './record-decoder';
export { resolveSchemaFile, type SchemaFile } from './schema-file';

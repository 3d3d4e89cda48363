export {
  avroTypeName,
  type AvroField,
  type AvroJson,
  type AvroNamedType,
  type AvroType,
} from './compatibility/avro/avro-type';
export { compareAvro } from './compatibility/avro/compare-avro';
export { compareProtobuf } from './compatibility/protobuf/compare-protobuf';
export type { ProtobufField, ProtobufModel, ProtobufType } from './compatibility/protobuf/protobuf-model';
export { isJsonObject, oneOf, parseJson, type JsonObject } from './records/json-values';
export {
  COMPATIBILITY_LEVELS,
  ID_MAX,
  REGISTRY_MODES,
  type CompatibilityLevel,
  type RegistryMode,
  type RegistryRecord,
  type SchemaContent,
  type SchemaRecord,
} from './records/registry-record';
export { registryFailure, registrySuccess, type RegistryResult } from './registry-error';
export { decideDeletion, type Deletion } from './state/decide-deletion';
export { decideRegistration, type RegisteredVersion } from './state/decide-registration';
export type { Decision } from './state/decision';
export {
  filterVersions,
  findReferrers,
  findVersion,
  findVersions,
  findVersionsWith,
  type DeletedFilter,
  type VersionSelector,
} from './state/find-versions';
export { fingerprint } from './state/fingerprint';
export { recordNamePrefix } from './state/record-name-prefix';
export { requiredComparisons, type Comparison } from './state/required-comparisons';
export { pinReferences, resolveImports, type ReferenceInput } from './state/resolve-references';
export { withGuid } from './state/schema-guid';
export { parseMetadata, type SchemaMetadata } from './state/schema-metadata';
export {
  hasSameReferences,
  SchemaState,
  versionRecord,
  type StoredSchema,
  type SubjectVersion,
} from './state/schema-state';
export { subjectNameError } from './state/subject-name';
export {
  decideConfig,
  decideMode,
  settingsOf,
  type ConfigUpdate,
  type SubjectSettings,
} from './state/subject-settings';
export { compareJsonSchemas } from './compatibility/json/compare-json-schemas';
export type { WrittenJsonSchema } from './compatibility/json/written-shapes';
export { JsonNumber } from './compatibility/json/json-number';
export {
  ANYTHING,
  inPlaceSubschemas,
  NOTHING,
  type JsonPattern,
  type JsonSchema,
} from './compatibility/json/json-schema';
export { jsonSchemaIncompatibilities } from './compatibility/json/json-schema-incompatibilities';
export { JSON_TYPES, jsonPointer, jsonText, type JsonValue } from './compatibility/json/json-value';
export { jsonViolation } from './compatibility/json/json-violation';
export { JSON_LIMITS } from './compatibility/json/limits';

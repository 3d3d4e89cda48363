import { SCHEMA_TYPES } from '@milena/model';
import {
  COMPATIBILITY_LEVELS,
  ID_MAX,
  isJsonObject,
  oneOf,
  parseJson,
  parseMetadata,
  REGISTRY_MODES,
  registryFailure,
  registrySuccess,
  type ConfigUpdate,
  type DeletedFilter,
  type JsonObject,
  type ReferenceInput,
  type RegistryMode,
  type RegistryResult,
  type SchemaMetadata,
  type VersionSelector,
} from '@milena/schemas';
import type { SchemaRequest } from '../operations/registry-operations';

/** The fields of Confluent's data contracts. Ignoring one could, for example, leave a field unencrypted. */
const UNSUPPORTED_SCHEMA_FIELDS = ['ruleSet', 'schemaTagsToAdd', 'schemaTagsToRemove'];
const UNSUPPORTED_CONFIG_FIELDS = [
  'alias',
  'compatibilityGroup',
  'compatibilityPolicy',
  'defaultMetadata',
  'defaultRuleSet',
  'overrideMetadata',
  'overrideRuleSet',
  'validateFields',
  'validateRules',
];

/** The most characters of a schema's metadata, as JSON. Later versions inherit it, so a small request can copy it. */
const METADATA_CHARACTERS_MAX = 64 * 1024;
const GUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const isInt32 = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && Math.abs(value) <= ID_MAX;
const upperCase = (value: unknown): unknown => (typeof value === 'string' ? value.toUpperCase() : value);
const invalidSchema = (problem: string) => registryFailure('INVALID_SCHEMA', `Invalid schema: ${problem}`);

export function isSet(query: URLSearchParams, name: string): boolean {
  return query.get(name)?.toLowerCase() === 'true';
}

export function deletedFilter(query: URLSearchParams): DeletedFilter {
  if (isSet(query, 'deletedOnly')) return 'only';
  return isSet(query, 'deleted') ? 'include' : 'exclude';
}

/** Returns `subjectPrefix` without the qualifier for all contexts or the default context, which clients prepend. */
export function subjectPrefix(query: URLSearchParams): string {
  return (query.get('subjectPrefix') ?? '').replace(/^:[*.]:/, '');
}

/** Applies `offset` and `limit`. As in Confluent's registry, a value that is not positive has no effect. */
export function pageOf<T>(items: readonly T[], query: URLSearchParams): readonly T[] {
  const positive = (name: string) => (Number(query.get(name)) >= 1 ? Number(query.get(name)) : undefined);
  return items.slice(positive('offset')).slice(0, positive('limit'));
}

export function parseVersion(text: string): RegistryResult<VersionSelector> {
  if (text.toLowerCase() === 'latest' || text === '-1') return registrySuccess('latest');
  const version = /^\d+$/.test(text) ? Number(text) : 0;
  if (version >= 1 && version <= ID_MAX) return registrySuccess(version);
  return registryFailure(
    'INVALID_VERSION',
    `The specified version '${text}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
  );
}

export function parseId(text: string): RegistryResult<number> {
  return /^-?\d{1,10}$/.test(text)
    ? registrySuccess(Number(text))
    : registryFailure('UNKNOWN_PATH', 'HTTP 404 Not Found');
}

export function parseGuid(text: string): RegistryResult<string> {
  return GUID.test(text)
    ? registrySuccess(text.toLowerCase())
    : registryFailure('SCHEMA_NOT_FOUND', 'Schema not found');
}

function parseBody(body: string, unsupported: readonly string[]): RegistryResult<JsonObject> {
  const fields = parseJson(body);
  if (!isJsonObject(fields)) return registryFailure('MALFORMED_REQUEST', 'The request body is not a JSON object.');
  const used = unsupported.find((name) => !isUnused(fields[name]));
  if (used === undefined) return registrySuccess(fields);
  return registryFailure('OPERATION_NOT_PERMITTED', `Milena's schema registry does not support the field '${used}'.`);
}

/** Clients send the fields that they do not use as null, as false, or as a structure of empty lists. */
function isUnused(value: unknown): boolean {
  const isEmpty = (each: unknown) => !each || (typeof each === 'object' && Object.keys(each).length === 0);
  return isJsonObject(value) ? Object.values(value).every(isEmpty) : isEmpty(value);
}

/** Parses the body of a request that registers, finds or checks a schema. */
export function parseSchemaBody(
  body: string,
): RegistryResult<Pick<SchemaRequest, 'schema'> & { id: number | undefined; version: number | undefined }> {
  const fields = parseBody(body, UNSUPPORTED_SCHEMA_FIELDS);
  if (!fields.ok) return fields;
  const { schema: text, schemaType } = fields.value;
  if (typeof text !== 'string' || text === '') return invalidSchema("the field 'schema' must be a non-empty string.");
  const type = oneOf(SCHEMA_TYPES, schemaType === '' ? 'AVRO' : (schemaType ?? 'AVRO'));
  if (type === undefined) return invalidSchema(`the field 'schemaType' must be one of ${SCHEMA_TYPES.join(', ')}.`);
  const references = parseReferences(fields.value['references'] ?? []);
  if (references === undefined)
    return invalidSchema("the field 'references' must be a list of objects with a name, a subject and a version.");
  const id = fields.value['id'] ?? 0;
  const version = fields.value['version'] ?? 0;
  if (!isInt32(id) || !isInt32(version)) return invalidSchema("the fields 'id' and 'version' must be 32-bit integers.");
  const metadata = parseMetadataField(fields.value['metadata'] ?? null);
  if (!metadata.ok) return metadata;
  const guid = fields.value['guid'] ?? '';
  if (typeof guid !== 'string' || (guid !== '' && !GUID.test(guid)))
    return invalidSchema("the field 'guid' must be a UUID.");
  // Clients send 0 or -1 for a number that they leave to the registry.
  return registrySuccess({
    schema: { type, text, references, metadata: metadata.value, guid: guid === '' ? undefined : guid.toLowerCase() },
    id: id > 0 ? id : undefined,
    version: version > 0 ? version : undefined,
  });
}

function parseMetadataField(fields: unknown): RegistryResult<SchemaMetadata | undefined> {
  if (fields === null) return registrySuccess(undefined);
  const metadata = parseMetadata(fields);
  if (metadata === undefined)
    return invalidSchema("in the field 'metadata', each property must be a string, and each tag a list of strings.");
  if (JSON.stringify(metadata).length <= METADATA_CHARACTERS_MAX) return registrySuccess(metadata);
  return invalidSchema(`the field 'metadata' has more than ${METADATA_CHARACTERS_MAX} characters.`);
}

function parseReferences(list: unknown): ReferenceInput[] | undefined {
  if (!Array.isArray(list)) return undefined;
  const references: ReferenceInput[] = [];
  for (const each of list) {
    if (!isJsonObject(each)) return undefined;
    const { name, subject, version } = each;
    if (typeof name !== 'string' || typeof subject !== 'string' || !isInt32(version)) return undefined;
    references.push({ name, subject, version: version === -1 ? 'latest' : version });
  }
  return references;
}

export function parseConfigBody(body: string): RegistryResult<ConfigUpdate> {
  const fields = parseBody(body, UNSUPPORTED_CONFIG_FIELDS);
  if (!fields.ok) return fields;
  const { compatibility = null, normalize = null } = fields.value;
  if (normalize !== null && typeof normalize !== 'boolean')
    return registryFailure('MALFORMED_REQUEST', "The field 'normalize' must be true or false.");
  const level = oneOf(COMPATIBILITY_LEVELS, upperCase(compatibility));
  if (level !== undefined || (compatibility === null && normalize !== null))
    return registrySuccess({ level, normalize: normalize ?? undefined });
  const message = `Invalid compatibility level. Valid values are ${COMPATIBILITY_LEVELS.join(', ')}.`;
  return registryFailure('INVALID_COMPATIBILITY_LEVEL', message);
}

export function parseModeBody(body: string): RegistryResult<RegistryMode> {
  const fields = parseBody(body, []);
  if (!fields.ok) return fields;
  const mode = oneOf(REGISTRY_MODES, upperCase(fields.value['mode']));
  if (mode !== undefined) return registrySuccess(mode);
  return registryFailure('INVALID_MODE', `Invalid mode. Valid values are ${REGISTRY_MODES.join(', ')}.`);
}

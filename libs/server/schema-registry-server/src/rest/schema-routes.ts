import {
  registryFailure,
  registrySuccess,
  type RegistryResult,
  type StoredSchema,
  type SubjectVersion,
} from '@milena/schemas';
import {
  deletedFilter,
  isSet,
  pageOf,
  parseGuid,
  parseId,
  parseSchemaBody,
  parseVersion,
  subjectPrefix,
} from './request-fields';
import { json, type RestBackend, type Route, type RouteRequest } from './route';

/** The most characters of schemas, subjects, references and metadata in one response, which is built in one piece. */
const LISTED_CHARACTERS_MAX = 32 * 1024 * 1024;

/** Serializers need the `metadata` and `ruleSet` that Confluent's registry stored, for example to decrypt fields. */
function schemaFields({ guid, type, references }: StoredSchema, { extra }: Partial<SubjectVersion>, text: string) {
  return {
    guid,
    schemaType: type === 'AVRO' ? undefined : type,
    references: references.length === 0 ? undefined : references,
    metadata: extra?.['metadata'],
    ruleSet: extra?.['ruleSet'],
    schema: text,
  };
}

function versionFields(found: SubjectVersion, text = found.schema.text) {
  const { subject, version, schema, deleted } = found;
  return { subject, version, id: schema.id, ...schemaFields(schema, found, text), deleted: deleted || undefined };
}

/** Returns a schema's text in the `format` of the request. */
function formatted({ operations }: RestBackend, { query, caller }: RouteRequest, schema: StoredSchema) {
  const format = query.get('format');
  if (format === 'serialized') return operations.serializeSchema({ schema }, caller);
  if (format !== 'resolved' || schema.references.length === 0) return registrySuccess(schema.text);
  return registryFailure('OPERATION_NOT_PERMITTED', "Milena's schema registry does not support format=resolved.");
}

function schemaRequest({ parameters: [subject = ''], query, body }: RouteRequest) {
  const parsed = parseSchemaBody(body);
  return parsed.ok ? registrySuccess({ ...parsed.value, subject, normalize: isSet(query, 'normalize') }) : parsed;
}

/** Parses the version in the path; undefined if the path has none. */
function optionalVersion({ parameters: [, text] }: RouteRequest) {
  return text === undefined ? registrySuccess(undefined) : parseVersion(text);
}

export const getSchema =
  (key: 'id' | 'guid', shape: 'fields' | 'text'): Route =>
  async (backend, request) => {
    const id = (key === 'id' ? parseId : parseGuid)(request.parameters[0] ?? '');
    const found = id.ok ? await backend.operations.getSchema({ id: id.value }, request.caller) : id;
    if (!found.ok) return found;
    const schema = found.value;
    const text = await formatted(backend, request, schema);
    return text.ok && shape === 'fields' ? json(schemaFields(schema, schema.versions[0] ?? {}, text.value)) : text;
  };

export const listIdsOfGuid: Route = async ({ operations }, { parameters: [text = ''], caller }) => {
  const guid = parseGuid(text);
  const found = guid.ok ? await operations.getSchema({ id: guid.value }, caller) : guid;
  return found.ok ? json([{ context: '.', id: found.value.id }]) : found;
};

export const listUsesOfSchema =
  (shape: 'subjects' | 'versions'): Route =>
  async ({ operations }, { parameters, query, caller }) => {
    const id = parseId(parameters[0] ?? '');
    if (!id.ok) return id;
    const includeDeleted = isSet(query, 'deleted');
    const found = await operations.listVersionsOfSchema({ id: id.value, includeDeleted, cached: false }, caller);
    if (!found.ok) return found;
    if (shape === 'subjects') return json(pageOf([...new Set(found.value.map(({ subject }) => subject))], query));
    return json(pageOf(found.value, query).map(({ subject, version }) => ({ subject, version })));
  };

function fitsOneResponse(versions: readonly SubjectVersion[]): boolean {
  let characters = 0;
  return versions.every(({ subject, schema: { text, references, metadataKey } }) => {
    characters += subject.length + text.length + metadataKey.text.length + JSON.stringify(references).length;
    return characters <= LISTED_CHARACTERS_MAX;
  });
}

export const listSchemas: Route = async ({ operations }, { query, caller }) => {
  const request = { prefix: subjectPrefix(query), deleted: deletedFilter(query), withSchemas: true };
  const listed = await operations.listSubjects({ ...request, isStale: isSet(query, 'stale') }, caller);
  if (!listed.ok) return listed;
  const from = isSet(query, 'latestOnly') ? -1 : 0;
  const all = listed.value.flatMap(({ versions }) => versions.slice(from));
  const page = pageOf(all, query);
  if (fitsOneResponse(page)) return json(page.map((each) => versionFields(each)));
  const message = `The schemas have more than ${LISTED_CHARACTERS_MAX} characters. List them with offset and limit.`;
  return registryFailure('OPERATION_NOT_PERMITTED', message);
};

export const listSubjects: Route = async ({ operations }, { query, caller }) => {
  const request = { prefix: subjectPrefix(query), deleted: deletedFilter(query), withSchemas: false };
  const listed = await operations.listSubjects(request, caller);
  return listed.ok ? json(pageOf(listed.value, query).map(({ subject }) => subject)) : listed;
};

export const listVersions: Route = async ({ operations }, { parameters: [subject = ''], query, caller }) => {
  const listed = await operations.listVersions({ subject, deleted: deletedFilter(query) }, caller);
  return listed.ok ? json(pageOf(listed.value, query).map(({ version }) => version)) : listed;
};

export const getVersion =
  (shape: 'fields' | 'text'): Route =>
  async (backend, request): Promise<RegistryResult<string>> => {
    const [subject = '', selector = ''] = request.parameters;
    const version = parseVersion(selector);
    if (!version.ok) return version;
    const includeDeleted = isSet(request.query, 'deleted');
    const found = await backend.operations.getVersion(
      { subject, version: version.value, includeDeleted },
      request.caller,
    );
    if (!found.ok) return found;
    const text = await formatted(backend, request, found.value.schema);
    return text.ok && shape === 'fields' ? json(versionFields(found.value, text.value)) : text;
  };

export const getLatestWithMetadata: Route = async (backend, request) => {
  const {
    parameters: [subject = ''],
    query,
    caller,
  } = request;
  const values = query.getAll('value');
  const properties = new Map(query.getAll('key').map((key, index) => [key, values[index] ?? '']));
  const deleted = isSet(query, 'deleted') ? 'include' : 'exclude';
  const found = await backend.operations.getLatestWithMetadata({ subject, properties, deleted }, caller);
  if (!found.ok) return found;
  const text = await formatted(backend, request, found.value.schema);
  return text.ok ? json(versionFields(found.value, text.value)) : text;
};

export const listReferrers: Route = async ({ operations }, { parameters, query, caller }) => {
  const [subject = '', selector = ''] = parameters;
  const version = parseVersion(selector);
  const found = version.ok ? await operations.listReferrers({ subject, version: version.value }, caller) : version;
  if (!found.ok) return found;
  const ids = [...new Set(found.value.map(({ schema }) => schema.id))].sort((left, right) => left - right);
  return json(pageOf(ids, query));
};

export const findSchema: Route = async (backend, request) => {
  const parsed = schemaRequest(request);
  if (!parsed.ok) return parsed;
  const includeDeleted = isSet(request.query, 'deleted');
  const found = await backend.operations.findSchema({ ...parsed.value, includeDeleted }, request.caller);
  if (!found.ok) return found;
  const text = await formatted(backend, request, found.value.schema);
  return text.ok ? json(versionFields(found.value, text.value)) : text;
};

export const registerSchema: Route = async ({ operations }, request) => {
  const parsed = schemaRequest(request);
  if (!parsed.ok) return parsed;
  const registered = await operations.registerSchema({ ...parsed.value, validateOnly: false }, request.caller);
  return registered.ok ? json({ id: registered.value.id, guid: registered.value.guid }) : registered;
};

export const checkCompatibility: Route = async ({ operations }, request) => {
  const version = optionalVersion(request);
  if (!version.ok) return version;
  const parsed = schemaRequest(request);
  if (!parsed.ok) return parsed;
  const verdict = await operations.checkCompatibility({ ...parsed.value, version: version.value }, request.caller);
  if (!verdict.ok) return verdict;
  const { reasons } = verdict.value;
  return json({ is_compatible: reasons.length === 0, messages: isSet(request.query, 'verbose') ? reasons : undefined });
};

export const deleteVersions: Route = async ({ operations }, request) => {
  const version = optionalVersion(request);
  if (!version.ok) return version;
  const [subject = ''] = request.parameters;
  const deletion = {
    subject,
    version: version.value,
    permanent: isSet(request.query, 'permanent'),
    validateOnly: false,
  };
  const deleted = await operations.deleteVersions(deletion, request.caller);
  if (!deleted.ok) return deleted;
  const numbers = deleted.value.map((each) => each.version);
  return json(version.value === undefined ? numbers : numbers[0]);
};

import type { SchemaIdOrGuid } from '@milena/model';
import {
  filterVersions,
  findReferrers,
  findVersion,
  findVersions,
  findVersionsWith,
  registryFailure,
  registrySuccess,
  resolveImports,
  settingsOf,
  type RegistryResult,
  type SchemaState,
  type StoredSchema,
  type SubjectVersion,
} from '@milena/schemas';
import { denial, type RegistryCall } from './registry-call';
import type { Handler, RegistryContext } from './registry-context';
import type { ListedSubject } from './registry-operations';
import { engineFailure, SchemaCandidate } from './schema-candidate';

export const listSubjects: Handler<'listSubjects'> = ({ store, defaultLevel }, request, call) =>
  store[request.isStale === true ? 'readCached' : 'read'](call, (state) => {
    const operation = request.withSchemas ? 'READ' : 'DESCRIBE';
    const listed: ListedSubject[] = [];
    for (const subject of [...state.subjects.keys()].filter((name) => name.startsWith(request.prefix)).sort()) {
      const versions = filterVersions(state.subjects.get(subject) ?? [], request.deleted);
      if (versions.length > 0 && call.access.may(operation, 'SUBJECT', subject))
        listed.push({ subject, versions, settings: settingsOf(state, subject, defaultLevel) });
    }
    return registrySuccess(listed);
  });

export const listVersions: Handler<'listVersions'> = ({ store }, { subject, deleted }, call) =>
  denial(call, 'DESCRIBE', subject) ?? store.read(call, (state) => findVersions(state, subject, deleted));

export const getVersion: Handler<'getVersion'> = ({ store }, request, call) =>
  denial(call, 'READ', request.subject) ??
  store[request.version === 'latest' ? 'read' : 'readCached'](call, (state) => findVersion(state, request));

export const getLatestWithMetadata: Handler<'getLatestWithMetadata'> = ({ store }, request, call) =>
  denial(call, 'READ', request.subject) ??
  store.read(call, (state) => {
    const versions = findVersions(state, request.subject, request.deleted);
    if (!versions.ok) return versions;
    const wanted = [...request.properties];
    const found = versions.value.findLast(
      ({ schema: { metadata } }) =>
        metadata !== undefined && wanted.every(([name, value]) => metadata.properties?.[name] === value),
    );
    return found === undefined ? registryFailure('SCHEMA_NOT_FOUND', 'Schema not found') : registrySuccess(found);
  });

export const getSchema: Handler<'getSchema'> = (context, { id }, call) =>
  readSchema(context, { id, cached: true }, call);

export const listVersionsOfSchema: Handler<'listVersionsOfSchema'> = async (context, request, call) => {
  const schema = await readSchema(context, request, call);
  if (!schema.ok) return schema;
  const versions = filterVersions(schema.value.versions, request.includeDeleted ? 'include' : 'exclude');
  return registrySuccess(describable(versions, call));
};

export const getImports: Handler<'getImports'> = ({ store }, { schema }, call) =>
  store.readCached(call, (state) =>
    resolveImports(state, schema.references, (subject) => denial(call, 'READ', subject)),
  );

export const serializeSchema: Handler<'serializeSchema'> = async ({ store }, { schema }, call) => {
  const { type, text, references } = schema;
  if (type !== 'PROTOBUF') return registrySuccess(text);
  // The descriptor does not contain the imports, so they need no ACL.
  const imports = await store.readCached(call, (state) => resolveImports(state, references, () => undefined));
  if (!imports.ok) return imports;
  const serialized = await call.engine.serialize({ type, text, imports: imports.value });
  return serialized.ok ? serialized : engineFailure(serialized.error, `Cannot serialize schema ${schema.id}`);
};

export const listReferrers: Handler<'listReferrers'> = ({ store }, { subject, version }, call) =>
  denial(call, 'DESCRIBE', subject) ??
  store.read(call, (state) => {
    const found = findVersion(state, { subject, version, includeDeleted: version !== 'latest' });
    if (!found.ok) return found;
    const referrers = findReferrers(state, subject, [found.value.version]);
    return registrySuccess(describable(filterVersions(referrers, 'exclude'), call));
  });

export const findSchema: Handler<'findSchema'> = (context, request, call) => {
  const candidate = new SchemaCandidate(context, call, request);
  return (
    denial(call, 'READ', request.subject) ??
    context.store.readCached(call, (state) => {
      const versions = findVersions(state, request.subject, request.includeDeleted ? 'include' : 'exclude');
      if (!versions.ok) return versions;
      const matches = candidate.matches(state, undefined);
      if (!matches.ok) return matches;
      const found = findVersionsWith(state, request.subject, { ...matches.value, metadata: request.schema.metadata });
      const best = found.find(({ deleted }) => !deleted) ?? (request.includeDeleted ? found[0] : undefined);
      return best === undefined ? registryFailure('SCHEMA_NOT_FOUND', 'Schema not found') : registrySuccess(best);
    })
  );
};

export const checkCompatibility: Handler<'checkCompatibility'> = (context, request, call) => {
  const { subject, version } = request;
  const candidate = new SchemaCandidate(context, call, request);
  return (
    denial(call, 'READ', subject) ??
    context.store.read(call, (state) => {
      let versions = filterVersions(state.subjects.get(subject) ?? [], 'exclude');
      if (version === 'latest') versions = versions.slice(-1);
      else if (version !== undefined) {
        const found = findVersion(state, { subject, version, includeDeleted: false });
        if (!found.ok) return found;
        versions = [found.value];
      }
      const { level } = settingsOf(state, subject, context.defaultLevel);
      const verdict = candidate.verdict(state, level, versions);
      return verdict.ok ? registrySuccess({ level, ...verdict.value }) : verdict;
    })
  );
};

export const getSettings: Handler<'getSettings'> = ({ store, defaultLevel }, { subject }, call) => {
  // Serializers read the level of the subjects that they write.
  const mayDescribe = subject !== null && call.access.may('DESCRIBE', 'SUBJECT', subject);
  return (
    (mayDescribe ? undefined : denial(call, 'DESCRIBE_CONFIGS', subject)) ??
    store.read(call, (state) => registrySuccess(settingsOf(state, subject, defaultLevel)))
  );
};

/** An id or GUID that the caller may not read gets the same response, after the same steps, as one that does not exist. */
async function readSchema(
  { store }: RegistryContext,
  { id, cached }: { id: SchemaIdOrGuid; cached: boolean },
  call: RegistryCall,
): Promise<RegistryResult<StoredSchema>> {
  const { access, principal } = call;
  const named = (state: SchemaState) => (typeof id === 'string' ? state.withGuid(id) : [state.schemas.get(id)]);
  const readable = (state: SchemaState | undefined) =>
    state &&
    named(state).find((schema) => schema?.versions.some(({ subject }) => access.may('READ', 'SUBJECT', subject)));
  const hit = cached ? readable(store.log.view?.state) : undefined;
  if (hit !== undefined) return registrySuccess(hit);
  return store.read(call, (state) => {
    const schema = readable(state);
    if (schema !== undefined) return registrySuccess(schema);
    const denied = named(state)[0]?.versions[0];
    // For the audit log only.
    if (denied !== undefined) access.denial('READ', 'SUBJECT', denied.subject);
    const hint = access.restriction === undefined ? '' : `, or ${principal} has READ on none of its subjects`;
    return registryFailure('SCHEMA_NOT_FOUND', `Schema ${id} not found${hint}`);
  });
}

function describable(versions: readonly SubjectVersion[], { access }: RegistryCall): SubjectVersion[] {
  return versions
    .filter(({ subject }) => access.may('DESCRIBE', 'SUBJECT', subject))
    .sort((left, right) =>
      left.subject === right.subject ? left.version - right.version : left.subject < right.subject ? -1 : 1,
    );
}

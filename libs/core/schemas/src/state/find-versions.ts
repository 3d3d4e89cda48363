import { registryFailure, registrySuccess, type RegistryResult } from '../registry-error';
import { metadataKey, type MetadataKey, type SchemaMetadata } from './schema-metadata';
import type { SchemaState, StoredSchema, SubjectVersion } from './schema-state';

/** A version number, or the highest version. */
export type VersionSelector = number | 'latest';

/** Which versions a list contains: the live ones, also the soft-deleted ones, or only those. */
export type DeletedFilter = 'exclude' | 'include' | 'only';

/** Returns a new list of the versions that pass the filter. */
export function filterVersions(versions: readonly SubjectVersion[], filter: DeletedFilter): SubjectVersion[] {
  return versions.filter(({ deleted }) => filter === 'include' || deleted === (filter === 'only'));
}

function subjectNotFound(subject: string) {
  return registryFailure('SUBJECT_NOT_FOUND', `Subject '${subject}' not found.`);
}

/** Returns the versions of a subject in ascending order. Fails with SUBJECT_NOT_FOUND if none passes the filter. */
export function findVersions(
  state: SchemaState,
  subject: string,
  filter: DeletedFilter,
): RegistryResult<readonly SubjectVersion[]> {
  const versions = filterVersions(state.subjects.get(subject) ?? [], filter);
  return versions.length === 0 ? subjectNotFound(subject) : registrySuccess(versions);
}

/** Returns one version of a subject. Fails with SUBJECT_NOT_FOUND or VERSION_NOT_FOUND. */
export function findVersion(
  state: SchemaState,
  { subject, version, includeDeleted }: { subject: string; version: VersionSelector; includeDeleted: boolean },
): RegistryResult<SubjectVersion> {
  const isVisible = ({ deleted }: SubjectVersion): boolean => includeDeleted || !deleted;
  const latest = state.subjects.get(subject)?.findLast(isVisible);
  if (latest === undefined) return subjectNotFound(subject);
  const found = version === 'latest' ? latest : state.version(subject, version);
  return found !== undefined && isVisible(found)
    ? registrySuccess(found)
    : registryFailure('VERSION_NOT_FOUND', `Version ${version} not found.`);
}

/**
 * Returns the versions of a subject, including soft-deleted ones, that have one of the schemas and the metadata of a
 * request, the best match first. A request without metadata also finds the metadata that a new version would inherit.
 */
export function findVersionsWith(
  state: SchemaState,
  subject: string,
  { equalSchemas, metadata }: { equalSchemas: readonly StoredSchema[]; metadata: SchemaMetadata | undefined },
): SubjectVersion[] {
  const versions = state.subjects.get(subject) ?? [];
  const ranks = new Map(equalSchemas.map((schema, rank) => [schema, rank]));
  const equal = versions
    .filter(({ schema }) => ranks.has(schema))
    .reverse()
    .sort((left, right) => (ranks.get(left.schema) ?? 0) - (ranks.get(right.schema) ?? 0));
  const having = (wanted: MetadataKey) =>
    equal.filter(
      ({ version, schema: { metadataKey: stored } }) =>
        stored.text === wanted.text &&
        (wanted.version === undefined || wanted.version === (stored.version ?? String(version))),
    );
  const latest = versions.findLast(({ deleted }) => !deleted)?.schema;
  const inherited =
    metadata === undefined && latest?.metadata !== undefined
      ? having({ ...latest.metadataKey, version: undefined })
      : [];
  return [...having(metadataKey(metadata)), ...inherited];
}

/** Returns the versions, including soft-deleted ones, whose schemas reference one of the given versions of a subject. */
export function findReferrers(state: SchemaState, subject: string, versions: readonly number[]): SubjectVersion[] {
  const referenced = new Set(versions);
  return [...state.referrersOf(subject)]
    .filter(({ references }) => references.some((each) => each.subject === subject && referenced.has(each.version)))
    .flatMap((schema) => schema.versions);
}

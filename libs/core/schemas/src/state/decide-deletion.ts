import { reservedIdRecord, type RegistryRecord } from '../records/registry-record';
import { registryFailure, registrySuccess, type RegistryResult } from '../registry-error';
import type { Decision } from './decision';
import { filterVersions, findReferrers, findVersion, findVersions, type VersionSelector } from './find-versions';
import { versionRecord, type SchemaState, type SubjectVersion } from './schema-state';
import { readOnlyError } from './subject-settings';

/** A request to delete a subject or one of its versions. */
export interface Deletion {
  readonly subject: string;
  /** Undefined for all versions. */
  readonly version: VersionSelector | undefined;
  /** Whether to remove versions that are already soft-deleted. */
  readonly permanent: boolean;
}

interface CallerDeletion extends Deletion {
  /** Whether an error may name the schemas of a subject to the caller. */
  readonly isVisible: (subject: string) => boolean;
}

/** The outcome of one batch of a deletion. */
export interface DeletedVersions {
  /** All versions that the request covers, in ascending order. */
  readonly versions: readonly SubjectVersion[];
  /** False if the tombstones do not fit into one batch, so that the caller must decide the request again. */
  readonly isComplete: boolean;
}

/** Decides a soft or permanent deletion, with the rules and errors of Confluent's registry. */
export function decideDeletion(
  state: SchemaState,
  deletion: CallerDeletion,
): RegistryResult<Decision<DeletedVersions>> {
  const { subject, version, permanent } = deletion;
  const selected = version === undefined ? selectAll(state, deletion) : selectOne(state, { ...deletion, version });
  if (!selected.ok) return selected;
  const versions = selected.value;
  const error = readOnlyError(state, subject) ?? referenceError(state, deletion, versions);
  if (error !== undefined) return error;
  if (!permanent)
    return registrySuccess({ records: softDelete(state, deletion, versions), result: { versions, isComplete: true } });
  // A few hundred kilobytes of records. The newest versions go first, because they may reference older ones.
  const batch = versions.slice(-Math.ceil(50_000 / (subject.length + 50)));
  const isComplete = batch.length === versions.length;
  return registrySuccess({ records: tombstones(state, batch), result: { versions, isComplete } });
}

function selectAll(state: SchemaState, { subject, permanent }: Deletion): RegistryResult<readonly SubjectVersion[]> {
  const all = findVersions(state, subject, 'include');
  if (!all.ok) return all;
  const live = filterVersions(all.value, 'exclude');
  if (permanent) {
    const message = `Subject '${subject}' was not deleted first before being permanently deleted`;
    return live.length === 0 ? all : registryFailure('SUBJECT_NOT_SOFT_DELETED', message);
  }
  const message = `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`;
  return live.length > 0 ? registrySuccess(live) : registryFailure('SUBJECT_SOFT_DELETED', message);
}

function selectOne(
  state: SchemaState,
  { subject, version, permanent }: Deletion & { version: VersionSelector },
): RegistryResult<readonly SubjectVersion[]> {
  const found = findVersion(state, { subject, version, includeDeleted: permanent || version !== 'latest' });
  if (!found.ok) return found;
  if (found.value.deleted === permanent) return registrySuccess([found.value]);
  const what = `Subject '${subject}' Version ${found.value.version}`;
  return permanent
    ? registryFailure('VERSION_NOT_SOFT_DELETED', `${what} was not deleted first before being permanently deleted`)
    : registryFailure('VERSION_SOFT_DELETED', `${what} was soft deleted. Set permanent=true to delete permanently`);
}

/** A soft-deleted schema still decodes records, so it prevents the permanent deletion of what it references. */
function referenceError(state: SchemaState, deletion: CallerDeletion, versions: readonly SubjectVersion[]) {
  const { subject, permanent, isVisible } = deletion;
  const selected = new Set(versions);
  const numbers = versions.map(({ version }) => version);
  const referrers = findReferrers(state, subject, numbers).filter(
    (referrer) => !selected.has(referrer) && (permanent || !referrer.deleted),
  );
  if (referrers.length === 0) return undefined;
  const ids = referrers.filter((referrer) => isVisible(referrer.subject)).map(({ schema }) => schema.id);
  const first = [...new Set(ids)]
    .sort((left, right) => left - right)
    .slice(0, 10)
    .join(', ');
  const advice =
    first === ''
      ? 'They are in subjects that you may not describe.'
      : `First delete the schemas with the ids ${first}.`;
  return registryFailure(
    'REFERENCE_EXISTS',
    `One or more references exist to the schema of subject '${subject}'. ${advice}`,
  );
}

function softDelete(state: SchemaState, { subject, version }: Deletion, versions: readonly SubjectVersion[]) {
  const all = state.subjects.get(subject) ?? [];
  // Compaction retains only the last DELETE_SUBJECT of a subject, so it must also cover what the earlier ones deleted.
  const records: RegistryRecord[] =
    version === undefined
      ? [{ keytype: 'DELETE_SUBJECT', subject, upToVersion: all.at(-1)?.version ?? 0 }]
      : versions.map((each) => versionRecord({ ...each, deleted: true }));
  if (filterVersions(all, 'exclude').length > versions.length) return records;
  if (state.modes.has(subject)) records.push({ keytype: 'MODE', subject, value: null });
  if (state.configs.has(subject)) records.push({ keytype: 'CONFIG', subject, value: null });
  return records;
}

function tombstones(state: SchemaState, versions: readonly SubjectVersion[]): RegistryRecord[] {
  const removed = new Set(versions);
  const schemas = [...new Set(versions.map(({ schema }) => schema))];
  return [
    ...schemas
      .filter((schema) => schema.versions.every((each) => removed.has(each)))
      .map((schema) => reservedIdRecord({ id: schema.id, fingerprint: state.deepFingerprint(schema) })),
    ...versions.map(({ subject, version }) => ({ keytype: 'SCHEMA', subject, version, value: null }) as const),
  ];
}

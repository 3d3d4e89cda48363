import { ID_MAX, type ExtraFields, type SchemaContent } from '../records/registry-record';
import { registryFailure, registrySuccess, type RegistryResult } from '../registry-error';
import type { Decision } from './decision';
import { findVersionsWith } from './find-versions';
import { schemaGuid, withGuid } from './schema-guid';
import { metadataKey, metadataOfVersion, type SchemaMetadata } from './schema-metadata';
import type { SchemaState, StoredSchema } from './schema-state';
import { subjectNameError } from './subject-name';
import { modeOf, readOnlyError } from './subject-settings';

/** A valid schema to add to a subject. */
export interface Registration {
  readonly subject: string;
  /** The schema in the form to store. Its references exist. */
  readonly content: SchemaContent;
  /** The stored schemas that equal `content` apart from their layout, the best match first. */
  readonly equalSchemas: readonly StoredSchema[];
  /** Undefined to inherit the metadata of the latest version, except in IMPORT mode. */
  readonly metadata: SchemaMetadata | undefined;
  /** In IMPORT mode, the GUID to keep, or the text from which the other registry has derived it. */
  readonly origin: { readonly guid: string | undefined; readonly text: string };
  /** The id to keep, in IMPORT mode. */
  readonly id: number | undefined;
  /** The version to create. Outside IMPORT mode it must be the next one. */
  readonly version: number | undefined;
}

/** The version that has a registered schema. */
export interface RegisteredVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
  /** The schema as it is stored. */
  readonly content: SchemaContent;
  /** False if the subject had the schema already. */
  readonly isNew: boolean;
  /** What the strict compatibility check has found about a new version. */
  readonly warnings?: readonly string[];
}

/** New ids are above all imported ones, so an import of the highest possible id would end all registrations. */
const IMPORTED_ID_MAX = 2_000_000_000;

const notPermitted = (message: string) => registryFailure('OPERATION_NOT_PERMITTED', message);

/**
 * Decides the id and the version of a schema. A schema that is stored with the same metadata keeps its id, in any subject.
 * The caller must check the compatibility of a new version, unless the subject is in IMPORT mode.
 */
export function decideRegistration(
  state: SchemaState,
  registration: Registration,
): RegistryResult<Decision<RegisteredVersion>> {
  const { subject, equalSchemas } = registration;
  const versions = state.subjects.get(subject) ?? [];
  const candidates = equalSchemas.filter(({ id }) => id === (registration.id ?? id));
  const ownVersions = findVersionsWith(state, subject, { equalSchemas: candidates, metadata: registration.metadata });
  const existing = ownVersions.find(
    ({ version, deleted }) => !deleted && version === (registration.version ?? version),
  );
  if (existing !== undefined) {
    const { version, schema: content } = existing;
    const { id, guid } = content;
    return registrySuccess({ records: [], result: { subject, version, id, guid, content, isNew: false } });
  }
  const nextVersion = (versions.at(-1)?.version ?? 0) + 1;
  const version = registration.version ?? nextVersion;
  const isImport = modeOf(state, subject) === 'IMPORT';
  const inherited = versions.findLast(({ deleted }) => !deleted)?.schema.metadata;
  const metadata = isImport ? registration.metadata : metadataOfVersion(registration.metadata ?? inherited, version);
  const key = metadataKey(metadata);
  const hasMetadata = ({ metadataKey: stored }: StoredSchema) =>
    stored.text === key.text && stored.version === key.version;
  // In Confluent's registry, the metadata and the rules are part of what an id stands for.
  const known =
    ownVersions.map(({ schema }) => schema).find(hasMetadata) ??
    candidates.find((each) => hasMetadata(each) && (isImport || !hasAny(each.versions[0]?.extra, ['ruleSet'])));
  const id = registration.id ?? known?.id ?? state.highestId + 1;
  const error =
    (versions.length === 0 ? subjectNameError(subject) : undefined) ??
    readOnlyError(state, subject) ??
    deletedReferenceError(state, registration.content) ??
    (isImport ? importError(state, registration, known) : readWriteError(state, registration, nextVersion));
  if (error !== undefined) return error;
  if (Math.max(id, version) > ID_MAX)
    return notPermitted(`The next ${id > ID_MAX ? 'id' : 'version'} would exceed ${ID_MAX}.`);
  const { type, text, references } = known ?? registration.content;
  const content = { type, text, references };
  const extra =
    known === undefined ? extraOfNewId(state, { ...registration, id, metadata }, isImport) : known.versions[0]?.extra;
  const guid = known?.guid ?? schemaGuid(content, extra);
  const value = { id, ...content, deleted: false, extra };
  return registrySuccess({
    records: [{ keytype: 'SCHEMA', subject, version, value }],
    result: { subject, version, id, guid, content, isNew: true },
  });
}

function extraOfNewId(state: SchemaState, { id, content, metadata, origin }: Registration, isImport: boolean) {
  const extra = metadata && { metadata };
  const guidOf = (text: string) => schemaGuid({ ...content, text }, extra);
  // Milena may store an imported schema in another layout, which must not change the GUID in existing records.
  if (isImport) return withGuid(content, extra, origin.guid ?? guidOf(origin.text));
  // The hash omits the type and the boundaries between its parts, so different schemas can have the same one.
  const isTaken = state.withGuid(guidOf(content.text)).length > 0;
  return isTaken ? withGuid(content, extra, guidOf(`id ${id}`)) : extra;
}

function hasAny(extra: ExtraFields | undefined, names: readonly string[]): boolean {
  return names.some((name) => (extra?.[name] ?? null) !== null);
}

function deletedReferenceError(state: SchemaState, { references }: SchemaContent) {
  const deleted = references.find(({ subject, version }) => state.version(subject, version)?.deleted !== false);
  if (deleted === undefined) return undefined;
  const { name, subject, version } = deleted;
  const message = `Invalid schema: reference '${name}' names version ${version} of subject '${subject}', which is deleted.`;
  return registryFailure('INVALID_SCHEMA', message);
}

function readWriteError(state: SchemaState, { subject, id, version }: Registration, nextVersion: number) {
  if (id !== undefined) return notPermitted(`Subject ${subject} is not in import mode`);
  if (version !== undefined && version !== nextVersion)
    return registryFailure('INVALID_SCHEMA', `Version is not one more than previous version: expected ${nextVersion}.`);
  // Confluent's registry would give the new version these rules, which may encrypt fields.
  const latest = state.subjects.get(subject)?.findLast(({ deleted }) => !deleted);
  const sources = [latest, state.configs.get(subject), state.configs.get(null)];
  if (!sources.some((each) => hasAny(each?.extra, ['ruleSet', 'defaultRuleSet', 'overrideRuleSet']))) return undefined;
  return notPermitted(
    `The latest version or the config of subject '${subject}' has a rule set, which a new version would lose: ` +
      'Milena does not support data contract rules.',
  );
}

function importError(state: SchemaState, registration: Registration, known: StoredSchema | undefined) {
  const { subject, content, id, version } = registration;
  if (id === undefined)
    return notPermitted(`Subject ${subject} is in import mode, which needs a schema id of 1 or more`);
  if (id > Math.max(IMPORTED_ID_MAX, state.highestId))
    return notPermitted(`An imported id must be at most ${IMPORTED_ID_MAX}, so that ids remain for new schemas.`);
  if (known === undefined && state.schemas.has(id))
    return notPermitted(`Overwrite new schema with id ${id} is not permitted.`);
  const deleted = known === undefined ? state.deletedFingerprint(id) : undefined;
  if (deleted !== undefined && deleted !== state.deepFingerprint(content))
    return notPermitted(`Id ${id} belonged to another schema, which was deleted permanently. An id is never reused.`);
  const held = version === undefined ? undefined : state.version(subject, version);
  if (held === undefined || held.schema.id === id) return undefined;
  return notPermitted(`Version ${version} of subject '${subject}' already has the schema with id ${held.schema.id}.`);
}

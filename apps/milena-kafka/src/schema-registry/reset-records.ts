import { versionRecord, withGuid, type RegistryRecord, type SchemaRecord, type SchemaState } from '@milena/schemas';

/**
 * The subject that retains the schemas of earlier tests, each with its id as the version. Serializers cache ids and
 * GUIDs for longer than a test, so each must continue to resolve.
 */
export const RETAINED_SUBJECT = '__milena-kafka-retained';

/** Returns the records of the versions that `subjects` have now. */
export function versionRecordsOf(state: SchemaState, subjects: readonly string[]): SchemaRecord[] {
  return subjects.flatMap((subject) => state.subjects.get(subject) ?? []).map(versionRecord);
}

/** Returns the records that delete all settings, and leave only the versions `initial` and RETAINED_SUBJECT. */
export function resetRecords(state: SchemaState, initial: readonly SchemaRecord[]): RegistryRecord[] {
  const subjects = [...state.subjects.keys()].filter((subject) => subject !== RETAINED_SUBJECT);
  const initialIds = new Set(initial.map(({ value }) => value?.id));
  const retained = [...state.schemas.values()]
    .filter(({ id }) => state.version(RETAINED_SUBJECT, id) === undefined)
    .map(({ id, guid, type, text, references, versions }): SchemaRecord => {
      // The next test may register another schema as the version that a reference names.
      const pinned = references.map(({ name, subject, version }) => ({
        name,
        subject: RETAINED_SUBJECT,
        version: state.version(subject, version)?.schema.id ?? 0,
      }));
      const value = { id, type, text, references: initialIds.has(id) ? references : pinned };
      return {
        keytype: 'SCHEMA',
        subject: RETAINED_SUBJECT,
        version: id,
        value: { ...value, deleted: false, extra: withGuid(value, versions[0]?.extra, guid) },
      };
    });
  return [
    ...[...state.configs.keys()].map((subject) => ({ keytype: 'CONFIG', subject, value: null }) as const),
    ...[...state.modes.keys()].map((subject) => ({ keytype: 'MODE', subject, value: null }) as const),
    // The tombstones come first, because the references of an id can change only while no version has it.
    ...versionRecordsOf(state, subjects).map((record) => ({ ...record, value: null })),
    ...retained,
    ...initial,
  ];
}

import { SCHEMA_IMPORTS_MAX, type SchemaImport, type SchemaReference } from '@milena/model';
import { registryFailure, registrySuccess, type RegistryResult } from '../registry-error';
import { findVersion } from './find-versions';
import type { SchemaState } from './schema-state';

/** The most characters in all schemas that one schema references, which are copied to the parser's thread. */
const IMPORTED_CHARACTERS_MAX = 16 * 1024 * 1024;

/** A reference in a request. */
export interface ReferenceInput extends Omit<SchemaReference, 'version'> {
  readonly version: number | 'latest';
}

/** Returns the error for a referenced subject that the caller must not read; undefined if it may. */
export type ReferenceGuard = (subject: string) => RegistryResult<never> | undefined;

const missing = ({ name, subject, version }: ReferenceInput) =>
  registryFailure(
    'INVALID_SCHEMA',
    `Invalid schema: reference '${name}' names version ${version} of subject '${subject}', which does not exist.`,
  );

/** Replaces `latest` in the references of a request by the number of the latest live version. */
export function pinReferences(
  state: SchemaState,
  references: readonly ReferenceInput[],
  guard: ReferenceGuard,
): RegistryResult<readonly SchemaReference[]> {
  if (references.length > SCHEMA_IMPORTS_MAX) return tooMany();
  const pinned: SchemaReference[] = [];
  for (const reference of references) {
    const { name, subject, version } = reference;
    const denial = guard(subject);
    if (denial !== undefined) return denial;
    const found = findVersion(state, { subject, version, includeDeleted: version !== 'latest' });
    if (!found.ok) return missing(reference);
    pinned.push({ name, subject, version: found.value.version });
  }
  return registrySuccess(pinned);
}

/**
 * Returns the direct and indirect references, each after those that it references itself. Soft-deleted versions count.
 * If several references have one name, the first one wins, as in Confluent's registry; this also ends a cycle.
 */
export function resolveImports(
  state: SchemaState,
  references: readonly SchemaReference[],
  guard: ReferenceGuard,
): RegistryResult<readonly SchemaImport[]> {
  const imports: SchemaImport[] = [];
  const names = new Set<string>();
  let characters = 0;
  const visit = (list: readonly SchemaReference[]): RegistryResult<never> | undefined => {
    for (const reference of list) {
      const { name, subject, version } = reference;
      if (names.has(name)) continue;
      names.add(name);
      const denial = guard(subject);
      if (denial !== undefined) return denial;
      const schema = state.version(subject, version)?.schema;
      if (schema === undefined) return missing(reference);
      characters += schema.text.length;
      if (names.size > SCHEMA_IMPORTS_MAX || characters > IMPORTED_CHARACTERS_MAX) return tooMany();
      const failed = visit(schema.references);
      if (failed !== undefined) return failed;
      imports.push({ name, text: schema.text });
    }
    return undefined;
  };
  return visit(references) ?? registrySuccess(imports);
}

function tooMany() {
  const limits = `${SCHEMA_IMPORTS_MAX} schemas or ${IMPORTED_CHARACTERS_MAX} characters`;
  return registryFailure('INVALID_SCHEMA', `Invalid schema: it references more than ${limits}.`);
}

import type { SchemaReference, SchemaType } from '@milena/model';

/** The compatibility levels of Confluent's registry. */
export const COMPATIBILITY_LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;

/** The rule that a new version of a subject must satisfy. With BACKWARD, the new schema must read old data. */
export type CompatibilityLevel = (typeof COMPATIBILITY_LEVELS)[number];

/** The modes of Confluent's registry. */
export const REGISTRY_MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const;

/** The changes that a subject accepts. As the global mode, READONLY_OVERRIDE also overrides the modes of subjects. */
export type RegistryMode = (typeof REGISTRY_MODES)[number];

/** The highest schema id and version. Records carry the id as a signed 32-bit integer. */
export const ID_MAX = 2 ** 31 - 1;

/** The other fields of a record's value, such as `metadata` and `ruleSet`. A rewritten record keeps them as they are. */
export type ExtraFields = Readonly<Record<string, unknown>>;

/** What a schema id stands for. */
export interface SchemaContent {
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly SchemaReference[];
}

/** The value of a SCHEMA record. */
export interface SchemaValue extends SchemaContent {
  readonly id: number;
  /** Whether the version is soft-deleted. */
  readonly deleted: boolean;
  readonly extra: ExtraFields | undefined;
}

/** The config of a subject, or the global one. An undefined field is not set. */
export interface SubjectConfig {
  readonly level: CompatibilityLevel | undefined;
  /** Whether schemas are normalized although the request does not have `normalize=true`. */
  readonly normalize: boolean | undefined;
  readonly extra: ExtraFields | undefined;
}

/** One version of a subject. A null value deletes it permanently. */
export interface SchemaRecord {
  readonly keytype: 'SCHEMA';
  readonly subject: string;
  readonly version: number;
  readonly value: SchemaValue | null;
}

/** A record of the schemas topic. A null subject means the whole registry, and a null value is a tombstone. */
export type RegistryRecord =
  | SchemaRecord
  | { readonly keytype: 'CONFIG'; readonly subject: string | null; readonly value: SubjectConfig | null }
  | { readonly keytype: 'MODE'; readonly subject: string | null; readonly value: RegistryMode | null }
  /** Soft-deletes the versions up to and including `upToVersion`. */
  | { readonly keytype: 'DELETE_SUBJECT'; readonly subject: string; readonly upToVersion: number }
  /** Removes the soft-deleted versions. Confluent's registry writes it before an import; Milena only reads it. */
  | { readonly keytype: 'CLEAR_SUBJECT'; readonly subject: string | null }
  /**
   * Reserves the id of a permanently deleted schema, which compaction would otherwise erase. It is Milena's own record,
   * and has the key type that other registries ignore.
   */
  | { readonly keytype: 'NOOP'; readonly subject: string; readonly id: number; readonly fingerprint: number };

/** The subject in the key of a reserved id is this prefix and the id. */
export const RESERVED_ID_PREFIX = 'milena-deleted-id-';

export function reservedIdRecord({ id, fingerprint }: { id: number; fingerprint: number }): RegistryRecord {
  return { keytype: 'NOOP', subject: `${RESERVED_ID_PREFIX}${id}`, id, fingerprint };
}

/** Whether a subject has the form `:.context:name`. Each of Confluent's contexts has schema ids of its own. */
export function isInContext(subject: string): boolean {
  return subject.startsWith(':.');
}

import { addToSet, countLeading, isSameList, unreachable, type KeyedBytes, type SchemaReference } from '@milena/model';
import { decodeRecord, type SkippedRecord } from '../records/decode-record';
import { encodeKey } from '../records/encode-record';
import { KeySpellings } from '../records/key-spellings';
import {
  reservedIdRecord,
  type ExtraFields,
  type RegistryMode,
  type RegistryRecord,
  type SchemaContent,
  type SchemaRecord,
  type SchemaValue,
  type SubjectConfig,
} from '../records/registry-record';
import { exactFingerprint, fingerprint } from './fingerprint';
import { schemaGuid } from './schema-guid';
import { metadataKey, parseMetadata, type MetadataKey, type SchemaMetadata } from './schema-metadata';

/** A schema with its id. Its content never changes. */
export interface StoredSchema extends SchemaContent {
  readonly id: number;
  readonly guid: string;
  readonly metadata: SchemaMetadata | undefined;
  readonly metadataKey: MetadataKey;
  /** The `fingerprint` of the text. */
  readonly fingerprint: number;
  /** The versions that have this schema, including soft-deleted ones. */
  readonly versions: readonly SubjectVersion[];
}

/** One version of a subject. */
export interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
  readonly schema: StoredSchema;
  /** Whether the version is soft-deleted. */
  readonly deleted: boolean;
  readonly extra: ExtraFields | undefined;
}

interface MutableSchema extends StoredSchema {
  versions: MutableVersion[];
}

interface MutableVersion extends SubjectVersion {
  readonly schema: MutableSchema;
  deleted: boolean;
  extra: ExtraFields | undefined;
}

/** A key whose last record in the topic is not what the state has, so that compaction could change the state. */
interface StaleKey {
  readonly subject: string;
  readonly version: number;
  /** If set, the record is harmless until a version with this id is rewritten, and is retained until then. */
  readonly conflictsWithId: number | undefined;
}

/** The most repairs of each kind that are added to one batch, so that it stays below the topic's size limit. */
const REPAIRS_MAX = 100;

/** Whether two schemas have the same references, in the same order. */
export function hasSameReferences(left: SchemaContent, right: SchemaContent): boolean {
  const parts = ({ name, subject, version }: SchemaReference) => [name, subject, version];
  return isSameList(left.references.flatMap(parts), right.references.flatMap(parts));
}

/** Returns the record that stores a version. */
export function versionRecord({ subject, version, schema, deleted, extra }: SubjectVersion): SchemaRecord {
  const { id, type, text, references } = schema;
  return { keytype: 'SCHEMA', subject, version, value: { id, type, text, references, deleted, extra } };
}

/** Returns the index of the first version that is at least `version`. */
function positionOf(versions: readonly SubjectVersion[], version: number): number {
  return countLeading(versions, (each) => each.version < version);
}

function addTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Removes an item from the list under `key`, and the key with its last item. */
function removeFrom<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key) ?? [];
  list.splice(list.lastIndexOf(item), 1);
  if (list.length === 0) lists.delete(key);
}

/**
 * The content of a schemas topic. `apply` changes it in place, including the objects and lists that it has returned.
 * It never parses a schema.
 */
export class SchemaState {
  readonly #subjects = new Map<string, MutableVersion[]>();
  readonly #schemas = new Map<number, MutableSchema>();
  readonly #byFingerprint = new Map<number, StoredSchema[]>();
  readonly #byGuid = new Map<string, StoredSchema[]>();
  /** By subject, the schemas that reference one of its versions. */
  readonly #referrers = new Map<string, Set<StoredSchema>>();
  readonly #configs = new Map<string | null, SubjectConfig>();
  readonly #modes = new Map<string | null, RegistryMode>();
  /** The fingerprints of permanently deleted schemas by id, as the topic records them. */
  readonly #reservedIds = new Map<number, number>();
  /** The fingerprints of schemas that another registry deleted permanently, which leaves no record of their ids. */
  readonly #unreservedIds = new Map<number, number>();
  readonly #staleKeys = new Map<string, StaleKey>();
  readonly #spellings = new KeySpellings();
  #highestId = 0;

  /** The versions of each subject in ascending order, including soft-deleted ones. No list is empty. */
  get subjects(): ReadonlyMap<string, readonly SubjectVersion[]> {
    return this.#subjects;
  }

  /** The schemas by id. */
  get schemas(): ReadonlyMap<number, StoredSchema> {
    return this.#schemas;
  }

  /** The configs by subject. The global config has the key null. */
  get configs(): ReadonlyMap<string | null, SubjectConfig> {
    return this.#configs;
  }

  /** The modes by subject. The global mode has the key null. */
  get modes(): ReadonlyMap<string | null, RegistryMode> {
    return this.#modes;
  }

  /** The highest id that was ever issued or imported; 0 if there is none. */
  get highestId(): number {
    return this.#highestId;
  }

  /** Returns a version, also if it is soft-deleted. */
  version(subject: string, version: number): SubjectVersion | undefined {
    return this.#version(subject, version);
  }

  /** Returns the schemas whose text may differ from `text` only in its layout. */
  similarTo(text: string): readonly StoredSchema[] {
    return this.#byFingerprint.get(fingerprint(text)) ?? [];
  }

  /** Returns the schemas with a GUID, the lowest id first. Another registry may have given one schema several ids. */
  withGuid(guid: string): readonly StoredSchema[] {
    return this.#byGuid.get(guid)?.toSorted((left, right) => left.id - right.id) ?? [];
  }

  /** Returns the schemas that reference a version of the subject. */
  referrersOf(subject: string): Iterable<StoredSchema> {
    return this.#referrers.get(subject) ?? [];
  }

  /**
   * Returns a hash of all that an id stands for. Order counts, because records name a Protobuf message by its position.
   * A reference counts with its id, because a version that was deleted permanently can be given to another schema.
   */
  deepFingerprint({ type, text, references }: SchemaContent): number {
    const ids = references.map(({ name, subject, version }) => [name, this.#version(subject, version)?.schema.id]);
    return exactFingerprint(JSON.stringify([type, text, ids]));
  }

  /** Returns the `deepFingerprint` of the schema that had this id when it was deleted permanently. */
  deletedFingerprint(id: number): number | undefined {
    return this.#unreservedIds.get(id) ?? this.#reservedIds.get(id);
  }

  /** Applies the next record of the topic. Returns why the record was skipped, if it was. Never throws. */
  apply(key: Buffer | null, value: Buffer | null): SkippedRecord | undefined {
    if (key === null) return { reason: 'malformed', detail: 'the record has no key' };
    const record = decodeRecord(key, value);
    if (record === undefined) return undefined;
    if ('reason' in record) {
      this.#highestId = Math.max(this.#highestId, record.id ?? 0);
      return record;
    }
    this.#spellings.note(record, key);
    if (record.keytype === 'SCHEMA') return this.#applySchema(record);
    this.#applyOther(record);
    return undefined;
  }

  /**
   * Encodes the records of a decision as one batch. The batch begins with the repairs that keep compaction from changing
   * the state, which only the records of another registry make necessary.
   */
  encode(records: readonly RegistryRecord[]): KeyedBytes[] {
    const rewrittenIds = new Set(
      records.map((each) => each.keytype === 'SCHEMA' && this.#version(each.subject, each.version)?.schema.id),
    );
    const stale = [...this.#staleKeys.values()];
    const restored = [
      ...stale.filter(({ conflictsWithId: id }) => id !== undefined && rewrittenIds.has(id)),
      ...stale.filter(({ conflictsWithId: id }) => id === undefined).slice(0, REPAIRS_MAX),
    ].map(({ subject, version }): RegistryRecord => {
      const held = this.#version(subject, version);
      return held === undefined ? { keytype: 'SCHEMA', subject, version, value: null } : versionRecord(held);
    });
    const reserved = [...this.#unreservedIds]
      .sort(([left], [right]) => right - left)
      .slice(0, REPAIRS_MAX)
      .map(([id, fingerprint]) => reservedIdRecord({ id, fingerprint }));
    return [...reserved, ...restored, ...records].flatMap((record) => this.#spellings.encode(record));
  }

  #version(subject: string, version: number): MutableVersion | undefined {
    const versions = this.#subjects.get(subject) ?? [];
    const found = versions[positionOf(versions, version)];
    return found?.version === version ? found : undefined;
  }

  #applyOther(record: Exclude<RegistryRecord, SchemaRecord>): void {
    switch (record.keytype) {
      case 'CONFIG':
        if (record.value === null) this.#configs.delete(record.subject);
        else this.#configs.set(record.subject, record.value);
        return;
      case 'MODE':
        if (record.value === null) this.#modes.delete(record.subject);
        else this.#modes.set(record.subject, record.value);
        return;
      case 'DELETE_SUBJECT':
        for (const each of this.#subjects.get(record.subject) ?? [])
          each.deleted ||= each.version <= record.upToVersion;
        return;
      case 'CLEAR_SUBJECT': {
        const lists = record.subject ? [this.#subjects.get(record.subject) ?? []] : [...this.#subjects.values()];
        for (const each of lists.flat().filter(({ deleted }) => deleted)) {
          this.#remove(each);
          this.#markStale(each, undefined);
        }
        return;
      }
      case 'NOOP':
        this.#highestId = Math.max(this.#highestId, record.id);
        this.#reservedIds.set(record.id, record.fingerprint);
        this.#unreservedIds.delete(record.id);
        return;
      default:
        unreachable(record);
    }
  }

  #applySchema(record: SchemaRecord): SkippedRecord | undefined {
    const { subject, version, value } = record;
    const held = this.#version(subject, version);
    const schema = value === null ? undefined : this.#schemas.get(value.id);
    if (this.#staleKeys.size > 0) this.#staleKeys.delete(encodeKey(record));
    if (value !== null && held?.schema.id === value.id) {
      held.deleted = value.deleted;
      held.extra = value.extra;
    }
    // The first schema keeps an id, as in Confluent's registry: records may already have been written with it.
    if (value !== null && schema !== undefined && !isSameContent(schema, value)) {
      this.#markStale(record, held === undefined ? value.id : undefined);
      return { reason: 'conflict', detail: 'the id belongs to another schema', id: value.id };
    }
    if (held !== undefined && held.schema !== schema) this.#remove(held);
    if (value !== null && (held === undefined || held.schema !== schema)) {
      const { deleted, extra } = value;
      this.#add({ subject, version, schema: schema ?? this.#addSchema(value), deleted, extra });
    }
    return undefined;
  }

  #markStale({ subject, version }: SubjectVersion | SchemaRecord, conflictsWithId: number | undefined): void {
    const key = encodeKey({ keytype: 'SCHEMA', subject, version, value: null });
    this.#staleKeys.set(key, { subject, version, conflictsWithId });
  }

  #addSchema(value: SchemaValue): MutableSchema {
    const { id, type, text, references, extra } = value;
    const metadata = parseMetadata(extra?.['metadata']);
    const schema = {
      id,
      guid: schemaGuid(value, extra),
      type,
      text,
      references,
      metadata,
      metadataKey: metadataKey(metadata),
      fingerprint: fingerprint(text),
      versions: [],
    };
    this.#schemas.set(id, schema);
    this.#highestId = Math.max(this.#highestId, id);
    this.#reservedIds.delete(id);
    this.#unreservedIds.delete(id);
    addTo(this.#byFingerprint, schema.fingerprint, schema);
    addTo(this.#byGuid, schema.guid, schema);
    for (const { subject } of references) addToSet(this.#referrers, subject, [schema]);
    return schema;
  }

  #add(added: MutableVersion): void {
    const { subject, version, schema } = added;
    // Most lists have one element. A literal allocates one slot, while `push` on an empty list allocates 17.
    const versions = this.#subjects.get(subject);
    if (versions === undefined) this.#subjects.set(subject, [added]);
    else versions.splice(positionOf(versions, version), 0, added);
    if (schema.versions.length === 0) schema.versions = [added];
    else schema.versions.push(added);
  }

  #remove(removed: MutableVersion): void {
    const { schema } = removed;
    removeFrom(this.#subjects, removed.subject, removed);
    schema.versions.splice(schema.versions.lastIndexOf(removed), 1);
    if (schema.versions.length > 0) return;
    this.#schemas.delete(schema.id);
    removeFrom(this.#byFingerprint, schema.fingerprint, schema);
    removeFrom(this.#byGuid, schema.guid, schema);
    for (const { subject } of schema.references) {
      const referrers = this.#referrers.get(subject);
      referrers?.delete(schema);
      if (referrers?.size === 0) this.#referrers.delete(subject);
    }
    if (!this.#reservedIds.has(schema.id)) this.#unreservedIds.set(schema.id, this.deepFingerprint(schema));
  }
}

function isSameContent(schema: StoredSchema, value: SchemaValue): boolean {
  return (
    schema.type === value.type &&
    hasSameReferences(schema, value) &&
    (schema.text === value.text || schema.fingerprint === fingerprint(value.text))
  );
}

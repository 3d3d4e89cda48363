import { isJsonObject } from '../records/json-values';

/** The property in which Confluent's registry keeps the number of the version, if the metadata has it at all. */
const VERSION_PROPERTY = 'confluent:version';

/** The metadata of a schema, with sorted keys and lists, and without empty fields. It is part of what an id stands for. */
export interface SchemaMetadata {
  /** The tags by the path of a field. */
  readonly tags?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly properties?: Readonly<Record<string, string>> | undefined;
  /** Names of properties. */
  readonly sensitive?: readonly string[] | undefined;
}

/** Metadata in the form in which it is compared. Empty metadata equals none. */
export interface MetadataKey {
  /** Everything but the property `confluent:version`, as text. */
  readonly text: string;
  /** The property `confluent:version`. */
  readonly version: string | undefined;
}

const NO_METADATA: MetadataKey = { text: '[{},{},[]]', version: undefined };

/** Validates and sorts the field `metadata` of a request or a record. Returns undefined if it is absent or malformed. */
export function parseMetadata(fields: unknown): SchemaMetadata | undefined {
  if (!isJsonObject(fields)) return undefined;
  const tags = sortedMap(fields['tags'] ?? {}, sortedSet);
  const properties = sortedMap(fields['properties'] ?? {}, scalarText);
  const sensitive = sortedSet(fields['sensitive'] ?? []);
  if (tags === undefined || properties === undefined || sensitive === undefined) return undefined;
  const unlessEmpty = <T extends object>(value: T) => (Object.keys(value).length === 0 ? undefined : value);
  return { tags: unlessEmpty(tags), properties: unlessEmpty(properties), sensitive: unlessEmpty(sensitive) };
}

export function metadataKey(metadata: SchemaMetadata | undefined): MetadataKey {
  if (metadata === undefined) return NO_METADATA;
  const { [VERSION_PROPERTY]: version, ...properties } = metadata.properties ?? {};
  return { text: JSON.stringify([metadata.tags ?? {}, properties, metadata.sensitive ?? []]), version };
}

/** Returns the metadata of a new version: the property `confluent:version`, if it is present, gets the version's number. */
export function metadataOfVersion(metadata: SchemaMetadata | undefined, version: number): SchemaMetadata | undefined {
  if (metadata?.properties?.[VERSION_PROPERTY] === undefined) return metadata;
  return { ...metadata, properties: { ...metadata.properties, [VERSION_PROPERTY]: String(version) } };
}

/** Confluent's registry reads a number or a boolean as its text. */
function scalarText(value: unknown): string | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  return typeof value === 'string' ? value : undefined;
}

function sortedSet(list: unknown): string[] | undefined {
  return Array.isArray(list) && list.every((each) => typeof each === 'string') ? [...new Set(list)].sort() : undefined;
}

function sortedMap<T>(fields: unknown, parse: (value: unknown) => T | undefined): Record<string, T> | undefined {
  if (!isJsonObject(fields)) return undefined;
  const entries: [string, T][] = [];
  for (const name of Object.keys(fields).sort()) {
    const value = parse(fields[name]);
    if (value === undefined) return undefined;
    entries.push([name, value]);
  }
  return Object.fromEntries(entries);
}

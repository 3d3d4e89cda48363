import { extname } from 'node:path';
import { CommandFailure, idIn, keyValues, type GatewayOptions } from '@milena/cli-runtime';
import type { SchemaType as TypeName } from '@milena/model';
import { SchemaType } from '@milena/proto/admin/schema';
import { readText } from '../read-text';

/** The options of a command that reads a schema from a file. */
export interface SchemaFileOptions extends GatewayOptions {
  readonly type?: TypeName;
  /** Each is `name=subject` or `name=subject@version`. */
  readonly reference: readonly string[];
}

/** A reference in a request. Without a version, the registry selects the latest. */
export interface Reference {
  readonly name: string;
  readonly subject: string;
  readonly version?: number;
}

const TYPE_BY_EXTENSION = new Map<string, TypeName>([
  ['.avsc', 'AVRO'],
  ['.json', 'JSON'],
  ['.proto', 'PROTOBUF'],
]);

/** Reads a schema for a request. Throws a CommandFailure if the file is unreadable or its format is unknown. */
export async function readSchema(file: string, options: SchemaFileOptions) {
  const type = options.type ?? TYPE_BY_EXTENSION.get(extname(file).toLowerCase());
  if (type === undefined) throw new CommandFailure(2, `cannot derive the schema's format from '${file}'; pass --type`);
  return { type: SchemaType[type], text: await readText(file), references: parseReferences(options.reference) };
}

function parseReferences(texts: readonly string[]): Reference[] {
  return keyValues(texts, '--reference').map(({ name, value }) => {
    const [, subject = value, version] = /^(.+)@(\d{1,9})$/s.exec(value) ?? [];
    return { name, subject: `subjects/${idIn('subjects', subject)}`, ...(version && { version: Number(version) }) };
  });
}

/**
 * Whether a schema's text has the name of a reference in quotes: an import, a `$ref` with or without a fragment, or an
 * Avro type with or without its namespace.
 */
export function mentions(text: string, { name }: Reference, type: SchemaType): boolean {
  const shortNames = type === SchemaType.AVRO ? [`"${name.slice(name.lastIndexOf('.') + 1)}"`] : [];
  return [`"${name}"`, `'${name}'`, `"${name}#`, ...shortNames].some((quoted) => text.includes(quoted));
}

import { createHash } from 'node:crypto';
import { LruCache, type ResolvedSchema, type Result } from '@milena/model';
import type { SchemaFormat } from '../schema-format';
import { sizeOf } from './worker-protocol';

const SCHEMAS_MAX = 500;
const TEXT_BYTES_MAX = 4 * 1024 * 1024;

/** A cache of the most recently used schemas, in the form that their format parsed them into. */
export class ParsedSchemas {
  readonly #entries = new LruCache<string, { readonly parsed: Result<unknown>; readonly bytes: number }>(SCHEMAS_MAX, {
    of: ({ bytes }) => bytes,
    max: () => TEXT_BYTES_MAX,
  });

  parse(format: SchemaFormat<unknown>, schema: ResolvedSchema): Result<unknown> {
    const texts = [schema.type, schema.text, schema.imports.map(({ name, text }) => [name, text])];
    const key = createHash('sha256').update(JSON.stringify(texts)).digest('base64');
    const entry = this.#entries.get(key) ?? { parsed: format.parse(schema), bytes: sizeOf(schema) };
    this.#entries.set(key, entry);
    return entry.parsed;
  }
}

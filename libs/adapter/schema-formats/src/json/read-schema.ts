import {
  ANYTHING,
  inPlaceSubschemas,
  NOTHING,
  type JsonSchema,
  type JsonValue,
  type WrittenJsonSchema,
} from '@milena/schemas';
import type { MetaSchemas } from './drafts';
import { readKeywords, type Subschemas } from './read-keywords';
import type { Place } from './schema-document';
import type { SchemaReferences } from './schema-references';

/** Builds the graph of the subschemas that the root of `references` uses. Throws `InvalidJson`. */
export function readSchema(references: SchemaReferences, metaSchemas: MetaSchemas): WrittenJsonSchema {
  const schemas = new Map<JsonValue, JsonSchema>([
    [true, ANYTHING],
    [false, NOTHING],
  ]);
  const places = new Map<JsonSchema, Place>();
  const at = (place: Place): JsonSchema => {
    const known = schemas.get(place.value);
    if (known) return known;
    const schema = {};
    schemas.set(place.value, schema);
    places.set(schema, place);
    return schema;
  };
  // A reference can lead below an unknown keyword, which the check of the whole document has skipped.
  const checked = (place: Place): JsonSchema => {
    const { value, document, pointer } = place;
    const found = schemas.has(value) ? undefined : metaSchemas.violation(value, document.draft);
    if (found) throw document.invalid(pointer + found.pointer, found.problem);
    return at(place);
  };
  const subschemas: Subschemas = {
    at,
    referencedAt(place, kind) {
      if (typeof place.value !== 'string') throw place.document.invalid(place.pointer, 'must be string');
      return checked(kind === 'static' ? references.resolve(place) : references.resolveDynamic(place));
    },
  };

  const root = checked(references.root);
  // The loop also visits the places that it adds, so a long chain of references needs no recursion.
  for (const [schema, place] of places) Object.assign(schema, readKeywords(place, subschemas));
  rejectEndlessReferences(places);
  const written = Array.from(places, ([schema, { value, document }]) => {
    const keywords = value instanceof Map ? value : new Map<string, JsonValue>();
    return [schema, { keywords, isModern: document.draft >= 2019 }] as const;
  });
  return { schema: root, written: new Map(written) };
}

/** Validation would never end with a schema that applies itself to the same value. */
function rejectEndlessReferences(places: ReadonlyMap<JsonSchema, Place>): void {
  const states = new Map<JsonSchema, 'open' | 'done'>();
  const visit = (schema: JsonSchema): void => {
    const place = places.get(schema);
    const state = states.get(schema);
    if (!place || state === 'done') return;
    if (state === 'open')
      throw place.document.invalid(place.pointer, 'refers to itself without a property or an item in between');
    states.set(schema, 'open');
    inPlaceSubschemas(schema).forEach(visit);
    states.set(schema, 'done');
  };
  for (const schema of places.keys()) visit(schema);
}

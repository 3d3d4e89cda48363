import type { Incompatibility } from '@milena/model';
import { JsonNumber } from './json-number';
import { ANYTHING, isAnything, NOTHING, type JsonSchema } from './json-schema';
import { jsonPointer, jsonText } from './json-value';
import { JSON_LIMITS } from './limits';
import { below, reason, type Reasons } from './rule';
import type { Shape, Shapes } from './written-shapes';

interface Pair<T> {
  readonly writer: T;
  readonly reader: T;
}

/** The comparison of subschemas that the rules build on. */
interface Subschemas {
  readonly shapes: Shapes;
  reasons(writer: JsonSchema, reader: JsonSchema): readonly Incompatibility[];
}

/** The properties of an object, or the positions of a tuple. */
interface Members {
  readonly declared: ReadonlyMap<string, JsonSchema>;
  readonly patterns?: JsonSchema['patternProperties'];
  readonly additional: JsonSchema | undefined;
  readonly unevaluated: JsonSchema | undefined;
}

const both = <T, U>({ writer, reader }: Pair<T>, map: (side: T) => U): Pair<U> => ({
  writer: map(writer),
  reader: map(reader),
});

/** Confluent's rules for two shapes of the same kind that are not combinations. */
export function* keywordReasons(shapes: Pair<Shape>, subschemas: Subschemas): Reasons {
  const { kind } = shapes.reader;
  const { writer, reader } = both(shapes, ({ schema }) => schema);
  yield* limitReasons(shapes);
  if (kind === 'enum' || kind === 'const') yield* valueReasons(shapes);
  if (kind === 'string' && reader.pattern && reader.pattern.source !== writer.pattern?.source)
    yield reason(
      writer.pattern ? 'PATTERN_CHANGED' : 'PATTERN_ADDED',
      '/pattern',
      "The reader's pattern is not the writer's.",
    );
  if (kind === 'number' && reader.multipleOf && writer.multipleOf?.isMultipleOf(reader.multipleOf) !== true) {
    const change = writer.multipleOf && (reader.multipleOf.isMultipleOf(writer.multipleOf) ? 'EXPANDED' : 'CHANGED');
    yield reason(
      `MULTIPLE_OF_${change ?? 'ADDED'}`,
      '/multipleOf',
      `The reader requires a multiple of ${reader.multipleOf.text}.`,
    );
  }
  if (shapes.reader.isInteger === true && shapes.writer.isInteger !== true)
    yield reason('TYPE_NARROWED', '', 'The reader requires an integer, but the writer allows any number.');
  if (kind === 'not' && subschemas.reasons(reader.not ?? NOTHING, writer.not ?? NOTHING).length > 0)
    yield reason('NOT_TYPE_EXTENDED', '/not', "The reader's not excludes more than the writer's.");
  if (kind === 'object') yield* objectReasons(shapes, subschemas);
  if (kind === 'array') yield* arrayReasons(shapes, subschemas);
}

function* limitReasons(shapes: Pair<Shape>): Reasons {
  for (const { keyword, side } of JSON_LIMITS.filter(({ of }) => of === shapes.reader.kind))
    yield* boundReasons(
      keyword,
      side,
      both(shapes, ({ keywords }) => keywords.get(keyword)),
    );
}

function* boundReasons(keyword: string, side: 'lower' | 'upper', { writer, reader }: Pair<unknown>): Reasons {
  if (!(reader instanceof JsonNumber)) return;
  const name = keyword.replace(/[A-Z]/g, '_$&').toUpperCase();
  const text = `The reader has ${keyword} ${reader.text}, but the writer has`;
  if (!(writer instanceof JsonNumber)) yield reason(`${name}_ADDED`, `/${keyword}`, `${text} none.`);
  else if (reader.compare(writer) === (side === 'lower' ? 1 : -1))
    yield reason(`${name}_${side === 'lower' ? 'INCREASED' : 'DECREASED'}`, `/${keyword}`, `${text} ${writer.text}.`);
}

function* valueReasons(shapes: Pair<Shape>): Reasons {
  const { kind } = shapes.reader;
  const { writer, reader } = both(shapes, ({ keywords }) => {
    const value = keywords.get(kind) ?? null;
    const values = kind === 'enum' && Array.isArray(value) ? value : [value];
    return new Map(values.map((each) => [jsonText(each, 'comparable'), each]));
  });
  const [lost] = [...writer].filter(([key]) => !reader.has(key));
  if (lost === undefined) return;
  const change = [...reader.keys()].every((key) => writer.has(key)) ? 'NARROWED' : 'CHANGED';
  yield reason(
    `ENUM_ARRAY_${change}`,
    `/${kind}`,
    `The reader lacks the writer's value ${jsonText(lost[1], 'verbatim')}.`,
  );
}

function* objectReasons(shapes: Pair<Shape>, subschemas: Subschemas): Reasons {
  const { writer, reader } = both(shapes, ({ schema }) => schema);
  const members = both({ writer, reader }, (schema) => ({
    declared: schema.properties ?? new Map<string, JsonSchema>(),
    patterns: schema.patternProperties,
    additional: schema.additionalProperties,
    unevaluated: schema.unevaluatedProperties,
  }));
  const wasRequired = new Set(writer.required);
  for (const name of reader.required ?? []) {
    const property = reader.properties?.get(name);
    const { keywords, isModern } = subschemas.shapes.of(property ?? ANYTHING);
    if (property === undefined || (keywords.has('default') && !(isModern && keywords.get('default') === null)))
      continue;
    const description = `The reader requires property '${name}', which the writer may omit, and has no default.`;
    if (writer.properties?.has(name) === true) {
      if (!wasRequired.has(name)) yield reason('REQUIRED_ATTRIBUTE_ADDED', jsonPointer('required', name), description);
    } else if (!isOpen(members.writer, subschemas))
      yield reason('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL', jsonPointer('properties', name), description);
  }
  yield* memberReasons('PROPERTY', members, subschemas);
  for (const [name, required] of reader.dependentRequired ?? []) {
    const former = writer.dependentRequired?.get(name) ?? [];
    if (required.every((each) => former.includes(each))) continue;
    const change = former.every((each) => required.includes(each)) ? 'EXTENDED' : 'CHANGED';
    const description = `With property '${name}', the reader requires more properties than the writer.`;
    yield reason(
      `DEPENDENCY_ARRAY_${former.length === 0 ? 'ADDED' : change}`,
      jsonPointer('dependencies', name),
      description,
    );
  }
  for (const [name, schema] of reader.dependentSchemas ?? []) {
    const former = writer.dependentSchemas?.get(name);
    const path = jsonPointer('dependencies', name);
    if (former !== undefined) yield* below(path, subschemas.reasons(former, schema));
    else
      yield reason(
        'DEPENDENCY_SCHEMA_ADDED',
        path,
        `Only the reader has a schema for objects with property '${name}'.`,
      );
  }
}

function* arrayReasons(shapes: Pair<Shape>, subschemas: Subschemas): Reasons {
  const items = both(shapes, ({ schema: { items, prefixItems, unevaluatedItems }, isModern }) => {
    const isAdditional = prefixItems !== undefined || (isModern && (items === ANYTHING || items === NOTHING));
    return {
      all: isAdditional ? undefined : items,
      declared: new Map(prefixItems?.map((schema, index) => [String(index), schema])),
      additional: isAdditional ? items : undefined,
      unevaluated: unevaluatedItems,
    };
  });
  if (items.reader.all && items.writer.all)
    yield* below('/items', subschemas.reasons(items.writer.all, items.reader.all));
  else if (items.reader.all) yield reason('SCHEMA_ADDED', '/items', 'Only the reader has a schema for the items.');
  yield* memberReasons('ITEM', items, subschemas);
  if (shapes.reader.schema.uniqueItems && !shapes.writer.schema.uniqueItems)
    yield reason('UNIQUE_ITEMS_ADDED', '/uniqueItems', 'Only the reader requires unique items.');
  const counts = (bound: 'min' | 'max') =>
    both(shapes, ({ schema: { contains }, isModern }) =>
      isModern && contains && contains[bound] < Infinity ? new JsonNumber(String(contains[bound])) : undefined,
    );
  yield* boundReasons('minContains', 'lower', counts('min'));
  yield* boundReasons('maxContains', 'upper', counts('max'));
}

function isOpen({ patterns, additional = ANYTHING, unevaluated = ANYTHING }: Members, { shapes }: Subschemas): boolean {
  return patterns === undefined && additional === ANYTHING && isEmpty(shapes.of(unevaluated));
}

const isEmpty = ({ kind }: Shape): boolean => kind === 'true' || kind === '{}';

/** Returns the schema that a partially open content model has for a member that it does not declare. */
function undeclaredSchema({ patterns, additional = ANYTHING, unevaluated = ANYTHING }: Members, name: string) {
  const matching = [...(patterns?.values() ?? [])].find(({ pattern }) => pattern.isFoundIn(name));
  if (matching !== undefined) return matching.schema;
  if (additional !== ANYTHING) return additional === NOTHING ? undefined : additional;
  return isAnything(unevaluated) || unevaluated === NOTHING ? undefined : unevaluated;
}

function* memberReasons(kind: 'PROPERTY' | 'ITEM', { writer, reader }: Pair<Members>, subschemas: Subschemas): Reasons {
  for (const name of new Set([...reader.declared.keys(), ...writer.declared.keys()])) {
    const path = jsonPointer(kind === 'ITEM' ? 'items' : 'properties', name);
    const label = kind === 'ITEM' ? `item ${name}` : `property '${name}'`;
    const declared = both({ writer, reader }, (side) => side.declared.get(name));
    const before = declared.writer ?? undeclaredSchema(writer, name);
    const after = declared.reader ?? undeclaredSchema(reader, name);
    const reasons = before && after ? subschemas.reasons(before, after) : [];
    if (declared.writer && declared.reader) yield* below(path, reasons);
    else if (reasons.length > 0) {
      const description = `The reader does not accept all that the writer allows for ${label}.`;
      yield reason(
        `${kind}_${declared.reader ? 'ADDED' : 'REMOVED'}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`,
        path,
        description,
      );
    } else if (declared.reader && isOpen(writer, subschemas) && !isEmpty(subschemas.shapes.of(declared.reader))) {
      const description = `The reader restricts ${label}, for which the writer's open content model allows any value.`;
      yield reason(`${kind}_ADDED_TO_OPEN_CONTENT_MODEL`, path, description);
    } else if (after === undefined && before !== NOTHING && !isOpen(reader, subschemas)) {
      const description = `The writer has ${label}, which the reader's closed content model does not allow.`;
      yield reason(`${kind}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, path, description);
    }
  }
  for (const keyword of ['additional', 'unevaluated'] as const) {
    const members = kind === 'ITEM' ? 'Items' : 'Properties';
    const { writer: before = ANYTHING, reader: after = ANYTHING } = both({ writer, reader }, (side) => side[keyword]);
    const isNew = keyword === 'additional' ? before === ANYTHING : writer.unevaluated === undefined;
    const isLifted = keyword === 'additional' ? after === ANYTHING : reader.unevaluated === undefined;
    if (isLifted || before === NOTHING) continue;
    const path = `/${keyword}${members}`;
    const description = `The writer allows ${keyword} ${members.toLowerCase()} that the reader ${after === NOTHING ? 'forbids' : 'restricts'}.`;
    const name = `${keyword}_${members}`.toUpperCase();
    if (after === NOTHING || isNew)
      yield reason(`${name}_${after === NOTHING ? 'REMOVED' : 'NARROWED'}`, path, description);
    else yield* below(path, subschemas.reasons(before, after));
  }
}

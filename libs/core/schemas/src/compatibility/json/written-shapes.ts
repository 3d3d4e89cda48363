import { ANYTHING, NOTHING, type JsonSchema } from './json-schema';
import { jsonText, type JsonValue } from './json-value';

/** A subschema as it is written. */
export interface WrittenSchema {
  readonly keywords: ReadonlyMap<string, JsonValue>;
  /** Whether its draft is 2019-09 or later. */
  readonly isModern: boolean;
}

/** A schema, with the text of each of its subschemas that is an object. */
export interface WrittenJsonSchema {
  readonly schema: JsonSchema;
  readonly written: ReadonlyMap<JsonSchema, WrittenSchema>;
}

/** The keywords that combine subschemas. */
const COMBINATIONS = ['allOf', 'anyOf', 'oneOf'] as const;

/** The keywords that constrain values of one type. */
const KEYWORDS_OF_TYPE = {
  array: ['items', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  object: [
    ...['properties', 'required', 'minProperties', 'maxProperties', 'dependencies'],
    ...['patternProperties', 'additionalProperties', 'propertyNames'],
  ],
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'],
  string: ['minLength', 'maxLength', 'pattern', 'format'],
};
const MODERN_KEYWORDS_OF_TYPE = {
  array: ['items', 'prefixItems', 'unevaluatedItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  object: [...KEYWORDS_OF_TYPE.object, 'dependentRequired', 'dependentSchemas', 'unevaluatedProperties'],
  number: KEYWORDS_OF_TYPE.number,
  string: ['minLength', 'maxLength', 'pattern'],
};
const NOT_WRITTEN: WrittenSchema = { keywords: new Map(), isModern: false };

/** One group of a subschema's keywords. Confluent's rules compare only shapes of the same kind. */
export interface Shape extends WrittenSchema {
  /** A JSON type except `integer`, or a keyword such as `enum` and `oneOf`; `true`, `false` or `{}` without keywords. */
  readonly kind: string;
  readonly schema: JsonSchema;
  readonly isInteger?: boolean;
  /** The branches of a combination. */
  readonly parts?: readonly Shape[];
  /** Whether this is the `allOf` that a subschema with several groups of keywords implies. */
  readonly isImplied?: boolean;
}

/** Splits subschemas into shapes, each once. */
export class Shapes {
  readonly #shapes = new Map<JsonSchema, Shape>();

  constructor(private readonly schemas: readonly WrittenJsonSchema[]) {}

  of(schema: JsonSchema): Shape {
    const shape = this.#shapes.get(schema) ?? this.#split(schema);
    this.#shapes.set(schema, shape);
    return shape;
  }

  #split(schema: JsonSchema): Shape {
    const written = this.schemas.map((each) => each.written.get(schema)).find(Boolean) ?? NOT_WRITTEN;
    const { keywords, isModern } = written;
    const shape = (kind: string, more: Partial<Shape> = {}): Shape => ({ ...written, schema, kind, ...more });
    if (schema === ANYTHING || schema === NOTHING) return shape(String(schema === ANYTHING));
    if (schema.refs !== undefined && !isModern) return shape('$ref');
    const type = keywords.get('type') ?? [];
    const typed = [type]
      .flat()
      .map((name) => (name === 'integer' ? shape('number', { isInteger: true }) : shape(String(name))));
    const untyped = Object.entries(isModern ? MODERN_KEYWORDS_OF_TYPE : KEYWORDS_OF_TYPE).filter(
      ([kind, names]) => names.some((name) => keywords.has(name)) && !typed.some((each) => each.kind === kind),
    );
    const hasLoneBranch = !isModern && (keywords.has('then') || keywords.has('else'));
    const parts = [
      ...(schema.refs === undefined ? [] : [shape('$ref')]),
      ...['enum', 'const'].filter((name) => keywords.has(name) && schema.values).map((name) => shape(name)),
      ...COMBINATIONS.flatMap((name) =>
        schema[name] ? shape(name, { parts: this.#branches(schema[name], isModern) }) : [],
      ),
      ...(schema.not === undefined ? [] : [shape('not')]),
      ...(Array.isArray(type) && typed.length > 0 ? [shape('anyOf', { parts: typed })] : typed),
      ...untyped.map(([kind]) => shape(kind)),
      ...(schema.conditional !== undefined || hasLoneBranch ? [shape('if')] : []),
    ];
    return parts.length > 1 ? shape('allOf', { parts, isImplied: true }) : (parts[0] ?? shape('{}'));
  }

  /** Equal branches count once. In the modern drafts, Confluent takes each part of a branch for a branch. */
  #branches(schemas: readonly JsonSchema[], isModern: boolean): readonly Shape[] {
    const shapes = schemas.map((schema) => this.of(schema));
    const distinct = new Map(shapes.map((each) => [each.kind + jsonText(new Map(each.keywords), 'comparable'), each]));
    return [...distinct.values()].flatMap((each) => (isModern && each.isImplied === true ? (each.parts ?? []) : each));
  }
}

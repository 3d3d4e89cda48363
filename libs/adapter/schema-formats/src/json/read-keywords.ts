import {
  ANYTHING,
  JSON_LIMITS,
  JSON_TYPES,
  JsonNumber,
  jsonText,
  type JsonPattern,
  type JsonSchema,
  type JsonValue,
} from '@milena/schemas';
import type { Draft } from './drafts';
import { jsonPattern } from './json-pattern';
import type { Place } from './schema-document';

/** The first and the last draft of each keyword that not all drafts have. In other drafts it is an unknown keyword. */
const KEYWORD_DRAFTS = new Map<string, readonly [Draft, Draft]>([
  ['dependencies', [4, 7]],
  ['const', [6, 2020]],
  ['contains', [6, 2020]],
  ['propertyNames', [6, 2020]],
  ['if', [7, 2020]],
  ['minContains', [2019, 2020]],
  ['maxContains', [2019, 2020]],
  ['dependentRequired', [2019, 2020]],
  ['dependentSchemas', [2019, 2020]],
  ['unevaluatedItems', [2019, 2020]],
  ['unevaluatedProperties', [2019, 2020]],
  ['$recursiveRef', [2019, 2019]],
  ['$dynamicRef', [2020, 2020]],
  ['prefixItems', [2020, 2020]],
]);

/** Returns the `JsonSchema` of a subschema, which may be filled in later. */
export interface Subschemas {
  at(place: Place): JsonSchema;
  /** `place` holds the URI of a reference. */
  referencedAt(place: Place, kind: 'static' | 'dynamic'): JsonSchema;
}

/** Keywords that are absent are undefined. */
type Keywords = { [Keyword in keyof JsonSchema]: JsonSchema[Keyword] | undefined };

/** Translates the keywords of one schema object, which has passed its meta-schema. Throws `InvalidJson`. */
export function readKeywords(place: Place, subschemas: Subschemas): JsonSchema {
  const reader = new KeywordReader(place, subschemas);
  const keywords = reader.read();
  return Object.fromEntries(Object.entries(keywords).filter(([, value]) => value !== undefined));
}

const nonEmpty = <Key, Value>(entries: (readonly [Key, Value])[]): Map<Key, Value> | undefined =>
  entries.length === 0 ? undefined : new Map(entries);

class KeywordReader {
  readonly #place: Place;
  readonly #subschemas: Subschemas;

  constructor(place: Place, subschemas: Subschemas) {
    this.#place = place;
    this.#subschemas = subschemas;
  }

  read(): Keywords {
    const refs = ['$ref', '$recursiveRef', '$dynamicRef'].flatMap((keyword) => {
      const place = this.#at(keyword);
      return place ? this.#subschemas.referencedAt(place, keyword === '$ref' ? 'static' : 'dynamic') : [];
    });
    // Before 2019-09, `$ref` hides its siblings.
    if (refs.length > 0 && this.#place.document.draft < 2019) return { refs };
    const condition = this.#schema('if');
    return {
      ...this.#valueKeywords(),
      ...this.#limits(),
      ...this.#arrayKeywords(),
      ...this.#objectKeywords(),
      refs: refs.length > 0 ? refs : undefined,
      allOf: this.#schemas('allOf'),
      anyOf: this.#schemas('anyOf'),
      oneOf: this.#schemas('oneOf'),
      not: this.#schema('not'),
      conditional: condition && {
        if: condition,
        then: this.#schema('then') ?? ANYTHING,
        else: this.#schema('else') ?? ANYTHING,
      },
    };
  }

  #valueKeywords(): Keywords {
    const type = this.#at('type');
    const names = [type?.value].flat();
    const pattern = this.#at('pattern');
    const listed = this.#at('enum')?.value;
    const constant = this.#at('const');
    const keyOf = (value: JsonValue): string => jsonText(value, 'comparable');
    const candidates = Array.isArray(listed) ? listed : constant && [constant.value];
    const values = candidates?.filter((value) => !constant || keyOf(value) === keyOf(constant.value));
    const isNumber = (each: string): boolean => names.includes('number') && (each === 'integer' || each === 'fraction');
    return {
      types: type && JSON_TYPES.filter((each) => names.includes(each) || isNumber(each)),
      values: values && new Map(values.map((value) => [keyOf(value), value])),
      multipleOf: this.#number('multipleOf'),
      pattern: pattern && this.#pattern(String(pattern.value), pattern),
    };
  }

  #limits(): Keywords {
    const limits = Object.fromEntries(JSON_LIMITS.map(({ keyword }) => [keyword, this.#number(keyword)]));
    // In draft 4, these keywords are flags that modify `minimum` and `maximum`.
    if (this.#at('exclusiveMinimum')?.value === true) limits['exclusiveMinimum'] = limits['minimum'];
    if (this.#at('exclusiveMaximum')?.value === true) limits['exclusiveMaximum'] = limits['maximum'];
    return limits;
  }

  #arrayKeywords(): Keywords {
    const isTuple = Array.isArray(this.#at('items')?.value);
    const contains = this.#schema('contains');
    return {
      prefixItems: this.#schemas(isTuple ? 'items' : 'prefixItems'),
      items: this.#schema(isTuple ? 'additionalItems' : 'items'),
      unevaluatedItems: this.#schema('unevaluatedItems'),
      uniqueItems: this.#at('uniqueItems')?.value === true || undefined,
      contains: contains && {
        schema: contains,
        min: Number(this.#number('minContains')?.text ?? 1),
        max: Number(this.#number('maxContains')?.text ?? Infinity),
      },
    };
  }

  #objectKeywords(): Keywords {
    const { document } = this.#place;
    const members = (keyword: string): [string, Place][] => document.children(this.#at(keyword));
    const schemaOf = ([name, place]: [string, Place]) => [name, this.#subschemas.at(place)] as const;
    const namesAt = (place: Place): string[] => document.children(place).map(([, name]) => String(name.value));
    const isList = ([, place]: [string, Place]): boolean => Array.isArray(place.value);
    const dependencies = ['dependencies', 'dependentRequired', 'dependentSchemas'].flatMap(members);
    const required = this.#at('required');
    return {
      properties: nonEmpty(members('properties').map(schemaOf)),
      patternProperties: nonEmpty(
        members('patternProperties').map(([source, place]) => [
          source,
          { pattern: this.#pattern(source, place), schema: this.#subschemas.at(place) },
        ]),
      ),
      additionalProperties: this.#schema('additionalProperties'),
      unevaluatedProperties: this.#schema('unevaluatedProperties'),
      propertyNames: this.#schema('propertyNames'),
      required: required && namesAt(required).sort(),
      dependentRequired: nonEmpty(dependencies.filter(isList).map(([name, place]) => [name, namesAt(place)])),
      dependentSchemas: nonEmpty(dependencies.filter((each) => !isList(each)).map(schemaOf)),
    };
  }

  #at(keyword: string): Place | undefined {
    const { document } = this.#place;
    const [first, last] = KEYWORD_DRAFTS.get(keyword) ?? [4, 2020];
    return document.draft >= first && document.draft <= last ? document.child(this.#place, keyword) : undefined;
  }

  #number(keyword: string): JsonNumber | undefined {
    const value = this.#at(keyword)?.value;
    return value instanceof JsonNumber ? value : undefined;
  }

  #schema(keyword: string): JsonSchema | undefined {
    const place = this.#at(keyword);
    return place && this.#subschemas.at(place);
  }

  #schemas(keyword: string): JsonSchema[] | undefined {
    const place = this.#at(keyword);
    return place?.document.children(place).map(([, member]) => this.#subschemas.at(member));
  }

  #pattern(source: string, place: Place): JsonPattern {
    const pattern = jsonPattern(source);
    if (typeof pattern === 'string') throw place.document.invalid(place.pointer, pattern);
    return pattern;
  }
}

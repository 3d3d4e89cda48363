import type { Result, SchemaImport } from '@milena/model';
import { jsonSchemaIncompatibilities } from '@milena/schemas';
import { createSchemaEngine } from '../engine/schema-engine';
import { jsonSchemaFormat as format } from './json-schema-format';

const OPTIONS = { framing: 'confluent', messageName: undefined } as const;
const DRAFT_4 = 'http://json-schema.org/draft-04/schema#';
const DRAFT_6 = 'http://json-schema.org/draft-06/schema#';
const DRAFT_2019 = 'https://json-schema.org/draft/2019-09/schema';
const DRAFT_2020 = 'https://json-schema.org/draft/2020-12/schema';

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const parse = (schema: unknown, imports: SchemaImport[] = []) =>
  format.parse({ type: 'JSON', text: textOf(schema), imports });
const messageOf = (result: Result<unknown>): string => (result.ok ? 'ok' : result.error.message);
function valueOf<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
const encode = (schema: unknown, text: string, imports: SchemaImport[] = []): string =>
  messageOf(format.encode(valueOf(parse(schema, imports)), text, OPTIONS));
const strictCheck = ({ reader, writer }: Parameters<typeof format.compare>[0]) =>
  jsonSchemaIncompatibilities({ reader: reader.schema, writer: writer.schema });
const reasons = (writer: unknown, reader: unknown): string[] =>
  strictCheck({ reader: valueOf(parse(reader)), writer: valueOf(parse(writer)) }).map(
    ({ kind, path }) => `${kind} ${path}`,
  );

describe('parse', () => {
  it('keeps exact numbers, unknown keywords and the order of keys, which only normalization sorts', () => {
    const text =
      '{ "x-b": 1.10, "maximum": 9223372036854775807,\n "properties": {"2": true, "1": {}, "__proto__": {}} }';
    expect(format.forms(valueOf(parse(text)))).toMatchObject({
      canonical: '{"x-b":1.10,"maximum":9223372036854775807,"properties":{"2":true,"1":{},"__proto__":{}}}',
      normalized: '{"maximum":9223372036854775807,"properties":{"1":{},"2":true,"__proto__":{}},"x-b":1.10}',
    });
  });

  it.each([
    ['{"type":\n "string",}', 'Invalid JSON in the schema at line 2, column 11: property name expected.'],
    ['', 'line 1, column 1: value expected'],
    ['{} // comment', 'line 1, column 4: invalid comment token'],
    ['"string"', '# must be object,boolean'],
    ['{"properties": {\n"a/b": {"type": "text"}}}', 'line 2, column 17: #/properties/a~1b/type must be one of array,'],
    ['{"properties": {"__proto__": 1}}', '#/properties/__proto__ must be object,boolean'],
    ['{"items": [{}, {"minimum": "1"}]}', 'line 1, column 28: #/items/1/minimum must be number'],
    [{ $schema: DRAFT_2020, items: [{}] }, '#/items must be object,boolean'],
    [{ $schema: DRAFT_6, exclusiveMinimum: true }, '#/exclusiveMinimum must be number'],
    [{ pattern: '(' }, '#/pattern has the invalid regular expression ('],
    [{ pattern: '(?=[)]\\)'.repeat(33) + ')'.repeat(33) }, 'regular expression with more than 32 levels of groups'],
    [{ pattern: '(?=a)'.repeat(1_001) }, 'regular expression with more than 1000 groups'],
    [{ pattern: '\\p{L}'.repeat(201) }, 'regular expression with more than 200 Unicode properties'],
    [{ patternProperties: { ['.'.repeat(20_001)]: {} } }, 'regular expression with more than 20000 characters'],
    [{ $ref: 'http://127.0.0.1/a.json' }, "#/$ref refers to 'http://127.0.0.1/a.json', which is neither in the schema"],
    [{ $ref: 'file:///etc/passwd' }, 'which is neither in the schema'],
    [{ $ref: '#/constructor' }, "refers to '#/constructor', which does not exist"],
    [{ $ref: '#/x/y', x: { y: { required: 1 } } }, '#/x/y/required must be array'],
    [{ anyOf: [{ not: { $ref: '#' } }] }, 'refers to itself without a property or an item in between'],
    ['{"maximum": 1e999999999}', 'column 13: a number has more than 1000 characters, or an exponent beyond 9999'],
    ['['.repeat(100_000), 'column 501: it is nested deeper than 500 levels'],
  ])('rejects invalid schema %# with its position', (schema, message) => {
    expect(parse(schema)).toMatchObject({
      error: { code: 'INVALID_REQUEST', message: expect.stringContaining(message) },
    });
  });

  it('names the reference that has the error', () => {
    expect(messageOf(parse({ $ref: 'a.json' }, [{ name: 'a.json', text: '{"type":1}' }]))).toContain(
      "in the reference 'a.json' at line 1, column 9",
    );
  });

  it('rejects a dynamic reference whose target depends on the path to it', () => {
    const list = { $id: 'list', $dynamicAnchor: 'node', items: { $dynamicRef: '#node' } };
    const $defs = { list, strict: { $id: 'strict', $dynamicAnchor: 'node', $ref: 'list' } };
    expect(messageOf(parse({ $schema: DRAFT_2020, $ref: 'strict', $defs }))).toContain('is not supported');
  });
});

describe('encode', () => {
  const integer = { type: 'integer' };
  const list = { $id: 'list', $dynamicAnchor: 'node', items: { $dynamicRef: '#node' } };

  it.each([
    [false, '1', 'The value is not allowed.'],
    [{ properties: { a: { items: integer } } }, '{"a":[1,"2"]}', 'The value at /a/1 must be of type integer.'],
    [{ required: ['toString'] }, '{}', 'The value at /toString is required.'],
    ['{"properties":{"__proto__":false}}', '{"__proto__":1}', 'The value at /__proto__ is not allowed.'],
    ['{"maximum":9223372036854775807}', '9223372036854775807', 'ok'],
    ['{"maximum":9223372036854775807}', '9223372036854775808', 'The value violates maximum 9223372036854775807.'],
    ['{"enum":[9007199254740993,9007199254740992,100]}', '1.0e2', 'ok'],
    [{ multipleOf: 0.01 }, '19.99', 'ok'],
    [{ maxLength: 1 }, '"😀"', 'ok'],
    [{ format: 'date' }, '"never"', 'ok'],
    [{ $schema: DRAFT_4, minimum: 1, exclusiveMinimum: true }, '1', 'The value violates exclusiveMinimum 1.'],
    [{ $ref: '#/definitions/a', minimum: 5, definitions: { a: integer } }, '1', 'ok'],
    [{ $schema: DRAFT_2019, $ref: '#/$defs/a', minimum: 5, $defs: { a: {} } }, '1', 'The value violates minimum 5.'],
    [{ items: { $ref: '#a' }, definitions: { a: { $id: '#a', const: 1 } } }, '[1]', 'ok'],
    [
      { items: { $ref: '#/definitions/a%20b' }, definitions: { 'a b': false } },
      '[1]',
      'The value at /0 is not allowed.',
    ],
    [
      { $schema: DRAFT_2020, $dynamicAnchor: 'node', $ref: 'list', maxItems: 1, $defs: { list } },
      '[[1,2]]',
      'The value at /0 violates maxItems 1.',
    ],
    [
      {
        $schema: DRAFT_2020,
        anyOf: [{ properties: { a: integer } }, { properties: { b: integer } }],
        unevaluatedProperties: false,
      },
      '{"a":1,"b":"2"}',
      'The value at /b is not allowed.',
    ],
    [{ $schema: DRAFT_2020, contains: integer, unevaluatedItems: false }, '[1,"2"]', 'The value at /1 is not allowed.'],
    [{ pattern: '^(a+)+$' }, `"${'a'.repeat(100)}!"`, 'The value must match the pattern ^(a+)+$.'],
    [{ pattern: '^(?!a)' }, '"a"', 'The value must match the pattern ^(?!a).'],
    [{ pattern: `${'(?=[(]\\('.repeat(32)}${')'.repeat(32)}|a` }, '"a"', 'ok'],
    [{ pattern: `${'('.repeat(40)}a${')'.repeat(40)}` }, '"a"', 'ok'],
    [{ pattern: '(?i)^a$' }, '"A"', 'ok'],
    [true, '{"a":}', 'Invalid JSON in the value at line 1, column 6: value expected.'],
  ])('validates %j against %s', (schema, text, message) => {
    expect(encode(schema, text)).toBe(message);
  });

  it.each([
    ['money.json', { $ref: 'money.json#/definitions/cents' }],
    ['money.json', { $id: 'https://example.com/order.json', allOf: [{ $ref: 'money.json#/definitions/cents' }] }],
    ['money.json', { $id: 'urn:order', allOf: [{ $ref: 'money.json#/definitions/cents' }] }],
    [
      'https://example.com/m.json',
      { $id: 'https://example.com/o.json', allOf: [{ $ref: 'm.json#/definitions/cents' }] },
    ],
    ['any name', { $ref: 'urn:money#/definitions/cents' }],
  ])('finds the reference %s from %j, and reads it in its own draft', (name, schema) => {
    const cents = { $ref: '#/definitions/positive' };
    const definitions = { cents, positive: { minimum: 0, exclusiveMinimum: true } };
    const text = textOf({ $schema: DRAFT_4, id: 'urn:money', definitions });
    expect(encode(schema, '0', [{ name, text }])).toBe('The value violates exclusiveMinimum 0.');
  });
});

describe('decode', () => {
  const decode = (bytes: Buffer) => format.decode(valueOf(parse({ type: 'string' })), bytes, OPTIONS);

  it('returns compact JSON with exact numbers, also of a value that violates the schema', () => {
    const payload = Buffer.from('{ "id": 18446744073709551615, "name": "\\u00e9 b" }');
    expect(valueOf(decode(payload))).toEqual({ json: '{"id":18446744073709551615,"name":"é b"}', typeName: '' });
  });

  it.each([Buffer.from('{"a"'), Buffer.from([0x22, 0xff, 0x22])])('rejects what is not JSON in UTF-8', (payload) => {
    expect(decode(payload)).toMatchObject({ error: { code: 'INVALID_RECORD' } });
  });
});

describe('the strict check', () => {
  const string = { type: 'string' };
  const integer = { type: 'integer' };
  const number = { type: 'number' };
  const open = (properties: object, more = {}) => ({ type: 'object', properties, ...more });
  const closed = (properties: object, more = {}) => open(properties, { additionalProperties: false, ...more });
  const partial = (properties: object) => open(properties, { additionalProperties: string });
  const tuple = (items: object[], additionalItems: unknown) => ({ type: 'array', items, additionalItems });
  const event = (kind: string, more = {}) => closed({ kind: { const: kind }, ...more }, { required: ['kind'] });
  const tree = (value: object) => closed({ value, children: { items: { $ref: '#' } } });
  const sealed = (properties: object) => ({
    $schema: DRAFT_2020,
    allOf: [{ properties }],
    unevaluatedProperties: false,
  });

  // The wider schema reads the narrower one. The other direction fails with the reason.
  it.each<[narrow: unknown, wide: unknown, reason: string]>([
    [false, string, 'TYPE_CHANGED #/'],
    [integer, number, 'TYPE_NARROWED #/'],
    [string, { type: ['string', 'null'] }, 'TYPE_NARROWED #/'],
    [string, { oneOf: [{ type: 'null' }, string] }, 'TYPE_CHANGED #/'],
    [{ enum: ['a'] }, { enum: ['b', 'a'] }, 'ENUM_ARRAY_NARROWED #/enum'],
    [{ const: 'a' }, { ...string, pattern: '^a' }, 'ENUM_ARRAY_NARROWED #/enum'],
    [{ maxLength: 1 }, { maxLength: 2 }, 'MAX_LENGTH_DECREASED #/maxLength'],
    [{ minItems: 1 }, { minItems: 0 }, 'MIN_ITEMS_INCREASED #/minItems'],
    [{ exclusiveMinimum: 1 }, { minimum: 1 }, 'EXCLUSIVE_MINIMUM_ADDED #/exclusiveMinimum'],
    ['{"maximum":9007199254740992}', '{"maximum":9007199254740993}', 'MAXIMUM_DECREASED #/maximum'],
    [{ multipleOf: 0.3 }, { multipleOf: 0.1 }, 'MULTIPLE_OF_EXPANDED #/multipleOf'],
    [{ pattern: 'a' }, true, 'PATTERN_ADDED #/pattern'],
    [{ uniqueItems: true }, {}, 'UNIQUE_ITEMS_ADDED #/uniqueItems'],
    [open({ a: string }), open({}), 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a'],
    [closed({}), closed({ a: string }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a'],
    [closed({}), closed({ ['__proto__']: {} }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/__proto__'],
    [partial({}), partial({ a: {} }), 'PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/properties/a'],
    [
      partial({ a: { const: 'x' } }),
      partial({}),
      'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL #/properties/a',
    ],
    [closed({}), open({}), 'ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties'],
    [partial({}), open({}), 'ADDITIONAL_PROPERTIES_NARROWED #/additionalProperties'],
    [open({ a: { default: 1 } }, { required: ['a'] }), open({ a: {} }), 'REQUIRED_ATTRIBUTE_ADDED #/required/a'],
    [{ dependencies: { a: ['b', 'c'] } }, { dependencies: { a: ['b'] } }, 'DEPENDENCY_ARRAY_EXTENDED #/dependencies/a'],
    [{ dependencies: { a: { required: ['b'] } } }, {}, 'DEPENDENCY_SCHEMA_ADDED #/dependencies/a'],
    [{ items: integer }, { items: number }, 'TYPE_NARROWED #/items'],
    [tuple([string, string], true), tuple([string], true), 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL #/items/1'],
    [tuple([string], false), tuple([string, string], false), 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL #/items/1'],
    [
      tuple([string], false),
      { $schema: DRAFT_2020, prefixItems: [string], type: 'array' },
      'ADDITIONAL_ITEMS_REMOVED #/additionalItems',
    ],
    [{ anyOf: [string, integer] }, { anyOf: [integer, { type: 'null' }, string] }, 'SUM_TYPE_NARROWED #/anyOf'],
    [{ oneOf: [event('a'), event('b')] }, { oneOf: [event('c'), event('a'), event('b')] }, 'SUM_TYPE_NARROWED #/oneOf'],
    [{ oneOf: [integer, number] }, { anyOf: [integer, number] }, 'COMBINED_TYPE_CHANGED #/oneOf'],
    [
      { oneOf: [closed({ a: string }), closed({ b: string })] },
      { oneOf: [closed({ a: string, c: string }), closed({ b: string })] },
      'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/oneOf',
    ],
    [{ allOf: [string, { maxLength: 1 }] }, { allOf: [string] }, 'MAX_LENGTH_ADDED #/allOf/1/maxLength'],
    [{ not: number }, { not: integer }, 'NOT_TYPE_EXTENDED #/not'],
    [{ if: number, then: { minimum: 1 } }, { if: number, then: { minimum: 0 } }, 'CONDITION_CHANGED #/if'],
    [
      sealed({ a: string }),
      sealed({ a: string, b: string }),
      'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/b',
    ],
  ])('%j is narrower than %j', (narrow, wide, reason) => {
    expect(reasons(narrow, wide)).toEqual([]);
    expect(reasons(wide, narrow)).toEqual([reason]);
  });

  it('ignores annotations, and how a schema is split into definitions', () => {
    const inline = closed({ a: { ...string, format: 'date' } }, { title: 'A' });
    const split = closed({ a: { $ref: '#/definitions/a' } }, { definitions: { a: string } });
    expect([reasons(inline, split), reasons(split, inline)]).toEqual([[], []]);
  });

  it('reports a new required property of a closed object', () => {
    expect(reasons(closed({}), closed({ a: string }, { required: ['a'] }))).toEqual([
      'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL #/properties/a',
    ]);
  });

  it('reports the change inside the only branch of the right type', () => {
    const nullable = (schema: object) => ({ oneOf: [{ type: 'null' }, schema] });
    expect(reasons(nullable(open({ a: number })), nullable(open({ a: integer })))).toEqual([
      'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/oneOf',
      'TYPE_NARROWED #/oneOf/1/properties/a',
    ]);
  });

  it('compares recursive schemas', () => {
    expect(reasons(tree(integer), tree(number))).toEqual([]);
    expect(reasons(tree(number), tree(integer))).toContain('TYPE_NARROWED #/properties/value');
  });

  it('forgets what it concluded from an assumption that turned out false', () => {
    const ref = (name: string) => ({ $ref: `#/definitions/${name}` });
    const definitions = (value: object) => ({ a: open({ b: ref('b'), value }), b: open({ a: ref('a') }) });
    // The first branch fails at `value`, after `b` has passed on the assumption that `a` is compatible.
    const first = { anyOf: [ref('b'), {}] };
    const second = { allOf: [ref('a'), open({ value: integer })] };
    const writer = open({ first: ref('b'), second }, { definitions: definitions(number) });
    const reader = open({ first, second: ref('a') }, { definitions: definitions(integer) });
    expect(reasons(writer, reader)).toEqual([
      'TYPE_NARROWED #/properties/second/properties/b/properties/a/properties/value',
    ]);
  });

  it('sees a change in a referenced schema', () => {
    const withMoney = (money: object) =>
      valueOf(parse(open({ price: { $ref: 'money' } }), [{ name: 'money', text: textOf(money) }]));
    expect(strictCheck({ reader: withMoney(integer), writer: withMoney(number) })).toEqual([
      {
        kind: 'TYPE_NARROWED',
        path: '#/properties/price',
        description: 'The writer allows the type non-integer number, but the reader allows only integer.',
      },
    ]);
  });

  it('says so when it cannot decide', () => {
    const [reason] = strictCheck({
      reader: valueOf(parse({ pattern: 'a' })),
      writer: valueOf(parse({ pattern: 'aa' })),
    });
    expect(reason).toMatchObject({ kind: 'PATTERN_CHANGED', description: expect.stringContaining('cannot be proved') });
  });

  it('gives up on a change at the end of a long chain, but not on a change beside it', async () => {
    const chain = (top: object, last: object) => {
      const links = Array.from({ length: 500 }, (_, at) => ({ items: { $ref: `#/links/${at + 1}` } }));
      return open({ top, chain: { $ref: '#/links/0' } }, { links: [...links, last] });
    };
    expect(reasons(chain(integer, integer), chain(number, integer))).toEqual([]);
    // The depth limit presumes the stack of the worker thread.
    const resolved = (last: object) => ({ type: 'JSON', text: textOf(chain(integer, last)), imports: [] }) as const;
    const compared = await createSchemaEngine().compare({ reader: resolved(number), writer: resolved(integer) });
    expect(valueOf(compared)).toMatchObject([{ kind: 'SCHEMA_TOO_COMPLEX', path: '#/' }]);
  });

  it('returns at most 100 reasons', () => {
    const wide = (schema: object) => open(Object.fromEntries(Array.from({ length: 150 }, (_, at) => [at, schema])));
    expect(reasons(wide(string), wide(integer))).toHaveLength(100);
  });
});

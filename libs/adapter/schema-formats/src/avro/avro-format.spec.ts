import type { ResolvedSchema, Result } from '@milena/model';
import { createSchemaEngine } from '../engine/schema-engine';
import { avroFormat } from './avro-format';

const PLAIN = { framing: 'plain', messageName: undefined } as const;

const resolved = (schema: unknown, ...imports: unknown[]): ResolvedSchema => ({
  type: 'AVRO',
  text: typeof schema === 'string' ? schema : JSON.stringify(schema),
  imports: imports.map((each, index) => ({ name: `import${index}`, text: JSON.stringify(each) })),
});
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields });
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more });
const money = logical('bytes', 'decimal', { precision: 5, scale: 2 });

function valueOf<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(`${result.error.code}: ${result.error.message}`);
  return result.value;
}
const parse = (schema: unknown, ...imports: unknown[]) => valueOf(avroFormat.parse(resolved(schema, ...imports)));
const forms = (schema: unknown, ...imports: unknown[]) => avroFormat.forms(parse(schema, ...imports));
const decode = (schema: unknown, hex: string) =>
  valueOf(avroFormat.decode(parse(schema), Buffer.from(hex, 'hex'), PLAIN)).json;
const encode = (schema: unknown, json: string) =>
  Buffer.from(valueOf(avroFormat.encode(parse(schema), json, PLAIN))).toString('hex');

describe('an Avro schema', () => {
  it('has the canonical text of Java, with exact numbers', () => {
    const text = `{ "x": {"2": 1e10, "1": 0.50}, "aliases": ["a.Old", "b.Old", ".Old"], "fields": [ // a comment
      {"default": 9223372036854775807, "type": {"type": "long"}, "name": "id", "order": "ascending", "doc": "\\u001f"},
      {"name": "next", "type": ["null", "a.R"], "pi": 3.14159265358979323846},
      {"name": "e", "type": {"name": "E", "namespace": "", "type": "enum", "symbols": ["constructor"]}}
    ], "name": "a.R", "type": "record" }`;
    expect(forms(text).canonical).toBe(
      '{"type":"record","name":"R","namespace":"a","fields":[' +
        '{"name":"id","type":"long","doc":"\\u001F","default":9223372036854775807},' +
        '{"name":"next","type":["null","R"],"pi":3.14159265358979323846},' +
        '{"name":"e","type":{"type":"enum","name":"E","namespace":"","symbols":["constructor"]}}],' +
        '"x":{"2":1.0E10,"1":0.5},"aliases":["Old","b.Old",".Old"]}',
    );
  });

  it('has a normalized text without the order of properties and aliases', () => {
    const first = forms({ ...record('R'), b: { y: 1, x: 2 }, a: 1, aliases: ['Q', 'P'] });
    const second = forms({ ...record('R'), a: 1, b: { x: 2, y: 1 }, aliases: ['P', 'Q'] });
    expect(first.canonical).not.toBe(second.canonical);
    expect([first.normalized, second.normalized]).toEqual([second.canonical, second.canonical]);
  });

  it('names the types of its references, which may share a definition', () => {
    const id = { type: 'fixed', name: 'c.Id', size: 1 };
    const imports = [record('a.A', { name: 'id', type: id }), record('b.B', { name: 'id', type: id })];
    expect(forms(['a.A', { type: 'b.B' }], ...imports).canonical).toBe('["a.A","b.B"]');
    expect(() => parse('"int"', id, { ...id, size: 2 })).toThrow('"import1": a second, different definition of "c.Id"');
  });

  it.each([
    ['{\n  "type": "int",,\n}', 'at line 2, column 17'],
    ['"int" x', 'at line 1, column 7'],
    ['', 'value expected at line 1, column 1'],
    ['"toString"', 'undefined type "toString" at /'],
    [{ type: 'array' }, '"items" is missing at /'],
    [record('R', { name: 'a', type: ['null', 'Missing'] }), 'undefined type "Missing" at /fields/0/type/1'],
    [record('R', { name: 'a;process.exit()', type: 'int' }), 'invalid name "a;process.exit()" at /fields/0/name'],
    [record('R', { name: 'a', type: 'int' }, { name: 'a', type: 'int' }), 'duplicate field "a" at /fields/1'],
    [record('R', { name: 'a', type: record('R') }), 'a second definition of "R" at /fields/0/type'],
    [record('int'), 'named after the primitive'],
    [['int', { type: 'int' }], 'duplicate union branch "int" at /1'],
    [['int', ['long']], 'a union directly inside a union at /1'],
    [{ type: 'enum', name: 'E', symbols: ['A'], default: 'B' }, '"B" is not a symbol of the enum at /default'],
    [{ type: 'fixed', name: 'F', size: -1 }, 'expected a number of bytes at /size'],
  ])('%j is rejected with its position', (schema, message) => {
    expect(() => parse(schema)).toThrow(/^INVALID_REQUEST: Invalid Avro schema: /);
    expect(() => parse(schema)).toThrow(message);
  });

  it('is nested at most as deeply as Java can read', () => {
    const nested = (depth: number) => `${'{"type":"array","items":'.repeat(depth)}"int"${'}'.repeat(depth)}`;
    expect(parse(nested(1_000)).type.kind).toBe('array');
    expect(() => parse(nested(1_001))).toThrow('more than 1000 levels deep');
  });

  it('with an invalid default cannot be registered, but its records can be read', async () => {
    const engine = createSchemaEngine();
    const schema = resolved(record('R', { name: 'a', type: 'int', default: 2 ** 31 }));
    expect(await engine.parse(schema)).toEqual({
      ok: false,
      error: {
        code: 'INVALID_REQUEST',
        message: 'Invalid Avro schema: the default of field "a" is not a valid int at /fields/0/default.',
      },
    });
    expect(valueOf(await engine.decode(schema, [Uint8Array.of(2)], PLAIN))).toEqual([
      { ok: true, value: { json: '{"a":1}', typeName: 'R' } },
    ]);
    const endless = resolved(record('R', { name: 'a', type: 'R' }));
    const [result] = valueOf(await engine.decode(endless, [Uint8Array.of()], PLAIN));
    expect(result).toMatchObject({ error: { code: 'POLICY_VIOLATION' } });
  });
});

describe('an Avro value', () => {
  it.each([
    ['"long"', 'feffffffffffffffff01', '9223372036854775807'],
    ['"long"', 'ffffffffffffffffff01', '-9223372036854775808'],
    ['"int"', 'ffffffff0f', '-2147483648'],
    ['"float"', 'cdcccc3d', '0.1'],
    ['"float"', '0000c07f', '"NaN"'],
    ['"double"', '000000000000f0ff', '"-Infinity"'],
    ['"double"', '0000000000000080', '-0.0'],
    ['"bytes"', '0400ff', '"\\u0000ÿ"'],
    ['"string"', '06e282ac', '"€"'],
    [{ type: 'map', values: 'boolean' }, '02125f5f70726f746f5f5f0100', '{"__proto__":true}'],
    [{ type: 'array', items: ['null', 'int'] }, '0400020200', '[null,{"int":1}]'],
    [['null', record('a"b.R', { name: '__proto__', type: 'int' })], '0202', '{"a\\"b.R":{"__proto__":1}}'],
    [logical('int', 'date'), '01', '"1969-12-31"'],
    [logical('int', 'time-millis'), '02', '"00:00:00.001"'],
    [logical('int', 'time-millis'), '01', '-1'],
    [logical('long', 'timestamp-micros'), '01', '"1969-12-31T23:59:59.999999Z"'],
    [logical('long', 'local-timestamp-nanos'), '02', '"1970-01-01T00:00:00.000000001"'],
    [logical('long', 'timestamp-millis'), 'feffffffffffffffff01', '9223372036854775807'],
    [logical('long', 'date'), '02', '1'],
    [money, '040080', '1.28'],
    [money, '0280', '-1.28'],
    [money, '0200', '0.00'],
    [money, '067fffff', '"\u007fÿÿ"'],
    [{ ...money, type: 'fixed', name: 'F', size: 3 }, 'fffffb', '-0.05'],
  ])('of %j converts between %s and %s', (schema, hex, json) => {
    expect(decode(schema, hex)).toBe(json);
    expect(encode(schema, json)).toBe(hex);
  });

  it('cannot repeat a long name of its schema without limit', () => {
    const items = { type: 'enum', name: 'E', symbols: ['x'.repeat(300_000)] };
    expect(() => decode({ type: 'array', items }, `7e${'00'.repeat(64)}`)).toThrow('characters of names');
  });

  it('is decoded from blocks that declare their size', () => {
    expect(decode({ type: 'array', items: 'int' }, '03040204020600')).toBe('[1,2,3]');
  });

  it('of the schema "bytes" has no length in the wire format of Confluent', () => {
    const options = { ...PLAIN, framing: 'confluent' } as const;
    expect(valueOf(avroFormat.decode(parse('"bytes"'), Buffer.from('ab'), options)).json).toBe('"ab"');
    expect([...valueOf(avroFormat.encode(parse('"bytes"'), '"ab"', options))]).toEqual([97, 98]);
  });

  it.each([
    [['null', 'string'], '"a"', '020261'],
    [['int', 'string'], '1', '0002'],
    [['null', { type: 'map', values: 'int' }], '{"map":1}', '0202066d61700200'],
    [record('R', { name: 'a', type: ['int', 'long'], default: 1 }), '{}', '0002'],
    [logical('long', 'timestamp-millis'), '"1970-01-01T01:00:00+01:00"', '00'],
    [logical('long', 'timestamp-millis'), '"1970-01-01 05:00:00+05"', '00'],
    [logical('long', 'timestamp-millis'), '"1970-01-01T05:30:00+0530"', '00'],
    [money, '1.5e1', '0405dc'],
  ])('of %j is also encoded from %s', (schema, json, hex) => {
    expect(encode(schema, json)).toBe(hex);
  });

  it.each([
    [['int', 'long'], '1', 'ambiguous: write {"int": ...} or {"long": ...}'],
    [['int', 'string'], 'true', 'fits no branch of the union int, string'],
    [['null', record('R', { name: 'a', type: 'int' })], '{"a":1.5}', 'expected a 32-bit integer at /a'],
    [['string', 'int'], '{"int":"1"}', 'expected a 32-bit integer at /int'],
    [record('R', { name: 'a', type: 'int' }), '{}', 'field "a" is missing at /'],
    [record('R'), '{"b":1}', 'record R has no field "b"'],
    ['"long"', '9223372036854775808', 'expected a 64-bit integer'],
    ['"float"', '1e39', 'too large for a float'],
    ['"bytes"', '"€"', 'U+00FF'],
    [{ type: 'fixed', name: 'F', size: 2 }, '"a"', 'expected 2 bytes'],
    [logical('int', 'date'), '"2023-02-30"', 'a text like "1970-01-01"'],
    [logical('long', 'timestamp-millis'), '"1970-01-01T00:00:00.0001Z"', 'a text like'],
    [money, '1.234', 'precision 5 and scale 2'],
    [money, '1000', 'precision 5 and scale 2'],
    [money, '"12.50"', 'without quotes'],
  ])('of %j is not encoded from %s', (schema, json, message) => {
    expect(() => encode(schema, json)).toThrow(/^INVALID_RECORD: /);
    expect(() => encode(schema, json)).toThrow(message);
  });

  it.each([
    ['"string"', 'feffffff0f', 'cannot read 2147483647 bytes'],
    ['"bytes"', '01', 'cannot read -1 bytes'],
    ['"string"', '02ff', 'not UTF-8'],
    ['"long"', 'ffffffffffffffffff7f', 'position 10'],
    ['"boolean"', '02', 'an invalid boolean'],
    ['"int"', '0000', '1 bytes remain'],
    [['null'], '01', 'an invalid union index'],
    [{ type: 'enum', name: 'E', symbols: ['A'] }, '02', 'an invalid index of enum E'],
    [{ type: 'array', items: 'int' }, '8080801c', 'cannot read 1 bytes'],
    [{ type: 'array', items: 'null' }, 'feffffffff0f', 'more than 1000000 empty values'],
  ])('of %j is not decoded from %s', (schema, hex, message) => {
    expect(avroFormat.decode(parse(schema), Buffer.from(hex, 'hex'), PLAIN)).toMatchObject({
      error: { code: 'INVALID_RECORD', message: expect.stringContaining(message) },
    });
  });
});

describe('the compatibility of Avro schemas', () => {
  const enumOf = (symbols: string[], more = {}) => ({ type: 'enum', name: 'E', symbols, ...more });
  const list = (type: string) => record('L', { name: 'next', type: ['null', 'L'] }, { name: 'v', type });
  const field = (name: string, more = {}) => ({ name, type: 'int', ...more });

  it.each([
    ['"double"', '"int"', []],
    ['"string"', '"bytes"', []],
    ['"int"', '"long"', ['TYPE_MISMATCH /']],
    ['"long"', ['int', 'null'], ['TYPE_MISMATCH /1']],
    [['null', 'long'], '"int"', []],
    [['null', 'long'], ['int', 'string'], ['MISSING_UNION_BRANCH /1']],
    [{ type: 'map', values: 'int' }, { type: 'map', values: 'long' }, ['TYPE_MISMATCH /values']],
    [record('a.R'), record('b.R'), []],
    [{ ...record('a.S'), aliases: ['R'] }, record('a.R'), []],
    [{ ...record('a.S'), aliases: ['R'] }, record('b.R'), ['NAME_MISMATCH /name']],
    [record('R', field('a', { default: 0 }), field('b', { aliases: ['c'] })), record('R', field('c')), []],
    [
      record('R', field('a', { aliases: ['b'] })),
      record('R', field('a'), field('b')),
      ['AMBIGUOUS_FIELD_ALIAS /fields/0'],
    ],
    [record('S', field('a')), record('R'), ['NAME_MISMATCH /name', 'READER_FIELD_MISSING_DEFAULT_VALUE /fields/0']],
    [enumOf(['A']), enumOf(['A', 'B']), ['MISSING_ENUM_SYMBOLS /symbols']],
    [enumOf(['A'], { default: 'A' }), enumOf(['B']), []],
    [{ type: 'fixed', name: 'F', size: 1 }, { type: 'fixed', name: 'F', size: 2 }, ['FIXED_SIZE_MISMATCH /size']],
    [list('long'), list('int'), []],
    [list('int'), list('long'), ['TYPE_MISMATCH /fields/1/type']],
  ])('of the reader %j and the writer %j gives %j', (reader, writer, expected) => {
    const reasons = avroFormat.compare({ reader: parse(reader), writer: parse(writer) });
    expect(reasons.map(({ kind, path }) => `${kind} ${path}`)).toEqual(expected);
  });

  it('names the field that keeps a branch of a union from matching', () => {
    const reasons = avroFormat.compare({
      reader: parse(['null', record('R', field('a'))]),
      writer: parse(record('R')),
    });
    expect(reasons.map((each) => each.description)).toEqual([
      "The reader's union in the schema has no branch that reads the writer's R.",
      "The reader's field 'a' of R has no default value, and the writer lacks the field.",
    ]);
  });

  it('reports a type that is used 2^40 times once', () => {
    function tree(type: string, depth: number): unknown {
      if (depth === 0) return record('T0', { name: 'v', type });
      return record(`T${depth}`, { name: 'a', type: tree(type, depth - 1) }, { name: 'b', type: `T${depth - 1}` });
    }
    expect(avroFormat.compare({ reader: parse(tree('int', 40)), writer: parse(tree('long', 40)) })).toHaveLength(1);
  });
});

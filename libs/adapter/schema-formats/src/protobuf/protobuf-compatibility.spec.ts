import fc from 'fast-check';
import { parse as parseWithProtobufjs } from 'protobufjs';
import { protobufFormat } from './protobuf-format';

declare const FUZZ_RUNS: number;

function load(text: string, imported = '') {
  const result = protobufFormat.parse({ type: 'PROTOBUF', text, imports: [{ name: 'i.proto', text: imported }] });
  if (!result.ok) throw new Error(`${result.error.message}\n${text}`);
  return result.value;
}

describe('Protobuf compatibility', () => {
  const schema = (fields: string) =>
    load(`${fields.includes('required') ? '' : 'syntax = "proto3";'} package p; message A { ${fields} } message B {}`);

  it.each([
    ['int32 a = 1;', 'string b = 2;', []],
    ['int32 a = 1;', 'uint64 renamed = 1; message Added {}', []],
    ['E a = 1; enum E { X = 0; Y = 1; }', 'bool a = 1;', []],
    ['string a = 1; B b = 2;', 'repeated bytes a = 1; repeated B b = 2;', []],
    ['map<int32, B> a = 1;', 'map<int64, B> renamed = 1;', []],
    ['int32 a = 1;', 'oneof o { int32 a = 1; int32 b = 2; }', []],
    ['optional int32 a = 1;', 'int32 a = 1;', []],
    ['message Gone {}', '', ['MESSAGE_REMOVED #/A.Gone']],
    ['int32 a = 1;', 'sint32 a = 1;', ['FIELD_SCALAR_KIND_CHANGED #/A/1']],
    ['bytes a = 1;', 'B a = 1;', ['FIELD_KIND_CHANGED #/A/1']],
    ['A a = 1;', 'B a = 1;', ['FIELD_NAMED_TYPE_CHANGED #/A/1']],
    ['bytes a = 1;', 'string a = 1;', ['FIELD_BYTES_CHANGED_TO_STRING #/A/1']],
    ['repeated int32 a = 1;', 'int32 a = 1;', ['FIELD_NUMERIC_LABEL_CHANGED #/A/1']],
    ['required int32 a = 1;', 'required int32 b = 2;', ['REQUIRED_FIELD_REMOVED #/A/1', 'REQUIRED_FIELD_ADDED #/A/2']],
    ['required int32 a = 1;', 'required E a = 1; enum E { X = 1; }', ['REQUIRED_ENUM_VALUE_REMOVED #/A/1']],
    ['oneof o { B a = 1; B b = 2; }', 'oneof o { B a = 1; }', ['ONEOF_FIELD_REMOVED #/A/o']],
    ['B a = 1; B b = 2;', 'oneof o { B a = 1; B b = 2; }', ['MULTIPLE_FIELDS_MOVED_TO_ONEOF #/A/o']],
    ['B a = 1; oneof o { B b = 2; }', 'oneof o { B a = 1; B b = 2; }', ['FIELD_MOVED_TO_EXISTING_ONEOF #/A/o']],
  ])('from { %s } to { %s }', (writer, reader, expected) => {
    const found = protobufFormat.compare({ reader: schema(reader), writer: schema(writer) });
    expect(found.map(({ kind, path }) => `${kind} ${path}`)).toEqual(expected);
  });

  it('rejects another package', () => {
    expect(protobufFormat.compare({ reader: load('package a;'), writer: load('package b;') })).toEqual([
      { kind: 'PACKAGE_CHANGED', path: '#/', description: "The package is 'a' in the reader, but 'b' in the writer." },
    ]);
  });

  it('compares the imported messages that fields use, and extensions', () => {
    const version = (type: string, importedType = type) =>
      load(
        `import "i.proto"; message A { map<int32, Used> a = 1; extensions 9; } extend A { optional ${type} x = 9; }`,
        `message Used { optional ${importedType} a = 1; } message Unused { optional ${type} a = 1; }`,
      );
    const found = protobufFormat.compare({ reader: version('float'), writer: version('double') });
    expect(found.map(({ path }) => path)).toEqual(['#/Used/1']);
    const ofExtension = protobufFormat.compare({ reader: version('float', 'double'), writer: version('double') });
    expect(ofExtension).toMatchObject([{ path: '#/A/9', isStrict: true }]);
  });
});

describe('Protobuf compatibility of generated schemas', () => {
  const SAMPLES: Record<string, unknown> = {
    int32: -7,
    uint64: 2 ** 40,
    bool: true,
    sint32: -7,
    sint64: 2 ** 40,
    fixed32: 7,
    sfixed32: -7,
    float: 1.5,
    fixed64: 7,
    double: 1.5,
    string: 'é',
    bytes: Uint8Array.of(0xff),
  };
  const FIELD = fc.record({
    type: fc.constantFrom(...Object.keys(SAMPLES), 'string', 'bytes', 'E', 'E', 'M1', 'M1', 'M2'),
    shape: fc.constantFrom('absent', 'optional', 'optional', 'required', 'repeated', 'map', 'oneof a', 'oneof b'),
  });
  type Field = typeof FIELD extends fc.Arbitrary<infer T> ? T : never;
  /** Three messages with three fields each. A message uses only later messages, so that all values are finite. */
  const SCHEMA = fc.record({
    isProto3: fc.boolean(),
    enumMax: fc.integer({ min: 1, max: 2 }),
    fields: fc.array(FIELD, { minLength: 9, maxLength: 9 }),
  });
  type Schema = typeof SCHEMA extends fc.Arbitrary<infer T> ? T : never;
  const EDIT = fc.tuple(fc.nat(8), fc.constantFrom('type', 'shape'), FIELD);
  const PAIR = fc
    .tuple(SCHEMA, SCHEMA, fc.array(EDIT, { minLength: 1, maxLength: 2 }), fc.nat(3))
    .map(([writer, other, edits, choice]) => {
      const fields = [...writer.fields];
      for (const [index, key, field] of edits) fields[index] = { ...fields[index]!, [key]: field[key] };
      return { writer, reader: { isProto3: (choice === 0 ? other : writer).isProto3, enumMax: other.enumMax, fields } };
    });

  function fieldsOf(schema: Schema, message: number): (Field & { name: string; number: number })[] {
    return schema.fields
      .slice(message * 3, message * 3 + 3)
      .map(({ type, shape }, index) => ({
        type: type.startsWith('M') && Number(type[1]) <= message ? 'E' : type,
        shape: shape === 'required' && schema.isProto3 ? 'optional' : shape,
        name: `f${index + 1}`,
        number: index + 1,
      }))
      .filter(({ shape }) => shape !== 'absent') as ReturnType<typeof fieldsOf>;
  }

  function textOf(schema: Schema): string {
    const messages = [0, 1, 2].map((message) => {
      const fields = fieldsOf(schema, message);
      const lines = [...new Set(fields.map(({ shape }) => shape))].map((shape) => {
        const label = (type: string) =>
          shape === 'map' ? `map<string, ${type}>` : `${shape.startsWith('oneof') ? '' : shape} ${type}`;
        const members = fields.filter((field) => field.shape === shape);
        const text = members.map(({ type, name, number }) => `${label(type)} ${name} = ${number};`).join(' ');
        return shape.startsWith('oneof') ? `${shape} { ${text} }` : text;
      });
      return `message M${message} { ${lines.join(' ')} }`;
    });
    const values = `V0 = 0; V1 = 1; ${schema.enumMax === 2 ? 'V2 = 2;' : ''}`;
    return `syntax = "proto${schema.isProto3 ? 3 : 2}"; ${messages.join('\n')} enum E { ${values} }`;
  }

  /** A valid value. `variant` 0 sets only required fields; the others set all, and choose among a oneof's fields. */
  function valueOf(schema: Schema, message: number, variant: number): Record<string, unknown> {
    const fields = fieldsOf(schema, message);
    const isSet = (field: Field) => {
      const choices = field.shape.startsWith('oneof') ? fields.filter(({ shape }) => shape === field.shape) : [field];
      return variant === 0 ? field.shape === 'required' : choices[variant % choices.length] === field;
    };
    return Object.fromEntries(
      fields.filter(isSet).map(({ name, type, shape }) => {
        const item = type.startsWith('M')
          ? valueOf(schema, Number(type[1]), variant)
          : (SAMPLES[type] ?? schema.enumMax);
        return [name, shape === 'repeated' ? [item, item] : shape === 'map' ? { key: item } : item];
      }),
    );
  }

  it('says "compatible" only if the reader decodes what protobufjs writes, and loses no field that it has', () => {
    const verdicts = { compatible: 0, incompatible: 0 };
    const property = fc.property(PAIR, ({ reader, writer }) => {
      const schemas = { reader: load(textOf(reader)), writer: load(textOf(writer)) };
      const isCompatible = protobufFormat.compare(schemas).length === 0;
      verdicts[isCompatible ? 'compatible' : 'incompatible']++;
      if (!isCompatible) return;
      const { root } = parseWithProtobufjs(textOf(writer));
      for (const message of [0, 1, 2]) {
        for (const variant of [0, 1, 2, 3]) {
          const value = valueOf(writer, message, variant);
          const type = root.lookupType(`M${message}`);
          const payload = type.encode(type.fromObject(value)).finish();
          const decoded = protobufFormat.decode(schemas.reader, payload, { framing: 'plain', messageName: type.name });
          if (!decoded.ok) throw new Error(`${decoded.error.message}\n${textOf(writer)}\n${textOf(reader)}`);
          // An optional field may drop a number that its closed enum lacks.
          const kept = fieldsOf(reader, message).filter(
            (field) => field.name in value && (field.type !== 'E' || reader.isProto3 || field.shape === 'required'),
          );
          const names = Object.keys(JSON.parse(decoded.value.json) as object);
          expect(names).toEqual(expect.arrayContaining(kept.map(({ name }) => name)));
        }
      }
    });
    const numRuns = Math.ceil(FUZZ_RUNS / 20);
    fc.assert(property, { numRuns });
    expect(Math.min(verdicts.compatible, verdicts.incompatible)).toBeGreaterThan(numRuns / 5);
  });
});

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fromBinary, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import type { Result } from '@milena/model';
import { protobufFormat } from './protobuf-format';

const valueOf = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
};
const errorOf = (result: Result<unknown>) => (result.ok ? 'no error' : `${result.error.code} ${result.error.message}`);
const tryParse = (text: string, imports: Record<string, string> = {}) =>
  protobufFormat.parse({
    type: 'PROTOBUF',
    text,
    imports: Object.entries(imports).map(([name, text]) => ({ name, text })),
  });
const parse = (text: string, imports?: Record<string, string>) => valueOf(tryParse(text, imports));
const forms = (text: string, imports?: Record<string, string>) => protobufFormat.forms(parse(text, imports));
const proto3 = (body: string) => `syntax = "proto3";\n${body}`;

const SOURCES: Record<string, string> = {
  'rules.proto': `syntax = "proto2"; package rules;
    import "google/protobuf/descriptor.proto";
    enum Level { LOW = 0; HIGH = 1; }
    message Rule { optional uint64 max = 1; repeated int32 in = 2; optional Rule not = 3; optional Level level = 4; }
    extend google.protobuf.FieldOptions { optional Rule rule = 50001; repeated string tag = 50002; }
    extend google.protobuf.EnumValueOptions { optional Level level = 50001; }
    extend google.protobuf.OneofOptions { optional bool needed = 50001; }
    extend google.protobuf.MethodOptions { optional double cost = 50001; }`,
  'facade.proto': 'syntax = "proto3"; import public "rules.proto";',
  'three.proto': String.raw`// A comment.
    syntax = 'proto3'; package shop.v1;
    import "facade.proto"; import "google/protobuf/timestamp.proto";
    option java_package = "com.example" ".\u00e9\n"; option optimize_for = CODE_SIZE;
    enum State { option allow_alias = true; NEW = 0; OLD = -1 [(rules.level) = HIGH]; STALE = -1; reserved 5 to max, -9; }
    message Order {
      reserved 100 to 199, 0x200; reserved "gone";
      message Before {}
      map<string, Line> lines_by_sku = 2;
      message Line { .shop.v1.State state = 1; message State {} State own = 2; }
      optional int64 id = 1 [(rules.rule).max = 18446744073709551615, (rules.rule).not = { in: [0, 1] level: HIGH }];
      oneof payment { option (rules.needed) = false; string card = 4 [json_name = "cc"]; bytes token = 3; }
      repeated sint32 deltas = 5 [packed = false, (rules.tag) = "a", (rules.tag) = "b"];
      google.protobuf.Timestamp at = 6 [deprecated = true]; /* option x = 1; */
      string option = 7; string message = 8; string __proto__ = 9;
    }
    service Orders { rpc Watch (Order) returns (stream Order.Line) { option (rules.cost) = -inf; } }`,
  'two.proto': String.raw`package old;
    message Legacy {
      required int64 big = 1 [default = -9223372036854775808];
      optional bytes raw = 2 [default = "\0\xffa"]; optional string text = 3 [default = "a\"é"];
      optional double ratio = 4 [default = nan]; optional Kind kind = 5 [default = B];
      message First {}
      message Last {}
      repeated group Item = 6 [deprecated = true] { optional bool on = 1 [default = true]; }
      enum Kind { A = 1; B = 2; }
      extensions 100 to 110, 1000 to max [verification = UNVERIFIED];
      extend Legacy { optional Last last = 101; }
    }
    extend Legacy { repeated fixed32 more = 100 [packed = true]; }`,
  'edition.proto': `edition = "2023"; option features.field_presence = IMPLICIT;
    message New { reserved gone; New next = 1 [features.message_encoding = DELIMITED];
      int32 id = 2 [features.field_presence = LEGACY_REQUIRED]; }`,
};

describe('Protobuf schemas, compared with the compiler of buf', () => {
  const compiled = new Map<string, string>();
  beforeAll(() => {
    const directory = mkdtempSync(join(tmpdir(), 'milena-protobuf-'));
    for (const [name, text] of Object.entries(SOURCES)) writeFileSync(join(directory, name), text);
    const args = ['build', '--as-file-descriptor-set', '--exclude-source-info', '--exclude-imports', '-o', '-'];
    const set = execFileSync(process.execPath, [require.resolve('@bufbuild/buf/bin/buf'), ...args], { cwd: directory });
    rmSync(directory, { recursive: true });
    for (const file of fromBinary(FileDescriptorSetSchema, set).file) {
      compiled.set(file.name, Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64'));
    }
  });

  it.each(Object.keys(SOURCES))('%s gives the same descriptor', (name) => {
    const read = (text: string) => fromBinary(FileDescriptorProtoSchema, Buffer.from(text, 'base64'));
    const schema = parse(SOURCES[name]!, SOURCES);
    // Equal descriptors may order the bytes of custom options differently, so those are compared as text below.
    const plain = (text: string): unknown =>
      JSON.parse(JSON.stringify({ ...read(text), name: '' }, (key, value) => (key === '$unknown' ? 'custom' : value)));
    const given = parse(compiled.get(name)!, Object.fromEntries(compiled));
    const inSourceOrder = Buffer.from(toBinary(FileDescriptorProtoSchema, schema.file.proto)).toString('base64');
    expect(plain(inSourceOrder)).toEqual(plain(compiled.get(name)!));
    expect(plain(protobufFormat.serialize(given))).toEqual(plain(compiled.get(name)!));
    // In three.proto, a message follows a map, so the descriptor gives it another index than the source.
    expect(given.canonical === schema.canonical).toBe(name !== 'three.proto');
    expect(forms(protobufFormat.serialize(schema), SOURCES).keys).toEqual(protobufFormat.forms(schema).keys);
  });
});

describe('the texts of a Protobuf schema', () => {
  it('are rejected for a new schema in which a message follows a group, though a stored one keeps its order', () => {
    const source = 'message A { optional group G = 1 {} message Paid {} }';
    for (const text of [source, protobufFormat.serialize(parse(source))]) {
      expect(() => forms(text)).toThrow('message A.Paid follows a group');
      expect(parse(text).file.proto.messageType[0]!.nestedType.map(({ name }) => name)).toEqual(['G', 'Paid']);
    }
  });

  it('keeps every option', () => {
    expect(forms(SOURCES['three.proto']!, SOURCES).canonical).toContain(
      'optional int64 id = 1 [(rules.rule) = { max: 18446744073709551615 not: { in: 0 in: 1 level: HIGH } }];',
    );
    const undefinedOption = proto3('message A { int32 a = 1 [(gogo.x).y = { z: "1" }, (w) = -2]; }');
    const text = 'int32 a = 1 [(gogo.x).y = { z : "1" }, (w) = -2];';
    expect(forms(protobufFormat.serialize(parse(undefinedOption))).canonical).toContain(text);
  });

  it('sorts fields and values when it normalizes, but not messages or the default value of an enum', () => {
    const source = 'enum E { C = 3; B = 2; A = 1; } message Z { optional E b = 2; optional Y a = 1; } message Y {}';
    const { canonical, normalized } = forms(source);
    const text = (fields: string, values: string) =>
      `syntax = "proto2";\n\nmessage Z {\n${fields}}\nmessage Y {}\nenum E {\n  C = 3;\n${values}}\n`;
    expect(canonical).toBe(text('  optional E b = 2;\n  optional Y a = 1;\n', '  B = 2;\n  A = 1;\n'));
    expect(normalized).toBe(text('  optional Y a = 1;\n  optional E b = 2;\n', '  A = 1;\n  B = 2;\n'));
  });

  it('keeps the index of a nested message when it sorts map fields', () => {
    const source = proto3('message A { map<int32, A> z = 2; message B {} map<bool, A> y = 1; message C {} }');
    const names = parse(forms(source).normalized).file.proto.messageType[0]!.nestedType.map(({ name }) => name);
    expect(names).toEqual(['YEntry', 'B', 'ZEntry', 'C']);
  });

  it("reads a map as Confluent's Java serializer writes it", () => {
    const entry = 'message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }';
    expect(forms(proto3(`message A { repeated .A.TagsEntry tags = 1; ${entry} }`))).toEqual(
      forms(proto3('message A { map<string, int32> tags = 1; }')),
    );
  });

  it('has the imports that serializers do not register', () => {
    const google = `calendar_period color date datetime dayofweek decimal expr fraction interval latlng localized_text
      money month phone_number postal_address quaternion timeofday`;
    const paths = [
      ...google.split(/\s+/).map((name) => `google/type/${name}`),
      'confluent/meta',
      'confluent/type/decimal',
    ];
    const imports = paths.map((path) => `import "${path}.proto";`).join('');
    const fields = 'google.type.Money a = 1 [(confluent.field_meta).tags = "PII"]; confluent.type.Decimal b = 2;';
    expect(forms(proto3(`${imports} message A { ${fields} }`)).canonical).toContain('= { tags: "PII" }]');
  });
});

describe('an invalid Protobuf schema', () => {
  // The error is expected at the position of `^`.
  it.each([
    ['message A { int32 a = 1 ^}', "unexpected '}', expected ';'"],
    ['message A { int32 a = 1;^', 'unexpected end of file'],
    ['message A { ^required int32 a = 1; }', "unexpected 'required'"],
    ['message A { int32 a = ^1.5; }', 'invalid int32 value'],
    ['message A { map<^float, A> a = 1; }', "unexpected 'float'"],
    ['message ^a.b {}', "unexpected 'a.b'"],
    ['option java_package = ^"a;', 'unterminated string'],
    ['^/* a', 'unterminated comment'],
    ['message A { B ^b = 1; }', "message or enum 'B' is neither defined nor imported"],
    ['message A { message B {} } message C { message A {} A.B ^b = 1; }', "'A.B' is neither defined"],
    ['import "indirect.proto"; message A { Hidden ^h = 1; }', "'Hidden' is neither defined"],
    ['import ^"/etc/passwd";', "import '/etc/passwd' is not among the schema's references"],
    ['message A {} message ^A {}', "'A' is already defined"],
    ['enum E { X = 0; } enum F { ^X = 0; }', "'X' is already defined"],
    ['message A { int32 a = 1; int32 ^b = 1; }', "field A.b has the same number 1 as field 'a'"],
    ['message A { int32 a_b = 1; int32 ^aB = 2; }', "the same JSON name 'aB'"],
    ['message A { reserved 2 to 4; int32 ^a = 4; }', 'uses the reserved number 4'],
    ['message A { reserved "a"; int32 ^a = 4; }', 'uses a reserved name'],
    ['message ^A { reserved 2 to 4, 4; }', 'overlapping range at 4'],
    ['message A { int32 ^a = 0; }', 'needs a number from 1'],
    ['message A { int32 ^a = 19000; }', 'needs a number from 1'],
    ['message A { int32 ^a = 536870912; }', 'needs a number from 1'],
    ['message A { int32 ^a = 1 [default = 1]; }', 'cannot have a default value'],
    ['message A { repeated string ^a = 1 [packed = true]; }', 'cannot be packed'],
    ['message ^A { oneof o {} }', 'has a oneof without fields'],
    ['message ^A { option map_entry = true; }', 'is not the entry type'],
    ['enum ^E { A = 1; }', 'must have 0 as its first value'],
    ['enum E { A = 0; ^B = 0; }', 'allow_alias'],
    ['message A {} extend A { int32 ^b = 1; }', 'is in no extension range of A'],
    ['option ^nothing = 1;', 'option nothing is unknown'],
    ['option ^java_package = 1;', 'option java_package is invalid'],
    ['option go_package = "a"; option ^go_package = "b";', 'is set twice'],
    ['message A { reserved 1 [^deprecated = true]; }', 'an option is not allowed here'],
  ])('%s', (marked, problem) => {
    const imports = { 'indirect.proto': 'import "hidden.proto";', 'hidden.proto': 'message Hidden {}' };
    const error = errorOf(tryParse(proto3(marked.replace('^', '')), imports));
    expect(error).toContain(`INVALID_REQUEST Invalid Protobuf schema at line 2, column ${marked.indexOf('^') + 1}: `);
    expect(error).toContain(problem);
  });

  it.each([
    ['', 'the text is empty'],
    ['invalid', 'neither .proto source nor a FileDescriptorProto'],
    ['syntax = "proto4";', 'the syntax must be proto2 or proto3'],
    ['import "a.proto";', "in import 'b.proto' at line 1, column 8: import 'a.proto' forms a cycle"],
    ['message A {'.repeat(5_000), 'messages are nested too deeply'],
  ])('is rejected (%#)', (text, problem) => {
    const imports = { 'a.proto': 'import "b.proto";', 'b.proto': 'import "a.proto";' };
    expect(errorOf(tryParse(text, imports))).toContain(problem);
  });

  it('is rejected if its descriptor has an option that cannot be printed', () => {
    const { proto } = parse(SOURCES['three.proto']!, SOURCES).file;
    proto.dependency.shift();
    const text = Buffer.from(toBinary(FileDescriptorProtoSchema, proto)).toString('base64');
    expect(errorOf(tryParse(text))).toContain('no import defines the option with number 50001');
  });
});

describe('Protobuf payloads', () => {
  const schema = parse(`package p;
    import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto"; import "google/protobuf/any.proto";
    message A {
      optional int64 id = 1; repeated uint64 ids = 2; map<string, A> children = 3; optional A next = 4;
      optional google.protobuf.Value free = 5; optional google.protobuf.Int64Value boxed = 6;
      optional google.protobuf.Any any = 7; optional string text = 8; optional group G = 20 { optional B b = 1; }
      optional double ratio = 9;
      message Inner { optional bool on = 1; }
    }
    message B { required int32 n = 1; }`);
  const options = (messageName?: string) => ({ framing: 'confluent', messageName }) as const;
  const encode = (text: string, name?: string) => protobufFormat.encode(schema, text, options(name));
  const decode = (hex: string) => protobufFormat.decode(schema, Buffer.from(hex, 'hex'), options());
  const hexOf = (result: Result<Uint8Array>) => Buffer.from(valueOf(result)).toString('hex');

  it('keeps 64-bit integers exact, quoted or not', () => {
    const text = (q: string) =>
      `{"id":${q}-9223372036854775807${q},"ids":[${q}18446744073709551615${q}],` +
      `"children":{"__proto__":{"id":${q}9007199254740993${q}}},"free":100000000000000000000,` +
      `"boxed":${q}9007199254740993${q},"any":{"id":${q}9007199254740993${q},"@type":"type.googleapis.com/p.A"},"g":{"b":{"n":1}}}`;
    expect(hexOf(encode(text('')))).toBe(hexOf(encode(text('"'))));
    expect(valueOf(decode(hexOf(encode(text('')))))).toEqual({ json: text('"'), typeName: 'p.A' });
  });

  it('retains the sign of a zero', () => {
    const json = String.raw`{"free":-0,"text":"\"\\ud800","ratio":-0}`;
    expect(valueOf(decode(hexOf(encode(json)))).json).toBe(json);
  });

  it.each([
    [undefined, '{"id":"1"}', '000801', 'p.A'],
    ['B', '{"n":1}', '02020801', 'p.B'],
    ['p.A.Inner', '{"on":true}', '0400020801', 'p.A.Inner'],
  ])('names the message %s by its indexes', (name, json, hex, typeName) => {
    expect(hexOf(encode(json, name))).toBe(hex);
    expect(valueOf(decode(hex))).toEqual({ json, typeName });
  });

  it("reads the indexes of a client that counts the entry type of a map as protoc does, if Java's would name it", () => {
    expect(valueOf(decode('040004')).typeName).toBe('p.A.Inner');
  });

  it('reads the first message of a client that writes no indexes', () => {
    expect(valueOf(decode('0801'))).toEqual({ json: '{"id":"1"}', typeName: 'p.A' });
    expect(valueOf(decode('')).json).toBe('{}');
  });

  it('has no indexes in the plain framing', () => {
    const plain = { framing: 'plain', messageName: 'B' } as const;
    expect(hexOf(protobufFormat.encode(schema, '{"n":1}', plain))).toBe('0801');
    expect(valueOf(protobufFormat.decode(schema, Uint8Array.of(8, 1), plain)).json).toBe('{"n":1}');
  });

  it.each([
    ['01', 'the number of message indexes is -1'],
    ['feffffff0f', ''],
    ['0204', 'no message with the indexes [2]'],
    ['000a0141', 'field p.A.id has the wrong wire type 2'],
    ['0022010801', ''],
    ['0042ffffffff07', ''],
    ['0012018001', ''],
    ['001a020801', 'an entry of field p.A.children has the wrong wire type 0'],
    ['0202', 'required field p.B.n is missing'],
    [`00${'7b'.repeat(50_000)}`, 'recursion'],
  ])('rejects a corrupt payload (%#)', (hex, problem) => {
    expect(errorOf(decode(hex))).toMatch(/^INVALID_RECORD /);
    expect(errorOf(decode(hex))).toContain(problem);
  });

  it.each([
    ['{"id":9223372036854775808}', undefined, 'p.A.id'],
    ['{"text":9007199254740993}', undefined, 'p.A.text'],
    ['{"nothing":1}', undefined, '"nothing" is unknown'],
    ['{}', 'B', 'p.B.n'],
    ['{}', 'C', "no message 'C'"],
    ['{', undefined, 'JSON'],
  ])('rejects the text %s for message %s', (text, name, problem) => {
    expect(errorOf(encode(text, name))).toMatch(/^INVALID_RECORD /);
    expect(errorOf(encode(text, name))).toContain(problem);
  });
});

describe('Protobuf values that ProtoJSON cannot express', () => {
  const fields = (prefix: string) => `message A {
    required ${prefix}Timestamp at = 1; repeated ${prefix}Any extras = 2; map<int64, A> children = 3;
    optional ${prefix}Duration took = 4; optional string text = 5; }`;
  const imports = ['any', 'duration', 'timestamp'].map((name) => `import "google/protobuf/${name}.proto";`);
  const schema = parse(`${imports.join(' ')} ${fields('google.protobuf.')}`);
  const writer = parse(`${fields('')}
    message Timestamp { optional int64 seconds = 1; } message Duration { optional int64 seconds = 1; }
    message Any { optional string type_url = 1; optional bytes value = 2; }`);
  const plain = { framing: 'plain', messageName: 'A' } as const;
  const tooLarge = { seconds: '1700000000000' };
  const unknown = { typeUrl: 'type.googleapis.com/Other', value: 'CAE=' };
  const record = {
    at: { seconds: '1' },
    extras: [{ typeUrl: 'x/A', value: 'CgA=' }, unknown],
    children: { 7: { at: tooLarge, took: tooLarge } },
    text: 'a',
  };
  const decode = () =>
    protobufFormat.decode(schema, valueOf(protobufFormat.encode(writer, JSON.stringify(record), plain)), plain);

  it('are shown by their fields, and the rest of the record as usual', () => {
    const extras = [{ at: '1970-01-01T00:00:00Z', '@type': 'x/A' }, unknown];
    expect(valueOf(decode()).json).toBe(JSON.stringify({ ...record, at: '1970-01-01T00:00:01Z', extras }));
  });

  it.each([{ at: tooLarge }, { took: tooLarge }, { extras: [unknown] }])(
    'are not encoded as something else',
    (part) => {
      const text = JSON.stringify({ at: '1970-01-01T00:00:00Z', ...part });
      expect(errorOf(protobufFormat.encode(schema, text, plain))).toMatch(/google\.protobuf\./);
    },
  );
});

describe("names that JavaScript's objects inherit", () => {
  const plain = { framing: 'plain', messageName: undefined } as const;
  const nested = 'message B { optional C push = 1; } message C { optional string polluted = 1; }';
  const withOption = (type: string, name: string, option: string) =>
    `import "google/protobuf/descriptor.proto"; message A { optional C isPrototypeOf = 1; } ${nested}
    extend google.protobuf.FileOptions { optional ${type} ${name} = 50000; } option ${option}.polluted = "x";`;

  afterEach(() => {
    for (const builtIn of [{}, {}.isPrototypeOf, [].push]) expect('polluted' in builtIn).toBe(false);
  });

  it('are ordinary fields of a payload', () => {
    const schema = parse(`message A { optional C is_prototype_of = 1; } ${nested}`);
    const json = '{"isPrototypeOf":{"polluted":"x"}}';
    const payload = valueOf(protobufFormat.encode(schema, json, plain));
    expect(valueOf(protobufFormat.decode(schema, payload, plain)).json).toBe(json);
  });

  it('are not reached through two fields of an import that have one JSON name', () => {
    const imports = { i: `message I { repeated int32 a_b = 1; optional B aB = 2 [json_name = "c"]; } ${nested}` };
    const schema = parse('import "i"; message A { optional I i = 1; }', imports);
    const decoded = protobufFormat.decode(schema, Buffer.from('0a0712050a030a0178', 'hex'), plain);
    expect(valueOf(decoded).json).toBe('{"i":{"c":{"push":{"polluted":"x"}}}}');
  });

  it('are ordinary fields of an option', () => {
    expect(forms(withOption('A', 'a', '(a).isPrototypeOf')).canonical).toContain('isPrototypeOf: { polluted: "x" }');
  });

  it('are not reached through a redefined Struct', () => {
    const struct = (field: string) =>
      tryParse(proto3(`package google.protobuf; message Struct { ${field} = 1; } message Value {}`));
    expect(errorOf(struct('Value fields'))).toContain('differs from the well-known type');
    expect(errorOf(struct('map<string, Value> fields'))).toBe('no error');
  });

  it('are rejected as the full name of an extension', () => {
    expect(errorOf(tryParse(withOption('C', '__proto__', '(__proto__)')))).toContain('__proto__ has a reserved name');
  });
});

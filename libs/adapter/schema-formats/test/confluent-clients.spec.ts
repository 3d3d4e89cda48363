import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import type { Result, SchemaType } from '@milena/model';
import { avroFormat } from '../src/avro/avro-format';
import { jsonSchemaFormat } from '../src/json/json-schema-format';
import { protobufFormat } from '../src/protobuf/protobuf-format';
import type { SchemaFormat } from '../src/schema-format';

const FORMATS: Record<SchemaType, SchemaFormat<unknown>> = {
  AVRO: avroFormat,
  JSON: jsonSchemaFormat,
  PROTOBUF: protobufFormat,
};

const testdata = (name: string): string => readFileSync(join(__dirname, '..', 'testdata', name), 'utf8');
function valueOf<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}
const parse = (type: SchemaType, text: string): unknown => valueOf(FORMATS[type].parse({ type, text, imports: [] }));
const forms = (type: SchemaType, text: string) => FORMATS[type].forms(parse(type, text));

describe("the verdict is Confluent's", () => {
  const cases = testdata('confluent-verdicts.txt')
    .trim()
    .split('\n\n')
    .slice(1)
    .map((each) => each.split('\n') as [string, string, string, string]);
  const compare = (type: SchemaType, writer: string, reader: string) =>
    FORMATS[type].compare({ reader: parse(type, reader), writer: parse(type, writer) });

  it.each(cases)('%s: %s', (_name, verdicts, old, changed) => {
    const type = verdicts.split(' ')[0] as SchemaType;
    const verdict = (writer: string, reader: string): string =>
      compare(type, writer, reader).every(({ isStrict }) => isStrict) ? 'accepts' : 'rejects';
    expect(`${type} ${verdict(old, changed)} ${verdict(changed, old)}`).toBe(verdicts);
  });

  it.each([
    'a further open object in oneOf',
    'a wider enum in a branch',
    'a required property with a default',
    'string and bytes',
  ])('with a finding of the strict check: %s', (name) => {
    const [, verdicts, old, changed] = cases.find(([each]) => each === name)!;
    expect(compare(verdicts.split(' ')[0] as SchemaType, old, changed)[0]).toMatchObject({ isStrict: true });
  });
});

describe("a schema that Confluent's Java client has printed again", () => {
  it.each(JSON.parse(testdata('java-reprints.json')) as { type: SchemaType; text: string; reprint: string }[])(
    'has the same keys: $text',
    ({ type, text, reprint }) => expect(forms(type, reprint).keys).toEqual(forms(type, text).keys),
  );

  it('differs from one whose fields are in another order, unless both are normalized', () => {
    const [left, right] = ['bool a = 1; bool b = 2;', 'bool b = 2; bool a = 1;'].map(
      (fields) => forms('PROTOBUF', `syntax = "proto3"; message A { ${fields} }`).keys,
    );
    expect({ asWritten: left!.asWritten === right!.asWritten, sorted: left!.sorted === right!.sorted }).toEqual({
      asWritten: false,
      sorted: true,
    });
  });
});

describe("a text for Confluent's Java client, whose parser rejects the plus sign of an exponent", () => {
  it('has none in a default or an option, except in a string', () => {
    const text = `import "google/protobuf/descriptor.proto";
      extend google.protobuf.FieldOptions { optional double max = 5000; }
      message A { optional float a = 1 [default = 3e38, (max) = 1e30, (other) = { a: 1E+2 b: "1e+2" }]; }`;
    const { canonical, normalized } = forms('PROTOBUF', text);
    for (const stored of [canonical, normalized])
      expect(stored).toContain('[default = 3e38, (max) = 1e30, (other) = { a : 1E2 b : "1e+2" }]');
  });
});

describe('the index of a message that follows a map', () => {
  const events = (labels: string) =>
    `syntax = "proto3"; message Events { ${labels} message Paid {} message Refunded {} }`;
  const source = events('map<string, string> labels = 1;');
  const fromJava = events(
    'repeated LabelsEntry labels = 1; message LabelsEntry { option map_entry = true; string key = 1; string value = 2; }',
  );
  const load = (text: string) => valueOf(protobufFormat.parse({ type: 'PROTOBUF', text, imports: [] }));
  const fromPython = protobufFormat.serialize(load(fromJava));

  /** The index of `Paid` for Java, which counts `message` statements, for Python, which reads a descriptor, and for Milena. */
  function indexesIn(text: string) {
    const descriptor = fromBinary(
      FileDescriptorProtoSchema,
      Buffer.from(protobufFormat.serialize(load(text)), 'base64'),
    );
    const payload = valueOf(
      protobufFormat.encode(load(text), '{}', { framing: 'confluent', messageName: 'Events.Paid' }),
    );
    return {
      java: Array.from(text.matchAll(/message (\w+)/g), ([, name]) => name).indexOf('Paid') - 1,
      python: descriptor.messageType[0]!.nestedType.findIndex(({ name }) => name === 'Paid'),
      milena: payload[2]! / 2,
      decoded: valueOf(protobufFormat.decode(load(text), payload, { framing: 'confluent', messageName: undefined }))
        .typeName,
    };
  }

  it.each([
    ['source', 'canonical', source, 0],
    ['source', 'normalized', source, 0],
    ['Java', 'canonical', fromJava, 1],
    ['Java', 'normalized', fromJava, 0],
    ['Python', 'canonical', fromPython, 1],
    ['Python', 'normalized', fromPython, 1],
  ] as const)('is what the writer counts, in the text of %s that is stored as %s', (_writer, form, text, index) => {
    const expected = { java: index, python: index, milena: index, decoded: 'Events.Paid' };
    expect(indexesIn(forms('PROTOBUF', text)[form])).toEqual(expected);
  });

  it('decides which texts may share an id', () => {
    const [ofSource, ofJava, ofPython] = [source, fromJava, fromPython].map((text) => forms('PROTOBUF', text).keys);
    expect(ofJava!.asWritten).toBe(ofPython!.asWritten);
    expect(ofJava!.asWritten).not.toBe(ofSource!.asWritten);
    expect(ofJava!.sorted).not.toBe(ofSource!.sorted);
    expect(ofJava!.normalized).toBe(ofSource!.sorted);
  });
});

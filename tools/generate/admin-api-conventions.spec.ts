// The conventions of docs/operate/admin-api.md#conventions, checked on the descriptors (decision 79). Each test lists
// the elements that break its rule.
import { getOption, ScalarType, type DescField, type DescMessage, type DescMethod } from '@bufbuild/protobuf';
import { FeatureSet_FieldPresence, MethodOptions_IdempotencyLevel } from '@bufbuild/protobuf/wkt';
import { field as fieldRules, message as messageRules } from '@bufbuild/protovalidate/gen/buf/validate/validate_pb.js';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { adminPackage, commentOf, loadAdminApi } from './admin-api-schema.ts';
import { root } from './load-source.ts';

let methods: DescMethod[];
let fields: DescField[];
let requestFields: DescField[];
beforeAll(async () => {
  const api = await loadAdminApi();

  methods = api.services.flatMap((service) => service.methods);
  fields = api.messages.flatMap((message) => message.fields);
  requestFields = methods.flatMap(({ input }) => input.fields);
}, 60_000);

type Member = DescField | DescMethod;

const nameOf = ({ parent, name }: Member) => `${parent.name}.${name}`;
const expectNone = <Each extends Member>(elements: Each[], isWrong: (each: Each) => boolean) =>
  expect(elements.filter(isWrong).map(nameOf)).toEqual([]);
const named = (pattern: RegExp, among = fields) => among.filter(({ name }) => pattern.test(name));
const methodsNamed = (pattern: RegExp) => methods.filter(({ name }) => pattern.test(name));
const isInteger = ({ scalar }: DescField) => scalar === ScalarType.INT32 || scalar === ScalarType.INT64;
const isWellKnown = ({ message }: DescField, type: string) => message?.typeName === `google.protobuf.${type}`;
const rulesOf = (field: DescField) => getOption(field, fieldRules).type;
const namesOf = (message: DescMessage) => message.fields.map(({ name }) => name);

describe('fields', () => {
  it('that refer to a topic or a partition hold its resource name', () => {
    const references = named(/^(name|parent|unreachable)$|(^|_)(topic|partition)s?$/);
    const scalars = references.filter(({ scalar }) => scalar !== undefined && scalar !== ScalarType.BOOL);
    expectNone(
      scalars,
      (field) => field.scalar !== ScalarType.STRING || !/[Rr]esource name|\w\//.test(commentOf(field)),
    );
  });

  it('call a partition number partition_index', () => {
    expectNone(named(/(^|_)(index|indexes|indices)$/), ({ name }) => !/partition_index(es)?$/.test(name));
  });

  it('refer to brokers and nodes by id', () => {
    const references = named(/(^|_)(broker|node|coordinator|controller|shim|voter|replica|isr)s?$/);
    expectNone(references, ({ scalar, name }) => scalar !== undefined && name !== 'min_insync_replicas');
  });

  it('end a list of numbers in _ids or _indexes, and call a replica list replica_ids', () => {
    const lists = fields.filter((field) => field.fieldKind === 'list' && isInteger(field));
    expectNone(lists, ({ name }) => !/_(ids|indexes)$/.test(name) || name === 'broker_ids');
  });

  it('have explicit presence if 0 is an id or a position', () => {
    const positions = named(/(_id|index|offset|watermark|epoch|sequence|level|version|zxid|lag)$/).filter(isInteger);
    expectNone(positions, ({ presence }) => presence === FeatureSet_FieldPresence.IMPLICIT);
  });

  it('are enums if they hold a state or a kind', () => {
    // The set of metadata record types grows with every release, and each is spelled as its class in Kafka.
    const kinds = named(/^(states?|type|kind|phase|mode|status|source)$/);
    expectNone(kinds, (field) => field.enum === undefined && nameOf(field) !== 'MetadataLogRecord.type');
  });

  it('are a Timestamp or a Duration if they hold a time', () => {
    expectNone(named(/(^|_)(ms|millis|seconds|timestamp)$/), () => true);
    expectNone(fields, (field) => /(^|_)time$/.test(field.name) !== isWellKnown(field, 'Timestamp'));
    expectNone(fields, (field) => /(duration|timeout|interval)$/.test(field.name) !== isWellKnown(field, 'Duration'));
  });

  it('have no prefix is_ or num_, and no unsigned type', () => {
    expectNone(named(/^(is|num)_/), () => true);
    expectNone(fields, ({ scalar }) => scalar !== undefined && /UINT|SINT|FIXED/.test(ScalarType[scalar]));
  });
});

describe('methods', () => {
  it('have no side effects if they get, list or watch', () => {
    const reads = methodsNamed(/^(Get|List|Watch)/);
    expectNone(reads, ({ idempotency }) => idempotency !== MethodOptions_IdempotencyLevel.NO_SIDE_EFFECTS);
  });

  it('are paginated if they list, and take parent and not name', () => {
    expectNone(methodsNamed(/^List/), ({ input, output }) => {
      const request = namesOf(input);
      const isPaginated = request.includes('page_size') && request.includes('page_token');
      return !isPaginated || !namesOf(output).includes('next_page_token') || request.includes('name');
    });
  });

  it('filter by the fields of their items', () => {
    const filtered = methods.filter(({ input }) => input.field.filter?.scalar === ScalarType.STRING);
    expectNone(filtered, ({ input, output }) => {
      const item = output.fields[0]!.message!;
      // A filter has no nested or repeated messages, so it names their fields directly.
      const nested = item.fields.flatMap(({ message }) => (message ? namesOf(message) : []));
      const known = [...namesOf(item), ...nested, ...nested.map((name) => `${name}s`)];
      const listed = /Fields:([^.]+)/.exec(commentOf(input.field.filter!))?.[1]!.match(/(?<=`)\w+(?=`)/g);
      return !listed?.every((name) => known.includes(name));
    });
  });

  it('have a grpcurl command in the manual', () => {
    const page = readFileSync(join(root, 'docs', 'operate', 'admin-api.md'), 'utf8');
    expectNone(methods, ({ parent, name }) => !page.includes(` ${adminPackage}.${parent.name}/${name}\n`));
  });
});

describe('validation rules', () => {
  it('check every resource name, because handlers parse it without a check', () => {
    const names = named(/^(name|parent|topic)$/, requestFields).filter(({ scalar }) => scalar === ScalarType.STRING);
    expectNone(names, (field) => rulesOf(field).value?.$unknown === undefined);
  });

  it('limit every repeated field to at most 10,000 elements', () => {
    const lists = requestFields.filter(({ fieldKind }) => fieldKind === 'list');
    expectNone(lists, (field) => {
      const rules = rulesOf(field);
      return !(rules.case === 'repeated' && rules.value.maxItems > 0n && rules.value.maxItems <= 10_000n);
    });
  });

  it('reject unknown enum values', () => {
    const enums = requestFields.filter((field) => field.enum !== undefined);
    expectNone(enums, (field) => {
      const rules = rulesOf(field);
      const ofValue = rules.case === 'repeated' ? rules.value.items?.type : rules;
      return !(ofValue?.case === 'enum' && ofValue.value.definedOnly);
    });
  });

  it('limit every page size, filter, time and duration', () => {
    const limited = requestFields.filter(
      (field) =>
        (/^(page_size|filter)$/.test(field.name) && field.scalar !== undefined) ||
        isWellKnown(field, 'Timestamp') ||
        isWellKnown(field, 'Duration'),
    );
    expectNone(limited, (field) => rulesOf(field).case === undefined);
  });

  it('of a whole request name the field to correct', () => {
    expectNone(methods, ({ input }) =>
      getOption(input, messageRules).cel.some(({ id }) => !namesOf(input).includes(id)),
    );
  });
});

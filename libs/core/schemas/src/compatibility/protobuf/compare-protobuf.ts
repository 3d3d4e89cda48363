import type { Incompatibility } from '@milena/model';
import { combineVerdicts } from '../combine-verdicts';
import type { ProtobufField, ProtobufModel, ProtobufType } from './protobuf-model';

interface Pair<T> {
  readonly reader: T;
  readonly writer: T;
}
type Reason = Omit<Incompatibility, 'path'>;

/** Scalar types that read each other's encoding: https://protobuf.dev/programming-guides/proto3/#updating. */
const SCALAR_FAMILIES = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['string', 'bytes'],
  ['float'],
  ['double'],
];

type Fields = ReadonlyMap<number, ProtobufField>;

/**
 * Returns Confluent's verdict on a change, or else why the reader cannot read all data of the writer. Messages are matched
 * by name, and fields by number. docs/reference/schema-compatibility.md lists the rules.
 */
export function compareProtobuf(models: Pair<ProtobufModel>): readonly Incompatibility[] {
  return combineVerdicts(compareMessages(models, false), () => compareMessages(models, true));
}

function compareMessages({ reader, writer }: Pair<ProtobufModel>, isStrict: boolean): Incompatibility[] {
  if (reader.packageName !== writer.packageName) {
    const description = `The package is '${reader.packageName}' in the reader, but '${writer.packageName}' in the writer.`;
    return [{ kind: 'PACKAGE_CHANGED', path: '#/', description }];
  }
  const found: Incompatibility[] = [];
  // Imported messages join the set when a field uses them, because two versions may import different definitions.
  const names = new Set(writer.declared);
  for (const name of names) {
    const path = `#/${name.startsWith(`${writer.packageName}.`) ? name.slice(writer.packageName.length + 1) : name}`;
    const readerFields = reader.messages.get(name);
    if (readerFields === undefined) {
      found.push({ kind: 'MESSAGE_REMOVED', path, description: `The reader lacks the writer's message '${name}'.` });
      continue;
    }
    const fields = {
      reader: byNumber(readerFields, isStrict),
      writer: byNumber(writer.messages.get(name) ?? [], isStrict),
    };
    for (const number of new Set([...fields.writer.keys(), ...fields.reader.keys()])) {
      const field = { reader: fields.reader.get(number), writer: fields.writer.get(number) };
      const reason = compareField(name, isStrict ? field : asConfluentPairs(field), isStrict);
      const used = messageOf(field.writer?.type);
      if (reason !== undefined) found.push({ ...reason, path: `${path}/${number}` });
      else if (used !== undefined && field.reader !== undefined) names.add(used);
    }
    for (const [oneof, reason] of compareOneofs(name, fields, isStrict))
      found.push({ ...reason, path: `${path}/${oneof}` });
  }
  return found;
}

/** Confluent's rules ignore extensions and groups. */
function byNumber(fields: readonly ProtobufField[], isStrict: boolean): Fields {
  const compared = fields.filter(
    ({ isExtension, type, hasLabel }) => isStrict || !(isExtension || (type.kind === 'group' && hasLabel)),
  );
  return new Map(compared.map((field) => [field.number, field]));
}

/** Confluent's rules take a field that leaves its oneof for a new one, and do not compare a field that joins one. */
function asConfluentPairs({ reader, writer }: Pair<ProtobufField | undefined>): Pair<ProtobufField | undefined> {
  if (reader === undefined || reader.oneof === writer?.oneof) return { reader, writer };
  return { reader, writer: undefined };
}

function messageOf(type: ProtobufType | undefined): string | undefined {
  if (type?.kind === 'map') return messageOf(type.value);
  return type?.kind === 'message' || type?.kind === 'group' ? type.name : undefined;
}

function familyOf(type: ProtobufType): readonly string[] | undefined {
  const keyword = type.kind === 'scalar' ? type.name : type.kind;
  return SCALAR_FAMILIES.find((family) => family.includes(keyword));
}

function compareField(
  message: string,
  { reader, writer }: Pair<ProtobufField | undefined>,
  isStrict: boolean,
): Reason | undefined {
  const reason = (kind: string, problem: string): Reason => ({
    kind,
    description: `Field '${(reader ?? writer)?.name}' of '${message}' ${problem}.`,
  });
  if (reader?.label === 'required' && (isStrict ? writer?.label !== 'required' : writer === undefined)) {
    return reason('REQUIRED_FIELD_ADDED', 'is required in the reader, but the writer may omit it');
  }
  if (reader === undefined && writer?.label === 'required') {
    return reason('REQUIRED_FIELD_REMOVED', 'is required in the writer, but the reader lacks it');
  }
  if (reader === undefined || writer === undefined) return undefined;
  const change = typeChange({ reader: reader.type, writer: writer.type });
  if (change !== undefined && (isStrict || change !== 'FIELD_BYTES_CHANGED_TO_STRING')) {
    const show = ({ type }: ProtobufField) => (type.kind === 'group' ? `group ${type.name}` : type.name);
    return reason(change, `has type ${show(reader)} in the reader, which cannot read the writer's ${show(writer)}`);
  }
  const isNumeric = familyOf(reader.type)?.includes('bytes') === false;
  const hasOtherLabel = isStrict
    ? (reader.label === 'repeated') !== (writer.label === 'repeated')
    : reader.hasLabel && writer.hasLabel && reader.label !== writer.label;
  if (isNumeric && hasOtherLabel) {
    return reason('FIELD_NUMERIC_LABEL_CHANGED', `is ${reader.label} in the reader, but ${writer.label} in the writer`);
  }
  if (isStrict && reader.label === 'required' && dropsValues({ reader: reader.type, writer: writer.type })) {
    return reason('REQUIRED_ENUM_VALUE_REMOVED', "is required, and the reader's enum lacks values of the writer");
  }
  return undefined;
}

/** Returns the kind of incompatibility between two types, if any. The fields of messages are compared separately. */
function typeChange({ reader, writer }: Pair<ProtobufType>): string | undefined {
  if (reader.kind === 'map' && writer.kind === 'map') {
    return (
      typeChange({ reader: reader.key, writer: writer.key }) ??
      typeChange({ reader: reader.value, writer: writer.value })
    );
  }
  if (familyOf(reader) === undefined || familyOf(writer) === undefined) {
    if (reader.kind !== writer.kind) return 'FIELD_KIND_CHANGED';
    return reader.name === writer.name ? undefined : 'FIELD_NAMED_TYPE_CHANGED';
  }
  if (familyOf(reader) !== familyOf(writer)) return 'FIELD_SCALAR_KIND_CHANGED';
  const needsUtf8 = reader.kind === 'scalar' && reader.verifiesUtf8;
  return needsUtf8 && writer.name === 'bytes' ? 'FIELD_BYTES_CHANGED_TO_STRING' : undefined;
}

/** Whether the reader has a closed enum that lacks a number which the writer may write. */
function dropsValues({ reader, writer }: Pair<ProtobufType>): boolean {
  if (reader.kind !== 'enum' || !reader.isClosed) return false;
  const known = new Set(reader.numbers);
  return writer.kind !== 'enum' || !writer.isClosed || writer.numbers.some((number) => !known.has(number));
}

/** Yields the names of the oneofs that lose data, each with the reason. */
function* compareOneofs(
  message: string,
  { reader, writer }: Pair<Fields>,
  isStrict: boolean,
): Generator<[string, Reason]> {
  const writerFields = [...writer.values()];
  for (const oneof of new Set([...reader.values()].flatMap((field) => field.oneof ?? []))) {
    const subject = `The reader's oneof '${oneof}' of '${message}'`;
    const before = writerFields.filter((field) => field.oneof === oneof);
    const kept = writerFields.filter((field) => reader.get(field.number)?.oneof === oneof);
    for (const { name } of before.filter((field) => reader.get(field.number)?.oneof !== oneof)) {
      yield [oneof, { kind: 'ONEOF_FIELD_REMOVED', description: `${subject} lacks the writer's field '${name}'.` }];
    }
    const moved = kept.filter((field) => field.oneof === undefined);
    const [first] = isStrict ? kept : moved;
    const other = kept.find(
      (field) => first !== undefined && field !== first && (field.oneof === undefined || field.oneof !== first.oneof),
    );
    if (other !== undefined) {
      const kind = (isStrict ? before.length > 0 : moved.length === 1)
        ? 'FIELD_MOVED_TO_EXISTING_ONEOF'
        : 'MULTIPLE_FIELDS_MOVED_TO_ONEOF';
      const description = `${subject} holds one of '${first?.name}' and '${other.name}', but the writer may set both.`;
      yield [oneof, { kind, description }];
    }
  }
}

import { ScalarType, type DescField, type DescMessage, type Message } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { FIELD_READERS, OPTIONAL_FIELDS } from './field-readers';

/**
 * A generated message after validation, as a read-only object without `$typeName`. Unless `FIELD_READERS` has another
 * rule for a field:
 *
 * - An integer is a safe `number`, also if it has 64 bits. It is not negative, but a `sint32` or `sint64` may be -1.
 * - A message-typed field is set, unless it is in `OPTIONAL_FIELDS`.
 */
export type Plain<M extends Message> = {
  readonly [Name in keyof M as Exclude<Name, keyof Message | RequiredName<M>>]: PlainField<M, Name>;
} & { readonly [Name in RequiredName<M>]: PlainValue<NonNullable<M[Name]>> };

type RequiredName<M> = Exclude<
  { [Name in keyof M]-?: NonNullable<M[Name]> extends Message ? Name : never }[keyof M],
  (typeof OPTIONAL_FIELDS)[number]
>;

type PlainField<M extends Message, Name extends keyof M> =
  typeof FIELD_READERS extends Record<M['$typeName'], Record<Name, (value: never) => infer Value>>
    ? Value | Extract<M[Name], undefined>
    : PlainValue<M[Name]>;

type PlainValue<Value> = Value extends bigint
  ? number
  : Value extends Message
    ? Plain<Value>
    : Value extends (infer Item)[]
      ? readonly PlainValue<Item>[]
      : Value;

type Fields = Record<string, unknown>;

const READERS: Readonly<Record<string, Readonly<Record<string, (value: never) => unknown>>>> = FIELD_READERS;
const { INT32, SINT32, INT64, SINT64 } = ScalarType;

/** Converts a decoded message to its `Plain` form. Throws MalformedInput if a field is invalid. */
export function toPlain(schema: DescMessage, message: Fields): Fields {
  const plain: Fields = {};
  for (const field of schema.fields) {
    const { localName } = field;
    const value = message[localName];
    const read = READERS[schema.typeName]?.[localName];
    if (value !== undefined) plain[localName] = read === undefined ? readValue(field, value) : read(value as never);
    else if (field.fieldKind === 'message' && !OPTIONAL_FIELDS.some((name) => name === localName))
      throw new MalformedInput(`${schema.typeName}.${field.name} is missing`);
  }
  return plain;
}

function readValue(field: DescField, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => readValue(field, item));
  if (field.message !== undefined) return toPlain(field.message, value as Fields);
  const { scalar } = field;
  const mayBeNone = scalar === SINT32 || scalar === SINT64;
  if (!mayBeNone && scalar !== INT32 && scalar !== INT64) return value;
  const number = Number(value);
  if (Number.isSafeInteger(number) && number >= (mayBeNone ? -1 : 0)) return number;
  throw new MalformedInput(`${field.parent.typeName}.${field.name} is out of range: ${value}`);
}

/** Converts the `Plain` form of a message to the argument of `create`. */
export function fromPlain(schema: DescMessage, plain: Fields): Fields {
  const message: Fields = {};
  for (const field of schema.fields) message[field.localName] = writeValue(field, plain[field.localName]);
  return message;
}

function writeValue(field: DescField, value: unknown): unknown {
  if (value === undefined) return undefined;
  if (Array.isArray(value)) return value.map((item) => writeValue(field, item));
  if (field.message !== undefined) return fromPlain(field.message, value as Fields);
  return field.scalar === INT64 || field.scalar === SINT64 ? BigInt(value as number) : value;
}

import { create, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { fromText, toText } from '@bufbuild/protobuf/txtpb';
import * as wkt from '@bufbuild/protobuf/wkt';
import { messageOf, SourceError } from './source-error';

const SCALAR_KEYWORDS = Object.keys(ScalarType).filter((key) => !/^\d/.test(key));

/** The scalar types by their keyword in `.proto` source. The numbers are those of `FieldDescriptorProto.Type`. */
export const SCALAR_TYPES: ReadonlyMap<string, number> = new Map(
  SCALAR_KEYWORDS.map((key) => [key.toLowerCase(), ScalarType[key as keyof typeof ScalarType]]),
);

/** Returns the keyword of a scalar type, e.g. `sint64`. */
export function scalarKeyword(type: number): string {
  return String(ScalarType[type]).toLowerCase();
}

/** A literal in `.proto` source. */
interface Literal {
  readonly text: string;
  readonly offset: number;
}

/** The wrapper type through which the parser of the text format reads a literal, by the keyword of the literal's type. */
const WRAPPERS: readonly [RegExp, DescMessage][] = [
  [/^(uint|fixed)32/, wkt.UInt32ValueSchema],
  [/^(uint|fixed)64/, wkt.UInt64ValueSchema],
  [/32/, wkt.Int32ValueSchema],
  [/64/, wkt.Int64ValueSchema],
  [/float|double/, wkt.DoubleValueSchema],
  [/bool/, wkt.BoolValueSchema],
  [/bytes/, wkt.BytesValueSchema],
];

/** Reads a literal of a scalar type, and returns it in the notation of `FieldDescriptorProto.default_value`. */
export function readLiteral(keyword: string, { text, offset }: Literal): string {
  const wrapper = WRAPPERS.find(([pattern]) => pattern.test(keyword))?.[1] ?? wkt.StringValueSchema;
  let value: unknown;
  try {
    ({ value } = fromText(wrapper, `value: ${text}`) as { value?: unknown });
  } catch (error) {
    throw new SourceError(`invalid ${keyword} value: ${messageOf(error)}`, offset);
  }
  if (value instanceof Uint8Array) return Array.from(value, escapeByte).join('');
  if (typeof value !== 'number') return String(value);
  return Object.is(value, -0) && wrapper === wkt.DoubleValueSchema
    ? '-0'
    : String(value).replace('Infinity', 'inf').replace('NaN', 'nan');
}

/** Returns a string as a literal of `.proto` source. */
export function quote(value: string): string {
  const line = toText(wkt.StringValueSchema, create(wkt.StringValueSchema, { value }));
  return line.slice('value: '.length).trimEnd() || '""';
}

/** Removes the plus sign from each exponent outside of strings, because Confluent's Java client cannot parse it. */
export function withoutPlusSigns(value: string): string {
  return value.replace(/("(?:[^"\\]+|\\.)*"?|'(?:[^'\\]+|\\.)*'?)|(?<=[\d.][eE])\+/g, '$1');
}

function escapeByte(byte: number): string {
  const character = String.fromCharCode(byte);
  return /[^ -~]|["'\\]/.test(character) ? `\\${byte.toString(8).padStart(3, '0')}` : character;
}

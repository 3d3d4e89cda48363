import { ByteReader, MalformedInput } from '@milena/bytes';
import { unreachable } from '@milena/model';
import type { Field, Fields, Message, ScalarType } from './field';
import { specialize } from './specialize';
import { includesVersion } from './version-range';

/** Maximum number of tagged fields in one section. No Kafka message defines more than four. */
const TAGGED_FIELDS_MAX = 64;
/**
 * Maximum string length in bytes. Non-flexible versions cannot encode more, and Kafka applies the limit to flexible
 * ones too.
 */
const STRING_BYTES_MAX = 0x7fff;
/** UTF-8 size of the replacement character (U+FFFD) that an invalid byte decodes to. */
const REPLACEMENT_BYTES = 3;
/**
 * A string counts as one extra element per this many bytes, because it is decoded, hashed, compared and often sent
 * back.
 */
const STRING_BYTES_PER_ELEMENT = 64;

/** The maximum number of elements in one message, and the message name to use in the error. */
export interface ElementLimit {
  readonly name: string;
  readonly elementsMax: number;
}

const NO_LIMIT: ElementLimit = { name: 'message', elementsMax: Infinity };

/** The state shared by all field readers of one message version. */
interface Reading {
  readonly version: number;
  readonly flexible: boolean;
  /** The limit of the current message. */
  limit: ElementLimit;
  /** How many more elements the current message may contain. */
  elementsLeft: number;
}

/** Reads one value. `bytesMin` is its minimum size on the wire, used to validate declared array lengths. */
interface ValueReader {
  readonly bytesMin: number;
  readonly read: (reader: ByteReader) => unknown;
}

/** Decodes one version of a message. Throws MalformedInput. Allocations are bounded by the size of the input. */
export interface MessageReader<F extends Fields> {
  /** `limit` replaces the one that the reader was compiled with. */
  read(reader: ByteReader, limit?: ElementLimit): Message<F>;
}

/**
 * Compiles the decoder of `fields` at `version`. Flexible versions have compact lengths and tagged fields (KIP-482).
 * `limit` counts the elements of all arrays of a message, its tagged fields, and every full 64 bytes of each string.
 */
export function compileMessageReader<F extends Fields>(
  fields: F,
  version: number,
  flexible: boolean,
  limit = NO_LIMIT,
): MessageReader<F> {
  const reading = { version, flexible, limit, elementsLeft: 0 };
  const message = fieldsReader(fields, reading);
  return {
    read(reader, current = limit) {
      reading.limit = current;
      reading.elementsLeft = current.elementsMax;
      return message.read(reader) as Message<F>;
    },
  };
}

/** Skips a tagged field section in which no tag is known. */
export function skipTaggedFields(reader: ByteReader): void {
  readTaggedFields(reader, NO_TAGS, {});
}

const NO_TAGS: ReadonlyMap<number, NamedReader> = new Map();

interface NamedReader {
  readonly name: string;
  readonly value: ValueReader;
}

function fieldsReader(fields: Fields, reading: Reading): ValueReader {
  const { version, flexible } = reading;
  const bindings: Record<string, unknown> = {};
  const properties: string[] = [];
  const tagged = new Map<number, NamedReader>();
  let bytesMin = flexible ? 1 : 0;
  for (const [name, field] of Object.entries(fields)) {
    const present = includesVersion(field.versions, version);
    const value = present ? fieldReader(field, reading) : undefined;
    const inLine = value !== undefined && field.tag === undefined;
    if (value !== undefined && field.tag !== undefined) tagged.set(field.tag, { name, value });
    if (inLine) bytesMin += value.bytesMin;
    const variable = `field${properties.length}`;
    bindings[variable] = inLine ? value.read : field.defaultValue;
    properties.push(`${JSON.stringify(name)}: ${variable}${inLine ? '(reader)' : ''}`);
  }
  const readInLine = specialize<(reader: ByteReader) => Record<string, unknown>>(
    `(reader) => ({ ${properties.join(', ')} })`,
    bindings,
  );
  return {
    bytesMin,
    read(reader) {
      const message = readInLine(reader);
      if (flexible) countElements(reading, readTaggedFields(reader, tagged, message));
      return message;
    },
  };
}

/**
 * Reads a tagged field section and returns its number of fields. Tags must be strictly ascending; unknown ones are
 * skipped.
 */
function readTaggedFields(
  reader: ByteReader,
  known: ReadonlyMap<number, NamedReader>,
  message: Record<string, unknown>,
): number {
  const count = reader.unsignedVarint();
  if (count > TAGGED_FIELDS_MAX) throw new MalformedInput(`too many tagged fields: ${count}`);
  let previous = -1;
  for (let index = 0; index < count; index++) {
    const tag = reader.unsignedVarint();
    if (tag <= previous) throw new MalformedInput(`tagged fields are out of order: tag ${tag} after tag ${previous}`);
    previous = tag;
    const size = reader.unsignedVarint();
    const from = reader.position;
    reader.skip(size);
    const field = known.get(tag);
    if (field === undefined) continue;
    const inner = new ByteReader(reader.buffer, from, from + size);
    message[field.name] = field.value.read(inner);
    if (inner.remaining > 0) throw new MalformedInput(`${inner.remaining} bytes left over in tag ${tag}`);
  }
  return count;
}

function countElements(reading: Reading, count: number): void {
  if (count === 0) return;
  reading.elementsLeft -= count;
  if (reading.elementsLeft >= 0) return;
  const { name, elementsMax } = reading.limit;
  throw new MalformedInput(`the ${name} has more than ${elementsMax} elements; split it into smaller ones`);
}

function fieldReader(field: Field, reading: Reading): ValueReader {
  const { version } = reading;
  const nullable = includesVersion(field.nullableIn, version);
  const { shape } = field;
  switch (shape.kind) {
    case 'scalar':
      return scalarReader(shape.type, nullable, reading);
    case 'list':
      return arrayReader(scalarReader(shape.type, false, reading), nullable, reading);
    case 'array':
      return arrayReader(fieldsReader(shape.fields, reading), nullable, reading);
    case 'struct': {
      const value = fieldsReader(shape.fields, reading);
      return nullable ? nullableStructReader(value) : value;
    }
    default:
      return unreachable(shape);
  }
}

/** An untagged nullable struct starts with one byte: 1 if it is present, -1 if it is null. */
function nullableStructReader(value: ValueReader): ValueReader {
  return { bytesMin: 1, read: (reader) => (reader.int8() < 0 ? null : value.read(reader)) };
}

function scalarReader(type: ScalarType, nullable: boolean, reading: Reading): ValueReader {
  const { flexible } = reading;
  switch (type) {
    case 'bool':
      return { bytesMin: 1, read: (reader) => reader.boolean() };
    case 'int8':
      return { bytesMin: 1, read: (reader) => reader.int8() };
    case 'int16':
      return { bytesMin: 2, read: (reader) => reader.int16() };
    case 'uint16':
      return { bytesMin: 2, read: (reader) => reader.uint16() };
    case 'int32':
      return { bytesMin: 4, read: (reader) => reader.int32() };
    case 'int64':
      return { bytesMin: 8, read: (reader) => reader.int64() };
    case 'int64Clamped':
      return { bytesMin: 8, read: (reader) => reader.int64Clamped() };
    case 'int64Exact':
      return { bytesMin: 8, read: (reader) => reader.int64Exact() };
    case 'float64':
      return { bytesMin: 8, read: (reader) => reader.float64() };
    case 'uuid':
      return { bytesMin: 16, read: (reader) => reader.bytes(16).toString('base64url') };
    case 'string': {
      const readLength = flexible ? compactLength : (reader: ByteReader) => reader.int16();
      return {
        bytesMin: flexible ? 1 : 2,
        read(reader) {
          const length = readLength(reader);
          if (length < 0) return absent(length, nullable);
          const value = text(reader, length);
          countElements(reading, Math.floor(length / STRING_BYTES_PER_ELEMENT));
          return value;
        },
      };
    }
    case 'bytes':
    case 'records': {
      const readLength = flexible ? compactLength : (reader: ByteReader) => reader.int32();
      return {
        bytesMin: flexible ? 1 : 4,
        read(reader) {
          const length = readLength(reader);
          return length < 0 ? absent(length, nullable) : reader.bytes(length);
        },
      };
    }
    default:
      return unreachable(type);
  }
}

/** Reads every kind of array. The declared length must fit into the remaining bytes before anything is allocated. */
function arrayReader(element: ValueReader, nullable: boolean, reading: Reading): ValueReader {
  const { flexible } = reading;
  const elementBytesMin = Math.max(1, element.bytesMin);
  return {
    bytesMin: flexible ? 1 : 4,
    read(reader) {
      const count = flexible ? compactLength(reader) : reader.int32();
      if (count < 0) return absent(count, nullable);
      if (count > reader.remaining / elementBytesMin) {
        throw new MalformedInput(`array declares ${count} elements, but only ${reader.remaining} bytes remain`);
      }
      countElements(reading, count);
      const elements: unknown[] = [];
      for (let index = 0; index < count; index++) elements.push(element.read(reader));
      return elements;
    },
  };
}

/**
 * Reads a string and checks that it can be encoded again: replacement characters for invalid UTF-8 can make it longer.
 */
function text(reader: ByteReader, length: number): string {
  const value = length > STRING_BYTES_MAX ? undefined : reader.utf8(length);
  const mayHaveGrown = length * REPLACEMENT_BYTES > STRING_BYTES_MAX;
  if (value === undefined || (mayHaveGrown && Buffer.byteLength(value) > STRING_BYTES_MAX)) {
    throw new MalformedInput(`a string of ${length} bytes is too long`);
  }
  return value;
}

/** Reads a compact length, which is encoded as the length plus one, so that zero means null. */
function compactLength(reader: ByteReader): number {
  return reader.unsignedVarint() - 1;
}

function absent(length: number, nullable: boolean): null {
  if (length === -1 && nullable) return null;
  throw new MalformedInput(length === -1 ? 'null where null is not allowed' : `negative length ${length}`);
}

import { MalformedInput } from '@milena/bytes';

/** A parsed JSON object whose fields are not validated yet. */
export type JsonObject = Readonly<Record<string, unknown>>;

/** Validates the type of a JSON value. Throws MalformedInput, with `what` as the name of the value. */
type ReadValue<T> = (value: unknown, what: string) => T;

/**
 * Encodes a JSON object as znode data. Callers order the fields as Kafka 3.x does, so that equal content has equal
 * bytes. Partitions and config keys, which Kafka writes in hash order, are sorted.
 */
export function jsonBody(value: object): Buffer {
  return Buffer.from(JSON.stringify(value), 'utf8');
}

/** Parses the data of a znode that must hold a JSON object. */
export function readJsonBody(data: Buffer | undefined): JsonObject {
  if (data === undefined) throw new MalformedInput('znode has no data');
  let value: unknown;
  try {
    value = JSON.parse(data.toString('utf8'));
  } catch (cause) {
    throw new MalformedInput('data is not valid JSON', { cause });
  }
  return object(value, 'data');
}

/** Reads a required field. Throws MalformedInput if it is absent or null. */
export function required<T>(fields: JsonObject, name: string, read: ReadValue<T>): T {
  const value = optional(fields, name, read);
  if (value === undefined) throw new MalformedInput(`${name} is missing`);
  return value;
}

/** Reads an optional field. Returns undefined if it is absent or null. */
export function optional<T>(fields: JsonObject, name: string, read: ReadValue<T>): T | undefined {
  const value = Object.hasOwn(fields, name) ? fields[name] : undefined;
  return value === undefined || value === null ? undefined : read(value, name);
}

function object(value: unknown, what: string): JsonObject {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new MalformedInput(`${what} is not an object`);
  return value as JsonObject;
}

export function text(value: unknown, what: string): string {
  if (typeof value !== 'string') throw new MalformedInput(`${what} is not a string`);
  return value;
}

/** Validates that a JSON value is a 32-bit integer. */
export function integer(value: unknown, what: string): number {
  if (typeof value !== 'number' || (value | 0) !== value) throw new MalformedInput(`${what} is not an integer`);
  return value;
}

/** Validates that a JSON value is a non-negative integer, such as a broker id or an epoch. */
export function natural(value: unknown, what: string): number {
  const number = integer(value, what);
  if (number < 0) throw new MalformedInput(`${what} is negative`);
  return number;
}

/** Returns a validator for an array whose items are validated by `read`. */
export function listOf<T>(read: ReadValue<T>): ReadValue<readonly T[]> {
  return (value, what) => {
    if (!Array.isArray(value)) throw new MalformedInput(`${what} is not an array`);
    return value.map((item) => read(item, what));
  };
}

/** Returns a validator that converts an object into a map, in key order, and validates the values with `read`. */
export function mapOf<T>(read: ReadValue<T>): ReadValue<ReadonlyMap<string, T>> {
  return (value, what) => new Map(Object.entries(object(value, what)).map(([key, item]) => [key, read(item, key)]));
}

import { MalformedInput } from '@milena/bytes';

/** A JSON object whose fields nobody has looked at yet. */
export type JsonObject = Readonly<Record<string, unknown>>;

/** Gives a value the type it must have; MalformedInput when it has another. `what` names it in the error. */
type ReadValue<T> = (value: unknown, what: string) => T;

/**
 * The data of a znode that holds a JSON object. Its fields stand in the order that Kafka 3.x gives them, so that the same
 * content has the same bytes; partitions and config keys, which Kafka leaves in the order of its hash tables, stand sorted.
 */
export function jsonBody(value: object): Buffer {
  return Buffer.from(JSON.stringify(value), 'utf8');
}

/** Parses the data of a znode that must hold a JSON object. */
export function readJsonBody(data: Buffer | undefined): JsonObject {
  if (data === undefined) throw new MalformedInput('it has no data');
  let value: unknown;
  try {
    value = JSON.parse(data.toString('utf8'));
  } catch (cause) {
    throw new MalformedInput('it is no JSON', { cause });
  }
  return object(value, 'it');
}

/** A field that must be there. */
export function required<T>(fields: JsonObject, name: string, read: ReadValue<T>): T {
  const value = optional(fields, name, read);
  if (value === undefined) throw new MalformedInput(`${name} is missing`);
  return value;
}

/** A field that may be absent or null. */
export function optional<T>(fields: JsonObject, name: string, read: ReadValue<T>): T | undefined {
  const value = Object.hasOwn(fields, name) ? fields[name] : undefined;
  return value === undefined || value === null ? undefined : read(value, name);
}

/** An object. */
function object(value: unknown, what: string): JsonObject {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new MalformedInput(`${what} is no object`);
  return value as JsonObject;
}

/** A text. */
export function text(value: unknown, what: string): string {
  if (typeof value !== 'string') throw new MalformedInput(`${what} is no text`);
  return value;
}

/** A 32-bit integer. */
export function integer(value: unknown, what: string): number {
  if (typeof value !== 'number' || (value | 0) !== value) throw new MalformedInput(`${what} is no integer`);
  return value;
}

/** An integer of 0 or more: a broker id, an epoch. */
export function natural(value: unknown, what: string): number {
  const number = integer(value, what);
  if (number < 0) throw new MalformedInput(`${what} is negative`);
  return number;
}

/** A list of what `read` reads. */
export function listOf<T>(read: ReadValue<T>): ReadValue<readonly T[]> {
  return (value, what) => {
    if (!Array.isArray(value)) throw new MalformedInput(`${what} is no list`);
    return value.map((item) => read(item, what));
  };
}

/** An object as a map of what `read` reads, in the order in which it stands there. */
export function mapOf<T>(read: ReadValue<T>): ReadValue<ReadonlyMap<string, T>> {
  return (value, what) => new Map(Object.entries(object(value, what)).map(([key, item]) => [key, read(item, key)]));
}

import { nearestKey } from '@milena/config-schema';

/** Throws unless `given` is an object that has no other properties than `known`. `of` names it in the message. */
export function checkPropertyNames<Name extends string>(
  given: unknown,
  known: readonly Name[],
  of: string,
): asserts given is Readonly<Partial<Record<Name, unknown>>> {
  if (typeof given !== 'object' || given === null)
    throw new Error(`${of} must be an object with the properties ${known.join(', ')}`);
  const unknown = Object.keys(given).find((name) => !known.some((each) => each === name));
  if (unknown === undefined) return;
  const nearest = nearestKey(unknown, known);
  throw new Error(
    `unknown property ${unknown} in ${of}; ${nearest === undefined ? `valid properties are ${known.join(', ') || 'none'}` : `did you mean ${nearest}?`}`,
  );
}

/** Throws unless `value` is undefined or an integer from `min` to `max`. */
export function checkIntegerInRange(
  name: string,
  value: unknown,
  [min, max]: readonly [number, number],
): asserts value is number | undefined {
  if (value === undefined || (typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max))
    return;
  throw new Error(`${name} must be an integer from ${min} to ${max}, got ${JSON.stringify(value)}`);
}

/** Returns the properties of an optional object. Throws for any other value. */
export function entriesOf(name: string, given: unknown): readonly (readonly [string, unknown])[] {
  if (given === undefined || given === null) return [];
  if (typeof given !== 'object' || Array.isArray(given)) throw new Error(`${name} must be an object`);
  return Object.entries(given);
}

/** Returns the properties of an optional object with their values as text, as config keys and variables need them. */
export function textsOf(name: string, given: unknown): Readonly<Record<string, string>> {
  const entries = entriesOf(name, given);
  const [nested] = entries.find(([, value]) => [value].flat().some((item) => typeof item === 'object' && item)) ?? [];
  if (nested !== undefined) throw new Error(`${nested} in ${name} must be a single value; write a key with its dots`);
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

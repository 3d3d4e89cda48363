import { checkIntegerInRange, checkPropertyNames } from '@milena/seed';
import { milliseconds } from '../api/duration';
import type { Duration } from '../api/options';

/**
 * Validates a parameter of a control request, and returns it as its command takes it. Throws an error that contains
 * `name`. `Sent` is the type that the handle may send; what arrives can be anything.
 */
type Parameter<Sent, Value = Sent> = (given: Sent, name: string) => Value;
type Shape = Readonly<Record<string, Parameter<never, unknown>>>;
type SentAs<Of extends Shape> = { readonly [Name in keyof Of]?: Parameters<Of[Name]>[0] | undefined };
type OptionalIn<Of extends Shape> = {
  [Name in keyof Of]: undefined extends ReturnType<Of[Name]> ? Name : never;
}[keyof Of];
type ValuesOf<Of extends Shape> = { readonly [Name in Exclude<keyof Of, OptionalIn<Of>>]: ReturnType<Of[Name]> } & {
  readonly [Name in OptionalIn<Of>]?: Exclude<ReturnType<Of[Name]>, undefined>;
};

function reject(name: string, expected: string, given: unknown): never {
  throw new Error(
    given === undefined ? `${name} is required` : `${name} must be ${expected}, got ${JSON.stringify(given)}`,
  );
}

/** A string. */
export const text: Parameter<string> = (given, name) =>
  typeof given === 'string' ? given : reject(name, 'a string', given);

/** True or false. */
export const flag: Parameter<boolean> = (given, name) =>
  typeof given === 'boolean' ? given : reject(name, 'true or false', given);

/** An integer that is not negative. */
export const count: Parameter<number> = (given, name) => {
  checkIntegerInRange(name, given, [0, Number.MAX_SAFE_INTEGER]);
  return given ?? reject(name, 'an integer', given);
};

/** A `Duration`, which the command gets in milliseconds. */
export const duration: Parameter<Duration, number> = (given, name) =>
  typeof given === 'number' || typeof given === 'string'
    ? milliseconds(given, name)
    : reject(name, 'a duration', given);

/** A required value that the command validates itself. */
export const anything: Parameter<unknown> = (given, name) => given ?? reject(name, 'set', given);

/** An array of values of one kind. */
export function listOf<Sent, Value>(item: Parameter<Sent, Value>): Parameter<readonly Sent[], Value[]> {
  return (given, name) =>
    Array.isArray(given)
      ? given.map((each: Sent, index) => item(each, `${name}[${index}]`))
      : reject(name, 'an array', given);
}

/** A parameter that may be absent or null. */
export function optional<Sent, Value>(of: Parameter<Sent, Value>): Parameter<Sent | undefined, Value | undefined> {
  return (given, name) => (given === undefined || given === null ? undefined : of(given, name));
}

/** A parameter that is `fallback` if it is absent or null. */
export function withDefault<Sent, Value>(of: Parameter<Sent, Value>, fallback: NoInfer<Sent>): Parameter<Sent, Value> {
  return (given, name) => of(given ?? fallback, name);
}

/** Defines a method of the control protocol, which calls `run` only with the valid parameters of `shape`. */
export function command<Of extends Shape, Result>(shape: Of, run: (values: ValuesOf<Of>) => Result) {
  return (given: SentAs<Of>): Result => {
    const sent: unknown = given;
    checkPropertyNames(sent, Object.keys(shape), 'params');
    const values = Object.entries(shape).map(
      ([name, parameter]) => [name, parameter(sent[name] as never, name)] as const,
    );
    return run(Object.fromEntries(values.filter(([, value]) => value !== undefined)) as ValuesOf<Of>);
  };
}

import type { Result } from '@milena/model';

/**
 * How the text of a key is read. `long` is Kafka's 64-bit integer: its text is kept, its number saturates. `class` and
 * `password` are texts that Kafka describes as such.
 */
export type ValueType =
  'boolean' | 'short' | 'int' | 'long' | 'double' | 'string' | 'enum' | 'list' | 'class' | 'password';

/** What a running server does with a changed value: Kafka's three update modes. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

/** Everything known of one configuration key. Texts are as a properties file writes them. */
export interface KeyDefinition {
  readonly type: ValueType;
  /** Text of the default. Absent: the key has none, and reads as undefined unless it is `required`. */
  readonly default?: string;
  /** Set where a server cannot start without the key. */
  readonly required?: true;
  /** Smallest number allowed. */
  readonly min?: number;
  /** Largest number allowed. */
  readonly max?: number;
  /** A number outside of `min` and `max` that is allowed too, with a meaning of its own. */
  readonly also?: number;
  /** The only texts allowed, of an enum or of each item of a list. */
  readonly values?: readonly string[];
  /** What a text looks like, or the items of a list joined by commas. */
  readonly form?: { readonly pattern: RegExp; readonly text: string };
  /** Parser of a text with a grammar of its own. Its error message continues a sentence that begins with the key. */
  readonly syntax?: (text: string) => Result<unknown>;
  readonly unit?: 'milliseconds' | 'minutes' | 'hours' | 'bytes';
  /** Who reads the key: `both` are broker and controller, `all` every role, `zookeeper mode` a broker of that mode. */
  readonly scope:
    | 'broker'
    | 'controller'
    | 'both'
    | 'gateway'
    | 'zookeeper'
    | 'zookeeper mode'
    | 'all'
    | 'topic'
    | 'group'
    | 'client metrics';
  readonly update: UpdateMode;
  /** Set where the value must never be shown. */
  readonly sensitive?: true;
  /** Why there is nothing to do for the key. It is checked, kept and shown all the same, and no code can read it. */
  readonly idle?: string;
  /** One or two sentences for docs/reference/configuration.md. */
  readonly doc: string;
  /** Why our default or meaning differs from Kafka's, where it does. */
  readonly differs?: string;
}

/** Definitions by key. */
export type KeyTable = Readonly<Record<string, KeyDefinition>>;

/** Keys of a table whose type is one of `Type` and that have an effect. */
export type KeyOfType<Table extends KeyTable, Type extends ValueType> = {
  [Key in keyof Table & string]: Table[Key] extends { readonly idle: string }
    ? never
    : Table[Key]['type'] extends Type
      ? Key
      : never;
}[keyof Table & string];

/** `Value`, or undefined too where the key has neither a default nor to be given. */
export type Present<Definition extends KeyDefinition, Value> = Definition extends
  { readonly default: string } | { readonly required: true }
  ? Value
  : Value | undefined;

import type { ProcessRole, Result } from '@milena/model';

/**
 * The type of a config value. `long` is Kafka's 64-bit integer: its text is preserved and its number is clamped to the
 * safe range. `class` and `password` are strings that DescribeConfigs reports with those types.
 */
export type ValueType =
  'boolean' | 'short' | 'int' | 'long' | 'double' | 'string' | 'enum' | 'list' | 'class' | 'password';

/** Whether and at what level a config can be updated dynamically: Kafka's three update modes (KIP-226). */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

/** The definition of one config, like Kafka's ConfigDef.ConfigKey. Values are written as in a properties file. */
export interface KeyDefinition {
  readonly type: ValueType;
  /** The default value. If absent, the config reads as undefined unless it is `required`. */
  readonly default?: string;
  /** Set if a node cannot start without this config. */
  readonly required?: true;
  /** Smallest number allowed. */
  readonly min?: number;
  /** Largest number allowed. */
  readonly max?: number;
  /** A special value, such as -1, that is allowed although it is outside `min` and `max`. */
  readonly also?: number;
  /** The allowed values of an enum, or of each item of a list. */
  readonly values?: readonly string[];
  /** Set if an enum is valid in any case, as with Kafka's CaseInsensitiveValidString. `values` are in lower case. */
  readonly ignoresCase?: true;
  /** Set for a list of directories, in which `\,` is a comma of a directory's name. */
  readonly escapesCommas?: true;
  /**
   * The required format of a string, or of a list's items joined by commas, with its description for error messages.
   */
  readonly form?: { readonly pattern: RegExp; readonly text: string };
  /**
   * Parser for a value with its own grammar. Its error message continues a sentence that begins with the config name.
   */
  // eslint-disable-next-line house/required-callbacks -- a column of the key tables, which are checked as literals
  readonly syntax?: (text: string) => Result<unknown>;
  readonly unit?: 'milliseconds' | 'minutes' | 'hours' | 'bytes';
  /**
   * Which role or resource uses the config: `both` is broker and controller, `all` is every role, and `zookeeper mode`
   * is a broker in ZooKeeper mode.
   */
  readonly scope: ProcessRole | 'both' | 'zookeeper mode' | 'all' | 'topic' | 'group' | 'client metrics';
  readonly update: UpdateMode;
  /** Set if the value must never be shown, as for a password. */
  readonly sensitive?: true;
  /**
   * Why the config has no effect in Milena. It is still validated, stored and described, but code cannot read its typed
   * value.
   */
  readonly idle?: string;
  /** One or two sentences for docs/reference/configuration.md. */
  readonly doc: string;
  /** Why our default or meaning differs from Kafka's, where it does. */
  readonly differs?: string;
}

/** Definitions by key. */
export type KeyTable = Readonly<Record<string, KeyDefinition>>;

/** The names in a table that have one of the types `Type` and that have an effect. */
export type KeyOfType<Table extends KeyTable, Type extends ValueType> = {
  [Key in keyof Table & string]: Table[Key] extends { readonly idle: string }
    ? never
    : Table[Key]['type'] extends Type
      ? Key
      : never;
}[keyof Table & string];

/** `Value` if the config has a default or is required, and otherwise `Value | undefined`. */
export type Present<Definition extends KeyDefinition, Value> = Definition extends
  { readonly default: string } | { readonly required: true }
  ? Value
  : Value | undefined;

/** Looks up a name, which may come from a client, in a table of configs. Returns undefined for an unknown name. */
export function definitionIn(table: Readonly<Record<string, KeyDefinition>>, key: string): KeyDefinition | undefined {
  return Object.hasOwn(table, key) ? table[key] : undefined;
}

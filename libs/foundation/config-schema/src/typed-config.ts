import { invariant } from '@milena/model';
import type { SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import type { ConfigOrigin, ConfigValue } from './config-value';
import type { KeyOfType, KeyTable, Present } from './key-definition';

/**
 * Typed access to validated config values. Each accessor accepts only configs of its type, and returns undefined only
 * for an optional config without a default. A long above 2^53 reads as Number.MAX_SAFE_INTEGER; `text` returns it
 * exactly.
 */
export class TypedConfig<Table extends KeyTable> {
  readonly #values: ReadonlyMap<string, ConfigValue>;
  /** The fallback for configs that are not in `#values`. */
  readonly #base: TypedConfig<Table> | undefined;

  constructor(values: ReadonlyMap<string, ConfigValue>, base?: TypedConfig<Table>) {
    this.#values = values;
    this.#base = base;
  }

  /** The value of a config of type short, int, long or double. */
  number<Key extends KeyOfType<Table, 'short' | 'int' | 'long' | 'double'>>(key: Key): Present<Table[Key], number> {
    return this.#parsed(key) as Present<Table[Key], number>;
  }

  boolean<Key extends KeyOfType<Table, 'boolean'>>(key: Key): Present<Table[Key], boolean> {
    return this.#parsed(key) as Present<Table[Key], boolean>;
  }

  /** The value of a config of type string or enum. */
  string<Key extends KeyOfType<Table, 'string' | 'enum'>>(key: Key): Present<Table[Key], string> {
    return this.#parsed(key) as Present<Table[Key], string>;
  }

  list<Key extends KeyOfType<Table, 'list'>>(key: Key): Present<Table[Key], readonly string[]> {
    return this.#parsed(key) as Present<Table[Key], readonly string[]>;
  }

  /** The unparsed value of a config of any type. */
  text<Key extends keyof Table & string>(key: Key): Present<Table[Key], string> {
    return this.#value(key).text as Present<Table[Key], string>;
  }

  origin(key: keyof Table & string): ConfigOrigin {
    return this.#value(key).origin;
  }

  /** Whether the config was set explicitly, as opposed to having its default. */
  isGiven(key: keyof Table & string): boolean {
    return this.#value(key).origin.source !== 'default';
  }

  /**
   * Returns this configuration with some values overridden. It copies nothing, because it is called for every partition
   * that opens.
   */
  with(values: ReadonlyMap<string, ConfigValue>): TypedConfig<Table> {
    return values.size === 0 ? this : new TypedConfig(values, this);
  }

  #parsed(key: string): ConfigValue['parsed'] {
    return this.#value(key).parsed;
  }

  #value(key: string): ConfigValue {
    const value = this.#values.get(key);
    if (value === undefined && this.#base !== undefined) return this.#base.#value(key);
    invariant(value !== undefined, 'the key must be in the configuration table', { key });
    return value;
  }
}

/** The configuration of a process. */
export type ServerConfig = TypedConfig<typeof SERVER_KEYS>;

/** The effective configuration of one topic, with inherited values and defaults filled in. */
export type TopicConfig = TypedConfig<typeof TOPIC_KEYS>;

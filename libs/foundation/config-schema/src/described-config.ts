import type { ValueType } from './key-definition';

/** The wire values of Kafka's ConfigSource, which DescribeConfigs returns to show where a value was set. */
export const CONFIG_SOURCES = {
  topic: 1,
  broker: 2,
  cluster: 3,
  static: 4,
  default: 5,
  logger: 6,
  'client metrics': 7,
  group: 8,
} as const;

/**
 * Where a config value was set: on the resource itself, dynamically for one broker or the cluster, statically at
 * startup, or nowhere (the default).
 */
export type ConfigSource = keyof typeof CONFIG_SOURCES;

/** A config synonym in DescribeConfigs (KIP-226): one of the values that can apply to a config, with its source. */
export interface ConfigSynonym {
  /** The name under which the value was set. For a topic config this can be the name of a broker config. */
  readonly name: string;
  /** Undefined if the value is sensitive. */
  readonly value: string | undefined;
  readonly source: ConfigSource;
}

/** One config as DescribeConfigs returns it, with its effective value and the source of that value. */
export interface DescribedConfig {
  readonly name: string;
  /** Undefined if the config has no value or is sensitive. */
  readonly value: string | undefined;
  readonly source: ConfigSource;
  /** Whether changing the config requires a restart. */
  readonly readOnly: boolean;
  readonly sensitive: boolean;
  /** Undefined for an unknown config. */
  readonly type: ValueType | undefined;
  readonly doc: string | undefined;
  /** All values that can apply to the config, in order of precedence. */
  readonly synonyms: readonly ConfigSynonym[];
}

/** Converts a described config to the form in which nodes exchange it, with Kafka's source ids. */
export function withSourceIds({ name, value, source, readOnly, sensitive, doc = '', synonyms }: DescribedConfig) {
  return {
    name,
    value,
    readOnly,
    sensitive,
    source: CONFIG_SOURCES[source],
    documentation: doc,
    synonyms: synonyms.map((synonym) => ({ ...synonym, source: CONFIG_SOURCES[synonym.source] })),
  };
}

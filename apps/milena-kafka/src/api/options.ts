/** Milliseconds, or a number with its unit: `'500ms'`, `'30s'`, `'5m'`, `'2h'`, `'7d'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

/** Kafka's configuration keys with their values. */
export type Config = Readonly<Record<string, string | number | boolean>>;

/** Text is written as UTF-8, bytes as they are, a Date as its ISO text, anything else as JSON. */
export type Content = string | Uint8Array | number | boolean | object | null;

/** A record to write. Without a partition its key decides, as in Java's client and kafkajs; without both it goes to the first. */
export interface NewMessage {
  readonly key?: Content;
  readonly value: Content;
  readonly headers?: Readonly<Record<string, Content>>;
  readonly partition?: number;
  /** Milliseconds since 1970; the brokers' present by default. */
  readonly timestamp?: number;
}

/** A record to write, or only its value as text or bytes. An object is always a record: write JSON as `{ value: object }`. */
export type MessageInput = NewMessage | string | Uint8Array;

/** A topic to create. */
export interface TopicOptions {
  /** `num.partitions` by default, which is 1. */
  readonly partitions?: number;
  /** As many as there are brokers, up to 3, by default. */
  readonly replicationFactor?: number;
  readonly config?: Config;
  /** What is in it from the beginning. */
  readonly messages?: readonly MessageInput[];
}

/** Topics by name, or only their names. */
export type Topics = Readonly<Record<string, TopicOptions | null>> | readonly string[];

/** What a cluster is started with. */
export interface KafkaOptions {
  readonly topics?: Topics;
  /** 1 to 9; 1 by default. */
  readonly brokers?: number;
  /** Of the first broker, the others follow; any that are free by default. */
  readonly port?: number;
  /** A folder in which everything is kept for the next start; without one it is in memory, up to 1 GiB a broker. */
  readonly dataDir?: string;
  /**
   * Any key of a Kafka broker, except those for listeners, log directories, TLS and ACLs. With `sasl.enabled.mechanisms`,
   * clients must authenticate, with the security protocol SASL_PLAINTEXT.
   */
  readonly config?: Config;
  /** The same as `KAFKA_*` or `KAFKA_CFG_*` variables; what does not apply is left out, and `config` holds over them. */
  readonly env?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** False for Kafka's own times in groups: three seconds until the first rebalance, a session until a dead member is let go. */
  readonly developmentDefaults?: boolean;
  /** From which level on the brokers' log goes to stderr; nothing does by default. */
  readonly log?: 'debug' | 'info' | 'warn' | 'error';
}

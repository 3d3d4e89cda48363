/** Milliseconds, or a number with its unit: `'500ms'`, `'30s'`, `'5m'`, `'2h'`, `'7d'`. */
export type Duration = number | `${number}${'ms' | 's' | 'm' | 'h' | 'd'}`;

/** Kafka configuration keys and their values. */
export type Config = Readonly<Record<string, string | number | boolean>>;

/**
 * A record key, value or header value. Strings are written as UTF-8, bytes unchanged, a Date as its ISO string,
 * anything else as JSON.
 */
export type Content = string | Uint8Array | number | boolean | object | null;

/**
 * A record to write. Without `partition`, the key is hashed as in the Java client and kafkajs. A record with neither
 * goes to partition 0.
 */
export interface NewMessage {
  readonly key?: Content;
  readonly value: Content;
  readonly headers?: Readonly<Record<string, Content>>;
  readonly partition?: number;
  /** Record timestamp in milliseconds since the Unix epoch. Default: the brokers' current time. */
  readonly timestamp?: number;
}

/**
 * A record to write, or only its value as a string or bytes. An object is always taken as a record: write a JSON value
 * as `{ value: object }`.
 */
export type MessageInput = NewMessage | string | Uint8Array;

/** A topic to create. */
export interface TopicOptions {
  /** Number of partitions. Default: `num.partitions`, which is 1. */
  readonly partitions?: number;
  /** Replication factor. Default: `default.replication.factor` if it is set, else the number of brokers, up to 3. */
  readonly replicationFactor?: number;
  /** Topic configuration, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly config?: Config;
  /** Messages to write when the topic is created. */
  readonly messages?: readonly MessageInput[];
}

/** Topics to create: options by topic name, or a list of names and of options with a `name`. */
export type Topics =
  Readonly<Record<string, TopicOptions | null>> | readonly (string | (TopicOptions & { readonly name: string }))[];

/** Options for starting a cluster. */
export interface KafkaOptions {
  /** Topics to create at startup. `reset` restores them. */
  readonly topics?: Topics;
  /** Number of brokers, from 1 to 9. Default: 1. */
  readonly brokers?: number;
  /** Node id of the first broker, from 0 to 90; the other brokers have the following ids. Default: 1. */
  readonly firstBrokerId?: number;
  /** Port of the first broker; the other brokers use the following ports. Default: any free ports. */
  readonly port?: number;
  /** Address on which the brokers and the schema registry listen. `'0.0.0.0'` means all interfaces. Default: 127.0.0.1. */
  readonly host?: string;
  /**
   * Host name or address that the brokers advertise to clients, such as `'host.docker.internal'`. Default: `host`, or
   * `'localhost'` if that means all interfaces.
   */
  readonly advertisedHost?: string;
  /** Clients must use TLS, with a certificate authority (CA) that is generated at startup. Default: false. */
  readonly tls?: boolean | TlsOptions;
  /**
   * Clients must authenticate as one of these users: passwords by name, or a list of names that get random passwords.
   * The SASL mechanisms are PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512. `reset` restores the users.
   */
  readonly users?: Readonly<Record<string, string>> | readonly string[];
  /** Enables the authorizer, which denies everything that these ACLs do not allow. `reset` restores them. */
  readonly acls?: readonly AclOptions[];
  /**
   * Injects the faults that a healthy cluster shows on a bad day: lost responses, leader and coordinator moves,
   * rebalances, restarts and slow responses. Default: false.
   */
  readonly chaos?: boolean | ChaosOptions;
  /** Directory in which data is persisted across restarts. Default: data is held in memory, up to 1 GiB per broker. */
  readonly dataDir?: string;
  /**
   * Kafka broker configuration, except the keys for node ids, listeners, log directories, TLS and the authorizer, which
   * other options set. With `sasl.enabled.mechanisms`, clients must authenticate.
   */
  readonly config?: Config;
  /**
   * Broker configuration as `KAFKA_*` or `KAFKA_CFG_*` environment variables. Variables that do not apply are ignored,
   * and `config` takes precedence.
   */
  readonly env?: Readonly<Record<string, string | number | boolean | undefined>>;
  /**
   * Set to false for groups as on a new Kafka cluster: the first coordinator lookup fails, the first rebalance is delayed
   * by 3 s, and a disconnected member is removed only after its session timeout. Default: true.
   */
  readonly developmentDefaults?: boolean;
  /** Also run a schema registry, and decode records in `Kafka.messages`. Default: false. */
  readonly schemaRegistry?: boolean | SchemaRegistryOptions;
  /** Minimum level of the broker log messages that are written to stderr. Default: nothing is logged. */
  readonly log?: 'debug' | 'info' | 'warn' | 'error';
}

/** Options of TLS. */
export interface TlsOptions {
  /** The `users` authenticate with a certificate whose common name is their name, instead of with SASL. Default: false. */
  readonly clientCertificates?: boolean;
}

/** An operation of Kafka's ACLs, as `kafka-acls` names it. */
export type AclOperation =
  | 'All'
  | 'Read'
  | 'Write'
  | 'Create'
  | 'Delete'
  | 'Alter'
  | 'Describe'
  | 'ClusterAction'
  | 'DescribeConfigs'
  | 'AlterConfigs'
  | 'IdempotentWrite';

/** The ACLs of one user on one resource. Set one of `topic`, `group`, `transactionalId` and `cluster`. */
export interface AclOptions {
  /** The name of one of the `users`, or `'*'` for everyone. */
  readonly user: string;
  readonly operations: readonly AclOperation[];
  /** A topic name, or `'*'` for all topics. */
  readonly topic?: string;
  /** A group id, or `'*'` for all groups. */
  readonly group?: string;
  /** A transactional id, or `'*'` for all of them. */
  readonly transactionalId?: string;
  readonly cluster?: true;
  /** The name of the resource is a prefix. Default: false. */
  readonly prefixed?: boolean;
  /** Denies the operations, even if another ACL allows them. Default: false. */
  readonly deny?: boolean;
}

/** Options of chaos mode. */
export interface ChaosOptions {
  /**
   * Selects the faults, from 0 to 2^32 - 1. The same seed and the same requests give the same faults. Default: the
   * environment variable MILENA_KAFKA_CHAOS_SEED, or a random number.
   */
  readonly seed?: number;
}

/** A schema, with the fields of a registration in Confluent's REST API. */
export interface NewSchema {
  /** The text of the schema. An object is written as JSON. */
  readonly schema: string | object;
  /** The schema format. Default: `'AVRO'`. */
  readonly schemaType?: 'AVRO' | 'JSON' | 'PROTOBUF';
  /** The schemas that this schema imports. Their subjects must come earlier in `subjects`. */
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
}

/** Options of a cluster's schema registry. */
export interface SchemaRegistryOptions {
  /** Port of the REST API. Default: any free port. */
  readonly port?: number;
  /** Schemas to register at startup, by subject: one, or a list of versions. `reset` restores them. */
  readonly subjects?: Readonly<Record<string, NewSchema | readonly NewSchema[]>>;
}

/** The option that gives a cluster a schema registry. */
export interface WithSchemaRegistry {
  readonly schemaRegistry: true | SchemaRegistryOptions;
}

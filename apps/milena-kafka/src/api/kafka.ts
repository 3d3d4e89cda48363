import type { Chaos, Faults } from './faults';
import type { Duration, KafkaOptions, MessageInput, Topics, WithSchemaRegistry } from './options';

/** A record as a `read_committed` consumer receives it. */
export interface Message<Body = string> {
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number;
  readonly key: Body | null;
  readonly value: Body | null;
  readonly headers: Readonly<Record<string, Body | null>>;
}

/** Options of `Kafka.messages`. */
export interface MessagesOptions<Body = string> {
  /**
   * Wait for at least this many messages, or until this predicate is true of all messages in the topic. Default: do not
   * wait.
   */
  readonly until?: number | ((messages: readonly Message<Body>[]) => boolean);
  /** Maximum time to wait. Default: 10 s. */
  readonly timeout?: Duration;
}

/** The leader, log start offset and log end offset of a partition. */
export interface PartitionOffsets {
  readonly partition: number;
  /** Broker id of the leader. */
  readonly leader: number;
  /** Log start offset. */
  readonly start: number;
  /** Log end offset: the offset that the next record will get. */
  readonly end: number;
  /** Committed offset of the group passed to `Kafka.offsets`. Absent if the group has not committed one. */
  readonly committed?: number;
}

/** A consumer group that uses the classic protocol or the consumer protocol (KIP-848). */
export interface Group {
  /**
   * Group state as Kafka's tools show it, such as `'Stable'`, `'Empty'` or `'PreparingRebalance'`. `'Dead'` if the
   * group does not exist.
   */
  readonly state: string;
  readonly members: readonly GroupMember[];
  /**
   * Number of records after the committed offsets, in all topics that the group has subscribed to or committed in, also
   * through members that have left. In a partition without a committed offset, all records count.
   */
  readonly lag: number;
}

/** A member of a consumer group. */
export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
  /** Assigned partitions, by topic name. */
  readonly partitions: Readonly<Record<string, readonly number[]>>;
}

/**
 * The condition that `Kafka.waitForGroup` waits for, in addition to no rebalance being in progress. An empty condition
 * means at least one member.
 */
export interface GroupCondition {
  /** Exact number of members. */
  readonly members?: number;
  /**
   * Maximum lag of the group, in records. Only committed offsets count, so the wait can take as long as the consumer's
   * `auto.commit.interval.ms`: 5 s by default in librdkafka.
   */
  readonly lag?: number;
}

/** The options of kafkajs's `Kafka` constructor that select a cluster and a user. Certificates and keys are PEM. */
export interface KafkajsConfig {
  readonly brokers: string[];
  readonly ssl?: { readonly ca: string; readonly cert?: string; readonly key?: string };
  readonly sasl?: { readonly username: string; readonly password: string } & (
    { readonly mechanism: 'plain' } | { readonly mechanism: 'scram-sha-256' } | { readonly mechanism: 'scram-sha-512' }
  );
}

/** Controls the brokers' clock. The clock of the test and its clients is not affected. */
export interface KafkaClock {
  /**
   * Moves the brokers' clock forward instantly, as if no client had sent anything in that time. Resolves when
   * expiration, retention and compaction have run. Unlike in Kafka, a segment whose newest record is older than
   * `segment.ms` is rolled without another write, so that it can be compacted.
   */
  advance(by: Duration): Promise<void>;
  /** Returns the brokers' current time in milliseconds since the Unix epoch. */
  now(): Promise<number>;
}

/**
 * A running cluster. Methods that wait for a condition reject after their timeout, with an error that describes the
 * actual state.
 */
export interface Kafka extends AsyncDisposable {
  /** The `host:port` addresses of the brokers, in order of broker id. */
  readonly brokers: string[];
  /** The broker addresses as a comma-separated list, for `bootstrap.servers`. */
  readonly bootstrapServers: string;
  /** Injects faults: request errors, delays, broker failures and more. */
  readonly faults: Faults;
  /** Stops the faults of the option `chaos`, and reports them. */
  readonly chaos: Chaos;
  /** Reads and advances the brokers' clock. */
  readonly clock: KafkaClock;
  /**
   * Returns librdkafka's properties with which `user` connects: `bootstrap.servers`, `security.protocol`, and the
   * CA, certificate or SASL credentials. Default: the first of `users`. Throws if `users` lacks the user.
   */
  clientConfig(user?: string): Record<string, string>;
  /** Returns what `clientConfig` does, as options of kafkajs. */
  kafkajsConfig(user?: string): KafkajsConfig;
  /** Creates topics, and resolves when they accept writes. */
  createTopics(topics: Topics): Promise<void>;
  /** Writes records to a topic, creating the topic if needed. Resolves to the partition and offset of each record. */
  produce(
    topic: string,
    messages: MessageInput | readonly MessageInput[],
  ): Promise<Pick<Message, 'partition' | 'offset'>[]>;
  /** Reads the committed records of a topic as Buffers, ordered by partition and offset. */
  messages(topic: string, options: MessagesOptions<Buffer> & { readonly raw: true }): Promise<Message<Buffer>[]>;
  /** Reads the committed records of a topic as UTF-8 text, ordered by partition and offset. */
  messages(topic: string, options?: MessagesOptions): Promise<Message[]>;
  /** Returns the leader and offsets of each partition of a topic, with the committed offsets of `group` if given. */
  offsets(topic: string, options?: { readonly group?: string }): Promise<PartitionOffsets[]>;
  /** Waits until a group is not rebalancing and meets the condition. Rejects after `timeout` (default: 10 s). */
  waitForGroup(group: string, condition?: GroupCondition & { readonly timeout?: Duration }): Promise<Group>;
  /**
   * Restores the initial state of the cluster. Undoes faults, resets the clock, aborts open transactions, restores
   * `users` and `acls`, and starts chaos mode from its beginning. The
   * initial topics get their initial configuration and messages back, but their offsets keep increasing. All other
   * topics, and groups without members, are deleted. Clients stay connected, and moved leaders are not moved back.
   * A schema registry gets its initial subjects and settings back, but every schema id continues to resolve.
   */
  reset(): Promise<void>;
  /** Starts another cluster with its own schema registry in the same server. Stopping this cluster also stops it. */
  fresh(options: KafkaOptions & WithSchemaRegistry): Promise<KafkaWithSchemaRegistry>;
  /**
   * Starts another cluster in the same server, with its own ports, clock and faults. Stopping this cluster also stops
   * the new one.
   */
  fresh(options?: KafkaOptions): Promise<Kafka>;
  /** Stops the cluster. `await using` calls it automatically. */
  stop(): Promise<void>;
}

/**
 * A record whose key and value are decoded if they have a schema id, and are UTF-8 text otherwise. An integer beyond
 * `Number.MAX_SAFE_INTEGER` is a `bigint`. Protobuf has its JSON mapping, in which 64-bit integers are strings.
 */
export interface DecodedMessage<Value = unknown, Key = unknown> extends Omit<Message, 'key' | 'value'> {
  readonly key: Key | null;
  readonly value: Value | null;
  /** Why a key or value with a schema id is text instead of decoded. Absent if there was no such error. */
  readonly decodeError?: string;
}

/** Options of `KafkaWithSchemaRegistry.messages`. */
export interface DecodedMessagesOptions<Value = unknown, Key = unknown> extends Pick<MessagesOptions, 'timeout'> {
  /**
   * Wait for at least this many messages, or until this predicate is true of all messages in the topic. Default: do not
   * wait.
   */
  readonly until?: number | ((messages: readonly DecodedMessage<Value, Key>[]) => boolean);
}

/** A running cluster with a schema registry. */
export interface KafkaWithSchemaRegistry extends Kafka {
  /** Base URL of the registry's REST API, such as `http://127.0.0.1:8081`. */
  readonly schemaRegistryUrl: string;
  /** Reads the committed records of a topic as Buffers, ordered by partition and offset. */
  messages(topic: string, options: MessagesOptions<Buffer> & { readonly raw: true }): Promise<Message<Buffer>[]>;
  /** Reads the committed records of a topic and decodes them by their schema ids, ordered by partition and offset. */
  messages<Value = unknown, Key = unknown>(
    topic: string,
    options?: DecodedMessagesOptions<Value, Key>,
  ): Promise<DecodedMessage<Value, Key>[]>;
}

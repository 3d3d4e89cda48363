import type { Faults } from './faults';
import type { Duration, KafkaOptions, MessageInput, Topics } from './options';

/** A record as a consumer of committed records gets it. */
export interface Message<Body = string> {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Body | null;
  readonly value: Body | null;
  readonly headers: Readonly<Record<string, Body | null>>;
}

/** What to wait for. */
export interface MessagesOptions<Body = string> {
  /** At least so many, or until this is true of all there are; without it nothing is waited for. */
  readonly until?: number | ((messages: readonly Message<Body>[]) => boolean);
  /** 4 s by default, a little less than test runners wait. */
  readonly timeout?: Duration;
}

/** Where a partition begins and ends. */
export interface PartitionOffsets {
  readonly partition: number;
  readonly leader: number;
  readonly start: number;
  /** The offset that the next record gets. */
  readonly end: number;
  /** Of the group that was asked for, if it has committed any. */
  readonly committed?: number;
}

/** A group of consumers, of either protocol. */
export interface Group {
  /** As Kafka's tools show it: `'Stable'`, `'Empty'`, `'PreparingRebalance'` ...; `'Dead'` when there is no such group. */
  readonly state: string;
  readonly members: readonly GroupMember[];
  /** Records behind its committed offsets, in the partitions that it has or has committed to. */
  readonly lag: number;
}

/** A consumer in a group. */
export interface GroupMember {
  readonly memberId: string;
  readonly clientId: string;
  /** By topic. */
  readonly partitions: Readonly<Record<string, readonly number[]>>;
}

/** How a group is to be, with no rebalance under way. Without a condition: having a member. */
export interface GroupCondition {
  readonly members?: number;
  /** At most. */
  readonly lag?: number;
}

/** The time of the brokers. That of the test and its clients stays as it is. */
export interface KafkaClock {
  /**
   * Lets time pass at once, during which no client sends anything. Resolves when expiry, retention and compaction are done.
   * Unlike in Kafka, a segment whose newest record is older than `segment.ms` is rolled without another write, so that it can be compacted.
   */
  advance(by: Duration): Promise<void>;
  /** Milliseconds since 1970. */
  now(): Promise<number>;
}

/** A running cluster. Whatever waits rejects after its timeout with what there was instead. */
export interface Kafka extends AsyncDisposable {
  /** `host:port` of broker 1, 2 ... */
  readonly brokers: string[];
  /** The same with commas. */
  readonly bootstrapServers: string;
  readonly faults: Faults;
  readonly clock: KafkaClock;
  /** Resolves when they can be written to. */
  createTopics(topics: Topics): Promise<void>;
  /** Writes records, to a new topic if there is none of that name; resolves to where they are. */
  produce(
    topic: string,
    messages: MessageInput | readonly MessageInput[],
  ): Promise<Pick<Message, 'partition' | 'offset'>[]>;
  /** What is in a topic, by partition and offset, as bytes or as text. */
  messages(topic: string, options: MessagesOptions<Buffer> & { readonly raw: true }): Promise<Message<Buffer>[]>;
  messages(topic: string, options?: MessagesOptions): Promise<Message[]>;
  offsets(topic: string, options?: { readonly group?: string }): Promise<PartitionOffsets[]>;
  waitForGroup(group: string, condition?: GroupCondition & { readonly timeout?: Duration }): Promise<Group>;
  /**
   * Undoes faults and the clock, and aborts open transactions. The topics that it was started with get their first configuration
   * and messages, with offsets that go on where they were; all others are deleted, and the groups without members. Clients stay
   * connected, and leaders where they were moved.
   */
  reset(): Promise<void>;
  /** Another cluster in the same server, with ports, clock and faults of its own. It ends with this one at the latest. */
  fresh(options?: KafkaOptions): Promise<Kafka>;
  stop(): Promise<void>;
}

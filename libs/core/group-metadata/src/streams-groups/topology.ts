/** A setting of a topic, or a tag of a client. */
export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** A topic that an application has for itself. */
export interface InternalTopic {
  readonly name: string;
  /** 0 where that follows from the topics it is made from; always so for changelogs. */
  readonly partitions: number;
  /** 0 for the brokers' default. */
  readonly replicationFactor: number;
  readonly topicConfigs: readonly KeyValue[];
}

/** Topics of a subtopology that need the same number of partitions, by their places in its lists. */
export interface CopartitionGroup {
  readonly sourceTopics: readonly number[];
  readonly sourceTopicRegex: readonly number[];
  readonly repartitionSourceTopics: readonly number[];
}

/** A part of an application in which records are passed on without a topic between. Each partition of its topics is a task. */
export interface Subtopology {
  readonly subtopologyId: string;
  readonly sourceTopics: readonly string[];
  /** Always empty so far: Kafka refuses them too. */
  readonly sourceTopicRegex: readonly string[];
  /** Where its stores are kept. */
  readonly stateChangelogTopics: readonly InternalTopic[];
  /** Topics through which it passes records on to others. */
  readonly repartitionSinkTopics: readonly string[];
  /** Topics through which others pass records on to it. */
  readonly repartitionSourceTopics: readonly InternalTopic[];
  readonly copartitionGroups: readonly CopartitionGroup[];
}

/** What a Kafka Streams application reads, writes and keeps. All of a group's members have the same one. */
export interface Topology {
  readonly epoch: number;
  readonly subtopologies: readonly Subtopology[];
}

/** Topics that a subtopology reads. */
export function* sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): Iterable<string> {
  yield* sourceTopics;
  for (const { name } of repartitionSourceTopics) yield name;
}

/** Topics that the application has for itself. */
export function* internalTopicsOf({ subtopologies }: Topology): Iterable<InternalTopic> {
  for (const { repartitionSourceTopics, stateChangelogTopics } of subtopologies) {
    yield* repartitionSourceTopics;
    yield* stateChangelogTopics;
  }
}

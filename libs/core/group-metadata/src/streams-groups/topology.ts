/** A topic config entry or a client tag. */
export interface KeyValue {
  readonly key: string;
  readonly value: string;
}

/** An internal topic of a Streams application: a repartition or changelog topic. */
export interface InternalTopic {
  readonly name: string;
  /** Partition count; 0 if it is derived from the upstream topics, as it always is for changelogs. */
  readonly partitions: number;
  /** Replication factor; 0 for the broker default. */
  readonly replicationFactor: number;
  readonly topicConfigs: readonly KeyValue[];
}

/** Topics that must be copartitioned, as indexes into the subtopology's topic lists. */
export interface CopartitionGroup {
  readonly sourceTopics: readonly number[];
  readonly sourceTopicRegex: readonly number[];
  readonly repartitionSourceTopics: readonly number[];
}

/**
 * A part of a Streams topology whose processors are connected without intermediate topics. It has one task per input
 * partition.
 */
export interface Subtopology {
  readonly subtopologyId: string;
  readonly sourceTopics: readonly string[];
  /** Always empty so far: source topic patterns are rejected, as in Kafka. */
  readonly sourceTopicRegex: readonly string[];
  /** The changelog topics of the subtopology's state stores. */
  readonly stateChangelogTopics: readonly InternalTopic[];
  /** The repartition topics that the subtopology writes to. */
  readonly repartitionSinkTopics: readonly string[];
  /** The repartition topics that the subtopology reads from. */
  readonly repartitionSourceTopics: readonly InternalTopic[];
  readonly copartitionGroups: readonly CopartitionGroup[];
}

/** The topology of a Kafka Streams application. All members of a group have the same one. */
export interface Topology {
  readonly epoch: number;
  readonly subtopologies: readonly Subtopology[];
}

/** Iterates over the source topics and repartition source topics of a subtopology. */
export function* sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): Iterable<string> {
  yield* sourceTopics;
  for (const { name } of repartitionSourceTopics) yield name;
}

/** Iterates over the repartition and changelog topics of a topology. */
export function* internalTopicsOf({ subtopologies }: Topology): Iterable<InternalTopic> {
  for (const { repartitionSourceTopics, stateChangelogTopics } of subtopologies) {
    yield* repartitionSourceTopics;
    yield* stateChangelogTopics;
  }
}

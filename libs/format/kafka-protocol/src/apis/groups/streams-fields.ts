import {
  array,
  int16,
  int16List,
  int32,
  int32List,
  int64Exact,
  int8,
  string,
  stringList,
  struct,
  uint16,
} from '../../field';

/** Fields of a key-value pair: a topic config or a client tag. */
export const keyValue = { key: string('0+'), value: string('0+') };
/** Fields of the endpoint at which a member serves interactive queries. */
export const endpoint = { host: string('0+'), port: uint16('0+') };
/** Fields of a set of tasks: a subtopology and its input partitions. */
export const taskIds = { subtopologyId: string('0+'), partitions: int32List('0+') };
/** Fields of a task offset: how far the task's state stores are restored, summed over their changelogs. */
export const taskOffset = { subtopologyId: string('0+'), partition: int32('0+'), offset: int64Exact('0+') };
/**
 * Fields of an internal topic of a Streams application. A partition count or replication factor of 0 lets the broker
 * choose.
 */
export const internalTopic = {
  name: string('0+'),
  partitions: int32('0+'),
  replicationFactor: int16('0+'),
  topicConfigs: array('0+', keyValue),
};

/**
 * Fields of a Streams topology: its source, repartition and changelog topics. Records in `__consumer_offsets` use the
 * same layout (KIP-1071).
 */
export const topology = {
  epoch: int32('0+'),
  subtopologies: array('0+', {
    subtopologyId: string('0+'),
    sourceTopics: stringList('0+'),
    sourceTopicRegex: stringList('0+'),
    stateChangelogTopics: array('0+', internalTopic),
    repartitionSinkTopics: stringList('0+'),
    repartitionSourceTopics: array('0+', internalTopic),
    copartitionGroups: array('0+', {
      sourceTopics: int16List('0+'),
      sourceTopicRegex: int16List('0+'),
      repartitionSourceTopics: int16List('0+'),
    }),
  }),
};

const node = {
  name: string('0+'),
  nodeType: int8('0+'),
  sourceTopics: stringList('0+'),
  sinkTopic: string('0+', { nullable: '0+', default: null }),
  stores: stringList('0+'),
  successors: stringList('0+'),
};

/** Fields of the human-readable description of a Streams topology: its processor nodes and stores (KIP-1331). */
export const topologyDescription = {
  subtopologies: array('0+', { subtopologyId: string('0+'), nodes: array('0+', node) }),
  globalStores: array('0+', { source: struct('0+', node), processor: struct('0+', node) }),
};

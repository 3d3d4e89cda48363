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

/** Setting of a topic, or tag of a client. */
export const keyValue = { key: string('0+'), value: string('0+') };
/** Where a member answers interactive queries. */
export const endpoint = { host: string('0+'), port: uint16('0+') };
/** Tasks of one subtopology, by the partitions they read. */
export const taskIds = { subtopologyId: string('0+'), partitions: int32List('0+') };
/** How far a task's stores are restored, summed over their changelogs. */
export const taskOffset = { subtopologyId: string('0+'), partition: int32('0+'), offset: int64Exact('0+') };
/** A topic that a Streams application has for itself; zeros leave the number to the brokers. */
export const internalTopic = {
  name: string('0+'),
  partitions: int32('0+'),
  replicationFactor: int16('0+'),
  topicConfigs: array('0+', keyValue),
};

/** What a Streams application reads, writes and keeps; records of `__consumer_offsets` have it in the same form (KIP-1071). */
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

/** The processors of a topology, as people look at them (KIP-1331). */
export const topologyDescription = {
  subtopologies: array('0+', { subtopologyId: string('0+'), nodes: array('0+', node) }),
  globalStores: array('0+', { source: struct('0+', node), processor: struct('0+', node) }),
};

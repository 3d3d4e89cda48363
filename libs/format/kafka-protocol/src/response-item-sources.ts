/**
 * Maps the name of each response array, at any depth, to the name of the request array for which it has one item per
 * item.
 */
export type ResponseItemSources = Readonly<Record<string, string | readonly string[]>>;

const PARTITIONS = { topics: 'topics', partitions: ['partitions', 'partitionIndexes'] };
const SHARE_STATES = { results: 'topics', partitions: 'partitions' };

/** The per-item arrays of each API, by API name. An API that is not listed has one result for the entire request. */
export const RESPONSE_ITEM_SOURCES: Readonly<Record<string, ResponseItemSources>> = {
  Produce: { responses: 'topicData', partitionResponses: 'partitionData' },
  Fetch: { responses: 'topics', partitions: 'partitions' },
  ListOffsets: PARTITIONS,
  DeleteRecords: PARTITIONS,
  OffsetForLeaderEpoch: PARTITIONS,
  Metadata: { topics: 'topics' },
  DescribeTopicPartitions: { topics: 'topics' },
  CreateTopics: { topics: 'topics' },
  DeleteTopics: { responses: ['topics', 'topicNames'] },
  CreatePartitions: { results: 'topics' },
  ElectLeaders: { replicaElectionResults: 'topicPartitions', partitionResult: 'partitions' },
  AlterPartitionReassignments: { responses: 'topics', partitions: 'partitions' },
  AlterReplicaLogDirs: { results: 'dirs.topics', partitions: 'partitions' },
  FindCoordinator: { coordinators: 'coordinatorKeys' },
  OffsetCommit: PARTITIONS,
  OffsetFetch: { groups: 'groups', ...PARTITIONS },
  OffsetDelete: PARTITIONS,
  DescribeGroups: { groups: 'groups' },
  DeleteGroups: { results: 'groupsNames' },
  ConsumerGroupDescribe: { groups: 'groupIds' },
  StreamsGroupDescribe: { groups: 'groupIds' },
  ShareGroupDescribe: { groups: 'groupIds' },
  ShareFetch: { responses: 'topics', partitions: 'partitions' },
  ShareAcknowledge: { responses: 'topics', partitions: 'partitions' },
  DescribeShareGroupOffsets: { groups: 'groups', ...PARTITIONS },
  AlterShareGroupOffsets: { responses: 'topics', partitions: 'partitions' },
  DeleteShareGroupOffsets: { responses: 'topics' },
  InitializeShareGroupState: SHARE_STATES,
  ReadShareGroupState: SHARE_STATES,
  WriteShareGroupState: SHARE_STATES,
  DeleteShareGroupState: SHARE_STATES,
  ReadShareGroupStateSummary: SHARE_STATES,
  AddPartitionsToTxn: { resultsByTopicV3AndBelow: 'v3AndBelowTopics', resultsByPartition: 'partitions' },
  TxnOffsetCommit: PARTITIONS,
  WriteTxnMarkers: { markers: 'markers', ...PARTITIONS },
  DescribeProducers: PARTITIONS,
  DescribeTransactions: { transactionStates: 'transactionalIds' },
  DescribeConfigs: { results: 'resources' },
  AlterConfigs: { responses: 'resources' },
  IncrementalAlterConfigs: { responses: 'resources' },
  AlterClientQuotas: { entries: 'entries' },
  CreateAcls: { results: 'creations' },
  DeleteAcls: { filterResults: 'filters' },
  DescribeUserScramCredentials: { results: 'users' },
  AlterUserScramCredentials: { results: ['deletions', 'upsertions'] },
};

// Field values with which a generated request passes validation and reaches the expensive code of its API.
import { randomUUID } from 'node:crypto';
import { recordBatch } from '../differential/kafka-protocol/record-batch.ts';

/** Kafka's limit for the partitions or metadata records of one change; a longer list is rejected before any work. */
export const CHANGES_MAX = 10_000;
const UNKNOWN_NODE = 9999;

const everyApi = {
  timeoutMs: 10_000,
  replicaId: -1,
  sessionTimeoutMs: 6000,
  rebalanceTimeoutMs: 1,
  transactionTimeoutMs: 60_000,
  maxBytes: 50 * 2 ** 20,
  partitionMaxBytes: 2 ** 20,
  brokerId: UNKNOWN_NODE,
  controllerId: UNKNOWN_NODE,
  voterId: UNKNOWN_NODE,
  cursor: null,
};
const acl = {
  resourceType: 2,
  patternType: 3,
  principal: 'User:ANONYMOUS',
  host: '*',
  operation: 2,
  permissionType: 3,
};
const config = { resourceType: 2, name: 'retention.ms', value: '86400000' };
const noMember = { memberId: '', generationIdOrMemberEpoch: -1 };

const byApi: Record<string, object> = {
  Produce: { acks: 1, transactionalId: null, records: recordBatch(['x']) },
  ListOffsets: { timestamp: 1 },
  OffsetCommit: noMember,
  TxnOffsetCommit: { ...noMember, groupInstanceId: null },
  JoinGroup: { memberId: '', groupInstanceId: 'static', protocolType: 'other' },
  ConsumerGroupHeartbeat: { topicPartitions: [], serverAssignor: null },

  StreamsGroupHeartbeat: {
    processId: 'process',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    taskOffsets: null,
    taskEndOffsets: null,
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  },
  ShareFetch: {
    groupId: 'share',
    maxRecords: 500,
    batchSize: 500,
    acknowledgementBatches: [],
    forgottenTopicsData: [],
  },
  ShareAcknowledge: { groupId: 'share', shareSessionEpoch: 1 },
  // Creating the logs is background work of the broker, not of the request.
  CreateTopics: {
    name: 'new',
    validateOnly: true,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  },
  CreatePartitions: { validateOnly: true, count: CHANGES_MAX, assignments: null },
  DescribeTopicPartitions: { responsePartitionLimit: 2000 },
  DescribeConfigs: { resourceType: 16, configurationKeys: null },
  AlterConfigs: config,
  IncrementalAlterConfigs: config,
  DescribeCluster: { endpointType: 1 },
  ListConfigResources: { '': 2 },
  AlterClientQuotas: { entityType: 'client-id', key: 'producer_byte_rate', value: 1e9 },
  CreateAcls: acl,
  DescribeAcls: { ...acl, resourceName: null },
  DeleteAcls: acl,
  AlterUserScramCredentials: { mechanism: 2, iterations: 16_384, deletions: [] },
  ListTransactions: { transactionalIdPattern: null },
};

/** The values for the requests of an API, by field name; the empty name is for the elements of lists of scalars. */
export const validValues = (apiName: string) => ({
  ...everyApi,
  // A new group for each request, because joining again is cheaper.
  ...(/^JoinGroup|GroupHeartbeat$/.test(apiName) && { groupId: randomUUID() }),
  ...byApi[apiName],
});

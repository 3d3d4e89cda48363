// One basic request for every API.
import { until } from '../../process.ts';
import { joining, stableGroup, type GroupMember } from './groups.ts';
import type { KmsgUuid } from './kmsg-responses.ts';
import { newProducer, producerIds } from './producer-ids.ts';
import { recordBatch } from './record-batch.ts';
import type { RecordingKafkaClient } from './recording-kafka-client.ts';
import { fetching, newTopic, offsetOf, recordsTo, store } from './topics.ts';

const transactions = 1;

/** One plain request of every API that is advertised; fields that a version does not have are left out of it. */
export async function plainRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'plain');
  await store(broker, topic, recordBatch(['a']));
  await producerIds(broker);
  const none = broker.named('none');
  await until('a coordinator of transactions', 30_000, async () => {
    const body = { CoordinatorType: transactions, CoordinatorKeys: [none] };
    if ((await broker.request('FindCoordinator', 4, body)).Coordinators[0].ErrorCode !== 0) return false;
    const { TransactionStates } = await broker.request('DescribeTransactions', 0, { TransactionalIDs: [none] });
    return ![14, 15, 16].includes(TransactionStates[0].ErrorCode);
  });
  const producer = { ProducerID: 77, ProducerEpoch: 0 };
  const member = await stableGroup(broker, 'plain', { SessionTimeoutMillis: 300_000 });
  const bodies = requestsAbout({ topic, topicId, member, producer, none });
  const { ApiKeys } = await broker.request('ApiVersions', 0);
  // Every advertised API must have a request here.
  if (ApiKeys.length > Object.keys(bodies).length)
    throw new Error(`${ApiKeys.length} APIs are advertised, but there are requests for ${Object.keys(bodies).length}`);
  return bodies;
}

interface Subjects {
  topic: string;
  /** A name that no topic, group or transaction has. */
  none: string;
  producer: { ProducerID: number; ProducerEpoch: number };
}

function requestsAbout({
  topic,
  topicId,
  member,
  none,
  producer,
}: Subjects & { topicId: KmsgUuid; member: GroupMember }) {
  const group = member.Group;
  const committed = [{ Partition: 0, Offset: 1, LeaderEpoch: -1 }];
  const epochs = [{ Partition: 0, CurrentLeaderEpoch: -1, LeaderEpoch: 0 }];
  const existing = [{ Topic: topic, NumPartitions: 1, ReplicationFactor: 1 }];
  const resource = { ResourceType: 2, ResourceName: topic };
  return {
    Produce: recordsTo(none, recordBatch(['a'])),
    Fetch: fetching({ Topic: topic, TopicID: topicId }, 1),
    ListOffsets: offsetOf(topic, -1),
    Metadata: { Topics: [{ Topic: topic }] },
    OffsetCommit: { Group: group, Generation: -1, Topics: [{ Topic: topic, TopicID: topicId, Partitions: committed }] },
    OffsetFetch: { Group: group, Topics: null, Groups: [{ Group: group, MemberEpoch: -1, Topics: null }] },
    FindCoordinator: { CoordinatorKey: group, CoordinatorKeys: [group] },
    JoinGroup: joining(group, { MemberID: 'x' }),
    SyncGroup: { ...member, MemberID: 'x' },
    Heartbeat: member,
    DescribeGroups: { Groups: [group] },
    ApiVersions: { ClientSoftwareName: 'differential', ClientSoftwareVersion: '1' },
    CreateTopics: { Topics: existing, TimeoutMillis: 5_000 },
    DeleteTopics: { TopicNames: [none], Topics: [{ Topic: none }], TimeoutMillis: 5_000 },
    DeleteRecords: { TimeoutMillis: 5_000, Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset: 0 }] }] },
    InitProducerID: newProducer,
    OffsetForLeaderEpoch: { ReplicaID: -1, Topics: [{ Topic: topic, Partitions: epochs }] },
    DescribeConfigs: { Resources: [{ ...resource, ConfigNames: ['segment.bytes'] }], IncludeSynonyms: true },
    AlterConfigs: { Resources: [{ ...resource, Configs: [] }], ValidateOnly: true },
    DescribeLogDirs: { Topics: [{ Topic: topic, Partitions: [0] }] },
    CreatePartitions: { Topics: [{ Topic: topic, Count: 2, Assignment: null }], ValidateOnly: true },
    DeleteGroups: { Groups: [none] },
    ElectLeaders: { Topics: [{ Topic: topic, Partitions: [0] }], TimeoutMillis: 5_000 },
    IncrementalAlterConfigs: { Resources: [{ ...resource, Configs: [] }], ValidateOnly: true },
    AlterPartitionAssignments: { Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Replicas: null }] }] },
    ListPartitionReassignments: { Topics: null },
    OffsetDelete: { Group: none, Topics: [] },
    DescribeQuorum: { Topics: [{ Topic: '__cluster_metadata', Partitions: [{ Partition: 0 }] }] },
    UpdateFeatures: { FeatureUpdates: [{ Feature: 'no.such.feature', MaxVersionLevel: 1 }], ValidateOnly: true },
    DescribeCluster: {},
    DescribeProducers: { Topics: [{ Topic: topic, Partitions: [0] }] },
    UnregisterBroker: { BrokerID: 77 },
    DescribeTopicPartitions: { Topics: [{ Topic: topic }], ResponsePartitionLimit: 10 },
    ...requestsOfTransactions({ topic, group, none, producer }),
    ListGroups: { StatesFilter: ['Dead'] },
    ListConfigResources: { ResourceTypes: [16] },
    AddRaftVoter: { ClusterID: none, VoterID: 77 },
    RemoveRaftVoter: { ClusterID: none, VoterID: 77 },
    ...requestsOfSecurity,
    ...requestsOfClients,
    AlterReplicaLogDirs: { Dirs: [{ Dir: '/none', Topics: [{ Topic: topic, Partitions: [0] }] }] },
    UnregisterController: { ControllerID: 77 },
    ...requestsOfNewGroups(none, group),
    LeaveGroup: { Group: group, MemberID: 'x', Members: [{ MemberID: 'x' }] },
  };
}

function requestsOfTransactions({ topic, group, none, producer }: Subjects & { group: string }) {
  return {
    AddPartitionsToTxn: {
      TransactionalID: none,
      ...producer,
      Topics: [{ Topic: topic, Partitions: [0] }],
      Transactions: [{ TransactionalID: none, ...producer, Topics: [{ Topic: topic, Partitions: [0] }] }],
    },
    AddOffsetsToTxn: { TransactionalID: none, ...producer, Group: group },
    EndTxn: { TransactionalID: none, ...producer },
    WriteTxnMarkers: { Markers: [{ ...producer, Topics: [{ Topic: none, Partitions: [0] }] }] },
    TxnOffsetCommit: { TransactionalID: none, Group: group, ...producer, Generation: -1, Topics: [] },
    DescribeTransactions: { TransactionalIDs: [none] },
    ListTransactions: { ProducerIDFilters: [77], TransactionalIDPattern: none },
  };
}

const anyAcl = { ResourceType: 1, ResourcePatternType: 1, Operation: 1, PermissionType: 1 };
const acl = { ResourceType: 2, ResourceName: 'x', Principal: 'User:x', Host: '*', Operation: 3, PermissionType: 3 };

const requestsOfSecurity = {
  SASLHandshake: { Mechanism: 'PLAIN' },
  SASLAuthenticate: { SASLAuthBytes: 'AAAA' },
  DescribeACLs: anyAcl,
  CreateACLs: { Creations: [acl, acl] },
  DeleteACLs: { Filters: [anyAcl] },
  CreateDelegationToken: { MaxLifetimeMillis: 1000 },
  RenewDelegationToken: { HMAC: 'AAAA', RenewTimeMillis: 1000 },
  ExpireDelegationToken: { HMAC: 'AAAA', ExpiryPeriodMillis: 1000 },
  DescribeDelegationToken: { Owners: null },
  DescribeUserSCRAMCredentials: { Users: [{ Name: 'nobody' }] },
  AlterUserSCRAMCredentials: { Deletions: [{ Name: 'nobody', Mechanism: 1 }] },
};

const requestsOfClients = {
  DescribeClientQuotas: { Components: [{ EntityType: 'user', MatchType: 0, Match: 'nobody' }] },
  AlterClientQuotas: { Entries: [{ Entity: [{ Type: 'user', Name: '' }], Ops: [] }] },
  GetTelemetrySubscriptions: {},
  PushTelemetry: {},
};

/** Consumer, share and streams groups. */
function requestsOfNewGroups(none: string, group: string) {
  const groups = { Groups: [none] };
  const member = { Group: group, MemberID: 'x', MemberEpoch: 7 };
  const share = { GroupID: none, MemberID: 'x' };
  return {
    ConsumerGroupHeartbeat: member,
    ConsumerGroupDescribe: groups,
    ShareGroupHeartbeat: { ...share, MemberEpoch: 7 },
    ShareGroupDescribe: { GroupIDs: [none] },
    ShareFetch: { ...share, ShareSessionEpoch: 7 },
    ShareAcknowledge: { ...share, ShareSessionEpoch: 7 },
    ...Object.fromEntries(
      ['Initialize', 'Read', 'Write', 'Delete'].map((verb) => [`${verb}ShareGroupState`, { GroupID: none }]),
    ),
    ReadShareGroupStateSummary: { GroupID: none },
    StreamsGroupHeartbeat: member,
    StreamsGroupDescribe: groups,
    DescribeShareGroupOffsets: { Groups: [{ GroupID: none }] },
    AlterShareGroupOffsets: { GroupID: none },
    DeleteShareGroupOffsets: { GroupID: none },
    StreamsGroupTopologyDescriptionUpdate: { Group: none, MemberID: 'x' },
  };
}

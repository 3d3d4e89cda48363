import {
  array,
  bool,
  bytes,
  defineRecordSchema,
  float64,
  int16,
  int32,
  int32List,
  int64,
  int64Clamped,
  int8,
  string,
  stringList,
  uint16,
  uuid,
  uuidList,
  type Fields,
  type RecordSchema,
} from '@milena/kafka-protocol';

/** The type id of a metadata record and the codec of its versions. */
export interface KafkaRecordSchema<F extends Fields> {
  readonly id: number;
  readonly codec: RecordSchema<F>;
}

function record<F extends Fields>(id: number, versionMax: number, fields: F): KafkaRecordSchema<F> {
  return { id, codec: defineRecordSchema(fields, { min: 0, max: versionMax, flexibleFrom: 0 }) };
}

/** The options of a tagged field that is null unless it is present. */
function optional(tag: number) {
  return { tag, nullable: '0+', default: null } as const;
}

const endpoints = array('0+', {
  name: string('0+'),
  host: string('0+'),
  port: uint16('0+'),
  securityProtocol: int16('0+'),
});
const features = array('0+', { name: string('0+'), minLevel: int16('0+'), maxLevel: int16('0+') });
const broker = { brokerId: int32('0+'), brokerEpoch: int64('0+') };
const partition = { partitionId: int32('0+'), topicId: uuid('0+') };

/** Every metadata record of Apache Kafka 3.3 to 4.4, from `common/metadata/*.json` in the kafka-metadata jar. */
export const SCHEMAS = {
  RegisterBrokerRecord: record(0, 4, {
    brokerId: int32('0+'),
    isMigratingZkBroker: bool('2+'),
    incarnationId: uuid('0+'),
    brokerEpoch: int64('0+'),
    endpoints,
    features,
    rack: string('0+', { nullable: '0+' }),
    fenced: bool('0+'),
    inControlledShutdown: bool('1+'),
    logDirs: uuidList('3+', { tag: 0 }),
    cordonedLogDirs: uuidList('4+', optional(1)),
  }),
  UnregisterBrokerRecord: record(1, 0, broker),
  TopicRecord: record(2, 0, { name: string('0+'), topicId: uuid('0+') }),
  PartitionRecord: record(3, 2, {
    ...partition,
    replicas: int32List('0+'),
    isr: int32List('0+'),
    removingReplicas: int32List('0+'),
    addingReplicas: int32List('0+'),
    leader: int32('0+'),
    leaderRecoveryState: int8('0+', { tag: 0 }),
    leaderEpoch: int32('0+'),
    partitionEpoch: int32('0+'),
    directories: uuidList('1+'),
    elr: int32List('2+', optional(1)),
    lastKnownElr: int32List('2+', optional(2)),
  }),
  ConfigRecord: record(4, 0, {
    resourceType: int8('0+'),
    resourceName: string('0+'),
    name: string('0+'),
    value: string('0+', { nullable: '0+' }),
  }),
  // Null, leader -2 and leader recovery state -1 mean "unchanged".
  PartitionChangeRecord: record(5, 2, {
    ...partition,
    isr: int32List('0+', optional(0)),
    leader: int32('0+', { tag: 1, default: -2 }),
    replicas: int32List('0+', optional(2)),
    removingReplicas: int32List('0+', optional(3)),
    addingReplicas: int32List('0+', optional(4)),
    leaderRecoveryState: int8('0+', { tag: 5, default: -1 }),
    elr: int32List('2+', optional(6)),
    lastKnownElr: int32List('2+', optional(7)),
    directories: uuidList('1+', optional(8)),
  }),
  FenceBrokerRecord: record(7, 0, broker),
  UnfenceBrokerRecord: record(8, 0, broker),
  RemoveTopicRecord: record(9, 0, { topicId: uuid('0+') }),
  DelegationTokenRecord: record(10, 0, {
    owner: string('0+'),
    requester: string('0+'),
    renewers: stringList('0+'),
    issueTimestamp: int64Clamped('0+'),
    maxTimestamp: int64Clamped('0+'),
    expirationTimestamp: int64Clamped('0+'),
    tokenId: string('0+'),
  }),
  UserScramCredentialRecord: record(11, 0, {
    user: string('0+'),
    mechanism: int8('0+'),
    salt: bytes('0+'),
    storedKey: bytes('0+'),
    serverKey: bytes('0+'),
    iterations: int32('0+'),
  }),
  FeatureLevelRecord: record(12, 0, { name: string('0+'), featureLevel: int16('0+') }),
  ClientQuotaRecord: record(14, 0, {
    entity: array('0+', { entityType: string('0+'), entityName: string('0+', { nullable: '0+' }) }),
    key: string('0+'),
    value: float64('0+'),
    remove: bool('0+'),
  }),
  ProducerIdsRecord: record(15, 0, { ...broker, nextProducerId: int64('0+') }),
  // `fenced`: 1 fences, -1 unfences. `inControlledShutdown`: 1 begins it. 0 and no log directories mean "unchanged".
  BrokerRegistrationChangeRecord: record(17, 3, {
    ...broker,
    fenced: int8('0+', { tag: 0 }),
    inControlledShutdown: int8('1+', { tag: 1 }),
    logDirs: uuidList('2+', { tag: 2 }),
    cordonedLogDirs: uuidList('3+', optional(3)),
  }),
  AccessControlEntryRecord: record(18, 0, {
    id: uuid('0+'),
    resourceType: int8('0+'),
    resourceName: string('0+'),
    patternType: int8('0+'),
    principal: string('0+'),
    host: string('0+'),
    operation: int8('0+'),
    permissionType: int8('0+'),
  }),
  RemoveAccessControlEntryRecord: record(19, 0, { id: uuid('0+') }),
  NoOpRecord: record(20, 0, {}),
  ZkMigrationStateRecord: record(21, 0, { state: int8('0+') }),
  RemoveUserScramCredentialRecord: record(22, 0, { user: string('0+'), mechanism: int8('0+') }),
  BeginTransactionRecord: record(23, 0, { name: string('0+', optional(0)) }),
  EndTransactionRecord: record(24, 0, {}),
  AbortTransactionRecord: record(25, 0, { reason: string('0+', optional(0)) }),
  RemoveDelegationTokenRecord: record(26, 0, { tokenId: string('0+') }),
  RegisterControllerRecord: record(27, 0, {
    controllerId: int32('0+'),
    incarnationId: uuid('0+'),
    zkMigrationReady: bool('0+'),
    endpoints,
    features,
  }),
  // An empty name means all topics.
  ClearElrRecord: record(28, 0, { topicName: string('0+') }),
  UnregisterControllerRecord: record(29, 0, { controllerId: int32('0+') }),
};

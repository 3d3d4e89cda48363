export type { LeaderRecoveryState, PartitionState } from './partition-state';
export {
  awaitedBrokers,
  offlineObstacle,
  offlinePartitionsByAwaitedBroker,
  UNCLEAN_ELECTION_HINT,
} from './offline-partitions/awaited-brokers';
export {
  hasDirectory,
  isActiveBroker,
  interBrokerListener,
  machineOf,
  type BrokerListener,
  type BrokerRegistration,
  type SecurityProtocol,
  type SupportedFeature,
} from './broker-registration';
export {
  QUOTA_ENTITY_TYPES,
  quotaEntityKey,
  quotaEntityText,
  quotaKey,
  type ClientQuota,
  type QuotaEntity,
  type QuotaEntityType,
} from './client-quotas';
export { SCRAM_MECHANISMS, SCRAM_SECRET_KEY, type ScramCredential, type ScramMechanism } from './scram-credential';
export { configResourceKey, type ConfigResource, type ConfigResourceType } from './config-resource';
export { METADATA_RECORD_TYPES, type MetadataRecord, type MetadataRecordType } from './metadata-record';
export { balanceMoveOnWire, type BrokerModeRecord } from './records/balancing-record-types';
export type { ClientQuotaRecord, ClientRecord } from './records/client-record-types';
export type { ConfigRecord } from './records/config-record-types';
export type { FeatureLevelRecord } from './records/feature-record-types';
export { brokerRecord, type RegisterBrokerRecord, type UnregisterBrokerRecord } from './records/node-record-types';
export type { RestoreState } from './records/restore-record-types';
export type { ProducerIdsRecord } from './records/producer-record-types';
export type { PartitionChangeRecord, PartitionRecord, RemoveTopicRecord, TopicRecord } from './topic-records';
export { isInternalTopic, OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTION_TOPIC } from './internal-topics';
export type { TopicImage } from './topic-image';
export type { PartitionRole, HostedPartition } from './topics-image';
export { emptyImage, type MetadataImage, type Provenance, type ResourceConfig } from './metadata-image';
export { createDelta, createSnapshotDelta, TRANSACTION_RECORDS_MAX, type MetadataDelta } from './metadata-delta';
export { TransactionBuffer } from './transaction-buffer';
export {
  decodeMetadataBatch,
  decodeMetadataRecord,
  encodeMetadataRecord,
  recordMessageOf,
  UnsupportedMetadataRecord,
} from './codec/metadata-record-codec';
export {
  configResourceTypeOnWire,
  leaderRecoveryStateOnWire,
  quotaEntityOnWire,
  scramMechanismOnWire,
  securityProtocolOnWire,
  zkMigrationStateOnWire,
} from './codec/wire-values';
export {
  GROUP_VERSION_FEATURE,
  METADATA_VERSION_FEATURE,
  MIRROR_FEATURE,
  REMOTE_STORAGE_FEATURE,
  SHARE_VERSION_FEATURE,
  STREAMS_VERSION_FEATURE,
  SUPPORTED_FEATURES,
  METADATA_VERSION_MIN,
} from './supported-features';
export { imageRecords, encodedRecords } from './image-records';
export {
  parentPath,
  znodeName,
  type AclEntry,
  type StoredZnode,
  type ZnodeEvent,
  type ZnodeLifetime,
  type ZookeeperSession,
} from './znodes/stored-znode';
export type { ZnodeChange, ZnodeTransactionRecord } from './znodes/znode-records';
export type { ZnodeLookup, ZnodesEditor } from './znodes/znodes-editor';
export { noZnodes, type ZnodesImage } from './znodes/znodes-image';
export { ACL_CODES, aclKey, aclText, CLUSTER_RESOURCE, KAFKA_ACL_CODES, type Acl } from './acls/acl';
export { aclZnodeProblem } from './acls/acl-znode-problem';
export { ALL_ACLS, coversName, isAclFilter, matchesAcl, type AclFilter } from './acls/acl-filter';
export { numberedAcl, parseAcl, parseKafkaAcl, readAcl, type NumberedAcl } from './acls/acl-forms';
export { listenerToWire, featureToWire, featureFromWire } from './codec/node-values';
export { recoveredRecords } from './recovered-records';
export { partitionAfter } from './partition-after';
export { isBalanceActive, moveKey, type Balance, type BalanceMove, type MoveLimits } from './balancing/balance';
export type { BrokerModeState } from './balancing/broker-mode';
export { isCordoned } from './balancing/is-cordoned';
export { isProtectedSchemasTopic, SCHEMAS_PROTECTED_KEY } from './schemas-topic';
export { isMetadataOnlyInZookeeper, type ZkMigration, type ZkMigrationState } from './migration/zk-migration';
export { finalizeBlockers, type MigrationBlocker } from './migration/finalize-blockers';
export { machineLookup } from './machine-lookup';
export { hasPartitionProblem, topicHealth, type PartitionProblem, type TopicHealth } from './partition-problems';
export { reportedReplicationFactor } from './reported-replication-factor';
export {
  remoteLogStateOnWire,
  remoteStorageOnWire,
  type RemoteLogRecord,
  type RemoteStorageState,
  type TopicDefinition,
} from './records/remote-log-record-types';
export { isTieredTopic } from './remote-log/is-tiered-topic';
export { storeGeneration } from './remote-log/store-generation';
export { remoteStorageBroker } from './remote-log/remote-storage-broker';
export type {
  MirrorConnection,
  MirrorLink,
  MirrorLinkSettings,
  MirrorLinkState,
  MirrorSasl,
  MirrorTls,
  NameSelector,
} from './mirror/mirror-link';
export { MIRROR_SASL_MECHANISMS } from './mirror/mirror-link';
export {
  INITIAL_MIRROR_PARTITION,
  isReadOnlyMirror,
  type MirrorCheckpoint,
  type MirrorCutover,
  type MirrorPartition,
  type MirrorPromotion,
  type MirrorStop,
  type MirrorTopic,
  type MirrorTopicState,
  type MirrorTruncation,
} from './mirror/mirror-topic';
export { isReadOnlyMirrorName } from './mirror/is-read-only-mirror-name';
export {
  mirrorCheckpointOnWire,
  mirrorCutoverOnWire,
  mirrorLinkSettingsOnWire,
  mirrorMechanismFromWire,
  mirrorPromotionOnWire,
  mirrorStopOnWire,
} from './mirror/mirror-wire-values';

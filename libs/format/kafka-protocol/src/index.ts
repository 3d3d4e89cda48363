export type { Api, RequestInputOf, RequestOf, ResponseInputOf, ResponseOf } from './api';
export type { Field, Fields, Message, MessageInput } from './field';
export {
  array,
  bool,
  bytes,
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
} from './field';
export { defineRecordSchema, type RecordSchema } from './records/record-schema';
export { joinFrame, type Frame } from './frame';
export { readRequestHeader, type RequestHeader } from './request-header';
export { includesVersion } from './version-range';
export { KAFKA_APIS } from './kafka-apis';
export { addRaftVoter } from './apis/cluster/add-raft-voter';
export { alterConfigs } from './apis/configs/alter-configs';
export { alterPartitionReassignments } from './apis/topics/alter-partition-reassignments';
export { apiVersions } from './apis/cluster/api-versions';
export { consumerGroupDescribe } from './apis/groups/consumer-group-describe';
export { consumerGroupHeartbeat } from './apis/groups/consumer-group-heartbeat';
export { createPartitions } from './apis/topics/create-partitions';
export { createTopics } from './apis/topics/create-topics';
export { deleteGroups } from './apis/groups/delete-groups';
export { deleteRecords } from './apis/records/delete-records';
export { deleteTopics } from './apis/topics/delete-topics';
export { describeCluster } from './apis/cluster/describe-cluster';
export { describeConfigs } from './apis/configs/describe-configs';
export { describeGroups } from './apis/groups/describe-groups';
export { describeLogDirs, TIERING_PARTITIONS_MAX } from './apis/cluster/describe-log-dirs';
export { describeQuorum } from './apis/cluster/describe-quorum';
export { describeTopicPartitions } from './apis/topics/describe-topic-partitions';
export { electLeaders } from './apis/topics/elect-leaders';
export { fetch } from './apis/records/fetch';
export { findCoordinator } from './apis/groups/find-coordinator';
export { heartbeat } from './apis/groups/heartbeat';
export { incrementalAlterConfigs } from './apis/configs/incremental-alter-configs';
export { describeProducers } from './apis/transactions/describe-producers';
export { addOffsetsToTxn } from './apis/transactions/add-offsets-to-txn';
export { addPartitionsToTxn } from './apis/transactions/add-partitions-to-txn';
export { describeTransactions } from './apis/transactions/describe-transactions';
export { endTxn } from './apis/transactions/end-txn';
export { listTransactions } from './apis/transactions/list-transactions';
export { txnOffsetCommit } from './apis/transactions/txn-offset-commit';
export { writeTxnMarkers } from './apis/transactions/write-txn-markers';
export { initProducerId } from './apis/transactions/init-producer-id';
export { joinGroup } from './apis/groups/join-group';
export { leaveGroup } from './apis/groups/leave-group';
export { listConfigResources } from './apis/configs/list-config-resources';
export { listGroups } from './apis/groups/list-groups';
export { listOffsets } from './apis/records/list-offsets';
export { listPartitionReassignments } from './apis/topics/list-partition-reassignments';
export { metadata, NO_AUTHORIZED_OPERATIONS } from './apis/topics/metadata';
export { offsetCommit } from './apis/groups/offset-commit';
export { offsetDelete } from './apis/groups/offset-delete';
export { offsetFetch } from './apis/groups/offset-fetch';
export { offsetForLeaderEpoch } from './apis/records/offset-for-leader-epoch';
export { CONDITIONAL_ACKS, produce } from './apis/records/produce';
export { removeRaftVoter } from './apis/cluster/remove-raft-voter';
export { streamsGroupDescribe } from './apis/groups/streams-group-describe';
export { streamsGroupHeartbeat } from './apis/groups/streams-group-heartbeat';
export { streamsGroupTopologyDescriptionUpdate } from './apis/groups/streams-group-topology-description-update';
export { syncGroup } from './apis/groups/sync-group';
export { unregisterBroker } from './apis/cluster/unregister-broker';
export { updateFeatures } from './apis/cluster/update-features';
export { alterClientQuotas } from './apis/clients/alter-client-quotas';
export { alterReplicaLogDirs } from './apis/cluster/alter-replica-log-dirs';
export { alterUserScramCredentials } from './apis/security/alter-user-scram-credentials';
export { createAcls } from './apis/security/create-acls';
export { createDelegationToken } from './apis/security/create-delegation-token';
export { deleteAcls } from './apis/security/delete-acls';
export { describeAcls } from './apis/security/describe-acls';
export { describeClientQuotas } from './apis/clients/describe-client-quotas';
export { describeDelegationToken } from './apis/security/describe-delegation-token';
export { describeUserScramCredentials } from './apis/security/describe-user-scram-credentials';
export { expireDelegationToken } from './apis/security/expire-delegation-token';
export { getTelemetrySubscriptions } from './apis/clients/get-telemetry-subscriptions';
export { pushTelemetry } from './apis/clients/push-telemetry';
export { renewDelegationToken } from './apis/security/renew-delegation-token';
export { saslAuthenticate } from './apis/security/sasl-authenticate';
export { saslHandshake } from './apis/security/sasl-handshake';
export { unregisterController } from './apis/cluster/unregister-controller';
export { shareGroupHeartbeat } from './apis/share-groups/share-group-heartbeat';
export { shareGroupDescribe } from './apis/share-groups/share-group-describe';
export { shareFetch } from './apis/share-groups/share-fetch';
export { shareAcknowledge } from './apis/share-groups/share-acknowledge';
export { initializeShareGroupState } from './apis/share-groups/initialize-share-group-state';
export { readShareGroupState } from './apis/share-groups/read-share-group-state';
export { writeShareGroupState } from './apis/share-groups/write-share-group-state';
export { deleteShareGroupState } from './apis/share-groups/delete-share-group-state';
export { readShareGroupStateSummary } from './apis/share-groups/read-share-group-state-summary';
export { describeShareGroupOffsets } from './apis/share-groups/describe-share-group-offsets';
export { alterShareGroupOffsets } from './apis/share-groups/alter-share-group-offsets';
export { deleteShareGroupOffsets } from './apis/share-groups/delete-share-group-offsets';
export { consumerAssignment } from './consumer-protocol/consumer-assignment';
export { consumerSubscription } from './consumer-protocol/consumer-subscription';
export {
  consumerGroupCurrentMemberKey,
  consumerGroupCurrentMemberValue,
  consumerGroupMemberKey,
  consumerGroupMemberValue,
  consumerGroupMetadataKey,
  consumerGroupMetadataValue,
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetMemberKey,
  consumerGroupTargetMemberValue,
  consumerGroupTargetMetadataKey,
  consumerGroupTargetMetadataValue,
} from './records/consumer-group';
export {
  streamsGroupCurrentMemberKey,
  streamsGroupCurrentMemberValue,
  streamsGroupMemberKey,
  streamsGroupMemberValue,
  streamsGroupMetadataKey,
  streamsGroupMetadataValue,
  streamsGroupTargetMemberKey,
  streamsGroupTargetMemberValue,
  streamsGroupTargetMetadataKey,
  streamsGroupTargetMetadataValue,
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from './records/streams-group';
export { groupMetadataKey, groupMetadataValue } from './records/group-metadata';
export { offsetCommitKey, offsetCommitValue } from './records/offset-commit';
export {
  shareGroupCurrentMemberKey,
  shareGroupCurrentMemberValue,
  shareGroupMemberKey,
  shareGroupMemberValue,
  shareGroupMetadataKey,
  shareGroupMetadataValue,
  shareGroupStatePartitionsKey,
  shareGroupStatePartitionsValue,
  shareGroupTargetMemberKey,
  shareGroupTargetMemberValue,
  shareGroupTargetMetadataKey,
  shareGroupTargetMetadataValue,
} from './records/share-group';
export { shareSnapshotKey, shareSnapshotValue, shareUpdateKey, shareUpdateValue } from './records/share-state';
export { transactionLogKey, transactionLogValue } from './records/transaction-log';
export { errorResponseOf } from './error-response';
export { RESPONSE_ITEM_SOURCES } from './response-item-sources';
/** @public The conformance case security/expensive-requests loads this at run time. */
export { requestElementsMax } from './request-elements-max';

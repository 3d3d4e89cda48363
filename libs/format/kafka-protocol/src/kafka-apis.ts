import type { Api } from './api';
import { addRaftVoter } from './apis/cluster/add-raft-voter';
import { alterConfigs } from './apis/configs/alter-configs';
import { alterPartitionReassignments } from './apis/topics/alter-partition-reassignments';
import { apiVersions } from './apis/cluster/api-versions';
import { consumerGroupDescribe } from './apis/groups/consumer-group-describe';
import { consumerGroupHeartbeat } from './apis/groups/consumer-group-heartbeat';
import { createPartitions } from './apis/topics/create-partitions';
import { createTopics } from './apis/topics/create-topics';
import { deleteGroups } from './apis/groups/delete-groups';
import { deleteRecords } from './apis/records/delete-records';
import { deleteTopics } from './apis/topics/delete-topics';
import { describeCluster } from './apis/cluster/describe-cluster';
import { describeConfigs } from './apis/configs/describe-configs';
import { describeGroups } from './apis/groups/describe-groups';
import { describeLogDirs } from './apis/cluster/describe-log-dirs';
import { describeQuorum } from './apis/cluster/describe-quorum';
import { describeTopicPartitions } from './apis/topics/describe-topic-partitions';
import { electLeaders } from './apis/topics/elect-leaders';
import { fetch } from './apis/records/fetch';
import { findCoordinator } from './apis/groups/find-coordinator';
import { heartbeat } from './apis/groups/heartbeat';
import { incrementalAlterConfigs } from './apis/configs/incremental-alter-configs';
import { describeProducers } from './apis/transactions/describe-producers';
import { addOffsetsToTxn } from './apis/transactions/add-offsets-to-txn';
import { addPartitionsToTxn } from './apis/transactions/add-partitions-to-txn';
import { describeTransactions } from './apis/transactions/describe-transactions';
import { endTxn } from './apis/transactions/end-txn';
import { listTransactions } from './apis/transactions/list-transactions';
import { txnOffsetCommit } from './apis/transactions/txn-offset-commit';
import { writeTxnMarkers } from './apis/transactions/write-txn-markers';
import { initProducerId } from './apis/transactions/init-producer-id';
import { joinGroup } from './apis/groups/join-group';
import { leaveGroup } from './apis/groups/leave-group';
import { listConfigResources } from './apis/configs/list-config-resources';
import { listGroups } from './apis/groups/list-groups';
import { listOffsets } from './apis/records/list-offsets';
import { listPartitionReassignments } from './apis/topics/list-partition-reassignments';
import { metadata } from './apis/topics/metadata';
import { offsetCommit } from './apis/groups/offset-commit';
import { offsetDelete } from './apis/groups/offset-delete';
import { offsetFetch } from './apis/groups/offset-fetch';
import { offsetForLeaderEpoch } from './apis/records/offset-for-leader-epoch';
import { produce } from './apis/records/produce';
import { removeRaftVoter } from './apis/cluster/remove-raft-voter';
import { streamsGroupDescribe } from './apis/groups/streams-group-describe';
import { streamsGroupHeartbeat } from './apis/groups/streams-group-heartbeat';
import { streamsGroupTopologyDescriptionUpdate } from './apis/groups/streams-group-topology-description-update';
import { syncGroup } from './apis/groups/sync-group';
import { unregisterBroker } from './apis/cluster/unregister-broker';
import { updateFeatures } from './apis/cluster/update-features';
import { alterClientQuotas } from './apis/clients/alter-client-quotas';
import { alterReplicaLogDirs } from './apis/cluster/alter-replica-log-dirs';
import { alterUserScramCredentials } from './apis/security/alter-user-scram-credentials';
import { createAcls } from './apis/security/create-acls';
import { createDelegationToken } from './apis/security/create-delegation-token';
import { deleteAcls } from './apis/security/delete-acls';
import { describeAcls } from './apis/security/describe-acls';
import { describeClientQuotas } from './apis/clients/describe-client-quotas';
import { describeDelegationToken } from './apis/security/describe-delegation-token';
import { describeUserScramCredentials } from './apis/security/describe-user-scram-credentials';
import { expireDelegationToken } from './apis/security/expire-delegation-token';
import { getTelemetrySubscriptions } from './apis/clients/get-telemetry-subscriptions';
import { pushTelemetry } from './apis/clients/push-telemetry';
import { renewDelegationToken } from './apis/security/renew-delegation-token';
import { saslAuthenticate } from './apis/security/sasl-authenticate';
import { saslHandshake } from './apis/security/sasl-handshake';
import { unregisterController } from './apis/cluster/unregister-controller';
import { shareGroupHeartbeat } from './apis/share-groups/share-group-heartbeat';
import { shareGroupDescribe } from './apis/share-groups/share-group-describe';
import { shareFetch } from './apis/share-groups/share-fetch';
import { shareAcknowledge } from './apis/share-groups/share-acknowledge';
import { initializeShareGroupState } from './apis/share-groups/initialize-share-group-state';
import { readShareGroupState } from './apis/share-groups/read-share-group-state';
import { writeShareGroupState } from './apis/share-groups/write-share-group-state';
import { deleteShareGroupState } from './apis/share-groups/delete-share-group-state';
import { readShareGroupStateSummary } from './apis/share-groups/read-share-group-state-summary';
import { describeShareGroupOffsets } from './apis/share-groups/describe-share-group-offsets';
import { alterShareGroupOffsets } from './apis/share-groups/alter-share-group-offsets';
import { deleteShareGroupOffsets } from './apis/share-groups/delete-share-group-offsets';

/** All Kafka APIs that have a schema. */
export const KAFKA_APIS: readonly Api[] = [
  produce,
  fetch,
  listOffsets,
  metadata,
  offsetCommit,
  offsetFetch,
  findCoordinator,
  joinGroup,
  heartbeat,
  leaveGroup,
  syncGroup,
  describeGroups,
  listGroups,
  saslHandshake,
  apiVersions,
  createTopics,
  deleteTopics,
  deleteRecords,
  initProducerId,
  offsetForLeaderEpoch,
  addPartitionsToTxn,
  addOffsetsToTxn,
  endTxn,
  writeTxnMarkers,
  txnOffsetCommit,
  describeAcls,
  createAcls,
  deleteAcls,
  describeConfigs,
  alterConfigs,
  alterReplicaLogDirs,
  describeLogDirs,
  saslAuthenticate,
  createPartitions,
  createDelegationToken,
  renewDelegationToken,
  expireDelegationToken,
  describeDelegationToken,
  deleteGroups,
  electLeaders,
  incrementalAlterConfigs,
  alterPartitionReassignments,
  listPartitionReassignments,
  offsetDelete,
  describeClientQuotas,
  alterClientQuotas,
  describeUserScramCredentials,
  alterUserScramCredentials,
  describeQuorum,
  updateFeatures,
  describeCluster,
  describeProducers,
  unregisterBroker,
  describeTransactions,
  listTransactions,
  consumerGroupHeartbeat,
  consumerGroupDescribe,
  getTelemetrySubscriptions,
  pushTelemetry,
  listConfigResources,
  describeTopicPartitions,
  addRaftVoter,
  removeRaftVoter,
  streamsGroupHeartbeat,
  streamsGroupDescribe,
  streamsGroupTopologyDescriptionUpdate,
  unregisterController,
  shareGroupHeartbeat,
  shareGroupDescribe,
  shareFetch,
  shareAcknowledge,
  initializeShareGroupState,
  readShareGroupState,
  writeShareGroupState,
  deleteShareGroupState,
  readShareGroupStateSummary,
  describeShareGroupOffsets,
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
];

import type { ApiHandler } from './api-handler';
import { addRaftVoterApi } from './cluster/add-raft-voter';
import { alterConfigsApi } from './configs/alter-configs';
import { alterPartitionReassignmentsApi } from './topics/alter-partition-reassignments';
import { apiVersionsApi } from './cluster/api-versions';
import { consumerGroupDescribeApi } from './groups/consumer-group-describe';
import { consumerGroupHeartbeatApi } from './groups/consumer-group-heartbeat';
import { createPartitionsApi } from './topics/create-partitions';
import { createTopicsApi } from './topics/create-topics';
import { deleteGroupsApi } from './groups/delete-groups';
import { deleteRecordsApi } from './records/delete-records';
import { deleteTopicsApi } from './topics/delete-topics';
import { describeClusterApi } from './cluster/describe-cluster';
import { describeConfigsApi } from './configs/describe-configs';
import { describeGroupsApi } from './groups/describe-groups';
import { describeLogDirsApi } from './cluster/describe-log-dirs';
import { describeQuorumApi } from './cluster/describe-quorum';
import { describeTopicPartitionsApi } from './topics/describe-topic-partitions';
import { electLeadersApi } from './topics/elect-leaders';
import { fetchApi } from './records/fetch';
import { findCoordinatorApi } from './groups/find-coordinator';
import { heartbeatApi } from './groups/heartbeat';
import { incrementalAlterConfigsApi } from './configs/incremental-alter-configs';
import { describeProducersApi } from './transactions/describe-producers';
import { addOffsetsToTxnApi } from './transactions/add-offsets-to-txn';
import { addPartitionsToTxnApi } from './transactions/add-partitions-to-txn';
import { describeTransactionsApi } from './transactions/describe-transactions';
import { endTxnApi } from './transactions/end-txn';
import { listTransactionsApi } from './transactions/list-transactions';
import { txnOffsetCommitApi } from './transactions/txn-offset-commit';
import { writeTxnMarkersApi } from './transactions/write-txn-markers';
import { initProducerIdApi } from './transactions/init-producer-id';
import { joinGroupApi } from './groups/join-group';
import { leaveGroupApi } from './groups/leave-group';
import { listConfigResourcesApi } from './configs/list-config-resources';
import { listGroupsApi } from './groups/list-groups';
import { listOffsetsApi } from './records/list-offsets';
import { listPartitionReassignmentsApi } from './topics/list-partition-reassignments';
import { metadataApi } from './topics/metadata';
import { offsetCommitApi } from './groups/offset-commit';
import { offsetDeleteApi } from './groups/offset-delete';
import { offsetFetchApi } from './groups/offset-fetch';
import { offsetForLeaderEpochApi } from './records/offset-for-leader-epoch';
import { produceApi } from './records/produce';
import { removeRaftVoterApi } from './cluster/remove-raft-voter';
import { streamsGroupDescribeApi } from './groups/streams-group-describe';
import { streamsGroupHeartbeatApi } from './groups/streams-group-heartbeat';
import { streamsGroupTopologyDescriptionUpdateApi } from './groups/streams-group-topology-description-update';
import { syncGroupApi } from './groups/sync-group';
import { unregisterBrokerApi } from './cluster/unregister-broker';
import { updateFeaturesApi } from './cluster/update-features';
import { alterClientQuotasApi } from './clients/alter-client-quotas';
import { getTelemetrySubscriptionsApi } from './clients/get-telemetry-subscriptions';
import { pushTelemetryApi } from './clients/push-telemetry';
import { describeClientQuotasApi } from './clients/describe-client-quotas';
import { alterReplicaLogDirsApi } from './cluster/alter-replica-log-dirs';
import { unregisterControllerApi } from './cluster/unregister-controller';
import { createAclsApi, deleteAclsApi, describeAclsApi } from './security/acls';
import { alterUserScramCredentialsApi } from './security/alter-user-scram-credentials';
import {
  createDelegationTokenApi,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from './security/delegation-tokens';
import { describeUserScramCredentialsApi } from './security/describe-user-scram-credentials';
import { shareGroupHeartbeatApi } from './share-groups/share-group-heartbeat';
import { shareGroupDescribeApi } from './share-groups/share-group-describe';
import { shareFetchApi } from './share-groups/share-fetch';
import { shareAcknowledgeApi } from './share-groups/share-acknowledge';
import { initializeShareGroupStateApi } from './share-groups/initialize-share-group-state';
import { readShareGroupStateApi } from './share-groups/read-share-group-state';
import { writeShareGroupStateApi } from './share-groups/write-share-group-state';
import { deleteShareGroupStateApi } from './share-groups/delete-share-group-state';
import { readShareGroupStateSummaryApi } from './share-groups/read-share-group-state-summary';
import { describeShareGroupOffsetsApi } from './share-groups/describe-share-group-offsets';
import { alterShareGroupOffsetsApi } from './share-groups/alter-share-group-offsets';
import { deleteShareGroupOffsetsApi } from './share-groups/delete-share-group-offsets';
import { saslAuthenticateApi, saslHandshakeApi } from './security/sasl';

/** Every API a broker serves; ApiVersions advertises exactly these. */
export const API_HANDLERS: readonly ApiHandler[] = [
  produceApi,
  fetchApi,
  listOffsetsApi,
  metadataApi,
  apiVersionsApi,
  createTopicsApi,
  deleteTopicsApi,
  deleteRecordsApi,
  initProducerIdApi,
  offsetForLeaderEpochApi,
  describeClusterApi,
  describeTopicPartitionsApi,
  findCoordinatorApi,
  joinGroupApi,
  syncGroupApi,
  heartbeatApi,
  leaveGroupApi,
  offsetCommitApi,
  offsetFetchApi,
  describeGroupsApi,
  listGroupsApi,
  deleteGroupsApi,
  offsetDeleteApi,
  consumerGroupHeartbeatApi,
  consumerGroupDescribeApi,
  streamsGroupHeartbeatApi,
  streamsGroupDescribeApi,
  streamsGroupTopologyDescriptionUpdateApi,
  describeConfigsApi,
  alterConfigsApi,
  incrementalAlterConfigsApi,
  createPartitionsApi,
  listConfigResourcesApi,
  describeLogDirsApi,
  describeProducersApi,
  addOffsetsToTxnApi,
  addPartitionsToTxnApi,
  describeTransactionsApi,
  endTxnApi,
  listTransactionsApi,
  txnOffsetCommitApi,
  writeTxnMarkersApi,
  alterPartitionReassignmentsApi,
  listPartitionReassignmentsApi,
  electLeadersApi,
  updateFeaturesApi,
  unregisterBrokerApi,
  describeQuorumApi,
  addRaftVoterApi,
  removeRaftVoterApi,
  saslHandshakeApi,
  saslAuthenticateApi,
  describeAclsApi,
  createAclsApi,
  deleteAclsApi,
  createDelegationTokenApi,
  renewDelegationTokenApi,
  expireDelegationTokenApi,
  describeDelegationTokenApi,
  describeUserScramCredentialsApi,
  alterUserScramCredentialsApi,
  describeClientQuotasApi,
  alterClientQuotasApi,
  alterReplicaLogDirsApi,
  unregisterControllerApi,
  getTelemetrySubscriptionsApi,
  pushTelemetryApi,
  shareGroupHeartbeatApi,
  shareGroupDescribeApi,
  shareFetchApi,
  shareAcknowledgeApi,
  initializeShareGroupStateApi,
  readShareGroupStateApi,
  writeShareGroupStateApi,
  deleteShareGroupStateApi,
  readShareGroupStateSummaryApi,
  describeShareGroupOffsetsApi,
  alterShareGroupOffsetsApi,
  deleteShareGroupOffsetsApi,
];

export type { Rpc } from './rpc';
export { voteRpc } from './raft/vote-rpc';
export { beginQuorumEpochRpc } from './raft/begin-quorum-epoch-rpc';
export { endQuorumEpochRpc } from './raft/end-quorum-epoch-rpc';
export { raftFetchRpc } from './raft/fetch-rpc';
export { FETCH_TRACES_MAX, type FetchTrace, type FetchTraces } from './raft/fetch-trace';
export { fetchSnapshotRpc } from './raft/fetch-snapshot-rpc';
export { describeQuorumRpc } from './raft/describe-quorum-rpc';
export { describeHistoryRpc, readHistoryRpc, readHistorySnapshotRpc, type RetainedHistory } from './raft/history-rpcs';
export {
  listShimClientsRpc,
  listShimWatchesRpc,
  watchKey,
  type ShimWatch,
  type WatchPage,
  type WatchQuery,
} from './node/shim-rpcs';
export { readIndexRpc } from './raft/read-index-rpc';
export { describeReplicaRpc } from './raft/describe-replica-rpc';
export { confirmUnformattedRpc, type UnformattedController } from './raft/confirm-unformatted-rpc';
export { addVoterRpc } from './raft/add-voter-rpc';
export { removeVoterRpc } from './raft/remove-voter-rpc';
export { updateVoterRpc } from './raft/update-voter-rpc';
export { replicaFetchRpc } from './replica/replica-fetch-rpc';
export { offsetForLeaderEpochRpc } from './replica/offset-for-leader-epoch-rpc';
export { readRangeRpc } from './replica/read-range-rpc';
export { leaderAndIsrRpc } from './replica/leader-and-isr-rpc';
export { updateMetadataRpc } from './replica/update-metadata-rpc';
export { stopReplicaRpc } from './replica/stop-replica-rpc';
export { registerBrokerRpc } from './controller/register-broker-rpc';
export { registerControllerRpc } from './controller/register-controller-rpc';
export { brokerHeartbeatRpc } from './controller/broker-heartbeat-rpc';
export { createTopicsRpc } from './controller/create-topics-rpc';
export { deleteTopicsRpc } from './controller/delete-topics-rpc';
export { alterPartitionRpc } from './controller/alter-partition-rpc';
export { assignDirectoriesRpc } from './controller/assign-directories-rpc';
export { allocateProducerIdsRpc } from './controller/allocate-producer-ids-rpc';
export { attachZookeeperSessionRpc } from './controller/attach-zookeeper-session-rpc';
export { renewZookeeperSessionsRpc } from './controller/renew-zookeeper-sessions-rpc';
export { streamZnodeWritesRpc } from './controller/stream-znode-writes-rpc';
export { writeZnodesRpc } from './controller/write-znodes-rpc';
export { createPartitionsRpc } from './controller/create-partitions-rpc';
export { alterPartitionReassignmentsRpc } from './controller/alter-partition-reassignments-rpc';
export { electLeadersRpc } from './controller/elect-leaders-rpc';
export { unregisterBrokerRpc } from './controller/unregister-broker-rpc';
export { cancelBalanceRpc, setBrokerModeRpc, startBalanceRpc } from './controller/balancing-rpcs';
export {
  announceZkBrokerRpc,
  checkMigrationRpc,
  describeMigrationRpc,
  finalizeMigrationRpc,
  rollbackMigrationRpc,
  type EndMigrationRequest,
  type ZkBrokerAnnouncement,
} from './controller/migration-rpcs';
export { unregisterControllerRpc } from './controller/unregister-controller-rpc';
export { alterClientQuotasRpc } from './controller/alter-client-quotas-rpc';
export { alterUserScramCredentialsRpc } from './controller/alter-user-scram-credentials-rpc';
export { updateFeaturesRpc } from './controller/update-features-rpc';
export { alterConfigsRpc } from './controller/alter-configs-rpc';
export { incrementalAlterConfigsRpc } from './controller/incremental-alter-configs-rpc';
export {
  listGroupsRpc,
  type BrokerListedGroup,
  type BrokerListGroupsRequest,
  type BrokerListGroupsResponse,
} from './broker/list-groups-rpc';
export {
  describeGroupRpc,
  type BrokerDescribeGroupResponse,
  type BrokerGroupMember,
} from './broker/describe-group-rpc';
export { deleteGroupRpc, type BrokerDeleteGroupResponse } from './broker/delete-group-rpc';
export {
  batchGetGroupOffsetsRpc,
  listGroupOffsetsRpc,
  type BrokerGroupOffset,
  type BrokerListGroupOffsetsRequest,
  type BrokerListGroupOffsetsResponse,
} from './broker/list-group-offsets-rpc';
export { commitGroupOffsetsRpc, type BrokerCommitGroupOffsetsRequest } from './broker/commit-group-offsets-rpc';
export { deleteGroupOffsetsRpc, type BrokerDeleteGroupOffsetsRequest } from './broker/delete-group-offsets-rpc';
export { findOffsetsRpc, type FindOffsetsRequest, type FindOffsetsResponse } from './broker/find-offsets-rpc';
export type { PartitionOffset } from './broker/partition-offset';
export type { ReplicaLogState } from './broker/replica-log-wire';
export { discardCorruptRecordsRpc, type DiscardCorruptRecordsRequest } from './broker/discard-corrupt-records-rpc';
export {
  readChecksumsRpc,
  type BatchChecksum,
  type ReadChecksumsRequest,
  type ReplicaChecksums,
} from './broker/read-checksums-rpc';
export { listReplicaLogsRpc } from './broker/list-replica-logs-rpc';
export { describeReplicaLogsRpc } from './broker/describe-replica-logs-rpc';
export { getReplicationConfigRpc, type ReplicationConfig } from './broker/get-replication-config-rpc';
export {
  listTopicConfigsRpc,
  type BrokerListTopicConfigsResponse,
  type BrokerTopicConfig,
} from './broker/list-topic-configs-rpc';
export {
  advanceLogStartsRpc,
  appendBatchesRpc,
  getLogRangesRpc,
  readBatchesRpc,
  type LogRange,
  type PartitionResults,
  type StoredBatches,
  type TopicAccess,
} from './broker/record-rpcs';
export { deleteShareStateRpc } from './share/delete-share-state-rpc';
export { initializeShareStateRpc, type InitializeShareState } from './share/initialize-share-state-rpc';
export { readShareStateRpc, type ReadShareState, type PersistedShareState } from './share/read-share-state-rpc';
export type { SharePartitionId } from './share/share-wire';
export { writeLettersRpc, type DeadLetterBatch } from './share/write-letters-rpc';
export { writeShareStateRpc, type WriteShareState } from './share/write-share-state-rpc';
export { addPartitionsRpc, type AddTransactionPartitions } from './transaction/add-partitions-rpc';
export { writeMarkersRpc, type TxnMarkerEntry } from './transaction/write-markers-rpc';
export { getAuthorizerConfigRpc } from './broker/get-authorizer-config-rpc';
export {
  describeTransactionRpc,
  listTransactionsRpc,
  type CoordinatedTransaction,
  type ListTransactionsRequest,
} from './transaction-admin/coordinator-rpcs';
export {
  abortTransactionRpc,
  listOpenTransactionsRpc,
  listProducersRpc,
  type ListOpenTransactionsRequest,
  type ListProducersRequest,
  type PartitionProducer,
} from './transaction-admin/producer-rpcs';
export { alterAclsRpc } from './controller/alter-acls-rpc';
export {
  getThroughputRpc,
  THROUGHPUT_SAMPLE_SECONDS,
  type BrokerThroughput,
  type Throughput,
  type ThroughputTopics,
} from './broker/get-throughput-rpc';
export { getTopicSizesRpc, type BrokerTopicSize } from './broker/get-topic-sizes-rpc';
export { listConfigsRpc, type BrokerConfigEntry } from './broker/list-configs-rpc';
export {
  deleteStrayDirectoriesRpc,
  listStrayDirectoriesRpc,
  type BrokerStrayDirectory,
} from './broker/stray-directory-rpcs';
export { listLogDirectoriesRpc, type BrokerLogDirectory } from './broker/list-log-directories-rpc';
export { attachNodeRpc, listAttachedNodesRpc, type NodeRoles } from './node/attach-node-rpc';
export { callBrokerNodeRpc, relayNodeCallRpc, type NodeCall } from './node/call-node-rpc';
export { getDiagnosticsRpc, type NodeDiagnostics } from './node/get-diagnostics-rpc';
export { getNodeRpc, type NodeInfo } from './node/get-node-rpc';
export { setLogLevelRpc } from './node/set-log-level-rpc';

export { hasCurrentOffsets } from './admin/has-current-offsets';
export type { Rpc } from './rpc';
export type { Plain } from './admin/plain';
export {
  authorizerRpcs,
  brokerAdminRpcs,
  brokerBackupRpcs,
  brokerNodeRpcs,
  brokerRecordRpcs,
  mirrorFetcherRpcs,
  mirrorCoordinatorRpcs,
  mirrorVerificationRpcs,
  nodeRelayRpcs,
  nodeRpcs,
  registryRpcs,
  THROUGHPUT_SAMPLE_SECONDS,
  transactionAdminRpcs,
  watchKey,
} from './admin/services';
export { forwardedRpc } from './admin/forwarded-rpc';
export { outcomeFromWire, outcomeToWire } from './controller/wire-outcome';
export { voteRpc } from './raft/vote-rpc';
export { beginQuorumEpochRpc } from './raft/begin-quorum-epoch-rpc';
export { endQuorumEpochRpc } from './raft/end-quorum-epoch-rpc';
export { raftFetchRpc } from './raft/fetch-rpc';
export { FETCH_TRACES_MAX, type FetchTrace, type FetchTraces } from './raft/fetch-trace';
export { fetchSnapshotRpc } from './raft/fetch-snapshot-rpc';
export { describeQuorumRpc } from './raft/describe-quorum-rpc';
export { describeHistoryRpc, readHistoryRpc, readHistorySnapshotRpc, type RetainedHistory } from './raft/history-rpcs';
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
export { registerBrokerRpc, type RegistrationOutcome } from './controller/register-broker-rpc';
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
export { deleteShareStateRpc } from './share/delete-share-state-rpc';
export { initializeShareStateRpc, type InitializeShareState } from './share/initialize-share-state-rpc';
export { readShareStateRpc, type ReadShareState, type PersistedShareState } from './share/read-share-state-rpc';
export type { SharePartitionId } from './share/share-wire';
export { writeLettersRpc, type DeadLetterBatch } from './share/write-letters-rpc';
export { writeShareStateRpc, type WriteShareState } from './share/write-share-state-rpc';
export { addPartitionsRpc, type AddTransactionPartitions } from './transaction/add-partitions-rpc';
export { writeMarkersRpc, type TxnMarkerEntry } from './transaction/write-markers-rpc';
export { alterAclsRpc } from './controller/alter-acls-rpc';
export { restoreTopicsRpc, updateRestoreRpc } from './controller/restore-rpcs';
export {
  claimStorageIdRpc,
  commitRemoteLogsRpc,
  removeRemoteTombstoneRpc,
  updateRemoteStorageRpc,
} from './controller/remote-log-rpcs';
export {
  changeMirrorStateRpc,
  completeMirrorPromotionRpc,
  createMirrorLinkRpc,
  deleteMirrorLinkRpc,
  failMirrorTopicsRpc,
  replaceSchemasTopicRpc,
  reportMirrorPartitionsRpc,
  syncMirroredAclsRpc,
  syncMirroredQuotasRpc,
  syncMirrorTopicsRpc,
  updateMirrorLinkRpc,
} from './controller/mirror-control-rpcs';

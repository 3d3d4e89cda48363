export { decide, type Decision, type UnfinishedSweep } from './decision';
export { controllerDefaults, type ControllerDefaults } from './controller-defaults';
export { abortRecords, bootstrapRecords, metadataVersionRecords, type BootstrapMetadata } from './cluster/bootstrap';
export { finalizedFeaturesError } from './cluster/feature-levels';
export { KRAFT_VERSION_FEATURE, ZNODES_FEATURE } from './cluster/feature-names';
export { kraftVersionRecords } from './cluster/kraft-version';
export {
  updateFeatures,
  type FeatureUpdate,
  type FeatureUpgradeType,
  type UpdateFeaturesContext,
  type UpdateFeaturesRequest,
  type UpdateFeaturesResponse,
} from './cluster/update-features';
export { BrokerSessions } from './cluster/broker-sessions';
export { FastFencing, LOST_CONNECTION_DIVISOR, type FencingHeartbeat } from './cluster/fast-fencing';
export { fenceBroker } from './cluster/fence-broker';
export {
  registerBroker,
  type RegisterBrokerRequest,
  type RegisterBrokerResponse,
  type RegistrationStep,
} from './cluster/register-broker';
export {
  appliedMetadataOffset,
  brokerHeartbeat,
  type BrokerHeartbeatContext,
  type BrokerHeartbeatRequest,
  type BrokerHeartbeatResponse,
} from './cluster/broker-heartbeat';
export { handoverCount } from './cluster/handover-count';
export { registerLiveBroker } from './cluster/register-live-broker';
export { minInsyncReplicasOf, partitionRules } from './partitions/partition-rules';
export type { ReplicaLogEnd } from './partitions/most-complete-log';
export { recoverLeader, replicasToCompare } from './partitions/recover-leader';
export { PreferredLeaders } from './partitions/preferred-leaders';
export { PartitionSweep, sweepAll, sweepBroker, SWEEP_STEP } from './partitions/partition-sweep';
export {
  unregisterBroker,
  type UnregisterBrokerRequest,
  type UnregisterBrokerResponse,
} from './cluster/unregister-broker';
export {
  alterPartitionReassignments,
  MAX_CHANGED_PARTITIONS,
  type AlterPartitionReassignmentsRequest,
  type PartitionReassignment,
} from './partitions/alter-partition-reassignments';
export type { DecisionPart, PartitionOutcomes } from './partitions/decision-part';
export { electLeaders, type ElectionType, type ElectLeadersRequest } from './partitions/elect-leaders';
export { registerController, type RegisterControllerRequest } from './cluster/register-controller';
export { assignDirectories, type AssignDirectoriesRequest } from './partitions/assign-directories';
export {
  alterPartition,
  type AlterPartitionOutcome,
  type AlterPartitionProposal,
  type AlterPartitionRequest,
  type AlterPartitionResponse,
} from './partitions/alter-partition';
export {
  allocateProducerIds,
  type AllocateProducerIdsRequest,
  type AllocateProducerIdsResponse,
} from './transactions/allocate-producer-ids';
export {
  createTopics,
  newPartitionCount,
  MAX_NEW_PARTITIONS,
  type CreatableTopic,
  type CreatedTopic,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
} from './topics/create-topics';
export { protectedTopicError } from './topics/schemas-topic-error';
export { topicCollisionKey } from './topics/taken-names';
export { TOPIC_NAME_MAX_LENGTH, topicNameError } from './topics/topic-name';
export {
  deleteTopics,
  type DeletedTopic,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
  type TopicReference,
} from './topics/delete-topics';
export { topicConfigRules } from './topics/topic-config-rules';
export {
  createPartitions,
  type CreatePartitionsRequest,
  type CreatePartitionsResponse,
} from './topics/create-partitions';
export { alterConfigs, type AlterConfigsRequest, type ConfigReplacement } from './configs/alter-configs';
export {
  incrementalAlterConfigs,
  type ConfigChange,
  type ConfigChanges,
  type ConfigOperation,
  type IncrementalAlterConfigsRequest,
} from './configs/incremental-alter-configs';
export {
  alterClientQuotas,
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponse,
} from './clients/alter-client-quotas';
export {
  alterUserScramCredentials,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
} from './security/alter-user-scram-credentials';
export { scramSecretRecords } from './security/scram-secret';
export {
  unregisterController,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
} from './cluster/unregister-controller';
export type { AlterConfigsResponse } from './configs/decide-configs';
export { alterAcls, type AlterAclsRequest, type AlterAclsResponse } from './security/alter-acls';
export { isReassigning, targetReplicas } from './partitions/reassignment';
export { missingIsr } from './balancing/missing-isr';
export type { PartitionsAtRisk } from './balancing/partitions-at-risk';
export {
  controllerRestartCheck,
  inconclusiveRestartCheck,
  restartCheck,
  selectedNodeIds,
  type RestartCheck,
  type RestartSelection,
} from './balancing/restart-check';
export { machineControllerIds, machineBrokerIds } from './balancing/machine-nodes';
export {
  BALANCE_MOVES_MAX,
  type BalancingResponse,
  type CancelBalanceRequest,
  type SetBrokerModeRequest,
  type StartBalanceRequest,
} from './balancing/balancing-requests';
export { placementLimits } from './balancing/placement-limits';
export { BalanceExecutor, hasBalancingWork } from './balancing/balance-executor';
export { INTERRUPTED, nextPlanBatch, type BalancePlan } from './balancing/balance-plan';
export { cancelBalance } from './balancing/cancel-balance';
export { setBrokerMode } from './balancing/set-broker-mode';
export { startBalance } from './balancing/start-balance';
export { finalizeMigration } from './migration/finalize-migration';
export { isAllowedWhileSuspended } from './migration/is-allowed-while-suspended';
export { migrationLoadBatches } from './migration/migration-load-batches';
export { rollBackMigration } from './migration/roll-back-migration';
export { sharedMachinePartitions } from './balancing/shared-machine-partitions';
export {
  commitRemoteLogs,
  REMOTE_LOG_COMMITS_MAX,
  type CommitRemoteLogsRequest,
  type CommitRemoteLogsResponse,
  type RemoteLogCommit,
} from './remote-log/commit-remote-logs';
export { restoreTopics, type RestorableTopic, type RestoreTopicsRequest } from './restore/restore-topics';
export { updateRestore, type RestoreResponse, type UpdateRestoreRequest } from './restore/update-restore';
export {
  updateRemoteStorage,
  type RemoteStorageChange,
  type UpdateRemoteStorageRequest,
} from './remote-log/update-remote-storage';
export { claimStorageId, type ClaimStorageIdRequest } from './remote-log/claim-storage-id';
export { removeRemoteTombstone, type RemoveRemoteTombstoneRequest } from './remote-log/remove-remote-tombstone';
export { changeMirrorState } from './mirror/change-mirror-state';
export { completeMirrorPromotion } from './mirror/complete-mirror-promotion';
export { createMirrorLink } from './mirror/create-mirror-link';
export { deleteMirrorLink } from './mirror/delete-mirror-link';
export { failMirrorTopics } from './mirror/fail-mirror-topics';
export {
  MIRROR_REPORTS_MAX,
  MIRROR_SYNC_TOPICS_MAX,
  type ChangeMirrorStateRequest,
  type CompleteMirrorPromotionRequest,
  type CreateMirrorLinkRequest,
  type DeleteMirrorLinkRequest,
  type FailMirrorTopicsRequest,
  type LinkCoordinatorRequest,
  type MirrorAdminRequest,
  type MirrorBatchResponse,
  type MirrorChange,
  type MirrorPartitionEvent,
  type MirrorPartitionReport,
  type MirrorResponse,
  type MirrorTopicCutover,
  type ReplaceSchemasTopicRequest,
  type ReportMirrorPartitionsRequest,
  type SyncedMirrorTopic,
  type SyncMirroredAclsRequest,
  type SyncMirroredQuotasRequest,
  type SyncMirrorTopicsRequest,
  type UpdateMirrorLinkRequest,
} from './mirror/mirror-requests';
export { replaceSchemasTopic } from './mirror/replace-schemas-topic';
export { reportMirrorPartitions } from './mirror/report-mirror-partitions';
export { syncMirrorTopics } from './mirror/sync-mirror-topics';
export { syncMirroredAcls } from './mirror/sync-mirrored-acls';
export { syncMirroredQuotas } from './mirror/sync-mirrored-quotas';
export { unfinishedLinkRecords } from './mirror/unfinished-link-records';
export { updateMirrorLink } from './mirror/update-mirror-link';

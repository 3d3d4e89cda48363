export {
  type ReplicaKey,
  type NodeEndpoint,
  type EpochEndOffset as RaftEpochEndOffset,
  VoteRequestSchema,
  VoteResponseSchema,
  BeginQuorumEpochRequestSchema,
  BeginQuorumEpochResponseSchema,
  EndQuorumEpochRequestSchema,
  EndQuorumEpochResponseSchema,
  FetchRequestSchema as RaftFetchRequestSchema,
  FetchResponseSchema as RaftFetchResponseSchema,
  type FetchTrace as RaftFetchTrace,
  type SnapshotId,
  FetchSnapshotRequestSchema,
  FetchSnapshotResponseSchema,
  DescribeQuorumRequestSchema,
  DescribeQuorumResponseSchema,
  type ReplicaState,
  type KraftVersionRange,
  ReadIndexRequestSchema,
  ReadIndexResponseSchema,
  ConfirmUnformattedRequestSchema,
  ConfirmUnformattedResponseSchema,
  DescribeReplicaRequestSchema,
  DescribeReplicaResponseSchema,
  AddVoterRequestSchema,
  AddVoterResponseSchema,
  RemoveVoterRequestSchema,
  RemoveVoterResponseSchema,
  UpdateVoterRequestSchema,
  UpdateVoterResponseSchema,
  RaftService,
} from './gen/milena/raft/v1/raft_pb';
export {
  DescribeHistoryRequestSchema,
  DescribeHistoryResponseSchema,
  ReadHistoryRequestSchema,
  ReadHistoryResponseSchema,
  ReadHistorySnapshotRequestSchema,
  ReadHistorySnapshotResponseSchema,
} from './gen/milena/raft/v1/history_pb';
export { type MetadataLogRecord, MetadataLogRecordSchema, MetadataService } from './gen/milena/admin/v1/metadata_pb';
export { ZnodeSchema, ZnodeService, ZnodeSessionSchema, ZnodeWatchSchema } from './gen/milena/admin/v1/znode_pb';
export {
  ListShimClientsRequestSchema,
  ListShimClientsResponseSchema,
  ListShimWatchesRequestSchema,
  ListShimWatchesResponseSchema,
} from './gen/milena/node/v1/shim_pb';
export {
  type BrokerListener,
  RegisterBrokerRequestSchema,
  RegisterBrokerResponseSchema,
  BrokerHeartbeatRequestSchema,
  BrokerHeartbeatResponseSchema,
  BrokerLifecycleService,
} from './gen/milena/controller/v1/broker_lifecycle_pb';
export {
  RegisterControllerRequestSchema,
  RegisterControllerResponseSchema,
} from './gen/milena/controller/v1/controller_lifecycle_pb';
export {
  AnnounceZkBrokerRequestSchema,
  AnnounceZkBrokerResponseSchema,
  CheckMigrationRequestSchema,
  CheckMigrationResponseSchema,
  DescribeMigrationRequestSchema,
  DescribeMigrationResponseSchema,
  FinalizeMigrationRequestSchema,
  FinalizeMigrationResponseSchema,
  type MigrationFinding as WireMigrationFinding,
  type MigrationStatus as WireMigrationStatus,
  RollbackMigrationRequestSchema,
  RollbackMigrationResponseSchema,
} from './gen/milena/controller/v1/migration_pb';
export {
  type CreatableTopic,
  CreateTopicsRequestSchema,
  type CreateTopicsResult,
  CreateTopicsResponseSchema,
  DeleteTopicsRequestSchema,
  DeleteTopicsResponseSchema,
  CreatePartitionsRequestSchema,
  CreatePartitionsResponseSchema,
  type ConfigResource,
  IncrementalAlterConfigsRequestSchema,
  type AlteredConfigResource,
  IncrementalAlterConfigsResponseSchema,
  AlterConfigsRequestSchema,
  AlterConfigsResponseSchema,
  AlterPartitionRequestSchema,
  type AlterPartitionResult,
  AlterPartitionResponseSchema,
  AssignDirectoriesRequestSchema,
  AssignDirectoriesResponseSchema,
  AllocateProducerIdsRequestSchema,
  AllocateProducerIdsResponseSchema,
  ControllerService,
} from './gen/milena/controller/v1/controller_pb';
export {
  UpdateFeaturesRequestSchema,
  UpdateFeaturesResponseSchema,
  UnregisterBrokerRequestSchema,
  UnregisterBrokerResponseSchema,
  UnregisterControllerRequestSchema,
  UnregisterControllerResponseSchema,
} from './gen/milena/controller/v1/cluster_admin_pb';
export {
  CancelBalanceRequestSchema,
  CancelBalanceResponseSchema,
  SetBrokerModeRequestSchema,
  SetBrokerModeResponseSchema,
  StartBalanceRequestSchema,
  StartBalanceResponseSchema,
} from './gen/milena/controller/v1/balancing_pb';
export {
  type AlterationOutcome,
  AlterClientQuotasRequestSchema,
  AlterClientQuotasResponseSchema,
  AlterAclsRequestSchema,
  AlterAclsResponseSchema,
  AlterUserScramCredentialsRequestSchema,
  AlterUserScramCredentialsResponseSchema,
} from './gen/milena/controller/v1/client_admin_pb';
export {
  AlterPartitionReassignmentsRequestSchema,
  type AlterPartitionReassignmentsResponse,
  AlterPartitionReassignmentsResponseSchema,
  ElectLeadersRequestSchema,
  ElectLeadersResponseSchema,
} from './gen/milena/controller/v1/partition_placement_pb';
export {
  AttachZookeeperSessionRequestSchema,
  AttachZookeeperSessionResponseSchema,
  RenewZookeeperSessionsRequestSchema,
  RenewZookeeperSessionsResponseSchema,
  StreamZnodeWritesRequestSchema,
  StreamZnodeWritesResponseSchema,
  WriteZnodesRequestSchema,
  WriteZnodesResponseSchema,
  type ZookeeperClientReplies,
  ZookeeperClientReplies_SessionState as ZookeeperClientRepliesSessionState,
  type ZookeeperClientWrites,
} from './gen/milena/controller/v1/znodes_pb';
export {
  type FetchPartition,
  FetchRequestSchema as ReplicaFetchRequestSchema,
  type FetchPartitionResult,
  FetchResponseSchema as ReplicaFetchResponseSchema,
  OffsetForLeaderEpochRequestSchema,
  OffsetForLeaderEpochResponseSchema,
  ReadRangeRequestSchema,
  ReadRangeResponseSchema,
} from './gen/milena/replica/v1/replica_pb';
export {
  type PushedRecord,
  PushSchema,
  type Push,
  LeaderAndIsrRequestSchema,
  LeaderAndIsrResponseSchema,
  UpdateMetadataRequestSchema,
  UpdateMetadataResponseSchema,
  StopReplicaRequestSchema,
  StopReplicaResponseSchema,
} from './gen/milena/replica/v1/replica_control_pb';
export {
  RegisterBrokerRecordSchema,
  type BrokerEndpoint,
  type BrokerFeature,
  UnregisterBrokerRecordSchema,
  TopicRecordSchema,
  PartitionRecordSchema,
  ConfigRecordSchema,
  PartitionChangeRecordSchema,
  FenceBrokerRecordSchema,
  UnfenceBrokerRecordSchema,
  RemoveTopicRecordSchema,
  FeatureLevelRecordSchema,
  ProducerIdsRecordSchema,
  BrokerRegistrationChangeRecordSchema,
  NoOpRecordSchema,
  BeginTransactionRecordSchema,
  EndTransactionRecordSchema,
  AbortTransactionRecordSchema,
  RegisterControllerRecordSchema,
  ClearElrRecordSchema,
  UnregisterControllerRecordSchema,
  ClientQuotaRecordSchema,
  AccessControlEntrySchema,
  RemoveUserScramCredentialRecordSchema,
  UserScramCredentialRecordSchema,
  ZkMigrationStateRecordSchema,
} from './gen/milena/metadata/v1/records_pb';
export {
  BalanceMoveRecordSchema,
  BalanceMoveSchema,
  BalanceRecordSchema,
  BrokerModeRecordSchema,
} from './gen/milena/metadata/v1/balancing_records_pb';
export {
  EndZookeeperSessionRecordSchema,
  ZnodeRecordSchema,
  ZnodeTransactionRecordSchema,
  ZookeeperSessionRecordSchema,
  type ZnodeAcl as ZnodeAclMessage,
  type ZnodeChange as ZnodeChangeMessage,
  type ZnodeLifetime as ZnodeLifetimeMessage,
} from './gen/milena/metadata/v1/znode_records_pb';
export { StatusSchema as RpcStatusSchema } from './gen/google/rpc/status_pb';
export { ErrorInfoSchema, BadRequestSchema } from './gen/google/rpc/error_details_pb';
export {
  HealthListRequestSchema,
  type HealthListResponse,
  HealthListResponseSchema,
  type HealthCheckRequest,
  HealthCheckRequestSchema,
  type HealthCheckResponse,
  HealthCheckResponseSchema,
  HealthCheckResponse_ServingStatus,
  Health,
} from './gen/health/v1/health_pb';
export {
  type Balance,
  Balance_Reason as BalanceReason,
  Balance_State as BalanceState,
  type BalancePlan,
  BalancePlanSchema,
  BalanceSchema,
  BalanceService,
  type PlannedMove,
  PlannedMoveSchema,
} from './gen/milena/admin/v1/balance_pb';
export {
  type Broker as AdminBroker,
  Broker_Mode as AdminBrokerMode,
  Broker_State as AdminBrokerState,
  Broker_StateSchema as AdminBrokerStateSchema,
  BrokerListener_SecurityProtocol as AdminSecurityProtocol,
  BrokerSchema as AdminBrokerSchema,
  ReplicaLogSchema as AdminReplicaLogSchema,
  BrokerService,
} from './gen/milena/admin/v1/broker_pb';
export {
  ClusterHealth_Status,
  type ClusterHealth,
  ClusterHealthSchema,
  ClusterSchema,
  ClusterService,
  UpdateFeatureRequest_Direction as FeatureDirection,
  UpdateFeatureRequest_DirectionSchema as FeatureDirectionSchema,
} from './gen/milena/admin/v1/cluster_pb';
export {
  GroupMemberSchema,
  GroupOffsetSchema,
  GroupSchema,
  GroupService,
  GroupState,
  GroupStateSchema,
  LogPosition,
} from './gen/milena/admin/v1/group_pb';
export {
  ElectLeadersRequest_ElectionType as AdminElectionType,
  ElectLeadersRequest_ElectionTypeSchema as AdminElectionTypeSchema,
  PartitionFailureSchema,
  ReassignmentSchema,
} from './gen/milena/admin/v1/placement_pb';
export { ReadConsistency, ReadConsistencySchema } from './gen/milena/admin/v1/consistency_pb';
export { Migration_Phase, MigrationSchema, MigrationService } from './gen/milena/admin/v1/migration_pb';
export { QuorumReplicaSchema, QuorumService } from './gen/milena/admin/v1/quorum_pb';
export {
  PartitionSchema,
  TopicConfigSchema as AdminTopicConfigSchema,
  TopicSchema,
  TopicService,
} from './gen/milena/admin/v1/topic_pb';
export {
  CommitGroupOffsetsRequestSchema as BrokerCommitGroupOffsetsRequestSchema,
  CommitGroupOffsetsResponseSchema as BrokerCommitGroupOffsetsResponseSchema,
  DeleteGroupOffsetsRequestSchema as BrokerDeleteGroupOffsetsRequestSchema,
  DeleteGroupOffsetsResponseSchema as BrokerDeleteGroupOffsetsResponseSchema,
  FindOffsetsRequestSchema as BrokerFindOffsetsRequestSchema,
  FindOffsetsResponseSchema as BrokerFindOffsetsResponseSchema,
  DeleteGroupRequestSchema as BrokerDeleteGroupRequestSchema,
  DeleteGroupResponseSchema as BrokerDeleteGroupResponseSchema,
  DescribeGroupRequestSchema as BrokerDescribeGroupRequestSchema,
  DescribeGroupResponseSchema as BrokerDescribeGroupResponseSchema,
  DescribeReplicaLogsRequestSchema as BrokerDescribeReplicaLogsRequestSchema,
  DescribeReplicaLogsResponseSchema as BrokerDescribeReplicaLogsResponseSchema,
  GetReplicationConfigRequestSchema as BrokerGetReplicationConfigRequestSchema,
  GetReplicationConfigResponseSchema as BrokerGetReplicationConfigResponseSchema,
  ListGroupOffsetsRequestSchema as BrokerListGroupOffsetsRequestSchema,
  ListGroupOffsetsResponseSchema as BrokerListGroupOffsetsResponseSchema,
  ListGroupsRequestSchema as BrokerListGroupsRequestSchema,
  ListGroupsResponseSchema as BrokerListGroupsResponseSchema,
  ListReplicaLogsRequestSchema as BrokerListReplicaLogsRequestSchema,
  ListReplicaLogsResponseSchema as BrokerListReplicaLogsResponseSchema,
  BatchGetGroupOffsetsRequestSchema,
  BatchGetGroupOffsetsResponseSchema,
  type GroupOffset as WireGroupOffset,
  ListTopicConfigsRequestSchema as BrokerListTopicConfigsRequestSchema,
  ListTopicConfigsResponseSchema as BrokerListTopicConfigsResponseSchema,
  type GroupMember as WireGroupMember,
  type PartitionKey as WirePartitionKey,
  type ReplicaLog as WireReplicaLog,
} from './gen/milena/broker/v1/broker_admin_pb';
export {
  type SharePartition as WireSharePartition,
  type StateBatch as WireShareStateBatch,
  DeleteStateRequestSchema as DeleteShareStateRequestSchema,
  DeleteStateResponseSchema as DeleteShareStateResponseSchema,
  InitializeStateRequestSchema as InitializeShareStateRequestSchema,
  InitializeStateResponseSchema as InitializeShareStateResponseSchema,
  ReadStateRequestSchema as ReadShareStateRequestSchema,
  ReadStateResponseSchema as ReadShareStateResponseSchema,
  StateBatchSchema as ShareStateBatchSchema,
  WriteStateRequestSchema as WriteShareStateRequestSchema,
  WriteStateResponseSchema as WriteShareStateResponseSchema,
} from './gen/milena/share/v1/share_state_pb';
export {
  type TransactionTopic,
  AddPartitionsRequestSchema,
  AddPartitionsResponseSchema,
  WriteMarkersRequestSchema,
  WriteMarkersResponseSchema,
} from './gen/milena/transaction/v1/transaction_pb';
export {
  GetDiagnosticsRequestSchema as NodeGetDiagnosticsRequestSchema,
  GetDiagnosticsResponseSchema as NodeGetDiagnosticsResponseSchema,
  GetNodeRequestSchema as NodeGetNodeRequestSchema,
  GetNodeResponseSchema as NodeGetNodeResponseSchema,
  SetLogLevelRequestSchema as NodeSetLogLevelRequestSchema,
  SetLogLevelResponseSchema as NodeSetLogLevelResponseSchema,
} from './gen/milena/node/v1/node_pb';
export { CallNodeRequestSchema, CallNodeResponseSchema } from './gen/milena/node/v1/call_node_pb';
export {
  AttachNodeRequestSchema,
  AttachNodeResponseSchema,
  ListAttachedNodesRequestSchema,
  ListAttachedNodesResponseSchema,
} from './gen/milena/controller/v1/node_relay_pb';
export { NodeSchema, NodeSchema as AdminNodeSchema, NodeService } from './gen/milena/admin/v1/node_pb';
export { BrokerThroughputSchema, ThroughputSchema } from './gen/milena/admin/v1/throughput_pb';
export {
  GetThroughputRequestSchema as BrokerGetThroughputRequestSchema,
  GetThroughputResponseSchema as BrokerGetThroughputResponseSchema,
  GetTopicSizesRequestSchema,
  GetTopicSizesResponseSchema,
  ListConfigsRequestSchema as BrokerListConfigsRequestSchema,
  ListConfigsResponseSchema as BrokerListConfigsResponseSchema,
  ListLogDirectoriesRequestSchema as BrokerListLogDirectoriesRequestSchema,
  ListLogDirectoriesResponseSchema as BrokerListLogDirectoriesResponseSchema,
  ListStrayDirectoriesRequestSchema as BrokerListStrayDirectoriesRequestSchema,
  ListStrayDirectoriesResponseSchema as BrokerListStrayDirectoriesResponseSchema,
  DeleteStrayDirectoriesRequestSchema as BrokerDeleteStrayDirectoriesRequestSchema,
  DeleteStrayDirectoriesResponseSchema as BrokerDeleteStrayDirectoriesResponseSchema,
  type StrayDirectory as BrokerStrayDirectoryMessage,
} from './gen/milena/broker/v1/broker_state_pb';
export { ConfigSource as AdminConfigSource, ConfigSourceSchema } from './gen/milena/admin/v1/config_pb';
export {
  DiscardCorruptRecordsRequestSchema as BrokerDiscardCorruptRecordsRequestSchema,
  DiscardCorruptRecordsResponseSchema as BrokerDiscardCorruptRecordsResponseSchema,
  ReadChecksumsRequestSchema,
  ReadChecksumsResponseSchema,
} from './gen/milena/broker/v1/replica_checksums_pb';
export {
  type PartitionVerification,
  DiscardedRangeSchema,
  PartitionVerificationSchema,
  ReplicaProblem_Kind,
} from './gen/milena/admin/v1/verification_pb';
export { LogDirectorySchema, type StrayDirectory, StrayDirectorySchema } from './gen/milena/admin/v1/log_directory_pb';
export {
  type ServerReflectionRequest,
  ServerReflection,
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
} from './gen/grpc/reflection/v1/reflection_pb';
export { ServerReflection as ServerReflectionAlpha } from './gen/grpc/reflection/v1alpha/reflection_pb';
export {
  IsolationLevel,
  IsolationLevelSchema,
  RecordSchema as AdminRecordSchema,
  RecordService,
  TruncatedPartitionSchema,
} from './gen/milena/admin/v1/record_pb';
export {
  AdvanceLogStartsRequestSchema,
  AdvanceLogStartsResponseSchema,
  AppendBatchesRequestSchema,
  AppendBatchesResponseSchema,
  GetLogRangesRequestSchema,
  GetLogRangesResponseSchema,
  ReadBatchesRequestSchema,
  ReadBatchesResponseSchema,
} from './gen/milena/broker/v1/broker_records_pb';
export { WriteLettersRequestSchema, WriteLettersResponseSchema } from './gen/milena/share/v1/dead_letters_pb';
export { AclService } from './gen/milena/admin/v1/acl_pb';
export {
  AccessDecision_Cause as AccessCause,
  GetCallerResponseSchema,
  UserService,
} from './gen/milena/admin/v1/user_pb';
export { type QuotaEntity as AdminQuotaEntity, QuotaSchema, QuotaService } from './gen/milena/admin/v1/quota_pb';
export {
  type HangingTransaction,
  HangingTransactionSchema,
  ProducerSchema,
  TransactionSchema as AdminTransactionSchema,
  TransactionService as AdminTransactionService,
  TransactionState as AdminTransactionState,
  TransactionStateSchema as AdminTransactionStateSchema,
} from './gen/milena/admin/v1/transaction_pb';
export {
  GetAuthorizerConfigRequestSchema,
  GetAuthorizerConfigResponseSchema,
} from './gen/milena/broker/v1/authorizer_pb';
export {
  type CoordinatedTransaction as WireCoordinatedTransaction,
  type PartitionProducer as WirePartitionProducer,
  AbortTransactionRequestSchema as BrokerAbortTransactionRequestSchema,
  AbortTransactionResponseSchema as BrokerAbortTransactionResponseSchema,
  DescribeTransactionRequestSchema as BrokerDescribeTransactionRequestSchema,
  DescribeTransactionResponseSchema as BrokerDescribeTransactionResponseSchema,
  ListOpenTransactionsRequestSchema as BrokerListOpenTransactionsRequestSchema,
  ListOpenTransactionsResponseSchema as BrokerListOpenTransactionsResponseSchema,
  ListProducersRequestSchema as BrokerListProducersRequestSchema,
  ListProducersResponseSchema as BrokerListProducersResponseSchema,
  ListTransactionsRequestSchema as BrokerListTransactionsRequestSchema,
  ListTransactionsResponseSchema as BrokerListTransactionsResponseSchema,
} from './gen/milena/broker/v1/transaction_admin_pb';

import { PROCESS_ROLES, STATELESS_ROLES } from '@milena/model';

/**
 * The roles that a service certificate can have: the process roles, and `operator` for a person who administers the
 * quorum.
 */
export const SERVICE_ROLES = [...PROCESS_ROLES, 'operator'] as const;

/** A role in a service certificate: a process role or `operator`. */
export type ServiceRole = (typeof SERVICE_ROLES)[number];

/** Returns the subject alternative name (URI) that grants a role to a certificate. */
export function roleUri(role: ServiceRole): string {
  return `spiffe://milena/${role}`;
}

function rows(service: string, methods: string, roles: readonly ServiceRole[]) {
  return methods.split(' ').map((method) => [`/milena.${service}/${method}`, roles] as const);
}

const RAFT = 'raft.v1.RaftService';
const CONTROLLER = 'controller.v1.ControllerService';
const MIGRATION = 'controller.v1.ZkMigrationService';
const MIRROR = 'controller.v1.MirrorControlService';
const BROKER = 'broker.v1.BrokerAdminService';
const MIRROR_COORDINATOR = 'broker.v1.MirrorCoordinatorService';

/** The roles that may call each internal RPC, by method path. */
export const SERVICE_CALLERS: ReadonlyMap<string, readonly ServiceRole[]> = new Map([
  ...rows(RAFT, 'Vote BeginQuorumEpoch EndQuorumEpoch UpdateVoter DescribeReplica', ['controller']),
  ...rows(RAFT, 'ConfirmUnformatted', ['controller', 'broker']),
  // A fetch with a voter's replica key also needs the controller role, which the Raft service checks (VoterAccess).
  ...rows(RAFT, 'Fetch FetchSnapshot ReadIndex', PROCESS_ROLES),
  ...rows('raft.v1.HistoryService', 'DescribeHistory ReadHistorySnapshot', ['gateway']),
  ...rows('raft.v1.HistoryService', 'ReadHistory', ['gateway', 'broker']),
  ...rows(RAFT, 'DescribeQuorum', SERVICE_ROLES),
  ...rows(RAFT, 'AddVoter RemoveVoter', ['controller', 'broker', 'gateway', 'operator']),
  ...rows('controller.v1.ControllerLifecycleService', 'RegisterController', ['controller']),
  ...rows('controller.v1.BrokerLifecycleService', 'RegisterBroker BrokerHeartbeat', ['broker']),
  ...rows(CONTROLLER, 'CreateTopics DeleteTopics CreatePartitions', ['broker', 'gateway']),
  // A controller forwards the admin requests that arrive at its listener (KIP-919).
  ...rows(CONTROLLER, 'AlterPartitionReassignments ElectLeaders', ['broker', 'gateway', 'controller']),
  ...rows(CONTROLLER, 'UpdateFeatures UnregisterBroker AlterAcls', ['broker', 'gateway', 'controller']),
  ...rows(CONTROLLER, 'IncrementalAlterConfigs', ['broker', 'gateway', 'controller']),
  ...rows(CONTROLLER, 'UnregisterController AlterConfigs', ['broker', 'controller']),
  ...rows(CONTROLLER, 'AlterClientQuotas AlterUserScramCredentials', ['broker', 'gateway', 'controller']),
  ...rows(CONTROLLER, 'StartBalance CancelBalance SetBrokerMode', ['gateway']),
  ...rows(CONTROLLER, 'AlterPartition AssignDirectories AllocateProducerIds', ['broker']),
  ...rows('controller.v1.RestoreService', 'UpdateRestore RestoreTopics', ['broker']),
  ...rows('controller.v1.RemoteLogService', 'CommitRemoteLogs ClaimStorageId RemoveRemoteTombstone', ['broker']),
  ...rows('controller.v1.RemoteLogService', 'UpdateRemoteStorage', ['broker']),
  ...rows(MIRROR, 'CreateMirrorLink UpdateMirrorLink DeleteMirrorLink ChangeMirrorState', ['gateway']),
  ...rows(MIRROR, 'SyncMirrorTopics FailMirrorTopics CompleteMirrorPromotion ReportMirrorPartitions', ['broker']),
  ...rows(MIRROR, 'SyncMirroredAcls SyncMirroredQuotas ReplaceSchemasTopic', ['broker']),
  ...rows(CONTROLLER, 'AttachZookeeperSession RenewZookeeperSessions StreamZnodeWrites', ['zookeeper']),
  ...rows(MIGRATION, 'AnnounceZkBroker', ['broker']),
  ...rows(MIGRATION, 'DescribeMigration CheckMigration RollbackMigration FinalizeMigration', ['gateway', 'operator']),
  ...rows(BROKER, 'ListGroups DescribeGroup DeleteGroup ListGroupOffsets', ['gateway']),
  ...rows(BROKER, 'CommitGroupOffsets DeleteGroupOffsets FindOffsets', ['gateway']),
  ...rows(BROKER, 'ListReplicaLogs', ['gateway', 'controller']),
  ...rows(BROKER, 'ListTopicConfigs ReadChecksums DiscardCorruptRecords', ['gateway']),
  ...rows('broker.v1.BrokerRecordService', 'GetLogRanges AppendBatches ReadBatches AdvanceLogStarts', ['gateway']),
  ...rows(BROKER, 'GetReplicationConfig', ['gateway', 'broker']),
  ...rows('broker.v1.AuthorizerService', 'GetAuthorizerConfig', ['gateway']),
  ...rows('broker.v1.TransactionAdminService', 'ListTransactions DescribeTransaction', ['gateway']),
  ...rows('broker.v1.TransactionAdminService', 'ListProducers ListOpenTransactions AbortTransaction', ['gateway']),
  // In ZooKeeper mode the controller is a broker.
  ...rows(BROKER, 'DescribeReplicaLogs', ['gateway', 'controller', 'broker']),
  ...rows(BROKER, 'BatchGetGroupOffsets ListConfigs ListLogDirectories GetTopicSizes GetThroughput', ['gateway']),
  ...rows(BROKER, 'ListStrayDirectories DeleteStrayDirectories GetRemoteStorage DescribeRemoteLogs', ['gateway']),
  ...rows('broker.v1.BrokerBackupService', 'GetBackupStatus StartRestore ReadRestoreReport', ['gateway']),
  ...rows('broker.v1.BrokerBackupService', 'CreateRecoveryPoint GetRecoveryPoints PurgeDeletedTopic', ['gateway']),
  ...rows('broker.v1.BrokerBackupService', 'BackUp', ['gateway', 'broker']),
  ...rows('broker.v1.BrokerBackupService', 'TakeOverStore ResumeRetention RebuildManifest', ['gateway']),
  ...rows('broker.v1.BrokerBackupService', 'UploadRecords RestoreOffsets RestoreSchemas RestoreRecords', ['broker']),
  ...rows('broker.v1.MirrorFetcherService', 'DescribeMirrorPartitions', ['gateway', 'broker']),
  ...rows('broker.v1.MirrorVerificationService', 'VerifyMirrorPartition', ['gateway']),
  ...rows(MIRROR_COORDINATOR, 'TestMirrorSource DescribeMirrorLinks CompareMirrorOffsets', ['gateway']),
  ...rows(MIRROR_COORDINATOR, 'CommitMirrorOffsets', ['broker']),
  ...rows('broker.v1.BrokerNodeService', 'CallNode', ['gateway']),
  ...rows('controller.v1.NodeRelayService', 'CallNode', ['gateway']),
  ...rows('controller.v1.NodeRelayService', 'ListAttachedNodes', ['gateway', 'broker']),
  ...rows('controller.v1.NodeRelayService', 'AttachNode', STATELESS_ROLES),
  ...rows('replica.v1.ReplicaControlService', 'LeaderAndIsr UpdateMetadata StopReplica', ['broker', 'controller']),
  ...rows('replica.v1.ReplicaService', 'Fetch OffsetForLeaderEpoch ReadRange', ['broker']),
  ...rows('transaction.v1.TransactionService', 'AddPartitions WriteMarkers', ['broker']),
  ...rows('share.v1.ShareStateService', 'InitializeState ReadState WriteState DeleteState', ['broker']),
  ...rows('share.v1.DeadLetterService', 'WriteLetters', ['broker']),
  ...rows('registry.v1.RegistryService', 'GetStatus', ['gateway', 'broker']),
  ...rows('registry.v1.RegistryService', 'Forward', ['gateway']),
  ...rows('registry.v1.RegistryService', 'ListSchemaIds', ['broker']),
]);

/**
 * Whether a certificate with these URIs may call a method. A method that is not in `SERVICE_CALLERS` is denied to all.
 */
export function mayCall(uris: readonly string[], method: string): boolean {
  return SERVICE_CALLERS.get(method)?.some((role) => uris.includes(roleUri(role))) === true;
}

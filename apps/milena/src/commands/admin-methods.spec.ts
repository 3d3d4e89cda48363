import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import type { Command } from 'commander';
import { createProgram } from '../program';

/** The admin methods that each command calls, or whose job it does without a gateway. */
const METHODS: Readonly<Record<string, readonly string[]>> = {
  'acl allow': ['AclService/CreateAcl'],
  'acl list': ['AclService/ListAcls'],
  'acl remove': ['AclService/DeleteAcl'],
  'acl why': ['UserService/ExplainAccess'],
  'backup create': ['BackupService/CreateBackup'],
  'backup purge': ['BackupService/PurgeDeletedTopic'],
  'backup status': ['BackupService/GetBackup'],
  'backup verify': ['BackupService/VerifyBackup'],
  'broker decommission': [
    'BrokerService/DecommissionBroker',
    'BrokerService/RecommissionBroker',
    'BrokerService/GetBroker',
  ],
  'broker delete-strays': ['BrokerService/ListStrayDirectories', 'BrokerService/DeleteStrayDirectories'],
  'broker describe': ['BrokerService/GetBroker'],
  'broker list': ['BrokerService/ListBrokers'],
  'broker log-dirs': ['BrokerService/ListLogDirectories'],
  'broker maintenance': ['BrokerService/StartBrokerMaintenance', 'BrokerService/EndBrokerMaintenance'],
  'broker replicas': ['BrokerService/ListReplicaLogs'],
  'broker restart-check': ['ClusterService/GetRestartCheck'],
  'broker strays': ['BrokerService/ListStrayDirectories'],
  'broker throughput': ['ClusterService/GetThroughput'],
  'broker unregister': ['BrokerService/UnregisterBroker'],
  'cluster balance': [
    'BalanceService/PlanBalance',
    'BalanceService/ListPlannedMoves',
    'BalanceService/ExecuteBalance',
    'BalanceService/GetBalance',
    'BalanceService/CancelBalance',
  ],
  'cluster describe': ['ClusterService/GetCluster'],
  'cluster health': ['ClusterService/GetClusterHealth', 'ClusterService/WatchClusterHealth'],
  'cluster rolling-restart': ['NodeService/ListNodes', 'ClusterService/GetRestartCheck', 'TopicService/ElectLeaders'],
  'cluster tiered-storage': ['ClusterService/GetTieredStorage'],
  'config get': [
    'TopicService/GetTopicConfig',
    'TopicService/ListTopicConfigs',
    'BrokerService/ListBrokerConfigs',
    'GroupService/ListGroupConfigs',
  ],
  'config set': [
    'TopicService/UpdateTopicConfigs',
    'BrokerService/UpdateBrokerConfigs',
    'GroupService/UpdateGroupConfigs',
  ],
  consume: ['RecordService/ListRecords', 'RecordService/TailRecords'],
  'debug bundle': ['NodeService/GetNodeDiagnostics'],
  'features describe': ['ClusterService/ListFeatures', 'ClusterService/GetFeature'],
  'features upgrade': ['ClusterService/UpdateFeature'],
  'group delete': ['GroupService/DeleteGroup'],
  'group delete-offsets': ['GroupService/DeleteGroupOffsets'],
  'group describe': ['GroupService/GetGroup', 'GroupService/ListGroupOffsets'],
  'group lag': ['GroupService/ListGroups'],
  'group list': ['GroupService/ListGroups'],
  'group reset-offsets': ['GroupService/ResetGroupOffsets'],
  'metadata at': ['MetadataService/ListMetadataState'],
  'metadata dump': ['MetadataService/ListMetadataRecords'],
  'metadata tail': ['MetadataService/ListMetadataRecords', 'MetadataService/WatchMetadataRecords'],
  'migrate check': ['MigrationService/CheckMigration'],
  'migrate finalize': ['MigrationService/FinalizeMigration'],
  'migrate rollback': ['MigrationService/RollbackMigration'],
  'migrate status': ['MigrationService/GetMigration'],
  'mirror create': ['MirrorService/CreateMirrorLink'],
  'mirror delete': ['MirrorService/DeleteMirrorLink'],
  'mirror describe': [
    'MirrorService/GetMirrorLink',
    'MirrorService/ListMirrorTopics',
    'MirrorService/ListMirrorPartitions',
  ],
  'mirror failover': ['MirrorService/FailoverMirror'],
  'mirror list': ['MirrorService/ListMirrorLinks'],
  'mirror pause': ['MirrorService/PauseMirror'],
  'mirror promote': ['MirrorService/PromoteMirror'],
  'mirror resume': ['MirrorService/ResumeMirror'],
  'mirror update': ['MirrorService/UpdateMirrorLink'],
  'mirror verify': ['MirrorService/VerifyMirror'],
  'node describe': ['NodeService/GetNode'],
  'node list': ['NodeService/ListNodes'],
  'node set-log-level': ['NodeService/SetLogLevel'],
  produce: ['RecordService/ProduceRecords'],
  'quorum add-controller': ['QuorumService/AddVoter'],
  'quorum describe': ['QuorumService/GetQuorum'],
  'quorum remove-controller': ['QuorumService/RemoveVoter'],
  'quorum replace-controller': ['QuorumService/ReplaceVoter'],
  'quota delete': ['QuotaService/DeleteQuota'],
  'quota list': ['QuotaService/ListQuotas'],
  'quota set': ['QuotaService/SetQuota'],
  'cluster take-over-store': ['BackupService/TakeOverStore'],
  'cluster resume-retention': ['BackupService/ResumeRetention'],
  'topic rebuild-manifest': ['BackupService/RebuildManifest'],
  restore: ['BackupService/RestoreCluster'],
  'schema check': ['SchemaService/CheckCompatibility'],
  'schema compatibility': ['SchemaService/GetSubjectConfig', 'SchemaService/UpdateSubjectConfig'],
  'schema delete': ['SchemaService/DeleteSubject'],
  'schema describe': ['SchemaService/ListSubjectVersions'],
  'schema find': ['SchemaService/FindSchema'],
  'schema get': ['SchemaService/GetSubjectVersion', 'SchemaService/GetSchema'],
  'schema list': ['SchemaService/ListSubjects'],
  'schema referrers': ['SchemaService/ListReferrers'],
  'schema register': ['SchemaService/RegisterSchema'],
  'topic add-partitions': ['TopicService/AddPartitions'],
  'topic create': ['TopicService/CreateTopic'],
  'topic delete': ['TopicService/DeleteTopic'],
  'topic delete-records': ['RecordService/DeleteRecords'],
  'topic describe': ['TopicService/GetTopic', 'TopicService/ListPartitions'],
  'topic discard-corrupt': ['TopicService/DiscardCorruptRecords'],
  'topic elect-leader': ['TopicService/ElectLeaders'],
  'topic list': ['TopicService/ListTopics'],
  'topic reassign': ['TopicService/ReassignPartitions', 'TopicService/CancelReassignments'],
  'topic reassignments': ['TopicService/ListReassignments'],
  'topic restore': ['BackupService/RestoreTopic'],
  'topic search': ['RecordService/SearchRecords'],
  'topic set-replication-factor': ['TopicService/SetReplicationFactor'],
  'topic sizes': ['TopicService/ListTopics'],
  'topic verify': ['TopicService/VerifyTopic'],
  'transaction abort': ['TransactionService/AbortHangingTransaction'],
  'transaction describe': ['TransactionService/GetTransaction'],
  'transaction find-hanging': ['TransactionService/FindHangingTransactions'],
  'transaction list': ['TransactionService/ListTransactions'],
  'transaction producers': ['TransactionService/ListProducers'],
  'user delete': ['UserService/DeleteUser'],
  'user list': ['UserService/ListUsers', 'UserService/GetUser'],
  'user set': ['UserService/SetUserPassword'],
  whoami: ['UserService/GetCaller'],
  why: ['MetadataService/GetExplanation'],
  'znode get': ['ZnodeService/GetZnode'],
  'znode list': ['ZnodeService/ListZnodes'],
  'znode sessions': ['ZnodeService/ListSessions'],
  'znode watches': ['ZnodeService/ListWatches'],
};

/** Every method that reflection lists, as `Service/Method`. */
function adminMethods(): readonly string[] {
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
  return [...registry.files]
    .filter(({ proto }) => proto.package === 'milena.admin.v1')
    .flatMap(({ services }) => services.flatMap(({ name, methods }) => methods.map((each) => `${name}/${each.name}`)));
}

/** The methods that a command and its subcommands offer. An entry of the table counts only if its command exists. */
function offeredMethods(command: Command, path: readonly string[] = []): readonly string[] {
  const own = METHODS[path.join(' ')] ?? [];
  return [...own, ...command.commands.flatMap((each) => offeredMethods(each, [...path, each.name()]))];
}

describe('the admin API and the CLI', () => {
  const methods = adminMethods();
  const offered = offeredMethods(createProgram({ environment: {} }));

  it('has a command for every method', () => {
    expect(methods.filter((method) => !offered.includes(method))).toEqual([]);
  });

  it('has no command that names a method which does not exist', () => {
    expect(offered.filter((method) => !methods.includes(method))).toEqual([]);
  });
});

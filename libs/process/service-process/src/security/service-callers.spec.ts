import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import { mayCall, roleUri, serverRole, SERVICE_CALLERS, SERVICE_ROLES, type ServiceRole } from '@milena/security';

const callersOf = (method: string) => SERVICE_ROLES.filter((role) => mayCall([roleUri(role)], `/milena.${method}`));

const paths = fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64'))
  // The methods of milena.node.v1 travel inside CallNode.
  .file.filter((file) => /^milena\.(?!admin|node)/.test(file.package))
  .flatMap((file) =>
    file.service.flatMap(({ name, method }) => method.map((each) => `/${file.package}.${name}/${each.name}`)),
  )
  .sort();

/** An identity that requests claim, the only roles that may claim it, and the RPCs with that claim by service. */
type Claim = readonly [identity: string, roles: readonly ServiceRole[], rpcs: Readonly<Record<string, string>>];

/**
 * Add a new RPC here after checking what its server trusts about the sender. docs/security/tls.md has the same table.
 */
const CLAIMS: readonly Claim[] = [
  [
    'a voter or controller',
    ['controller'],
    {
      RaftService: 'Vote BeginQuorumEpoch EndQuorumEpoch UpdateVoter',
      ControllerLifecycleService: 'RegisterController',
    },
  ],
  // These are denied with a voter's replica key unless the caller is a controller: see voter-access.spec.ts.
  ['an observer', ['controller', 'broker', 'gateway', 'zookeeper', 'registry'], { RaftService: 'Fetch FetchSnapshot' }],
  [
    'a broker, follower or partition leader',
    ['broker'],
    {
      BrokerLifecycleService: 'RegisterBroker BrokerHeartbeat',
      ZkMigrationService: 'AnnounceZkBroker',
      ControllerService: 'AlterPartition AssignDirectories AllocateProducerIds',
      RemoteLogService: 'CommitRemoteLogs ClaimStorageId UpdateRemoteStorage RemoveRemoteTombstone',
      MirrorControlService:
        'SyncMirrorTopics FailMirrorTopics CompleteMirrorPromotion ReportMirrorPartitions SyncMirroredAcls SyncMirroredQuotas ReplaceSchemasTopic',
      ReplicaService: 'Fetch OffsetForLeaderEpoch ReadRange',
      TransactionService: 'AddPartitions',
      ShareStateService: 'ReadState WriteState',
      DeadLetterService: 'WriteLetters',
    },
  ],
  [
    'a coordinator',
    ['broker'],
    {
      TransactionService: 'WriteMarkers',
      ShareStateService: 'InitializeState DeleteState',
      MirrorCoordinatorService: 'CommitMirrorOffsets',
    },
  ],
  [
    'the controller of ZooKeeper mode',
    ['broker', 'controller'],
    { ReplicaControlService: 'LeaderAndIsr UpdateMetadata StopReplica' },
  ],
  [
    'a user that the caller has authorized',
    ['controller', 'broker', 'gateway'],
    {
      ControllerService: `CreateTopics DeleteTopics CreatePartitions AlterPartitionReassignments ElectLeaders UpdateFeatures
        UnregisterBroker UnregisterController AlterAcls AlterConfigs IncrementalAlterConfigs AlterClientQuotas AlterUserScramCredentials`,
      BrokerAdminService: `ListGroups DescribeGroup DeleteGroup ListGroupOffsets CommitGroupOffsets DeleteGroupOffsets
        FindOffsets ListReplicaLogs DescribeReplicaLogs ListTopicConfigs GetReplicationConfig ReadChecksums
        DiscardCorruptRecords`,
    },
  ],
  [
    'an operator of the admin API',
    ['gateway'],
    {
      ControllerService: 'StartBalance CancelBalance SetBrokerMode',
      MirrorControlService: 'CreateMirrorLink UpdateMirrorLink DeleteMirrorLink ChangeMirrorState',
      BrokerBackupService: `GetBackupStatus CreateRecoveryPoint GetRecoveryPoints PurgeDeletedTopic StartRestore
        ReadRestoreReport TakeOverStore ResumeRetention RebuildManifest`,
      MirrorVerificationService: 'VerifyMirrorPartition',
      MirrorCoordinatorService: 'TestMirrorSource DescribeMirrorLinks CompareMirrorOffsets',
    },
  ],
  [
    'a broker that carries out a restore',
    ['broker'],
    {
      BrokerBackupService: 'RestoreOffsets RestoreSchemas RestoreRecords',
      RestoreService: 'UpdateRestore RestoreTopics',
    },
  ],
  ['the coordinator of the recovery points', ['broker'], { BrokerBackupService: 'UploadRecords' }],
  ['that coordinator or an operator', ['broker', 'gateway'], { BrokerBackupService: 'BackUp' }],
  [
    'an administrator of the quorum',
    ['controller', 'broker', 'gateway', 'operator'],
    { RaftService: 'AddVoter RemoveVoter' },
  ],
  [
    'an administrator of the migration to KRaft',
    ['gateway', 'operator'],
    { ZkMigrationService: 'DescribeMigration CheckMigration RollbackMigration FinalizeMigration' },
  ],
  [
    'a ZooKeeper session and its identities',
    ['zookeeper'],
    { ControllerService: 'AttachZookeeperSession RenewZookeeperSessions StreamZnodeWrites' },
  ],
  [
    'an administrator of a node that the caller has authorized',
    ['gateway'],
    {
      BrokerAdminService:
        'BatchGetGroupOffsets ListConfigs ListLogDirectories GetTopicSizes GetThroughput ListStrayDirectories DeleteStrayDirectories GetRemoteStorage DescribeRemoteLogs',
      BrokerNodeService: 'CallNode',
      NodeRelayService: 'CallNode',
    },
  ],
  [
    'a user of the admin API whose ACLs and quotas apply',
    ['gateway'],
    {
      BrokerRecordService: 'GetLogRanges AppendBatches ReadBatches AdvanceLogStarts',
      TransactionAdminService:
        'ListTransactions DescribeTransaction ListProducers ListOpenTransactions AbortTransaction',
      AuthorizerService: 'GetAuthorizerConfig',
      RegistryService: 'Forward',
    },
  ],
  ['a client of the schema registry', ['gateway', 'broker'], { NodeRelayService: 'ListAttachedNodes' }],
  ['a reader of the lag of mirrors', ['gateway', 'broker'], { MirrorFetcherService: 'DescribeMirrorPartitions' }],
  ['a reader of all schema ids', ['broker'], { RegistryService: 'ListSchemaIds' }],
  ['a stateless service', ['gateway', 'zookeeper', 'registry'], { NodeRelayService: 'AttachNode' }],
  ['a reader of the metadata log', ['gateway'], { HistoryService: 'DescribeHistory ReadHistorySnapshot' }],
  ['a reader of committed batches', ['gateway', 'broker'], { HistoryService: 'ReadHistory' }],
  [
    'no identity',
    SERVICE_ROLES,
    { RaftService: 'DescribeQuorum DescribeReplica ReadIndex', RegistryService: 'GetStatus' },
  ],
  ['an unformatted node', ['controller', 'broker'], { RaftService: 'ConfirmUnformatted' }],
];

const pathsOf = (rpcs: Claim[2]): string[] =>
  Object.entries(rpcs).flatMap(([service, methods]) =>
    methods.split(/\s+/).map((method) => paths.find((path) => path.endsWith(`.${service}/${method}`)) ?? method),
  );

describe('the RPCs between services', () => {
  it('each list the roles that may call them', () => {
    expect([...SERVICE_CALLERS.keys()].sort()).toEqual(paths);
  });

  it('each have one rule for the identity that they claim', () => {
    expect(CLAIMS.flatMap(([, , rpcs]) => pathsOf(rpcs)).sort()).toEqual(paths);
  });

  it.each(CLAIMS)('that claim %s are denied to all roles but %j', (_, roles, rpcs) => {
    const others = SERVICE_ROLES.filter((role) => !roles.includes(role)).map(roleUri);
    expect(pathsOf(rpcs).filter((path) => mayCall(others, path))).toEqual([]);
  });

  it('each require a role of their server', () => {
    const isOfRegistry = (path: string): boolean => path.includes('.RegistryService/');
    for (const path of paths.filter(isOfRegistry))
      expect([serverRole(path, 'kraft'), serverRole(path, 'zookeeper')]).toEqual(['registry', 'registry']);
    for (const path of paths.filter((each) => !isOfRegistry(each))) {
      expect(serverRole(path, 'kraft')).toBe(
        /\.(Raft|History|RemoteLog|Restore|MirrorControl|Controller|NodeRelay|ZkMigration|\w+Lifecycle)Service\//.test(
          path,
        )
          ? 'controller'
          : 'broker',
      );
      expect(serverRole(path, 'zookeeper')).toBe('broker');
    }
    expect(() => serverRole('/milena.new.v1.NewService/Call', 'kraft')).toThrow('server role');
  });

  it('allow only controllers to vote and only brokers to fetch records, and deny callers without a role', () => {
    expect(callersOf('raft.v1.RaftService/Vote')).toEqual(['controller']);
    expect(callersOf('replica.v1.ReplicaService/Fetch')).toEqual(['broker']);
    expect(callersOf('raft.v1.RaftService/Unheard')).toEqual([]);
    expect([...SERVICE_CALLERS.keys()].filter((path) => mayCall(['spiffe://other/broker'], path))).toEqual([]);
  });
});

import { MalformedInput } from '@milena/bytes';
import { NO_NODE, offset } from '@milena/model';
import { decodeMetadataRecord, encodeMetadataRecord, type MetadataRecord, UnsupportedMetadataRecord } from '../index';

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ';

const ANYONE = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

const RECORDS: MetadataRecord[] = [
  {
    type: 'RegisterBrokerRecord',
    brokerId: 1,
    brokerEpoch: offset(2 ** 53 - 1),
    incarnationId: topicId,
    listeners: [{ name: 'INTERNAL', host: '::1', port: 9094, securityProtocol: 'SSL' }],
    features: [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }],
    rack: 'a',
    fenced: true,
    inControlledShutdown: true,
    logDirectories: [topicId],
  },
  { type: 'UnregisterBrokerRecord', brokerId: 1, brokerEpoch: offset(3) },
  { type: 'FenceBrokerRecord', brokerId: 1, brokerEpoch: offset(3) },
  { type: 'UnfenceBrokerRecord', brokerId: 1, brokerEpoch: offset(3) },
  { type: 'BrokerRegistrationChangeRecord', brokerId: 1, brokerEpoch: offset(3) },
  { type: 'BrokerRegistrationChangeRecord', brokerId: 1, brokerEpoch: offset(3), fenced: false, logDirectories: [] },
  {
    type: 'BrokerRegistrationChangeRecord',
    brokerId: 1,
    brokerEpoch: offset(3),
    fenced: true,
    inControlledShutdown: true,
  },
  { type: 'PartitionChangeRecord', topicId, partitionId: 0 },
  {
    type: 'PartitionChangeRecord',
    topicId,
    partitionId: 0,
    isr: [],
    leader: NO_NODE,
    leaderRecoveryState: 'RECOVERED',
  },
  { type: 'PartitionChangeRecord', topicId, partitionId: 4, leader: 0, addingReplicas: [], removingReplicas: [3] },
  { type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name: 'a', value: '' },
  { type: 'ConfigRecord', resourceType: 'GROUP', resourceName: 'g', name: 'a' },
  {
    type: 'PartitionRecord',
    topicId,
    partitionId: 3,
    replicas: [1, 2, 3],
    isr: [],
    addingReplicas: [3],
    removingReplicas: [1],
    leader: NO_NODE,
    leaderEpoch: 4,
    partitionEpoch: 9,
    leaderRecoveryState: 'RECOVERING',
    directories: [topicId, topicId, topicId],
    elr: [2],
    lastKnownElr: [1],
  },
  { type: 'PartitionChangeRecord', topicId, partitionId: 4, isr: [], elr: [1, 2], lastKnownElr: [] },
  { type: 'NoOpRecord' },
  { type: 'ZkMigrationStateRecord', state: 'PRE_MIGRATION', migrationId: topicId },
  { type: 'ZkMigrationStateRecord', state: 'ROLLED_BACK', migrationId: topicId, wasLoaded: true },
  { type: 'BeginTransactionRecord', name: 'bootstrap' },
  { type: 'EndTransactionRecord' },
  { type: 'AbortTransactionRecord', reason: 'the controller that began it is gone' },
  {
    type: 'RegisterControllerRecord',
    controllerId: 101,
    incarnationId: topicId,
    listeners: [{ name: 'CONTROLLER', host: 'c1', port: 9093, securityProtocol: 'PLAINTEXT' }],
    features: [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }],
  },
  { type: 'UnregisterControllerRecord', controllerId: 101 },
  { type: 'ZookeeperSessionRecord', timeoutMs: 4000, attachment: 1, password: Buffer.from('secret') },
  { type: 'ZookeeperSessionRecord', sessionId: 7, timeoutMs: 4000, attachment: 2 },
  { type: 'EndZookeeperSessionRecord', sessionId: 7 },
  {
    type: 'ZnodeTransactionRecord',
    timeMs: 1_700_000_000_000,
    changes: [
      { kind: 'create', path: '/a', data: undefined, acl: [], lifetime: { sessionId: 7 } },
      { kind: 'create', path: '/b', data: Buffer.alloc(0), acl: ANYONE, lifetime: { isContainer: true } },
      { kind: 'create', path: '/c', data: Buffer.from('x'), acl: ANYONE, lifetime: { ttlMs: 2 ** 40 - 1 } },
      { kind: 'data', path: '/a', data: Buffer.from('y') },
      { kind: 'data', path: '/a', data: undefined },
      { kind: 'acl', path: '/a', acl: [...ANYONE, { permissions: 1, scheme: 'digest', id: 'u:h' }] },
      { kind: 'delete', path: '/a' },
    ],
  },
  {
    type: 'ZnodeRecord',
    path: '/a',
    data: Buffer.from('x'),
    acl: ANYONE,
    lifetime: {},
    czxid: 5,
    mzxid: 6,
    pzxid: 2 ** 53 - 1,
    ctimeMs: 1,
    mtimeMs: 2,
    version: -3,
    aversion: 1,
    childrenCreated: 9,
  },
  { type: 'ClientQuotaRecord', entity: { user: 'alice', 'client-id': null }, key: 'request_percentage', value: 12.5 },
  { type: 'ClientQuotaRecord', entity: { ip: '::1' }, key: 'connection_creation_rate' },
  {
    type: 'UserScramCredentialRecord',
    user: 'alice',
    mechanism: 'SCRAM-SHA-512',
    salt: Buffer.from('salt'),
    storedKey: Buffer.from('stored'),
    serverKey: Buffer.from('server'),
    iterations: 4096,
  },
  { type: 'RemoveUserScramCredentialRecord', user: 'alice', mechanism: 'SCRAM-SHA-256' },
  ...(['AccessControlEntryRecord', 'RemoveAccessControlEntryRecord'] as const).map(
    (type) =>
      ({
        type,
        resourceType: 'GROUP',
        resourceName: 'g',
        patternType: 'PREFIXED',
        principal: 'User:a',
        host: '*',
        operation: 'READ',
        permissionType: 'DENY',
      }) as const,
  ),
  { type: 'ClearElrRecord' },
  { type: 'ClearElrRecord', topicName: 'orders' },
];

describe('metadata records', () => {
  it.each(RECORDS)('round-trip: %j', (record) => {
    expect(decodeMetadataRecord(encodeMetadataRecord(record))).toStrictEqual(record);
  });

  it("carry Kafka's frame: frame version 1, type, version", () => {
    const value = encodeMetadataRecord({ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 25 });
    expect(value.subarray(0, 3)).toEqual(Buffer.from([1, 12, 0]));
    expect(encodeMetadataRecord({ type: 'NoOpRecord' })).toEqual(Buffer.from([1, 20, 0]));
  });

  it.each([
    ['an unknown type', [1, 99, 0], UnsupportedMetadataRecord],
    ['a newer version', [1, 20, 1], UnsupportedMetadataRecord],
    ['another frame version', [2, 20, 0], MalformedInput],
    ['nothing', [], MalformedInput],
    ['a message cut short', [1, 2, 0, 0x0a, 0x05, 0x61], MalformedInput],
    ['an unknown leader recovery state', [1, 5, 0, 0x40, 0x07], MalformedInput],
    ['an unknown mechanism', [1, 22, 0, 0x10, 0x07], MalformedInput],
    ['a quota of an unknown kind', [1, 14, 0, 0x0a, 0x03, 0x0a, 0x01, 0x61], MalformedInput],
    ['a negative broker epoch', [1, 7, 0, 0x10, ...Array<number>(9).fill(0xff), 0x01], MalformedInput],
  ])('reject %s', (_what, bytes, error) => {
    expect(() => decodeMetadataRecord(Buffer.from(bytes))).toThrow(error);
  });
});

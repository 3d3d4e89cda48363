import { isCollection } from 'immutable';
import { NO_OFFSET, offset, producerId } from '@milena/model';
import { decodeMetadataRecord, encodeMetadataRecord } from './codec/metadata-record-codec';
import { DeletedTopics } from './deleted-topics';
import { imageRecords } from './image-records';
import { createDelta, createSnapshotDelta } from './metadata-delta';
import { emptyImage, PART_NAMES, type MetadataImage } from './metadata-image';
import { METADATA_RECORD_TYPES, type MetadataRecord } from './metadata-record';
import { recoveredRecords } from './recovered-records';
import { TopicsImage } from './topics-image';
import { ZnodesImage } from './znodes/znodes-image';

const topicId = 'AAAAAAAAAAAAAAAAAAAABQ';
const id = 'AAAAAAAAAAAAAAAAAAAABg';
const node = {
  incarnationId: id,
  listeners: [{ name: 'INTERNAL', host: 'b1', port: 9094, securityProtocol: 'SSL' }],
  features: [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }],
} as const;
/** The broker registers at offset 0, and the ZooKeeper session is created at offset 1. */
const broker = { brokerId: 1, brokerEpoch: offset(0) };
const sessionId = 1;
const alice = { user: 'alice', mechanism: 'SCRAM-SHA-512' } as const;
const acl = {
  resourceType: 'GROUP',
  resourceName: 'g',
  patternType: 'PREFIXED',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'DENY',
} as const;
const znode = { data: Buffer.from('x'), acl: [{ permissions: 1, scheme: 'digest', id: 'u:h' }] };
const limits = { concurrentMovesMax: 2, throttleBytesPerSecond: 3 };
const move = { topicId, partition: 0, from: [1, 2], to: [2, 3], bytes: 4 };
const promotion = {
  id,
  requestedAtMs: 1_700_000_000_000,
  idleMs: 5_000,
  traceparent: '00-1-2-01',
  skipsTakenNames: true,
};

/** A valid metadata log with every record type. Give each field a value other than its default. */
const LOG: readonly MetadataRecord[] = [
  {
    type: 'RegisterBrokerRecord',
    hasRemoteStorage: true,
    brokerId: 1,
    ...node,
    rack: 'a',
    machineId: 'host-1',
    fenced: true,
    inControlledShutdown: false,
    logDirectories: [id, topicId],
    isMigratingZkBroker: true,
  },
  { type: 'ZookeeperSessionRecord', timeoutMs: 4000, attachment: 1, password: Buffer.from('secret') },
  { type: 'FeatureLevelRecord', name: 'kraft.version', featureLevel: 1 },
  { type: 'RegisterControllerRecord', controllerId: 101, ...node, zkMigrationReady: true },
  { type: 'UnfenceBrokerRecord', ...broker },
  { type: 'BrokerRegistrationChangeRecord', ...broker, inControlledShutdown: true, cordonedDirectoryIds: [id] },
  { type: 'FenceBrokerRecord', ...broker },
  { type: 'BeginTransactionRecord', name: 'create a topic' },
  { type: 'TopicRecord', name: 'orders', topicId },
  {
    type: 'PartitionRecord',
    topicId,
    partitionId: 0,
    replicas: [1, 2, 3],
    isr: [1, 2],
    addingReplicas: [3],
    removingReplicas: [1],
    leader: 1,
    leaderEpoch: 4,
    partitionEpoch: 9,
    leaderRecoveryState: 'RECOVERING',
    directories: [id, id, id],
  },
  { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', name: 'retention.ms', value: '1' },
  { type: 'EndTransactionRecord' },
  { type: 'PartitionChangeRecord', topicId, partitionId: 0, leader: 2, isr: [2], elr: [1], lastKnownElr: [3] },
  { type: 'ClearElrRecord', topicName: 'orders' },
  { type: 'ProducerIdsRecord', ...broker, nextProducerId: producerId(1000) },
  { type: 'ZkMigrationStateRecord', state: 'MIGRATION', migrationId: id },
  { type: 'ZkMigrationStateRecord', state: 'ROLLED_BACK', migrationId: id, wasLoaded: true },
  { type: 'ClientQuotaRecord', entity: { user: 'alice', 'client-id': null }, key: 'request_percentage', value: 12.5 },
  {
    type: 'UserScramCredentialRecord',
    ...alice,
    salt: Buffer.from('salt'),
    storedKey: Buffer.from('stored'),
    serverKey: Buffer.from('server'),
    iterations: 4096,
  },
  { type: 'AccessControlEntryRecord', ...acl },
  {
    type: 'RestoreRecord',
    sourceUrl: 's3://bucket/prefix',
    generation: 2,
    isComplete: true,
    recoveryPoint: 'p',
    asOfMs: 7,
  },
  {
    type: 'ZnodeRecord',
    path: '/a',
    ...znode,
    lifetime: { isContainer: true },
    czxid: 5,
    mzxid: 6,
    pzxid: 7,
    ctimeMs: 1,
    mtimeMs: 2,
    version: 3,
    aversion: 1,
    childrenCreated: 9,
  },
  {
    type: 'ZnodeTransactionRecord',
    timeMs: 1_700_000_000_000,
    changes: [{ kind: 'create', path: '/a/b', ...znode, lifetime: { sessionId } }],
  },
  {
    type: 'BrokerModeRecord',
    brokerId: 1,
    mode: 'DECOMMISSIONING',
    ...limits,
    initialReplicas: 1,
    stall: 'no target',
    machineId: 'host-1',
    directoryIds: [id],
  },
  {
    type: 'BalanceRecord',
    id,
    reason: 'DECOMMISSION',
    state: 'RUNNING',
    ...limits,
    startedAtMs: 5,
    totalMoves: 6,
    completedMoves: 1,
    skippedMoves: 2,
    totalBytes: 8,
    completedBytes: 7,
    detail: 'stalled',
  },
  { type: 'BalanceMoveRecord', move, state: 'PENDING' },
  { type: 'BalanceMoveRecord', move: { ...move, partition: 1 }, state: 'STARTED' },
  {
    type: 'RemoteStorageRecord',
    storageId: id,
    generation: 2,
    ownerTag: '0123abcd',
    recoveryPoints: { begun: 3, round: 2, complete: 2, timeMs: 1_800_000_000_000 },
    heartbeat: 'b',
    previousHeartbeat: 'a',
    isRetentionPaused: true,
  },
  {
    type: 'RemoteLogRecord',
    topicId,
    partitionId: 0,
    version: 3,
    startOffset: offset(5),
    endOffset: offset(2 ** 40),
    lastEpoch: 4,
    sizeBytes: 2 ** 41,
    segmentCount: 6,
    maxTimestamp: 1_700_000_000_000,
    manifest: 'name',
  },
  { type: 'RemoteTombstoneRecord', topicId: id, name: 'deleted' },
  {
    type: 'RemoteTombstoneRecord',
    topicId: id,
    name: 'deleted',
    definition: { partitionCount: 4, replicationFactor: 2, configs: { 'retention.ms': '-1' }, begunPoint: 2 ** 40 },
  },
  { type: 'RemoveRemoteTombstoneRecord', topicId: id },
  {
    type: 'MirrorLinkRecord',
    name: 'prod',
    id,
    version: 2,
    sourceClusterId: 'source',
    retiredSourceTopicIds: ['AAAAAAAAAAAAAAAAAAAACA'],
    state: 'promoting',
    promotion,
    settings: {
      connection: {
        bootstrapServers: [{ host: 'kafka', port: 9093 }],
        tls: { caCertificatesPem: 'ca', certificatePem: 'chain', privateKeyPem: 'key', verifiesHostname: true },
        sasl: { mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'secret' },
      },
      topics: { include: ['a.*'], exclude: ['ab'] },
      groups: { include: ['g.*'], exclude: ['gh'] },
      mirrorsAcls: true,
      mirrorsQuotas: true,
      mirrorsSchemas: true,
      rateLimitBytesPerSecond: 2 ** 33,
      startTimestampMs: 1_600_000_000_000,
      followsTruncation: true,
      compactsMirrors: true,
      replicationFactor: 3,
    },
  },
  {
    type: 'MirrorTopicRecord',
    topicId,
    linkId: id,
    sourceTopicId: 'AAAAAAAAAAAAAAAAAAAABw',
    version: 3,
    state: 'promoted',
    createdAtMs: 1_600_000_000_000,
    changedAtMs: 1_700_000_000_001,
    failure: 'deleted',
    promotion,
    firstWritableEpoch: 0,
  },
  { type: 'PartitionChangeRecord', topicId, partitionId: 0, leaderEpoch: 1_000 },
  {
    type: 'MirrorPartitionRecord',
    topicId,
    partitionId: 0,
    stop: { reason: 'invalid-batch', offset: offset(4), endOffset: offset(5), message: 'magic 1' },
    truncation: { leaderEpoch: 6, offset: offset(7) },
    earlierTruncations: [{ leaderEpoch: 2, offset: offset(3) }],
    missedOffsetCount: 8,
    missedEndOffset: offset(9),
    truncatedOffsetCount: 10,
    lastLossAtMs: 11,
    checkpoint: { atMs: 13, offset: offset(14), isAccepted: true },
    cutover: { mirrorEndOffset: offset(12), sourceEndOffset: NO_OFFSET, mirrorStableOffset: offset(9) },
  },
  { type: 'MirroredAclRecord', linkId: id, acl },
  { type: 'MirroredQuotaRecord', linkId: id, entity: { user: 'alice', 'client-id': null }, key: 'producer_byte_rate' },
  { type: 'RemoveMirrorLinkRecord', linkId: id },
  { type: 'NoOpRecord', fastFencingConsent: { ...broker, validMs: 500 } },
  { type: 'BeginTransactionRecord', name: 'never ends' },
  { type: 'AbortTransactionRecord', reason: 'the controller has changed' },
  { type: 'RemoveTopicRecord', topicId },
  { type: 'RemoveUserScramCredentialRecord', ...alice },
  { type: 'RemoveAccessControlEntryRecord', ...acl },
  { type: 'EndZookeeperSessionRecord', sessionId },
  { type: 'UnregisterBrokerRecord', ...broker },
  { type: 'UnregisterControllerRecord', controllerId: 101 },
];

/** The image after the record at `lastOffset`, without an open transaction. */
function imageAt(lastOffset: number): MetadataImage {
  const replay = (image: MetadataImage, record: MetadataRecord, index: number): MetadataImage => {
    const delta = createDelta(image);
    delta.replay(record, offset(index), 1);
    return delta.apply();
  };
  return LOG.slice(0, lastOffset + 1).reduce(replay, emptyImage).settled;
}

/** The state in a value as plain data. It must not be derived from snapshot records, which are what is tested. */
function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value;
  if (Array.isArray(value)) return value.map(plain);
  if (isCollection(value)) return new Map(value.toKeyedSeq().map(plain));
  if (value instanceof DeletedTopics) return value.toFields();
  if (value instanceof TopicsImage) {
    const topics = [...value.all()];
    return new Map(topics.map((topic) => [topic.id, [topic.name, topic.hasLegacyKeyHash, ...topic.partitions()]]));
  }
  if (value instanceof ZnodesImage) {
    const znodes = [...value.paths()].sort().map((path) => {
      const { children, ...state } = value.existing(path);
      return { path, children: children.sorted, ...state };
    });
    return plain([znodes, [...value.sessions()], value.lastTimeMs, value.perishable, value.sizeInBytes]);
  }
  if (value.constructor.name !== 'Object') throw new Error(`plain() cannot read a ${value.constructor.name}`);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}

describe('a log with every record type', () => {
  it.each(METADATA_RECORD_TYPES)('has a %s', (type) => {
    expect(LOG.map((record) => record.type)).toContain(type);
  });

  it.each(PART_NAMES)('fills the part %s of the image', (name) => {
    const values = LOG.map((_, index) => plain(imageAt(index).contents()[name]));
    expect(values).not.toEqual(LOG.map(() => plain(emptyImage.contents()[name])));
  });

  it.each(LOG)('encodes and decodes $type', (record) => {
    expect(decodeMetadataRecord(encodeMetadataRecord(record))).toStrictEqual(record);
  });

  it.each(LOG.map(({ type }, index) => [type, index] as const))('loses nothing in a snapshot after %s', (_, index) => {
    const image = imageAt(index);
    const snapshot = createSnapshotDelta(emptyImage, image.provenance);
    for (const record of imageRecords(image)) snapshot.load(decodeMetadataRecord(encodeMetadataRecord(record)));
    expect(plain(snapshot.apply().contents())).toEqual(plain(image.contents()));
  });
});

describe('the mirror records of that log', () => {
  const indexOf = (type: MetadataRecord['type']): number => LOG.findIndex((record) => record.type === type);
  const loaded = (base: MetadataImage, records: Iterable<MetadataRecord>) => {
    const delta = createSnapshotDelta(base, base.provenance);
    for (const record of records) delta.load(record);
    return { image: delta.apply(), changed: [...delta.changedMirrorTopics] };
  };

  it.each(['MirrorTopicRecord', 'MirrorPartitionRecord'] as const)('report a %s that a snapshot brings', (type) => {
    const before = imageAt(indexOf(type) - 1);
    const after = imageAt(indexOf(type));
    expect(loaded(before, imageRecords(after)).changed).toEqual([topicId]);
    expect(loaded(after, imageRecords(after)).changed).toEqual([]);
  });

  it('pause the link and its read-only topics when the quorum is recovered', () => {
    const source = imageAt(indexOf('MirrorTopicRecord'));
    const recovered = (image: MetadataImage) => loaded(emptyImage, recoveredRecords(image, [])).image;
    expect(recovered(source).mirrorLink(id)?.state).toBe('paused');
    expect(recovered(source).mirrorLink(id)).not.toHaveProperty('promotion');
    expect(recovered(source).mirrorTopic(topicId)).toEqual(source.mirrorTopic(topicId));
    const readOnly = { ...source.mirrorTopic(topicId)!, state: 'promoting', firstWritableEpoch: undefined } as const;
    const { image } = loaded(emptyImage, [...imageRecords(source), { type: 'MirrorTopicRecord', ...readOnly }]);
    expect(recovered(image).mirrorTopic(topicId)).toMatchObject({ state: 'paused', promotion: undefined });
  });
});

import { create, toBinary } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { brokerAdminRpcs, brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, type MetadataRecord } from '@milena/metadata';
import { emptyRemoteLog, failure, offset, success } from '@milena/model';
import { RestoreClusterResponseSchema } from '@milena/proto/admin/backup';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import { broker, GatewayFixture, served, testUuid, topic, type ServedRpc } from '../testing/gateway-fixture';
import { recoveryPoint } from '../testing/recovery-point';

const STATUS: Plain<BackupStatus> = {
  uploadsMetadata: false,
  offsetsPartitionCount: 1,
  uploadsSchemas: false,
  lastSuccessMs: 2_000,
  error: '',
  suspendedReason: '',
  encrypted: true,
  intervalMs: 60_000,
  url: 's3://bucket/prefix',
  restoring: false,
  pins: [],
  recoveryPointProblem: '',
};

interface Scenario {
  readonly first?: Partial<Plain<BackupStatus>>;
  /** What the coordinator, broker 1, serves besides its status. */
  readonly rpcs?: readonly ServedRpc[];
  readonly secondRpcs?: readonly ServedRpc[];
  readonly records?: readonly MetadataRecord[];
  readonly settings?: Record<string, string>;
}

/** Brokers 1 and 2 each lead one partition of the offsets topic. Broker 2 is down if it has no status. */
async function cluster(second: Partial<Plain<BackupStatus>> | undefined, scenario: Scenario = {}) {
  const { first, rpcs = [], secondRpcs = [], records = [], settings } = scenario;
  const tiered = (id: number) => ({ ...broker(id), hasRemoteStorage: true }) as MetadataRecord;
  const fixture = new GatewayFixture(settings);
  fixture.log.commit([tiered(1), tiered(2), ...topic(OFFSETS_TOPIC, 1, [1, 2]), ...records]);
  await fixture.pollReadiness(2);
  const statusRpcs = (status: Partial<Plain<BackupStatus>>) => [
    served(brokerBackupRpcs.getBackupStatus, () => success({ status: { ...STATUS, ...status } })),
    served(brokerBackupRpcs.backUp, () => success({ status: { ...STATUS, ...status }, retriable: false })),
  ];
  fixture.server('broker1', 9094, ...statusRpcs({ uploadsMetadata: true, ...first }), ...rpcs);
  if (second !== undefined) fixture.server('broker2', 9094, ...statusRpcs(second), ...secondRpcs);
  return fixture;
}

const ACCEPTS_POINTS = served(brokerBackupRpcs.createRecoveryPoint, () => success({}));
const WARNING = toBinary(
  RestoreClusterResponseSchema,
  create(RestoreClusterResponseSchema, { report: { case: 'warning', value: { message: 'careful' } } }),
);

/** The settings and records of a cluster that allows everything, except for one operation on the topic `secret`. */
function denying(operation: 'DESCRIBE' | 'READ' | 'DELETE') {
  const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
  const allow = { ...acl, operation: 'ALL', permissionType: 'ALLOW' } as const;
  const records: MetadataRecord[] = [
    { ...allow, resourceType: 'CLUSTER', resourceName: 'kafka-cluster' },
    { ...allow, resourceType: 'TOPIC', resourceName: '*' },
    { ...acl, resourceType: 'TOPIC', resourceName: 'secret', operation, permissionType: 'DENY' },
  ];
  return { records, settings: { 'authorizer.class.name': 'any' } };
}

describe('BackupService', () => {
  it('reports the newest recovery point, and encryption only if all brokers have a key', async () => {
    const fixture = await cluster({ encrypted: false }, { records: [recoveryPoint(1_000)] });
    expect(await fixture.call('BackupService/GetBackup')).toEqual({
      backup: { url: 's3://bucket/prefix', time: '1970-01-01T00:00:01Z', interval: '60s', overdue: true },
    });
  });

  it('reports what the next point waits for, which does not fail the request for another', async () => {
    const first = { recoveryPointProblem: 'orders-0 has no leader.' };
    const fixture = await cluster({}, { first, rpcs: [ACCEPTS_POINTS] });
    expect(await fixture.call('BackupService/GetBackup')).toHaveProperty('backup.problems', [
      expect.stringContaining('orders-0 has no leader.'),
    ]);
    expect(await fixture.call('BackupService/CreateBackup')).not.toHaveProperty('failure');
  });

  it('waits for a point only on request, and then returns its time', async () => {
    const creates = served(brokerBackupRpcs.createRecoveryPoint, ({ waitMs }) => {
      if (waitMs > 0) fixture.log.commit([recoveryPoint(5_250)]);
      return success({});
    });
    const fixture: GatewayFixture = await cluster({}, { rpcs: [creates], records: [recoveryPoint(1_000)] });
    const call = (wait: boolean) => fixture.call('BackupService/CreateBackup', { wait });
    expect(await call(false)).toHaveProperty('backup.time', '1970-01-01T00:00:01Z');
    expect(await call(true)).toHaveProperty('backup.time', '1970-01-01T00:00:05.250Z');
  });

  it('reports a part that has no writer', async () => {
    const { backup } = await (await cluster(undefined)).call('BackupService/GetBackup');
    expect(backup).toHaveProperty('problems', [
      expect.stringContaining('On broker 2'),
      'No broker that responds uploads 1 partition(s) of __consumer_offsets.',
    ]);
  });

  it('fails to create a backup if one broker fails', async () => {
    const fixture = await cluster({ error: 'Access denied.' });
    expect((await fixture.call('BackupService/CreateBackup')).failure?.message).toContain('broker 2: Access denied.');
  });

  it.each(['GetBackup', 'CreateBackup'] as const)('%s reports a pinned upload, and succeeds', async (method) => {
    const fixture = await cluster({ pins: ['backup/offsets/1/a.pinned'] }, { rpcs: [ACCEPTS_POINTS] });
    expect((await fixture.call(`BackupService/${method}`)).backup).toHaveProperty('problems', [
      expect.stringMatching(/^Committed offsets were lost.* s3:\/\/bucket\/prefix\/backup\/offsets\/1\/a\.pinned\.$/),
    ]);
  });

  it('fails without tiered storage', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    expect((await fixture.call('BackupService/GetBackup')).failure?.code).toBe('INVALID_CONFIG');
  });

  it('follows the restore that a broker is running, and ends with its error', async () => {
    const secondRpcs = [
      served(brokerBackupRpcs.startRestore, () => success({ runId: 'run' })),
      served(brokerBackupRpcs.readRestoreReport, ({ position }) =>
        position === 0 ? success({ messages: [WARNING], complete: false }) : failure('CORRUPT_MESSAGE', 'lost'),
      ),
    ];
    const fixture = await cluster({ restoring: true }, { secondRpcs });
    const stream = fixture.stream('BackupService/RestoreCluster');
    await fixture.time.advance(1_000);
    expect(stream.messages).toEqual([{ warning: { message: 'careful' } }]);
    expect(stream.outcome).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
  });

  it('starts no restore while a broker, which may be running one, does not respond', async () => {
    const fixture = await cluster(undefined);
    const stream = fixture.stream('BackupService/RestoreCluster');
    await fixture.time.advance(5_000);
    expect(stream.outcome).toMatchObject({ error: { message: expect.stringContaining('broker 2') } });
  });

  it.each([
    ['RestoreCluster', {}, { asOfMs: 0, topic: '', verify: false }],
    ['RestoreCluster', { asOfTime: timestampFromMs(0) }, { asOfMs: 1 }],
    ['RestoreTopic', { name: 'topics/a', topicId: 'id' }, { topic: 'a', topicId: 'id' }],
    ['RestoreTopic', { name: 'topics/a' }, { topic: 'a', newTopic: '', validateOnly: false }],
    [
      'RestoreTopic',
      { name: 'topics/a', newName: 'topics/b', asOfTime: timestampFromMs(1_250), validateOnly: true },
      { topic: 'a', newTopic: 'b', asOfMs: 1_250, validateOnly: true },
    ],
    ['VerifyBackup', { checksums: true }, { verify: true, checksums: true }],
  ])('starts %s on the coordinator, and streams its report (%#)', async (method, request, expected) => {
    const started: unknown[] = [];
    const rpcs = [
      served(brokerBackupRpcs.startRestore, (start) => success({ runId: `${started.push(start)}` })),
      served(brokerBackupRpcs.readRestoreReport, () => success({ messages: [WARNING], complete: true })),
    ];
    const fixture = await cluster({}, { rpcs });
    const stream = fixture.stream(`BackupService/${method}`, request);
    await fixture.time.advance(1_000);
    expect(started).toMatchObject([expected]);
    expect(stream.messages).toEqual([{ warning: { message: 'careful' } }]);
  });

  it('restores a topic only for a caller who may read it', async () => {
    const fixture = await cluster({}, denying('READ'));
    const stream = fixture.stream('BackupService/RestoreTopic', { name: 'topics/secret', newName: 'topics/public' });
    await fixture.time.advance(1_000);
    expect(stream.outcome).toMatchObject({ error: { code: 'TOPIC_AUTHORIZATION_FAILED' } });
  });

  it('purges a topic only for a caller who may delete it', async () => {
    const rpcs = [served(brokerBackupRpcs.purgeDeletedTopic, () => success({ topicCount: 1, objectCount: 7 }))];
    const fixture = await cluster({}, { ...denying('DELETE'), rpcs });
    const purge = (name: string) => fixture.call('BackupService/PurgeDeletedTopic', { name });
    expect((await purge('topics/secret')).failure?.code).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await purge('topics/orders')).toEqual({ topicCount: 1, objectCount: '7' });
  });
});

describe('GetBackup with topics', () => {
  const tiered = { tiered: true, compacted: false, unprotectedReason: '' };
  const points = served(brokerBackupRpcs.getRecoveryPoints, () =>
    success({
      oldestPointMs: 1_000,
      topics: [
        { ...tiered, name: 'orders', endOffsets: [90, 5, 120] },
        { ...tiered, name: 'plain', tiered: false, unprotectedReason: 'it is plain', endOffsets: [0] },
        { ...tiered, name: 'secret', endOffsets: [0, 0] },
      ],
      deletedTopics: [
        { name: 'old', topicId: testUuid(9), lastPointMs: -1 },
        { name: 'secret', topicId: testUuid(8), lastPointMs: 2_000 },
      ],
    }),
  );
  const log = { logStartOffset: offset(10), highWatermark: offset(100), logEndOffset: offset(110), sizeBytes: 1 };
  const logs = served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
    success({
      logs: partitions.map((topicPartition) => ({ topicPartition, ...log, isLeader: true, epochStarts: [] })),
    }),
  );
  const records = [...topic('orders', 2, [1, 1, 1]), ...topic('plain', 3, [1]), ...topic('secret', 4, [1, 2])];
  const getBackup = async (scenario: Scenario) =>
    (await cluster(undefined, scenario)).call('BackupService/GetBackup', { includeTopics: true });

  it('counts the readable offsets that the backup lacks, unless a leader does not respond', async () => {
    expect((await getBackup({ records, rpcs: [points, logs] })).backup).toMatchObject({
      oldestTime: '1970-01-01T00:00:01Z',
      topics: [
        { topic: 'topics/orders', tiered: true, lostOffsetCount: '100' },
        { topic: 'topics/plain', unprotectedReason: 'it is plain', lostOffsetCount: '90' },
        expect.not.objectContaining({ lostOffsetCount: expect.anything() }),
      ],
      deletedTopics: [{ topic: 'topics/old' }, { topic: 'topics/secret', lastPointTime: '1970-01-01T00:00:02Z' }],
    });
  });

  it('only counts the topics that the caller may not describe', async () => {
    const acls = denying('DESCRIBE');
    const response = await getBackup({ ...acls, records: [...records, ...acls.records], rpcs: [points, logs] });
    expect(response).toHaveProperty('backup.hiddenTopicCount', 2);
    expect(JSON.stringify(response)).not.toContain('secret');
  });

  it('still has the newest point while the store is down', async () => {
    const rpcs = [served(brokerBackupRpcs.getRecoveryPoints, () => failure('KAFKA_STORAGE_ERROR', 'Access denied.'))];
    expect((await getBackup({ records: [recoveryPoint(1_000)], rpcs })).backup).toMatchObject({
      time: '1970-01-01T00:00:01Z',
      problems: expect.arrayContaining([expect.stringContaining('Access denied.')]),
    });
  });
});

describe('ResumeRetention', () => {
  async function paused(offsetCount: number, records: readonly MetadataRecord[] = []) {
    const claim = { storageId: testUuid(7), generation: 1, ownerTag: '', heartbeat: '', previousHeartbeat: '' };
    const fixture = await GatewayFixture.with([
      { ...broker(1), hasRemoteStorage: true } as MetadataRecord,
      { type: 'RemoteStorageRecord', ...claim, isRetentionPaused: true },
      ...records,
    ]);
    const state = { isResumed: false };
    const resume = served(brokerBackupRpcs.resumeRetention, ({ validateOnly }) => {
      state.isResumed ||= !validateOnly;
      return success({ topics: offsetCount > 0 ? [{ name: 'orders', offsetCount }] : [] });
    });
    fixture.server('broker1', 9094, resume);
    return { state, call: (request = {}) => fixture.call('BackupService/ResumeRetention', request) };
  }

  it('resumes without a confirmation only if no record has expired', async () => {
    const current = await paused(0);
    const expired = await paused(1_000);
    await current.call();
    expect((await expired.call()).failure?.message).toContain('at least 1000 offsets of topic orders');
    expect({ current: current.state.isResumed, expired: expired.state.isResumed }).toEqual({
      current: true,
      expired: false,
    });
  });

  it.each<MetadataRecord>([
    { type: 'RemoteLogRecord', topicId: testUuid(1), partitionId: 0, ...emptyRemoteLog(1, offset(0)) },
    {
      type: 'ConfigRecord',
      resourceType: 'TOPIC',
      resourceName: 'orders',
      name: 'remote.storage.enable',
      value: 'true',
    },
  ])('fails unless confirmed, also in a dry run, while a tiered partition has no leader ($type)', async (tiered) => {
    const level = { type: 'FeatureLevelRecord', name: 'remote.storage.version', featureLevel: 1 } as const;
    const { state, call } = await paused(0, [level, ...topic('orders', 1, [-1]), tiered]);
    expect((await call({ validateOnly: true })).failure?.message).toContain('has no leader');
    expect((await call()).failure?.message).toContain('has no leader');
    expect(state.isResumed).toBe(false);
    await call({ deleteExpired: true });
    expect(state.isResumed).toBe(true);
  });

  it('reports the expired records in a dry run, and deletes them once that is confirmed', async () => {
    const { state, call } = await paused(1_000);
    expect(await call({ validateOnly: true, deleteExpired: true })).toEqual({
      wasPaused: true,
      expired: [{ topic: 'topics/orders', offsetCount: '1000' }],
    });
    expect(state.isResumed).toBe(false);
    await call({ deleteExpired: true });
    expect(state.isResumed).toBe(true);
  });
});

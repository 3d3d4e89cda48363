import type { MetadataRecord } from '@milena/metadata';
import { BrokerTiering_State as State } from '@milena/proto/admin/tiered_storage';
import { GatewayFixture, testUuid } from '../testing/gateway-fixture';
import { cluster, codes, health, type Scenario } from '../testing/health-scenario';
import { recoveryPoint } from '../testing/recovery-point';

const ORDERS = { count: 2, topics: ['orders'] };
const failing = (state: State, cause: string) => ({
  state,
  cause,
  action: `Fix that ${cause}.`,
  failure: { message: 'PUT of a random key failed', sinceMs: 1_000, atMs: 2_000 },
});
const DENIED = failing(State.DENIED, 'it denies access');
const delayed = (cause: string, needsStore: boolean) => ({ cause, action: 'Act.', needsStore, partitions: ORDERS });
const TOMBSTONE: MetadataRecord = { type: 'RemoteTombstoneRecord', topicId: testUuid(9), name: 'old' };

const tiered = (storage: Scenario['storage'], more: Scenario = {}) =>
  health({ storage: { 1: {}, 2: {}, ...storage }, ...more });

it('has no finding while the store works, nor after one failed request', async () => {
  expect(codes(await tiered({}, { records: [TOMBSTONE] }))).toEqual([]);
  const once = { ...DENIED, failure: { message: 'failed', sinceMs: 1_000, atMs: 1_000 } };
  expect(codes(await tiered({ 1: once }))).toEqual([]);
});

it('reports different problems of the store in one finding, so that each consequence is listed once', async () => {
  const delayedUploads = [delayed('it denies access', true)];
  const report = await tiered({ 1: { ...DENIED, delayedUploads }, 2: failing(State.UNREACHABLE, 'it is down') });
  expect(codes(report)).toEqual(['OBJECT_STORE_UNAVAILABLE', 'UPLOADS_DELAYED < OBJECT_STORE_UNAVAILABLE']);
  expect(report.findings?.[0]?.problem).toContain(
    'Broker 1 cannot use s3://bucket/prefix, because it denies access. Broker 2 cannot use s3://bucket/prefix, because it is down.',
  );
  // The message changes with every retry, and each change would be a new report of `milena cluster health --watch`.
  expect(JSON.stringify(report)).not.toContain('random key');
});

it('does not blame the store for an open transaction, nor for a broker that can use it', async () => {
  const transaction = delayed('a transaction is open', false);
  const report = await tiered({
    1: { ...DENIED, delayedUploads: [transaction] },
    2: { delayedUploads: [transaction], waitingFollowers: ORDERS },
  });
  expect(codes(report)).toEqual(['OBJECT_STORE_UNAVAILABLE', 'REPLICAS_AWAIT_OBJECT_STORE', 'UPLOADS_DELAYED']);
  expect(report.findings?.[2]?.problem).toBe(
    'The records of 4 partitions of topic orders stay on the disks because a transaction is open.',
  );
});

it('calls the cluster unavailable while a leader waits for the store', async () => {
  const report = await tiered({ 1: { ...DENIED, waitingLeaders: ORDERS } });
  expect(report.status).toBe('STATUS_UNAVAILABLE');
  expect(codes(report)).toEqual(['OBJECT_STORE_UNAVAILABLE', 'PARTITIONS_OFFLINE < OBJECT_STORE_UNAVAILABLE']);
});

it('reports a prefix of another cluster at once', async () => {
  const report = await tiered({ 2: { state: State.FOREIGN_OWNER, cause: 'it is foreign', action: 'Stop.' } });
  expect(report.findings).toMatchObject([{ code: 'OBJECT_STORE_NOT_OWNED', resources: ['brokers/2'] }]);
});

it('reports the objects of a deleted topic if their deletion fails, or no broker can delete them', async () => {
  const records = [TOMBSTONE];
  expect(codes(await tiered({ 1: { deletionError: 'denied' } }, { records }))).toEqual(['OBJECT_DELETION_FAILING']);
  expect(codes(await tiered({ 1: { deletionError: 'denied' } }))).toEqual([]);
  expect((await health({ records })).findings?.[0]?.action).toContain('remote.log.storage.system.enable=true');
});

it('points from a full disk to the uploads only if they are a problem', async () => {
  const brokers = { 1: { hasFullLogDirectory: true }, 2: {} };
  expect((await tiered({ 2: DENIED }, { brokers })).findings?.[0]?.action).toContain('first fix the uploads');
  expect((await tiered({}, { brokers })).findings?.[0]?.action).not.toContain('upload');
});

describe('the backup', () => {
  const user: MetadataRecord = {
    type: 'UserScramCredentialRecord',
    user: 'alice',
    mechanism: 'SCRAM-SHA-256',
    salt: Buffer.from('salt'),
    storedKey: Buffer.from('stored'),
    serverKey: Buffer.from('server'),
    iterations: 4096,
  };

  it.each([
    ['has failed', { error: 'denied' }, ['BACKUP_FAILING']],
    ['is suspended', { suspendedReason: 'a restore is awaited' }, ['BACKUP_FAILING']],
    ['has an old part, which only the next point renews', { lastSuccessMs: 0 }, []],
    ['has failed on a broker that has no part in it', { error: 'denied', uploadsMetadata: false }, []],
    ['is disabled', { error: 'denied', intervalMs: 0 }, []],
  ])('%s', async (_, status, expected) => {
    expect(codes(await tiered({}, { backups: { 1: status } }))).toEqual(expected);
  });

  it.each([
    ['an awaited take-over', undefined, '`milena restore --take-over`'],
    ['an interrupted take-over', 's3://bucket/own', '`milena restore --take-over`'],
    ['an interrupted copy', 's3://bucket/other', '`milena restore`'],
  ])('names the command for %s', async (_, sourceUrl, command) => {
    const records: MetadataRecord[] =
      sourceUrl === undefined
        ? []
        : [{ type: 'RestoreRecord', sourceUrl, generation: 1, recoveryPoint: '', asOfMs: 0, isComplete: false }];
    const backups = { 1: { url: 's3://bucket/own', suspendedReason: 'The restore is not complete.' } };
    expect((await tiered({}, { backups, records })).findings?.[0]?.action).toContain(command);
  });

  const WAITING = { recoveryPointProblem: 'orders-0 has an open transaction' };
  const OVERDUE = 'RECOVERY_POINT_OVERDUE';

  it.each([
    ['is three intervals old', 170_000, { intervalMs: 60_000, ...WAITING }, []],
    ['is older', 190_000, { intervalMs: 60_000 }, [OVERDUE]],
    ['is less than a minute old', 50_000, { intervalMs: 1_000 }, []],
    ['is old because a part fails', 190_000, { intervalMs: 60_000, error: 'denied' }, ['BACKUP_FAILING']],
    ['is old because the backup is disabled', 190_000, { intervalMs: -1 }, []],
    ['is missing, and nothing holds it back', undefined, {}, []],
    ['is missing, and has long been held back', undefined, WAITING, [OVERDUE]],
  ])('the newest recovery point %s', async (_, ageMs, status, expected) => {
    const records = ageMs === undefined ? [] : [recoveryPoint(new GatewayFixture().time.clock.wallMs() - ageMs)];
    expect(codes(await tiered({}, { backups: { 1: status }, records, nodes: { 1: {} } }))).toEqual(expected);
  });

  it('blames the store for an overdue recovery point', async () => {
    const report = await tiered({ 1: DENIED }, { backups: { 1: {} }, records: [recoveryPoint(1_000)] });
    expect(codes(report)).toEqual(['OBJECT_STORE_UNAVAILABLE', `${OVERDUE} < OBJECT_STORE_UNAVAILABLE`]);
  });

  it('reports lost schemas while an upload is pinned', async () => {
    const { findings } = await tiered({}, { backups: { 1: { pins: ['backup/schemas/a.pinned'] } } });
    expect(findings).toMatchObject([
      {
        code: 'BACKUP_FAILING',
        problem: expect.stringMatching(/^Schemas were lost.* ids again/),
        action: expect.stringContaining('backup/schemas/a.pinned'),
      },
    ]);
  });

  it('reports a topic whose restore was interrupted, but not one that is being restored', async () => {
    const key = { name: 'remote.log.restore.in.progress', value: 'true' };
    const records = [{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', ...key }] as const;
    expect(codes(await tiered({}, { backups: { 1: {} }, records }))).toEqual(['TOPIC_RESTORE_INCOMPLETE']);
    expect(codes(await tiered({}, { backups: { 1: { restoring: true } }, records }))).toEqual([]);
  });

  it('reports a topic whose retention a restore has paused', async () => {
    const key = { name: 'remote.log.restore.retention.paused', value: 'true' };
    const records = [{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', ...key }] as const;
    expect(codes(await tiered({}, { backups: { 1: {} }, records }))).toEqual(['RETENTION_PAUSED']);
  });

  it('needs a key only if the cluster has users', async () => {
    const backups = { 1: { encrypted: false } };
    expect(codes(await tiered({}, { backups }))).toEqual([]);
    expect(codes(await tiered({}, { backups, records: [user] }))).toEqual(['BACKUP_WITHOUT_KEY']);
    expect(codes(await tiered({}, { backups: { 1: {} }, records: [user] }))).toEqual([]);
  });
});

it('lists the state of each broker with its error, and the brokers that do not respond', async () => {
  const fixture = await cluster({ storage: { 1: DENIED, 2: {} }, brokers: { 1: {} }, records: [TOMBSTONE] });
  expect(await fixture.call('ClusterService/GetTieredStorage')).toEqual({
    brokers: [
      {
        brokerId: 1,
        url: 's3://bucket/prefix',
        state: 'STATE_DENIED',
        errorMessage: 'PUT of a random key failed',
        firstErrorTime: '1970-01-01T00:00:01Z',
      },
    ],
    unreachable: ['brokers/2'],
    deletedTopicCount: 1,
  });
});

it.each([State.DIVERGED, State.NOT_SHARED, State.READ_ONLY])(
  'reports the store state %d, in which nothing is uploaded',
  async (state) => {
    expect(codes(await tiered({ 1: { state, cause: 'of this', action: 'Act.' } }))).toEqual(['OBJECT_STORE_NOT_OWNED']);
  },
);

it('has no finding while a broker that has just started checks the store', async () => {
  expect(codes(await tiered({ 1: failing(State.WAITING, 'it has just started') }))).toEqual([]);
});

it('reports unexplained objects with their size', async () => {
  const segments = { unexplained: ORDERS, unexplainedBytes: 1_000_000 };
  const report = await tiered({ 1: { ...segments, unknownTopicIds: ['id'], unknownBytes: 5_000 }, 2: segments });
  expect(codes(report)).toEqual(['UNEXPLAINED_OBJECTS']);
  expect(report.findings?.[0]?.problem).toMatch(/2(\.0)? MB of segments of topic orders.*5(\.0)? kB of partitions/);
});

it('says how many records keep a remote log whose tiering is off, and how to give them up', async () => {
  const report = await tiered({
    1: { retained: [{ topic: 'orders', partition: 3, startOffset: 10, endOffset: 1010 }] },
  });
  expect(report.findings?.[0]?.action).toMatch(/the 1000 offsets of orders-3.*--partition 3 --before-offset 1010/);
});

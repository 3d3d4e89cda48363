import { create, toBinary } from '@bufbuild/protobuf';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, type MetadataRecord } from '@milena/metadata';
import { emptyRemoteLog, failure, offset, success } from '@milena/model';
import { RestoreClusterResponseSchema } from '@milena/proto/admin/backup';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import { broker, GatewayFixture, served, testUuid, topic, type ServedRpc } from '../testing/gateway-fixture';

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
};

/** Brokers 1 and 2 each lead one partition of the offsets topic. Broker 2 is down if it has no status. */
async function cluster(second: Partial<Plain<BackupStatus>> | undefined, ...moreOfSecond: ServedRpc[]) {
  const tiered = (id: number) => ({ ...broker(id), hasRemoteStorage: true }) as MetadataRecord;
  const fixture = await GatewayFixture.with([tiered(1), tiered(2), ...topic(OFFSETS_TOPIC, 1, [1, 2])]);
  const statusRpcs = (status: Partial<Plain<BackupStatus>>) =>
    [brokerBackupRpcs.getBackupStatus, brokerBackupRpcs.backUp].map((rpc) =>
      served(rpc, () => success({ status: { ...STATUS, ...status } })),
    );
  fixture.server('broker1', 9094, ...statusRpcs({ uploadsMetadata: true }));
  if (second !== undefined) fixture.server('broker2', 9094, ...statusRpcs(second), ...moreOfSecond);
  return fixture;
}

describe('BackupService', () => {
  it('reports the time of the oldest part, and encryption only if all brokers have a key', async () => {
    const fixture = await cluster({ lastSuccessMs: 1_000, encrypted: false });
    expect(await fixture.call('BackupService/GetBackup')).toEqual({
      backup: { url: 's3://bucket/prefix', time: '1970-01-01T00:00:01Z', interval: '60s' },
    });
  });

  it('reports no time while a part has no writer', async () => {
    const { backup } = await (await cluster(undefined)).call('BackupService/GetBackup');
    expect(backup).not.toHaveProperty('time');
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
    const fixture = await cluster({ pins: ['backup/offsets/1/a.pinned'] });
    expect((await fixture.call(`BackupService/${method}`)).backup).toHaveProperty('problems', [
      expect.stringMatching(/^Committed offsets were lost.* s3:\/\/bucket\/prefix\/backup\/offsets\/1\/a\.pinned\.$/),
    ]);
  });

  it('fails without tiered storage', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    expect((await fixture.call('BackupService/GetBackup')).failure?.code).toBe('INVALID_CONFIG');
  });

  it('follows the restore that a broker is running, and ends with its error', async () => {
    const report = { case: 'warning', value: { message: 'careful' } } as const;
    const message = toBinary(RestoreClusterResponseSchema, create(RestoreClusterResponseSchema, { report }));
    const fixture = await cluster(
      { restoring: true },
      served(brokerBackupRpcs.startRestore, () => success({ runId: 'run' })),
      served(brokerBackupRpcs.readRestoreReport, ({ position }) =>
        position === 0 ? success({ messages: [message], complete: false }) : failure('CORRUPT_MESSAGE', 'lost'),
      ),
    );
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

  it('fails, also in a dry run, while a tiered partition has no leader, unless the deletion is confirmed', async () => {
    const { state, call } = await paused(0, [
      ...topic('orders', 1, [-1]),
      { type: 'RemoteLogRecord', topicId: testUuid(1), partitionId: 0, ...emptyRemoteLog(1, offset(0)) },
    ]);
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

import type { MetadataRecord } from '@milena/metadata';
import { producerId } from '@milena/model';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { BACKUP_INTERVAL_MS, BackupFixture } from '../../testing/backup-fixture';
import { DELETE_DELAY_MS, STORE_URL } from '../../testing/tiered-fixture';

const RETENTION_MS = 5 * BACKUP_INTERVAL_MS;
const TABLE_ID = testUuid(70);

/** A cluster with the tiered `TOPIC` and the compacted topic `table`. Its last point has a, and b is uploaded later. */
async function runningCluster() {
  const cluster = await new BackupFixture({ 'remote.log.backup.retention.ms': `${RETENTION_MS}` }).startWithTopic([1]);
  await cluster.createPlainTopic('table', 70, { 'cleanup.policy': 'compact' });
  await cluster.append('table', [['k', 'a']]);
  await cluster.produced(1, ['a']);
  await cluster.commit('billing', 1);
  const pointMs = await cluster.makePoint();
  await cluster.writeSegments('b');
  await cluster.time.advance(1_000);
  return Object.assign(cluster, { pointMs });
}

async function deleteTopics(cluster: BackupFixture): Promise<void> {
  cluster.log.append([TOPIC.id, TABLE_ID].map((topicId) => ({ type: 'RemoveTopicRecord', topicId })));
  await cluster.time.advance(100);
}

const keysOf = ({ objectService }: BackupFixture, ...ids: readonly string[]) =>
  objectService.keys(STORE_URL).filter((key) => !key.startsWith('backup/') && ids.some((id) => key.includes(id)));

async function deletedNames(cluster: BackupFixture) {
  const described = await cluster.time.resolve(cluster.backup().describePoints());
  return described.ok ? described.value.deletedTopics.map(({ name }) => name) : described;
}

describe('the restore of one topic', () => {
  it('brings a deleted topic back with all uploaded records and its offsets, also after a restart', async () => {
    const cluster = await runningCluster();
    await deleteTopics(cluster);
    await cluster.time.advance(RETENTION_MS / 2);
    cluster.kill(1);
    await cluster.start(1);
    await cluster.time.advance(RETENTION_MS / 4);
    expect(await deletedNames(cluster)).toEqual(['events', 'table']);
    for (const topic of [TOPIC.name, 'table'])
      expect(await cluster.restore({ topic })).toMatchObject({ error: undefined, losses: [] });
    expect(await cluster.committed('billing')).toMatchObject({ offset: 1 });
    await cluster.append(TOPIC.name, [['k', 'c']]);
    // The copies do not depend on the objects of the deleted topics.
    await cluster.time.advance(2 * RETENTION_MS);
    expect(keysOf(cluster, TOPIC.id, TABLE_ID)).toEqual([]);
    expect(await cluster.records(TOPIC.name)).toEqual(['0 null=a', '1 null=b', '2 k=c']);
    expect(await cluster.records('table')).toEqual(['0 k=a']);
    expect(await cluster.restore({ verify: true, checksums: true })).toMatchObject({ error: undefined });
    expect(cluster.log.image.remoteTombstones.size).toBe(0);
  });

  it('is possible after the wall clock has jumped ahead by more than the retention', async () => {
    const cluster = await runningCluster();
    await deleteTopics(cluster);
    await cluster.makePoint();
    cluster.time.shiftWallClock(100 * RETENTION_MS);
    await cluster.makePoint();
    await cluster.time.advance(5 * DELETE_DELAY_MS);
    expect(await deletedNames(cluster)).toEqual(['events', 'table']);
    await cluster.time.advance(2 * RETENTION_MS);
    expect(keysOf(cluster, TOPIC.id, TABLE_ID)).toEqual([]);
  });

  it('copies a live topic as of an earlier point, only under another name, and without group offsets', async () => {
    const cluster = await runningCluster();
    await cluster.append('table', [['k', 'b']]);
    await cluster.makePoint();
    await cluster.time.advance(5 * DELETE_DELAY_MS);
    expect((await cluster.restore({ topic: 'table' })).error?.code).toBe('TOPIC_ALREADY_EXISTS');
    for (const topic of [TOPIC.name, 'table']) {
      const { summary } = await cluster.restore({ topic, newTopic: `${topic}-old`, asOfMs: cluster.pointMs });
      expect(summary).toMatchObject({ topicCount: 1, groupCount: 0 });
    }
    expect([await cluster.records('events-old'), await cluster.records('table-old')]).toEqual([
      ['0 null=a'],
      ['0 k=a'],
    ]);
  });

  it.each([[[]], [['c']]])('reports records as deleted, not lost, that were deleted before %j', async (later) => {
    const cluster = await runningCluster();
    cluster.deleteRecords(1, 2);
    await cluster.writeSegments(...later);
    await cluster.makePoint();
    await cluster.time.advance(5 * DELETE_DELAY_MS);
    if (later.length > 0) await deleteTopics(cluster);
    const report = await cluster.restore({ topic: TOPIC.name, newTopic: 'old', asOfMs: cluster.pointMs });
    expect(report).toMatchObject({ error: undefined, losses: [] });
    expect(report.warnings).toContain('were deleted since the backup: old-0');
  });

  it.each([[[]], [['x']], [['x', 'y', 'z']]])(
    'has the records of a point that was rolled back, after %j',
    async (later) => {
      const source = await runningCluster();
      const asOfMs = await source.makePoint();
      const cluster = await source.successor();
      await cluster.restore({ takeOver: true, asOfMs: source.pointMs });
      // The new cluster's clock starts where that of the source did.
      await cluster.time.advance(asOfMs - cluster.time.clock.wallMs() + 1);
      for (const value of later) await cluster.append(TOPIC.name, [['k', value]]);
      await cluster.makePoint();
      const report = await cluster.restore({ topic: TOPIC.name, newTopic: 'old', asOfMs });
      expect(report).toMatchObject({ error: undefined, losses: [] });
      expect(await cluster.records('old')).toEqual(['0 null=a', '1 null=b']);
    },
  );

  it('says that a purge cannot see into unreadable points', async () => {
    const cluster = await runningCluster();
    for (const key of cluster.uploads('points')) cluster.objectService.corrupt(`${STORE_URL}/${key}`);
    await deleteTopics(cluster);
    cluster.kill(1);
    await cluster.start(1);
    expect(await cluster.time.resolve(cluster.backup().purgeDeletedTopic('table'))).toMatchObject({
      error: { message: expect.stringContaining('stay until those expire') },
    });
  });

  it('is left out by a restore of an earlier point after a purge', async () => {
    const source = await runningCluster();
    await deleteTopics(source);
    await source.time.resolve(source.backup().purgeDeletedTopic('table'));
    const report = await (await source.successor()).restore({ takeOver: true, asOfMs: source.pointMs });
    expect(report).toMatchObject({
      error: undefined,
      losses: [],
      warnings: expect.stringContaining('not restored: table'),
    });
  });

  it('is not left out of a restore if a cold backup has brought it back after a purge', async () => {
    const source = await runningCluster();
    source.objectService.objects.set(`${STORE_URL}/backup/purged/${TABLE_ID}`, Buffer.alloc(0));
    await source.makePoint();
    await source.time.advance(1_000);
    const cluster = await source.successor();
    await cluster.restore({ takeOver: true });
    expect(await cluster.records('table')).toEqual(['0 k=a']);
  });

  it('leaves no offsets on a topic that a client creates while the objects are copied', async () => {
    const cluster = await runningCluster();
    await deleteTopics(cluster);
    cluster.objectService.inject({ operation: 'put', keyIncludes: '.manifest', latencyMs: 5_000 });
    cluster.time.timers.after(3_000, () =>
      cluster.log.append([{ type: 'TopicRecord', name: TOPIC.name, topicId: testUuid(71) }]),
    );
    expect((await cluster.restore({ topic: TOPIC.name })).error?.code).toBe('TOPIC_ALREADY_EXISTS');
    expect(await cluster.committed('billing')).toBeUndefined();
  });

  it('has its offsets in the next point, although an upload saw them before the topic', async () => {
    const source = await runningCluster();
    const { groups } = source.broker(1).server.context;
    const partitions = [{ partition: 0, offset: 0, leaderEpoch: -1, metadata: 'restored' }];
    await source.time.resolve(groups.commitWithoutMember('audit', [{ topic: 'later', partitions }]));
    await source.makePoint();
    await source.createPlainTopic('later', 71, { 'cleanup.policy': 'compact' });
    await source.makePoint();
    const cluster = await source.successor();
    await cluster.restore({ takeOver: true });
    expect(await cluster.committed('audit')).toMatchObject({ metadata: 'restored' });
  });

  it.each([TOPIC.name, 'table'])(
    "does not take a producer's first batch for a copy of %s for a duplicate",
    async (topic) => {
      const cluster = await runningCluster();
      const first = { producerId: producerId(7), producerEpoch: 0, baseSequence: 0 };
      await cluster.append(topic, [['k', 'old']], first);
      await cluster.makePoint();
      await cluster.restore({ topic, newTopic: 'copy' });
      for (let attempt = 0; attempt < 2; attempt += 1) await cluster.append('copy', [['k', 'new']], first);
      expect((await cluster.records('copy')).slice(-2).map((record) => record.slice(2))).toEqual(['k=old', 'k=new']);
    },
  );

  it('finds a corrupt backup segment in the dry run', async () => {
    const cluster = await runningCluster();
    await deleteTopics(cluster);
    for (const key of keysOf(cluster, TABLE_ID)) cluster.objectService.corrupt(`${STORE_URL}/${key}`);
    expect((await cluster.restore({ topic: 'table', validateOnly: true })).losses).toHaveLength(1);
    expect((await cluster.restore({ topic: 'table' })).error).toBeDefined();
    expect(cluster.log.image.topicByName('table')).toBeUndefined();
  });

  it('does not guess which of two deleted topics of the same name is meant', async () => {
    const cluster = await runningCluster();
    await deleteTopics(cluster);
    await cluster.createPlainTopic('table', 71, { 'cleanup.policy': 'compact' });
    await cluster.makePoint();
    cluster.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(71) }]);
    await cluster.time.advance(100);
    expect((await cluster.restore({ topic: 'table' })).error?.message).toContain(TABLE_ID);
    expect((await cluster.restore({ topic: 'table', topicId: TABLE_ID })).error).toBeUndefined();
    expect(await cluster.records('table')).toEqual(['0 k=a']);
  });

  it('makes a recovery point, so that a restore of the cluster has a restored compacted topic', async () => {
    const source = await runningCluster();
    await deleteTopics(source);
    await source.makePoint();
    await source.restore({ topic: 'table' });
    await source.time.advance(1_000);
    const cluster = await source.successor();
    await cluster.restore({ takeOver: true });
    expect(await cluster.records('table')).toEqual(['0 k=a']);
  });

  it('brings back a tiered topic that has lived between two points', async () => {
    const cluster = await runningCluster();
    await cluster.createPlainTopic('brief', 71, { 'remote.storage.enable': 'true', 'remote.upload.interval.ms': '1' });
    await cluster.append('brief', [['k', 'a']]);
    await cluster.time.advance(6_000);
    cluster.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(71) }]);
    await cluster.time.advance(100);
    expect((await cluster.restore({ topic: 'brief' })).error).toBeUndefined();
    expect(await cluster.records('brief')).toEqual(['0 k=a']);
    expect(cluster.log.image.configValue({ type: 'TOPIC', name: 'brief' }, 'remote.upload.interval.ms')).toBe('1');
  });

  it('changes nothing in a dry run, and leaves no copies after a failure', async () => {
    const cluster = await runningCluster();
    const before = cluster.topicKeys();
    const request = { topic: TOPIC.name, newTopic: 'copy' };
    expect((await cluster.restore({ ...request, validateOnly: true })).topics[0]?.partitions[0]?.endOffset).toBe(2n);
    expect((await cluster.restore({ ...request, newTopic: 'no name' })).error?.code).toBe('INVALID_TOPIC_EXCEPTION');
    for (const newTopic of ['_schemas', '__consumer_offsets'])
      expect((await cluster.restore({ ...request, newTopic })).error?.code).toBe('INVALID_TOPIC_EXCEPTION');
    cluster.objectService.inject({ operation: 'put', keyIncludes: '.manifest', fault: 'denied' });
    expect((await cluster.restore(request)).error?.code).toBe('KAFKA_STORAGE_ERROR');
    expect({ keys: cluster.topicKeys(), topic: cluster.log.image.topicByName('copy') }).toEqual({ keys: before });
    expect(cluster.uploads('copies')).toEqual([]);
  });

  it('leaves copies to a purge if its broker stops, but not while it runs', async () => {
    const cluster = await runningCluster();
    const purge = (name: string) => cluster.time.resolve(cluster.backup().purgeDeletedTopic(name));
    await deleteTopics(cluster);
    const before = cluster.topicKeys('log').length;
    cluster.objectService.inject({ operation: 'put', keyIncludes: '.manifest', latencyMs: 5_000 });
    cluster.startRestore({ topic: TOPIC.name });
    await cluster.time.runUntil(() => cluster.topicKeys('log').length === 2 * before, 10_000);
    expect(await purge(TOPIC.name)).toMatchObject({ error: { message: expect.stringContaining('in progress') } });
    cluster.kill(1);
    cluster.objectService.clearFaults();
    await cluster.start(1);
    await cluster.time.advance(2 * RETENTION_MS);
    expect(await purge('other')).toMatchObject({ error: { code: 'RESOURCE_NOT_FOUND' } });
    expect(cluster.topicKeys('log')).toHaveLength(before);
    expect(await purge(TOPIC.name)).toMatchObject({ ok: true });
    expect([...cluster.topicKeys(), ...cluster.uploads('copies')]).toEqual([]);
  });

  it('fails if another coordinator has begun to purge its copies', async () => {
    const cluster = await runningCluster();
    cluster.objectService.inject({ operation: 'put', keyIncludes: '.manifest', latencyMs: 5_000 });
    const purge = () => {
      for (const key of cluster.uploads('copies'))
        cluster.objectService.objects.set(`${STORE_URL}/backup/purged/${key.split('/').at(-1)}`, Buffer.alloc(0));
    };
    cluster.time.timers.after(2_000, purge);
    const { error } = await cluster.restore({ topic: TOPIC.name, newTopic: 'copy' });
    expect(error?.message).toContain("A purge has deleted records of topic 'copy'");
  });

  it('keeps its copies in a purge once they are a topic, also a deleted one, although their marker has stayed', async () => {
    const cluster = await runningCluster();
    const purge = () => cluster.time.resolve(cluster.backup().purgeDeletedTopic(TOPIC.name));
    cluster.objectService.inject({ operation: 'delete', keyIncludes: 'backup/copies/', fault: 'denied' });
    await cluster.restore({ topic: TOPIC.name, newTopic: 'copy' });
    cluster.objectService.clearFaults();
    expect(cluster.uploads('copies')).toHaveLength(1);
    expect(await purge()).toMatchObject({ error: { code: 'RESOURCE_NOT_FOUND' } });
    cluster.log.append([{ type: 'RemoveTopicRecord', topicId: cluster.log.image.topicByName('copy')!.id }]);
    await cluster.time.advance(100);
    expect(await purge()).toMatchObject({ error: { code: 'RESOURCE_NOT_FOUND' } });
    expect((await cluster.restore({ topic: 'copy' })).error).toBeUndefined();
    expect(await cluster.records('copy')).toEqual(['0 null=a', '1 null=b']);
    expect(cluster.uploads('copies')).toHaveLength(1);
  });

  it('is impossible after a purge, which deletes the objects at once and spares a live topic', async () => {
    const cluster = await runningCluster();
    const purge = (name: string) => cluster.time.resolve(cluster.backup().purgeDeletedTopic(name));
    expect(await purge('table')).toMatchObject({ error: { code: 'RESOURCE_NOT_FOUND' } });
    await deleteTopics(cluster);
    for (const name of [TOPIC.name, 'table']) expect(await purge(name)).toMatchObject({ value: { topicCount: 1 } });
    expect(keysOf(cluster, TOPIC.id, TABLE_ID)).toEqual([]);
    cluster.kill(1);
    await cluster.start(1);
    expect(await deletedNames(cluster)).toEqual([]);
    expect((await cluster.restore({ topic: 'table', asOfMs: cluster.pointMs })).error?.message).toContain('was purged');
    expect((await cluster.restore({ verify: true })).error).toBeUndefined();
    await cluster.time.advance(2 * RETENTION_MS);
    expect(cluster.uploads('purged')).toEqual([]);
  });
});

async function restart(cluster: BackupFixture): Promise<void> {
  cluster.kill(1);
  await cluster.start(1);
}

const topicConfig = (resourceName: string, name: string, value: string): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType: 'TOPIC',
  resourceName,
  name,
  value,
});

describe("a topic's last recovery point", () => {
  /** Only the point `key` has the second record of the deleted topic `table`. */
  async function withLastPoint() {
    const cluster = await runningCluster();
    await cluster.append('table', [['l', 'b']]);
    await cluster.makePoint();
    const key = cluster.uploads('points').at(-1)!;
    await deleteTopics(cluster);
    await cluster.makePoint();
    return { cluster, key };
  }

  it.each(['rejected', 'not-found', 'denied', 'corrupt'] as const)(
    'is not passed over while it is %s, and is used afterwards',
    async (fault) => {
      const { cluster, key } = await withLastPoint();
      const { objectService } = cluster;
      const intact = Buffer.from(objectService.objects.get(`${STORE_URL}/${key}`)!);
      if (fault === 'corrupt') objectService.corrupt(`${STORE_URL}/${key}`);
      else objectService.inject({ operation: 'get', keyIncludes: key, fault });
      await restart(cluster);
      const isLost = fault === 'corrupt' || fault === 'not-found';
      const { error } = await cluster.restore({ topic: 'table' });
      expect(error?.code).toBe(isLost ? 'CORRUPT_MESSAGE' : 'KAFKA_STORAGE_ERROR');
      objectService.clearFaults();
      objectService.objects.set(`${STORE_URL}/${key}`, intact);
      expect(await cluster.restore({ topic: 'table' })).toMatchObject({ error: undefined, losses: [] });
      expect(await cluster.records('table')).toEqual(['0 k=a', '1 l=b']);
    },
  );

  it('is passed over after its loss only on request', async () => {
    const { cluster, key } = await withLastPoint();
    cluster.objectService.objects.delete(`${STORE_URL}/${key}`);
    expect((await cluster.restore({ topic: 'table' })).error?.code).toBe('CORRUPT_MESSAGE');
    expect((await cluster.restore({ topic: 'table', allowDataLoss: true })).error).toBeUndefined();
    expect(await cluster.records('table')).toEqual(['0 k=a']);
  });

  it('fails the status and a purge while the store rejects it, and still expires', async () => {
    const { cluster, key } = await withLastPoint();
    cluster.objectService.inject({ operation: 'get', keyIncludes: key, fault: 'rejected' });
    await restart(cluster);
    await cluster.time.advance(5_000);
    expect(await deletedNames(cluster)).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
    expect(await cluster.time.resolve(cluster.backup().purgeDeletedTopic('table'))).toMatchObject({ ok: false });
    await cluster.time.advance(2 * RETENTION_MS);
    expect(cluster.uploads('points')).not.toContain(key);
  });
});

describe.each([
  { topic: TOPIC.name, topicId: TOPIC.id, policy: 'delete', records: ['0 null=a', '1 null=b'] },
  { topic: 'table', topicId: TABLE_ID, policy: 'compact,delete', records: ['0 k=a'] },
])('the restored topic $topic', ({ topic, topicId, policy, records }) => {
  const resource = { type: 'TOPIC', name: topic } as const;
  const PAUSED = 'remote.log.restore.retention.paused';

  it.each([0, 2])('is as it was defined at the moment of its deletion, %i points later', async (points) => {
    const cluster = await runningCluster();
    const state = cluster.log.image.partition(topicId, 0)!;
    cluster.log.append([
      ...[1, 2, 3].map((partitionId): MetadataRecord => ({ type: 'PartitionRecord', topicId, partitionId, ...state })),
      topicConfig(topic, 'retention.ms', '-1'),
      { type: 'RemoveTopicRecord', topicId },
    ]);
    for (let count = 0; count < points; count += 1) await cluster.makePoint();
    await restart(cluster);
    expect((await cluster.restore({ topic })).error).toBeUndefined();
    expect(cluster.log.image.topicByName(topic)?.partitionCount).toBe(4);
    expect(cluster.log.image.configValue(resource, 'retention.ms')).toBe('-1');
    expect(cluster.log.image.configValue(resource, PAUSED)).toBeUndefined();
    expect(await cluster.records(topic)).toEqual(records);
    await cluster.makePoint();
    expect(cluster.log.image.deletedDefinitions.size).toBe(0);
  });

  it('is as a point has it below remote.storage.version 2, where no definition is stored', async () => {
    const cluster = await runningCluster();
    cluster.log.append([
      { type: 'FeatureLevelRecord', name: 'remote.storage.version', featureLevel: 1 },
      { type: 'RemoveTopicRecord', topicId },
    ]);
    expect(cluster.log.image.deletedDefinitions.size).toBe(0);
    await cluster.makePoint();
    expect((await cluster.restore({ topic })).error).toBeUndefined();
    expect(await cluster.records(topic)).toEqual(records);
  });

  it.each(['retention.ms', 'retention.bytes'])('keeps what exceeds %s until retention is resumed', async (key) => {
    const cluster = await runningCluster();
    cluster.log.append([
      topicConfig(topic, 'cleanup.policy', policy),
      topicConfig(topic, key, '0'),
      { type: 'RemoveTopicRecord', topicId },
    ]);
    await cluster.time.advance(100);
    const { warnings } = await cluster.restore({ topic });
    await cluster.time.advance(3 * BACKUP_INTERVAL_MS);
    expect(await cluster.records(topic)).toEqual(records);
    expect(warnings).toContain(`${PAUSED}: ${topic}.`);
    expect(cluster.log.image.configValue(resource, key)).toBe('0');
    cluster.log.append([topicConfig(topic, PAUSED, 'false')]);
    await cluster.time.advance(3 * BACKUP_INTERVAL_MS);
    await expect(cluster.records(topic)).rejects.toThrow('OFFSET_OUT_OF_RANGE');
  });

  it.each(['cluster', 'topic'])('comes from a replica of the bucket after a purge, in a %s restore', async (scope) => {
    const source = await runningCluster();
    const asOfMs = await source.makePoint();
    await deleteTopics(source);
    await source.makePoint();
    const { objects } = source.objectService;
    const replicated = new Map(objects);
    expect(await source.time.resolve(source.backup().purgeDeletedTopic(topic))).toMatchObject({ ok: true });
    for (const [url, bytes] of replicated) objects.set(url, bytes);
    const cluster = await source.successor();
    const intact = { error: undefined, losses: [] };
    expect(await cluster.restore({ takeOver: true, asOfMs: scope === 'cluster' ? asOfMs : 0 })).toMatchObject(intact);
    if (scope === 'topic') expect(await cluster.restore({ topic })).toMatchObject(intact);
    expect(await cluster.records(topic)).toEqual(records);
  });
});

it('the restore of a cluster keeps the expired records of a topic with compaction and retention', async () => {
  const source = await runningCluster();
  source.log.append([
    topicConfig('table', 'cleanup.policy', 'compact,delete'),
    topicConfig('table', 'retention.ms', '30000'),
  ]);
  await source.makePoint();
  const cluster = await source.successor();
  await cluster.time.advance(3 * BACKUP_INTERVAL_MS);
  await cluster.restore({ takeOver: true });
  await cluster.time.advance(BACKUP_INTERVAL_MS);
  expect(await cluster.records('table')).toEqual(['0 k=a']);
});

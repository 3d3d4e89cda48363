import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import type { Acl, MetadataRecord } from '@milena/metadata';
import { offset, producerId } from '@milena/model';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { BACKUP_INTERVAL_MS, BackupFixture, COPY_URL, userRecord, WITH_KEY } from '../../testing/backup-fixture';
import { DELETE_DELAY_MS, STORE_URL } from '../../testing/tiered-fixture';

const AS_COPY = { 'remote.log.storage.url': COPY_URL };
const TAKE_OVER = { takeOver: true };
const ACL: Acl = {
  resourceType: 'TOPIC',
  resourceName: TOPIC.name,
  patternType: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
};
const config = (
  resourceType: 'BROKER' | 'GROUP',
  resourceName: string,
  name: string,
  value: string,
): MetadataRecord => ({
  type: 'ConfigRecord',
  resourceType,
  resourceName,
  name,
  value,
});

/** A cluster whose backup is older than its last upload. It has uploaded a, b and c, but not d. */
async function sourceCluster(keys: Record<string, string> = {}, prepare = async (_source: BackupFixture) => {}) {
  const source = await new BackupFixture(keys).startWithTopic([1]);
  await source.writeSegments('a', 'b');
  await prepare(source);
  await source.makePoint();
  await source.writeSegments('c');
  await source.produced(1, ['d']);
  await source.time.advance(1_200);
  return source;
}

const objectsBelow = ({ objectService }: BackupFixture, url: string) =>
  new Map([...objectService.objects].filter(([name]) => name.startsWith(`${url}/`)));
const lose = (cluster: BackupFixture, key: string | undefined) =>
  cluster.objectService.objects.delete(`${STORE_URL}/${key}`);

/** Gives the store of `successor` the objects that `source` has written since. */
function addLateWrites(source: BackupFixture, { objectService: { objects } }: BackupFixture): void {
  for (const [url, bytes] of source.objectService.objects) if (!objects.has(url)) objects.set(url, bytes);
}

describe('a restore', () => {
  it('brings back the records up to the last upload without reading them, and producers continue', async () => {
    const source = await sourceCluster({}, async (cluster) => {
      cluster.log.append([
        { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: offset(0), nextProducerId: producerId(5_000) },
      ]);
      await cluster.createPlainTopic('plain', 70);
    });
    const cluster = await source.successor();
    cluster.objectService.inject({ operation: 'get', keyIncludes: '.log', fault: 'denied' });
    const { error, topics, warnings } = await cluster.restore(TAKE_OVER);
    expect(error).toBeUndefined();
    expect(topics.map(({ name, partitions }) => [name, partitions[0]?.endOffset])).toEqual([
      ['topics/events', 3n],
      ['topics/plain', undefined],
    ]);
    expect(warnings).toContain('WITHOUT RECORDS: plain.');
    expect(cluster.partition.leaderEpoch).toBe(1_000_000);
    expect(cluster.log.image.nextProducerId).toBe(1_000_005_000);
    expect(await cluster.produced(1, ['e'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
    cluster.objectService.clearFaults();
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c', 'e']);
    expect((await cluster.restore(TAKE_OVER)).error?.message).toContain('already been restored');
  });

  it('clamps offsets to the restored records, and drops their leader epochs', async () => {
    const source = await sourceCluster({}, async (cluster) => {
      await cluster.createPlainTopic('plain', 70);
      await cluster.commit('behind', 1);
      await cluster.commit('__proto__', 2n ** 63n - 1n);
      await cluster.commit('of-plain', 5, 'plain');
    });
    const cluster = await source.successor({ 'offsets.topic.num.partitions': '1' });
    expect((await cluster.restore(TAKE_OVER)).summary).toMatchObject({ groupCount: 3, clampedCount: 2 });
    expect(await cluster.committed('behind')).toMatchObject({ offset: 1, leaderEpoch: -1, metadata: 'note' });
    expect(await cluster.committed('__proto__')).toMatchObject({ offset: 3, metadata: '' });
    expect(await cluster.committed('of-plain')).toMatchObject({ offset: 0 });
  });

  it('takes no offsets from the uploads of a recovery point that was not completed', async () => {
    const source = await sourceCluster({}, (cluster) => cluster.commit('readers', 1));
    for (const key of source.uploads('points')) lose(source, key);
    const { summary } = await (await source.successor()).restore({ ...TAKE_OVER, allowDataLoss: true });
    expect(summary).toMatchObject({ groupCount: 0, dataLossCount: 1 });
  });

  it('reports the times of the recovery point, and of the later metadata and schemas', async () => {
    const source = await sourceCluster();
    const pointMs = await source.makePoint();
    await source.appendSchemas(['a', '1']);
    await source.backUp(1);
    const timeOf = (part: string) => Number(source.uploads(part).at(-1)?.split('-')[4]);
    expect(timeOf('metadata')).toBeGreaterThan(pointMs);
    expect((await (await source.successor()).restore({ validateOnly: true })).summary).toMatchObject({
      recoveryPointTime: timestampFromMs(pointMs),
      backupTime: timestampFromMs(timeOf('metadata')),
      schemasTime: timestampFromMs(timeOf('schemas')),
    });
  });

  it('makes the other brokers notice a take-over without waiting for their next check', async () => {
    const cluster = await (await sourceCluster()).successor({ 'remote.log.manager.task.interval.ms': '30000' });
    await cluster.start(2);
    // The delay between the checks of the owner grows to the interval.
    await cluster.time.advance(40_000);
    expect(cluster.manager(2).storeStatus().state).toBe('awaiting-restore');
    expect((await cluster.restore(TAKE_OVER)).error).toBeUndefined();
    expect(cluster.manager(2).storeStatus().state).toBe('available');
  });

  it('adds users, ACLs, quotas and configs, but keeps those of the new cluster and leaves out throttles', async () => {
    const source = await sourceCluster(WITH_KEY, async (cluster) => {
      cluster.setTopicConfig({ 'leader.replication.throttled.replicas': '*', 'max.message.bytes': '5000' });
      cluster.log.append([
        userRecord('admin', 'old', 'SCRAM-SHA-256'),
        userRecord('alice', 'old', 'SCRAM-SHA-256'),
        userRecord('alice', 'old', 'SCRAM-SHA-512'),
        { type: 'AccessControlEntryRecord', ...ACL },
        { type: 'ClientQuotaRecord', entity: { user: 'alice' }, key: 'producer_byte_rate', value: 1000 },
        config('BROKER', '', 'max.connections', '500'),
        config('BROKER', '', 'message.max.bytes', '7000'),
        config('BROKER', '1', 'max.connections', '50'),
        config('GROUP', 'billing', 'share.auto.offset.reset', 'earliest'),
      ]);
    });
    const cluster = await source.successor(WITH_KEY);
    cluster.log.append([userRecord('admin', 'new', 'SCRAM-SHA-512'), config('BROKER', '', 'max.connections', '900')]);
    expect((await cluster.restore(TAKE_OVER)).warnings).toContain('in this cluster: admin.');
    const { image } = cluster.log;
    expect([...image.scramCredentials()].map(({ user, storedKey }) => `${user} ${storedKey}`).sort()).toEqual([
      'admin new SCRAM-SHA-512',
      'alice old SCRAM-SHA-256',
      'alice old SCRAM-SHA-512',
    ]);
    expect([...image.acls.values()]).toEqual([ACL]);
    expect(image.clientQuota({ user: 'alice' }, 'producer_byte_rate')).toBe(1000);
    expect(
      Object.fromEntries(
        [...image.configuredResources()].map((each) => [each.name, Object.fromEntries(image.config(each))]),
      ),
    ).toEqual({
      '': { 'max.connections': '900', 'message.max.bytes': '7000' },
      billing: { 'share.auto.offset.reset': 'earliest' },
      [TOPIC.name]: { 'remote.storage.enable': 'true', 'max.message.bytes': '5000' },
    });
  });

  it('changes nothing in a dry run, and warns of retention and of too few brokers', async () => {
    const source = await new BackupFixture().startWithTopic([1, 2], { 'retention.ms': '10000' });
    await source.writeSegments('a');
    await source.backUp(1);
    const cluster = await source.successor();
    await cluster.time.advance(2 * BACKUP_INTERVAL_MS);
    const before = cluster.log.image;
    const { topics, warnings } = await cluster.restore({ validateOnly: true, ...TAKE_OVER });
    expect(topics[0]?.partitions[0]?.expiredBytes).toBe(BigInt(source.remoteLog!.sizeBytes));
    expect(warnings).toMatch(/events \(1 instead of 2\)[^]*older than their retention.ms/);
    expect((await cluster.restore()).error?.message).toContain('needs --take-over');
    expect(cluster.log.image).toBe(before);
    expect(objectsBelow(cluster, STORE_URL)).toEqual(objectsBelow(source, STORE_URL));
    await cluster.restore({ ...TAKE_OVER, unlimitedRetention: true });
    await cluster.resumeRetention();
    await cluster.time.advance(3_000);
    expect(await cluster.readable(1)).toEqual(['a']);
  });

  it("can be repeated after a failure, and meanwhile does not replace the source's backup", async () => {
    const source = await sourceCluster({}, async (cluster) => {
      await cluster.commit('billing', 1);
      await cluster.appendSchemas(['a', '1'], ['a', null]);
    });
    const cluster = await source.successor();
    // The first listing belongs to the dry run.
    cluster.objectService.inject({ operation: 'list', keyIncludes: TOPIC.id, times: 1 });
    cluster.objectService.inject({ operation: 'list', keyIncludes: TOPIC.id, fault: 'denied' });
    expect((await cluster.restore(TAKE_OVER)).error?.code).toBe('KAFKA_STORAGE_ERROR');
    cluster.objectService.clearFaults();
    await cluster.time.advance(BACKUP_INTERVAL_MS);
    expect(cluster.log.image.restore?.isComplete).toBe(false);
    expect(cluster.uploads('')).toEqual(source.uploads(''));
    expect((await cluster.restore(TAKE_OVER)).error).toBeUndefined();
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c']);
    expect(await cluster.schemas()).toEqual(['a=1', 'a=null']);
    expect(await cluster.committed('billing')).toMatchObject({ offset: 1 });
  });

  it.each([
    { first: 'older', resumed: 'newer' },
    { first: 'older', resumed: 'none' },
    { first: 'newer', resumed: 'older' },
    { first: 'none', resumed: 'newer' },
  ] as const)('is resumed only with the time with which it has begun: %j', async ({ first, resumed }) => {
    const source = await sourceCluster();
    const times = { none: 0, older: await source.makePoint(), newer: await source.makePoint() };
    const cluster = await source.successor(AS_COPY);
    cluster.objectService.inject({ operation: 'copy', fault: 'denied' });
    expect((await cluster.restore({ asOfMs: times[first] })).error?.code).toBe('KAFKA_STORAGE_ERROR');
    cluster.objectService.clearFaults();
    expect((await cluster.restore({ asOfMs: times[resumed] })).error?.message).toContain(
      first === 'none' ? 'begun without --as-of' : `begun with --as-of ${new Date(times[first]).toISOString()}`,
    );
    expect((await cluster.restore({ asOfMs: times[first] })).error).toBeUndefined();
  });

  it("gives a cluster that can be restored in turn, in spite of the source's late writes", async () => {
    const source = await sourceCluster({}, (cluster) => cluster.commit('billing', 1));
    const second = await source.successor({ 'offsets.topic.num.partitions': '1' });
    await second.restore(TAKE_OVER);
    await second.resumeRetention();
    await second.writeSegments('x');
    await second.commit('billing', 4);
    await second.makePoint();
    await second.backUp(1);
    expect(second.uploads('offsets/1')).toEqual([]);
    await source.writeSegments('late', 'later');
    await source.commit('billing', 2);
    await source.makePoint();
    addLateWrites(source, second);
    const third = await second.successor();
    expect(await third.restore(TAKE_OVER)).toMatchObject({ error: undefined, losses: [] });
    expect(await third.readable(1)).toEqual(['a', 'b', 'c', 'x']);
    expect(await third.committed('billing')).toMatchObject({ offset: 4 });
    expect(third.partition.leaderEpoch).toBe(2_000_000);
  });

  it.each([
    { deleteBefore: 1, records: ['a', 'c'], warns: false },
    { deleteBefore: 2, records: ['a'], warns: true },
  ])('continues a point after its remote log was emptied, or warns: %j', async ({ deleteBefore, records, warns }) => {
    const source = await new BackupFixture().startWithTopic([1]);
    await source.writeSegments('a');
    await source.makePoint();
    if (deleteBefore === 2) await source.produced(1, ['b']);
    source.deleteRecords(1, deleteBefore);
    await source.time.advance(3_000);
    await source.writeSegments('c');
    await source.time.advance(1_200);
    const cluster = await source.successor();
    const { warnings } = await cluster.restore(TAKE_OVER);
    expect({ records: await cluster.readable(1), warns: warnings.includes('newest uploads') }).toEqual({
      records,
      warns,
    });
  });

  it('does not bring back a partition that an earlier restore has rolled back, and names it', async () => {
    const source = await sourceCluster();
    const second = await source.successor();
    await second.restore(TAKE_OVER);
    for (const [url, bytes] of objectsBelow(source, `${STORE_URL}/topics/${TOPIC.id}/0`))
      second.objectService.objects.set(url.replace(`${TOPIC.id}/0/`, `${TOPIC.id}/3/`), bytes);
    await second.makePoint();
    const { topics, warnings } = await (await second.successor()).restore({ ...TAKE_OVER, validateOnly: true });
    expect(topics.map(({ partitionCount }) => partitionCount)).toEqual([1]);
    const ofTopic = await second.restore({ topic: TOPIC.name, newTopic: 'copy', validateOnly: true });
    for (const each of [warnings, ofTopic.warnings]) expect(each).toMatch(/rolled back.*: events-3\./);
  });

  it("ignores a former owner's late manifest, although the cluster that took over has uploaded nothing", async () => {
    const source = await sourceCluster();
    const second = await source.successor();
    await second.restore(TAKE_OVER);
    await second.makePoint();
    await source.writeSegments('late');
    await source.time.advance(1_200);
    addLateWrites(source, second);
    expect((await (await second.successor()).restore(TAKE_OVER)).topics[0]?.partitions[0]?.endOffset).toBe(3n);
  });

  it('warns of a pinned upload that a newer one has replaced', async () => {
    const source = await sourceCluster({}, async (cluster) => {
      await cluster.appendSchemas(['a', '1']);
      await cluster.backUp(1);
      await cluster.appendSchemas(['b', '2']);
    });
    const [oldest] = source.uploads('schemas');
    source.objectService.objects.set(`${STORE_URL}/${oldest}.pinned`, Buffer.alloc(0));
    const { warnings } = await (await source.successor()).restore({ ...TAKE_OVER, validateOnly: true });
    expect(warnings).toContain(`from before the loss: ${oldest}.`);
  });

  it('continues the offsets of a partition that retention has emptied', async () => {
    const source = await sourceCluster();
    source.deleteRecords(1, 4);
    await source.makePoint();
    const cluster = await source.successor();
    expect(await cluster.restore(TAKE_OVER)).toMatchObject({ error: undefined, losses: [] });
    expect(await cluster.produced(1, ['e'])).toMatchObject({ error: 'NONE', baseOffset: 4 });
  });

  it('copies a remote log whose manifest has pages', async () => {
    const values = Array.from({ length: 135 }, (_, index) => `${index}`);
    const source = await new BackupFixture().startWithTopic([1]);
    await source.writeSegments(...values);
    await source.time.runUntil(() => source.remoteLog?.endOffset === values.length, 300_000);
    await source.backUp(1);
    expect(source.topicKeys('page')).not.toEqual([]);
    const cluster = await source.successor(AS_COPY);
    await cluster.restore();
    expect(await cluster.readable(1)).toEqual(values);
  });

  it('copies to another prefix, also if the source deletes objects meanwhile, and leaves the source unchanged', async () => {
    const source = await sourceCluster();
    const cluster = await source.successor(AS_COPY);
    expect((await cluster.restore(TAKE_OVER)).error?.message).toContain('--take-over needs');
    source.deleteRecords(1, 1);
    await source.writeSegments('e');
    await source.makePoint();
    await source.time.advance(3 * DELETE_DELAY_MS);
    cluster.objectService.inject({ operation: 'copy', times: 4, latencyMs: 1_000 });
    const restoring = cluster.restore();
    cluster.time.timers.after(500, () => {
      for (const url of objectsBelow(cluster, STORE_URL).keys()) cluster.objectService.objects.delete(url);
      for (const [url, bytes] of source.objectService.objects) cluster.objectService.objects.set(url, bytes);
    });
    expect(await restoring).toMatchObject({ error: undefined, losses: [] });
    await cluster.backUp(1);
    await cluster.time.advance(3 * DELETE_DELAY_MS);
    expect(objectsBelow(cluster, STORE_URL)).toEqual(objectsBelow(source, STORE_URL));
    for (const url of objectsBelow(cluster, STORE_URL).keys()) cluster.objectService.objects.delete(url);
    expect(cluster.remoteLog).toMatchObject({ startOffset: 1, endOffset: 5 });
    expect((await cluster.fetched(1, 1, { maxWaitMs: 1_000 })).records.length).toBeGreaterThan(0);
  });

  it('reports the objects of topics that are not in the backup or were deleted, and leaves them', async () => {
    const source = await sourceCluster();
    const keys = source.topicKeys();
    source.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await source.time.advance(10);
    await source.time.resolve(source.backup().backUp());
    const unknown = keys[0]!.replace(TOPIC.id, testUuid(71));
    source.objectService.objects.set(`${STORE_URL}/${unknown}`, Buffer.from('x'));
    const cluster = await source.successor();
    const { topics, warnings } = await cluster.restore(TAKE_OVER);
    expect(topics).toEqual([]);
    expect(warnings).toMatch(new RegExp(`had been deleted.*events[^]*not in the backup.*${testUuid(71)}`));
    await cluster.time.advance(3 * DELETE_DELAY_MS);
    expect(cluster.topicKeys()).toEqual(source.topicKeys());
  });
});

describe('a restore from a store that has lost objects', () => {
  it('falls back to an older manifest only if data loss is allowed', async () => {
    const source = await sourceCluster();
    const cluster = await source.successor();
    lose(cluster, cluster.topicKeys('log').at(-1));
    const before = cluster.log.image;
    const { error, losses } = await cluster.restore(TAKE_OVER);
    expect(error?.message).toContain('--allow-data-loss');
    expect(losses).toEqual([expect.stringMatching(/events-0 is restored with the offsets 0 to 1.*offsets 2 and 2/)]);
    expect(cluster.log.image).toBe(before);
    await cluster.restore({ ...TAKE_OVER, allowDataLoss: true });
    expect(await cluster.readable(1)).toEqual(['a', 'b']);
  });

  it.each(['index', 'log'])(
    'keeps the older segments if the last %s object and the older manifests are lost',
    async (kind) => {
      const cluster = await (await sourceCluster()).successor();
      for (const key of [cluster.topicKeys(kind).at(-1), ...cluster.topicKeys('manifest').slice(0, -1)])
        lose(cluster, key);
      const { losses } = await cluster.restore({ ...TAKE_OVER, allowDataLoss: true });
      expect(losses).toEqual([expect.stringMatching(/with the offsets 0 to 2.*offsets 2 and 2/)]);
      await cluster.time.advance(5 * DELETE_DELAY_MS);
      expect(await cluster.produced(1, ['e'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
      const errorAt = async (at: number) => (await cluster.fetched(1, at, { maxWaitMs: 1_000 })).error;
      expect([await errorAt(0), await errorAt(1), await errorAt(2)]).toEqual(['NONE', 'NONE', 'KAFKA_STORAGE_ERROR']);
    },
  );

  it('reports a partition that has lost all objects', async () => {
    const cluster = await (await sourceCluster()).successor();
    for (const key of cluster.topicKeys()) lose(cluster, key);
    expect((await cluster.restore(TAKE_OVER)).losses).toEqual([expect.stringContaining('has no objects now')]);
    expect(cluster.log.image.restore).toBeUndefined();
  });

  it('does not claim a source without an owner object before the take-over', async () => {
    const source = await sourceCluster();
    lose(source, 'owner.json');
    const unrelated = await source.successor({ 'remote.log.restore.url': COPY_URL });
    expect(unrelated.manager(1).storeStatus().state).toBe('owner-missing');
    const cluster = await source.successor();
    expect(cluster.manager(1).storeStatus().state).toBe('awaiting-restore');
    expect(objectsBelow(cluster, STORE_URL)).toEqual(objectsBelow(source, STORE_URL));
    await cluster.restore(TAKE_OVER);
    expect(await cluster.readable(1)).toEqual(['a', 'b', 'c']);
  });

  it('does not take a partition without manifests and indexes for an empty one', async () => {
    const cluster = await (await sourceCluster()).successor();
    for (const key of [...cluster.topicKeys('manifest'), ...cluster.topicKeys('index')]) lose(cluster, key);
    expect((await cluster.restore(TAKE_OVER)).losses).toEqual([expect.stringContaining('No intact manifest')]);
    expect(cluster.log.image.restore).toBeUndefined();
  });

  it('falls back to an older backup of the metadata only if data loss is allowed', async () => {
    const source = await sourceCluster();
    await source.backUp(1);
    const cluster = await source.successor();
    cluster.objectService.corrupt(`${STORE_URL}/${cluster.uploads('metadata').at(-1)}`);
    expect((await cluster.restore(TAKE_OVER)).error?.code).toBe('CORRUPT_MESSAGE');
    expect((await cluster.restore({ ...TAKE_OVER, allowDataLoss: true })).topics).toHaveLength(1);
  });
});

describe('a restore is rejected', () => {
  let plain: BackupFixture;
  let encrypted: BackupFixture;
  beforeAll(async () => {
    plain = await sourceCluster({}, async (cluster) => {
      const onCluster = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', operation: 'ALL' } as const;
      cluster.log.append([{ type: 'AccessControlEntryRecord', ...ACL, ...onCluster }]);
      await cluster.appendSchemas(['a', '1']);
    });
    encrypted = await sourceCluster(WITH_KEY);
  });

  async function rejection(cluster: BackupFixture): Promise<string> {
    const { error, warnings } = await cluster.restore(TAKE_OVER);
    expect(cluster.log.image.restore).toBeUndefined();
    return `${error?.message} ${warnings}`;
  }

  it('without the key, with another key, and with a key for a backup that is not encrypted', async () => {
    const otherKey = { 'remote.log.backup.encryption.key': 'guess' };
    expect(await rejection(await encrypted.successor())).toContain("Set the source's remote.log.backup.encryption.key");
    expect(await rejection(await encrypted.successor(otherKey))).toContain('written with another');
    expect(await rejection(await plain.successor(WITH_KEY))).toContain('it is not encrypted');
  });

  it('if an old encrypted backup is presented under a newer name', async () => {
    const cluster = await encrypted.successor(WITH_KEY);
    const url = `${STORE_URL}/${cluster.uploads('metadata')[0]}`;
    cluster.objectService.objects.set(
      url.replace('/000000000-', '/000000001-'),
      cluster.objectService.objects.get(url)!,
    );
    expect(await rejection(cluster)).toContain('it was altered');
  });

  it('if the cluster has a topic with the same name, schemas, producers, or a lower feature level', async () => {
    const conflicts: readonly (readonly [string, (cluster: BackupFixture) => unknown])[] = [
      ['names from the backup: events', (cluster) => cluster.createPlainTopic(TOPIC.name, 72)],
      ['schemas of its own', (cluster) => cluster.appendSchemas(['other', '1'])],
      [
        'producers have connected',
        (cluster) => cluster.time.resolve(cluster.broker(1).server.context.producerIds.next()),
      ],
    ];
    for (const [message, prepare] of conflicts) {
      const cluster = await plain.successor();
      await prepare(cluster);
      await cluster.time.advance(10);
      expect(await rejection(cluster)).toContain(message);
    }
  });

  it('if its ACLs would lock the administrator out', async () => {
    const authorizer = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    };
    expect(await rejection(await plain.successor(authorizer))).toContain('would deny User:admin');
  });
});

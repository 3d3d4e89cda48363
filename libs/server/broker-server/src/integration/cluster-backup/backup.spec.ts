import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { BACKUP_INTERVAL_MS, BackupFixture, userRecord, WITH_KEY } from '../../testing/backup-fixture';
import { STORE_URL } from '../../testing/tiered-fixture';

const contentOf = ({ objectService }: BackupFixture): string =>
  [...objectService.objects]
    .flatMap(([url, bytes]) => (url.includes('/backup/') ? [bytes.toString('latin1')] : []))
    .join();

describe('the backup of a cluster', () => {
  it('uploads offsets at the interval if they have changed, and definitions and schemas within seconds', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.commit('billing', 1);
    await cluster.appendSchemas(['a', '1']);
    await cluster.makePoint();
    const counts = () => ['metadata', 'offsets', 'schemas'].map((part) => cluster.uploads(part).length);
    const newestMetadata = () => cluster.uploads('metadata').at(-1);
    const first = newestMetadata();
    await cluster.commit('billing', 2);
    await cluster.time.advance(6_000);
    expect([counts(), newestMetadata()]).toEqual([[1, 2, 1], first]);

    cluster.setTopicConfig({ 'retention.ms': '99999999' });
    await cluster.appendSchemas(['b', '2']);
    await cluster.time.advance(6_000);
    expect(counts()).toEqual([2, 2, 2]);

    await cluster.time.advance(4 * BACKUP_INTERVAL_MS);
    expect(counts()).toEqual([3, 3, 2]);
    expect(cluster.uploads('metadata')).not.toContain(first);
    expect(cluster.backup().status.lastSuccessMs).toBeGreaterThan(cluster.time.clock.wallMs() - 2 * BACKUP_INTERVAL_MS);
  });

  it('has no secrets without a key, and nothing readable with one', async () => {
    const contents: string[] = [];
    for (const config of [{}, WITH_KEY]) {
      const cluster = await new BackupFixture(config).startWithTopic([1]);
      cluster.log.append([
        userRecord('alice', 'verifier', 'SCRAM-SHA-256'),
        { type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name: 'plugin.token', value: 'hunter2' },
      ]);
      await cluster.commit('billing', 1);
      await cluster.backUp(1);
      contents.push(contentOf(cluster));
    }
    const found = (content: string) =>
      [TOPIC.name, 'billing', 'verifier', 'hunter2'].filter((text) => content.includes(text));
    expect(contents.map(found)).toEqual([[TOPIC.name, 'billing'], []]);
  });

  it('is not replaced by a broker with old metadata that uploads later', async () => {
    const cluster = await new BackupFixture().startWithTopic([1, 2]);
    cluster.log.hold(1, true);
    cluster.controller.isDown = true;
    cluster.controller.fence(1);
    cluster.setTopicConfig({ 'retention.ms': '99999999' });
    await cluster.backUp(2);
    const position = (): string | undefined => cluster.uploads('metadata').at(-1)?.slice(0, -14);
    const newest = position();
    await expect(cluster.backUp(1)).rejects.toThrow('has newer metadata than this broker');
    expect(position()).toBe(newest);
  });

  it.each(['metadata', 'schemas'])('is not failing while a former writer of %s catches up', async (part) => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.appendSchemas(['a', '1']);
    await cluster.backUp(1);
    const later = cluster
      .uploads(part)[0]!
      .replace(/\d{15}-\d{15}(-\d{14}(-.*)?)$/, '000000000009999-000000000000099$1');
    cluster.objectService.objects.set(`${STORE_URL}/${later}`, Buffer.alloc(1));
    cluster.kill(1);
    await cluster.start(1);
    await cluster.time.advance(30_000);
    expect(cluster.backup(1).status.error).toBe('');

    // A broker that stays behind belongs to a cluster that was reset.
    await cluster.time.advance(60_000);
    expect(cluster.backup(1).status.error).toContain(later);
  });

  it.each(['schemas', 'offsets'])('is not replaced by %s whose partition has lost records', async (part) => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.commit('billing', 1);
    await cluster.appendSchemas(['a', '1']);
    await cluster.backUp(1);
    // Uploads of longer logs, which is what a broker finds after it has lost its disk.
    const { objects } = cluster.objectService;
    const longer = cluster.uploads(part).map((key) => key.replace(/\d{15}(-\d{14}(-.*)?)$/, '000000000000099$1'));
    for (const key of longer) objects.set(`${STORE_URL}/${key}`, Buffer.alloc(1));
    const before = cluster.uploads(part);
    cluster.kill(1);
    await cluster.start(1);
    await expect(cluster.backUp(1)).rejects.toThrow('has lost records');
    const unpinned = () => cluster.uploads(part).filter((key) => !key.endsWith('.pinned'));
    expect(unpinned()).toEqual(before);
    for (const key of longer) objects.delete(`${STORE_URL}/${key}`);
    await cluster.backUp(1);
    expect(unpinned().at(-1)! > before.at(-1)!).toBe(true);
  });

  it('retains and reports the last upload before a loss of records until its pin is deleted', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.appendSchemas(['a', '1'], ['b', '2']);
    await cluster.backUp(1);
    const beforeLoss = cluster.uploads('schemas').at(-1);
    cluster.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(60) }]);
    await cluster.createPlainTopic('_schemas', 61);
    await expect(cluster.backUp(1)).rejects.toThrow('has lost records');
    for (const key of 'cdefg') {
      await cluster.appendSchemas([key, '1'], [key, '2']);
      await cluster.backUp(1);
    }
    await cluster.backUp(1);
    expect(cluster.uploads('schemas').slice(0, -3)).toEqual([beforeLoss, `${beforeLoss}.pinned`]);
    expect(cluster.backup(1).status.pins).toEqual([`${beforeLoss}.pinned`]);
    cluster.kill(1);
    await cluster.start(1);
    await cluster.backUp(1);
    expect(cluster.backup(1).status.pins).toEqual([`${beforeLoss}.pinned`]);

    cluster.objectService.objects.delete(`${STORE_URL}/${beforeLoss}.pinned`);
    await cluster.time.advance(5_000);
    expect(cluster.backup(1).status.pins).toEqual([]);
    await cluster.appendSchemas(['h', '1']);
    await cluster.backUp(1);
    expect(cluster.uploads('schemas')).toHaveLength(3);
  });

  it('does not pin the longer upload of a later leader', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.appendSchemas(['a', '1']);
    await cluster.backUp(1);
    const later = cluster
      .uploads('schemas')[0]!
      .replace(/\d{15}-\d{15}(-\d{14}(-.*)?)$/, '000000000009999-000000000000099$1');
    cluster.objectService.objects.set(`${STORE_URL}/${later}`, Buffer.alloc(1));
    cluster.kill(1);
    await cluster.start(1);
    await expect(cluster.backUp(1)).rejects.toThrow(later);
    expect(cluster.backup(1).status.pins).toEqual([]);
  });

  it.each([
    ['large', [['b', 'x'.repeat(10_000)] as const]],
    ['many', Array.from({ length: 100 }, () => ['b', null] as const)],
  ])('stops reading schemas whose records are too %s for the memory, and uploads the rest', async (_what, records) => {
    const cluster = await new BackupFixture({}, { backupSchemasBytesMax: 10_000 }).startWithTopic([1]);
    await cluster.commit('billing', 1);
    await cluster.appendSchemas(['a', '1']);
    await cluster.backUp(1);
    const before = { schemas: cluster.uploads('schemas'), offsets: cluster.uploads('offsets') };
    await cluster.appendSchemas(...records);
    await cluster.commit('billing', 2);
    await expect(cluster.backUp(1)).rejects.toThrow("The records of topic '_schemas' need more than 10000 bytes");
    expect(cluster.uploads('schemas')).toEqual(before.schemas);
    expect(cluster.uploads('offsets')).not.toEqual(before.offsets);
  });

  it('reports a store that fails, and catches up when it is back', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    cluster.objectService.inject({ operation: 'put', keyIncludes: 'backup/', fault: 'denied' });
    await cluster.time.advance(6_000);
    expect(cluster.backup().status).toMatchObject({
      error: expect.stringContaining('backup/metadata'),
      lastSuccessMs: -1,
    });
    cluster.objectService.clearFaults();
    await cluster.time.advance(6_000);
    expect([cluster.backup().status.error, cluster.uploads('metadata').length]).toEqual(['', 1]);
  });

  it('stops when another cluster has taken the objects over', async () => {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.backUp(1);
    const successor = await cluster.successor();
    await successor.restore({ takeOver: true });
    const owner = `${STORE_URL}/owner.json`;
    cluster.objectService.objects.set(owner, successor.objectService.objects.get(owner)!);
    const before = cluster.uploads('');
    await expect(cluster.backUp(1)).rejects.toThrow('belongs to another cluster');
    expect(cluster.uploads('')).toEqual(before);
  });
});

it('backs a new topic up within seconds, although the previous round has waited for the check of the store', async () => {
  const config = { 'remote.log.manager.task.interval.ms': '30000', 'remote.log.backup.interval.ms': '300000' };
  const cluster = await new BackupFixture(config).startWithTopic([1]);
  await cluster.backUp(1);
  cluster.kill(1);
  await cluster.start(1);
  await cluster.time.advance(100_000);
  const before = cluster.uploads('metadata').at(-1);
  await cluster.createPlainTopic('late', 77);
  await cluster.time.advance(10_000);
  expect(cluster.uploads('metadata').at(-1)).not.toBe(before);
});

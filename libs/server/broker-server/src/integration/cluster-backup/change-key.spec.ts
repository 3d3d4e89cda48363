import { testUuid } from '@milena/replica-manager/testing';
import { BackupFixture, WITH_KEY } from '../../testing/backup-fixture';
import { STORE_URL } from '../../testing/tiered-fixture';

const NEW_KEY = { 'remote.log.backup.encryption.key': 'new' };
const BOTH_KEYS = { ...NEW_KEY, 'remote.log.backup.encryption.old.key': 'secret' };

/** A cluster that runs with `BOTH_KEYS`. Only its points with the old key have the compacted topic `deleted`. */
async function afterChangeOfKey() {
  const cluster = await new BackupFixture(WITH_KEY).startWithTopic([1]);
  for (const [index, name] of ['deleted', 'table'].entries()) {
    await cluster.createPlainTopic(name, 70 + index, { 'cleanup.policy': 'compact' });
    await cluster.append(name, [['k', 'a']]);
  }
  await cluster.appendSchemas(['a', '1']);
  const asOfMs = await cluster.makePoint();
  cluster.log.append([{ type: 'RemoveTopicRecord', topicId: testUuid(70) }]);
  cluster.kill(1);
  cluster.server = new BackupFixture(BOTH_KEYS).server;
  await cluster.start(1);
  await cluster.time.advance(5_000);
  return Object.assign(cluster, { asOfMs });
}

describe("after a change of the backup's key", () => {
  it('a topic of an earlier point can be restored and purged', async () => {
    const cluster = await afterChangeOfKey();
    await cluster.makePoint();
    expect(await cluster.restore({ topic: 'deleted' })).toMatchObject({ error: undefined, losses: [] });
    expect(await cluster.records('deleted')).toEqual(['0 k=a']);
    await cluster.time.resolve(cluster.backup().purgeDeletedTopic('deleted'));
    expect(cluster.objectService.keys(STORE_URL)).not.toContainEqual(expect.stringContaining(`${testUuid(70)}/`));
  });

  it('a restore of an earlier point has the schemas, although no upload of them has the old key', async () => {
    const source = await afterChangeOfKey();
    for (const key of 'bcde') {
      await source.appendSchemas([key, '1']);
      await source.makePoint();
    }
    const cluster = await source.successor(BOTH_KEYS);
    const report = await cluster.restore({ takeOver: true, asOfMs: source.asOfMs });
    expect(report).toMatchObject({ error: undefined, losses: [] });
    expect(await cluster.schemas()).toHaveLength(5);
    expect(await cluster.records('deleted')).toEqual(['0 k=a']);
  });

  it('a verification passes only when a restore no longer needs the old key', async () => {
    const source = await afterChangeOfKey();
    expect((await source.restore({ verify: true })).error?.code).toBe('CORRUPT_MESSAGE');
    await source.makePoint();
    expect((await source.restore({ verify: true })).error).toBeUndefined();
    const cluster = await source.successor(NEW_KEY);
    expect(await cluster.restore({ takeOver: true })).toMatchObject({ error: undefined, losses: [] });
    expect([await cluster.records('table'), await cluster.schemas()]).toEqual([['0 k=a'], ['a=1']]);
  });
});

import { timestampMs } from '@milena/model';
import { replicaOn } from '@milena/replica-manager/testing';
import { BACKUP_INTERVAL_MS, BackupFixture } from '../../testing/backup-fixture';
import { STORE_URL, TieredFixture } from '../../testing/tiered-fixture';

describe('an upload', () => {
  it.each([
    ['get', '.log'],
    ['put', '.index'],
    ['get', '.index'],
    ['put', '.manifest'],
  ] as const)('sends its segment once although the store throttles the %s of a %s', async (operation, keyIncludes) => {
    const cluster = await new TieredFixture({ config: { 'remote.log.delete.delay.ms': '60000' } }).startWithTopic([1]);
    cluster.objectService.inject({ operation, keyIncludes, fault: 'throttled', times: 3 });
    await cluster.writeSegments('a');
    await cluster.time.runUntil(() => cluster.remoteLog?.endOffset === 1);
    expect(cluster.topicKeys('log')).toHaveLength(1);
  });
});

describe('a store that rejects conditional writes', () => {
  it('can be claimed', async () => {
    const cluster = new TieredFixture();
    cluster.objectService.inject({ operation: 'put', keyIncludes: 'owner.json', fault: 'rejected', times: 1 });
    await cluster.start(1);
    expect(cluster.manager(1).storeStatus().state).toBe('available');
  });
});

describe('a record with a timestamp in the future', () => {
  it('does not keep uploaded segments on the disk', async () => {
    const config = { 'local.retention.ms': '1000', 'message.timestamp.after.max.ms': '999999999999' };
    const cluster = await new TieredFixture().startWithTopic([1], config);
    await cluster.produced(1, ['a'], { timestamp: timestampMs(cluster.time.clock.wallMs() + 86_400_000) });
    await cluster.writeSegments('b', 'c');
    await cluster.time.advance(10_000);
    expect(replicaOn(cluster, 1).log.localLogStartOffset).toBe(3);
  });
});

describe('the backup', () => {
  async function backedUp(): Promise<BackupFixture> {
    const cluster = await new BackupFixture().startWithTopic([1]);
    await cluster.commit('billing', 1);
    for (let round = 0; round < 3; round += 1) await cluster.makePoint();
    return cluster;
  }

  it('continues at its interval while deletions are denied', async () => {
    const cluster = await backedUp();
    cluster.objectService.inject({ operation: 'delete', fault: 'denied' });
    const offsets = cluster.uploads('offsets');
    await cluster.commit('billing', 2);
    await cluster.time.advance(3 * BACKUP_INTERVAL_MS);
    expect(cluster.uploads('offsets')).toHaveLength(offsets.length + 1);
    expect(cluster.uploads('metadata').length).toBeLessThanOrEqual(3 + 3);
  });

  it('uploads the offsets while the metadata is denied', async () => {
    const cluster = await backedUp();
    cluster.objectService.inject({ operation: 'put', keyIncludes: 'backup/metadata', fault: 'denied' });
    const offsets = cluster.uploads('offsets');
    await cluster.commit('billing', 2);
    await cluster.time.advance(2 * BACKUP_INTERVAL_MS);
    expect(cluster.uploads('offsets')).toHaveLength(offsets.length + 1);
  });

  it('reports uploads that the store corrupts, and can still be restored', async () => {
    const cluster = await backedUp();
    const { objects } = cluster.objectService;
    const store = objects.set.bind(objects);
    objects.set = (url, bytes) => store(url, url.includes('backup/metadata') ? Buffer.alloc(bytes.length) : bytes);
    await cluster.time.advance(5 * BACKUP_INTERVAL_MS);
    expect(cluster.backup().status.error).toContain('corrupt');
    expect(await (await cluster.successor()).restore({ takeOver: true })).toMatchObject({ error: undefined });
  });

  it('pins its last upload if a partition loses records and regains its length between two checks', async () => {
    const cluster = await backedUp();
    await cluster.appendSchemas(['a', '1']);
    await cluster.backUp(1);
    const [beforeLoss] = cluster.uploads('schemas');
    cluster.log.append([{ type: 'RemoveTopicRecord', topicId: cluster.log.image.topicByName('_schemas')!.id }]);
    await cluster.createPlainTopic('_schemas', 61);
    await cluster.appendSchemas(['b', '1'], ['c', '1']);
    await cluster.backUp(1);
    expect(cluster.objectService.keys(STORE_URL)).toContain(`${beforeLoss}.pinned`);
  });
});

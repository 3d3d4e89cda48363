import { bodyOf, readChildren, readData } from '@milena/zookeeper/testing';
import type { ShimTestClient } from './testing/shim-test-client';
import { ShimFixture } from './testing/shim-fixture';

const NO_NODE = -101;
const NO_AUTH = -102;
const NO_CHILDREN_FOR_EPHEMERALS = -108;
const NODE_EXISTS = -110;
const NOT_EMPTY = -111;
const EPHEMERAL = 1;
const READ = 1;

const ls = (client: ShimTestClient, path: string) =>
  readChildren(client.request('getChildren', bodyOf.watchable(path)).body);
const create = async (client: ShimTestClient, path: string, flags = 0) =>
  (await client.write('create', bodyOf.create(path, flags))).error;
const remove = async (client: ShimTestClient, path: string) =>
  (await client.write('delete', bodyOf.version(path, -1))).error;

async function shimOf({ cluster }: ShimFixture, kafkaChroot: string): Promise<ShimFixture> {
  return new ShimFixture(cluster, { kafkaChroot }).start();
}

describe("the parents of Kafka's znodes", () => {
  it.each(['/admin', '/brokers', '/cluster', '/config'])('%s holds znodes of applications too', async (parent) => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const ofKafka = ls(client, parent);
    expect(await create(client, parent)).toBe(NODE_EXISTS);
    expect(await create(client, `${parent}/my-app`)).toBe(0);
    expect(await create(client, `${parent}/my-app/setting`)).toBe(0);
    expect(ls(client, parent)).toEqual([...ofKafka, 'my-app'].sort());
    expect(ls(client, '/').filter((name) => `/${name}` === parent)).toHaveLength(1);
    expect([await remove(client, `${parent}/my-app/setting`), await remove(client, `${parent}/my-app`)]).toEqual([
      0, 0,
    ]);
    expect([await remove(client, parent), ls(client, parent)]).toEqual([NOT_EMPTY, ofKafka]);
  });

  it.each([
    '/admin/delete_topics/t',
    '/admin/reassign_partitions',
    '/admin/preferred_replica_election',
    '/brokers/ids/9',
    '/cluster/id',
    '/config/topics/t',
    '/config/client-metrics',
    '/controller',
  ])('%s stays reserved, and the rejected write stores nothing', async (path) => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    const { zxid } = fixture.cluster;
    expect([await create(client, path), fixture.cluster.zxid]).toEqual([NO_AUTH, zxid]);
  });

  it('do not appear to be created by their first child', async () => {
    const fixture = await ShimFixture.started();
    const watcher = await fixture.connected();
    const writer = await fixture.connected();
    const { stat } = readData(watcher.request('getData', bodyOf.watchable('/config', true)).body);
    watcher.watch('getChildren', '/config');
    watcher.watch('getChildren', '/');
    await create(writer, '/config/my-app');
    expect(watcher.takeReceived()).toEqual(['NodeChildrenChanged /config']);
    expect(readData(watcher.request('getData', bodyOf.watchable('/config')).body).stat).toEqual({
      ...stat,
      cversion: stat.cversion + 1,
      numChildren: stat.numChildren + 1,
      pzxid: fixture.cluster.zxid,
    });
  });

  it('are not writable when the root is not', async () => {
    const fixture = await ShimFixture.started();
    const client = await fixture.connected();
    await client.write('setAcl', bodyOf.acl('/', READ, 'world', 'anyone'));
    expect(await create(client, '/config/my-app')).toBe(NO_AUTH);
  });
});

describe('zookeeper.kafka.chroot', () => {
  it("moves Kafka's znodes, their events and their protection", async () => {
    const fixture = await ShimFixture.started({ kafkaChroot: '/infra/kafka' });
    const client = await fixture.connected();
    expect([ls(client, '/'), ls(client, '/infra')]).toEqual([['consumers', 'infra', 'zookeeper'], ['kafka']]);
    expect(ls(client, '/infra/kafka')).not.toContain('zookeeper');
    expect(ls(client, '/infra/kafka/brokers/ids')).toEqual(['1', '2']);
    expect(await create(client, '/infra/kafka/brokers/ids/9')).toBe(NO_AUTH);
    expect([await create(client, '/controller'), await create(client, '/infra/kafka/config/app')]).toEqual([0, 0]);
    expect(fixture.server.runFourLetterWord('dump')).toContain('\t/infra/kafka/brokers/ids/1\n');
    client.watch('getData', '/controller');
    client.watch('getData', '/infra/kafka/controller');
    fixture.cluster.leader(102);
    expect(client.takeReceived()).toEqual(['NodeDeleted /infra/kafka/controller']);
  });

  it('leaves the entire tree to clients if set to none', async () => {
    const fixture = await ShimFixture.started({ kafkaChroot: 'none' });
    const client = await fixture.connected();
    expect(ls(client, '/')).toEqual(['consumers', 'zookeeper']);
    expect(ls(client, '/zookeeper')).toEqual(['config', 'quota']);
    expect(await create(client, '/brokers/ids')).toBe(NO_NODE);
    expect([await create(client, '/brokers'), await create(client, '/brokers/ids')]).toEqual([0, 0]);
    client.watch('getChildren', '/brokers/ids');
    fixture.cluster.register(3);
    expect(client.takeReceived()).toEqual([]);
    expect(fixture.server.runFourLetterWord('mntr')).toContain(
      '\nzk_znode_count\t7\nzk_watch_count\t1\nzk_ephemerals_count\t0\n',
    );
  });

  it("never hides a client's znode, whatever other shims are configured with", async () => {
    const mounted = await ShimFixture.started();
    const reader = await mounted.connected();
    const owner = await (await shimOf(mounted, 'none')).connected();
    await create(owner, '/feature');
    expect(reader.isClosed).toBe(true);
    for (const shim of [mounted, await shimOf(mounted, '/')]) {
      const client = await shim.connected();
      expect(ls(client, '/')).toEqual(['consumers', 'feature', 'zookeeper']);
      expect((await client.write('setData', bodyOf.data('/feature', Buffer.from('y')))).error).toBe(0);
      expect(JSON.stringify(shim.logger.lines)).toContain('"path":"/feature"');
    }
    await remove(owner, '/feature');
    expect(ls(await mounted.connected(), '/brokers/ids')).toEqual(['1', '2']);
  });

  it('stores no parent below an ephemeral znode', async () => {
    const fixture = await ShimFixture.started({ kafkaChroot: '/kafka' });
    await create(await (await shimOf(fixture, 'none')).connected(), '/kafka', EPHEMERAL);
    expect(await create(await fixture.connected(), '/kafka/config/app')).toBe(NO_CHILDREN_FOR_EPHEMERALS);
  });
});

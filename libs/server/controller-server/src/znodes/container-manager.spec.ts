import {
  clientPaths,
  create,
  createContainer,
  createTtl,
  ledBy101,
  remove,
  setData,
  TestClient,
} from '../testing/test-client';

describe('container and TTL znodes', () => {
  it('are deleted when a container is empty, followed by parent containers that become empty', async () => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster, 600_000);
    await client.write(
      101,
      createContainer('/locks'),
      createContainer('/locks/one'),
      create('/locks/one/x'),
      createContainer('/new'),
    );
    await cluster.time.advance(60_100);
    expect(clientPaths(cluster)).toEqual(['/locks', '/locks/one', '/locks/one/x', '/new']);
    await client.write(101, remove('/locks/one/x'));
    await cluster.time.advance(80_000);
    expect(clientPaths(cluster)).toEqual(['/new']);
  });

  it('are deleted when their TTL expires, but not while they are written or have children', async () => {
    const cluster = await ledBy101({ 'zookeeper.znode.container.check.interval.ms': '1000' });
    const client = await TestClient.of(cluster, 600_000);
    await client.write(101, createTtl('/idle', 5_000), createTtl('/busy', 5_000), createTtl('/full', 5_000));
    await client.write(101, create('/full/child'));
    await cluster.time.advance(4_500);
    expect(clientPaths(cluster)).toEqual(['/busy', '/full', '/full/child', '/idle']);
    expect(await client.write(101, setData('/busy'))).toEqual([0]);
    await cluster.time.advance(2_000);
    expect(clientPaths(cluster)).toEqual(['/busy', '/full', '/full/child']);
    await client.write(101, remove('/full/child'));
    await cluster.time.advance(5_000);
    expect(clientPaths(cluster)).toEqual([]);
  });
});

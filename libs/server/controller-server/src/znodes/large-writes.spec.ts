import { bodyOf, requestPacket } from '@milena/zookeeper/testing';
import { clientPaths, create, FLAGS, ledBy101, TestClient } from '../testing/test-client';

const COUNT = 3_000;
const acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

function multi(flags: number): Buffer {
  const step = (index: number) => ({ operation: 'create', path: `/n${index}`, data: undefined, acl, flags }) as const;
  return requestPacket(1, 'multi', bodyOf.multi(Array.from({ length: COUNT }, (_, index) => step(index))));
}

describe('a multi of thousands of changes', () => {
  it('is decided in slices, and the next write sees it', async () => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster);
    const other = await TestClient.of(cluster);
    const batches = cluster.quorum.batches.length;
    const large = client.send(101, [multi(0)]);
    const turn = new Promise((resolve) => cluster.time.timers.after(0, () => resolve(cluster.quorum.batches.length)));
    const NODE_EXISTS = -110;
    expect(await other.write(101, create(`/n${COUNT - 1}`))).toEqual([NODE_EXISTS]);
    await cluster.time.resolve(large);
    expect(await turn).toBe(batches);
    expect(clientPaths(cluster)).toHaveLength(COUNT);
  });

  it('takes effect once and gets one response if its retry arrives while it is decided', async () => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster);
    const attempt = () => client.send(101, [multi(FLAGS.sequential)], { callId: 'OzNYGJBrTPWiBNZpsvGO3w' });
    const [first, retry] = await cluster.time.resolve(Promise.all([attempt(), attempt()]));
    expect(retry).toEqual(first);
    expect(clientPaths(cluster)).toHaveLength(COUNT);
  });

  it('creates ephemeral znodes that expire together', async () => {
    const cluster = await ledBy101();
    const client = await TestClient.of(cluster, 4_000);
    await client.write(101, multi(FLAGS.ephemeral));
    expect(clientPaths(cluster)).toHaveLength(COUNT);
    await cluster.time.advance(4_500);
    expect([clientPaths(cluster, 101), clientPaths(cluster, 102)]).toEqual([[], []]);
  });
});

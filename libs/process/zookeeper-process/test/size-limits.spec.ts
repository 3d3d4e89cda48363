import type { Operation } from '@milena/zookeeper';
import { bodyOf, readData, readServerPacket, type WriteBody } from '@milena/zookeeper/testing';
import { LocalCluster } from './local-cluster';
import { SocketClient } from './socket-client';

const MIB = 1024 * 1024;

describe('the size of ZooKeeper requests', () => {
  let cluster: LocalCluster;
  let client: SocketClient;
  afterEach(async () => {
    client.destroy();
    await cluster.stop();
    expect(cluster.fatal).toEqual([]);
  });

  async function connect(config: Readonly<Record<string, string>> = {}): Promise<void> {
    cluster = new LocalCluster();
    await cluster.startController(config);
    const [host, port] = (await cluster.startShim(301, config)).address.split(':');
    client = await SocketClient.dial(host!, Number(port));
    client.connect({ timeoutMs: 40_000 });
    await client.packet();
  }

  /** Sends a request, asserts that it succeeds, and returns the response body. */
  async function call(operation: Operation, body: WriteBody) {
    client.request(1, operation, body);
    const packet = await client.packet();
    const reply = packet && readServerPacket(packet);
    if (reply?.kind !== 'reply') throw new Error(`no response to ${operation}`);
    expect(reply.error).toBe(0);
    return reply.body;
  }

  it('bounds the operations of a multi by jute.maxbuffer alone', async () => {
    await connect();
    await call('create', bodyOf.create('/a'));
    const step = { operation: 'setData', path: '/a', data: undefined, version: -1 } as const;
    await call('multi', bodyOf.multi(Array.from({ length: 45_000 }, () => step)));
    expect(readData(await call('getData', bodyOf.watchable('/a'))).stat.version).toBe(45_000);
  }, 60_000);

  it.each([5, 10])(
    'allows a znode of %d MiB if jute.maxbuffer does',
    async (sizeMib) => {
      await connect({ 'zookeeper.jute.maxbuffer': `${sizeMib * MIB + 1024}` });
      await call('create', bodyOf.create('/large', 0, { data: 'x'.repeat(sizeMib * MIB) }));
      expect(readData(await call('getData', bodyOf.watchable('/large'))).data?.length).toBe(sizeMib * MIB);
    },
    60_000,
  );
});

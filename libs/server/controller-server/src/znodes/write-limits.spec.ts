import { create, ledBy101, setData, TestClient } from '../testing/test-client';
import { testConfig } from '../testing/test-cluster';
import { znodeWriteLimits } from './write-limits';

const MIB = 1024 * 1024;
const LARGEST = { 'zookeeper.jute.maxbuffer': `${50 * MIB}` };

describe('the limits of znode writes', () => {
  it("leave the metadata batch at Kafka's 8 MiB by default", () => {
    expect(znodeWriteLimits(testConfig()).batchBytesMax).toBe(8 * MIB);
  });

  it('keep a batch readable and within a segment', () => {
    expect(znodeWriteLimits(testConfig(LARGEST)).batchBytesMax).toBeLessThan(64 * MIB);
    const smallSegments = testConfig({ ...LARGEST, 'metadata.log.segment.bytes': `${16 * MIB}` });
    expect(znodeWriteLimits(smallSegments).batchBytesMax).toBeLessThan(16 * MIB);
  });

  it('allow the largest write, and apply it once if the shim retries it after a failover', async () => {
    const cluster = await ledBy101(LARGEST);
    const client = await TestClient.of(cluster);
    await client.write(101, create('/large'));
    const packets = [setData('/large', Buffer.alloc(50 * MIB - 100))];
    const call = { callId: 'OzNYGJBrTPWiBNZpsvGO3w' };
    await cluster.time.resolve(client.send(101, packets, call));
    cluster.quorum.elect(102);
    expect(await cluster.time.resolve(client.send(102, packets, call))).toHaveProperty('response');
    await cluster.time.advance(50);
    expect(cluster.controller(102).committedImage().znodes.existing('/large').version).toBe(1);
  });
});

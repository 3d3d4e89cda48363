import { raftFetchRpc, readIndexRpc } from '@milena/cluster-protocol';
import fc from 'fast-check';
import { offset, ZERO_OFFSET } from '@milena/model';
import type { FetchRequest } from '@milena/raft';
import { CLUSTER_ID, DriverCluster, endpointOf } from '../testing/driver-cluster';

function fetchOf(replicaId: number, position: Partial<FetchRequest> = {}): Uint8Array {
  const request: FetchRequest = {
    type: 'fetch',
    clusterId: CLUSTER_ID,
    replica: { id: replicaId },
    epoch: 0,
    fetchOffset: ZERO_OFFSET,
    lastFetchedEpoch: 0,
    maxWaitMs: 0,
    ...position,
  };
  return raftFetchRpc.encodeRequest(request);
}

/** Opens a Fetch stream to the leader that the test drives directly, and records the responses. */
function streamTo(cluster: DriverCluster) {
  const endpoint = cluster.node(1).driver.leader().endpoint!;
  const channel = cluster.network.join('client').connector.connect(endpoint, 'raft');
  const seen: string[] = [];
  const stream = channel.openStream(raftFetchRpc.method, {
    onMessage: (bytes) => void seen.push(raftFetchRpc.decodeResponse(bytes).error),
    onClosed: () => void seen.push('closed'),
  });
  return { stream, seen };
}

async function openStream() {
  const cluster = await DriverCluster.start({ voters: [1] });
  await cluster.activeWithin(100);
  return { cluster, ...streamTo(cluster) };
}

describe('a fetch stream', () => {
  it('responds to consecutive fetches of one replica', async () => {
    const { cluster, stream, seen } = await openStream();
    for (let round = 0; round < 2; round++) {
      stream.send(fetchOf(10));
      await cluster.time.advance(10);
    }
    expect(seen).toEqual(['FENCED_LEADER_EPOCH', 'FENCED_LEADER_EPOCH']);
  });

  it('responds to every fetch once, or closes if a fetch arrives while one is in flight, so none is silently lost', async () => {
    const { cluster } = await openStream();
    const { epoch } = await cluster.activeWithin(100);
    const fetch = fc.record({ maxWaitMs: fc.constantFrom(0, 20, 300), pauseMs: fc.constantFrom(5, 50, 400) });
    await fc.assert(
      fc.asyncProperty(fc.array(fetch, { minLength: 1, maxLength: 20 }), async (fetches) => {
        const { stream, seen } = streamTo(cluster);
        let sent = 0;
        let isEarly = false;
        for (const { maxWaitMs, pauseMs } of fetches) {
          isEarly = seen.length < sent;
          const fetchOffset = offset(cluster.node(1).driver.highWatermark() ?? 0);
          stream.send(fetchOf(10, { epoch, fetchOffset, lastFetchedEpoch: epoch, maxWaitMs }));
          sent += 1;
          await cluster.time.advance(pauseMs);
          if (isEarly) break;
        }
        await cluster.time.advance(500);
        stream.cancel();
        const responses = Array.from({ length: isEarly ? sent - 2 : sent }, () => 'NONE');
        expect(seen).toEqual(isEarly ? [...responses, 'closed'] : responses);
        await cluster.time.advance(10);
      }),
      { seed: 15, numRuns: 50 },
    );
  });

  it('belongs to one replica: a fetch with another replica id cancels it', async () => {
    const { cluster, stream, seen } = await openStream();
    for (const replicaId of [10, 11]) {
      stream.send(fetchOf(replicaId));
      await cluster.time.advance(10);
    }
    expect(seen).toEqual(['FENCED_LEADER_EPOCH', 'closed']);
    await cluster.time.advance(10);
    expect(cluster.node(1).listener.lost.map(({ replicaId }) => replicaId)).toEqual([10]);
  });
});

describe('ReadIndex', () => {
  const send = async (cluster: DriverCluster, nodeId: number) => {
    const channel = cluster.network.join('reader').connector.connect(endpointOf(nodeId), 'raft');
    const request = readIndexRpc.encodeRequest({ type: 'readIndex', clusterId: CLUSTER_ID, timeoutMs: 500 });
    const response = await cluster.time.resolve(channel.unary(readIndexRpc.method, request, { timeoutMs: 1000 }), 1000);
    channel.close();
    if (!response.ok) return response.error.reason;
    const { error, readIndex } = readIndexRpc.decodeResponse(response.value);
    return readIndex ?? error;
  };

  it('returns an offset only from a leader whose leadership a majority confirms', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
    const { nodeId } = await cluster.activeWithin(2000);
    await cluster.commit('a');
    const [near = 0, far = 0] = [1, 2, 3].filter((id) => id !== nodeId);
    expect(await send(cluster, nodeId)).toBe(cluster.node(nodeId).driver.highWatermark());
    expect(await send(cluster, near)).toBe('NOT_LEADER_OR_FOLLOWER');
    cluster.kill(near);
    expect(await send(cluster, nodeId)).toBe(cluster.node(nodeId).driver.highWatermark());
    cluster.kill(far);
    expect(await send(cluster, nodeId)).toBe('REQUEST_TIMED_OUT');
  });
});

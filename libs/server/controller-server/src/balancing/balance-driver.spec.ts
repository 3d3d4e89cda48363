import { brokerAdminRpcs, createTopicsRpc, setBrokerModeRpc, startBalanceRpc } from '@milena/cluster-protocol';
import { success, ZERO_OFFSET } from '@milena/model';
import { id, TestCluster, topicRequest } from '../testing/test-cluster';

const OPERATOR = { principal: 'User:alice', validateOnly: false, timeoutMs: 1000 };

/** Decommissions broker 1, which has the only replica of 100 bytes. A broker without an entry in `spareBytes` hangs. */
async function decommission(spareBytes: Record<number, number>) {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  const rpc = brokerAdminRpcs.listReplicaLogs;
  const offsets = { logStartOffset: ZERO_OFFSET, logEndOffset: ZERO_OFFSET, highWatermark: ZERO_OFFSET };
  const topicPartition = { topic: 'orders', partition: 0 };
  const log = { ...offsets, topicPartition, sizeBytes: 100, epochStarts: [], isLeader: true };
  for (const brokerId of [1, 2, 3]) {
    await cluster.startBroker(101, brokerId);
    cluster.brokers.get(brokerId)!.port.unary(rpc.method, () => {
      const spare = spareBytes[brokerId];
      if (spare === undefined) return new Promise(() => undefined);
      return Promise.resolve(
        success(rpc.encodeResponse({ logs: brokerId === 1 ? [log] : [], totalCount: 1, spareBytes: spare })),
      );
    });
  }
  const assignments = [{ partition: 0, brokerIds: [1] }];
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, assignments, configs: [] };
  await cluster.call(101, createTopicsRpc, { ...topicRequest('orders'), topics: [topic] });
  const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
  await cluster.call(101, setBrokerModeRpc, { ...OPERATOR, ...limits, brokerIds: [1], change: 'DECOMMISSION' });
  return async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      for (const brokerId of [1, 2, 3]) await cluster.heartbeat(101, brokerId);
      await cluster.time.advance(1_000);
    }
    const image = cluster.controller(101).committedImage();
    return { adding: image.topicByName('orders')?.partition(0)?.addingReplicas, stall: image.brokerMode(1)?.stall };
  };
}

describe('a decommission', () => {
  it('stalls while no broker has space for a replica, and then moves it to the first that has', async () => {
    const spareBytes = { 1: 0, 2: 50, 3: 50 };
    const after = await decommission(spareBytes);
    expect(await after(3)).toEqual({ adding: [], stall: expect.stringContaining('has too little free space') });
    spareBytes[3] = 500;
    expect(await after(3)).toEqual({ adding: [3], stall: '' });
  });

  it('continues if a broker does not report its free space', async () => {
    const after = await decommission({ 1: 0, 2: 50 });
    expect(await after(7)).toEqual({ adding: [3], stall: '' });
  });
});

test('a move that a full broker has paused is reported, and leaves its slot to the move that frees space', async () => {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(101, brokerId);
  const sources = [1, 1, 2];
  const assignments = sources.map((brokerId, partition) => ({ partition, brokerIds: [brokerId] }));
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, assignments, configs: [] };
  await cluster.call(101, createTopicsRpc, { ...topicRequest('orders'), topics: [topic] });
  const image = () => cluster.controller(101).committedImage();
  const topicId = image().topicByName('orders')!.id;
  const moves = sources.map((from, partition) => ({ topicId, partition, from: [from], to: [from + 1], bytes: 0 }));
  const limits = { concurrentMovesMax: 1, throttleBytesPerSecond: 0 };
  await cluster.call(101, startBalanceRpc, { ...OPERATOR, ...limits, balanceId: id(1), moves });
  const startedAfter = async (pausingIds: readonly number[]) => {
    for (const brokerId of [1, 2, 3])
      await cluster.heartbeat(101, brokerId, { hasPausedMoves: pausingIds.includes(brokerId) });
    await cluster.time.advance(1_000);
    return [...image().startedMoves.values()].map(({ partition }) => partition).sort();
  };
  expect(await startedAfter([])).toEqual([0]);
  expect([await startedAfter([2]), image().balance?.detail]).toEqual([[0, 2], '']);
  await startedAfter([2, 3]);
  expect(image().balance?.detail).toMatch(/^partition orders-\d waits for free space on broker [23]/);
  expect([await startedAfter([]), image().balance?.detail]).toEqual([[0, 2], '']);
});

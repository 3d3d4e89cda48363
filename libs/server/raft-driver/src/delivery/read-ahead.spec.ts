import { DriverCluster, RecordingListener } from '../testing/driver-cluster';

const VOTERS = [1, 2, 3];
const OBSERVER = 101;
const BUFFER_BYTES = 64 * 1024;

class BrokerListener extends RecordingListener {
  readonly readsAhead = true;
}

async function startQuorum() {
  const cluster = await DriverCluster.start({ voters: VOTERS, bufferBytes: BUFFER_BYTES });
  await cluster.startObserver(OBSERVER);
  await cluster.commit('first');
  const leader = await cluster.activeWithin(1);
  const [follower, other] = VOTERS.filter((id) => id !== leader.nodeId) as [number, number];
  return { cluster, leader, follower, other };
}

/** Subscribes a broker's listener on a node, and stalls the node's disk. */
async function stall(cluster: DriverCluster, nodeId: number): Promise<BrokerListener> {
  const listener = new BrokerListener();
  cluster.node(nodeId).driver.subscribe(listener);
  await cluster.time.advance(100);
  cluster.disk(nodeId).stall();
  return listener;
}

/** Appends a record twice a second on whichever node is active, and then waits for their delivery. */
async function appendFor(cluster: DriverCluster, durationMs: number, bytes = 0): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 500) {
    const active = cluster.active();
    const value = Buffer.from(`${cluster.time.nowMs()}`.padEnd(bytes, '.'));
    if (active !== undefined) cluster.node(active.nodeId).driver.append(active.epoch, [value]);
    await cluster.time.advance(500);
  }
  await cluster.time.advance(1_000);
}

/** Expects that only `ahead` has kept up with the quorum, and that it gets each later record once after the stall. */
async function expectKeptUp(cluster: DriverCluster, nodeId: number, ahead: BrokerListener): Promise<void> {
  const { listener } = cluster.node((await cluster.activeWithin(1)).nodeId);
  expect(cluster.node(nodeId).listener.values.length).toBeLessThan(listener.values.length);
  expect(ahead.values).toEqual(listener.values);
  cluster.disk(nodeId).unstall();
  await cluster.commit('last', 10_000);
  expect(ahead.values).toEqual(listener.values);
  expect([cluster.blockingReads, cluster.node(nodeId).fatal]).toEqual([[], []]);
}

describe('a listener that reads ahead of a stalled disk keeps up', () => {
  it('on a follower', async () => {
    const { cluster, follower } = await startQuorum();
    const ahead = await stall(cluster, follower);
    await appendFor(cluster, 3_000);
    await expectKeptUp(cluster, follower, ahead);
  });

  it('on a leader that resigns, and cannot persist the next epoch', async () => {
    const { cluster, leader } = await startQuorum();
    const ahead = await stall(cluster, leader.nodeId);
    await appendFor(cluster, 8_000);
    await expectKeptUp(cluster, leader.nodeId, ahead);
  });

  it.each(['leader', 'other'] as const)('on a follower that cannot reach the %s voter', async (which) => {
    const { cluster, leader, follower, other } = await startQuorum();
    const ahead = await stall(cluster, follower);
    await appendFor(cluster, 1_000);
    cluster.network.block(`node-${follower}`, `node-${which === 'leader' ? leader.nodeId : other}`);
    await appendFor(cluster, 5_000);
    cluster.network.healAll();
    await expectKeptUp(cluster, follower, ahead);
  });

  it('on an observer whose write buffer is full', async () => {
    const { cluster } = await startQuorum();
    const ahead = await stall(cluster, OBSERVER);
    await appendFor(cluster, 8_000, BUFFER_BYTES / 4);
    await expectKeptUp(cluster, OBSERVER, ahead);
  });

  it('on an observer that must truncate its log', async () => {
    const { cluster, leader, follower, other } = await startQuorum();
    const ahead = await stall(cluster, OBSERVER);
    for (const id of [follower, other]) cluster.kill(id);
    cluster.node(leader.nodeId).driver.append(leader.epoch, [Buffer.from('uncommitted')]);
    await cluster.time.advance(100);
    cluster.kill(leader.nodeId);
    for (const id of [follower, other]) await cluster.run(id, 'voter');
    await appendFor(cluster, 8_000);
    await expectKeptUp(cluster, OBSERVER, ahead);
  });
});

it('reads nothing ahead from a quorum that was formatted again', async () => {
  const { cluster } = await startQuorum();
  const ahead = await stall(cluster, OBSERVER);
  await appendFor(cluster, 3_000, BUFFER_BYTES / 2);
  const before = ahead.values;
  for (const id of VOTERS) cluster.kill(id);
  await cluster.found();
  await appendFor(cluster, 15_000);
  expect(ahead.values).toEqual(before);
});

import { createTopicsRpc, registerBrokerRpc } from '@milena/cluster-protocol';
import { NO_NODE } from '@milena/model';
import { id, registration, SESSION_TIMEOUT_MS, TestCluster, topicRequest } from './testing/test-cluster';

const BROKERS = [1, 2, 3];
const RETRY_MS = 500;

/** Brokers that have all stopped while there was no quorum, so that the new controller 102 finds them unfenced. */
async function outage({ minIsr, outOfSync }: { readonly minIsr: number; readonly outOfSync?: number }) {
  const cluster = new TestCluster([101, 102], { 'min.insync.replicas': `${minIsr}` });
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of BROKERS) await cluster.startBroker(101, brokerId);
  await cluster.call(101, createTopicsRpc, topicRequest('orders', 3));
  if (outOfSync !== undefined) {
    await cluster.heartbeat(101, outOfSync, { wantFence: true });
    await cluster.heartbeat(101, outOfSync);
  }
  cluster.quorum.elect(102);
  await cluster.time.advance(10);
  return cluster;
}

/** Sends one registration of a restarted broker, and its first heartbeat if the controller accepts it. */
async function tryRestart(cluster: TestCluster, brokerId: number, shutdown: 'clean' | 'unclean'): Promise<boolean> {
  const broker = cluster.brokers.get(brokerId)!;
  const previousBrokerEpoch = shutdown === 'clean' ? broker.epoch : -1;
  const request = registration(brokerId, { incarnationId: id(150 + brokerId), previousBrokerEpoch });
  const outcome = await cluster.call(102, registerBrokerRpc, request);
  if (!('response' in outcome)) throw new Error(outcome.failed);
  if (!outcome.response.ok) {
    expect(outcome.response.error.code).toBe('BROKER_NOT_AVAILABLE');
    return false;
  }
  broker.epoch = outcome.response.value.brokerEpoch;
  await cluster.heartbeat(102, brokerId);
  return true;
}

/** Restarts one broker, which then runs until the sessions of the others have expired. */
async function restartAlone(cluster: TestCluster, brokerId: number, shutdown: 'clean' | 'unclean'): Promise<void> {
  let isRegistered = false;
  for (let ms = 0; ms < 2 * SESSION_TIMEOUT_MS; ms += RETRY_MS) {
    if (isRegistered) await cluster.heartbeat(102, brokerId);
    else isRegistered = await tryRestart(cluster, brokerId, shutdown);
    await cluster.time.advance(RETRY_MS);
  }
  expect(isRegistered).toBe(true);
}

function partitionOf(cluster: TestCluster) {
  return cluster.controller(102).latestImage().topicByName('orders')?.partition(0);
}

describe.each([1, 2])('a broker that returns alone after an outage, with min.insync.replicas=%d', (minIsr) => {
  const electedCleanly = (leader: number) => ({ leader, isr: [leader], leaderRecoveryState: 'RECOVERED' });

  it.each(BROKERS)('is elected after a clean shutdown: broker %d', async (survivor) => {
    const cluster = await outage({ minIsr });
    await restartAlone(cluster, survivor, 'clean');
    expect(partitionOf(cluster)).toMatchObject(electedCleanly(survivor));
  });

  it.each(BROKERS)('is elected if it returns after all sessions have expired: broker %d', async (survivor) => {
    const cluster = await outage({ minIsr });
    await cluster.time.advance(2 * SESSION_TIMEOUT_MS);
    await restartAlone(cluster, survivor, 'clean');
    expect(partitionOf(cluster)).toMatchObject(electedCleanly(survivor));
  });

  it('is not elected if it was out of sync', async () => {
    const cluster = await outage({ minIsr, outOfSync: 1 });
    await restartAlone(cluster, 1, 'clean');
    expect(partitionOf(cluster)?.leader).toBe(NO_NODE);
    expect(partitionOf(cluster)?.elr).not.toContain(1);
  });

  it('is not elected after an unclean shutdown', async () => {
    const cluster = await outage({ minIsr });
    await restartAlone(cluster, 1, 'unclean');
    expect(partitionOf(cluster)?.leader).toBe(NO_NODE);
    expect(partitionOf(cluster)?.elr).not.toContain(1);
  });
});

describe('a broker that shut down cleanly does not wait for its session to expire', () => {
  it('if the other brokers have sent heartbeats', async () => {
    const cluster = await outage({ minIsr: 2 });
    for (const brokerId of [2, 3]) await cluster.heartbeat(102, brokerId);
    expect(await tryRestart(cluster, 1, 'clean')).toBe(true);
  });

  it('if the other brokers are back from a clean shutdown too', async () => {
    const cluster = await outage({ minIsr: 2 });
    for (const brokerId of [1, 2]) await tryRestart(cluster, brokerId, 'clean');
    for (const brokerId of [3, 1, 2]) expect(await tryRestart(cluster, brokerId, 'clean')).toBe(true);
    expect(partitionOf(cluster)?.leader).not.toBe(NO_NODE);
  });
});

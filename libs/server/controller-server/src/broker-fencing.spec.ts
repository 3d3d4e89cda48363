import { brokerHeartbeatRpc } from '@milena/cluster-protocol';
import { TestCluster } from './testing/test-cluster';

/** Starts brokers 1 and 2, and returns the controller epoch with which broker 1 can consent to fast fencing. */
async function clusterWithOffer({ wantFence = false } = {}) {
  const cluster = new TestCluster([101], { 'broker.session.timeout.ms': '9000' });
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2]) await cluster.startBroker(101, brokerId);
  const outcome = await cluster.heartbeat(101, 1, { sequence: 1, wantFence });
  const terms = 'response' in outcome && outcome.response.ok ? outcome.response.value.fastFencing : undefined;
  expect(terms).toMatchObject({ timeoutMs: 2_000, sessionTimeoutMs: 9_000 });
  return { cluster, fastFencingControllerEpoch: terms!.controllerEpoch };
}

const fencings = ({ logger }: TestCluster) =>
  logger.lines.filter(({ message }) => message === 'fencing a broker').length;

/** Returns how many brokers are fenced while broker 1 is silent for 2.5 s after a heartbeat with its consent. */
async function fencingsAfter({ waitsForCommit }: { readonly waitsForCommit: boolean }): Promise<number> {
  const { cluster, fastFencingControllerEpoch } = await clusterWithOffer({ wantFence: waitsForCommit });
  cluster.quorum.autoCommit = false;
  const consent = cluster.heartbeatOf(1, { sequence: 2, fastFencingControllerEpoch });
  void cluster.send(101, brokerHeartbeatRpc, consent);
  for (let round = 0; round < 5; round += 1) {
    await cluster.time.advance(500);
    await cluster.heartbeat(101, 2);
  }
  return fencings(cluster);
}

describe('a silent broker that has consented to fast fencing', () => {
  it('is fenced', async () => {
    expect(await fencingsAfter({ waitsForCommit: false })).toBe(1);
  });

  it('is not fenced while it waits for the commit that unfences it', async () => {
    expect(await fencingsAfter({ waitsForCommit: true })).toBe(0);
  });
});

describe('a broker whose Fetch stream is reset', () => {
  it.each([
    { afterReset: [], fenced: 1 },
    { afterReset: ['heartbeat'], fenced: 1 },
    { afterReset: ['fetch'], fenced: 0 },
    { afterReset: ['heartbeat', 'fetch'], fenced: 0 },
    { afterReset: ['heartbeat', 'heartbeat'], fenced: 0 },
    { afterReset: ['fetch', 'reset', 'heartbeat'], fenced: 1 },
  ] as const)('is fenced $fenced times within 500 ms after $afterReset', async ({ afterReset, fenced }) => {
    const { cluster, fastFencingControllerEpoch } = await clusterWithOffer();
    let sequence = 1;
    const events = {
      heartbeat: () => cluster.heartbeat(101, 1, { sequence: ++sequence, fastFencingControllerEpoch }),
      fetch: () => cluster.quorum.lastFetchMs.set(1, cluster.time.clock.wallMs()),
      reset: () => cluster.quorum.lose(1, 'reset'),
    };
    for (const event of ['heartbeat', 'fetch', 'reset', ...afterReset] as const) {
      await events[event]();
      await cluster.time.advance(10);
    }
    await cluster.time.advance(500);
    expect(fencings(cluster)).toBe(fenced);
  });
});

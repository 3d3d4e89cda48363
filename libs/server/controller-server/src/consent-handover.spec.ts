import { brokerHeartbeatRpc } from '@milena/cluster-protocol';
import { TestCluster } from './testing/test-cluster';

/** Three combined nodes. Node 1 is the active controller, and its broker has consented to fast fencing. */
async function setUp() {
  const cluster = new TestCluster([1, 2, 3], { 'broker.session.timeout.ms': '9000' });
  cluster.quorum.voterIds = [1, 2, 3];
  cluster.quorum.elect(1);
  await cluster.time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(1, brokerId);
  await cluster.createTopic(1, 'orders', 3);
  await cluster.heartbeat(1, 1, { sequence: 1, fastFencingControllerEpoch: cluster.quorum.leader.epoch });
  await cluster.time.advance(10);
  /** Makes node 2 the active controller. Resolves to whether it fences broker 1, which is silent, within `ms`. */
  const isFencedAfterFailover = async (ms: number, options = { keepTail: true }) => {
    cluster.quorum.elect(2, options);
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 250) {
      for (const brokerId of [2, 3]) await cluster.heartbeat(2, brokerId);
      await cluster.time.advance(250);
    }
    return cluster.controller(2).latestImage().broker(1)?.fenced;
  };
  return { cluster, isFencedAfterFailover };
}

describe("the consent of the broker on the active controller's node", () => {
  it('lets the next controller fence that broker at once', async () => {
    const { isFencedAfterFailover } = await setUp();
    expect(await isFencedAfterFailover(250)).toBe(true);
  });

  it('is not inherited after it was withdrawn', async () => {
    const { cluster, isFencedAfterFailover } = await setUp();
    await cluster.heartbeat(1, 1, { sequence: 2 });
    expect(await isFencedAfterFailover(8_000, { keepTail: false })).toBe(false);
  });

  it('is not confirmed as withdrawn until the next controller is sure to know, however often the broker retries', async () => {
    const { cluster } = await setUp();
    cluster.quorum.autoCommit = false;
    const responses: unknown[] = [];
    for (const sequence of [2, 3]) {
      void cluster.send(1, brokerHeartbeatRpc, cluster.heartbeatOf(1, { sequence })).then((it) => responses.push(it));
      await cluster.time.advance(500);
    }
    expect(responses).toEqual([]);
    cluster.quorum.commitAll();
    await cluster.time.advance(10);
    expect(responses).toMatchObject([{ response: { ok: true } }, { response: { ok: true } }]);
  });

  it('is not confirmed as withdrawn if the log rejects the record', async () => {
    const { cluster } = await setUp();
    cluster.quorum.isFull = true;
    expect(await cluster.heartbeat(1, 1, { sequence: 2 })).toHaveProperty('failed');
  });

  it('is not inherited once it may have expired on the broker', async () => {
    const { cluster, isFencedAfterFailover } = await setUp();
    cluster.quorum.depose();
    await cluster.time.advance(5_000);
    expect(await isFencedAfterFailover(8_000)).toBe(false);
  });

  it('is not inherited across another controller, which may have confirmed a withdrawal', async () => {
    const { cluster, isFencedAfterFailover } = await setUp();
    cluster.quorum.elect(3);
    await cluster.heartbeat(3, 1, { sequence: 2 });
    expect(await isFencedAfterFailover(8_000)).toBe(false);
  });
});

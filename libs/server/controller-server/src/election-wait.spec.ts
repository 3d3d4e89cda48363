import { createTopicsRpc } from '@milena/cluster-protocol';
import { CONTROLLER_LIMITS } from './controller-server-options';
import { TestCluster, topicRequest } from './testing/test-cluster';

/** A request to controller 102, which sees an election. */
async function requestDuringElection() {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  await cluster.startBroker(101, 1);
  cluster.quorum.depose();
  cluster.quorum.notifyElection(102, true);
  const requested: { response?: unknown } = {};
  void cluster.send(102, createTopicsRpc, topicRequest('orders')).then((response) => (requested.response = response));
  await cluster.time.advance(100);
  expect(requested.response).toBeUndefined();
  return { cluster, requested };
}

describe('a request that arrives during an election', () => {
  it('is handled by the controller that holds it, if that controller wins', async () => {
    const { cluster, requested } = await requestDuringElection();
    cluster.quorum.elect(102);
    cluster.quorum.notifyElection(102, false);
    await cluster.time.advance(10);
    expect(requested.response).toMatchObject({ response: { topics: [{ name: 'orders', result: { ok: true } }] } });
  });

  it('is rejected as soon as another controller wins', async () => {
    const { cluster, requested } = await requestDuringElection();
    cluster.quorum.elect(101);
    cluster.quorum.notifyElection(102, false);
    await cluster.time.advance(10);
    expect(requested.response).toEqual({ failed: 'NOT_CONTROLLER' });
  });

  it('is rejected when no controller wins in time', async () => {
    const { cluster, requested } = await requestDuringElection();
    await cluster.time.advance(CONTROLLER_LIMITS.electionWaitMs);
    expect(requested.response).toEqual({ failed: 'NOT_CONTROLLER' });
  });

  it('is rejected by a stopped controller, even if it wins', async () => {
    const { cluster, requested } = await requestDuringElection();
    cluster.controller(102).stop();
    cluster.quorum.elect(102);
    cluster.quorum.notifyElection(102, false);
    await cluster.time.advance(10);
    expect(requested.response).toEqual({ failed: 'NOT_CONTROLLER' });
  });
});

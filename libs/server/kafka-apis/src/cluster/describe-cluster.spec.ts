import { describeCluster } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker, testUuid } from '../testing/fake-broker';

describe('DescribeCluster', () => {
  it('lists unfenced brokers, and fenced ones on request', async () => {
    const broker = new FakeBroker();
    const live = await broker.call(describeCluster, 2, { includeClusterAuthorizedOperations: false });
    expect(live).toMatchObject({ errorCode: 0, clusterId: testUuid(50), controllerId: 1, endpointType: 1 });
    expect(live.brokers.map(({ brokerId }) => brokerId)).toEqual([1, 2]);
    const all = await broker.call(describeCluster, 2, {
      includeClusterAuthorizedOperations: true,
      includeFencedBrokers: true,
    });
    expect(all.brokers).toMatchObject([{ isFenced: false }, { isFenced: false }, { brokerId: 3, isFenced: true }]);
    expect(all.clusterAuthorizedOperations).toBe(0b1111110100000);
  });

  it('runs a restart check only for a caller that may describe the cluster', async () => {
    const request = { includeClusterAuthorizedOperations: false, restartCheckNodeId: 2 };
    const allowed = await new FakeBroker().call(describeCluster, 2, request);
    expect(JSON.parse(String(allowed.restartCheck))).toMatchObject({ nodeId: 2, safe: true });
    const denied = await new FakeBroker({ 'authorizer.class.name': 'any' }).call(describeCluster, 2, request);
    expect(denied).toMatchObject({ errorCode: errorCode('CLUSTER_AUTHORIZATION_FAILED'), restartCheck: null });
  });

  it.each([
    [2, 'MISMATCHED_ENDPOINT_TYPE'],
    [3, 'UNSUPPORTED_ENDPOINT_TYPE'],
  ] as const)('rejects endpoint type %i', async (endpointType, error) => {
    const request = { includeClusterAuthorizedOperations: false, endpointType };
    expect(await new FakeBroker().call(describeCluster, 1, request)).toMatchObject({
      errorCode: errorCode(error),
      endpointType: 1,
    });
  });
});

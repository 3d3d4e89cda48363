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

import { broker, GatewayFixture, topic } from '../testing/gateway-fixture';

describe('ClusterService', () => {
  it('describes the cluster as of the newest record', async () => {
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, 2, 1])]);
    fixture.log.commit([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 27 }], {
      timeMs: 1_750_000_000_500,
    });
    expect(await fixture.call('ClusterService/GetCluster')).toEqual({
      cluster: {
        clusterId: 'cluster',
        activeControllerId: 101,
        controllerEpoch: 3,
        brokerCount: 2,
        topicCount: 1,
        partitionCount: 3,
        metadataOffset: '6',
        metadataTime: '2025-06-15T15:06:40.500Z',
        features: { 'metadata.version': 27 },
      },
    });
  });

  it('lists features with the levels that every registered broker supports', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    const pages: unknown[] = [];
    let pageToken: unknown = '';
    do {
      const page = await fixture.call('ClusterService/ListFeatures', { pageSize: 1, pageToken });
      pages.push(...(page['features'] as unknown[]));
      pageToken = page['nextPageToken'];
    } while (pageToken !== undefined);
    // The fixture's broker does not support the other features.
    expect(pages).toEqual([
      { name: 'features/acl.version', finalizedLevel: 0 },
      { name: 'features/eligible.leader.replicas.version', finalizedLevel: 0 },
      { name: 'features/group.version', finalizedLevel: 0 },
      { name: 'features/kraft.version', finalizedLevel: 0, supported: { minLevel: 0, maxLevel: 1 } },
      { name: 'features/metadata.version', finalizedLevel: 0 },
      { name: 'features/mirror.version', finalizedLevel: 0 },
      { name: 'features/remote.storage.version', finalizedLevel: 0 },
      { name: 'features/share.version', finalizedLevel: 0 },
      { name: 'features/streams.version', finalizedLevel: 0 },
      { name: 'features/transaction.version', finalizedLevel: 0 },
      { name: 'features/znodes.version', finalizedLevel: 0 },
    ]);
  });
});

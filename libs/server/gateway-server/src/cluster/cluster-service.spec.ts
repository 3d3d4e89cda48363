import { getReplicationConfigRpc } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import { broker, GatewayFixture, served, testUuid, topic, topicConfig } from '../testing/gateway-fixture';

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
      { name: 'features/acl.version' },
      { name: 'features/eligible.leader.replicas.version' },
      { name: 'features/group.version' },
      { name: 'features/kraft.version', supported: { maxLevel: 1 } },
      { name: 'features/metadata.version' },
      { name: 'features/share.version' },
      { name: 'features/streams.version' },
      { name: 'features/transaction.version' },
      { name: 'features/znodes.version' },
    ]);
  });

  describe('cluster health', () => {
    const health = async (fixture: GatewayFixture) => (await fixture.call('ClusterService/GetClusterHealth'))['health'];

    it('is healthy if all replicas are in sync', async () => {
      const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, 2])]);
      expect(await health(fixture)).toEqual({ status: 'STATUS_HEALTHY' });
    });

    it('is degraded by an internal topic with too few replicas, once there are enough brokers', async () => {
      const records = [broker(1), broker(2), ...topic('__consumer_offsets', 1, [1]), ...topic('orders', 2, [1])];
      const fixture = await GatewayFixture.with(records);
      expect(await health(fixture)).toEqual({ status: 'STATUS_HEALTHY' });
      fixture.log.commit([broker(3), broker(4)]);
      expect(await health(fixture)).toEqual({
        status: 'STATUS_DEGRADED',
        reasons: [
          '__consumer_offsets has replication factor 2, but offsets.topic.replication.factor is 3: reassign its partitions to add replicas',
        ],
      });
      const configured = new GatewayFixture({ 'offsets.topic.replication.factor': '2' });
      configured.log.commit([...records, broker(3)]);
      await configured.pollReadiness(2);
      expect(await health(configured)).toEqual({ status: 'STATUS_HEALTHY' });
    });

    it("compares with the brokers' configuration, not with the gateway's", async () => {
      const records = [broker(1), broker(2), broker(3), ...topic('__consumer_offsets', 1, [1])];
      const fixture = await GatewayFixture.with(records);
      const config = {
        minInsyncReplicas: 2,
        offsetsReplicationFactor: 2,
        transactionStateReplicationFactor: 3,
        shareStateReplicationFactor: 3,
      };
      // Broker 1 is unreachable.
      fixture.server(
        'broker2',
        9094,
        served(getReplicationConfigRpc, () => success(config)),
      );
      expect(await health(fixture)).toEqual({ status: 'STATUS_HEALTHY' });
      fixture.log.commit([{ type: 'PartitionChangeRecord', topicId: testUuid(1), partitionId: 0, isr: [1] }]);
      expect(await health(fixture)).toMatchObject({ underMinIsrPartitionCount: 1 });
    });

    it('is degraded by a fenced broker and replicas out of sync', async () => {
      const fixture = await GatewayFixture.with([broker(1), broker(2, { fenced: true }), ...topic('orders', 1, [1])]);
      fixture.log.commit([
        topicConfig('orders', 'min.insync.replicas', '2'),
        { type: 'PartitionChangeRecord', topicId: (await topicId(fixture)) as never, partitionId: 0, isr: [1] },
      ]);
      expect(await health(fixture)).toEqual({
        status: 'STATUS_DEGRADED',
        reasons: [
          '1 partition with fewer replicas in sync than min.insync.replicas',
          '1 partition with replicas that are not in sync',
          '1 of 2 brokers are fenced or shutting down',
        ],
        inactiveBrokers: ['brokers/2'],
        underReplicatedPartitionCount: 1,
        underMinIsrPartitionCount: 1,
        affectedPartitions: ['topics/orders/partitions/0'],
      });
    });

    it.each([
      ['the ISR', { isr: [2], elr: [], lastKnownElr: [1] }],
      ['the ELR', { isr: [], elr: [2], lastKnownElr: [1] }],
      ['any replica', { isr: [], elr: [], lastKnownElr: [1] }],
    ])('names the broker that an offline partition is waiting for, and the override: %s', async (_name, sets) => {
      const fixture = await GatewayFixture.with([broker(1), broker(2, { fenced: true }), ...topic('orders', 1, [1])]);
      const id = (await topicId(fixture)) as never;
      fixture.log.commit([{ type: 'PartitionChangeRecord', topicId: id, partitionId: 0, leader: -1, ...sets }]);
      const { reasons } = (await health(fixture)) as { reasons: string[] };
      expect(reasons.slice(0, 3)).toEqual([
        '1 partition without a leader',
        '1 partition waiting for broker 2 to return with its log',
        expect.stringContaining('milena topic elect-leader --unclean'),
      ]);
    });

    it('is unavailable if a partition has no leader or there is no active controller', async () => {
      const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, -1])]);
      expect(await health(fixture)).toMatchObject({ status: 'STATUS_UNAVAILABLE', leaderlessPartitionCount: 1 });
      const headless = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1])]);
      headless.log.isLive = false;
      expect(await health(headless)).toEqual({
        status: 'STATUS_UNAVAILABLE',
        reasons: ['no active controller is reachable'],
      });
    });
  });
});

async function topicId(fixture: GatewayFixture): Promise<unknown> {
  const { topic: found } = await fixture.call('TopicService/GetTopic', { name: 'topics/orders' });
  return (found as { uid: string }).uid;
}

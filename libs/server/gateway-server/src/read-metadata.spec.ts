import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import { broker, GatewayFixture, served, topic } from './testing/gateway-fixture';

const { STALE, LINEARIZABLE } = ReadConsistency;
const ORDERS = { name: 'topics/orders' };

/** Creates a gateway that has not yet applied a topic that the quorum has committed. */
async function lagging(): Promise<GatewayFixture> {
  const fixture = await GatewayFixture.with([broker(1)]);
  fixture.log.commit(topic('orders', 1, [1]), { sendsAssignment: false });
  return fixture;
}

describe('a read', () => {
  it('sees everything committed before it arrived, even if the gateway applies that later', async () => {
    const fixture = await lagging();
    fixture.time.timers.after(800, () => fixture.log.catchUp());
    const fromMs = fixture.time.clock.monotonicMs();
    expect(await fixture.call('TopicService/GetTopic', ORDERS)).toMatchObject({ topic: ORDERS });
    expect(fixture.time.clock.monotonicMs() - fromMs).toBeLessThan(1_000);
  });

  it('does not time out if the last committed record is a control record', async () => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('orders', 1, [1])]);
    fixture.log.beginEpoch(102, 4);
    expect(await fixture.call('TopicService/GetTopic', { ...ORDERS, readConsistency: LINEARIZABLE })).toMatchObject({
      topic: ORDERS,
    });
  });

  it('that may be stale is served immediately, without contacting a controller', async () => {
    const fixture = await lagging();
    const stale = await fixture.call('TopicService/GetTopic', { ...ORDERS, readConsistency: STALE });
    expect(stale.failure?.code).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it('fails if the gateway does not catch up in time', async () => {
    const fixture = await lagging();
    const fromMs = fixture.time.clock.monotonicMs();
    const { failure } = await fixture.call('TopicService/GetTopic', ORDERS);
    expect(failure).toMatchObject({ code: 'BROKER_NOT_AVAILABLE', message: expect.stringContaining('STALE') });
    expect(fixture.time.clock.monotonicMs() - fromMs).toBeLessThanOrEqual(5_100);
  });

  it('waits for a leader until its timeout', async () => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('orders', 1, [1])]);
    fixture.log.isLive = false;
    fixture.time.timers.after(2_000, () => (fixture.log.isLive = true));
    expect((await fixture.call('TopicService/GetTopic', ORDERS)).failure).toBeUndefined();
    fixture.log.isLive = false;
    const { failure } = await fixture.call('TopicService/GetTopic', ORDERS);
    expect(failure).toMatchObject({ code: 'LEADER_NOT_AVAILABLE', message: expect.stringContaining('STALE') });
  });

  it('is rejected if its consistency level is unknown', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    const { failure } = await fixture.call('ClusterService/GetCluster', { readConsistency: 7 });
    expect(failure).toMatchObject({ code: 'INVALID_REQUEST', violations: [{ field: 'read_consistency' }] });
  });

  it('of configs also makes the broker catch up, unless it may be stale', async () => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('orders', 1, [1])]);
    const requested: number[] = [];
    const handler = served(brokerAdminRpcs.listTopicConfigs, ({ metadataEnd }) => {
      requested.push(metadataEnd);
      return success({ configs: [] });
    });
    fixture.server('broker1', 9094, handler);
    const parent = ORDERS.name;
    await fixture.call('TopicService/ListTopicConfigs', { parent });
    await fixture.call('TopicService/ListTopicConfigs', { parent, readConsistency: STALE });
    expect(requested).toEqual([fixture.log.end, 0]);
  });

  it.each([
    ['ClusterService/GetCluster', {}],
    ['ClusterService/ListFeatures', {}],
    ['ClusterService/GetFeature', { name: 'features/kraft.version' }],
    ['BrokerService/ListBrokers', {}],
    ['BrokerService/GetBroker', { name: 'brokers/1' }],
    ['TopicService/GetTopic', ORDERS],
    ['TopicService/ListTopics', {}],
    ['TopicService/ListPartitions', { parent: 'topics/orders' }],
    ['TopicService/ListReassignments', { parent: 'topics/-' }],
  ])('by %s is linearizable unless it may be stale', async (method, request) => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('orders', 1, [1])]);
    fixture.log.isLive = false;
    expect((await fixture.call(method, request)).failure?.code).toBe('LEADER_NOT_AVAILABLE');
    expect((await fixture.call(method, { ...request, readConsistency: STALE })).failure).toBeUndefined();
  });
});

import { createTopicsRpc } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import { GatewayFixture, topic } from '../testing/gateway-fixture';

const PARTITIONS = 20;

/**
 * Each request changes `PARTITIONS` partitions, which is more than the 11 that a rate of 1 allows in the quota window.
 */
const MUTATIONS = {
  CreateTopic: { topic: { name: 'topics/new', partitionCount: PARTITIONS } },
  AddPartitions: { name: 'topics/orders', partitionCount: 2 * PARTITIONS },
  DeleteTopic: { name: 'topics/orders' },
};

it.each(Object.entries(MUTATIONS))('%s counts against controller_mutation_rate', async (method, request) => {
  const fixture = await GatewayFixture.with([
    ...topic('orders', 1, Array<number>(PARTITIONS).fill(1)),
    { type: 'ClientQuotaRecord', entity: { user: 'ANONYMOUS' }, key: 'controller_mutation_rate', value: 1 },
  ]);
  const errorOf = async () => (await fixture.call(`TopicService/${method}`, request)).failure?.code;
  // The fixture has no active controller, so NOT_CONTROLLER means that the gateway has forwarded the request.
  expect(await errorOf()).toBe('NOT_CONTROLLER');
  expect(await errorOf()).toBe('THROTTLING_QUOTA_EXCEEDED');
  await fixture.time.advance(10_000);
  expect(await errorOf()).toBe('NOT_CONTROLLER');
});

it("charges the controller's num.partitions, not the gateway's, for a topic without a partition count", async () => {
  const fixture = await GatewayFixture.with([
    { type: 'ClientQuotaRecord', entity: { user: 'ANONYMOUS' }, key: 'controller_mutation_rate', value: 1 },
  ]);
  const topics = [{ name: 'new', result: success({ partitions: PARTITIONS, replicationFactor: 1, configs: [] }) }];
  fixture.controller(createTopicsRpc, () => success({ topics, metadataOffset: -1 } as never));
  const errorOf = async () =>
    (await fixture.call('TopicService/CreateTopic', { topic: { name: 'topics/new' } })).failure?.code;
  expect([await errorOf(), await errorOf()]).toEqual([undefined, 'THROTTLING_QUOTA_EXCEEDED']);
});

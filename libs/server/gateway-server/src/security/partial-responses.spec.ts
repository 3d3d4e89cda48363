import { brokerAdminRpcs, brokerNodeRpcs, nodeRpcs } from '@milena/cluster-protocol';
import { offset, success } from '@milena/model';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

const RESOURCE_NAMES = { TOPIC: 'orders', CLUSTER: 'kafka-cluster' };
type Grant = readonly ['ALL' | 'DESCRIBE', keyof typeof RESOURCE_NAMES];

/** A cluster with one broker and the topic `orders`, whose caller has only these ACLs. */
async function granted(...grants: readonly Grant[]): Promise<GatewayFixture> {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
  const acl = {
    type: 'AccessControlEntryRecord',
    patternType: 'LITERAL',
    principal: 'User:*',
    host: '*',
    permissionType: 'ALLOW',
  } as const;
  fixture.log.commit([
    broker(1),
    ...topic('orders', 1, [1]),
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders', name: 'retention.ms', value: '5' },
    ...grants.map(([operation, resourceType]) => ({
      ...acl,
      operation,
      resourceType,
      resourceName: RESOURCE_NAMES[resourceType],
    })),
  ]);
  await fixture.pollReadiness(2);
  const log = {
    logStartOffset: offset(0),
    logEndOffset: offset(9),
    highWatermark: offset(9),
    sizeBytes: 77,
    epochStarts: [],
  };
  const configs = [{ key: 'node.id', value: '1', origin: 'server.properties:1' }];
  fixture.server(
    'broker1',
    9094,
    served(brokerAdminRpcs.getTopicSizes, () =>
      success({ topics: [{ topic: 'orders', replicaBytes: 77, leaderBytes: 77, leaderCount: 1 }] }),
    ),
    served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
      success({ logs: partitions.map((topicPartition) => ({ topicPartition, ...log, isLeader: true })) }),
    ),
    served(brokerNodeRpcs.callNode, () =>
      success({
        response: nodeRpcs.getDiagnostics.encodeResponse({ configs, metrics: '', omittedMetrics: [], warnings: [] }),
      }),
    ),
  );
  return fixture;
}

it("returns a node's configs to a cluster administrator who has no topic ACL", async () => {
  const fixture = await granted(['ALL', 'CLUSTER']);
  const diagnostics = await fixture.call('NodeService/GetNodeDiagnostics', { name: 'nodes/1' });
  expect(diagnostics).toMatchObject({ configs: [{ key: 'node.id' }] });
});

it.each([
  ['GetTopic', { name: 'topics/orders' }, 'topic'],
  ['ListTopics', {}, 'topics.0'],
])('%s returns configs only with DESCRIBE_CONFIGS on the topic', async (method, request, path) => {
  const call = async (grant: Grant) => (await granted(grant)).call(`TopicService/${method}`, request);
  expect(await call(['ALL', 'TOPIC'])).toHaveProperty(`${path}.configs`);
  const described = await call(['DESCRIBE', 'TOPIC']);
  expect(described).toHaveProperty(`${path}.name`);
  expect(described).not.toHaveProperty(`${path}.configs`);
});

it.each([{ includeSizes: true }, { filter: 'size_bytes > 5' }, { orderBy: 'disk_bytes' }])(
  'ListTopics with %j requires DESCRIBE on the cluster',
  async (request) => {
    const denied = await (await granted(['ALL', 'TOPIC'])).call('TopicService/ListTopics', request);
    expect(denied.failure?.code).toBe('CLUSTER_AUTHORIZATION_FAILED');
    const fixture = await granted(['ALL', 'TOPIC'], ['DESCRIBE', 'CLUSTER']);
    expect(await fixture.call('TopicService/ListTopics', request)).toMatchObject({ topics: [{ sizeBytes: '77' }] });
  },
);

it('ListPartitions returns offsets, but no size, without DESCRIBE on the cluster', async () => {
  const request = { parent: 'topics/orders', includeLogs: true };
  const call = async (...grants: Grant[]) => (await granted(...grants)).call('TopicService/ListPartitions', request);
  expect(await call(['ALL', 'TOPIC'])).toHaveProperty('partitions.0.log', {
    logStartOffset: '0',
    highWatermark: '9',
    logEndOffset: '9',
  });
  expect(await call(['ALL', 'TOPIC'], ['DESCRIBE', 'CLUSTER'])).toHaveProperty('partitions.0.log.sizeBytes', '77');
});

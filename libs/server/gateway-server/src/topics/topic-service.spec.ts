import {
  brokerAdminRpcs,
  createPartitionsRpc,
  createTopicsRpc,
  deleteTopicsRpc,
  incrementalAlterConfigsRpc,
} from '@milena/cluster-protocol';
import { failure, NO_OFFSET, offset, success } from '@milena/model';
import { broker, GatewayFixture, served, testUuid, topic, topicConfig } from '../testing/gateway-fixture';

const orders = { name: 'topics/orders', uid: testUuid(1), partitionCount: 2, replicationFactor: 2 };

describe('TopicService, reads', () => {
  it('describes a topic with its config overrides', async () => {
    const fixture = await GatewayFixture.with([
      ...topic('orders', 1, [1, 2]),
      topicConfig('orders', 'retention.ms', '5'),
    ]);
    expect(await fixture.call('TopicService/GetTopic', { name: 'topics/orders' })).toEqual({
      topic: { ...orders, configs: { 'retention.ms': '5' } },
    });
    const { failure: failed } = await fixture.call('TopicService/GetTopic', { name: 'topics/none' });
    expect(failed).toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION', about: { topic: 'topics/none' } });
  });

  it('lists topics by name, and internal topics only on request', async () => {
    const fixture = await GatewayFixture.with([
      ...topic('b', 1, [1]),
      ...topic('a', 2, [1]),
      ...topic('__consumer_offsets', 3, [1]),
    ]);
    const namesOf = (response: Record<string, unknown>) =>
      (response['topics'] as { name: string }[]).map(({ name }) => name);
    const first = await fixture.call('TopicService/ListTopics', { pageSize: 1 });
    const pageToken = first['nextPageToken'];
    const second = await fixture.call('TopicService/ListTopics', { pageSize: 1, pageToken });
    expect([namesOf(first), namesOf(second), second['nextPageToken']]).toEqual([['topics/a'], ['topics/b'], undefined]);
    const all = await fixture.call('TopicService/ListTopics', { includeInternal: true });
    expect(namesOf(all)).toEqual(['topics/__consumer_offsets', 'topics/a', 'topics/b']);
    const other = await fixture.call('TopicService/ListTopics', { includeInternal: true, pageToken });
    expect(other.failure?.violations).toMatchObject([{ field: 'page_token' }]);
  });

  it("lists partitions with their leaders' logs, and names the leaders that did not respond", async () => {
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, 2, -1])]);
    const log = {
      logStartOffset: offset(0),
      logEndOffset: offset(9),
      highWatermark: offset(8),
      sizeBytes: 77,
      epochStarts: [],
    };
    const handler = served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
      success({ logs: partitions.map((topicPartition) => ({ topicPartition, ...log, isLeader: true })) }),
    );
    fixture.server('broker1', 9094, handler);
    fixture.network.join('broker2');
    const partition = { leaderEpoch: 5, partitionEpoch: 7, replicaIds: [1, 2] };
    const name = (index: number) => `topics/orders/partitions/${index}`;
    expect(await fixture.call('TopicService/ListPartitions', { parent: 'topics/orders', includeLogs: true })).toEqual({
      totalSize: 3,
      partitions: [
        {
          name: name(0),
          partitionIndex: 0,
          leaderId: 1,
          ...partition,
          isrIds: [1, 2],
          log: { logStartOffset: '0', highWatermark: '8', logEndOffset: '9', sizeBytes: '77' },
        },
        { name: name(1), partitionIndex: 1, leaderId: 2, ...partition, isrIds: [1, 2] },
        { name: name(2), partitionIndex: 2, ...partition, isrIds: [2] },
      ],
      unreachable: ['brokers/2'],
    });
    const { partitions } = await fixture.call('TopicService/ListPartitions', { parent: 'topics/orders', pageSize: 2 });
    expect(partitions).toHaveLength(2);
  });

  it('queries the next broker for the configs if one does not respond', async () => {
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [2])]);
    fixture.network.join('broker2');
    const configs = [
      { key: 'retention.ms', value: '5', source: 1 },
      { key: 'segment.bytes', value: '6', source: 4 },
      { key: 'segment.ms', value: undefined, source: 5 },
    ];
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listTopicConfigs, () => success({ configs })),
    );
    const listed = await fixture.call('TopicService/ListTopicConfigs', { parent: 'topics/orders', pageSize: 2 });
    expect(listed['configs']).toMatchObject([
      { name: 'topics/orders/configs/retention.ms', value: '5', source: 'CONFIG_SOURCE_TOPIC' },
      {
        key: 'segment.bytes',
        value: '6',
        source: 'CONFIG_SOURCE_STATIC',
        documentation: expect.stringContaining('egment'),
      },
    ]);
    const one = await fixture.call('TopicService/GetTopicConfig', { name: 'topics/orders/configs/segment.ms' });
    expect(one['config']).toMatchObject({ key: 'segment.ms', source: 'CONFIG_SOURCE_DEFAULT' });
    expect(one['config']).not.toHaveProperty('value');
    const none = await fixture.call('TopicService/GetTopicConfig', { name: 'topics/orders/configs/none' });
    expect(none.failure?.code).toBe('INVALID_CONFIG');
  });
});

describe('TopicService, writes', () => {
  it('rejects a negative count, although -1 means the default in Kafka', async () => {
    const fixture = await GatewayFixture.with();
    for (const [counts, code] of [
      [{ partitionCount: -1 }, 'INVALID_PARTITIONS'],
      [{ replicationFactor: -1 }, 'INVALID_REPLICATION_FACTOR'],
    ] as const) {
      const { failure: failed } = await fixture.call('TopicService/CreateTopic', {
        topic: { name: 'topics/t', ...counts },
      });
      expect(failed?.code).toBe(code);
    }
  });

  const created = success({ topicId: testUuid(1), partitions: 2, replicationFactor: 2, configs: [] });

  it('creates a topic, and responds once reads can see it', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    const trace = { traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' };
    const requested: unknown[] = [];
    fixture.controller(createTopicsRpc, (request, caused) => {
      requested.push([request, caused]);
      const metadataOffset = fixture.log.commit(topic('orders', 1, [1, 2]), { sendsAssignment: false });
      fixture.time.timers.after(500, () => fixture.log.catchUp());
      return success({ topics: [{ name: 'orders', result: created }], metadataOffset });
    });
    const startedMs = fixture.time.nowMs();
    const request = { topic: { name: 'topics/orders', partitionCount: 2, configs: { 'retention.ms': '5' } } };
    const response = await fixture.call('TopicService/CreateTopic', request, trace);
    expect(fixture.time.nowMs() - startedMs).toBeGreaterThanOrEqual(500);
    expect(response).toEqual({ topic: orders, metadataOffset: '3' });
    expect(requested).toEqual([
      [
        {
          principal: 'User:ANONYMOUS',
          topics: [
            {
              name: 'orders',
              partitions: 2,
              replicationFactor: -1,
              assignments: [],
              configs: [{ name: 'retention.ms', value: '5' }],
            },
          ],
          timeoutMs: 15_000,
          validateOnly: false,
        },
        trace,
      ],
    ]);
  });

  it('responds after a timeout even if its image does not catch up', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    fixture.controller(createTopicsRpc, () =>
      success({ topics: [{ name: 'orders', result: created }], metadataOffset: offset(100) }),
    );
    const response = await fixture.call('TopicService/CreateTopic', { topic: { name: 'topics/orders' } });
    expect(response).toMatchObject({ topic: orders, metadataOffset: '100' });
  });

  it('returns the created topic even if its name has since been reused', async () => {
    const fixture = await GatewayFixture.with();
    fixture.controller(createTopicsRpc, () => {
      const metadataOffset = fixture.log.commit(topic('orders', 7, [1]));
      fixture.log.commit([{ type: 'RemoveTopicRecord', topicId: testUuid(7) }]);
      fixture.log.commit(topic('orders', 8, [1]));
      const result = success({ topicId: testUuid(7), partitions: 1, replicationFactor: 1, configs: [] });
      return success({ topics: [{ name: 'orders', result }], metadataOffset });
    });
    const response = await fixture.call('TopicService/CreateTopic', { topic: { name: 'topics/orders' } });
    expect(response).toMatchObject({ topic: { uid: testUuid(7) } });
  });

  it('only validates with validate_only', async () => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('old', 9, [1])]);
    const checked = success({ topicId: undefined, partitions: 3, replicationFactor: 1, configs: [] });
    fixture.controller(createTopicsRpc, ({ validateOnly }) =>
      validateOnly
        ? success({ topics: [{ name: 'orders', result: checked }], metadataOffset: NO_OFFSET })
        : failure('UNKNOWN_SERVER_ERROR', 'not meant to create'),
    );
    const request = { topic: { name: 'topics/orders' }, validateOnly: true };
    expect(await fixture.call('TopicService/CreateTopic', request)).toEqual({
      topic: { name: 'topics/orders', partitionCount: 3, replicationFactor: 1 },
    });
    const check = (name: string) => fixture.call('TopicService/DeleteTopic', { name, validateOnly: true });
    expect(await check('topics/old')).toEqual({});
    expect((await check('topics/none')).failure?.code).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    const protection = { name: 'schema.registry.topic.protected', value: 'true' };
    fixture.log.commit([{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'old', ...protection }]);
    await fixture.pollReadiness();
    expect((await check('topics/old')).failure?.code).toBe('POLICY_VIOLATION');
  });

  it("names the field that caused the controller's error", async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    fixture.controller(createTopicsRpc, () => {
      const result = failure('INVALID_REPLICATION_FACTOR', 'only 1 broker');
      return success({ topics: [{ name: 'orders', result }], metadataOffset: NO_OFFSET });
    });
    const request = { topic: { name: 'topics/orders', replicationFactor: 3 } };
    expect((await fixture.call('TopicService/CreateTopic', request)).failure).toEqual({
      code: 'INVALID_REPLICATION_FACTOR',
      message: 'only 1 broker',
      about: { topic: 'topics/orders' },
      violations: [{ field: 'topic.replication_factor', description: 'only 1 broker' }],
    });
  });

  it.each([
    ['CreateTopic', {}, 'topic'],
    ['CreateTopic', { topic: { name: 'orders' } }, 'topic.name'],
    ['CreateTopic', { topic: { name: 'topics/__consumer_offsets' } }, 'topic.name'],
    [
      'CreateTopic',
      { topic: { name: 'topics/a', partitionCount: 1 }, assignments: [{ replicaIds: [1] }] },
      'assignments',
    ],
    ['DeleteTopic', { name: 'orders' }, 'name'],
    ['AddPartitions', { name: 'topics/orders' }, 'partition_count'],
    ['UpdateTopicConfigs', { name: 'topics/orders' }, 'set'],
    ['UpdateTopicConfigs', { name: 'topics/orders', alterations: [{ operation: 1 }] }, 'alterations[0].key'],
    ['UpdateTopicConfigs', { name: 'topics/orders', alterations: [{ key: 'a' }] }, 'alterations[0].operation'],
  ])('%s rejects %j without contacting the controller', async (method, request, field) => {
    const fixture = await GatewayFixture.with(topic('orders', 1, [1]));
    const { failure: failed } = await fixture.call(`TopicService/${method}`, request);
    expect(failed?.violations).toMatchObject([{ field }]);
  });

  it('deletes a topic', async () => {
    const fixture = await GatewayFixture.with(topic('orders', 1, [1]));
    fixture.controller(deleteTopicsRpc, ({ topics }) => {
      const metadataOffset = fixture.log.commit([{ type: 'RemoveTopicRecord', topicId: testUuid(1) }]);
      return success({ topics: topics.map((each) => ({ ...each, result: success(null) })), metadataOffset });
    });
    expect(await fixture.call('TopicService/DeleteTopic', { name: 'topics/orders' })).toEqual({ metadataOffset: '2' });
    const { failure: failed } = await fixture.call('TopicService/GetTopic', { name: 'topics/orders' });
    expect(failed?.code).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });

  it('adds partitions with a manual replica assignment', async () => {
    const fixture = await GatewayFixture.with(topic('orders', 1, [1]));
    const requested: unknown[] = [];
    fixture.controller(createPartitionsRpc, ({ topics }) => {
      requested.push(topics);
      return success({ topics: [{ name: 'orders', result: success(null) }], metadataOffset: fixture.log.end });
    });
    const responded = fixture.call('TopicService/AddPartitions', {
      name: 'topics/orders',
      partitionCount: 2,
      assignments: [{ replicaIds: [2, 1] }],
    });
    fixture.log.commit(topic('orders', 1, [1, 2]).slice(2));
    expect(await responded).toEqual({ topic: orders, metadataOffset: '2' });
    expect(requested).toEqual([[{ name: 'orders', count: 2, assignments: [[2, 1]] }]]);
  });

  it('changes individual configs', async () => {
    const fixture = await GatewayFixture.with([...topic('orders', 1, [1]), topicConfig('orders', 'retention.ms', '5')]);
    const requested: unknown[] = [];
    fixture.controller(incrementalAlterConfigsRpc, ({ resources }) => {
      requested.push(...resources);
      const metadataOffset = fixture.log.commit([topicConfig('orders', 'segment.ms', '7')]);
      return success({ resources: [{ resource: resources[0]!.resource, result: success(null) }], metadataOffset });
    });
    const alterations = [
      { key: 'segment.ms', operation: 1, value: '7' },
      { key: 'flush.ms', operation: 2 },
      { key: 'cleanup.policy', operation: 3, value: 'compact' },
      { key: 'cleanup.policy', operation: 4, value: 'delete' },
    ];
    const response = await fixture.call('TopicService/UpdateTopicConfigs', { name: 'topics/orders', alterations });
    expect(response).toEqual({
      configs: { 'retention.ms': '5', 'segment.ms': '7' },
      metadataOffset: '3',
      warnings: [expect.stringContaining('flush.ms is not set')],
    });
    expect(requested).toEqual([
      {
        resource: { type: 'TOPIC', name: 'orders' },
        changes: [
          { name: 'segment.ms', operation: 'SET', value: '7' },
          { name: 'flush.ms', operation: 'DELETE', value: undefined },
          { name: 'cleanup.policy', operation: 'APPEND', value: 'compact' },
          { name: 'cleanup.policy', operation: 'SUBTRACT', value: 'delete' },
        ],
      },
    ]);
  });

  it('fails if there is no active controller', async () => {
    const fixture = await GatewayFixture.with(topic('orders', 1, [1]));
    const { failure: failed } = await fixture.call('TopicService/DeleteTopic', { name: 'topics/orders' });
    expect(failed).toMatchObject({ code: 'NOT_CONTROLLER', about: { topic: 'topics/orders' } });
  });
});

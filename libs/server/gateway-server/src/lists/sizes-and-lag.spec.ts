import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { offset, success } from '@milena/model';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

const cluster = [
  broker(1),
  broker(2),
  ...topic('__consumer_offsets', 9, [1]),
  ...topic('a', 1, [1]),
  ...topic('b', 2, [1]),
  ...topic('split', 3, [1, 2]),
];

it('sorts topics by size, and reports no size for a topic whose leaders or replicas did not all respond', async () => {
  const fixture = await GatewayFixture.with(cluster);
  const sizes = Object.entries({ a: 5, b: 7, split: 9 }).map(([name, bytes]) => ({
    topic: name,
    replicaBytes: 2 * bytes,
    leaderBytes: bytes,
    leaderCount: 1,
  }));
  fixture.server(
    'broker1',
    9094,
    served(brokerAdminRpcs.getTopicSizes, () => success({ topics: sizes })),
  );
  const { topics, unreachable } = await fixture.call('TopicService/ListTopics', { orderBy: 'size_bytes desc' });
  const shown = (topics as Record<string, string>[]).map(({ name, sizeBytes, diskBytes }) => [
    name,
    sizeBytes,
    diskBytes,
  ]);
  expect(shown).toEqual([
    ['topics/b', '7', undefined],
    ['topics/a', '5', undefined],
    ['topics/split', undefined, undefined],
  ]);
  expect(unreachable).toEqual(['brokers/2']);

  const ofB = [{ topic: 'b', replicaBytes: 1, leaderBytes: 0, leaderCount: 0 }];
  fixture.server(
    'broker2',
    9094,
    served(brokerAdminRpcs.getTopicSizes, () => success({ topics: ofB })),
  );
  const complete = await fixture.call('TopicService/ListTopics', { filter: 'disk_bytes = 15' });
  expect(complete['topics']).toMatchObject([{ name: 'topics/b', diskBytes: '15' }]);
});

describe('ListGroups and ListTopics with lag', () => {
  const at = (name: string, committed: number, partition = 0) => ({
    topicPartition: { topic: name, partition },
    offset: committed,
    leaderEpoch: -1,
    metadata: '',
  });

  async function lags(fixture: GatewayFixture, offsets: Record<string, ReturnType<typeof at>[]>, request: object) {
    const groups = Object.keys(offsets)
      .sort()
      .map((groupId) => ({ groupId, type: 'classic', protocolType: '', state: 'Empty', memberCount: 0 }));
    const log = {
      logStartOffset: offset(0),
      logEndOffset: offset(9000),
      highWatermark: offset(9000),
      sizeBytes: 0,
      epochStarts: [],
    };
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listGroups, ({ after, limit }) =>
        success({
          errorCode: 0,
          groups: groups.filter(({ groupId }) => groupId > after).slice(0, limit),
          totalCount: groups.length,
        }),
      ),
      served(brokerAdminRpcs.batchGetGroupOffsets, ({ groupIds }) =>
        success({
          groups: groupIds.slice(0, 700).map((id) => ({ errorCode: 0, errorMessage: '', offsets: offsets[id]! })),
        }),
      ),
      served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
        success({ logs: partitions.map((topicPartition) => ({ ...log, topicPartition, isLeader: true })) }),
      ),
    );
    const response = await fixture.call('GroupService/ListGroups', { ...request });
    return (response['groups'] as Record<string, string>[]).map(({ groupId, lag }) => `${groupId}=${lag}`);
  }

  async function topicLags(fixture: GatewayFixture, request: object) {
    const { topics } = await fixture.call('TopicService/ListTopics', { ...request });
    return (topics as Record<string, string>[]).map(({ name, lag }) => `${name!.slice('topics/'.length)}=${lag}`);
  }

  it('finds the highest lag among more groups than a broker returns at once', async () => {
    const offsets = Object.fromEntries(
      Array.from({ length: 2500 }, (_, index) => [`g${1000 + index}`, [at('a', 8000 - index)]]),
    );
    const found = await lags(await GatewayFixture.with(cluster), offsets, { orderBy: 'lag desc', pageSize: 2 });
    expect(found).toEqual(['g3499=3499', 'g3498=3498']);
  });

  it('takes the lag of a share group from its coordinator, ignores deleted topics, and does not guess', async () => {
    const share = { ...at('a', 0), shareLag: 4 };
    const offsets = {
      old: [at('a', 8999), at('deleted', 0)],
      share: [share],
      unknown: [at('a', 0), at('split', 0, 1)],
    };
    expect(await lags(await GatewayFixture.with(cluster), offsets, { includeLag: true })).toEqual([
      'old=1',
      'share=4',
      'unknown=undefined',
    ]);
  });

  it('lists the partitions without a commit, missed records, and no lag from a stale high watermark', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const offsets = [at('a', 4), { ...at('b', 0), isUncommitted: true }, at('split', 20)];
    const log = {
      logStartOffset: offset(10),
      logEndOffset: offset(30),
      highWatermark: offset(20),
      sizeBytes: 0,
      epochStarts: [],
      isLeader: true,
    };
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listGroupOffsets, ({ includeUncommitted }) =>
        success({
          offsets: offsets.filter((each) => includeUncommitted || !('isUncommitted' in each)),
          topicCounts: [],
        }),
      ),
      served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
        success({
          logs: partitions.map((each) => ({
            ...log,
            topicPartition: each,
            isHighWatermarkStale: each.topic === 'split',
          })),
        }),
      ),
    );
    const response = await fixture.call('GroupService/ListGroupOffsets', { parent: 'groups/g', orderBy: 'lag desc' });
    const listed = response['offsets'] as Record<string, string>[];
    expect(
      listed.map((each) => [each['topic'], each['committedOffset'], each['lag'], each['missedRecordCount']]),
    ).toEqual([
      ['topics/split', '20', undefined, undefined],
      ['topics/a', '4', '10', '6'],
      ['topics/b', undefined, '10', undefined],
    ]);
  });

  it('lists only the groups of a topic, with their lag in it', async () => {
    const offsets = { aOnly: [at('a', 0)], both: [at('a', 0), at('b', 8990)], none: [] };
    const fixture = await GatewayFixture.with(cluster);
    expect(await lags(fixture, offsets, { topic: 'topics/b', pageSize: 1 })).toEqual(['both=10']);
  });

  it('reports the highest lag of each topic, and none if the lag of one group is unknown', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const offsets = { fast: [at('a', 8999), at('split', 0)], slow: [at('a', 8000), at('b', 7000), at('split', 0, 1)] };
    await lags(fixture, offsets, {});
    expect(await topicLags(fixture, { includeLag: true })).toEqual(['a=1000', 'b=2000', 'split=undefined']);
    expect(await topicLags(fixture, { orderBy: 'lag desc', pageSize: 2 })).toEqual(['split=undefined', 'b=2000']);
  });

  it('counts an unknown lag as the highest in a filter and an order, but not that of a group without topics', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const offsets = { done: [at('a', 9000)], none: [], slow: [at('a', 0)], unknown: [at('split', 0, 1)] };
    const request = { filter: 'lag > 0', orderBy: 'lag desc' };
    expect(await lags(fixture, offsets, request)).toEqual(['unknown=undefined', 'slow=9000']);
    expect(await topicLags(fixture, { filter: 'NOT lag > 0' })).toEqual(['b=undefined']);
  });

  it('reports no lag of a topic while a coordinator does not respond', async () => {
    const fixture = await GatewayFixture.with([
      broker(1),
      broker(2),
      ...topic('__consumer_offsets', 9, [1, 2]),
      ...topic('a', 1, [1]),
    ]);
    await lags(fixture, { done: [at('a', 9000)] }, {});
    expect(await topicLags(fixture, { includeLag: true })).toEqual(['a=undefined']);
  });

  it('reveals nothing about groups and topics that the caller may not describe', async () => {
    const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
    const acl = {
      type: 'AccessControlEntryRecord',
      patternType: 'LITERAL',
      principal: 'User:*',
      host: '*',
      operation: 'DESCRIBE',
      permissionType: 'ALLOW',
    } as const;
    fixture.log.commit([
      ...cluster,
      { ...acl, resourceType: 'CLUSTER', resourceName: 'kafka-cluster' },
      { ...acl, resourceType: 'GROUP', resourceName: 'mine' },
      { ...acl, resourceType: 'TOPIC', resourceName: 'a' },
    ]);
    await fixture.pollReadiness(2);
    const offsets = { mine: [at('a', 8999), at('b', 0)], other: [at('a', 0)] };
    expect(await lags(fixture, offsets, { includeLag: true })).toEqual(['mine=1', 'other=undefined']);
    expect(await topicLags(fixture, { includeLag: true })).toEqual(['a=1']);
  });
});

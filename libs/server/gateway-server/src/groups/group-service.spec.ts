import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import { errorCode, failure, groupPartition, NO_EPOCH, offset, success } from '@milena/model';
import { LogPosition } from '@milena/proto/admin/group';
import { broker, GatewayFixture, served, testUuid, topic } from '../testing/gateway-fixture';

/** Two brokers; partitions 0 and 1 of `__consumer_offsets` are led by brokers 1 and 2. */
const cluster = [broker(1), broker(2), ...topic('__consumer_offsets', 9, [1, 2]), ...topic('orders', 1, [1, 2])];
/** Group ids whose coordinators are brokers 1 and 2, respectively. */
const [atOne, atTwo] = [0, 1].map((wanted) => {
  const index = Array.from({ length: 100 }, (_, each) => each).find(
    (each) => groupPartition(`g${each}`, { partitionCount: 2, hasLegacyKeyHash: false }) === wanted,
  );
  return `g${index}`;
}) as [string, string];

const member = {
  memberId: 'm-1',
  groupInstanceId: 'static-1',
  clientId: 'app',
  clientHost: '/10.0.0.1',
  metadata: consumerSubscription.encode(1, { topics: ['orders', 'audit'], ownedPartitions: [] }),
  assignment: consumerAssignment.encode(0, { assignedPartitions: [{ topic: 'orders', partitions: [1, 0] }] }),
};
const stable = { state: 'Stable', type: 'classic', protocolType: 'consumer', protocolName: 'range', members: [member] };

describe('GroupService', () => {
  it('lists the groups of all coordinators by id, page by page', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const at = (...ids: string[]) =>
      served(brokerAdminRpcs.listGroups, ({ after, limit }) => {
        const groups = ids.map((groupId) => ({
          groupId,
          type: 'classic',
          protocolType: 'consumer',
          state: 'Empty',
          memberCount: 0,
        }));
        return success({
          errorCode: 0,
          groups: groups.filter(({ groupId }) => groupId > after).slice(0, limit),
          totalCount: ids.length,
        });
      });
    fixture.server('broker1', 9094, at('a', 'd'));
    fixture.server('broker2', 9094, at('b', 'c'));
    const first = await fixture.call('GroupService/ListGroups', { pageSize: 3 });
    expect(first['groups']).toMatchObject([
      { name: 'groups/a', groupId: 'a', state: 'GROUP_STATE_EMPTY', coordinatorId: 1 },
      { groupId: 'b', coordinatorId: 2 },
      { groupId: 'c' },
    ]);
    const second = await fixture.call('GroupService/ListGroups', { pageSize: 3, pageToken: first['nextPageToken'] });
    expect(second).toMatchObject({ groups: [{ groupId: 'd' }], totalSize: 4 });
    expect(second).not.toHaveProperty('nextPageToken');
  });

  it.each([
    ['name = "groups/team/b"', ['team/b']],
    ['name = "groups/team/*"', ['team/a', 'team/b']],
    ['name = "team/b"', []],
  ])('selects by resource name with the filter %s', async (filter, ids) => {
    const fixture = await GatewayFixture.with(cluster);
    const group = { type: 'classic', protocolType: 'consumer', state: 'Empty', memberCount: 0 };
    const at = (...groupIds: string[]) =>
      served(brokerAdminRpcs.listGroups, ({ after }) => {
        const groups = groupIds.filter((groupId) => groupId > after).map((groupId) => ({ ...group, groupId }));
        return success({ errorCode: 0, groups, totalCount: groupIds.length });
      });
    fixture.server('broker1', 9094, at('other', 'team/b'));
    fixture.server('broker2', 9094, at('team/a'));
    const { groups = [], totalSize } = await fixture.call('GroupService/ListGroups', { filter });
    expect([totalSize, groups]).toMatchObject([ids.length, ids.map((groupId) => ({ groupId }))]);
  });

  it('forwards the state filter, and rejects unknown states', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const requested: unknown[] = [];
    const handler = served(brokerAdminRpcs.listGroups, ({ states }) => {
      requested.push(states);
      return success({ errorCode: 0, groups: [], totalCount: 0 });
    });
    fixture.server('broker1', 9094, handler);
    fixture.server('broker2', 9094, handler);
    await fixture.call('GroupService/ListGroups', { states: [4, 1] });
    expect(requested).toEqual([
      ['Empty', 'Stable'],
      ['Empty', 'Stable'],
    ]);
    const { failure: failed } = await fixture.call('GroupService/ListGroups', { states: [99] });
    expect(failed?.violations).toMatchObject([{ field: 'states[0]' }]);
  });

  it('reports missing groups: unresponsive brokers, loading brokers, and partitions without a leader', async () => {
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('__consumer_offsets', 9, [1, 2, -1])]);
    fixture.network.join('broker1');
    const loading = served(brokerAdminRpcs.listGroups, () =>
      success({ errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'), groups: [], totalCount: 0 }),
    );
    fixture.server('broker2', 9094, loading);
    expect(await fixture.call('GroupService/ListGroups')).toEqual({
      totalSize: 0,
      unreachable: ['brokers/1', 'brokers/2', 'topics/__consumer_offsets/partitions/2'],
    });
  });

  it('lists no groups in a cluster that has never had one', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    expect(await fixture.call('GroupService/ListGroups')).toEqual({ totalSize: 0 });
    const { failure: failed } = await fixture.call('GroupService/GetGroup', { name: 'groups/a' });
    expect(failed).toMatchObject({ code: 'GROUP_ID_NOT_FOUND', about: { group: 'groups/a' } });
  });

  it("describes a group with its members' subscriptions and assignments", async () => {
    const fixture = await GatewayFixture.with(cluster);
    fixture.server(
      'broker2',
      9094,
      served(brokerAdminRpcs.describeGroup, () => success(stable)),
    );
    expect(await fixture.call('GroupService/GetGroup', { name: `groups/${atTwo}` })).toEqual({
      group: {
        name: `groups/${atTwo}`,
        groupId: atTwo,
        type: 'GROUP_TYPE_CLASSIC',
        state: 'GROUP_STATE_STABLE',
        protocolType: 'consumer',
        protocolName: 'range',
        coordinatorId: 2,
        members: [
          {
            memberId: 'm-1',
            groupInstanceId: 'static-1',
            clientId: 'app',
            clientHost: '/10.0.0.1',
            subscribedTopics: ['topics/audit', 'topics/orders'],
            assignments: [{ topic: 'topics/orders', partitionIndexes: [0, 1] }],
          },
        ],
      },
    });
  });

  it('omits member metadata and assignments that cannot be decoded', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const garbage = {
      ...member,
      metadata: Buffer.from('garbage'),
      assignment: Buffer.from([0, 0, 127, 255, 255, 255]),
    };
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.describeGroup, () => success({ ...stable, members: [garbage] })),
    );
    const { group } = await fixture.call('GroupService/GetGroup', { name: `groups/${atOne}` });
    expect((group as { members: unknown[] }).members).toEqual([
      { memberId: 'm-1', groupInstanceId: 'static-1', clientId: 'app', clientHost: '/10.0.0.1' },
    ]);
  });

  it('follows a coordinator that moves, and times out if it keeps moving', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const moved = served(brokerAdminRpcs.describeGroup, () => failure('NOT_COORDINATOR', 'moved'));
    fixture.server('broker1', 9094, moved);
    fixture.server(
      'broker2',
      9094,
      served(brokerAdminRpcs.describeGroup, () => success(stable)),
    );
    fixture.time.timers.after(300, () => {
      const leader = { type: 'PartitionChangeRecord', topicId: testUuid(9), partitionId: 0, leader: 2 } as const;
      fixture.log.commit([leader]);
    });
    const { group } = await fixture.call('GroupService/GetGroup', { name: `groups/${atOne}` });
    expect(group).toMatchObject({ coordinatorId: 2 });

    const stuck = await GatewayFixture.with(cluster);
    stuck.server('broker1', 9094, moved);
    const startedMs = stuck.time.nowMs();
    const { failure: failed } = await stuck.call('GroupService/GetGroup', { name: `groups/${atOne}` });
    expect(failed?.code).toBe('NOT_COORDINATOR');
    expect(stuck.time.nowMs() - startedMs).toBeLessThan(4_000);
  });

  it('deletes a group, or only validates the deletion', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const deleted: string[] = [];
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.describeGroup, () => success(stable)),
      served(brokerAdminRpcs.deleteGroup, ({ groupId }) => {
        deleted.push(groupId);
        return success({});
      }),
    );
    const name = `groups/${atOne}`;
    const checked = await fixture.call('GroupService/DeleteGroup', { name, validateOnly: true });
    expect(checked.failure).toMatchObject({ code: 'NON_EMPTY_GROUP', about: { group: name } });
    expect(deleted).toEqual([]);
    expect(await fixture.call('GroupService/DeleteGroup', { name })).toEqual({});
    expect(deleted).toEqual([atOne]);
  });

  it('lists offsets with their lag behind the high watermark', async () => {
    const fixture = await GatewayFixture.with(cluster);
    const committed = (partition: number, next: number, leaderEpoch: number) => ({
      topicPartition: { topic: 'orders', partition },
      offset: offset(next),
      leaderEpoch,
      metadata: '',
    });
    const gone = { ...committed(0, 3, NO_EPOCH), topicPartition: { topic: 'deleted', partition: 0 } };
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listGroupOffsets, () =>
        success({ offsets: [gone, committed(0, 5, 4), committed(1, 6, NO_EPOCH)], topicCounts: [] }),
      ),
      served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
        success({
          logs: partitions.map((topicPartition) => ({
            topicPartition,
            logStartOffset: offset(0),
            logEndOffset: offset(12),
            highWatermark: offset(11),
            sizeBytes: 1,
            epochStarts: [],
            isLeader: true,
          })),
        }),
      ),
    );
    fixture.network.join('broker2');
    expect(await fixture.call('GroupService/ListGroupOffsets', { parent: `groups/${atOne}` })).toEqual({
      totalSize: 3,
      offsets: [
        { topic: 'topics/deleted', partitionIndex: 0, committedOffset: '3' },
        {
          topic: 'topics/orders',
          partitionIndex: 0,
          committedOffset: '5',
          leaderEpoch: 4,
          highWatermark: '11',
          lag: '6',
        },
        { topic: 'topics/orders', partitionIndex: 1, committedOffset: '6' },
      ],
      unreachable: ['brokers/2'],
    });
  });
});

describe('the offsets of a group', () => {
  const request = { name: `groups/${atOne}`, topic: 'topics/orders' };

  /** Starts a fixture whose partitions hold offsets 10 to 19, and in which every timestamp resolves to offset 15. */
  async function start(committed: readonly (readonly [string, number, bigint])[] = [], { exists = true } = {}) {
    const fixture = await GatewayFixture.with([...cluster, ...topic('audit', 3, [2])]);
    const offsets = committed.map(([name, partition, at]) => ({
      topicPartition: { topic: name, partition },
      leaderEpoch: NO_EPOCH,
      metadata: '',
      offset: at > Number.MAX_SAFE_INTEGER ? at : offset(Number(at)),
    }));
    const changes: unknown[] = [];
    const log = {
      logStartOffset: offset(10),
      logEndOffset: offset(21),
      highWatermark: offset(20),
      sizeBytes: 1,
      epochStarts: [],
      isLeader: true,
    };
    const ofLeader = [
      served(brokerAdminRpcs.describeReplicaLogs, ({ partitions }) =>
        success({ logs: partitions.map((topicPartition) => ({ ...log, topicPartition })) }),
      ),
      served(brokerAdminRpcs.findOffsets, ({ partitions }) =>
        success({ offsets: partitions.map((partition) => ({ partition, offset: offset(15) })) }),
      ),
    ];
    const note = (change: object) => success({ count: changes.push(change) });
    const empty = served(brokerAdminRpcs.describeGroup, () =>
      exists ? success({ ...stable, members: [] }) : failure('GROUP_ID_NOT_FOUND', 'no such group'),
    );
    fixture.server(
      'broker1',
      9094,
      ...ofLeader,
      empty,
      served(brokerAdminRpcs.listGroupOffsets, () => success({ offsets, topicCounts: [] })),
      served(brokerAdminRpcs.commitGroupOffsets, note),
      served(brokerAdminRpcs.deleteGroupOffsets, note),
    );
    fixture.server('broker2', 9094, ...ofLeader);
    return { fixture, changes };
  }

  it('have a lag that does not count deleted records', async () => {
    const { fixture } = await start([['orders', 0, 1n]]);
    expect(await fixture.call('GroupService/ListGroupOffsets', { parent: `groups/${atOne}` })).toMatchObject({
      offsets: [{ committedOffset: '1', highWatermark: '20', lag: '10' }],
    });
  });

  it.each([
    ['position', LogPosition.START, 10],
    ['position', LogPosition.END, 20],
    ['offset', 12n, 12],
    ['offset', 0n, 10],
    ['offset', 20n, 20],
    ['time', { seconds: 5n }, 15],
  ])('are reset by %s (%#), within the range of the log', async (kind, value, at) => {
    const { fixture, changes } = await start();
    const response = await fixture.call('GroupService/ResetGroupOffsets', {
      ...request,
      target: { case: kind, value },
    });
    expect(response['offsets']).toMatchObject([
      { committedOffset: `${at}` },
      { partitionIndex: 1, committedOffset: `${at}` },
    ]);
    expect(changes).toEqual([
      { groupId: atOne, topic: 'orders', offsets: [0, 1].map((partition) => ({ partition, offset: at })) },
    ]);
  });

  const target = { case: 'position', value: LogPosition.END };

  it.each([false, true])(
    'are reset with a warning only if the group is unknown (dry run: %s)',
    async (validateOnly) => {
      for (const exists of [true, false]) {
        const { fixture } = await start([], { exists });
        const { warnings } = await fixture.call('GroupService/ResetGroupOffsets', { ...request, target, validateOnly });
        expect(warnings).toEqual(exists ? undefined : [expect.stringContaining('was not found')]);
      }
    },
  );

  it.each([
    [{ target, validateOnly: true }, undefined],
    [{}, 'INVALID_REQUEST'],
    [{ target: { case: 'offset', value: -1n } }, 'INVALID_REQUEST'],
    [{ target: { case: 'offset', value: 1_710_072_000_000n } }, 'INVALID_REQUEST'],
    [{ target: { case: 'time', value: { seconds: 2n ** 62n } } }, 'INVALID_REQUEST'],
    [{ target, topic: 'topics/none' }, 'UNKNOWN_TOPIC_OR_PARTITION'],
    [{ target, partitionIndexes: [0, 2] }, 'UNKNOWN_TOPIC_OR_PARTITION'],
    [{ target, partitionIndexes: [-1] }, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ])('are unchanged if a reset is only validated or is rejected (%#)', async (fields, code) => {
    const { fixture, changes } = await start();
    expect((await fixture.call('GroupService/ResetGroupOffsets', { ...request, ...fields })).failure?.code).toBe(code);
    expect(changes).toEqual([]);
  });

  it.each([
    [15n, -3n, 12],
    [15n, -(2n ** 63n), 10],
    [15n, 2n ** 63n - 1n, 20],
    [2n ** 63n - 1n, 14n - 2n ** 63n, 13],
  ])('are shifted from %d by %d, only where the group has committed', async (from, value, to) => {
    const { fixture, changes } = await start([
      ['audit', 0, 11n],
      ['orders', 1, from],
    ]);
    await fixture.call('GroupService/ResetGroupOffsets', { ...request, target: { case: 'shift', value } });
    expect(changes).toEqual([{ groupId: atOne, topic: 'orders', offsets: [{ partition: 1, offset: to }] }]);
  });

  it('are shifted to the end with a warning if the shift goes beyond it', async () => {
    const { fixture } = await start([['orders', 1, 15n]]);
    const shift = { ...request, target: { case: 'shift', value: 100n } };
    const { warnings } = await fixture.call('GroupService/ResetGroupOffsets', shift);
    expect(warnings).toContain('offset 115 is beyond the end of orders-1; using 20');
  });

  const allTopics = { name: request.name, allTopics: true, target };

  it('are reset in all topics of the group', async () => {
    const { fixture, changes } = await start([
      ['audit', 0, 11n],
      ['orders', 1, 12n],
    ]);
    const preview = await fixture.call('GroupService/ResetGroupOffsets', { ...allTopics, validateOnly: true });
    expect(changes).toEqual([]);
    expect(await fixture.call('GroupService/ResetGroupOffsets', allTopics)).toEqual(preview);
    expect(changes).toEqual([
      { groupId: atOne, topic: 'audit', offsets: [{ partition: 0, offset: 20 }] },
      { groupId: atOne, topic: 'orders', offsets: [{ partition: 1, offset: 20 }] },
    ]);
  });

  it.each([
    [{ topic: 'topics/orders' }, ['orders'], 'INVALID_REQUEST'],
    [{}, [], 'RESOURCE_NOT_FOUND'],
    [{}, ['orders', 'wide'], 'LEADER_NOT_AVAILABLE'],
    [{}, Array.from({ length: 101 }, (_, index) => `t${index}`), 'POLICY_VIOLATION'],
  ])('are unchanged in every topic if a reset of all topics is rejected (%#)', async (fields, topics, code) => {
    const { fixture, changes } = await start(topics.map((name) => [name, 1, 12n]));
    fixture.log.commit(topic('wide', 2, [1, -1]));
    expect((await fixture.call('GroupService/ResetGroupOffsets', { ...allTopics, ...fields })).failure?.code).toBe(
      code,
    );
    expect(changes).toEqual([]);
  });

  it('are not reset at all while one partition has no leader', async () => {
    const { fixture, changes } = await start();
    fixture.log.commit(topic('wide', 2, [1, -1]));
    for (const to of [target, { case: 'time', value: {} }]) {
      const { failure: failed } = await fixture.call('GroupService/ResetGroupOffsets', {
        ...request,
        topic: 'topics/wide',
        target: to,
      });
      expect(failed?.code).toBe('LEADER_NOT_AVAILABLE');
    }
    expect(changes).toEqual([]);
  });

  it('are deleted for the given partitions', async () => {
    const { fixture, changes } = await start();
    expect(await fixture.call('GroupService/DeleteGroupOffsets', { ...request, partitionIndexes: [1, 1] })).toEqual({});
    expect(changes).toEqual([{ groupId: atOne, topic: 'orders', partitions: [1] }]);
  });
});

it('lists the member count only of groups that the caller may describe', async () => {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
  const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
  const allow = (resourceType: 'GROUP' | 'CLUSTER', resourceName: string) =>
    ({ ...acl, resourceType, resourceName, operation: 'DESCRIBE', permissionType: 'ALLOW' }) as const;
  fixture.log.commit([...cluster, allow('CLUSTER', 'kafka-cluster'), allow('GROUP', 'a')]);
  await fixture.pollReadiness(2);
  const groups = ['a', 'b'].map((groupId) => ({
    groupId,
    type: 'classic',
    protocolType: 'consumer',
    state: 'Stable',
    memberCount: 2,
  }));
  fixture.server(
    'broker1',
    9094,
    served(brokerAdminRpcs.listGroups, () => success({ errorCode: 0, groups, totalCount: groups.length })),
  );
  fixture.server(
    'broker2',
    9094,
    served(brokerAdminRpcs.listGroups, () => success({ errorCode: 0, groups: [], totalCount: 0 })),
  );
  const listed = (await fixture.call('GroupService/ListGroups', {}))['groups'] as { memberCount?: number }[];
  expect(listed.map(({ memberCount }) => memberCount)).toEqual([2, undefined]);
});

it.each([
  ['GROUP', atOne, 'DESCRIBE', 'GROUP_AUTHORIZATION_FAILED'],
  ['TOPIC', 'orders', 'READ', 'TOPIC_AUTHORIZATION_FAILED'],
] as const)(
  'denies a reset of all topics if on %s %s an ACL denies %s',
  async (resourceType, resourceName, operation, code) => {
    const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
    const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
    const allow = (type: 'GROUP' | 'TOPIC') =>
      ({ ...acl, resourceType: type, resourceName: '*', operation: 'ALL', permissionType: 'ALLOW' }) as const;
    const deny = { ...acl, resourceType, resourceName, operation, permissionType: 'DENY' } as const;
    fixture.log.commit([...cluster, allow('GROUP'), allow('TOPIC'), deny]);
    await fixture.pollReadiness(2);
    const committed = {
      topicPartition: { topic: 'orders', partition: 0 },
      offset: offset(1),
      leaderEpoch: NO_EPOCH,
      metadata: '',
    };
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listGroupOffsets, () => success({ offsets: [committed], topicCounts: [] })),
    );
    const request = { name: `groups/${atOne}`, allTopics: true, target: { case: 'shift', value: 0n } };
    expect((await fixture.call('GroupService/ResetGroupOffsets', request)).failure?.code).toBe(code);
  },
);

describe('topics that the caller may not describe', () => {
  async function start() {
    const fixture = new GatewayFixture({ 'authorizer.class.name': 'any' });
    const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
    const allow = (resourceType: 'GROUP' | 'TOPIC', resourceName: string) =>
      ({ ...acl, resourceType, resourceName, operation: 'DESCRIBE', permissionType: 'ALLOW' }) as const;
    fixture.log.commit([...cluster, allow('GROUP', atOne), allow('TOPIC', 'audit'), allow('TOPIC', 'visits')]);
    await fixture.pollReadiness(2);
    return fixture;
  }

  it('are omitted from the members of a group', async () => {
    const fixture = await start();
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.describeGroup, () => success(stable)),
    );
    const response = await fixture.call('GroupService/GetGroup', { name: `groups/${atOne}` });
    expect(response).toMatchObject({ group: { members: [{ subscribedTopics: ['topics/audit'] }] } });
    expect(JSON.stringify(response)).not.toContain('orders');
  });

  it('are omitted from the page tokens of ListGroupOffsets', async () => {
    const fixture = await start();
    const offsets = ['accounts', 'audit', 'orders', 'salaries', 'visits', 'wages'].map((name) => ({
      topicPartition: { topic: name, partition: 0 },
      offset: offset(1),
      leaderEpoch: NO_EPOCH,
      metadata: '',
    }));
    const handler = served(brokerAdminRpcs.listGroupOffsets, ({ after, limit }) => {
      const rest = offsets.filter(({ topicPartition }) => topicPartition.topic > (after?.topic ?? ''));
      const topicCounts = offsets.map(({ topicPartition }) => ({ topic: topicPartition.topic, count: 1 }));
      return success({ offsets: rest.slice(0, limit), topicCounts });
    });
    fixture.server('broker1', 9094, handler);
    const list = (pageToken: unknown) =>
      fixture.call('GroupService/ListGroupOffsets', { parent: `groups/${atOne}`, pageSize: 1, pageToken });
    const first = await list('');
    expect(Buffer.from(String(first['nextPageToken']), 'base64url').toString()).toContain('audit');
    expect(first).toMatchObject({ offsets: [{ topic: 'topics/audit' }], totalSize: 2 });
    expect(await list(first['nextPageToken'])).toEqual({
      offsets: [{ topic: 'topics/visits', partitionIndex: 0, committedOffset: '1' }],
      totalSize: 2,
    });
  });
});

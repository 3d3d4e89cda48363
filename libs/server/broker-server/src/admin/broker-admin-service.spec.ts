import { brokerAdminRpcs, type Rpc } from '@milena/cluster-protocol';
import type { GroupCoordinators } from '@milena/group-coordinator';
import {
  missingConsumerGroup,
  missingShareGroup,
  missingStreamsGroup,
  type DescribedMember,
  type FetchedOffset,
  type ListedGroup,
} from '@milena/groups';
import { fakeGroups, fakeShares } from '@milena/kafka-apis/testing';
import { consumerAssignment } from '@milena/kafka-protocol';
import { errorCode, addOffset, NO_EPOCH, success, ZERO_OFFSET, type ErrorName, type Result } from '@milena/model';
import type { ServiceHost, UnaryHandler } from '@milena/platform';
import { TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from '../testing/broker-fixture';
import { serveBrokerAdmin } from './broker-admin-service';

/** Calls a broker over the fixture's network. */
async function callBroker<Request, Response>(
  fixture: BrokerFixture,
  id: number,
  rpc: Rpc<Request, Response>,
  request: Request,
  timeoutMs = 1000,
): Promise<Response | string> {
  const channel = fixture.network.join('gateway').connector.connect({ host: `host${id}`, port: 9094 }, 'admin');
  const call = channel.unary(rpc.method, rpc.encodeRequest(request), { timeoutMs });
  const outcome = await fixture.time.resolve(call, timeoutMs);
  if (outcome.ok) return rpc.decodeResponse(outcome.value);
  return outcome.error.failure?.code ?? outcome.error.message;
}

/** Sets up the admin service with stubbed group coordinators. */
function administered(scripted: Partial<GroupCoordinators>) {
  const handlers = new Map<string, UnaryHandler>();
  const host: ServiceHost = {
    unary: (method, handler) => void handlers.set(method, handler),
    stream: () => undefined,
  };
  const unused = () => {
    throw new Error('unexpected call');
  };
  const groups = fakeGroups({
    describeShareGroup: (id) => Promise.resolve(missingShareGroup(id, 'GROUP_ID_NOT_FOUND')),
    ...scripted,
  });
  serveBrokerAdmin(host, {
    broker: {
      image: unused,
      config: undefined as never,
      replicaManager: undefined as never,
      platform: undefined as never,
      logDirectories: undefined as never,
      groups,
      shares: fakeShares({ groups: { heartbeat: unused, deleteGroups: (ids) => groups.deleteGroups(ids) } }),
    },
    replicaLogs: { list: unused, count: unused, find: unused },
    strays: { refresh: unused, list: unused, delete: unused },
    throughput: unused,
    scrubber: { corruptRanges: unused, readChecksums: unused, discardCorrupt: unused },
    tiering: undefined,
    isReady: () => true,
    waitForMetadataEnd: unused,
  });
  return async <Request, Response>(rpc: Rpc<Request, Response>, request: Request): Promise<Response | string> => {
    const response: Result<Uint8Array> = await handlers.get(rpc.method)!(rpc.encodeRequest(request), { peer: 'spec' });
    return response.ok ? rpc.decodeResponse(response.value) : response.error.code;
  };
}

describe('BrokerAdminService: logs and configs', () => {
  const partition = { topic: TOPIC.name, partition: 0 };

  it('reports the start and end offsets of its replicas, and which of them it leads', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a', 'b', 'c']);
    await fixture.time.advance(1000);
    const log = {
      topicPartition: partition,
      logStartOffset: 0,
      logEndOffset: 3,
      highWatermark: 3,
      sizeBytes: expect.any(Number),
      epochStarts: [],
      lastEpoch: 0,
    };
    expect(await callBroker(fixture, 1, brokerAdminRpcs.listReplicaLogs, { limit: 10 })).toEqual({
      totalCount: 1,
      spareBytes: Number.MAX_SAFE_INTEGER,
      logs: [{ ...log, isLeader: true }],
    });
    expect(await callBroker(fixture, 2, brokerAdminRpcs.describeReplicaLogs, { partitions: [partition] })).toEqual({
      logs: [{ ...log, isLeader: false, epochStarts: [{ epoch: 0, startOffset: 0 }] }],
      metadataOffset: expect.any(Number),
    });
  });

  it('reports the leader epochs that have records, newest first', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    // Epochs 1 and 4 have no record.
    for (const [epoch, values] of [['a', 'b'], [], ['c'], ['d', 'e'], []].entries()) {
      const leader = 1 + (epoch % 2);
      if (epoch > 0) fixture.changePartition({ leader });
      await fixture.time.advance(1000);
      if (values.length > 0) await fixture.produced(leader, values);
    }
    const epochStarts = [
      { epoch: 3, startOffset: 3 },
      { epoch: 2, startOffset: 2 },
      { epoch: 0, startOffset: 0 },
    ];
    expect(
      await callBroker(fixture, 1, brokerAdminRpcs.describeReplicaLogs, { partitions: [partition] }),
    ).toMatchObject({
      logs: [{ lastEpoch: 3, logEndOffset: 5, epochStarts }],
    });
  });

  it('finds the first offset at or after a timestamp, or the end offset, on the leader', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(100);
    await fixture.produced(1, ['a', 'b', 'c']);
    const find = (id: number, timestamp: number) =>
      callBroker(fixture, id, brokerAdminRpcs.findOffsets, { topic: TOPIC.name, partitions: [0], timestamp });
    expect(await find(1, 0)).toEqual({ offsets: [{ partition: 0, offset: 0 }] });
    expect(await find(1, 2 ** 50)).toEqual({ offsets: [{ partition: 0, offset: 3 }] });
    expect(await find(2, 0)).toBe('NOT_LEADER_OR_FOLLOWER');
  });

  it('omits unknown partitions and continues a listing after the given partition', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    fixture.createTopic([1]);
    await fixture.time.advance(100);
    const strange = { topic: TOPIC.name, partition: 7 };
    expect(await callBroker(fixture, 1, brokerAdminRpcs.describeReplicaLogs, { partitions: [strange] })).toEqual({
      logs: [],
      metadataOffset: expect.any(Number),
    });
    expect(await callBroker(fixture, 1, brokerAdminRpcs.listReplicaLogs, { after: partition, limit: 10 })).toEqual({
      totalCount: 1,
      spareBytes: Number.MAX_SAFE_INTEGER,
      logs: [],
    });
    const before = { topic: 'a', partition: 3 };
    expect(await callBroker(fixture, 1, brokerAdminRpcs.listReplicaLogs, { after: before, limit: 10 })).toMatchObject({
      logs: [{}],
    });
  });

  it('returns the replication configuration of this broker', async () => {
    const config = {
      'min.insync.replicas': '2',
      'offsets.topic.replication.factor': '4',
      'transaction.state.log.replication.factor': '5',
    };
    const fixture = new BrokerFixture({ config });
    await fixture.start(1);
    expect(await callBroker(fixture, 1, brokerAdminRpcs.getReplicationConfig, {})).toEqual({
      minInsyncReplicas: 2,
      offsetsReplicationFactor: 4,
      transactionStateReplicationFactor: 5,
      shareStateReplicationFactor: 3,
      isReady: true,
      hasFullLogDirectory: false,
      offlineLogDirectoryCount: 0,
      stalledLogDirectories: [],
      strayDirectoryCount: 0,
      strayBytes: 0,
      supervisedIds: [],
      corruptReplicas: [],
    });
  });

  it('returns the effective configuration of a topic on this broker', async () => {
    const fixture = new BrokerFixture({ config: { 'log.retention.ms': '5000' } });
    await fixture.start(1);
    fixture.createTopic([1], {}, { 'segment.bytes': '2000000' });
    await fixture.time.advance(100);
    const now = { metadataEnd: ZERO_OFFSET };
    const response = await callBroker(fixture, 1, brokerAdminRpcs.listTopicConfigs, { topic: TOPIC.name, ...now });
    const configs = typeof response === 'string' ? [] : response.configs;
    expect(configs).toContainEqual({ key: 'segment.bytes', value: '2000000', source: 1 });
    expect(configs).toContainEqual({ key: 'retention.ms', value: '5000', source: 4 });
    expect(configs).toContainEqual({ key: 'compression.type', value: 'producer', source: 5 });
    expect(configs.map(({ key }) => key)).toEqual(configs.map(({ key }) => key).sort());
    expect(await callBroker(fixture, 1, brokerAdminRpcs.listTopicConfigs, { topic: 'none', ...now })).toBe(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
  });

  it('waits, with a timeout, for the requested metadata offset before it returns topic configs', async () => {
    const fixture = new BrokerFixture();
    await fixture.start(1);
    const { offset: last } = fixture.log.image.provenance;
    const requested = callBroker(fixture, 1, brokerAdminRpcs.listTopicConfigs, {
      topic: TOPIC.name,
      metadataEnd: addOffset(last, 2),
    });
    fixture.createTopic([1]);
    expect(await requested).toMatchObject({ configs: expect.anything() });
    const later = { topic: TOPIC.name, metadataEnd: addOffset(last, 1000) };
    expect(await callBroker(fixture, 1, brokerAdminRpcs.listTopicConfigs, later, 3_000)).toBe('BROKER_NOT_AVAILABLE');
  });
});

describe('BrokerAdminService: groups', () => {
  const group = (groupId: string): ListedGroup => ({
    groupId,
    protocolType: 'consumer',
    state: 'Stable',
    type: 'classic',
    memberCount: 2,
  });
  const member: DescribedMember = {
    memberId: 'm',
    clientId: 'c',
    clientHost: '/127.0.0.1',
    metadata: Buffer.from([0, 1]),
    assignment: Buffer.from([2]),
  };
  const described = (state: 'Stable' | 'Dead') => (groupId: string) =>
    Promise.resolve({
      error: 'NONE' as const,
      groupId,
      state,
      protocolType: 'consumer',
      protocol: 'range',
      members: [member],
    });

  it('lists groups page by page in byte order', async () => {
    const all = ['\u{1f600}', 'b', 'a', '\uffff'].map(group);
    const call = administered({ listGroups: () => Promise.resolve({ error: 'NONE', groups: all }) });
    const first = await call(brokerAdminRpcs.listGroups, { after: '', limit: 3, states: [] });
    expect(first).toMatchObject({ errorCode: 0, groups: [{ groupId: 'a' }, { groupId: 'b' }, { groupId: '\uffff' }] });
    const second = await call(brokerAdminRpcs.listGroups, { after: '\uffff', limit: 3, states: [] });
    expect(second).toMatchObject({ groups: [{ groupId: '\u{1f600}' }], totalCount: 4 });
  });

  it('passes on the state filter and reports that the coordinator is still loading', async () => {
    const call = administered({
      listGroups: ({ states }) =>
        Promise.resolve({ error: 'COORDINATOR_LOAD_IN_PROGRESS', groups: states.map((state) => group(state)) }),
    });
    expect(await call(brokerAdminRpcs.listGroups, { after: '', limit: 3, states: ['Empty'] })).toMatchObject({
      errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'),
      groups: [{ groupId: 'Empty', memberCount: 2 }],
    });
  });

  it('describes a group, and returns an error for an unknown group', async () => {
    const known = administered({ describeGroup: described('Stable') });
    expect(await known(brokerAdminRpcs.describeGroup, { groupId: 'g' })).toEqual({
      state: 'Stable',
      type: 'classic',
      protocolType: 'consumer',
      protocolName: 'range',
      members: [{ ...member, metadata: new Uint8Array([0, 1]), assignment: new Uint8Array([2]) }],
    });
    const unknown = administered({
      describeGroup: described('Dead'),
      describeConsumerGroup: (groupId) => Promise.resolve(missingConsumerGroup(groupId, 'GROUP_ID_NOT_FOUND')),
      describeStreamsGroup: (groupId) => Promise.resolve(missingStreamsGroup(groupId, 'GROUP_ID_NOT_FOUND')),
    });
    expect(await unknown(brokerAdminRpcs.describeGroup, { groupId: 'g' })).toBe('GROUP_ID_NOT_FOUND');
    expect(await unknown(brokerAdminRpcs.listGroupOffsets, { groupId: 'g', limit: 5 })).toBe('GROUP_ID_NOT_FOUND');
  });

  it('describes a KIP-848 consumer group in the same format as a classic group', async () => {
    const consumer = {
      memberId: 'm',
      clientId: 'c',
      clientHost: '/h',
      rebalanceTimeoutMs: 9,
      epoch: 3,
      topicPattern: '',
    };
    const members = [{ ...consumer, topicNames: ['t'], assigned: new Map(), target: new Map() }];
    const call = administered({
      describeGroup: described('Dead'),
      describeConsumerGroup: (groupId) =>
        Promise.resolve({
          ...missingConsumerGroup(groupId, 'NONE'),
          state: 'Reconciling',
          assignor: 'uniform',
          members,
        }),
    });
    expect(await call(brokerAdminRpcs.describeGroup, { groupId: 'g' })).toMatchObject({
      state: 'Reconciling',
      protocolType: 'consumer',
      protocolName: 'uniform',
      members: [{ memberId: 'm', clientId: 'c', clientHost: '/h' }],
    });
  });

  it('describes a streams group by the input partitions of its members', async () => {
    const none = { active: new Map(), standby: new Map(), warmup: new Map() };
    const about = { clientId: 'c', clientHost: '/h', rebalanceTimeoutMs: 9, epoch: 3, processId: 'p', clientTags: [] };
    const tasks = { topologyEpoch: 0, assigned: none, target: none, offsets: new Map(), endOffsets: new Map() };
    const reads = [{ topic: 't', partitions: [1] }];
    const call = administered({
      describeGroup: described('Dead'),
      describeConsumerGroup: (groupId) => Promise.resolve(missingConsumerGroup(groupId, 'GROUP_ID_NOT_FOUND')),
      describeStreamsGroup: (groupId) =>
        Promise.resolve({
          ...missingStreamsGroup(groupId, 'NONE'),
          state: 'NotReady',
          members: [{ memberId: 'm', ...about, ...tasks, reads }],
        }),
    });
    expect(await call(brokerAdminRpcs.describeGroup, { groupId: 'g' })).toMatchObject({
      state: 'NotReady',
      protocolType: 'streams',
      protocolName: 'sticky',
      members: [{ memberId: 'm', assignment: consumerAssignment.encode(0, { assignedPartitions: reads }) }],
    });
  });

  it("passes on the coordinator's error when a group cannot be deleted", async () => {
    const call = administered({
      deleteGroups: ([groupId = '']) =>
        Promise.resolve([{ groupId, error: groupId === 'busy' ? 'NON_EMPTY_GROUP' : 'NONE' }]),
    });
    expect(await call(brokerAdminRpcs.deleteGroup, { groupId: 'busy' })).toBe('NON_EMPTY_GROUP');
    expect(await call(brokerAdminRpcs.deleteGroup, { groupId: 'idle' })).toEqual({});
  });

  it('lists committed offsets by topic and partition, omitting partitions without an offset', async () => {
    const committed = (partition: number, next: number): FetchedOffset => ({
      partition,
      offset: next,
      leaderEpoch: NO_EPOCH,
      metadata: '',
      error: 'NONE',
    });
    const call = administered({
      describeGroup: described('Stable'),
      fetchOffsets: () =>
        Promise.resolve({
          error: 'NONE',
          topics: [
            { topic: 'b', partitions: [committed(0, 7)] },
            { topic: 'a', partitions: [committed(10, 1), committed(2, 2), committed(3, -1)] },
          ],
        }),
    });
    const positions = async (after?: { topic: string; partition: number }) => {
      const request = { groupId: 'g', ...(after === undefined ? {} : { after }), limit: 2 };
      const response = await call(brokerAdminRpcs.listGroupOffsets, request);
      if (typeof response === 'string') return response;
      return response.offsets.map(({ topicPartition: { topic, partition }, offset }) => [topic, partition, offset]);
    };
    expect(await positions()).toEqual([
      ['a', 2, 2],
      ['a', 10, 1],
    ]);
    expect(await positions({ topic: 'a', partition: 10 })).toEqual([['b', 0, 7]]);
  });
});

it('BrokerAdminService reports why the offsets of a non-empty group cannot be changed', async () => {
  const rejected = (error: ErrorName) => [{ topic: 't', partitions: [{ partition: 0, error }] }];
  const call = administered({
    locate: () => Promise.resolve(success({ nodeId: 1 })),
    commitWithoutMember: () => Promise.resolve('NON_EMPTY_GROUP'),
    deleteOffsets: () => Promise.resolve({ error: 'NONE', topics: rejected('GROUP_SUBSCRIBED_TO_TOPIC') }),
  });
  const names = { groupId: 'g', topic: 't' };
  expect(
    await call(brokerAdminRpcs.commitGroupOffsets, { ...names, offsets: [{ partition: 0, offset: ZERO_OFFSET }] }),
  ).toBe('NON_EMPTY_GROUP');
  expect(await call(brokerAdminRpcs.deleteGroupOffsets, { ...names, partitions: [0] })).toBe(
    'GROUP_SUBSCRIBED_TO_TOPIC',
  );
});

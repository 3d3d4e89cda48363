import { createTopicsRpc } from '@milena/cluster-protocol';
import type { StreamsHeartbeatRequest, StreamsHeartbeatResponse } from '@milena/groups';
import { streamsGroupHeartbeat, streamsGroupTopologyDescriptionUpdate } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const NO_TASKS = {
  active: new Map<string, never>(),
  standby: new Map<string, never>(),
  warmup: new Map<string, never>(),
};
const RESPONSE: StreamsHeartbeatResponse = {
  error: 'NONE',
  memberId: 'm',
  memberEpoch: 2,
  heartbeatIntervalMs: 5_000,
  endpointEpoch: 1,
  statuses: [],
  missingTopics: [],
};
const SUBTOPOLOGY = {
  subtopologyId: '0',
  sourceTopics: ['t'],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
};
const BEAT = { groupId: 'g', memberId: 'm', memberEpoch: 2, endpointInformationEpoch: 0 };
const JOIN = { ...BEAT, memberEpoch: 0, rebalanceTimeoutMs: 9, topology: { epoch: 0, subtopologies: [SUBTOPOLOGY] } };

function broker(response: Partial<StreamsHeartbeatResponse> = {}, streamsVersion = 1) {
  const fake = new FakeBroker();
  fake.commit([{ type: 'FeatureLevelRecord', name: 'streams.version', featureLevel: streamsVersion }]);
  const requested: StreamsHeartbeatRequest[] = [];
  fake.groups = {
    streamsHeartbeat: (request) => {
      requested.push(request);
      return Promise.resolve({ ...RESPONSE, ...response });
    },
  };
  return { fake, requested };
}

describe('StreamsGroupHeartbeat', () => {
  it("passes on the changed fields, and returns the member's tasks and the partitions by endpoint", async () => {
    const endpoint = { host: 'h', port: 80 };
    const { fake, requested } = broker({
      assigned: { ...NO_TASKS, active: new Map([['0', new Set([1, 0])]]) },
      endpoints: [{ endpoint, active: [{ topic: 't', partitions: [0] }], standby: [] }],
    });
    const tasks = { activeTasks: [{ subtopologyId: '0', partitions: [3] }], standbyTasks: [], warmupTasks: [] };
    const offsets = { taskOffsets: [{ subtopologyId: '0', partition: 3, offset: 7 }] };
    const response = await fake.call(streamsGroupHeartbeat, 1, { ...BEAT, ...tasks, ...offsets });
    expect(response).toMatchObject({
      errorCode: 0,
      memberId: 'm',
      memberEpoch: 2,
      heartbeatIntervalMs: 5_000,
      endpointInformationEpoch: 1,
      activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
      standbyTasks: [],
      partitionsByUserEndpoint: [{ userEndpoint: endpoint, activePartitions: [{ topic: 't', partitions: [0] }] }],
    });
    expect(requested).toMatchObject([
      {
        groupId: 'g',
        memberId: 'm',
        memberEpoch: 2,
        endpointEpoch: 0,
        knowsClientTagStatus: true,
        owned: { ...NO_TASKS, active: new Map([['0', new Set([3])]]) },
        taskOffsets: new Map([['0', new Map([[3, 7]])]]),
      },
    ]);
    expect(requested[0]).not.toHaveProperty('topology');
  });

  it('starts creating missing topics once, and reports why an earlier attempt failed', async () => {
    const topic = { name: 'retained', partitions: 2, replicationFactor: 0, topicConfigs: [{ key: 'a', value: 'b' }] };
    const statuses = [{ code: 'MISSING_INTERNAL_TOPICS', detail: 'missing' }] as const;
    const { fake } = broker({ missingTopics: [topic], statuses });
    fake.onController = () => {
      const rejected = {
        name: 'retained',
        result: { ok: false, error: { code: 'POLICY_VIOLATION', message: 'no' } },
      } as const;
      const response = createTopicsRpc.encodeResponse({
        metadataOffset: fake.image.provenance.offset,
        topics: [rejected],
      });
      return { ok: true, value: response };
    };
    const first = await fake.call(streamsGroupHeartbeat, 1, JOIN);
    expect(first.status).toEqual([{ statusCode: 3, statusDetail: 'missing' }]);
    const [call] = fake.controllerCalls;
    expect(createTopicsRpc.decodeRequest(call?.request ?? Buffer.alloc(0)).topics).toMatchObject([
      { name: 'retained', partitions: 2, replicationFactor: -1, configs: [{ name: 'a', value: 'b' }] },
    ]);
    const second = await fake.call(streamsGroupHeartbeat, 1, BEAT);
    expect(second.status?.[0]?.statusDetail).toBe('missing; Creation failed: retained (no).');
    const third = await fake.call(streamsGroupHeartbeat, 1, BEAT);
    expect(third.status?.[0]?.statusDetail).toContain('Creation failed');
  });

  it('rejects internal and invalid topic names', async () => {
    const { fake, requested } = broker();
    for (const name of ['__consumer_offsets', 'a b']) {
      const topology = { epoch: 0, subtopologies: [{ ...SUBTOPOLOGY, repartitionSinkTopics: [name] }] };
      const response = await fake.call(streamsGroupHeartbeat, 1, { ...JOIN, topology });
      expect(response.errorCode).toBe(errorCode('STREAMS_INVALID_TOPOLOGY'));
    }
    expect(requested).toEqual([]);
  });

  it("returns the coordinator's error and message", async () => {
    const { fake } = broker({ error: 'FENCED_MEMBER_EPOCH', message: 'why' });
    const response = await fake.call(streamsGroupHeartbeat, 0, BEAT);
    expect(response).toMatchObject({ errorCode: errorCode('FENCED_MEMBER_EPOCH'), errorMessage: 'why', memberId: '' });
  });

  it('is rejected if streams.version is not finalized', async () => {
    const { fake, requested } = broker({}, 0);
    const response = await fake.call(streamsGroupHeartbeat, 1, JOIN);
    expect(response.errorCode).toBe(errorCode('UNSUPPORTED_VERSION'));
    expect(requested).toEqual([]);
  });
});

describe('StreamsGroupTopologyDescriptionUpdate', () => {
  it('is rejected because there is no topology description plugin', async () => {
    const topologyDescription = { subtopologies: [], globalStores: [] };
    const request = { groupId: 'g', memberId: 'm', topologyEpoch: 0, topologyDescription };
    const response = await new FakeBroker().call(streamsGroupTopologyDescriptionUpdate, 0, request);
    expect(response.errorCode).toBe(errorCode('UNSUPPORTED_VERSION'));
  });
});

import type { StreamsGroupDescription } from '@milena/groups';
import { streamsGroupDescribe } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const NO_TASKS = {
  active: new Map<string, never>(),
  standby: new Map<string, never>(),
  warmup: new Map<string, never>(),
};
const GROUP: StreamsGroupDescription = {
  error: 'NONE',
  groupId: 'g',
  state: 'Stable',
  epoch: 3,
  assignmentEpoch: 3,
  topology: { epoch: 1, subtopologies: [] },
  members: [
    {
      memberId: 'm',
      clientId: 'c',
      clientHost: '/h',
      rebalanceTimeoutMs: 9,
      epoch: 3,
      topologyEpoch: 1,
      processId: 'p',
      clientTags: [{ key: 'zone', value: 'a' }],
      assigned: { ...NO_TASKS, standby: new Map([['0', new Set([1, 0])]]) },
      target: NO_TASKS,
      reads: [],
      offsets: new Map([['0', new Map([[1, 7]])]]),
      endOffsets: new Map(),
    },
  ],
};

describe('StreamsGroupDescribe', () => {
  it('lists members with their tasks and task offsets', async () => {
    const fake = new FakeBroker();
    fake.commit([{ type: 'FeatureLevelRecord', name: 'streams.version', featureLevel: 1 }]);
    fake.groups = { describeStreamsGroup: () => Promise.resolve(GROUP) };
    const request = { groupIds: ['g', 'g', ''], includeAuthorizedOperations: false };
    const { groups } = await fake.call(streamsGroupDescribe, 1, request);
    expect(groups).toMatchObject([
      {
        errorCode: 0,
        groupId: 'g',
        groupState: 'Stable',
        groupEpoch: 3,
        assignorName: 'sticky',
        topology: { epoch: 1, subtopologies: [] },
        members: [
          {
            memberId: 'm',
            memberEpoch: 3,
            processId: 'p',
            clientTags: [{ key: 'zone', value: 'a' }],
            assignment: { activeTasks: [], standbyTasks: [{ subtopologyId: '0', partitions: [0, 1] }] },
            taskOffsets: [{ subtopologyId: '0', partition: 1, offset: 7 }],
          },
        ],
      },
      { errorCode: errorCode('INVALID_GROUP_ID'), groupId: '' },
    ]);
  });

  it.each([
    [false, 0],
    [true, 1],
  ])('reports a topology description as not stored if it is requested: %s', async (isRequested, status) => {
    const fake = new FakeBroker();
    fake.commit([{ type: 'FeatureLevelRecord', name: 'streams.version', featureLevel: 1 }]);
    fake.groups = { describeStreamsGroup: () => Promise.resolve(GROUP) };
    const request = { groupIds: ['g'], includeAuthorizedOperations: false, includeTopologyDescription: isRequested };
    const { groups } = await fake.call(streamsGroupDescribe, 1, request);
    expect(groups).toMatchObject([{ topologyDescription: null, topologyDescriptionStatus: status }]);
  });
});

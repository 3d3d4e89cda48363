import { missingConsumerGroup, type ConsumerGroupDescription } from '@milena/groups';
import { consumerGroupDescribe } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { EVENTS, FakeBroker, testUuid } from '../testing/fake-broker';

const GROUP: ConsumerGroupDescription = {
  error: 'NONE',
  groupId: 'g',
  state: 'Stable',
  epoch: 3,
  assignmentEpoch: 3,
  assignor: 'uniform',
  members: [
    {
      memberId: 'm',
      instanceId: 'i',
      clientId: 'c',
      clientHost: '/h',
      rebalanceTimeoutMs: 9,
      epoch: 3,
      topicNames: [EVENTS.name],
      topicPattern: '',
      assigned: new Map([[EVENTS.id, new Set([1, 0])]]),
      target: new Map([[testUuid(99), new Set([0])]]),
    },
  ],
};

const GROUP_VERSION_1 = { type: 'FeatureLevelRecord', name: 'group.version', featureLevel: 1 } as const;

describe('ConsumerGroupDescribe', () => {
  it.each([
    ['group.version is 0', {}, 0],
    ['the broker allows only classic groups', { 'group.coordinator.rebalance.protocols': 'classic' }, 1],
  ])('returns UNSUPPORTED_VERSION while %s', async (_, config, featureLevel) => {
    const fake = new FakeBroker(config);
    fake.commit([{ ...GROUP_VERSION_1, featureLevel }]);
    fake.groups = { describeConsumerGroup: () => Promise.resolve(GROUP) };
    const request = { groupIds: ['g'], includeAuthorizedOperations: false };
    const { groups } = await fake.call(consumerGroupDescribe, 1, request);
    expect(groups).toMatchObject([{ errorCode: errorCode('UNSUPPORTED_VERSION'), groupId: 'g' }]);
  });

  it('lists members with their assignments, and omits deleted topics', async () => {
    const fake = new FakeBroker();
    fake.commit([GROUP_VERSION_1]);
    const requested: string[] = [];
    fake.groups = {
      describeConsumerGroup: (groupId) => {
        requested.push(groupId);
        return Promise.resolve(groupId === 'g' ? GROUP : missingConsumerGroup(groupId, 'GROUP_ID_NOT_FOUND'));
      },
    };
    const request = { groupIds: ['g', 'g', 'gone', ''], includeAuthorizedOperations: false };
    const { groups } = await fake.call(consumerGroupDescribe, 1, request);
    expect(requested).toEqual(['g', 'gone']);
    expect(groups).toMatchObject([
      {
        errorCode: 0,
        groupId: 'g',
        groupState: 'Stable',
        groupEpoch: 3,
        assignmentEpoch: 3,
        assignorName: 'uniform',
        members: [
          {
            memberId: 'm',
            instanceId: 'i',
            rackId: null,
            memberEpoch: 3,
            memberType: 1,
            assignment: { topicPartitions: [{ topicId: EVENTS.id, topicName: EVENTS.name, partitions: [0, 1] }] },
            targetAssignment: { topicPartitions: [] },
          },
        ],
      },
      { errorCode: errorCode('GROUP_ID_NOT_FOUND'), groupId: 'gone' },
      { errorCode: errorCode('INVALID_GROUP_ID'), groupId: '' },
    ]);
  });
});

it('omits subscribed topics that the caller may not describe', async () => {
  const fake = new FakeBroker({ 'authorizer.class.name': 'any' });
  const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
  fake.commit([
    GROUP_VERSION_1,
    { ...acl, resourceType: 'GROUP', resourceName: 'g', operation: 'DESCRIBE', permissionType: 'ALLOW' },
    { ...acl, resourceType: 'TOPIC', resourceName: EVENTS.name, operation: 'DESCRIBE', permissionType: 'ALLOW' },
  ]);
  const members = GROUP.members.map((member) => ({ ...member, topicNames: [EVENTS.name, 'salaries'] }));
  fake.groups = { describeConsumerGroup: () => Promise.resolve({ ...GROUP, members }) };
  const request = { groupIds: ['g'], includeAuthorizedOperations: false };
  const { groups } = await fake.call(consumerGroupDescribe, 1, request);
  expect(groups).toMatchObject([{ errorCode: 0, members: [{ subscribedTopicNames: [EVENTS.name] }] }]);
});

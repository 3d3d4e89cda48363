import type { ConsumerHeartbeatRequest, ConsumerHeartbeatResponse } from '@milena/groups';
import { consumerGroupHeartbeat } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

const JOINED: ConsumerHeartbeatResponse = {
  error: 'NONE',
  memberId: 'm',
  memberEpoch: 2,
  heartbeatIntervalMs: 5_000,
  assigned: new Map([[EVENTS.id, new Set([1, 0])]]),
};
const JOIN = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 9, subscribedTopicNames: ['t'] };

function broker(response: ConsumerHeartbeatResponse, groupVersion = 1, config = {}) {
  const fake = new FakeBroker(config);
  fake.commit([{ type: 'FeatureLevelRecord', name: 'group.version', featureLevel: groupVersion }]);
  const requested: ConsumerHeartbeatRequest[] = [];
  fake.groups = {
    consumerHeartbeat: (request) => {
      requested.push(request);
      return Promise.resolve(response);
    },
  };
  return { fake, requested };
}

describe('ConsumerGroupHeartbeat', () => {
  it("passes on the changed fields, and returns the member's assignment", async () => {
    const { fake, requested } = broker(JOINED);
    const topicPartitions = [{ topicId: EVENTS.id, partitions: [3] }];
    expect(await fake.call(consumerGroupHeartbeat, 1, { ...JOIN, topicPartitions })).toMatchObject({
      errorCode: 0,
      memberId: 'm',
      memberEpoch: 2,
      heartbeatIntervalMs: 5_000,
      assignment: { topicPartitions: [{ topicId: EVENTS.id, partitions: [0, 1] }] },
    });
    await fake.call(consumerGroupHeartbeat, 1, { groupId: 'g', memberId: 'm', memberEpoch: 2 });
    const client = { clientId: expect.any(String), clientHost: expect.stringMatching(/^\//) };
    expect(requested).toEqual([
      {
        groupId: 'g',
        memberId: 'm',
        memberEpoch: 0,
        rebalanceTimeoutMs: 9,
        topicNames: ['t'],
        owned: new Map([[EVENTS.id, new Set([3])]]),
        ...client,
      },
      { groupId: 'g', memberId: 'm', memberEpoch: 2, ...client },
    ]);
  });

  it('passes the topic ACLs of the member to the coordinator', async () => {
    const { fake, requested } = broker(JOINED, 1, { 'authorizer.class.name': 'any' });
    const acl = { type: 'AccessControlEntryRecord', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
    fake.commit([
      { ...acl, resourceType: 'GROUP', resourceName: 'g', operation: 'READ', permissionType: 'ALLOW' },
      { ...acl, resourceType: 'TOPIC', resourceName: 't', operation: 'DESCRIBE', permissionType: 'ALLOW' },
    ]);
    await fake.call(consumerGroupHeartbeat, 1, { ...JOIN, subscribedTopicRegex: '.*' });
    expect(['t', 'salaries'].map((name) => requested[0]?.mayDescribe?.(name))).toEqual([true, false]);
  });

  it("returns the coordinator's error and message", async () => {
    const rejected = { error: 'FENCED_MEMBER_EPOCH', message: 'why', memberId: '', memberEpoch: 0 } as const;
    const { fake } = broker({ ...rejected, heartbeatIntervalMs: 0 });
    const response = await fake.call(consumerGroupHeartbeat, 1, JOIN);
    expect(response).toMatchObject({
      errorCode: errorCode('FENCED_MEMBER_EPOCH'),
      errorMessage: 'why',
      memberId: null,
    });
  });

  it('requires a client-generated member id from version 1 on (KIP-1082)', async () => {
    const { fake } = broker(JOINED);
    const nameless = { ...JOIN, memberId: '' };
    expect(await fake.call(consumerGroupHeartbeat, 1, nameless)).toMatchObject({
      errorCode: errorCode('INVALID_REQUEST'),
    });
    expect(await fake.call(consumerGroupHeartbeat, 0, nameless)).toMatchObject({ errorCode: 0 });
  });

  it('is rejected if group.version is not finalized', async () => {
    const { fake, requested } = broker(JOINED, 0);
    const response = await fake.call(consumerGroupHeartbeat, 1, JOIN);
    expect(response.errorCode).toBe(errorCode('UNSUPPORTED_VERSION'));
    expect(requested).toEqual([]);
  });
});

import { defineApi } from '../../api';
import { array, int16, int32, int32List, string, stringList, struct, uuid } from '../../field';

/** The response fields of ConsumerGroupHeartbeat and ShareGroupHeartbeat. */
export const groupHeartbeatResponse = {
  throttleTimeMs: int32('0+', { default: 0 }),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+', default: null }),
  memberId: string('0+', { nullable: '0+', default: null }),
  memberEpoch: int32('0+', { default: 0 }),
  heartbeatIntervalMs: int32('0+', { default: 0 }),
  assignment: struct(
    '0+',
    { topicPartitions: array('0+', { topicId: uuid('0+'), partitions: int32List('0+') }) },
    { nullable: '0+' },
  ),
};

/**
 * ConsumerGroupHeartbeat (68): the single request with which a consumer joins, stays in and leaves a group, and
 * receives its assignment (KIP-848). Null and -1 mean "unchanged". v1 regex subscriptions and client-generated member
 * ids (KIP-1082).
 */
export const consumerGroupHeartbeat = defineApi({
  key: 68,
  name: 'ConsumerGroupHeartbeat',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: {
    groupId: string('0+'),
    memberId: string('0+'),
    memberEpoch: int32('0+'),
    instanceId: string('0+', { nullable: '0+', default: null }),
    rackId: string('0+', { nullable: '0+', default: null }),
    rebalanceTimeoutMs: int32('0+', { default: -1 }),
    subscribedTopicNames: stringList('0+', { nullable: '0+', default: null }),
    subscribedTopicRegex: string('1+', { nullable: '1+', default: null }),
    serverAssignor: string('0+', { nullable: '0+', default: null }),
    topicPartitions: array(
      '0+',
      { topicId: uuid('0+'), partitions: int32List('0+') },
      { nullable: '0+', default: null },
    ),
  },
  response: groupHeartbeatResponse,
});

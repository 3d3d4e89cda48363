import { defineApi } from '../../api';
import { array, int16, int32, int32List, string, stringList, struct, uuid } from '../../field';

/**
 * ShareGroupHeartbeat (76): a consumer joins, stays in and leaves a share group, and receives its assignment (KIP-932).
 * Null means "unchanged". v0 was never released.
 */
export const shareGroupHeartbeat = defineApi({
  key: 76,
  name: 'ShareGroupHeartbeat',
  versions: { min: 1, max: 1 },
  flexibleSince: 0,
  request: {
    groupId: string('0+'),
    memberId: string('0+'),
    memberEpoch: int32('0+'),
    rackId: string('0+', { nullable: '0+', default: null }),
    subscribedTopicNames: stringList('0+', { nullable: '0+', default: null }),
  },
  response: {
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
  },
});

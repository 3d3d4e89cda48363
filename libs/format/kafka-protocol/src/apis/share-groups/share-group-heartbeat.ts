import { defineApi } from '../../api';
import { int32, string, stringList } from '../../field';
import { groupHeartbeatResponse } from '../groups/consumer-group-heartbeat';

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
  response: groupHeartbeatResponse,
});

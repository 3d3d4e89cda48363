import { defineApi } from '../../api';
import { array, int16, int32, string } from '../../field';

/**
 * LeaveGroup (13): removes members from a group. v1 throttle time; v3 multiple members, including static ones
 * (KIP-345); v4 flexible; v5 reason (KIP-800). Up to v2 the request uses `memberId`; from v3 on it uses `members`.
 */
export const leaveGroup = defineApi({
  key: 13,
  name: 'LeaveGroup',
  versions: { min: 0, max: 5 },
  flexibleSince: 4,
  request: {
    groupId: string('0+'),
    memberId: string('0-2'),
    members: array('3+', {
      memberId: string('0+'),
      groupInstanceId: string('0+', { nullable: '3+', default: null }),
      reason: string('5+', { nullable: '5+', default: null }),
    }),
  },
  response: {
    throttleTimeMs: int32('1+'),
    errorCode: int16('0+'),
    members: array('3+', {
      memberId: string('0+'),
      groupInstanceId: string('0+', { nullable: '3+' }),
      errorCode: int16('0+'),
    }),
  },
});

import type { ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { LeaveGroupRequest, LeaveGroupResponse, LeavingMember, LeftMember } from '../membership-requests';
import type { ClassicGroup } from './classic-group';
import { memberError } from './member-checks';
import { removeMember, removePendingMember } from './membership';
import { completeJoinIfAllJoined } from './rebalance';
import { onMembersRemoved } from './session-expiry';

/** Handles LeaveGroup from a member or an admin client. Triggers one rebalance for all removed members. */
export function leaveGroup(
  context: GroupContext,
  group: ClassicGroup,
  { members }: LeaveGroupRequest,
): LeaveGroupResponse {
  if (group.state === 'Dead') return { error: 'COORDINATOR_NOT_AVAILABLE', members: [] };
  const sizeBefore = group.members.size;
  const left = members.map((leaving) => leftMember(leaving, leave(context, group, leaving)));
  if (group.members.size < sizeBefore) {
    const reasons = [...new Set(members.map(({ reason = '' }) => reason))].filter((reason) => reason !== '');
    onMembersRemoved(context, group, ['members left', ...reasons].join(': '));
  } else {
    // At most pending members left. No rebalance is needed, but the join phase may have been waiting for them.
    completeJoinIfAllJoined(context, group);
  }
  return { error: 'NONE', members: left };
}

/**
 * Builds the LeaveGroup response for a missing group. UNKNOWN_MEMBER_ID is reported per member, any other error for the
 * entire request.
 */
export function leaveMissingGroup({ members }: LeaveGroupRequest, error: ErrorName): LeaveGroupResponse {
  if (error !== 'UNKNOWN_MEMBER_ID') return { error, members: [] };
  return { error: 'NONE', members: members.map((leaving) => leftMember(leaving, error)) };
}

function leftMember({ memberId, groupInstanceId }: LeavingMember, error: ErrorName): LeftMember {
  return { memberId, ...(groupInstanceId === undefined ? {} : { groupInstanceId }), error };
}

function leave(context: GroupContext, group: ClassicGroup, leaving: LeavingMember): ErrorName {
  const { memberId, groupInstanceId } = leaving;
  if (memberId === '') {
    const current = groupInstanceId === undefined ? undefined : group.staticMembers.get(groupInstanceId);
    const member = current === undefined ? undefined : group.members.get(current);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    removeMember(context, group, member);
    return 'NONE';
  }
  if (removePendingMember(context, group, memberId)) return 'NONE';
  const error = memberError(group, leaving);
  const member = group.members.get(memberId);
  if (error !== undefined || member === undefined) return error ?? 'UNKNOWN_MEMBER_ID';
  removeMember(context, group, member);
  return 'NONE';
}

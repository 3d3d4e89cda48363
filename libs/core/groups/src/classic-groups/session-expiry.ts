import type { GroupContext } from '../group-context';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';
import { removeMember, removePendingMember } from './membership';
import { completeJoinIfAllJoined, rebalance } from './rebalance';

/** Rebalances after members were removed, unless the group is Empty or Dead. */
export function onMembersRemoved(context: GroupContext, group: ClassicGroup, reason: string): void {
  if (group.state === 'Empty' || group.state === 'Dead') return;
  rebalance(context, group, reason);
}

/**
 * Handles a member's session timeout. An established member with a pending JoinGroup or SyncGroup cannot heartbeat, so
 * it is not removed.
 */
export function onSessionTimeout(context: GroupContext, group: ClassicGroup, member: GroupMember): void {
  const { memberId } = member;
  if (!member.isNew && (member.awaitingJoin !== undefined || member.awaitingSync !== undefined)) return;
  context.logger.info('removing group member after session timeout', { groupId: group.groupId, memberId });
  removeMember(context, group, member);
  onMembersRemoved(context, group, `session of member ${memberId} expired`);
}

/**
 * Removes a pending member (KIP-394) that will not join, and completes the join phase if it was the last one missing.
 */
export function expirePendingMember(context: GroupContext, group: ClassicGroup, memberId: string): void {
  if (removePendingMember(context, group, memberId)) completeJoinIfAllJoined(context, group);
}

import type { ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { JoinGroupResponse, SyncGroupResponse } from '../membership-requests';
import type { NamedMember, RebalanceStep } from '../rebalance-step';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';

const NO_ASSIGNMENT = Buffer.alloc(0);

/** Builds a JoinGroup error response. */
export function failedJoin(memberId: string, error: ErrorName): JoinGroupResponse {
  return { error, generationId: -1, leader: '', skipAssignment: false, memberId, members: [] };
}

/** Builds a SyncGroup error response. */
export function failedSync(error: ErrorName): SyncGroupResponse {
  return { error, assignment: NO_ASSIGNMENT };
}

/** Resets the member's session timeout. */
export function keepAlive(
  context: GroupContext,
  member: GroupMember,
  timeoutMs = member.traits.sessionTimeoutMs,
): void {
  context.deadlines.set(member.session, context.now().monotonicMs + timeoutMs);
}

/** Completes the member's pending JoinGroup request, if any. */
export function completeJoinRequest(context: GroupContext, member: GroupMember, response: JoinGroupResponse): void {
  const respond = member.awaitingJoin;
  if (respond === undefined) return;
  member.awaitingJoin = undefined;
  context.outbox.addResponse(respond, response);
}

/** Completes the member's pending SyncGroup request, if any, and restarts its session timeout. */
export function completeSyncRequest(context: GroupContext, member: GroupMember, response: SyncGroupResponse): void {
  const respond = member.awaitingSync;
  if (respond === undefined) return;
  member.awaitingSync = undefined;
  context.outbox.addResponse(respond, response);
  keepAlive(context, member);
}

/** Removes a member and fails its pending requests. The caller decides whether the group rebalances. */
export function removeMember(
  context: GroupContext,
  group: ClassicGroup,
  member: GroupMember,
  error: ErrorName = 'UNKNOWN_MEMBER_ID',
): void {
  completeJoinRequest(context, member, failedJoin('', error));
  completeSyncRequest(context, member, failedSync(error));
  context.deadlines.clear(member.session);
  group.remove(member);
  reportMember(context, group, 'member removed', member);
}

/** Reports a step of a rebalance that concerns one member. */
export function reportMember(
  context: GroupContext,
  { groupId }: ClassicGroup,
  type: Extract<RebalanceStep, NamedMember>['type'],
  { memberId, traits }: GroupMember,
): void {
  context.outbox.report({ type, groupId, memberId, clientId: traits.clientId });
}

/** Removes a pending member (KIP-394). Returns whether it existed. */
export function removePendingMember(context: GroupContext, group: ClassicGroup, memberId: string): boolean {
  const deadline = group.pendingMembers.get(memberId);
  if (deadline === undefined) return false;
  context.deadlines.clear(deadline);
  return group.pendingMembers.delete(memberId);
}

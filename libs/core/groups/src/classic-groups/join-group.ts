import type { ErrorName } from '@milena/model';
import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';
import type { JoinGroupRequest, JoinGroupResponse } from '../membership-requests';
import type { Respond } from '../outbox';
import type { ClassicGroup } from './classic-group';
import type { GroupMember, MemberAttributes } from './group-member';
import { memberError } from './member-checks';
import { completeJoinRequest, failedJoin, keepAlive, removeMember } from './membership';
import { newMember } from './new-member';
import { joinedResponse, rebalance } from './rebalance';
import { replaceStaticMember } from './replace-static-member';
import { onMembersRemoved, expirePendingMember } from './session-expiry';

/** A new member is removed if the join phase takes longer than this. It cannot heartbeat until it has joined. */
const NEW_MEMBER_WAIT_MS = 5 * 60_000;
/** Maximum number of pending members (KIP-394) per group. */
const PENDING_MEMBERS_MAX = 10_000;

/**
 * Handles JoinGroup: adds the client to the next generation, or returns the current generation to an unchanged member.
 */
export function joinGroup(
  context: GroupContext,
  group: ClassicGroup,
  request: JoinGroupRequest,
  respond: Respond<JoinGroupResponse>,
): void {
  const reject = (error: ErrorName, memberId = request.memberId): void =>
    context.outbox.addResponse(respond, failedJoin(memberId, error));
  if (group.state === 'Dead') return reject('COORDINATOR_NOT_AVAILABLE');
  if (!acceptsJoiningMember(context, group, request.memberId)) {
    expirePendingMember(context, group, request.memberId);
    const member = group.members.get(request.memberId);
    if (member !== undefined) {
      removeMember(context, group, member);
      onMembersRemoved(context, group, 'group exceeds group.max.size');
    }
    return reject('GROUP_MAX_SIZE_REACHED', '');
  }
  if (!group.supports(request.protocolType, request.protocols)) return reject('INCONSISTENT_GROUP_PROTOCOL');
  if (request.memberId === '') return joinWithoutId(context, group, request, respond);
  if (group.pendingMembers.has(request.memberId)) {
    if (request.groupInstanceId !== undefined) return reject('UNKNOWN_MEMBER_ID');
    return addMember(context, group, request, respond);
  }
  const error = memberError(group, request);
  const member = group.members.get(request.memberId);
  if (error !== undefined || member === undefined) return reject(error ?? 'UNKNOWN_MEMBER_ID');
  return rejoin(context, group, { member, request, respond });
}

function acceptsJoiningMember({ settings }: GroupContext, group: ClassicGroup, memberId: string): boolean {
  const { membersMax } = settings;
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true;
    case 'PreparingRebalance':
      // Count the members awaiting a join, not all members, so that an oversized group drops the last ones to rejoin.
      return group.members.get(memberId)?.awaitingJoin !== undefined || group.awaitingJoinCount < membersMax;
    default:
      return group.members.has(memberId) || group.members.size < membersMax;
  }
}

function joinWithoutId(
  context: GroupContext,
  group: ClassicGroup,
  request: JoinGroupRequest,
  respond: Respond<JoinGroupResponse>,
): void {
  const { groupInstanceId, clientId, requiresKnownMemberId } = request;
  const memberId = context.newMemberId(groupInstanceId ?? clientId);
  if (groupInstanceId !== undefined) {
    const formerId = group.staticMembers.get(groupInstanceId);
    const former = formerId === undefined ? undefined : group.members.get(formerId);
    if (former === undefined) return addMember(context, group, { ...request, memberId }, respond);
    const member = newMember(context, group, { memberId, groupInstanceId }, attributesOf(request));
    return replaceStaticMember(context, group, { former, member, respond, ...request });
  }
  if (!requiresKnownMemberId) return addMember(context, group, { ...request, memberId }, respond);
  if (group.pendingMembers.size >= PENDING_MEMBERS_MAX) {
    return context.outbox.addResponse(respond, failedJoin('', 'GROUP_MAX_SIZE_REACHED'));
  }
  const deadline = new Deadline(() => expirePendingMember(context, group, memberId));
  group.pendingMembers.set(memberId, deadline);
  context.deadlines.set(deadline, context.now().monotonicMs + request.sessionTimeoutMs);
  return context.outbox.addResponse(respond, failedJoin(memberId, 'MEMBER_ID_REQUIRED'));
}

function addMember(
  context: GroupContext,
  group: ClassicGroup,
  request: JoinGroupRequest,
  respond: Respond<JoinGroupResponse>,
): void {
  const pending = group.pendingMembers.get(request.memberId);
  if (pending !== undefined) context.deadlines.clear(pending);
  const member = newMember(context, group, request, attributesOf(request));
  member.isNew = true;
  member.awaitingJoin = respond;
  if (group.gathering !== undefined) group.gathering = { ...group.gathering, hasGrown: true };
  group.add(member, request.protocolType);
  keepAlive(context, member, NEW_MEMBER_WAIT_MS);
  rebalance(context, group, rebalanceReason(`member ${member.memberId} joined`, request), member);
}

/** A JoinGroup request from an existing member. */
interface Rejoin {
  readonly member: GroupMember;
  readonly request: JoinGroupRequest;
  readonly respond: Respond<JoinGroupResponse>;
}

function rejoin(context: GroupContext, group: ClassicGroup, { member, request, respond }: Rejoin): void {
  const rejoins = (what: string): void => {
    group.updateAttributes(member, attributesOf(request));
    // A client that sends another JoinGroup has abandoned its previous one, which still needs a response.
    completeJoinRequest(context, member, failedJoin(member.memberId, 'REBALANCE_IN_PROGRESS'));
    member.awaitingJoin = respond;
    rebalance(context, group, rebalanceReason(`${what} ${member.memberId} rejoined`, request), member);
  };
  const isLeader = group.leaderId === member.memberId;
  const isUnchanged = member.offers(request.protocols);
  switch (group.state) {
    case 'PreparingRebalance':
      return rejoins('member');
    case 'CompletingRebalance':
      // The member may have missed the response. If its metadata changed, however, it needs a new generation.
      if (!isUnchanged) return rejoins('updated member');
      return context.outbox.addResponse(respond, joinedResponse(group, member));
    case 'Stable':
      // A leader rejoins to trigger a new assignment, for reasons that the coordinator cannot see.
      if (isLeader) return rejoins('leader');
      if (!isUnchanged) return rejoins('updated member');
      return context.outbox.addResponse(respond, joinedResponse(group, member));
    default:
      return context.outbox.addResponse(respond, failedJoin(member.memberId, 'UNKNOWN_MEMBER_ID'));
  }
}

function attributesOf(request: JoinGroupRequest): MemberAttributes {
  const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = request;
  return { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols };
}

function rebalanceReason(what: string, { reason = '' }: JoinGroupRequest): string {
  return reason === '' ? what : `${what}: ${reason}`;
}

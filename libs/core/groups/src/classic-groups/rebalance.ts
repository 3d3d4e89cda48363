import { invariant } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { JoinGroupResponse } from '../membership-requests';
import { resetAssignmentsWithError } from './assignment';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';
import { completeJoinRequest, keepAlive, removeMember, reportMember } from './membership';
import { persistGroup } from './persist-group';

/**
 * Handles a membership change: starts a rebalance, or completes the current join phase if all members have joined.
 * `joined` is the member whose JoinGroup request is the change.
 */
export function rebalance(context: GroupContext, group: ClassicGroup, reason: string, joined?: GroupMember): void {
  if (group.state !== 'PreparingRebalance') return prepareRebalance(context, group, reason, joined);
  if (joined !== undefined) reportMember(context, group, 'member joined', joined);
  completeJoinIfAllJoined(context, group);
}

/** Starts a rebalance, in which all members must rejoin. An empty group first waits out the initial rebalance delay. */
export function prepareRebalance(
  context: GroupContext,
  group: ClassicGroup,
  reason: string,
  joined?: GroupMember,
): void {
  const { deadlines, settings, logger } = context;
  const { monotonicMs, wallMs } = context.now();
  const { groupId, generationId, members } = group;
  logger.info('preparing to rebalance group', { groupId, generationId, members: members.size, reason });
  context.outbox.report({ type: 'started', groupId, groupType: 'classic', cause: reason });
  if (joined !== undefined) reportMember(context, group, 'member joined', joined);
  if (group.state === 'CompletingRebalance') resetAssignmentsWithError(context, group, 'REBALANCE_IN_PROGRESS');
  deadlines.clear(group.deadlines.sync);
  const isFirst = group.state === 'Empty';
  group.transitionTo('PreparingRebalance', wallMs);
  if (isFirst) {
    const delayMs = settings.initialRebalanceDelayMs;
    const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0);
    group.gathering = { delayMs, remainingMs, hasGrown: false };
    deadlines.set(group.deadlines.join, monotonicMs + delayMs);
  } else if (group.hasAllMembersJoined) {
    completeJoin(context, group);
  } else {
    deadlines.set(group.deadlines.join, monotonicMs + group.rebalanceTimeoutMs);
  }
}

/** Forms the next generation if all members have joined, except during the initial rebalance delay. */
export function completeJoinIfAllJoined(context: GroupContext, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance' || group.gathering !== undefined || !group.hasAllMembersJoined) return;
  completeJoin(context, group);
}

/** Handles the join timeout: extends the initial delay if the group is still growing, or else forms the generation. */
export function onJoinTimeout(context: GroupContext, group: ClassicGroup): void {
  const { gathering } = group;
  if (gathering === undefined || !gathering.hasGrown || gathering.remainingMs === 0) {
    completeJoin(context, group);
    return;
  }
  const delayMs = Math.min(context.settings.initialRebalanceDelayMs, gathering.remainingMs);
  const remainingMs = Math.max(gathering.remainingMs - gathering.delayMs, 0);
  group.gathering = { delayMs, remainingMs, hasGrown: false };
  context.deadlines.set(group.deadlines.join, context.now().monotonicMs + delayMs);
}

/**
 * Forms the next generation from the members that rejoined, plus static members, which stay until their sessions
 * expire.
 */
function completeJoin(context: GroupContext, group: ClassicGroup): void {
  for (const member of [...group.members.values()]) {
    const hasStayedAway = member.awaitingJoin === undefined && member.groupInstanceId === undefined;
    if (hasStayedAway) removeMember(context, group, member);
  }
  if (group.members.size > 0 && !hasLeaderJoined(group)) {
    // Only static members are left and none has rejoined. Wait until one does or their sessions expire.
    context.deadlines.set(group.deadlines.join, context.now().monotonicMs + group.rebalanceTimeoutMs);
    return;
  }
  context.deadlines.clear(group.deadlines.join);
  group.gathering = undefined;
  group.assigningGeneration = undefined;
  group.generationId += 1;
  group.pendingSync.clear();
  if (group.members.size === 0) becomeEmpty(context, group);
  else beginGeneration(context, group);
  const { groupId, generationId, protocolName, members } = group;
  context.outbox.report({ type: 'generation formed', groupId, generationId, protocolName, memberCount: members.size });
}

/** Whether the group has a leader that has rejoined. If the leader has not, elects a member that has. */
function hasLeaderJoined(group: ClassicGroup): boolean {
  const leader = group.leaderId === undefined ? undefined : group.members.get(group.leaderId);
  if (leader?.awaitingJoin !== undefined) return true;
  for (const member of group.members.values()) {
    if (member.awaitingJoin === undefined) continue;
    group.leaderId = member.memberId;
    return true;
  }
  return false;
}

function becomeEmpty(context: GroupContext, group: ClassicGroup): void {
  const { groupId, generationId } = group;
  group.protocolName = undefined;
  group.leaderId = undefined;
  group.transitionTo('Empty', context.now().wallMs);
  group.updateSubscribedTopics();
  context.logger.info('group is empty', { groupId, generationId });
  persistGroup(context, group, {
    operation: 'empty group',
    assignmentOf: ({ assignment }) => assignment,
    settled: (error) => {
      if (error !== undefined)
        context.logger.warn('failed to persist empty group state; continuing with the state in memory', {
          groupId,
          error,
        });
    },
  });
}

function beginGeneration(context: GroupContext, group: ClassicGroup): void {
  const { monotonicMs, wallMs } = context.now();
  const hasLeader = group.leaderId !== undefined && group.members.has(group.leaderId);
  invariant(hasLeader, 'the leader of a generation must be a member', { groupId: group.groupId });
  group.protocolName = group.selectProtocol();
  group.transitionTo('CompletingRebalance', wallMs);
  group.updateSubscribedTopics();
  const { groupId, generationId, protocolName, leaderId, members } = group;
  context.logger.info('started new group generation', {
    groupId,
    generationId,
    protocolName,
    leaderId,
    members: members.size,
  });
  for (const member of members.values()) {
    completeJoinRequest(context, member, joinedResponse(group, member));
    keepAlive(context, member);
    member.isNew = false;
    group.pendingSync.add(member.memberId);
  }
  context.deadlines.set(group.deadlines.sync, monotonicMs + group.rebalanceTimeoutMs);
}

/** Handles the sync timeout: removes the members that have not sent SyncGroup and starts a rebalance. */
export function onSyncTimeout(context: GroupContext, group: ClassicGroup): void {
  if (group.pendingSync.size === 0) return;
  for (const memberId of [...group.pendingSync]) {
    const member = group.members.get(memberId);
    if (member !== undefined) removeMember(context, group, member);
  }
  group.pendingSync.clear();
  prepareRebalance(context, group, 'members did not send SyncGroup in time');
}

/** Builds the JoinGroup response for a member of the current generation. Only the leader gets the member list. */
export function joinedResponse(group: ClassicGroup, member: GroupMember): JoinGroupResponse {
  const { generationId, protocolType, protocolName, leaderId = '' } = group;
  const isLeader = member.memberId === leaderId;
  return {
    error: 'NONE',
    generationId,
    ...(protocolType === undefined ? {} : { protocolType }),
    ...(protocolName === undefined ? {} : { protocolName }),
    leader: leaderId,
    skipAssignment: false,
    memberId: member.memberId,
    members: isLeader ? [...group.members.values()].map((each) => joinedMember(each, protocolName)) : [],
  };
}

function joinedMember(member: GroupMember, protocolName: string | undefined): JoinGroupResponse['members'][number] {
  const { memberId, groupInstanceId } = member;
  const metadata = member.metadataFor(protocolName);
  return { memberId, ...(groupInstanceId === undefined ? {} : { groupInstanceId }), metadata };
}

import {
  hasSamePartitions,
  INITIAL_ASSIGNMENT,
  type ConsumerMember,
  type OwnedPartitions,
  type CurrentAssignment,
  type Partitions,
} from '@milena/group-metadata';
import { success, type Result } from '@milena/model';
import { admitMember } from './admit-member';
import { assertReconciled } from './assert-assignment';
import { changeMember } from './change-member';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  type ConsumerHeartbeatRequest,
  type ConsumerHeartbeatResponse,
} from './consumer-heartbeat';
import type { GroupEdit } from './group-edit';
import type { MemberDeadlines } from './member-deadlines';
import { reconcile } from './reconcile';
import { maybeUpdateTargetAssignment } from './target-assignment';

/**
 * Handles the heartbeat of a joining or existing consumer: updates its metadata and reconciles it one step towards its
 * target assignment.
 */
export function handleHeartbeat(
  edit: GroupEdit,
  request: ConsumerHeartbeatRequest,
  deadlines: MemberDeadlines,
): Result<ConsumerHeartbeatResponse> {
  const { memberId, memberEpoch, rebalanceTimeoutMs, topicNames, topicPattern, owned } = request;
  const hadBefore = (edit.group.positions.get(memberId) ?? INITIAL_ASSIGNMENT).assigned;
  const admitted = admitMember(edit, request);
  if (!admitted.ok) return admitted;
  changeMember(edit, memberId, describedMember(edit.group.members.get(memberId), request));
  maybeUpdateTargetAssignment(edit);
  const position = reconcileMember(edit, memberId, owned);
  const hasSubscription = topicNames !== undefined || topicPattern !== undefined;
  const isComplete = rebalanceTimeoutMs !== undefined && hasSubscription && owned !== undefined;
  const hasChanged =
    memberEpoch === JOIN_GROUP_MEMBER_EPOCH || isComplete || !hasSamePartitions(hadBefore, position.assigned);
  const sendsAssignment =
    hasChanged || deadlines.shouldResendAssignment(edit.groupId, memberId, edit.around.times.sessionTimeoutMs);
  const hasIt = owned !== undefined && hasSamePartitions(owned, position.assigned);
  deadlines.recordResponse(edit.groupId, memberId, { sendsAssignment, hasIt });
  return success({
    error: 'NONE',
    memberId,
    memberEpoch: position.epoch,
    heartbeatIntervalMs: edit.around.times.heartbeatIntervalMs,
    ...(sendsAssignment ? { assigned: visiblePartitions(edit, request, position.assigned) } : {}),
  });
}

/** Reconciles a member one step towards its target assignment and returns its new current assignment. */
export function reconcileMember(edit: GroupEdit, memberId: string, owned: Partitions | undefined): CurrentAssignment {
  const before = edit.group.positions.get(memberId);
  const position = reconcile(edit.group, { memberId, topicIds: edit.topicIdsOf(memberId), owned });
  if (before !== undefined && isSameAssignment(before, position)) return position;
  assertReconciled(edit, memberId, position);
  edit.writeCurrentAssignment(memberId, position);
  return position;
}

function isSameAssignment(left: CurrentAssignment, right: CurrentAssignment): boolean {
  if (left === right) return true;
  const isSameStep =
    left.epoch === right.epoch && left.previousEpoch === right.previousEpoch && left.state === right.state;
  return (
    isSameStep && hasSamePartitions(left.assigned, right.assigned) && hasSamePartitions(left.revoking, right.revoking)
  );
}

function describedMember(before: ConsumerMember | undefined, request: ConsumerHeartbeatRequest): ConsumerMember {
  const instanceId = request.instanceId ?? before?.instanceId;
  const rackId = request.rackId ?? before?.rackId;
  const serverAssignor = request.serverAssignor ?? before?.serverAssignor;
  return {
    ...(instanceId === undefined ? {} : { instanceId }),
    ...(rackId === undefined ? {} : { rackId }),
    clientId: request.clientId,
    clientHost: request.clientHost,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs ?? before?.rebalanceTimeoutMs ?? -1,
    topicNames: request.topicNames ?? before?.topicNames ?? [],
    topicPattern: request.topicPattern ?? before?.topicPattern ?? '',
    ...(serverAssignor === undefined ? {} : { serverAssignor }),
  };
}

/**
 * Omits the topics of a regular expression that the member may not describe. A member is assigned those until a change of ACLs
 * has been noticed, or when the expression was resolved for another principal. The Java consumer would fail on them.
 */
function visiblePartitions(
  { group, around }: GroupEdit,
  { memberId, mayDescribe }: ConsumerHeartbeatRequest,
  held: OwnedPartitions,
): Partitions {
  const named = new Set(group.members.get(memberId)?.topicNames);
  const visible = [...held].filter(([topicId]) => {
    const name = around.topics.byId(topicId)?.name;
    return name === undefined || named.has(name) || mayDescribe?.(name) !== false;
  });
  return new Map(visible.map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
}

import {
  eachPartition,
  includesPartition,
  NEW_POSITION,
  NO_PARTITIONS,
  ownerKey,
  type ConsumerGroup,
  type ConsumerMember,
  type MemberPosition,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import type { HeartbeatRequest, SyncGroupRequest, SyncGroupResponse } from '../../membership-requests';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import { instanceProblem } from '../admit-member';
import type { GroupEdit } from '../group-edit';
import { sharePartitionsIfDue } from '../share-partitions';
import { assignmentBytes } from './assignment-bytes';

/** A member that speaks the classic protocol. */
export interface ClassicMember {
  readonly member: ConsumerMember & Required<Pick<ConsumerMember, 'classic'>>;
  readonly position: MemberPosition;
}

/** Who sent a request: UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID or ILLEGAL_GENERATION when it is no classic member in its epoch. */
export function classicMember(group: ConsumerGroup, claim: HeartbeatRequest): Result<ClassicMember> {
  const { memberId, groupInstanceId, generationId } = claim;
  if (groupInstanceId !== undefined) {
    const problem = instanceProblem(groupInstanceId, group.staticMembers.get(groupInstanceId), memberId);
    if (!problem.ok) return problem;
  }
  const member = group.members.get(memberId);
  const { classic } = member ?? {};
  if (member === undefined || classic === undefined) {
    return failure('UNKNOWN_MEMBER_ID', `${memberId} is no member that speaks the classic protocol`);
  }
  const position = group.positions.get(memberId) ?? NEW_POSITION;
  if (generationId !== position.epoch) {
    return failure('ILLEGAL_GENERATION', `${memberId} is in generation ${position.epoch}`);
  }
  return success({ member: { ...member, classic }, position });
}

/** A classic member asks what it has; REBALANCE_IN_PROGRESS when it has to join again first. */
export function syncConsumerGroup(edit: GroupEdit, request: SyncGroupRequest): Result<SyncGroupResponse> {
  const found = classicMember(edit.group, request);
  if (!found.ok) return found;
  const { member, position } = found.value;
  const [protocol] = member.classic.protocols;
  const { protocolType = CONSUMER_PROTOCOL_TYPE, protocolName = protocol?.name } = request;
  if (protocolType !== CONSUMER_PROTOCOL_TYPE || protocolName !== protocol?.name) {
    return failure('INCONSISTENT_GROUP_PROTOCOL', 'that is not what the member joined with');
  }
  if (edit.group.assignmentEpoch > position.epoch && position.state !== 'unrevoked') {
    return failure('REBALANCE_IN_PROGRESS', 'partitions were shared anew');
  }
  return success({
    error: 'NONE',
    protocolType,
    ...(protocolName === undefined ? {} : { protocolName }),
    assignment: assignmentBytes(position, protocol?.metadata ?? Buffer.alloc(0), edit.around.topics),
  });
}

/** Whether a classic member that is alive has to join again: to learn what to let go, that it has let go, or that there is more for it. */
export function hasToRejoin(edit: GroupEdit, memberId: string): boolean {
  // Nobody else may be there to do it.
  sharePartitionsIfDue(edit);
  const { positions, assignmentEpoch, targets, owners } = edit.group;
  const position = positions.get(memberId) ?? NEW_POSITION;
  if (position.epoch < assignmentEpoch || position.state === 'unrevoked') return true;
  if (position.state !== 'unreleased') return false;
  for (const [topicId, partition] of eachPartition(targets.get(memberId) ?? NO_PARTITIONS)) {
    const isOthers =
      !includesPartition(position.assigned, topicId, partition) && owners.has(ownerKey(topicId, partition));
    if (isOthers) return false;
  }
  return true;
}

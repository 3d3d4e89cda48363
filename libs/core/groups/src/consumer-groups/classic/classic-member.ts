import {
  eachPartition,
  includesPartition,
  INITIAL_ASSIGNMENT,
  NO_PARTITIONS,
  ownerKey,
  type ConsumerGroup,
  type ConsumerMember,
  type CurrentAssignment,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import type { HeartbeatRequest, SyncGroupRequest, SyncGroupResponse } from '../../membership-requests';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import { validateInstanceId } from '../admit-member';
import type { GroupEdit } from '../group-edit';
import { maybeUpdateTargetAssignment } from '../target-assignment';
import { assignmentBytes } from './assignment-bytes';

/** A consumer group member that uses the classic protocol. */
export interface ClassicMember {
  readonly member: ConsumerMember & Required<Pick<ConsumerMember, 'classic'>>;
  readonly position: CurrentAssignment;
}

/**
 * Looks up the classic member that sent a request and checks its generation. Errors: UNKNOWN_MEMBER_ID,
 * FENCED_INSTANCE_ID, ILLEGAL_GENERATION.
 */
export function classicMember(group: ConsumerGroup, claim: HeartbeatRequest): Result<ClassicMember> {
  const { memberId, groupInstanceId, generationId } = claim;
  if (groupInstanceId !== undefined) {
    const problem = validateInstanceId(groupInstanceId, group.staticMembers.get(groupInstanceId), memberId);
    if (!problem.ok) return problem;
  }
  const member = group.members.get(memberId);
  const { classic } = member ?? {};
  if (member === undefined || classic === undefined) {
    return failure('UNKNOWN_MEMBER_ID', `Member ${memberId} is unknown or does not use the classic protocol.`);
  }
  const position = group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  if (generationId !== position.epoch) {
    return failure(
      'ILLEGAL_GENERATION',
      `The generation id does not match epoch ${position.epoch} of member ${memberId}.`,
    );
  }
  return success({ member: { ...member, classic }, position });
}

/**
 * Handles SyncGroup from a classic member of a consumer group. Returns REBALANCE_IN_PROGRESS if it must rejoin first.
 */
export function syncConsumerGroup(edit: GroupEdit, request: SyncGroupRequest): Result<SyncGroupResponse> {
  const found = classicMember(edit.group, request);
  if (!found.ok) return found;
  const { member, position } = found.value;
  const [protocol] = member.classic.protocols;
  const { protocolType = CONSUMER_PROTOCOL_TYPE, protocolName = protocol?.name } = request;
  if (protocolType !== CONSUMER_PROTOCOL_TYPE || protocolName !== protocol?.name) {
    return failure(
      'INCONSISTENT_GROUP_PROTOCOL',
      'The protocol type or name differs from the one the member joined with.',
    );
  }
  if (edit.group.assignmentEpoch > position.epoch && position.state !== 'unrevoked') {
    return failure('REBALANCE_IN_PROGRESS', 'The group has a new target assignment. The member must rejoin.');
  }
  return success({
    error: 'NONE',
    protocolType,
    ...(protocolName === undefined ? {} : { protocolName }),
    assignment: assignmentBytes(position, protocol?.metadata ?? Buffer.alloc(0), edit.around.topics),
  });
}

/**
 * Whether a classic member must rejoin: to learn what to revoke, to confirm a revocation, or to receive released
 * partitions.
 */
export function hasToRejoin(edit: GroupEdit, memberId: string): boolean {
  // No other member may be heartbeating to trigger the assignment.
  maybeUpdateTargetAssignment(edit);
  const { positions, assignmentEpoch, targets, owners } = edit.group;
  const position = positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  if (position.epoch < assignmentEpoch || position.state === 'unrevoked') return true;
  if (position.state !== 'unreleased') return false;
  for (const [topicId, partition] of eachPartition(targets.get(memberId) ?? NO_PARTITIONS)) {
    const isOthers =
      !includesPartition(position.assigned, topicId, partition) && owners.has(ownerKey(topicId, partition));
    if (isOthers) return false;
  }
  return true;
}

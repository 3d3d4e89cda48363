import {
  isPartitionSubset,
  INITIAL_ASSIGNMENT,
  NO_PARTITIONS,
  type OwnedPartitions,
  type CurrentAssignment,
  type ConsumerGroup,
  type StreamsGroup,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
  type ConsumerHeartbeatRequest,
} from './consumer-heartbeat';
import type { GroupEdit } from './group-edit';

/**
 * Validates that a heartbeat comes from a member, or admits a new one. A static member that left temporarily gets its
 * assignment back, even under a new member id (KIP-345). Errors: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH,
 * FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED.
 */
export function admitMember(edit: GroupEdit, request: ConsumerHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, instanceId } = request;
  const { staticMembers, members } = edit.group;
  const holder = instanceId === undefined ? undefined : staticMembers.get(instanceId);
  if (memberEpoch !== JOIN_GROUP_MEMBER_EPOCH) return validateExistingMember(edit, request);
  if (holder !== undefined && holder !== memberId) return takeOverInstanceId(edit, holder, memberId);
  if (members.has(memberId)) {
    const position = edit.group.positions.get(memberId);
    if (position?.epoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) edit.writeCurrentAssignment(memberId, rejoining(position));
    return success(undefined);
  }
  const { membersMax } = edit.around.settings;
  if (members.size < membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', `The consumer group has reached its maximum size of ${membersMax} members.`);
}

function validateExistingMember(edit: GroupEdit, request: ConsumerHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, owned } = request;
  const member = validateMember(edit.group, request);
  if (!member.ok) return member;
  const position = edit.group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  if (memberEpoch === position.epoch) return success(undefined);
  // The response with the new epoch may have been lost. That is safe if the member owns only partitions assigned to it.
  const missedResponse =
    memberEpoch === position.previousEpoch && owned !== undefined && isPartitionSubset(owned, position.assigned);
  if (memberEpoch < position.epoch && missedResponse) return success(undefined);
  return failure(
    'FENCED_MEMBER_EPOCH',
    `Member ${memberId} has epoch ${position.epoch}, not ${memberEpoch}. It must abandon its partitions and rejoin.`,
  );
}

/**
 * Validates a static member's identity: UNKNOWN_MEMBER_ID if no member has the instance id, FENCED_INSTANCE_ID if
 * another member has it.
 */
export function validateInstanceId(instanceId: string, holder: string | undefined, memberId: string): Result<void> {
  if (holder === undefined) return failure('UNKNOWN_MEMBER_ID', `Instance id ${instanceId} is unknown.`);
  return holder === memberId
    ? success(undefined)
    : failure('FENCED_INSTANCE_ID', `Static member with instance id ${instanceId} was fenced by member ${holder}.`);
}

function takeOverInstanceId(edit: GroupEdit, holder: string, memberId: string): Result<void> {
  const isAway = edit.group.positions.get(holder)?.epoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH;
  const speaksClassic = edit.group.members.get(holder)?.classic !== undefined;
  // A classic client does not announce that it leaves temporarily.
  if (!isAway && !speaksClassic)
    return failure(
      'UNRELEASED_INSTANCE_ID',
      `The instance id is still in use by member ${holder}, which must leave first.`,
    );
  replaceMember(edit, holder, memberId);
  return success(undefined);
}

/** Replaces a member with another, which inherits its current and target assignments. */
export function replaceMember(edit: GroupEdit, formerId: string, memberId: string): void {
  const { members, positions, targets } = edit.group;
  const member = members.get(formerId);
  const position = positions.get(formerId) ?? INITIAL_ASSIGNMENT;
  const target = targets.get(formerId) ?? NO_PARTITIONS;
  writeMemberTombstones(edit, formerId);
  edit.writeMember(memberId, member);
  edit.write({ type: 'ConsumerGroupTargetMember', memberId, value: target });
  edit.writeCurrentAssignment(memberId, rejoining(position));
}

/** Writes the tombstones of a member. The caller decides whether to bump the group epoch. */
export function writeMemberTombstones(edit: GroupEdit, memberId: string): void {
  edit.writeCurrentAssignment(memberId, undefined);
  edit.write({ type: 'ConsumerGroupTargetMember', memberId, value: undefined });
  edit.writeMember(memberId, undefined);
}

/**
 * Returns the assignment of a static member that left temporarily: it keeps its partitions, and pending revocations
 * count as done.
 */
export function temporaryLeaveAssignment(position: CurrentAssignment): CurrentAssignment {
  const assigned: OwnedPartitions = new Map(
    [...position.assigned].map(([topicId, partitions]) => [
      topicId,
      new Map([...partitions.keys()].map((partition) => [partition, 0])),
    ]),
  );
  return {
    epoch: LEAVE_GROUP_STATIC_MEMBER_EPOCH,
    previousEpoch: position.epoch,
    state: 'stable',
    assigned,
    revoking: NO_PARTITIONS,
  };
}

/** Validates the member that a heartbeat names, and returns its id. Errors: UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID. */
export function validateMember(
  { members, staticMembers }: ConsumerGroup | StreamsGroup,
  { memberId, instanceId }: Pick<ConsumerHeartbeatRequest, 'memberId' | 'instanceId'>,
): Result<string> {
  if (instanceId !== undefined) {
    const problem = validateInstanceId(instanceId, staticMembers.get(instanceId), memberId);
    if (!problem.ok) return problem;
  }
  return members.has(memberId)
    ? success(memberId)
    : failure('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of the group.`);
}

/** Returns a member's current assignment with its epochs reset to those of a joining member. */
export function rejoining<Assignment extends { readonly epoch: number }>(position: Assignment): Assignment {
  return { ...position, epoch: JOIN_GROUP_MEMBER_EPOCH, previousEpoch: JOIN_GROUP_MEMBER_EPOCH };
}

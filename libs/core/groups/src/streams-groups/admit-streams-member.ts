import {
  areTasksWithin,
  eachTask,
  INITIAL_STREAMS_ASSIGNMENT,
  NO_TASKS,
  TasksBuilder,
  type StreamsCurrentAssignment,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { validateMember, rejoining } from '../consumer-groups/admit-member';
import { JOIN_GROUP_MEMBER_EPOCH, LEAVE_GROUP_STATIC_MEMBER_EPOCH } from '../consumer-groups/consumer-heartbeat';
import type { StreamsHeartbeatRequest } from './streams-heartbeat';
import type { StreamsEdit } from './streams-edit';

/**
 * Validates that a heartbeat comes from a streams group member, or admits a new one. A static member that left
 * temporarily gets its tasks back, even under a new member id. Errors: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH,
 * FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED.
 */
export function admitStreamsMember(edit: StreamsEdit, request: StreamsHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, instanceId } = request;
  const { members, staticMembers, positions } = edit.group;
  const holder = instanceId === undefined ? undefined : staticMembers.get(instanceId);
  if (memberEpoch !== JOIN_GROUP_MEMBER_EPOCH) return validateExistingMember(edit, request);
  if (holder !== undefined) {
    const position = positions.get(holder);
    if (position?.epoch !== LEAVE_GROUP_STATIC_MEMBER_EPOCH)
      return failure(
        'UNRELEASED_INSTANCE_ID',
        `The instance id is still in use by member ${holder}, which must leave first.`,
      );
    replaceStreamsMember(edit, holder, memberId, position);
    return success(undefined);
  }
  const { membersMax } = edit.around.settings;
  if (members.has(memberId) || members.size < membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', `The streams group has reached its maximum size of ${membersMax} members.`);
}

function validateExistingMember(edit: StreamsEdit, request: StreamsHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, owned } = request;
  const member = validateMember(edit.group, request);
  if (!member.ok) return member;
  const { epoch, previousEpoch, assigned } = edit.group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
  if (memberEpoch === epoch) return success(undefined);
  // The response with the new epoch may have been lost. That is safe if the member owns only tasks assigned to it.
  const missedResponse = memberEpoch === previousEpoch && owned !== undefined && areTasksWithin(owned, assigned);
  if (memberEpoch < epoch && missedResponse) return success(undefined);
  return failure(
    'FENCED_MEMBER_EPOCH',
    `Member ${memberId} has epoch ${epoch}, not ${memberEpoch}. It must abandon its tasks and rejoin.`,
  );
}

/** Replaces a static member that left temporarily. The new member inherits its current and target assignments. */
function replaceStreamsMember(
  edit: StreamsEdit,
  formerId: string,
  memberId: string,
  position: StreamsCurrentAssignment,
): void {
  const member = edit.group.members.get(formerId);
  const target = edit.group.targets.get(formerId) ?? NO_TASKS;
  if (formerId !== memberId) writeStreamsMemberTombstones(edit, formerId);
  edit.writeMember(memberId, member);
  edit.writeTarget(memberId, target);
  edit.writeCurrentAssignment(memberId, rejoining(position));
}

/** Writes the tombstones of a streams group member. The caller decides whether to bump the group epoch. */
export function writeStreamsMemberTombstones(edit: StreamsEdit, memberId: string): void {
  edit.writeCurrentAssignment(memberId, undefined);
  edit.writeTarget(memberId, undefined);
  edit.writeMember(memberId, undefined);
}

/** Marks a static member as temporarily gone. Its tasks are not reassigned until its session expires. */
export function leaveStreamsTemporarily(edit: StreamsEdit, memberId: string): void {
  const position = edit.group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
  if (position.epoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) return;
  const retained = new TasksBuilder();
  for (const task of eachTask(position.assigned)) retained.add(...task);
  edit.writeCurrentAssignment(memberId, {
    epoch: LEAVE_GROUP_STATIC_MEMBER_EPOCH,
    previousEpoch: position.epoch,
    state: 'stable',
    assigned: retained.finish(),
    revoking: NO_TASKS,
  });
}

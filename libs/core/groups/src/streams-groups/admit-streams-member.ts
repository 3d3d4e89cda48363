import {
  areTasksWithin,
  eachTask,
  NEW_STREAMS_POSITION,
  NO_TASKS,
  TasksEdit,
  type StreamsPosition,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { instanceProblem } from '../consumer-groups/admit-member';
import { JOINS, STEPS_OUT } from '../consumer-groups/consumer-heartbeat';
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
  if (memberEpoch !== JOINS) return staysMember(edit, request, holder);
  if (holder !== undefined) {
    const position = positions.get(holder);
    if (position?.epoch !== STEPS_OUT)
      return failure(
        'UNRELEASED_INSTANCE_ID',
        `The instance id is still in use by member ${holder}, which must leave first.`,
      );
    takePlace(edit, holder, memberId, position);
    return success(undefined);
  }
  const { membersMax } = edit.around.settings;
  if (members.has(memberId) || members.size < membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', `The streams group has reached its maximum size of ${membersMax} members.`);
}

function staysMember(edit: StreamsEdit, request: StreamsHeartbeatRequest, holder: string | undefined): Result<void> {
  const { memberId, memberEpoch, instanceId, owned } = request;
  if (instanceId !== undefined) {
    const problem = instanceProblem(instanceId, holder, memberId);
    if (!problem.ok) return problem;
  }
  if (!edit.group.members.has(memberId))
    return failure('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of the group.`);
  const { epoch, previousEpoch, assigned } = edit.group.positions.get(memberId) ?? NEW_STREAMS_POSITION;
  if (memberEpoch === epoch) return success(undefined);
  // The response with the new epoch may have been lost. That is safe if the member owns only tasks assigned to it.
  const missedAnswer = memberEpoch === previousEpoch && owned !== undefined && areTasksWithin(owned, assigned);
  if (memberEpoch < epoch && missedAnswer) return success(undefined);
  return failure(
    'FENCED_MEMBER_EPOCH',
    `Member ${memberId} has epoch ${epoch}, not ${memberEpoch}. It must abandon its tasks and rejoin.`,
  );
}

/** Replaces a static member that left temporarily. The new member inherits its current and target assignments. */
function takePlace(edit: StreamsEdit, formerId: string, memberId: string, position: StreamsPosition): void {
  const member = edit.group.members.get(formerId);
  const target = edit.group.targets.get(formerId) ?? NO_TASKS;
  if (formerId !== memberId) forgetStreamsMember(edit, formerId);
  edit.writeMember(memberId, member);
  edit.writeTarget(memberId, target);
  edit.writePosition(memberId, { ...position, epoch: JOINS, previousEpoch: JOINS });
}

/** Writes the tombstones of a streams group member. The caller decides whether to bump the group epoch. */
export function forgetStreamsMember(edit: StreamsEdit, memberId: string): void {
  edit.writePosition(memberId, undefined);
  edit.writeTarget(memberId, undefined);
  edit.writeMember(memberId, undefined);
}

/** Marks a static member as temporarily gone. Its tasks are not reassigned until its session expires. */
export function stepOutOfStreams(edit: StreamsEdit, memberId: string): void {
  const position = edit.group.positions.get(memberId) ?? NEW_STREAMS_POSITION;
  if (position.epoch === STEPS_OUT) return;
  const kept = new TasksEdit();
  for (const task of eachTask(position.assigned)) kept.add(...task);
  edit.writePosition(memberId, {
    epoch: STEPS_OUT,
    previousEpoch: position.epoch,
    state: 'stable',
    assigned: kept.finish(),
    revoking: NO_TASKS,
  });
}

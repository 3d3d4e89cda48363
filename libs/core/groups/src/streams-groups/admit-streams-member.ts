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
 * Whether a heartbeat comes from a member, or makes one. A static member that went away gets its place back, also under another id.
 * Failures: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED.
 */
export function admitStreamsMember(edit: StreamsEdit, request: StreamsHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, instanceId } = request;
  const { members, staticMembers, positions } = edit.group;
  const holder = instanceId === undefined ? undefined : staticMembers.get(instanceId);
  if (memberEpoch !== JOINS) return staysMember(edit, request, holder);
  if (holder !== undefined) {
    const position = positions.get(holder);
    if (position?.epoch !== STEPS_OUT) return failure('UNRELEASED_INSTANCE_ID', `${holder} still has the instance id`);
    takePlace(edit, holder, memberId, position);
    return success(undefined);
  }
  const { membersMax } = edit.around.settings;
  if (members.has(memberId) || members.size < membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', `the group has ${membersMax} members, which is the most it may have`);
}

function staysMember(edit: StreamsEdit, request: StreamsHeartbeatRequest, holder: string | undefined): Result<void> {
  const { memberId, memberEpoch, instanceId, owned } = request;
  if (instanceId !== undefined) {
    const problem = instanceProblem(instanceId, holder, memberId);
    if (!problem.ok) return problem;
  }
  if (!edit.group.members.has(memberId)) return failure('UNKNOWN_MEMBER_ID', `${memberId} is no member of the group`);
  const { epoch, previousEpoch, assigned } = edit.group.positions.get(memberId) ?? NEW_STREAMS_POSITION;
  if (memberEpoch === epoch) return success(undefined);
  // The answer that told of the new epoch may have been lost: the member has nothing then that is not its own.
  const missedAnswer = memberEpoch === previousEpoch && owned !== undefined && areTasksWithin(owned, assigned);
  if (memberEpoch < epoch && missedAnswer) return success(undefined);
  return failure('FENCED_MEMBER_EPOCH', `${memberId} is in epoch ${epoch}, not ${memberEpoch}: it has to join again`);
}

/** Puts a member in the place of one that went away. */
function takePlace(edit: StreamsEdit, formerId: string, memberId: string, position: StreamsPosition): void {
  const member = edit.group.members.get(formerId);
  const target = edit.group.targets.get(formerId) ?? NO_TASKS;
  if (formerId !== memberId) forgetStreamsMember(edit, formerId);
  edit.writeMember(memberId, member);
  edit.writeTarget(memberId, target);
  edit.writePosition(memberId, { ...position, epoch: JOINS, previousEpoch: JOINS });
}

/** Writes that a member is gone. What follows for the group is the caller's to decide. */
export function forgetStreamsMember(edit: StreamsEdit, memberId: string): void {
  edit.writePosition(memberId, undefined);
  edit.writeTarget(memberId, undefined);
  edit.writeMember(memberId, undefined);
}

/** A static member goes away for a while: nobody else gets its tasks until its session ends. */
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

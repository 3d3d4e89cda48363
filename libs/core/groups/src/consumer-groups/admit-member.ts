import {
  isWithin,
  NEW_POSITION,
  NO_PARTITIONS,
  type HeldPartitions,
  type MemberPosition,
} from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { JOINS, STEPS_OUT, type ConsumerHeartbeatRequest } from './consumer-heartbeat';
import type { GroupEdit } from './group-edit';

/**
 * Whether a heartbeat comes from a member, or makes one. A static member that went away gets its place back, also under another id
 * (KIP-345). Failures: UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH, FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID, GROUP_MAX_SIZE_REACHED.
 */
export function admitMember(edit: GroupEdit, request: ConsumerHeartbeatRequest): Result<void> {
  const { memberId, memberEpoch, instanceId } = request;
  const { staticMembers, members } = edit.group;
  const holder = instanceId === undefined ? undefined : staticMembers.get(instanceId);
  if (memberEpoch !== JOINS) return staysMember(edit, request, holder);
  if (holder !== undefined && holder !== memberId) return takesPlace(edit, holder, memberId);
  if (members.has(memberId)) {
    const position = edit.group.positions.get(memberId);
    if (position?.epoch === STEPS_OUT)
      edit.writePosition(memberId, { ...position, epoch: JOINS, previousEpoch: JOINS });
    return success(undefined);
  }
  const { membersMax } = edit.around.settings;
  if (members.size < membersMax) return success(undefined);
  return failure('GROUP_MAX_SIZE_REACHED', `the group has ${membersMax} members, which is the most it may have`);
}

function staysMember(edit: GroupEdit, request: ConsumerHeartbeatRequest, holder: string | undefined): Result<void> {
  const { memberId, memberEpoch, instanceId, owned } = request;
  if (instanceId !== undefined) {
    const problem = instanceProblem(instanceId, holder, memberId);
    if (!problem.ok) return problem;
  }
  if (!edit.group.members.has(memberId)) return failure('UNKNOWN_MEMBER_ID', `${memberId} is no member of the group`);
  const position = edit.group.positions.get(memberId) ?? NEW_POSITION;
  if (memberEpoch === position.epoch) return success(undefined);
  // The answer that told of the new epoch may have been lost: the member has nothing then that is not its own.
  const missedAnswer =
    memberEpoch === position.previousEpoch && owned !== undefined && isWithin(owned, position.assigned);
  if (memberEpoch < position.epoch && missedAnswer) return success(undefined);
  return failure(
    'FENCED_MEMBER_EPOCH',
    `${memberId} is in epoch ${position.epoch}, not ${memberEpoch}: it has to join again`,
  );
}

/** Whether a static member is who it says: UNKNOWN_MEMBER_ID when nobody has the instance id, FENCED_INSTANCE_ID when another one has. */
export function instanceProblem(instanceId: string, holder: string | undefined, memberId: string): Result<void> {
  if (holder === undefined) return failure('UNKNOWN_MEMBER_ID', `no member has the instance id ${instanceId}`);
  return holder === memberId
    ? success(undefined)
    : failure('FENCED_INSTANCE_ID', `${holder} has taken over the instance id ${instanceId}`);
}

function takesPlace(edit: GroupEdit, holder: string, memberId: string): Result<void> {
  const isAway = edit.group.positions.get(holder)?.epoch === STEPS_OUT;
  const speaksClassic = edit.group.members.get(holder)?.classic !== undefined;
  // A client of the classic protocol does not say that it goes away for a while.
  if (!isAway && !speaksClassic) return failure('UNRELEASED_INSTANCE_ID', `${holder} still has the instance id`);
  replaceMember(edit, holder, memberId);
  return success(undefined);
}

/** Puts a member in the place of another: it has to let go and gets what that one had to and was to get. */
export function replaceMember(edit: GroupEdit, formerId: string, memberId: string): void {
  const { members, positions, targets } = edit.group;
  const member = members.get(formerId);
  const position = positions.get(formerId) ?? NEW_POSITION;
  const target = targets.get(formerId) ?? NO_PARTITIONS;
  forgetMember(edit, formerId);
  edit.writeMember(memberId, member);
  edit.write({ type: 'ConsumerGroupTargetMember', memberId, value: target });
  edit.writePosition(memberId, { ...position, epoch: JOINS, previousEpoch: JOINS });
}

/** Writes that a member is gone. What follows for the group is the caller's to decide. */
export function forgetMember(edit: GroupEdit, memberId: string): void {
  edit.writePosition(memberId, undefined);
  edit.write({ type: 'ConsumerGroupTargetMember', memberId, value: undefined });
  edit.writeMember(memberId, undefined);
}

/** A static member that went away for a while: it keeps its partitions, and has let go of what it had to. */
export function awayPosition(position: MemberPosition): MemberPosition {
  const assigned: HeldPartitions = new Map(
    [...position.assigned].map(([topicId, partitions]) => [
      topicId,
      new Map([...partitions.keys()].map((partition) => [partition, 0])),
    ]),
  );
  return { epoch: STEPS_OUT, previousEpoch: position.epoch, state: 'stable', assigned, revoking: NO_PARTITIONS };
}

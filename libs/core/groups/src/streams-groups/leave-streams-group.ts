import type { StreamsGroup, StreamsGroupChange } from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { instanceProblem } from '../consumer-groups/admit-member';
import { forgetStreamsMember } from './admit-streams-member';
import type { StreamsHeartbeatRequest } from './streams-heartbeat';
import type { StreamsEdit } from './streams-edit';

/** The member that says that it leaves: UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID when it is none. */
export function leavingStreamsMember(
  { members, staticMembers }: StreamsGroup,
  { memberId, instanceId }: StreamsHeartbeatRequest,
): Result<string> {
  if (instanceId !== undefined) {
    const problem = instanceProblem(instanceId, staticMembers.get(instanceId), memberId);
    if (!problem.ok) return problem;
  }
  return members.has(memberId)
    ? success(memberId)
    : failure('UNKNOWN_MEMBER_ID', `${memberId} is no member of the group`);
}

/** Takes a member out; the others share what it had. */
export function removeStreamsMember(edit: StreamsEdit, memberId: string): void {
  forgetStreamsMember(edit, memberId);
  const { epoch, topicsHash, validatedTopologyEpoch, assignmentConfigs, members } = edit.group;
  const next = { epoch: epoch + 1, topicsHash, validatedTopologyEpoch, assignmentConfigs };
  edit.write({ type: 'StreamsGroupMetadata', value: next });
  if (!members.isEmpty()) return;
  // Nothing to share, and whoever comes next need not wait for the next time.
  const value = { assignmentEpoch: next.epoch, assignedAtMs: 0 };
  edit.write({ type: 'StreamsGroupTargetMetadata', value });
}

/** What forgets a whole group; its epoch comes last, so that a deletion cut short can be made again. */
export function forgettingStreams({ members, positions, targets }: StreamsGroup): readonly StreamsGroupChange[] {
  const value = undefined;
  return [
    ...[...positions.keys()].map((memberId) => ({ type: 'StreamsGroupCurrentMember', memberId, value }) as const),
    ...[...targets.keys()].map((memberId) => ({ type: 'StreamsGroupTargetMember', memberId, value }) as const),
    ...[...members.keys()].map((memberId) => ({ type: 'StreamsGroupMember', memberId, value }) as const),
    { type: 'StreamsGroupTopology', value },
    { type: 'StreamsGroupTargetMetadata', value },
    { type: 'StreamsGroupMetadata', value },
  ];
}

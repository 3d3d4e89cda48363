import { NEW_POSITION, type ConsumerGroup } from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { awayPosition, forgetMember, instanceProblem } from './admit-member';
import { downgradeGroup, isClassicAgain } from './classic/downgrade';
import { forgetUnusedPatterns } from './change-member';
import { STEPS_OUT, type ConsumerHeartbeatRequest } from './consumer-heartbeat';
import type { GroupEdit } from './group-edit';

/** What members may become when some of them have gone. */
export interface Downgrade {
  readonly canDowngrade: boolean;
  /** Most members a classic group may have. */
  readonly membersMax: number;
}

/** Takes members out; the others share what they had. When none of them speaks the new protocol they go on as a classic group. */
export function removeMembers(edit: GroupEdit, memberIds: Iterable<string>, downgrade: Downgrade): void {
  for (const memberId of memberIds) forgetMember(edit, memberId);
  forgetUnusedPatterns(edit);
  if (isClassicAgain(edit.group, downgrade)) return downgradeGroup(edit);
  edit.bumpEpoch();
  if (!edit.group.members.isEmpty()) return;
  edit.around.hashes.forget(edit.groupId);
  // Nothing to share, and whoever comes next need not wait for the next time.
  const value = { assignmentEpoch: edit.group.epoch, assignedAtMs: 0 };
  edit.write({ type: 'ConsumerGroupTargetMetadata', value });
}

/** The member that says that it leaves: UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID when it is none. */
export function leavingMember(
  { members, staticMembers }: ConsumerGroup,
  request: ConsumerHeartbeatRequest,
): Result<string> {
  const { memberId, instanceId } = request;
  if (instanceId !== undefined) {
    const problem = instanceProblem(instanceId, staticMembers.get(instanceId), memberId);
    if (!problem.ok) return problem;
  }
  return members.has(memberId)
    ? success(memberId)
    : failure('UNKNOWN_MEMBER_ID', `${memberId} is no member of the group`);
}

/** A static member goes away for a while: nobody else gets its partitions until its session ends. */
export function stepOut(edit: GroupEdit, memberId: string): void {
  const position = edit.group.positions.get(memberId) ?? NEW_POSITION;
  if (position.epoch !== STEPS_OUT) edit.writePosition(memberId, awayPosition(position));
}

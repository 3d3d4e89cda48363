import { INITIAL_ASSIGNMENT } from '@milena/group-metadata';
import { temporaryLeaveAssignment, writeMemberTombstones } from './admit-member';
import { downgradeGroup, shouldDowngrade } from './classic/downgrade';
import { deleteUnusedPatterns } from './change-member';
import { LEAVE_GROUP_STATIC_MEMBER_EPOCH } from './consumer-heartbeat';
import type { GroupEdit } from './group-edit';

/** The settings that decide whether a consumer group is downgraded after members leave. */
export interface Downgrade {
  readonly canDowngrade: boolean;
  /** Maximum size of a classic group. */
  readonly membersMax: number;
}

/** Removes members and bumps the group epoch, or downgrades the group if only classic members remain. */
export function removeMembers(edit: GroupEdit, memberIds: Iterable<string>, downgrade: Downgrade): void {
  for (const memberId of memberIds) writeMemberTombstones(edit, memberId);
  deleteUnusedPatterns(edit);
  if (shouldDowngrade(edit.group, downgrade)) return downgradeGroup(edit);
  edit.bumpEpoch();
  if (!edit.group.members.isEmpty()) return;
  edit.around.hashes.forget(edit.groupId);
  // The group is empty: there is nothing to assign, and the next member need not wait for the assignment interval.
  const value = { assignmentEpoch: edit.group.epoch, assignedAtMs: 0 };
  edit.write({ type: 'ConsumerGroupTargetMetadata', value });
}

/** Marks a static member as temporarily gone. Its partitions are not reassigned until its session expires. */
export function leaveTemporarily(edit: GroupEdit, memberId: string): void {
  const position = edit.group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  if (position.epoch !== LEAVE_GROUP_STATIC_MEMBER_EPOCH)
    edit.writeCurrentAssignment(memberId, temporaryLeaveAssignment(position));
}

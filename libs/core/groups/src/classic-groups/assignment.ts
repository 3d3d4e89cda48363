import type { ErrorName } from '@milena/model';
import type { GroupContext } from '../group-context';
import type { SyncGroupResponse } from '../membership-requests';
import type { ClassicGroup } from './classic-group';
import type { GroupMember } from './group-member';
import { completeSyncRequest, failedSync } from './membership';

const NO_ASSIGNMENT = Buffer.alloc(0);

export function assignmentOf({ protocolType, protocolName }: ClassicGroup, member: GroupMember): SyncGroupResponse {
  return {
    error: 'NONE',
    ...(protocolType === undefined ? {} : { protocolType }),
    ...(protocolName === undefined ? {} : { protocolName }),
    assignment: member.assignment,
  };
}

/** Stores the leader's assignments and completes the pending SyncGroup requests. */
export function propagateAssignments(
  context: GroupContext,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Buffer>,
): void {
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? NO_ASSIGNMENT;
    completeSyncRequest(context, member, assignmentOf(group, member));
  }
}

/** Clears the assignments of this generation and fails the pending SyncGroup requests. */
export function resetAssignmentsWithError(context: GroupContext, group: ClassicGroup, error: ErrorName): void {
  for (const member of group.members.values()) {
    member.assignment = NO_ASSIGNMENT;
    completeSyncRequest(context, member, failedSync(error));
  }
}

import type { ErrorName } from '@milena/model';
import type { ClassicGroup } from './classic-group';

/** The member identity that a request carries. */
export interface MemberIdentity {
  readonly memberId: string;
  readonly groupInstanceId?: string;
}

/**
 * Validates a member's identity. Returns FENCED_INSTANCE_ID for a replaced static member, UNKNOWN_MEMBER_ID for an
 * unknown one, and undefined for a valid one.
 */
export function memberError(group: ClassicGroup, { memberId, groupInstanceId }: MemberIdentity): ErrorName | undefined {
  if (groupInstanceId !== undefined) {
    const current = group.staticMembers.get(groupInstanceId);
    if (current === undefined) return 'UNKNOWN_MEMBER_ID';
    if (current !== memberId) return 'FENCED_INSTANCE_ID';
  }
  return group.members.has(memberId) ? undefined : 'UNKNOWN_MEMBER_ID';
}

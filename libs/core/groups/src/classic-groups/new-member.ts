import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';
import type { ClassicGroup } from './classic-group';
import { GroupMember, type MemberAttributes } from './group-member';
import type { MemberIdentity } from './member-checks';
import { onSessionTimeout } from './session-expiry';

/** Creates a member with its session expiry handler. The caller adds it to the group. */
export function newMember(
  context: GroupContext,
  group: ClassicGroup,
  { memberId, groupInstanceId }: MemberIdentity,
  traits: MemberAttributes,
): GroupMember {
  const session = new Deadline(() => onSessionTimeout(context, group, member));
  const member: GroupMember = new GroupMember(memberId, groupInstanceId, traits, session);
  return member;
}

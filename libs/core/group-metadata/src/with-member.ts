import type { Map } from 'immutable';

/** Returns the map with `key` set to `value`, or without `key` if `value` is undefined (a tombstone). */
export function changed<T>(map: Map<string, T>, key: string, value: T | undefined): Map<string, T> {
  return value === undefined ? map.delete(key) : map.set(key, value);
}

/** Returns a consumer or streams group with a member set or removed, and its index of static members updated. */
export function withMember<Member extends { readonly instanceId?: string }, Group>(
  group: Group & { readonly members: Map<string, Member>; readonly staticMembers: Map<string, string> },
  memberId: string,
  member: Member | undefined,
): Group {
  const before = group.members.get(memberId)?.instanceId;
  const staticMembers = group.staticMembers.withMutations((edited) => {
    if (before !== undefined && edited.get(before) === memberId) edited.delete(before);
    if (member?.instanceId !== undefined) edited.set(member.instanceId, memberId);
  });
  return { ...group, members: changed(group.members, memberId, member), staticMembers };
}

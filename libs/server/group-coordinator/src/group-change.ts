import type { CoordinatorRecord, GroupsImage } from '@milena/group-metadata';
import type { GroupType, NamedMember } from '@milena/groups';

/** What consumer, share and streams groups have in common: they reconcile their members by heartbeats (KIP-848). */
export interface ReconcilingGroup {
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: ReadonlyLookup<{ readonly clientId: string }>;
  /** Members of a share group have no state, because they revoke nothing. */
  readonly positions: ReadonlyLookup<{ readonly epoch: number; readonly state?: string }>;
}

interface ReadonlyLookup<Value> {
  readonly size: number;
  get(memberId: string): Value | undefined;
  keys(): Iterable<string>;
}

/** The effect of one write on a consumer, share or streams group. */
export interface GroupChange {
  readonly groupId: string;
  readonly groupType: GroupType;
  /** Undefined if the write creates the group. */
  readonly before: ReconcilingGroup | undefined;
  /** Undefined if the write deletes the group or converts it to a classic group. */
  readonly after: ReconcilingGroup | undefined;
  /** The members whose metadata or assignment the write changes. */
  readonly memberIds: readonly string[];
}

/** Describes a write, given the images before and after it. Undefined if it changes no such group. */
export function groupChangeOf(
  records: readonly CoordinatorRecord[],
  images: { readonly before: GroupsImage; readonly after: GroupsImage },
): GroupChange | undefined {
  for (const record of records) {
    const groupType = groupTypeOf(record);
    if (groupType === undefined || !('groupId' in record)) continue;
    const { groupId } = record;
    const [before, after] = [images.before, images.after].map((image) => image.group(groupId)?.[groupType]);
    return { groupId, groupType, before, after, memberIds: [...new Set(records.flatMap(memberIdOf))] };
  }
  return undefined;
}

/** Explains why a change bumped the group epoch. */
export function causeOf({ before, after, memberIds }: GroupChange): string {
  const changed = memberIds.filter((id) => before?.members.get(id) !== after?.members.get(id));
  // The last one: an upgrade from the classic protocol writes the existing members first.
  const memberId = changed.at(-1);
  if (memberId === undefined) return 'subscribed topics or group configuration changed';
  if (before?.members.get(memberId) === undefined) return `member ${memberId} joined`;
  if (after?.members.get(memberId) === undefined) return `member ${memberId} left`;
  return `member ${memberId} changed its subscription or metadata`;
}

/** Returns a member and whether it has reached the group's target assignment; undefined if it is not in the group. */
export function progressOf(
  group: ReconcilingGroup,
  memberId: string,
): (NamedMember & { readonly isReconciled: boolean }) | undefined {
  const member = group.members.get(memberId);
  if (member === undefined) return undefined;
  const { epoch, state = 'stable' } = group.positions.get(memberId) ?? { epoch: 0 };
  return { memberId, clientId: member.clientId, isReconciled: state === 'stable' && epoch === group.assignmentEpoch };
}

function groupTypeOf({ type }: CoordinatorRecord): Exclude<GroupType, 'classic'> | undefined {
  if (type.startsWith('ConsumerGroup')) return 'consumer';
  if (type.startsWith('StreamsGroup')) return 'streams';
  return type === 'ShareGroup' ? 'share' : undefined;
}

function memberIdOf(record: CoordinatorRecord): readonly string[] {
  const change = record.type === 'ShareGroup' ? record.change : record;
  return 'memberId' in change ? [change.memberId] : [];
}

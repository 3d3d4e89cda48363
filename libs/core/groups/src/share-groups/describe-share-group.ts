import {
  NEW_SHARE_POSITION,
  NO_STATE,
  type GroupsImage,
  type Partitions,
  type ShareGroup,
  type ShareMember,
  type StatePartitions,
} from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';

/** A member of a share group as administrators see it. */
export interface DescribedSharer extends ShareMember {
  readonly memberId: string;
  readonly epoch: number;
  readonly assigned: Partitions;
}

/** A share group as administrators see it (ShareGroupDescribe). */
export interface ShareGroupDescription {
  /** GROUP_ID_NOT_FOUND for groups of other kinds too; nothing else is to be relied upon then. */
  readonly error: ErrorName;
  readonly groupId: string;
  readonly state: 'Empty' | 'Stable';
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly DescribedSharer[];
  /** Of which partitions the share coordinator keeps what becomes of their records, and is yet to. */
  readonly states: StatePartitions;
}

/** State of a share group: nobody has to wait for others. */
export function shareGroupState({ members }: ShareGroup): ShareGroupDescription['state'] {
  return members.isEmpty() ? 'Empty' : 'Stable';
}

/** What is told of a group that is not there, or cannot be looked at. */
export function missingShareGroup(groupId: string, error: ErrorName): ShareGroupDescription {
  return { error, groupId, state: 'Empty', epoch: 0, assignmentEpoch: 0, members: [], states: NO_STATE };
}

/** A group as an image has it. */
export function describeShareGroup(image: GroupsImage, groupId: string): ShareGroupDescription {
  const group = image.group(groupId)?.share;
  if (group === undefined) return missingShareGroup(groupId, 'GROUP_ID_NOT_FOUND');
  const { epoch, assignmentEpoch, members, positions, state: states } = group;
  return {
    error: 'NONE',
    groupId,
    state: shareGroupState(group),
    epoch,
    assignmentEpoch,
    states,
    members: [...members].map(([memberId, member]) => {
      const position = positions.get(memberId) ?? NEW_SHARE_POSITION;
      return { ...member, memberId, epoch: position.epoch, assigned: position.assigned };
    }),
  };
}

import {
  INITIAL_SHARE_ASSIGNMENT,
  NO_STATE,
  type GroupsImage,
  type Partitions,
  type ShareGroup,
  type ShareMember,
  type StatePartitions,
} from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';

/** A share group member as ShareGroupDescribe reports it. */
export interface DescribedShareMember extends ShareMember {
  readonly memberId: string;
  readonly epoch: number;
  readonly assigned: Partitions;
}

/** A share group as ShareGroupDescribe reports it. */
export interface ShareGroupDescription {
  /** GROUP_ID_NOT_FOUND for other group types too. On error, the other fields are placeholders. */
  readonly error: ErrorName;
  readonly groupId: string;
  readonly state: 'Empty' | 'Stable';
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly DescribedShareMember[];
  /** The partitions whose share state is initialized or initializing. */
  readonly states: StatePartitions;
}

/** Returns the state of a share group: Empty or Stable, since members never wait for each other. */
export function shareGroupState({ members }: ShareGroup): ShareGroupDescription['state'] {
  return members.isEmpty() ? 'Empty' : 'Stable';
}

/** Builds the ShareGroupDescribe result for a group that is missing or unavailable. */
export function missingShareGroup(groupId: string, error: ErrorName): ShareGroupDescription {
  return { error, groupId, state: 'Empty', epoch: 0, assignmentEpoch: 0, members: [], states: NO_STATE };
}

/** Describes a share group from the given image. */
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
      const position = positions.get(memberId) ?? INITIAL_SHARE_ASSIGNMENT;
      return { ...member, memberId, epoch: position.epoch, assigned: position.assigned };
    }),
  };
}

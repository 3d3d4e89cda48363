import { unreachable } from '@milena/model';
import type { ShareGroupChange } from '../records/share-group-record';
import { NEW_SHARE_GROUP, NO_STATE, type ShareGroup } from './share-group';
import { changed } from '../with-member';

/**
 * Returns the share group with one record applied. Records must not depend on each other: a store sorted by key yields
 * them in any order.
 */
export function replayShareGroup(group: ShareGroup, change: ShareGroupChange): ShareGroup {
  switch (change.kind) {
    case 'epoch': {
      const { epoch, topicsHash } = change.value ?? NEW_SHARE_GROUP;
      return { ...group, epoch, topicsHash };
    }
    case 'assignment epoch': {
      const { assignmentEpoch, assignedAtMs } = change.value ?? NEW_SHARE_GROUP;
      return { ...group, assignmentEpoch, assignedAtMs };
    }
    case 'member':
      return { ...group, members: changed(group.members, change.memberId, change.value) };
    case 'target':
      return { ...group, targets: changed(group.targets, change.memberId, change.value) };
    case 'position':
      return { ...group, positions: changed(group.positions, change.memberId, change.value) };
    case 'state':
      return { ...group, state: change.value ?? NO_STATE };
    default:
      return unreachable(change);
  }
}

/**
 * Returns the tombstones that delete a share group. The epoch comes last, so that an interrupted deletion can be
 * retried.
 */
export function shareGroupTombstones({ members, positions, targets }: ShareGroup): readonly ShareGroupChange[] {
  const value = undefined;
  return [
    ...[...positions.keys()].map((memberId) => ({ kind: 'position', memberId, value }) as const),
    ...[...targets.keys()].map((memberId) => ({ kind: 'target', memberId, value }) as const),
    ...[...members.keys()].map((memberId) => ({ kind: 'member', memberId, value }) as const),
    { kind: 'state', value },
    { kind: 'assignment epoch', value },
    { kind: 'epoch', value },
  ];
}

/** Whether all records of a share group have been tombstoned. */
export function isShareGroupDeleted(group: ShareGroup): boolean {
  const { epoch, assignmentEpoch, members, positions, targets, state } = group;
  const hasBegun = epoch !== NEW_SHARE_GROUP.epoch || assignmentEpoch !== NEW_SHARE_GROUP.assignmentEpoch;
  const hasState = state.initialized.size + state.initializing.size > 0;
  return !hasBegun && !hasState && members.isEmpty() && positions.isEmpty() && targets.isEmpty();
}

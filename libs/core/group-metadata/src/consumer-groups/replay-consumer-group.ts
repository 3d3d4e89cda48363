import { unreachable } from '@milena/model';
import type { ConsumerGroupChange } from '../records/consumer-group-record';
import { NEW_GROUP, ownerKey, type ConsumerGroup, type CurrentAssignment } from './consumer-group';
import { eachPartition } from './partitions';
import { changed, withMember } from '../with-member';

/**
 * Returns the consumer group with one record applied. Records must not depend on each other: a compacted log or a store
 * sorted by key can yield them in any order.
 */
export function replayConsumerGroup(group: ConsumerGroup, change: ConsumerGroupChange): ConsumerGroup {
  switch (change.type) {
    case 'ConsumerGroupMetadata': {
      const { epoch, topicsHash } = change.value ?? NEW_GROUP;
      return { ...group, epoch, topicsHash };
    }
    case 'ConsumerGroupTargetMetadata': {
      const { assignmentEpoch, assignedAtMs } = change.value ?? NEW_GROUP;
      return { ...group, assignmentEpoch, assignedAtMs };
    }
    case 'ConsumerGroupMember':
      return withMember(group, change.memberId, change.value);
    case 'ConsumerGroupTargetMember':
      return { ...group, targets: changed(group.targets, change.memberId, change.value) };
    case 'ConsumerGroupCurrentMember':
      return withCurrentAssignment(group, change.memberId, change.value);
    case 'ConsumerGroupPattern':
      return { ...group, patterns: changed(group.patterns, change.pattern, change.value) };
    default:
      return unreachable(change);
  }
}

/** Whether all records of a consumer group have been tombstoned. */
export function isConsumerGroupDeleted(group: ConsumerGroup): boolean {
  const { epoch, assignmentEpoch, members, positions, targets, patterns } = group;
  const hasBegun = epoch !== NEW_GROUP.epoch || assignmentEpoch !== NEW_GROUP.assignmentEpoch;
  return !hasBegun && members.isEmpty() && positions.isEmpty() && targets.isEmpty() && patterns.isEmpty();
}

function withCurrentAssignment(
  group: ConsumerGroup,
  memberId: string,
  position: CurrentAssignment | undefined,
): ConsumerGroup {
  const before = group.positions.get(memberId);
  const owners = group.owners.withMutations((edited) => {
    for (const held of before === undefined ? [] : [before.assigned, before.revoking]) {
      for (const place of eachPartition(held)) {
        const key = ownerKey(...place);
        if (edited.get(key) === memberId) edited.delete(key);
      }
    }
    for (const held of position === undefined ? [] : [position.assigned, position.revoking]) {
      for (const place of eachPartition(held)) edited.set(ownerKey(...place), memberId);
    }
  });
  return { ...group, positions: changed(group.positions, memberId, position), owners };
}

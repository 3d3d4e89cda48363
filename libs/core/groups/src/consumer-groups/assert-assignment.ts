import {
  eachPartition,
  includesPartition,
  INITIAL_ASSIGNMENT,
  ownerKey,
  type ConsumerGroup,
  type CurrentAssignment,
} from '@milena/group-metadata';
import { invariant, type Uuid } from '@milena/model';
import type { Assignment } from './assignors/assignor';

/**
 * Asserts the rules of KIP-848 for a member's next assignment, before it is written. They concern only what changes,
 * because a group that was loaded from a log with discarded records may be inconsistent.
 */
export function assertReconciled(
  { groupId, group }: { readonly groupId: string; readonly group: ConsumerGroup },
  memberId: string,
  next: CurrentAssignment,
): void {
  const before = group.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
  const facts = { groupId, memberId, from: before.epoch, to: next.epoch, assignmentEpoch: group.assignmentEpoch };
  if (next.epoch !== before.epoch) {
    invariant(next.epoch === group.assignmentEpoch, 'a member epoch may change only to the assignment epoch', facts);
    invariant(next.revoking.size === 0, 'a member must revoke its partitions before its epoch changes', facts);
  }
  for (const [topicId, partition] of eachPartition(next.assigned)) {
    if (includesPartition(before.assigned, topicId, partition)) continue;
    const owner = group.owners.get(ownerKey(topicId, partition)) ?? memberId;
    invariant(owner === memberId, 'a member must not get a partition that another member owns', facts);
  }
}

/** Asserts that an assignor has given no partition to two members. */
export function assertDisjoint(groupId: string, assignment: Assignment): void {
  const assigned = new Map<Uuid, Set<number>>();
  for (const [memberId, partitions] of assignment) {
    for (const [topicId, ofTopic] of partitions) {
      const taken = assigned.get(topicId) ?? new Set<number>();
      assigned.set(topicId, taken);
      const expected = taken.size + ofTopic.size;
      for (const partition of ofTopic) taken.add(partition);
      invariant(taken.size === expected, 'a partition must be in the target assignment of one member only', {
        groupId,
        memberId,
        topicId,
      });
    }
  }
}

import {
  eachPartition,
  includesPartition,
  INITIAL_STREAMS_ASSIGNMENT,
  taskKey,
  type StreamsCurrentAssignment,
} from '@milena/group-metadata';
import { invariant } from '@milena/model';
import type { StreamsEdit } from './streams-edit';

/**
 * Asserts the rules of KIP-1071 for a member's next assignment, before it is written. They concern only what changes,
 * because a group that was loaded from a log with discarded records may be inconsistent.
 */
export function assertReconciledTasks(
  { groupId, group }: StreamsEdit,
  memberId: string,
  next: StreamsCurrentAssignment,
): void {
  const before = group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
  const facts = { groupId, memberId, from: before.epoch, to: next.epoch, assignmentEpoch: group.assignmentEpoch };
  const isInOrder = next.epoch === before.epoch || next.epoch === group.assignmentEpoch;
  invariant(isInOrder, 'a member epoch may change only to the assignment epoch', facts);
  for (const [subtopologyId, partition] of eachPartition(next.assigned.active)) {
    if (includesPartition(before.assigned.active, subtopologyId, partition)) continue;
    for (const [holder, role] of group.holders.get(taskKey(subtopologyId, partition)) ?? []) {
      invariant(holder === memberId || role !== 'active', 'a task must be active on one member only', facts);
    }
  }
}

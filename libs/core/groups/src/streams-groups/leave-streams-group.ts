import type { StreamsGroup, StreamsGroupChange } from '@milena/group-metadata';
import { writeStreamsMemberTombstones } from './admit-streams-member';
import type { StreamsEdit } from './streams-edit';

/** Removes a streams member and bumps the group epoch, so that its tasks are reassigned. */
export function removeStreamsMember(edit: StreamsEdit, memberId: string): void {
  writeStreamsMemberTombstones(edit, memberId);
  const { epoch, topicsHash, validatedTopologyEpoch, assignmentConfigs, members } = edit.group;
  const next = { epoch: epoch + 1, topicsHash, validatedTopologyEpoch, assignmentConfigs };
  edit.write({ type: 'StreamsGroupMetadata', value: next });
  if (!members.isEmpty()) return;
  // The group is empty: there is nothing to assign, and the next member need not wait for the assignment interval.
  const value = { assignmentEpoch: next.epoch, assignedAtMs: 0 };
  edit.write({ type: 'StreamsGroupTargetMetadata', value });
}

/**
 * Returns the tombstones that delete a streams group. The epoch comes last, so that an interrupted deletion can be
 * retried.
 */
export function streamsGroupTombstones({ members, positions, targets }: StreamsGroup): readonly StreamsGroupChange[] {
  const value = undefined;
  return [
    ...[...positions.keys()].map((memberId) => ({ type: 'StreamsGroupCurrentMember', memberId, value }) as const),
    ...[...targets.keys()].map((memberId) => ({ type: 'StreamsGroupTargetMember', memberId, value }) as const),
    ...[...members.keys()].map((memberId) => ({ type: 'StreamsGroupMember', memberId, value }) as const),
    { type: 'StreamsGroupTopology', value },
    { type: 'StreamsGroupTargetMetadata', value },
    { type: 'StreamsGroupMetadata', value },
  ];
}

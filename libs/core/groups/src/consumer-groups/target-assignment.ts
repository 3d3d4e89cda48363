import { hasSamePartitions, NO_PARTITIONS, type ConsumerGroup } from '@milena/group-metadata';
import type { AssignorName } from '../group-settings';
import { assertDisjoint } from './assert-assignment';
import type { AssignorInput, Assignment } from './assignors/assignor';
import { rangeAssignment } from './assignors/range';
import { uniformAssignment } from './assignors/uniform';
import type { GroupEdit } from './group-edit';

const ASSIGNORS: Readonly<Record<AssignorName, (input: AssignorInput) => Assignment>> = {
  uniform: uniformAssignment,
  range: rangeAssignment,
};

/** Returns the assignor that most members request, or the first configured one if none does. */
export function assignorOf(
  { members }: Pick<ConsumerGroup, 'members'>,
  assignors: readonly AssignorName[],
): AssignorName {
  const votes = new Map<string, number>();
  for (const { serverAssignor } of members.values()) {
    if (serverAssignor !== undefined) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  const [first = 'uniform'] = assignors;
  const most = Math.max(0, ...votes.values());
  return assignors.find((name) => most > 0 && votes.get(name) === most) ?? first;
}

/** Computes the target assignment if it is behind the group epoch and the assignment interval has passed (KIP-1263). */
export function maybeUpdateTargetAssignment(edit: GroupEdit): void {
  const { epoch, assignmentEpoch, assignedAtMs } = edit.group;
  const { nowMs, times } = edit.around;
  // Use the absolute difference, so that a clock set backwards does not stall the group.
  const hasRested = assignedAtMs === 0 || Math.abs(nowMs - assignedAtMs) >= times.assignmentIntervalMs;
  if (epoch > assignmentEpoch && hasRested) computeTargetAssignment(edit);
}

function computeTargetAssignment(edit: GroupEdit): void {
  const { group, around } = edit;
  const memberIds = [...group.members.keys()].sort();
  const assign = ASSIGNORS[assignorOf(group, around.settings.assignors)];
  const assignment = assign({
    members: memberIds.map((memberId) => ({
      memberId,
      topicIds: edit.topicIdsOf(memberId),
      before: group.targets.get(memberId) ?? NO_PARTITIONS,
    })),
    partitionCount: (topicId) => around.topics.byId(topicId)?.partitionCount ?? 0,
  });
  assertDisjoint(edit.groupId, assignment);
  for (const memberId of memberIds) {
    const value = assignment.get(memberId) ?? NO_PARTITIONS;
    const before = group.targets.get(memberId);
    if (before !== undefined && hasSamePartitions(before, value)) continue;
    edit.write({ type: 'ConsumerGroupTargetMember', memberId, value });
  }
  const value = { assignmentEpoch: group.epoch, assignedAtMs: around.nowMs };
  edit.write({ type: 'ConsumerGroupTargetMetadata', value });
}

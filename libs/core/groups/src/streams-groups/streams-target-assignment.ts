import { hasSameTasks, INITIAL_STREAMS_ASSIGNMENT, NO_TASKS, tasksOf } from '@milena/group-metadata';
import { stickyAssignment } from './assignor/sticky';
import type { ConfiguredTopology } from './configured-topology';
import type { StreamsTransientState } from './streams-transient-state';
import type { StreamsEdit } from './streams-edit';
import type { TaskOffsets } from './streams-heartbeat';

const NOTHING_RESTORED: TaskOffsets = new Map();

/** The inputs of the task assignment other than the group itself. */
export interface TaskAssignmentInputs {
  readonly configured: ConfiguredTopology;
  /** The task offsets that members have reported. */
  readonly notes: Pick<StreamsTransientState, 'restored'>;
}

/** Whether the target assignment is behind the group epoch and the assignment interval has passed. */
export function isAssignmentDue({ group, around }: StreamsEdit): boolean {
  const { epoch, assignmentEpoch, assignedAtMs } = group;
  // Use the absolute difference, so that a clock set backwards does not stall the group.
  const hasRested = assignedAtMs === 0 || Math.abs(around.nowMs - assignedAtMs) >= around.times.assignmentIntervalMs;
  return epoch > assignmentEpoch && hasRested;
}

/**
 * Computes a streams group's target assignment for the group epoch. It is empty while the topology's topics are not
 * ready.
 */
export function computeStreamsTargetAssignment(edit: StreamsEdit, { configured, notes }: TaskAssignmentInputs): void {
  const { group, around } = edit;
  const memberIds = [...group.members.keys()].sort();
  const shared = stickyAssignment({
    members: memberIds.map((memberId) => ({
      memberId,
      processId: group.members.get(memberId)?.processId ?? '',
      before: tasksOf((group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT).assigned),
      restored: notes.restored.get(memberId)?.offsets ?? NOTHING_RESTORED,
    })),
    subtopologies: configured.problem === undefined ? configured.subtopologies : new Map(),
    standbyReplicas: around.times.standbyReplicas,
  });
  for (const memberId of memberIds) {
    const value = shared.get(memberId) ?? NO_TASKS;
    const before = group.targets.get(memberId);
    if (before === undefined || !hasSameTasks(before, value)) edit.writeTarget(memberId, value);
  }
  const value = { assignmentEpoch: group.epoch, assignedAtMs: around.nowMs };
  edit.write({ type: 'StreamsGroupTargetMetadata', value });
}

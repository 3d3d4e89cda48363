import { Map } from 'immutable';
import { unreachable } from '@milena/model';
import type { StreamsGroupChange } from '../records/streams-group-record';
import { NEW_STREAMS_GROUP, taskKey, type StreamsGroup, type StreamsCurrentAssignment } from './streams-group';
import { eachTask, type TaskRole } from './tasks';
import { changed, withMember } from '../with-member';

/** Returns the streams group with one record applied. Records may be replayed in any order. */
export function replayStreamsGroup(group: StreamsGroup, change: StreamsGroupChange): StreamsGroup {
  switch (change.type) {
    case 'StreamsGroupMetadata': {
      const { epoch, topicsHash, validatedTopologyEpoch, assignmentConfigs } = change.value ?? NEW_STREAMS_GROUP;
      return { ...group, epoch, topicsHash, validatedTopologyEpoch, assignmentConfigs };
    }
    case 'StreamsGroupTargetMetadata': {
      const { assignmentEpoch, assignedAtMs } = change.value ?? NEW_STREAMS_GROUP;
      return { ...group, assignmentEpoch, assignedAtMs };
    }
    case 'StreamsGroupTopology':
      return { ...group, topology: change.value };
    case 'StreamsGroupMember':
      return withMember(group, change.memberId, change.value);
    case 'StreamsGroupTargetMember':
      return { ...group, targets: changed(group.targets, change.memberId, change.value) };
    case 'StreamsGroupCurrentMember':
      return withCurrentAssignment(group, change.memberId, change.value);
    default:
      return unreachable(change);
  }
}

/** Whether all records of a streams group have been tombstoned. */
export function isStreamsGroupDeleted(group: StreamsGroup): boolean {
  const { epoch, assignmentEpoch, topology, members, positions, targets } = group;
  const hasBegun = epoch !== NEW_STREAMS_GROUP.epoch || assignmentEpoch !== NEW_STREAMS_GROUP.assignmentEpoch;
  return !hasBegun && topology === undefined && members.isEmpty() && positions.isEmpty() && targets.isEmpty();
}

function withCurrentAssignment(
  group: StreamsGroup,
  memberId: string,
  position: StreamsCurrentAssignment | undefined,
): StreamsGroup {
  const before = group.positions.get(memberId);
  const holders = group.holders.withMutations((edited) => {
    for (const [, ...task] of before === undefined ? [] : heldOf(before)) {
      const left = edited.get(taskKey(...task))?.delete(memberId) ?? Map<string, TaskRole>();
      if (left.isEmpty()) edited.delete(taskKey(...task));
      else edited.set(taskKey(...task), left);
    }
    for (const [role, ...task] of position === undefined ? [] : heldOf(position)) {
      const others = edited.get(taskKey(...task)) ?? Map<string, TaskRole>();
      // A member that is demoted to standby still counts as active until it has revoked the active task.
      const isActive = role === 'active' || others.get(memberId) === 'active';
      edited.set(taskKey(...task), others.set(memberId, isActive ? 'active' : role));
    }
  });
  return { ...group, positions: changed(group.positions, memberId, position), holders };
}

function* heldOf({ assigned, revoking }: StreamsCurrentAssignment): ReturnType<typeof eachTask> {
  yield* eachTask(assigned);
  yield* eachTask(revoking);
}

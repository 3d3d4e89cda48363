import {
  eachTask,
  hasNoTasks,
  NO_TASKS,
  tasksOf,
  type OwnedTasks,
  type StreamsGroupRecord,
  type Tasks,
} from '@milena/group-metadata';
import type { StreamsGroupDescription } from '../streams-groups/describe-streams-group';
import type { StreamsHeartbeatResponse } from '../streams-groups/streams-heartbeat';

/** Formats tasks as `SUBTOPOLOGY_PARTITION`, with standby tasks in parentheses. */
function shownTasks(tasks: Tasks | OwnedTasks): string {
  const shown = [...eachTask(tasks)].map(([role, subtopologyId, partition]) => {
    const name = `${subtopologyId}_${partition}`;
    return role === 'active' ? name : `(${name})`;
  });
  return shown.sort().join(' ') || 'nothing';
}

/** Formats a StreamsGroupHeartbeat response as a transcript line. */
export function shownStreamsHeartbeat(response: StreamsHeartbeatResponse): string {
  const { error, memberEpoch, assigned, statuses, missingTopics, endpoints } = response;
  if (error !== 'NONE') return error;
  const endpointLines = endpoints?.map(({ endpoint, active }) => {
    const read = active.flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}-${partition}`));
    return `${endpoint.host} serves ${read.join(' ') || 'nothing'}`;
  });
  return [
    `epoch ${memberEpoch}`,
    ...(assigned === undefined ? [] : [`has ${shownTasks(assigned)}`]),
    ...(endpointLines ?? []),
    ...statuses.map(({ code, detail }) => `${code} (${detail})`),
    ...missingTopics.map(({ name, partitions }) => `needs ${name} with ${partitions}`),
  ].join(', ');
}

/** Formats a streams group description as transcript lines. */
export function shownStreamsGroup(group: StreamsGroupDescription): readonly string[] {
  const { error, state, epoch, assignmentEpoch, members } = group;
  if (error !== 'NONE') return [error];
  const sorted = [...members].sort((left, right) => (left.memberId < right.memberId ? -1 : 1));
  const lines = sorted.map(({ memberId, epoch: own, assigned, target }) => {
    const isThere = shownTasks(assigned) === shownTasks(target);
    return `  ${memberId}: epoch ${own}, has ${shownTasks(assigned)}${isThere ? '' : `, is to have ${shownTasks(target)}`}`;
  });
  return [`${state}, epoch ${epoch}, shared for epoch ${assignmentEpoch}`, ...lines];
}

/** Formats a streams group record as a transcript line. */
export function shownStreamsRecord(record: StreamsGroupRecord): string {
  const { groupId, type, value } = record;
  const what = 'memberId' in record ? ` ${record.memberId}` : '';
  if (value === undefined) return `- ${groupId}:${what} ${type.replace('StreamsGroup', '')}`;
  return `+ ${groupId}:${what} ${shownValue(record)}`;
}

function shownValue(record: StreamsGroupRecord): string {
  switch (record.type) {
    case 'StreamsGroupMetadata':
      return `epoch ${record.value?.epoch}, validated topology ${record.value?.validatedTopologyEpoch}`;
    case 'StreamsGroupTargetMetadata':
      return `shared for epoch ${record.value?.assignmentEpoch}`;
    case 'StreamsGroupMember':
      return `thread of ${record.value?.processId}`;
    case 'StreamsGroupTargetMember':
      return `is to have ${shownTasks(record.value ?? NO_TASKS)}`;
    case 'StreamsGroupTopology':
      return `topology ${record.value?.epoch}`;
    case 'StreamsGroupCurrentMember': {
      const { epoch, state, assigned = NO_TASKS, revoking = NO_TASKS } = record.value ?? {};
      const letsGo = hasNoTasks(revoking) ? '' : `, lets go ${shownTasks(tasksOf(revoking))}`;
      return `has ${shownTasks(assigned)}${letsGo}, epoch ${epoch} ${state}`;
    }
  }
}

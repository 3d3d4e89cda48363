import { eachTask, hasSameTasks, INITIAL_STREAMS_ASSIGNMENT, tasksOf, type Tasks } from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import { JOIN_GROUP_MEMBER_EPOCH } from '../consumer-groups/consumer-heartbeat';
import type { MemberDeadlines } from '../consumer-groups/member-deadlines';
import { admitStreamsMember } from './admit-streams-member';
import { assertReconciledTasks } from './assert-reconciled-tasks';
import { agreeOnTopology, beginEpochIfNeeded, changeStreamsMember } from './change-streams-group';
import type { ConfiguredTopology } from './configured-topology';
import { endpointsOf } from './endpoints';
import { updateTransientState, type StreamsTransientState } from './streams-transient-state';
import { reconcileTasks } from './reconcile-tasks';
import { isAssignmentDue, computeStreamsTargetAssignment } from './streams-target-assignment';
import type { StreamsHeartbeatRequest, StreamsHeartbeatResponse } from './streams-heartbeat';
import type { StreamsEdit } from './streams-edit';
import type { StreamsStatus } from './streams-status';

/**
 * Handles the heartbeat of a joining or existing streams member: updates its metadata and reconciles it one step
 * towards its target assignment.
 */
export function handleStreamsHeartbeat(
  edit: StreamsEdit,
  request: StreamsHeartbeatRequest,
  { notes, deadlines }: { readonly notes: StreamsTransientState; readonly deadlines: MemberDeadlines },
): Result<StreamsHeartbeatResponse> {
  const { memberId, memberEpoch, owned } = request;
  const { groupId, around } = edit;
  const formerEndpoint = edit.group.members.get(memberId)?.userEndpoint;
  const admitted = admitStreamsMember(edit, request);
  if (!admitted.ok) return admitted;
  const before = edit.group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
  const topology = agreeOnTopology(edit, request.topology);
  if (!topology.ok) return topology;
  const found = around.topologies.configured(groupId, topology.value, around.topics);
  if (!found.ok) return found;
  const configured = found.value;
  const unknown = owned === undefined ? undefined : unknownTask(owned, configured);
  if (unknown !== undefined) return failure('INVALID_REQUEST', `Task ${unknown} does not exist in the topology.`);
  beginEpochIfNeeded(edit, configured, changeStreamsMember(edit, request));
  updateTransientState(notes, request);
  if (isAssignmentDue(edit) && !notes.firstSharing.isSet) computeStreamsTargetAssignment(edit, { configured, notes });
  const position = reconcileTasks(edit.group, memberId, owned);
  if (position !== before) {
    assertReconciledTasks(edit, memberId, position);
    edit.writeCurrentAssignment(memberId, position);
  }
  const isMoved = !hasSameTasks(before.assigned, position.assigned);
  const endpoint = edit.group.members.get(memberId)?.userEndpoint;
  const isElsewhere = endpoint?.host !== formerEndpoint?.host || endpoint?.port !== formerEndpoint?.port;
  if (isElsewhere || (isMoved && endpoint !== undefined)) notes.endpointEpoch += 1;
  const hasIt = owned !== undefined && hasSameTasks(owned, position.assigned);
  // The response with its tasks may have been lost in a coordinator failover.
  const hasMissed = memberEpoch !== before.epoch || (owned !== undefined && !hasIt);
  const hasChanged = memberEpoch === JOIN_GROUP_MEMBER_EPOCH || isMoved || hasMissed;
  const sendsAssignment =
    hasChanged || deadlines.shouldResendAssignment(groupId, memberId, around.times.sessionTimeoutMs);
  deadlines.recordResponse(groupId, memberId, { sendsAssignment, hasIt });
  return success({
    error: 'NONE',
    memberId,
    memberEpoch: position.epoch,
    ...(sendsAssignment ? { assigned: tasksOf(position.assigned) } : {}),
    heartbeatIntervalMs: around.times.heartbeatIntervalMs,
    statuses: [...statusesOf(edit, request, { configured, notes })],
    endpointEpoch: notes.endpointEpoch,
    ...(notes.endpointEpoch === request.endpointEpoch ? {} : { endpoints: endpointsOf(edit.group, around.topics) }),
    missingTopics: configured.missing,
  });
}

/** Yields the statuses to include in a member's heartbeat response. */
function* statusesOf(
  { group, around }: StreamsEdit,
  { memberId, knowsClientTagStatus }: StreamsHeartbeatRequest,
  { configured, notes }: { readonly configured: ConfiguredTopology; readonly notes: StreamsTransientState },
): Iterable<StreamsStatus> {
  const member = group.members.get(memberId);
  const own = member?.topologyEpoch ?? -1;
  const ofGroup = group.topology?.epoch ?? -1;
  if (own < ofGroup) {
    const detail = `The member's topology epoch ${own} is behind the group's topology epoch ${ofGroup}.`;
    yield { code: 'STALE_TOPOLOGY', detail };
  }
  if (group.epoch > group.assignmentEpoch) {
    const reason = notes.firstSharing.isSet ? 'initial rebalance delay' : 'assignment interval';
    yield { code: 'ASSIGNMENT_DELAYED', detail: `Assignment delayed due to the configured ${reason}.` };
  }
  if (configured.problem !== undefined) yield configured.problem;
  if (notes.stoppedBy !== undefined) {
    const what = 'encountered a fatal error and requested a shutdown for the entire application';
    yield { code: 'SHUTDOWN_APPLICATION', detail: `Streams group member ${notes.stoppedBy} ${what}.` };
  }
  const tags = new Set(member?.clientTags.map(({ key }) => key));
  const missing = around.times.requiredTags.filter((tag) => !tags.has(tag));
  if (!knowsClientTagStatus || missing.length === 0) return;
  const detail = `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}].`;
  yield { code: 'MISSING_CLIENT_TAGS', detail };
}

function unknownTask(owned: Tasks, { problem, subtopologies }: ConfiguredTopology): string | undefined {
  if (problem !== undefined) return undefined;
  for (const [, subtopologyId, partition] of eachTask(owned)) {
    const count = subtopologies.get(subtopologyId)?.taskCount ?? 0;
    if (partition < 0 || partition >= count) return `${subtopologyId}_${partition}`;
  }
  return undefined;
}

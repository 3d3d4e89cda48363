import type { KeyValue, StreamsMember, Topology } from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import type { StreamsGroupTimes } from '../group-settings';
import type { ConfiguredTopology } from './configured-topology';
import type { StreamsHeartbeatRequest } from './streams-heartbeat';
import type { StreamsEdit } from './streams-edit';

/**
 * Returns the group's topology, which its first member supplies. A member with an older topology epoch may stay and
 * gets STALE_TOPOLOGY. A different topology with the same or a later epoch is INVALID_REQUEST: as in Kafka, topology
 * updates are not supported yet.
 */
export function agreeOnTopology(edit: StreamsEdit, offered: Topology | undefined): Result<Topology> {
  const { topology } = edit.group;
  if (offered === undefined) {
    return topology === undefined
      ? failure('INVALID_REQUEST', 'The group has no topology. The member must rejoin with one.')
      : success(topology);
  }
  if (topology === undefined) {
    edit.write({ type: 'StreamsGroupTopology', value: offered });
    return success(offered);
  }
  const isKnown = offered.epoch < topology.epoch || textOf(offered) === textOf(topology);
  return isKnown ? success(topology) : failure('INVALID_REQUEST', 'Topology updates are not supported yet.');
}

/** Updates a streams member's metadata. Returns true if the change calls for a new target assignment. */
export function changeStreamsMember(edit: StreamsEdit, request: StreamsHeartbeatRequest): boolean {
  const { memberId } = request;
  const before = edit.group.members.get(memberId);
  const member = describedMember(before, request);
  if (before !== undefined && textOf(before) === textOf(member)) return false;
  edit.writeMember(memberId, member);
  if (before === undefined || request.instanceId === undefined) return true;
  // A static member that returns from another address keeps its tasks.
  const relevant = ({ topologyEpoch, rackId, clientTags, processId }: StreamsMember) =>
    textOf([topologyEpoch, rackId, clientTags, processId]);
  return relevant(before) !== relevant(member);
}

/** Bumps the group epoch if any input of the task assignment has changed. */
export function beginEpochIfNeeded(edit: StreamsEdit, configured: ConfiguredTopology, isChanged: boolean): void {
  const { epoch, topology, ...former } = edit.group;
  const { topicsHash, problem } = configured;
  const validatedTopologyEpoch = problem === undefined ? (topology?.epoch ?? -1) : -1;
  const assignmentConfigs = assignmentConfigsOf(edit.around.times);
  const isSame =
    former.topicsHash === topicsHash &&
    former.validatedTopologyEpoch === validatedTopologyEpoch &&
    textOf(former.assignmentConfigs) === textOf(assignmentConfigs);
  if (isSame && !isChanged) return;
  const value = { epoch: epoch + 1, topicsHash, validatedTopologyEpoch, assignmentConfigs };
  edit.write({ type: 'StreamsGroupMetadata', value });
}

function assignmentConfigsOf({ standbyReplicas, requiredTags }: StreamsGroupTimes): readonly KeyValue[] {
  const tags = { key: 'rack.aware.assignment.tags', value: requiredTags.join(',') };
  return [{ key: 'num.standby.replicas', value: `${standbyReplicas}` }, ...(requiredTags.length === 0 ? [] : [tags])];
}

function describedMember(before: StreamsMember | undefined, request: StreamsHeartbeatRequest): StreamsMember {
  const instanceId = request.instanceId ?? before?.instanceId;
  const rackId = request.rackId ?? before?.rackId;
  const formerEndpoint = request.topology === undefined ? before?.userEndpoint : undefined;
  const userEndpoint = request.userEndpoint ?? formerEndpoint;
  return {
    ...(instanceId === undefined ? {} : { instanceId }),
    ...(rackId === undefined ? {} : { rackId }),
    clientId: request.clientId,
    clientHost: request.clientHost,
    rebalanceTimeoutMs: request.rebalanceTimeoutMs ?? before?.rebalanceTimeoutMs ?? -1,
    topologyEpoch: request.topology?.epoch ?? before?.topologyEpoch ?? -1,
    processId: request.processId ?? before?.processId ?? '',
    ...(userEndpoint === undefined ? {} : { userEndpoint }),
    clientTags: request.clientTags ?? before?.clientTags ?? [],
  };
}

/** Serializes a value as JSON with sorted keys, for comparisons that ignore field order. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) =>
    typeof part === 'object' && part !== null && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).sort(([left], [right]) => (left < right ? -1 : 1)))
      : part,
  );
}

import { internalTopicsOf, hasNoTasks, type Topology } from '@milena/group-metadata';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
  type HeartbeatError,
} from '../consumer-groups/consumer-heartbeat';
import type { StreamsHeartbeatRequest } from './streams-heartbeat';

/** Bounds the work that one heartbeat can cause. Kafka has no such limits. */
const SUBTOPOLOGIES_MAX = 1_000;
const INTERNAL_TOPICS_MAX = 10_000;

/**
 * Validates a StreamsGroupHeartbeat request independently of group state. Errors: INVALID_REQUEST,
 * STREAMS_INVALID_TOPOLOGY.
 */
export function streamsHeartbeatProblem(request: StreamsHeartbeatRequest): HeartbeatError | undefined {
  const { memberEpoch, topology } = request;
  const message =
    emptyName(request) ?? (memberEpoch === JOIN_GROUP_MEMBER_EPOCH ? joinProblem(request) : stayProblem(request));
  if (message !== undefined) return { error: 'INVALID_REQUEST', message };
  const problem = topology === undefined ? undefined : topologyProblem(topology);
  return problem === undefined ? undefined : { error: 'STREAMS_INVALID_TOPOLOGY', message: problem };
}

function emptyName({ groupId, memberId, instanceId, rackId, topology }: StreamsHeartbeatRequest): string | undefined {
  const hasPatterns = topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) === true;
  if (hasPatterns) return 'Regular expressions for source topics are not supported.';
  if (memberId === '') return 'MemberId must not be empty.';
  if (groupId === '') return 'GroupId must not be empty.';
  if (instanceId === '') return 'InstanceId must not be empty.';
  return rackId === '' ? 'RackId must not be empty.' : undefined;
}

function joinProblem({ rebalanceTimeoutMs, topology, owned }: StreamsHeartbeatRequest): string | undefined {
  if (rebalanceTimeoutMs === undefined) return 'RebalanceTimeoutMs must be provided when joining.';
  if (owned !== undefined && !hasNoTasks(owned))
    return 'ActiveTasks, StandbyTasks and WarmupTasks must be empty when joining.';
  return topology === undefined ? 'Topology must be provided when joining.' : undefined;
}

function stayProblem({ memberEpoch, instanceId, topology }: StreamsHeartbeatRequest): string | undefined {
  if (memberEpoch < LEAVE_GROUP_STATIC_MEMBER_EPOCH) return `MemberEpoch ${memberEpoch} is invalid.`;
  const isDynamic = instanceId === undefined && memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH;
  if (isDynamic) return 'InstanceId must be provided to leave temporarily (member epoch -2).';
  return topology === undefined ? undefined : 'Topology can only be provided when joining.';
}

function topologyProblem(topology: Topology): string | undefined {
  const { subtopologies } = topology;
  if (subtopologies.length > SUBTOPOLOGIES_MAX) return `The topology has more than ${SUBTOPOLOGIES_MAX} subtopologies.`;
  if ([...internalTopicsOf(topology)].length > INTERNAL_TOPICS_MAX)
    return `The topology has more than ${INTERNAL_TOPICS_MAX} internal topics.`;
  for (const { subtopologyId, stateChangelogTopics, copartitionGroups, ...subtopology } of subtopologies) {
    const fixed = stateChangelogTopics.find(({ partitions }) => partitions !== 0);
    if (fixed !== undefined) return `Changelog topic ${fixed.name} must not specify a partition count.`;
    const { sourceTopics, repartitionSourceTopics } = subtopology;
    const isWithin = (indexes: readonly number[], { length }: readonly unknown[]): boolean =>
      indexes.every((index) => index >= 0 && index < length);
    const areNamed = copartitionGroups.every(
      (group) =>
        isWithin(group.sourceTopics, sourceTopics) && isWithin(group.repartitionSourceTopics, repartitionSourceTopics),
    );
    if (!areNamed) return `A copartition group of subtopology ${subtopologyId} has a topic index that is out of range.`;
  }
  const isTwice = new Set(subtopologies.map(({ subtopologyId }) => subtopologyId)).size < subtopologies.length;
  return isTwice ? 'The topology has duplicate subtopology ids.' : undefined;
}

import { internalTopicsOf, isNoTask, type Topology } from '@milena/group-metadata';
import { JOINS, STEPS_OUT, type Refusal } from '../consumer-groups/consumer-heartbeat';
import type { StreamsHeartbeatRequest } from './streams-heartbeat';

/** Kafka has no such limits: what is looked at between two requests has to have an end. */
const SUBTOPOLOGIES_MAX = 1_000;
const INTERNAL_TOPICS_MAX = 10_000;

/** Why a heartbeat makes no sense, whatever the group is like: INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY. */
export function streamsHeartbeatProblem(request: StreamsHeartbeatRequest): Refusal | undefined {
  const { memberEpoch, topology } = request;
  const message = emptyName(request) ?? (memberEpoch === JOINS ? joinProblem(request) : stayProblem(request));
  if (message !== undefined) return { error: 'INVALID_REQUEST', message };
  const problem = topology === undefined ? undefined : topologyProblem(topology);
  return problem === undefined ? undefined : { error: 'STREAMS_INVALID_TOPOLOGY', message: problem };
}

function emptyName({ groupId, memberId, instanceId, rackId, topology }: StreamsHeartbeatRequest): string | undefined {
  const hasPatterns = topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) === true;
  if (hasPatterns) return 'regular expressions for source topics are not supported';
  if (memberId === '') return 'the member id is empty';
  if (groupId === '') return 'the group id is empty';
  if (instanceId === '') return 'the instance id is empty';
  return rackId === '' ? 'the rack id is empty' : undefined;
}

function joinProblem({ rebalanceTimeoutMs, topology, owned }: StreamsHeartbeatRequest): string | undefined {
  if (rebalanceTimeoutMs === undefined) return 'who joins has to say its rebalance timeout';
  if (owned !== undefined && !isNoTask(owned)) return 'who joins must have no tasks';
  return topology === undefined ? 'who joins has to say its topology' : undefined;
}

function stayProblem({ memberEpoch, instanceId, topology }: StreamsHeartbeatRequest): string | undefined {
  if (memberEpoch < STEPS_OUT) return `there is no member epoch ${memberEpoch}`;
  const isDynamic = instanceId === undefined && memberEpoch === STEPS_OUT;
  if (isDynamic) return 'only a static member can go away for a while';
  return topology === undefined ? undefined : 'only who joins may say its topology';
}

function topologyProblem(topology: Topology): string | undefined {
  const { subtopologies } = topology;
  if (subtopologies.length > SUBTOPOLOGIES_MAX) return `there are more than ${SUBTOPOLOGIES_MAX} subtopologies`;
  if ([...internalTopicsOf(topology)].length > INTERNAL_TOPICS_MAX)
    return `there are more than ${INTERNAL_TOPICS_MAX} internal topics`;
  for (const { subtopologyId, stateChangelogTopics, copartitionGroups, ...subtopology } of subtopologies) {
    const fixed = stateChangelogTopics.find(({ partitions }) => partitions !== 0);
    if (fixed !== undefined) return `the changelog ${fixed.name} must not say how many partitions it has`;
    const { sourceTopics, repartitionSourceTopics } = subtopology;
    const isWithin = (indexes: readonly number[], { length }: readonly unknown[]): boolean =>
      indexes.every((index) => index >= 0 && index < length);
    const areNamed = copartitionGroups.every(
      (group) =>
        isWithin(group.sourceTopics, sourceTopics) && isWithin(group.repartitionSourceTopics, repartitionSourceTopics),
    );
    if (!areNamed) return `a copartition group of ${subtopologyId} has topics that it does not read`;
  }
  const isTwice = new Set(subtopologies.map(({ subtopologyId }) => subtopologyId)).size < subtopologies.length;
  return isTwice ? 'a subtopology is there twice' : undefined;
}

import type { PartitionState, TopicImage } from '@milena/metadata';
import { failure, NO_NODE, success, type Result, type Steps } from '@milena/model';
import { chooseBrokers } from './choose-broker';
import { crowding } from './failure-domains';
import { evenTopics, evenTotals } from './goals/even-replicas';
import { assign, isLeaving, topicCount, type Broker, type Layout, type Partition } from './layout';
import type { Plan, PlanRequest } from './plan';
import { readLayout } from './read-layout';
import { writePlan } from './write-plan';

interface ReplicationFactorRequest extends PlanRequest {
  /** A topic of `image`. */
  readonly topic: TopicImage;
  readonly replicationFactor: number;
  /** The topic's effective `min.insync.replicas`. */
  readonly minInsyncReplicas: number;
}

/**
 * Plans the moves that give every partition of a topic `replicationFactor` replicas. A move only adds or only removes
 * replicas. It never removes the leader, keeps as many machines and racks as it can, and then removes replicas outside
 * the ISR first.
 *
 * Errors: INVALID_REPLICATION_FACTOR (below 1, lowered below `minInsyncReplicas`, or too few brokers or machines),
 * BROKER_NOT_AVAILABLE (a broker that is needed is away or full), REASSIGNMENT_IN_PROGRESS and LEADER_NOT_AVAILABLE.
 */
export function* planReplicationFactor(request: ReplicationFactorRequest): Steps<Result<Plan>> {
  const { topic, replicationFactor } = request;
  const cannot = `Cannot change the replication factor of topic '${topic.name}' to ${replicationFactor}`;
  const brokerCount = request.image.brokers().length;
  if (!Number.isInteger(replicationFactor) || replicationFactor < 1 || replicationFactor > brokerCount) {
    return failure(
      'INVALID_REPLICATION_FACTOR',
      `${cannot}: it must be between 1 and the number of brokers, ${brokerCount}.`,
    );
  }
  const layout = yield* readLayout(request);
  for (const partition of layout.topics.find(({ image }) => image.id === topic.id)?.partitions ?? []) {
    if (layout.budget.endsStep(20)) yield;
    const state = topic.partition(partition.index);
    if (state === undefined || partition.replicas.length === replicationFactor) continue;
    const replicas = resized(layout, partition, state, request);
    if (!replicas.ok) return failure(replicas.error.code, `${cannot}: ${replicas.error.message}.`);
    assign(partition, replicas.value);
  }
  yield* evenTopics(layout, 'planned');
  yield* evenTotals(layout, 'planned');
  return success(yield* writePlan(layout, []));
}

function resized(
  layout: Layout,
  partition: Partition,
  state: PartitionState,
  { replicationFactor, minInsyncReplicas }: ReplicationFactorRequest,
): Result<readonly Broker[]> {
  const { index } = partition;
  let { replicas } = partition;
  if (state.addingReplicas.length > 0 || state.removingReplicas.length > 0) {
    return failure('REASSIGNMENT_IN_PROGRESS', `partition ${index} is being reassigned`);
  }
  if (state.leader === NO_NODE) return failure('LEADER_NOT_AVAILABLE', `partition ${index} has no leader`);
  if (replicas.length < replicationFactor) {
    const added = chooseBrokers(layout, partition, replicas, replicationFactor - replicas.length);
    return added.ok ? success([...replicas, ...added.value]) : added;
  }
  if (replicationFactor < minInsyncReplicas) {
    return failure(
      'INVALID_REPLICATION_FACTOR',
      `min.insync.replicas is ${minInsyncReplicas}. Lower that config first`,
    );
  }
  while (replicas.length > replicationFactor) {
    const removed = mostDispensable(replicas, partition, state);
    replicas = replicas.filter((replica) => replica !== removed);
  }
  // A reassignment that removes replicas completes only when all others are in sync.
  const down = replicas.find((replica) => replica.state === 'fenced');
  if (down === undefined) return success(replicas);
  return failure(
    'BROKER_NOT_AVAILABLE',
    `broker ${down.id} is fenced or shutting down, and partition ${index} needs its replica`,
  );
}

function mostDispensable(
  replicas: readonly Broker[],
  { topic }: Partition,
  { leader, isr }: PartitionState,
): Broker | undefined {
  const staying = replicas.filter((replica) => !isLeaving(replica));
  const mostCrowded = Math.max(0, ...staying.map((replica) => crowding(staying, replica)));
  const reasonsToRemove: readonly ((replica: Broker) => number | boolean)[] = [
    ({ id }) => id !== leader,
    (replica) => isLeaving(replica) || crowding(staying, replica) === mostCrowded,
    ({ id }) => !isr.includes(id),
    isLeaving,
    (replica) => replica !== replicas[0],
    (replica) => topicCount(topic, replica),
    (replica) => replica.replicas,
  ];
  const order = (left: Broker, right: Broker): number =>
    reasonsToRemove.reduce((found, reason) => found || Number(reason(right)) - Number(reason(left)), 0);
  return replicas.toSorted(order)[0];
}

import type { Steps } from '@milena/model';
import { drain } from './goals/drain';
import { evenLeaders } from './goals/even-leaders';
import { evenTopics, evenTotals } from './goals/even-replicas';
import type { Plan, PlanRequest } from './plan';
import { readLayout } from './read-layout';
import { writePlan } from './write-plan';

/**
 * Plans the moves that empty the decommissioning brokers, and no others. The new replicas go where they leave racks,
 * topics, totals and preferred leaders most even.
 */
export function* planDecommission(request: PlanRequest): Steps<Plan> {
  const layout = yield* readLayout(request);
  const obstacles = yield* drain(layout, ({ state }) => state === 'decommissioning');
  yield* evenTopics(layout, 'planned');
  yield* evenTotals(layout, 'planned');
  yield* evenLeaders(layout, 'planned');
  return yield* writePlan(layout, obstacles);
}

/**
 * A sentence that explains why the decommissioning brokers can never be emptied: a partition has more replicas than
 * brokers would remain for it. Undefined if they can. Fenced brokers and brokers in maintenance mode count as remaining.
 */
export function decommissionObstacle({ image, cordoned, decommissioning }: PlanRequest): string | undefined {
  const remaining = image.brokers().flatMap(({ id }) => (decommissioning.has(id) ? [] : [id]));
  const uncordoned = remaining.filter((id) => !cordoned.has(id)).length;
  for (const brokerId of decommissioning) {
    for (const { topic, partition, state } of image.hostedPartitions(brokerId)) {
      if (state.replicas.length <= uncordoned) continue;
      const target = state.replicas.filter((id) => !state.removingReplicas.includes(id));
      const available = uncordoned + target.filter((id) => cordoned.has(id) && remaining.includes(id)).length;
      if (target.length <= available || !target.includes(brokerId)) continue;
      return (
        `Partition ${topic.name}-${partition} has ${target.length} replica(s), but only ${available} broker(s) would remain for it. ` +
        `Add or uncordon a broker, or lower the replication factor of topic '${topic.name}'.`
      );
    }
  }
  return undefined;
}

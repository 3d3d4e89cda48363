import type { Steps } from '@milena/model';
import { isChanged, loadOf, type Layout } from './layout';
import type { Move, Plan } from './plan';

const OBSTACLES_MAX = 10;

/** The plan that leads from the image to the layout. A replica that the goals moved several times is copied once. */
export function* writePlan(layout: Layout, obstacles: readonly string[]): Steps<Plan> {
  const moves: Move[] = [];
  for (const { image, partitions } of layout.topics) {
    for (const partition of partitions) {
      if (layout.budget.endsStep(3)) yield;
      if (!isChanged(partition)) continue;
      const { index, from } = partition;
      const to = partition.replicas.map(({ id }) => id);
      const bytes = partition.bytes * to.filter((id) => !from.includes(id)).length;
      moves.push({ topicId: image.id, topic: image.name, partition: index, from, to, bytes });
    }
  }
  const brokers = [...layout.loadBefore].map(([broker, before]) => ({
    brokerId: broker.id,
    before,
    after: loadOf(broker),
  }));
  return { moves, obstacles: obstacles.slice(0, OBSTACLES_MAX), brokers };
}

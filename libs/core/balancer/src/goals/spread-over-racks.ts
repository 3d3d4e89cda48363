import type { Steps } from '@milena/model';
import { bestBroker } from '../choose-broker';
import { moveReplica, rackCount, topicCount, type Layout, type Partition } from '../layout';

/** Moves replicas until no rack has two more replicas of a partition than another rack that could take one. */
export function* spreadOverRacks(layout: Layout): Steps<void> {
  for (const { partitions } of layout.topics) {
    for (const partition of partitions) {
      while (!partition.pinned && spreadOne(layout, partition)) layout.budget.spend(layout.open.length);
      if (layout.budget.endsStep(3)) yield;
    }
  }
}

/** Moves one replica out of the partition's most crowded rack. Returns false if that would not help. */
function spreadOne({ open, racks }: Layout, partition: Partition): boolean {
  const { replicas, topic } = partition;
  let most = 0;
  for (const { rack, state } of replicas) if (state === 'open') most = Math.max(most, rackCount(replicas, rack));
  if (most < 2 || racks.every((rack) => rackCount(replicas, rack) > most - 2)) return false;
  const to = bestBroker(open, topic, replicas);
  const [from] = replicas
    .filter(({ rack, state }) => state === 'open' && rackCount(replicas, rack) === most)
    .sort((left, right) => topicCount(topic, right) - topicCount(topic, left) || right.replicas - left.replicas);
  if (from === undefined || to === undefined || rackCount(replicas, to.rack) > most - 2) return false;
  moveReplica(partition, from, to);
  return true;
}

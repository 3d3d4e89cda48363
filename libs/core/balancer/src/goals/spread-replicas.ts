import type { Steps } from '@milena/model';
import { bestBroker } from '../choose-broker';
import { countIn, crowding, type FailureDomain } from '../failure-domains';
import { hasSpace, moveReplica, topicCount, type Broker, type Layout, type Partition } from '../layout';

/**
 * Spreads each partition as evenly as possible over the open machines, and then over the open racks. Returns a sentence
 * about the partitions that keep several replicas on one machine, although enough machines are registered. They are pinned,
 * because a later goal would only copy a replica that has to move again.
 */
export function* spreadReplicas(layout: Layout): Steps<string[]> {
  const registered = new Set(
    layout.brokers.flatMap(({ state, machine }) => (state === 'unregistered' ? [] : [machine])),
  ).size;
  let stuck = 0;
  for (const { partitions } of layout.topics) {
    for (const partition of partitions) {
      while (!partition.pinned && spreadOne(layout, partition));
      const { replicas } = partition;
      if (replicas.length <= registered && replicas.some(({ machine }) => countIn(replicas, machine) > 1)) {
        partition.pinned = true;
        stuck++;
      }
      if (layout.budget.endsStep(3)) yield;
    }
  }
  if (stuck === 0) return [];
  return [`${stuck} partition(s) keep several replicas on one machine: they cannot be spread further now.`];
}

/** Moves one replica to a less crowded machine or rack. Returns false if there is no such move. */
function spreadOne({ open, machines, racks, budget }: Layout, partition: Partition): boolean {
  const { replicas, topic } = partition;
  const hasEmptier = (domains: readonly FailureDomain[], own: FailureDomain): boolean => {
    const count = countIn(replicas, own);
    return count > 1 && domains.some((domain) => countIn(replicas, domain) <= count - 2);
  };
  const isCrowded = ({ state, machine, rack }: Broker): boolean =>
    state === 'open' && (hasEmptier(machines, machine) || hasEmptier(racks, rack));
  const mostCrowdedFirst = (left: Broker, right: Broker): number =>
    crowding(replicas, right) - crowding(replicas, left) ||
    topicCount(topic, right) - topicCount(topic, left) ||
    right.replicas - left.replicas;
  for (const from of replicas.filter(isCrowded).sort(mostCrowdedFirst)) {
    const others = replicas.filter((replica) => replica !== from);
    const to = bestBroker(
      open.filter((broker) => hasSpace(partition, broker)),
      topic,
      others,
    );
    budget.spend(open.length);
    if (to === undefined || crowding(others, to) >= crowding(others, from)) continue;
    moveReplica(partition, from, to);
    return true;
  }
  return false;
}

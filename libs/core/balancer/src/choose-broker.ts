import { failure, success, type Result } from '@milena/model';
import { countIn, crowding } from './failure-domains';
import { hasSpace, topicCount, type Broker, type BrokerState, type Layout, type Partition, type Topic } from './layout';
import { sharedMachineObstacle } from './machine-sharing';

/** Why a broker cannot take a replica now, although it may later. */
const WHY_AWAY: Partial<Record<BrokerState, string>> = {
  open: 'has too little free space',
  fenced: 'is fenced or shutting down',
  maintenance: 'is in maintenance mode',
};

/**
 * The best broker for one more replica beside `replicas`: on the machine and then in the rack with the fewest of them,
 * then with the fewest replicas of the topic, then with the fewest replicas. Undefined if every candidate has a
 * replica already.
 */
export function bestBroker(
  candidates: readonly Broker[],
  topic: Topic,
  replicas: readonly Broker[],
): Broker | undefined {
  let best: Broker | undefined;
  let bestRank = Infinity;
  let bestOfTopic = Infinity;
  for (const broker of candidates) {
    const rank = crowding(replicas, broker);
    if (rank > bestRank || replicas.includes(broker)) continue;
    const ofTopic = topicCount(topic, broker);
    if (best !== undefined && (rank - bestRank || ofTopic - bestOfTopic || broker.replicas - best.replicas) >= 0)
      continue;
    best = broker;
    bestRank = rank;
    bestOfTopic = ofTopic;
  }
  return best;
}

/**
 * Chooses the brokers of `count` more replicas beside `staying`, which are replicas of the partition. Fails if too few
 * brokers or machines are open, or if a broker that is only away or full for now would spread the partition better: that must
 * not cost a partition a machine or a rack for good. The message of a failure is a clause that starts in lower case.
 */
export function chooseBrokers(
  layout: Layout,
  partition: Partition,
  staying: readonly Broker[],
  count: number,
): Result<Broker[]> {
  const { topic, from } = partition;
  const candidates = layout.open.filter((broker) => hasSpace(partition, broker));
  const away = layout.brokers.filter((broker) =>
    broker.state === 'open' ? !hasSpace(partition, broker) : broker.state in WHY_AWAY,
  );
  const all = [...staying];
  layout.budget.spend(count * layout.brokers.length);
  for (let added = 0; added < count; added++) {
    const best = bestBroker(candidates, topic, all);
    const awaited = away.find(
      (broker) => !all.includes(broker) && (best === undefined || crowding(all, broker) < crowding(all, best)),
    );
    if (awaited !== undefined) {
      return failure(
        'BROKER_NOT_AVAILABLE',
        `broker ${awaited.id} ${WHY_AWAY[awaited.state]}, and ${needOf(awaited, best, all)}`,
      );
    }
    if (best === undefined)
      return failure('INVALID_REPLICATION_FACTOR', 'too few brokers are neither cordoned nor being decommissioned');
    all.push(best);
  }
  const shared = sharedMachineObstacle(layout, { from, to: all.map(({ id }) => id) });
  return shared === undefined ? success(all.slice(staying.length)) : failure('INVALID_REPLICATION_FACTOR', shared);
}

/** Why the next replica needs the broker `awaited` rather than the best open one. */
function needOf(awaited: Broker, best: Broker | undefined, replicas: readonly Broker[]): string {
  if (best === undefined) return 'no other broker can take a replica';
  const isForMachine = countIn(replicas, awaited.machine) < countIn(replicas, best.machine);
  return `the replica belongs ${isForMachine ? 'on its machine' : 'in its rack'}`;
}

import { failure, success, type Result } from '@milena/model';
import { rackCount, topicCount, type Broker, type Layout, type Topic } from './layout';

/**
 * The best broker for one more replica beside `replicas`: in the rack with the fewest of them, then with the fewest
 * replicas of the topic, then with the fewest replicas. Undefined if every candidate has a replica already.
 */
export function bestBroker(
  candidates: readonly Broker[],
  topic: Topic,
  replicas: readonly Broker[],
): Broker | undefined {
  let best: Broker | undefined;
  let bestInRack = Infinity;
  let bestOfTopic = Infinity;
  for (const broker of candidates) {
    const inRack = rackCount(replicas, broker.rack);
    if (inRack > bestInRack || replicas.includes(broker)) continue;
    const ofTopic = topicCount(topic, broker);
    if (best !== undefined && (inRack - bestInRack || ofTopic - bestOfTopic || broker.replicas - best.replicas) >= 0)
      continue;
    best = broker;
    bestInRack = inRack;
    bestOfTopic = ofTopic;
  }
  return best;
}

/**
 * Chooses the brokers of `count` more replicas beside `replicas`. Fails if too few brokers are open, or if a broker that
 * is only away for now would spread the partition over more racks: a restart must not cost a partition a rack for good.
 * The message of a failure is a clause that starts in lower case.
 */
export function chooseBrokers(
  layout: Layout,
  topic: Topic,
  replicas: readonly Broker[],
  count: number,
): Result<Broker[]> {
  const away = layout.brokers.filter(({ state }) => state === 'fenced' || state === 'maintenance');
  const all = [...replicas];
  layout.budget.spend(count * layout.brokers.length);
  for (let added = 0; added < count; added++) {
    const best = bestBroker(layout.open, topic, all);
    const awaited = away.find(
      (broker) =>
        !all.includes(broker) && (best === undefined || rackCount(all, broker.rack) < rackCount(all, best.rack)),
    );
    if (awaited !== undefined) {
      const state = awaited.state === 'fenced' ? 'fenced or shutting down' : 'in maintenance mode';
      const need = best === undefined ? 'no other broker can take a replica' : 'the replica belongs in its rack';
      return failure('BROKER_NOT_AVAILABLE', `broker ${awaited.id} is ${state}, and ${need}`);
    }
    if (best === undefined)
      return failure('INVALID_REPLICATION_FACTOR', 'too few brokers are neither cordoned nor being decommissioned');
    all.push(best);
  }
  return success(all.slice(replicas.length));
}

import { invariant } from '@milena/model';

/** A broker that replicas can be placed on. */
export interface PlacementBroker {
  readonly id: number;
  /** The broker's rack. All brokers without a rack count as one additional rack. */
  readonly rack?: string;
  /**
   * False if fenced or in controlled shutdown: the broker gets no leaders, and replicas only if its rack or the
   * replication factor needs them.
   */
  readonly usable: boolean;
  /** A broker in maintenance mode gets replicas, but becomes a preferred leader only if no other broker is usable. */
  readonly isInMaintenance?: boolean;
}

export interface PlacementRequest {
  readonly partitions: number;
  /** Must not exceed the number of brokers. At least one broker must be usable. */
  readonly replicationFactor: number;
  readonly brokers: readonly PlacementBroker[];
  /** The replicas of the topic's existing partitions, which count towards the balance. */
  readonly placed?: readonly (readonly number[])[];
  /** Returns a uniformly random integer in [0, bound). */
  draw(bound: number): number;
}

interface Candidate extends PlacementBroker {
  leaders: number;
  replicas: number;
}

/**
 * Chooses the replicas of each new partition of a topic, preferred leader first. Leaders are spread over the usable
 * brokers so that their counts differ by at most one. Followers prefer the racks with the fewest replicas of the
 * partition, then usable brokers, then the brokers with the fewest replicas of the topic. As in Kafka, racks come first:
 * an outage ends, but the assignment stays. Ties are broken randomly, so that partitions do not form fixed groups of
 * brokers and topics do not all start on the same broker.
 */
export function placeReplicas({
  partitions,
  replicationFactor,
  brokers,
  placed = [],
  draw,
}: PlacementRequest): number[][] {
  const candidates: Candidate[] = brokers.map((broker) => ({
    ...broker,
    leaders: placed.filter(([leader]) => leader === broker.id).length,
    replicas: placed.filter((replicas) => replicas.includes(broker.id)).length,
  }));
  const usable = candidates.filter((candidate) => candidate.usable);
  const wanted = usable.filter(({ isInMaintenance = false }) => !isInMaintenance);
  return Array.from({ length: partitions }, () => {
    const leader = smallest(wanted.length > 0 ? wanted : usable, draw, [
      ({ leaders }) => leaders,
      ({ replicas }) => replicas,
    ]);
    leader.leaders++;
    const chosen = [leader];
    const racks = new Map<string | undefined, number>([[leader.rack, 1]]);
    while (chosen.length < replicationFactor) {
      const next = smallest(candidates, draw, [
        (each) => (chosen.includes(each) ? 1 : 0),
        (each) => racks.get(each.rack) ?? 0,
        (each) => (each.usable ? 0 : 1),
        ({ replicas }) => replicas,
      ]);
      invariant(!chosen.includes(next), 'a broker must have at most one replica of a partition', next);
      racks.set(next.rack, (racks.get(next.rack) ?? 0) + 1);
      chosen.push(next);
    }
    for (const candidate of chosen) candidate.replicas++;
    return chosen.map(({ id }) => id);
  });
}

/** The smallest item, comparing by each measure in turn. Ties are broken randomly. */
function smallest<T>(
  items: readonly T[],
  draw: (bound: number) => number,
  measures: readonly ((item: T) => number)[],
): T {
  const best: T[] = [];
  for (const item of items) {
    const [first] = best;
    const order = first === undefined ? 0 : compare(item, first, measures);
    if (order > 0) continue;
    if (order < 0) best.length = 0;
    best.push(item);
  }
  return best[best.length > 1 ? draw(best.length) : 0] as T;
}

function compare<T>(left: T, right: T, measures: readonly ((item: T) => number)[]): number {
  for (const measure of measures) {
    const difference = measure(left) - measure(right);
    if (difference !== 0) return difference;
  }
  return 0;
}

import { invariant } from '@milena/model';

/** A broker that replicas can be placed on. */
export interface PlacementBroker {
  readonly id: number;
  /** The key of the broker's machine; see `machineOf`. */
  readonly machine: string;
  /** The broker's rack. All brokers without a rack count as one additional rack. */
  readonly rack?: string | undefined;
  /**
   * False if fenced or in controlled shutdown: the broker gets no leaders, and replicas only if its machine, its rack or
   * the replication factor needs them.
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

/** A machine or a rack. */
interface FailureDomain {
  /** The topic's preferred leaders in this domain; counted only for machines. */
  leaders: number;
  /** The replicas in this domain of the partition that is being placed. */
  chosen: number;
}

interface Candidate {
  readonly broker: PlacementBroker;
  readonly machine: FailureDomain;
  readonly rack: FailureDomain;
  leaders: number;
  followers: number;
  isChosen: boolean;
}

/**
 * Chooses the replicas of each new partition of a topic, preferred leader first. Leaders are spread over the usable
 * brokers so that their counts differ by at most one, and then over the machines. Followers prefer the machines and then the
 * racks with the fewest replicas of the partition, then usable brokers, then the brokers with the fewest followers of the
 * topic. Failure domains come first, as racks do in Kafka: an outage ends, but the assignment stays. Ties are broken
 * randomly, so that partitions do not form fixed groups of brokers and topics do not all start on the same broker.
 */
export function placeReplicas({
  partitions,
  replicationFactor,
  brokers,
  placed = [],
  draw,
}: PlacementRequest): number[][] {
  const candidates = candidatesOf(brokers, placed);
  const usable = candidates.filter(({ broker }) => broker.usable);
  const wanted = usable.filter(({ broker }) => broker.isInMaintenance !== true);
  return Array.from({ length: partitions }, () => {
    const chosen: Candidate[] = [];
    while (chosen.length < replicationFactor) {
      const next =
        chosen.length === 0
          ? smallest(wanted.length > 0 ? wanted : usable, draw, compareLeaders)
          : smallest(candidates, draw, compareFollowers);
      invariant(!next.isChosen, 'a broker must have at most one replica of a partition', next.broker);
      count(next, { isLeader: chosen.length === 0 });
      setChosen(next, true);
      chosen.push(next);
    }
    for (const candidate of chosen) setChosen(candidate, false);
    return chosen.map(({ broker }) => broker.id);
  });
}

function compareLeaders(left: Candidate, right: Candidate): number {
  return (
    left.leaders - right.leaders || left.machine.leaders - right.machine.leaders || left.followers - right.followers
  );
}

function compareFollowers(left: Candidate, right: Candidate): number {
  return (
    Number(left.isChosen) - Number(right.isChosen) ||
    left.machine.chosen - right.machine.chosen ||
    left.rack.chosen - right.rack.chosen ||
    Number(right.broker.usable) - Number(left.broker.usable) ||
    // Every broker will get its share of leaders, also one that has too few so far.
    left.followers - right.followers ||
    left.leaders - right.leaders
  );
}

function candidatesOf(brokers: readonly PlacementBroker[], placed: readonly (readonly number[])[]): Candidate[] {
  const machines = new Map<string | undefined, FailureDomain>();
  const racks = new Map<string | undefined, FailureDomain>();
  const domainIn = (domains: typeof racks, name: string | undefined): FailureDomain => {
    const domain = domains.get(name) ?? { leaders: 0, chosen: 0 };
    domains.set(name, domain);
    return domain;
  };
  const byId = new Map<number, Candidate>();
  for (const broker of brokers) {
    const machine = domainIn(machines, broker.machine);
    const rack = domainIn(racks, broker.rack);
    byId.set(broker.id, { broker, machine, rack, leaders: 0, followers: 0, isChosen: false });
  }
  for (const replicas of placed) {
    for (const id of replicas) {
      const candidate = byId.get(id);
      if (candidate !== undefined) count(candidate, { isLeader: id === replicas[0] });
    }
  }
  return [...byId.values()];
}

function count(candidate: Candidate, { isLeader }: { readonly isLeader: boolean }): void {
  if (isLeader) {
    candidate.leaders++;
    candidate.machine.leaders++;
  } else {
    candidate.followers++;
  }
}

function setChosen(candidate: Candidate, isChosen: boolean): void {
  candidate.isChosen = isChosen;
  candidate.machine.chosen += isChosen ? 1 : -1;
  candidate.rack.chosen += isChosen ? 1 : -1;
}

/** The smallest item. Ties are broken randomly. */
function smallest<T>(items: readonly T[], draw: (bound: number) => number, compare: (left: T, right: T) => number): T {
  const best: T[] = [];
  for (const item of items) {
    const [first] = best;
    const order = first === undefined ? 0 : compare(item, first);
    if (order > 0) continue;
    if (order < 0) best.length = 0;
    best.push(item);
  }
  return best[best.length > 1 ? draw(best.length) : 0] as T;
}

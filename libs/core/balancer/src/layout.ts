import type { TopicImage } from '@milena/metadata';
import { keepsSpread, type FailureDomain, type Location } from './failure-domains';
import type { MachineSharingContext } from './machine-sharing';
import type { Load } from './plan';
import type { StepBudget } from './step-budget';

/**
 * What a plan may do with a broker. `open`: add and remove replicas. `cordoned`, `maintenance` and `fenced`: neither.
 * `decommissioning` and `unregistered`: remove all replicas.
 */
export type BrokerState = 'open' | 'cordoned' | 'maintenance' | 'fenced' | 'decommissioning' | 'unregistered';

/** A broker with the load that it has after the moves planned so far. */
export interface Broker extends Location {
  readonly id: number;
  readonly state: BrokerState;
  replicas: number;
  leaders: number;
  bytes: number;
  /** The free space that new replicas may take before the plan. */
  readonly spareBytes: number;
  /** The bytes that the plan copies to the broker's machine. Its brokers share this object, as they usually share a volume. */
  readonly incoming: { bytes: number };
  /** Whether `hasSpace` has ruled out a move to the broker. */
  isShortOfSpace: boolean;
}

export interface Topic {
  readonly image: TopicImage;
  readonly partitions: Partition[];
  /** The number of the topic's replicas on each broker. A missing entry means 0. */
  readonly counts: Map<Broker, number>;
}

export interface Partition {
  readonly topic: Topic;
  readonly index: number;
  readonly bytes: number;
  /** The ids of the replicas before the plan. */
  readonly from: readonly number[];
  /** The replicas after the moves planned so far, preferred leader first. Changed only by `assign`. */
  replicas: readonly Broker[];
  /** Whether the partition must not be moved for the sake of balance, as when it is offline, moving or short of a replica. */
  pinned: boolean;
}

/** The planner's mutable copy of the cluster's replica assignment. */
export interface Layout extends MachineSharingContext {
  readonly brokers: readonly Broker[];
  /** The brokers that may get replicas. */
  readonly open: readonly Broker[];
  /** The machines of the open brokers. */
  readonly machines: readonly FailureDomain[];
  /** The racks of the open brokers. */
  readonly racks: readonly FailureDomain[];
  readonly topics: readonly Topic[];
  /** The number of partitions with a reassignment in progress. */
  readonly reassigningCount: number;
  /** The number of partitions without a leader. */
  readonly offlineCount: number;
  readonly loadBefore: ReadonlyMap<Broker, Load>;
  readonly budget: StepBudget;
}

/** Sets the replicas of a partition and updates all counts. */
export function assign(partition: Partition, replicas: readonly Broker[]): void {
  count(partition, -1);
  partition.replicas = replicas;
  count(partition, 1);
}

function count({ replicas, from, topic, bytes }: Partition, sign: 1 | -1): void {
  for (const broker of replicas) {
    broker.replicas += sign;
    broker.bytes += sign * bytes;
    if (!from.includes(broker.id)) broker.incoming.bytes += sign * bytes;
    topic.counts.set(broker, topicCount(topic, broker) + sign);
  }
  const leader = replicas[0];
  if (leader !== undefined) leader.leaders += sign;
}

/** Moves one replica. The new replica takes the position of the old one, and so its preferred leadership. */
export function moveReplica(partition: Partition, from: Broker, to: Broker): void {
  assign(partition, partition.replicas.with(partition.replicas.indexOf(from), to));
}

export function topicCount(topic: Topic, broker: Broker): number {
  return topic.counts.get(broker) ?? 0;
}

/** Whether a replica of the partition fits on a broker. Replicas that leave free no space, because moves run in any order. */
export function hasSpace({ from, bytes }: Partition, to: Broker): boolean {
  const fits = to.incoming.bytes + bytes < to.spareBytes || from.includes(to.id);
  if (!fits) to.isShortOfSpace = true;
  return fits;
}

/** Whether a replica fits on `to`, and can move without leaving the partition less evenly spread over machines or racks. */
export function canMove(partition: Partition, from: Broker, to: Broker): boolean {
  const { replicas } = partition;
  if (!replicas.includes(from) || replicas.includes(to)) return false;
  const isSpread = keepsSpread(replicas, from.machine, to.machine) && keepsSpread(replicas, from.rack, to.rack);
  return isSpread && hasSpace(partition, to);
}

/** Whether a replica of the topic can move without leaving the topic less evenly spread over the brokers. */
export function keepsTopicEven(topic: Topic, from: Broker, to: Broker): boolean {
  return topicCount(topic, from) > topicCount(topic, to);
}

export function isLeaving({ state }: Broker): boolean {
  return state === 'decommissioning' || state === 'unregistered';
}

export function isChanged({ from, replicas }: Partition): boolean {
  return from.length !== replicas.length || replicas.some(({ id }, position) => id !== from[position]);
}

export function loadOf({ replicas, leaders, bytes }: Broker): Load {
  return { replicas, leaders, bytes };
}

// What each kind of event of the schedule does, and what Apache Kafka promises during it.
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import type { Effect, History } from '../history.ts';
import type { Event, Kind, Drawn } from '../schedule.ts';
import { sleepSeconds } from '../wait-for.ts';
import { DISK_FAULTS, flipBit } from './disk-events.ts';
import { failover } from './failover.ts';
import { chooseMachines, lastReplica } from './last-replica.ts';
import { cut, delay } from './network-events.ts';
import * as operator from './operator-events.ts';
import { jumpClock, killAll, killBroker, pauseBroker, PROCESS_FAULTS, SUPERVISOR_FAULTS } from './process-events.ts';
import { restoreTopics } from './restore-topics.ts';
import { killStore, storeFault } from './store-events.ts';

/** An event with the `node` that is its target, and the `brokerIds` that it hits. */
export interface PlacedEvent extends Event {
  node?: Node | undefined;
  brokerIds?: number[];
}

interface RunningEvent extends PlacedEvent {
  cluster: Cluster;
  history: History;
  clients: { setQuiet: (isQuiet: boolean) => void };
  note: (text: string) => void;
}

/** What the function that runs an event of this kind receives. */
export type Running<Of extends Kind> = RunningEvent &
  Drawn<Of> &
  (Drawn<Of> extends { target: string } ? { node: Node; brokerIds: number[] } : unknown);

/** Makes a node fail, and returns the function that brings it back. */
export type Fault = (node: Node, cluster: Cluster) => Promise<() => unknown>;

interface Hit {
  isLeader: boolean;
  seconds?: number | undefined;
}

export interface EventKind {
  /**
   * Resolves when the fault has ended. It must receive only events of its own kind, whose parameters the definition of
   * `EVENTS` checks against the schedule.
   */
  run(event: RunningEvent): Promise<unknown>;
  /**
   * Whether Apache Kafka may lose records of a partition that were acknowledged with `acks=1`. It does whenever the
   * partition gets another leader, even in a controlled shutdown, because the old leader acknowledges records until
   * it learns of the change. `isLeader` says whether it hits the leader.
   */
  mayLoseAcks1: (event: Hit) => boolean;
  /** Apache Kafka lacks the feature, or does not survive the fault. */
  isMilenaOnly?: boolean;
  /** The event needs several brokers on a machine. */
  needsSupervisor?: boolean;
  /** What the event must observe, on its node if it has one. The operator's commands verify their own results. */
  effects: Effect['of'][];
}

/** A broker of Apache Kafka keeps its session of 9 s through such an outage: it sends a heartbeat every 2 s. */
const HARMLESS_OUTAGE_SECONDS = 5;

const never = () => false;
const always = () => true;
const onLeader = ({ isLeader }: Hit) => isLeader;
const ifSessionEnds = ({ isLeader, seconds }: Hit) => isLeader && seconds! > HARMLESS_OUTAGE_SECONDS;

/** Runs a fault of `PROCESS_FAULTS` or `DISK_FAULTS` for the event's time. */
const lasting =
  (fail: Fault) =>
  async ({ cluster, node, seconds }: Running<'kill'>) => {
    const bringBack = await fail(node, cluster);
    await sleepSeconds(seconds);
    await bringBack();
  };
const cutBy = (how: 'drop' | 'reject' | 'reset') => ({
  run: (event: Running<'drop'>) => cut({ ...event, how }),
  effects: ['cut' as const],
  mayLoseAcks1: ifSessionEnds,
});

export const EVENTS: Record<Kind, EventKind> = {
  kill: { run: lasting(PROCESS_FAULTS.kill), effects: ['exit'], mayLoseAcks1: onLeader },
  pause: { run: lasting(PROCESS_FAULTS.pause), effects: ['pause'], mayLoseAcks1: ifSessionEnds },
  restart: { run: lasting(PROCESS_FAULTS.restart), effects: ['exit'], mayLoseAcks1: onLeader },
  'kill-all': { run: killAll, effects: ['exit'], mayLoseAcks1: always },
  failover: { run: failover, effects: ['exit'], mayLoseAcks1: onLeader, isMilenaOnly: true },
  'kill-broker': { run: killBroker, effects: ['exit'], mayLoseAcks1: onLeader, needsSupervisor: true },
  'pause-broker': { run: pauseBroker, effects: ['pause'], mayLoseAcks1: ifSessionEnds, needsSupervisor: true },
  'kill-supervisor': {
    run: lasting(SUPERVISOR_FAULTS.kill),
    effects: ['exit'],
    mayLoseAcks1: onLeader,
    needsSupervisor: true,
  },
  'pause-supervisor': {
    run: lasting(SUPERVISOR_FAULTS.pause),
    effects: ['pause'],
    mayLoseAcks1: never,
    needsSupervisor: true,
  },
  drop: cutBy('drop'),
  reject: cutBy('reject'),
  reset: cutBy('reset'),
  'brief-cut': { run: cut, effects: ['cut'], mayLoseAcks1: ifSessionEnds },
  delay: { run: delay, effects: ['delay'], mayLoseAcks1: never },
  'power-failure': {
    run: lasting(DISK_FAULTS['power-failure']),
    effects: ['cut', 'failed-disk', 'exit'],
    mayLoseAcks1: onLeader,
  },
  'drop-volume': { run: lasting(DISK_FAULTS['drop-volume']), effects: ['failed-disk'], mayLoseAcks1: onLeader },
  'freeze-disk': { run: lasting(DISK_FAULTS['freeze-disk']), effects: ['frozen-disk'], mayLoseAcks1: ifSessionEnds },
  'slow-disk': { run: lasting(DISK_FAULTS['slow-disk']), effects: ['frozen-disk'], mayLoseAcks1: never },
  'fill-disk': { run: lasting(DISK_FAULTS['fill-disk']), effects: ['full-disk'], mayLoseAcks1: onLeader },
  'replace-disk': {
    run: lasting(DISK_FAULTS['replace-disk']),
    effects: ['exit', 'empty-disk'],
    mayLoseAcks1: onLeader,
  },
  'flip-bit': { run: flipBit, effects: ['exit', 'bit-flip'], mayLoseAcks1: onLeader, isMilenaOnly: true },
  'clock-jump': { run: jumpClock, effects: ['clock'], mayLoseAcks1: never },
  'store-fault': { run: storeFault, effects: ['store'], mayLoseAcks1: never, isMilenaOnly: true },
  'kill-store': { run: killStore, effects: ['store'], mayLoseAcks1: never, isMilenaOnly: true },
  'last-replica': { run: lastReplica, effects: ['exit'], mayLoseAcks1: always },
  'rolling-restart': { run: operator.rollingRestart, effects: [], mayLoseAcks1: always },
  'rotate-certificates': { run: operator.rotateCertificates, effects: [], mayLoseAcks1: never, isMilenaOnly: true },
  'rotate-password': { run: operator.rotatePassword, effects: [], mayLoseAcks1: never },
  maintenance: { run: operator.maintenance, effects: [], mayLoseAcks1: onLeader, isMilenaOnly: true },
  balance: { run: operator.balance, effects: [], mayLoseAcks1: always },
  decommission: { run: operator.decommission, effects: [], mayLoseAcks1: always, needsSupervisor: true },
  'change-topics': { run: operator.changeTopics, effects: [], mayLoseAcks1: never },
  'restore-topics': { run: restoreTopics, effects: [], mayLoseAcks1: never, isMilenaOnly: true },
} satisfies { [Of in Kind]: Omit<EventKind, 'run'> & { run: (event: Running<Of>) => Promise<unknown> } };

/**
 * The brokers that may lose their partitions in `event` without learning of it at once. Until they do, their
 * coordinators may return the offsets that they had.
 */
export function isolatedBrokerIds(cluster: Cluster, event: PlacedEvent) {
  if (event.kind === 'last-replica') {
    const { first, intact } = chooseMachines(cluster, event);
    return [...(event.firstFails === 'pause' ? first.ids : []), ...(event.intactFails === 'pause' ? intact.ids : [])];
  }
  const isolates = ['pause', 'pause-broker', 'drop', 'reject', 'reset', 'freeze-disk'].includes(event.kind);
  return isolates && event.seconds! > HARMLESS_OUTAGE_SECONDS ? event.brokerIds! : [];
}

/** The partitions that may lose records with `acks=1` in a step of `events`, given their leaders before the step. */
export function partitionsAtRisk(
  partitions: Record<string, { leader: number }>,
  events: (Pick<PlacedEvent, 'kind' | 'seconds' | 'brokerIds'> & { node?: { role: string } | undefined })[],
) {
  const outages = events.filter(
    ({ kind, node }) => !['clock-jump', 'pause-supervisor'].includes(kind) && node !== undefined,
  );
  // Harmless outages of a broker and of a controller can add up to one that ends the broker's session.
  const hitsController = outages.some(({ node }) => node!.role === 'controller');
  return Object.keys(partitions).filter((name) => {
    const leads = ({ brokerIds = [] }: Pick<PlacedEvent, 'brokerIds'>) => brokerIds.includes(partitions[name]!.leader);
    if (hitsController && outages.some(leads)) return true;
    return events.some((event) => EVENTS[event.kind].mayLoseAcks1({ ...event, isLeader: leads(event) }));
  });
}

import type { ActiveControllerChannel } from '@milena/controller-client';
import type { Action } from '../choices/script';
import type { ControllerNode } from '../nodes/controller-node';
import type { SimulatedQuorum, SimulatedQuorumOptions } from '../nodes/simulated-quorum';
import type { AdminWorkload } from '../workload/admin-workload';
import type { ControllerWorkload } from '../workload/controller-workload';
import type { World } from '../world';

/** The cluster, the workload and the helpers that a crash-point scenario uses. */
export interface Stage {
  readonly quorum: SimulatedQuorum;
  readonly world: World;
  readonly workload: AdminWorkload;
  /** A channel to the active controller, from a client that never crashes. */
  readonly controllers: ActiveControllerChannel;
  /** The simulated brokers with a full lifecycle; undefined if brokers only register and heartbeat. */
  readonly cluster: ControllerWorkload | undefined;
  /** Creates `count` topics at once, numbered from `topic-0`, without waiting for the responses. */
  burst(count: number): void;
  /**
   * Requests a change now. After healing it is retried and must complete soon. `send` resolves to whether it is
   * complete.
   */
  change(what: string, send: () => Promise<boolean>): void;
  /** Advances virtual time by `forMs`. */
  run(forMs: number): Promise<void>;
}

/** A fixed sequence of events in which every effect of a controller is tried as a crash point. */
export interface CrashScenario {
  readonly name: string;
  /** The controller quorum. By default it has no observers, no joiners and no snapshots. */
  readonly quorum: Pick<SimulatedQuorumOptions, 'voters' | 'joiners' | 'autoJoin' | 'isStatic' | 'habits'> &
    Partial<Pick<SimulatedQuorumOptions, 'observers'>>;
  /** The number of simulated brokers with a full lifecycle, and their scripted actions until they are settled. */
  readonly cluster?: { readonly brokers: number; readonly actions: readonly Action[] };
  /** Whether the scenario stops Raft drivers. A real process would then exit, so healing restarts the controllers. */
  readonly stopsDrivers?: boolean;
  /** Prepares the scenario. Its effects are not crash points. */
  setUp(stage: Stage): Promise<void>;
  /** The part of the scenario whose effects are crash points. */
  act(stage: Stage): Promise<void>;
}

const SETTLE_MS = 1_500;

/** Waits until a leader is elected and the brokers are unfenced. */
export async function settled({ run }: Stage): Promise<void> {
  await run(SETTLE_MS);
}

/** Returns the Raft leader, or the first controller if there is no leader. */
export function leaderOf({ quorum }: Stage): ControllerNode {
  return quorum.nodes.find(({ isLeading }) => isLeading) ?? (quorum.nodes[0] as ControllerNode);
}

/** The first controller that does not lead. */
export function followerOf(stage: Stage): ControllerNode {
  const leader = leaderOf(stage);
  return stage.quorum.nodes.find((node) => node !== leader) ?? leader;
}

/** Starts every controller that is down. */
export function startAll({ quorum }: Stage): void {
  for (const { machine } of quorum.nodes) machine.start();
}

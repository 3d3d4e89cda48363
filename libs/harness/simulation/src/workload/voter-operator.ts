import type { ActiveControllerChannel } from '@milena/controller-client';
import { unreachable, type ErrorName } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { VoterEntry } from '@milena/record-batch';
import type { ChoiceStream } from '../choices/choice-stream';
import type { Machine } from '../machine';
import type { ControllerNode } from '../nodes/controller-node';
import type { ObserverNode } from '../nodes/observer-node';
import type { SimulatedQuorum } from '../nodes/simulated-quorum';
import type { World } from '../world';
import { VoterBudget } from './voter-budget';
import { VoterRpcs } from './voter-rpcs';

/** How often the operator checks for remaining repairs after healing. */
const ATTEMPTS = 50;
/** Errors after which a voter change certainly does not take effect. */
const DEFINITE_REJECTIONS: ReadonlySet<ErrorName> = new Set(['VOTER_NOT_FOUND', 'DUPLICATE_VOTER', 'INVALID_REQUEST']);

/** One action of the voter operator. */
export type OperatorAction =
  | { readonly do: 'add voter'; readonly id: number }
  | { readonly do: 'remove voter'; readonly id: number }
  /** Gives a controller an empty disk, formatted for joining the quorum. */
  | { readonly do: 'replace disk'; readonly id: number }
  | { readonly do: 'replace observer disk'; readonly id: number }
  /** Upgrades `kraft.version` to 1, which writes the static voters to the log. */
  | { readonly do: 'raise kraft.version' };

/** Options of `VoterOperator`. */
export interface VoterOperatorOptions {
  readonly world: World;
  readonly quorum: SimulatedQuorum;
  readonly controllers: ActiveControllerChannel;
  readonly meanPauseMs: number;
  /**
   * Whether the operator changes voters and their disks at will. Otherwise it replaces only observer disks and corrupt
   * disks.
   */
  readonly changesVoters: boolean;
}

/**
 * A simulated operator who adds and removes voters, including the leader, and replaces disks, corrupt ones first,
 * within what the quorum tolerates. It does not wait for one change before the next, and some outcomes stay unknown.
 */
export class VoterOperator {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<OperatorAction>;
  readonly #rpcs: VoterRpcs;
  readonly #budget: VoterBudget;

  constructor(private readonly options: VoterOperatorOptions) {
    const { world, quorum } = options;
    this.#random = world.random.fork('operator');
    this.#stream = world.choices.stream('operator');
    this.#rpcs = new VoterRpcs(options);
    this.#budget = new VoterBudget(world, quorum.nodes, quorum.checkers.voterChanges);
  }

  /** Runs until stopped. */
  async run(): Promise<void> {
    for (;;) {
      const action = await this.#stream.next(
        () => -Math.log(1 - this.#random.fraction()) * this.options.meanPauseMs,
        () => this.#draw(),
      );
      if (action === undefined) return;
      this.#perform(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Whether the quorum tolerates a loss of data on this machine's disk. */
  toleratesDataLoss(machine: Machine): boolean {
    const node = this.options.quorum.nodes.find((each) => each.machine === machine);
    // No commit depends on an observer.
    return node === undefined || this.#budget.mayLose(node);
  }

  /**
   * Repairs the quorum after healing. Replaces the disks that nodes refused to start on and, unless `changesVoters` is
   * set, replaces the lost voters with the nodes on the new disks.
   */
  async repairQuorum(): Promise<void> {
    const { quorum, world, changesVoters } = this.options;
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const rejected = [...this.#replaceable, ...quorum.observers].filter(
        ({ machine }) => machine.decay.needsReplacement,
      );
      for (const node of rejected) void this.#replace(node);
      const repair = changesVoters ? undefined : this.#nextRepair();
      if (repair?.do === 'remove voter') await this.#removeById(repair.id);
      if (repair?.do === 'add voter') await this.#add(repair.id);
      await sleep(world.time.timers, 100);
    }
  }

  /**
   * Makes one voter change after healing: removes a lost voter, adds a non-voter, or removes a follower. True on
   * success.
   */
  async changeOnce(): Promise<boolean> {
    const { nodes } = this.options.quorum;
    for (let attempt = 0; attempt < 10; attempt += 1) {
      const ruling = this.#ruling;
      const lost = ruling.find((voter) => !this.#budget.isIntact(voter));
      const newcomer = nodes.find((node) => node.machine.isRunning && !isAmong(ruling, node.nodeId));
      const follower = ruling.find(({ voterId }) => nodes.some((node) => node.nodeId === voterId && !node.isLeading));
      const removed = lost ?? (newcomer === undefined ? follower : undefined);
      const isDone =
        removed !== undefined
          ? await this.#remove(removed)
          : newcomer === undefined || (await this.#add(newcomer.nodeId));
      if (isDone) return true;
      await sleep(this.options.world.time.timers, 50);
    }
    return false;
  }

  /**
   * The controllers whose disks may be replaced. A static voter on an empty disk would be mistaken for its former self.
   */
  get #replaceable(): readonly ControllerNode[] {
    const { nodes, isStatic } = this.options.quorum;
    return isStatic ? [] : nodes;
  }

  /** The latest voter set, whether committed or not. */
  get #ruling(): readonly VoterEntry[] {
    return this.#budget.sets.at(-1)?.voters ?? [];
  }

  #draw(): OperatorAction | undefined {
    const { quorum, changesVoters } = this.options;
    const observer =
      quorum.observers.find(({ machine }) => machine.decay.needsReplacement) ?? this.#pick(quorum.observers);
    const ofObserver = observer && { do: 'replace observer disk' as const, id: observer.nodeId };
    if (quorum.isStatic && this.#random.chance(0.1)) return { do: 'raise kraft.version' };
    const rejected = this.#replaceable.find(({ machine }) => machine.decay.needsReplacement);
    if (rejected !== undefined && this.#random.chance(0.5)) return { do: 'replace disk', id: rejected.nodeId };
    if (!changesVoters && this.#random.chance(0.7)) return this.#nextRepair() ?? ofObserver;
    if (!changesVoters || this.#random.chance(0.1)) return ofObserver;
    const ruling = this.#ruling;
    const lost = ruling.filter((voter) => !this.#budget.isIntact(voter));
    const choice = this.#random.below(10);
    if (lost.length > 0 && choice < 4) return this.#removal(this.#pick(lost));
    if (choice < 6) return this.#addition(ruling);
    if (choice < 8) {
      const leader = quorum.nodes.find(({ isLeading }) => isLeading);
      const own = ruling.find(({ voterId }) => voterId === leader?.nodeId);
      return this.#removal(own !== undefined && this.#random.chance(0.5) ? own : this.#pick(ruling));
    }
    const node = this.#pick(quorum.nodes);
    return node && this.#budget.mayLose(node) ? { do: 'replace disk', id: node.nodeId } : undefined;
  }

  /** Returns the next step that makes a controller with a replaced disk a voter again. */
  #nextRepair(): OperatorAction | undefined {
    const { nodes } = this.options.quorum;
    if (!nodes.some(({ hasNewDisk }) => hasNewDisk)) return undefined;
    const ruling = this.#ruling;
    const lost = ruling.find((voter) => !this.#budget.isIntact(voter));
    if (lost !== undefined) return this.#removal(lost);
    const newcomer = nodes.find((node) => node.machine.isRunning && !isAmong(ruling, node.nodeId));
    return newcomer && { do: 'add voter', id: newcomer.nodeId };
  }

  #addition(ruling: readonly VoterEntry[]): OperatorAction | undefined {
    const { nodes } = this.options.quorum;
    // Sometimes pick a node that is already a voter, which must be rejected.
    const candidates = this.#random.chance(0.9) ? nodes.filter(({ nodeId }) => !isAmong(ruling, nodeId)) : nodes;
    const node = this.#pick(candidates);
    return node && { do: 'add voter', id: node.nodeId };
  }

  #removal(voter: VoterEntry | undefined): OperatorAction | undefined {
    if (voter === undefined || !this.#budget.mayRemove(voter)) return undefined;
    return { do: 'remove voter', id: voter.voterId };
  }

  /** Performs an action, unless it is from a script and the quorum would no longer tolerate it. */
  #perform(action: OperatorAction): void {
    const { quorum } = this.options;
    switch (action.do) {
      case 'add voter':
        return void this.#add(action.id);
      case 'remove voter':
        return void this.#removeById(action.id);
      case 'replace disk': {
        const node = this.#replaceable.find(({ nodeId }) => nodeId === action.id);
        if (node === undefined || !(node.machine.decay.needsReplacement || this.#budget.mayLose(node))) return;
        return void this.#replace(node);
      }
      case 'replace observer disk': {
        const node = quorum.observers.find(({ nodeId }) => nodeId === action.id);
        return node && void this.#replace(node);
      }
      case 'raise kraft.version':
        return void this.#raiseKraftVersion();
      default:
        return unreachable(action);
    }
  }

  async #replace(node: ControllerNode | ObserverNode): Promise<void> {
    const { world } = this.options;
    if (node.machine.decay.needsReplacement) world.mark('a rejected disk was replaced');
    world.note(`replace the disk of ${node.machine.host}`);
    await node.replaceDisk();
  }

  async #removeById(id: number): Promise<void> {
    const entry = this.#ruling.find(({ voterId }) => voterId === id);
    if (entry !== undefined && this.#budget.mayRemove(entry)) await this.#remove(entry);
  }

  async #add(id: number): Promise<boolean> {
    const { quorum, world } = this.options;
    const node = quorum.nodes.find(({ nodeId }) => nodeId === id);
    // A node that is being formatted has no directory id yet.
    if (node === undefined || node.directoryId === '') return false;
    const error = await this.#rpcs.add(node);
    if (error === 'NONE' && node.hasNewDisk) world.mark('a voter came back with another disk');
    return error === 'NONE';
  }

  async #remove(voter: VoterEntry): Promise<boolean> {
    this.#budget.isUnsure(voter);
    const error = await this.#rpcs.remove(voter);
    if (error === 'NONE' || DEFINITE_REJECTIONS.has(error)) this.#budget.isSettled(voter);
    return error === 'NONE';
  }

  async #raiseKraftVersion(): Promise<void> {
    if (await this.#rpcs.raiseKraftVersion()) this.options.world.mark('static voters became voters of the log');
  }

  #pick<T>(items: readonly T[]): T | undefined {
    return items[this.#random.below(Math.max(1, items.length))];
  }
}

function isAmong(voters: readonly VoterEntry[], id: number): boolean {
  return voters.some(({ voterId }) => voterId === id);
}

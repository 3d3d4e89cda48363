import { sharedMachineObstacle } from '@milena/balancer';
import {
  offlineObstacle,
  type Balance,
  type BalanceMove,
  type MetadataImage,
  type MetadataRecord,
  type PartitionState,
} from '@milena/metadata';
import { isSameList, NO_NODE } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { neededReplicas } from '../partitions/needed-replicas';
import { partitionChange, type PartitionTarget } from '../partitions/partition-change';
import { partitionRules, type PartitionRules } from '../partitions/partition-rules';
import {
  awaitedReplicas,
  cancelledReassignment,
  isReassigning,
  reassignmentTo,
  targetReplicas,
  without,
} from '../partitions/reassignment';
import { staleReason } from './stale-reason';

/** What the moves of a balance depend on besides the image. */
export interface MoveContext {
  readonly defaults: ControllerDefaults;
  /** The brokers that have paused the copying of new replicas for lack of free space. */
  readonly fullBrokerIds: readonly number[];
}

/** A move with the current state of its partition. */
interface LiveMove {
  readonly move: BalanceMove;
  readonly name: string;
  readonly state: PartitionState;
  readonly rules: PartitionRules;
}

/** Collects one batch of changes to a balance's moves. Each move may be passed to one of the changing methods once. */
export class MoveBatch {
  readonly records: MetadataRecord[] = [];
  /** The balance with its progress after `records`. */
  balance: Balance;
  /** The number of moves that `records` start. */
  startedCount = 0;
  readonly #image: MetadataImage;
  readonly #allowsSharedMachines: boolean;
  readonly #fullBrokerIds: readonly number[];
  readonly #rulesOf: (topic: string) => PartitionRules;

  constructor(image: MetadataImage, balance: Balance, { defaults, fullBrokerIds }: MoveContext) {
    this.#image = image;
    this.#fullBrokerIds = fullBrokerIds;
    this.#allowsSharedMachines = defaults.allowsSharedMachines;
    this.#rulesOf = partitionRules(image, defaults);
    this.balance = balance;
  }

  /**
   * Ends a started move if its reassignment has completed, or was replaced, cancelled or deleted by someone else.
   * Returns whether the move has ended.
   */
  follow(move: BalanceMove): boolean {
    const live = this.#live(move);
    const isOwn = live !== undefined && isSameList(targetReplicas(live.state), move.to);
    if (isOwn && isReassigning(live.state)) return false;
    if (isOwn) this.#complete(live, {});
    else this.#skip(move);
    return true;
  }

  /**
   * Starts a pending move, skips it if it is stale, or leaves it pending. While the balance is paused, a move starts
   * only if it replaces a replica that is out of sync: that move is itself the recovery.
   */
  start(move: BalanceMove, { isPaused }: { readonly isPaused: boolean }): void {
    const live = this.#live(move);
    if (live === undefined || staleReason(this.#image, move) !== undefined) return this.#skip(move);
    // A broker may have registered on another machine since the plan was made.
    const sharing = { image: this.#image, allowsSharedMachines: this.#allowsSharedMachines };
    if (sharedMachineObstacle(sharing, move) !== undefined) return this.#skip(move);
    const { state } = live;
    const isRecovery = without(move.from, move.to).some((id) => !state.isr.includes(id));
    if ((isPaused && !isRecovery) || this.obstacle(move) !== undefined) return;
    const assignment = reassignmentTo(state, move.to);
    const target = { ...assignment, isr: state.isr.filter((id) => assignment.replicas.includes(id)) };
    if (awaitedReplicas(assignment).every((id) => state.isr.includes(id))) return this.#complete(live, target);
    this.#change(live, target, 'ONLINE');
    this.records.push({ type: 'BalanceMoveRecord', move, state: 'STARTED' });
    this.startedCount += 1;
  }

  /**
   * Cancels the reassignment of a started move. If the partition depends on a new replica, the reassignment continues
   * instead, outside the balance. Returns whether the move has ended.
   */
  revert(move: BalanceMove): boolean {
    const live = this.#live(move);
    if (this.follow(move) || live === undefined) return true;
    const { state, rules } = live;
    const cancelled = cancelledReassignment(state);
    if (neededReplicas(state, cancelled, rules).length > 0) return false;
    const { replicas } = cancelled;
    // The reassignment has reordered the replicas, so restore the preferred leader as well.
    const ordered = [...move.from.filter((id) => replicas.includes(id)), ...without(replicas, move.from)];
    this.#change(live, { ...cancelled, replicas: ordered, isr: without(state.isr, state.addingReplicas) }, 'ONLINE');
    return true;
  }

  /** Why a move could not complete now, as a sentence; undefined if it could. */
  obstacle(move: BalanceMove): string | undefined {
    const live = this.#live(move);
    if (live === undefined) return undefined;
    const { name, state, rules } = live;
    if (state.leader === NO_NODE) return `partition ${name} ${offlineObstacle(this.#image, state)}`;
    const assignment = reassignmentTo(state, move.to);
    const awaited = awaitedReplicas(assignment);
    const down = awaited.find((id) => !rules.isActive(id));
    if (down !== undefined) return `partition ${name} waits for broker ${down}; restart or decommission that broker`;
    const full = without(assignment.addingReplicas, state.isr).find((id) => this.#fullBrokerIds.includes(id));
    if (full !== undefined) return `partition ${name} waits for free space on broker ${full}`;
    const lagging = without(awaited, assignment.addingReplicas).find((id) => !state.isr.includes(id));
    if (lagging !== undefined) return `partition ${name} waits for its replica on broker ${lagging} to catch up`;
    // A decommissioning broker may never return, like an unregistered one.
    const isRegistered = (id: number): boolean =>
      rules.isRegistered(id) && this.#image.brokerMode(id)?.mode !== 'DECOMMISSIONING';
    const needed = neededReplicas(state, assignment, { ...rules, isRegistered }).join();
    return needed === '' ? undefined : `partition ${name} needs broker(s) ${needed} until more replicas are in sync`;
  }

  #complete(live: LiveMove, target: PartitionTarget): void {
    const { completedMoves, completedBytes } = this.balance;
    this.#change(live, target, 'PREFERRED');
    this.records.push({ type: 'BalanceMoveRecord', move: live.move, state: 'ENDED' });
    this.balance = {
      ...this.balance,
      completedMoves: completedMoves + 1,
      completedBytes: completedBytes + live.move.bytes,
    };
  }

  #skip(move: BalanceMove): void {
    this.records.push({ type: 'BalanceMoveRecord', move, state: 'ENDED' });
    this.balance = { ...this.balance, skippedMoves: this.balance.skippedMoves + 1 };
  }

  #change({ move, state: before, rules }: LiveMove, target: PartitionTarget, election: 'ONLINE' | 'PREFERRED'): void {
    const record = partitionChange({
      topicId: move.topicId,
      partitionId: move.partition,
      before,
      target,
      rules,
      election,
    });
    if (record !== undefined) this.records.push(record);
  }

  #live(move: BalanceMove): LiveMove | undefined {
    const topic = this.#image.topicById(move.topicId);
    const state = topic?.partition(move.partition);
    if (topic === undefined || state === undefined) return undefined;
    return { move, name: `${topic.name}-${move.partition}`, state, rules: this.#rulesOf(topic.name) };
  }
}

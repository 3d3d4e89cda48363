import type { Uuid } from '@milena/model';
import type { LeaderRecoveryState } from '../partition-state';
import { ListPool } from './list-pool';

/** The partition fields that nearly always have their default: RECOVERED and empty lists. */
export interface PartitionExtras {
  readonly leaderRecoveryState: LeaderRecoveryState;
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
}

const DEFAULT_EXTRAS: PartitionExtras = Object.freeze({
  leaderRecoveryState: 'RECOVERED',
  addingReplicas: Object.freeze([]),
  removingReplicas: Object.freeze([]),
  elr: Object.freeze([]),
  lastKnownElr: Object.freeze([]),
});

/**
 * Interned values that many partitions share: replica and ISR lists, directory lists, and PartitionExtras. Number 0 is
 * the empty list or the default extras. Only grows, like ListPool; shared by an image and its successors.
 */
export class PartitionLists {
  readonly brokers = new ListPool<number>();
  readonly directories = new ListPool<Uuid>();
  readonly #extras: PartitionExtras[] = [DEFAULT_EXTRAS];
  readonly #extrasNumbers = new Map<string, number>();

  /** The number of interned values. */
  get size(): number {
    return this.brokers.size + this.directories.size + this.#extras.length;
  }

  /** Interns a list of broker ids and returns its number. */
  brokersNumber(list: readonly number[]): number {
    let hint = 0;
    for (const id of list) hint = Math.imul(hint, 31) + id;
    return this.brokers.numberOf(list, hint ^ (hint >>> 10));
  }

  extras(number: number): PartitionExtras {
    return this.#extras[number] ?? DEFAULT_EXTRAS;
  }

  extrasNumber(extras: PartitionExtras): number {
    const { leaderRecoveryState, addingReplicas, removingReplicas, elr, lastKnownElr } = extras;
    const lists = [addingReplicas, removingReplicas, elr, lastKnownElr];
    if (leaderRecoveryState === 'RECOVERED' && lists.every(({ length }) => length === 0)) return 0;
    const key = [leaderRecoveryState, ...lists.map((list) => list.join())].join(';');
    const known = this.#extrasNumbers.get(key);
    if (known !== undefined) return known;
    const [adding = [], removing = [], eligible = [], lastKnown = []] = lists.map((list) => this.#shared(list));
    const shared = { addingReplicas: adding, removingReplicas: removing, elr: eligible, lastKnownElr: lastKnown };
    const number = this.#extras.push(Object.freeze({ leaderRecoveryState, ...shared })) - 1;
    this.#extrasNumbers.set(key, number);
    return number;
  }

  #shared(list: readonly number[]): readonly number[] {
    return this.brokers.get(this.brokersNumber(list));
  }
}

import { isSameList } from '@milena/model';

/** Size of the cache of recently returned list numbers. Must be a power of two. */
const RECENT = 1024;

/**
 * Interns lists: equal lists get the same number and array, because thousands of partitions have the same replicas. The
 * pool only grows; its owner must replace it occasionally with one that holds only the lists in use (see TopicsEdit).
 * Number 0 is the empty list.
 */
export class ListPool<T extends string | number> {
  readonly #lists: (readonly T[])[] = [Object.freeze([])];
  readonly #numbers = new Map<string, number>([['', 0]]);
  /** Allocated on first use, because a cluster without partitions creates a pool for every metadata batch. */
  #recent: Int32Array | undefined;

  get size(): number {
    return this.#lists.length;
  }

  /**
   * Returns the number of a list, adding a copy if it is new. Items must not be empty strings or contain commas. The
   * last list seen with the same `hint` is tried first, which is much cheaper than building the key.
   */
  numberOf(list: readonly T[], hint: number): number {
    this.#recent ??= new Int32Array(RECENT);
    const place = hint & (RECENT - 1);
    const recent = this.#recent[place] ?? 0;
    if (isSameList(this.get(recent), list)) return recent;
    const key = list.join();
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.#lists.push(Object.freeze([...list])) - 1;
      this.#numbers.set(key, number);
    }
    this.#recent[place] = number;
    return number;
  }

  get(number: number): readonly T[] {
    return this.#lists[number] ?? [];
  }
}

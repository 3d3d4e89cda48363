import type { ErrorName, Offset } from '@milena/model';

/** A produce request that waits in an `AckQueue` until an offset is reached. */
export interface AckWaiter {
  /** Whether the response has already been sent, so that the request no longer waits. */
  readonly hasResponse: boolean;
  /** Completes entry `index` of the request, successfully if `error` is undefined. */
  settle(index: number, error: ErrorName | undefined): void;
}

interface Entry {
  readonly endOffset: Offset;
  readonly waiter: AckWaiter;
  readonly index: number;
}

/**
 * The produce requests of one partition that wait until an offset is reached, ordered by offset. It uses no promises or
 * timers, so an advance that completes no request costs one comparison. Entries whose request has already completed are
 * dropped when they reach the front.
 */
export class AckQueue {
  #entries: (Entry | undefined)[] = [];
  #head = 0;

  /** Number of entries, including those whose request has already completed. */
  get size(): number {
    return this.#entries.length - this.#head;
  }

  /** Makes `waiter` wait for `endOffset` (exclusive). Entries arrive in offset order, except for duplicate batches. */
  add(endOffset: Offset, waiter: AckWaiter, index: number): void {
    const entries = this.#entries;
    let at = entries.length;
    while (at > this.#head && (entries[at - 1] as Entry).endOffset > endOffset) at -= 1;
    const entry = { endOffset, waiter, index };
    if (at === entries.length) entries.push(entry);
    else entries.splice(at, 0, entry);
  }

  /** Completes all entries whose end offset is at most `offset`. */
  reached(offset: Offset): void {
    for (let entry = this.#first(); entry !== undefined && entry.endOffset <= offset; entry = this.#first()) {
      this.#drop();
      if (!entry.waiter.hasResponse) entry.waiter.settle(entry.index, undefined);
    }
  }

  fail(error: ErrorName): void {
    for (let entry = this.#first(); entry !== undefined; entry = this.#first()) {
      this.#drop();
      if (!entry.waiter.hasResponse) entry.waiter.settle(entry.index, error);
    }
  }

  /** Whether an entry waits for an offset that is at most `offset`. */
  waitsWithin(offset: Offset): boolean {
    return (this.#first()?.endOffset ?? Infinity) <= offset;
  }

  /** Empties this queue, and returns a new one with the entries whose request still waits. */
  take(): AckQueue {
    const taken = new AckQueue();
    taken.#entries = this.#entries.filter((entry) => entry?.waiter.hasResponse === false);
    this.#entries = [];
    this.#head = 0;
    return taken;
  }

  /** Drops completed requests from the front, so that they do not accumulate while the offset does not advance. */
  prune(): void {
    while (this.#first()?.waiter.hasResponse === true) this.#drop();
  }

  #first(): Entry | undefined {
    return this.#entries[this.#head];
  }

  #drop(): void {
    this.#entries[this.#head++] = undefined;
    if (this.#head === this.#entries.length) {
      this.#entries.length = 0;
      this.#head = 0;
    } else if (this.#head > 64 && this.#head * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
  }
}

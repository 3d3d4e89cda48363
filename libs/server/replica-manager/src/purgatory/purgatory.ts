import type { Clock, Timers } from '@milena/platform';
import { DeadlineWheel, NOT_WAITING, type Waiting } from './deadline-wheel';
import type { Partition } from '../partition/partition';

/** A request that waits in a purgatory, such as a long-polling fetch. */
export interface DelayedOperation {
  /** Completes the operation now. Does nothing if it has already completed. */
  forceComplete(): void;
}

class DelayedOperationEntry<Source> implements DelayedOperation, Waiting {
  slot = NOT_WAITING;
  hasResponse = false;

  constructor(
    readonly sources: readonly Source[],
    public missingBytes: number,
    readonly complete: () => void,
    private readonly done: (parked: DelayedOperationEntry<Source>) => void,
  ) {}

  forceComplete(): void {
    if (this.hasResponse) return;
    this.hasResponse = true;
    this.done(this);
    this.complete();
  }
}

/**
 * Holds delayed operations, like Kafka's DelayedOperationPurgatory. Each waits for a change or for data in any of its
 * sources, such as a consumer's partitions or a follower's session, or for its deadline. The size is bounded: an
 * operation beyond the limit completes at once.
 */
export class Purgatory<Source = Partition> {
  readonly #bySource = new Map<Source, Set<DelayedOperationEntry<Source>>>();
  readonly #wheel: DeadlineWheel<DelayedOperationEntry<Source>>;
  #due: DelayedOperationEntry<Source>[] = [];
  #depth = 0;
  #size = 0;

  constructor(
    time: { readonly clock: Clock; readonly timers: Timers },
    private readonly max: number,
  ) {
    this.#wheel = new DeadlineWheel(time, (parked) => parked.forceComplete());
  }

  get size(): number {
    return this.#size;
  }

  /**
   * Delays an operation until a source has changed or `waitMs` have passed, then calls `response` once. A fetch also
   * completes when `missingBytes` have arrived.
   */
  park(
    sources: readonly Source[],
    wait: { readonly missingBytes?: number; readonly waitMs: number },
    response: () => void,
  ): DelayedOperation {
    const parked = new DelayedOperationEntry<Source>(sources, wait.missingBytes ?? Infinity, response, (responded) =>
      this.#forget(responded),
    );
    this.#size += 1;
    for (const source of sources) {
      const waiting = this.#bySource.get(source);
      if (waiting === undefined) this.#bySource.set(source, new Set([parked]));
      else waiting.add(parked);
    }
    this.#wheel.add(parked, wait.waitMs);
    if (this.#size > this.max) parked.forceComplete();
    return parked;
  }

  /** Reports that about `bytes` more can be read from `source`, and completes the fetches that now have enough. */
  grew(source: Source, bytes: number): void {
    for (const parked of this.#bySource.get(source) ?? []) {
      parked.missingBytes -= bytes;
      if (parked.missingBytes <= 0) this.#due.push(parked);
    }
    this.#completeDue();
  }

  /** Completes all operations that wait for `source`, because its state has changed. */
  changed(source: Source): void {
    for (const parked of this.#bySource.get(source) ?? []) this.#due.push(parked);
    this.#completeDue();
  }

  /** Runs `work` and completes operations only afterwards, so that one response carries all that `work` appended. */
  deferCompletion<T>(work: () => T): T {
    this.#depth += 1;
    try {
      return work();
    } finally {
      this.#depth -= 1;
      this.#completeDue();
    }
  }

  /** Completes all delayed operations and stops the timer. */
  close(): void {
    const waiting = new Set([...this.#bySource.values()].flatMap((parked) => [...parked]));
    for (const parked of waiting) parked.forceComplete();
    this.#wheel.close();
  }

  #completeDue(): void {
    if (this.#depth > 0 || this.#due.length === 0) return;
    const due = this.#due;
    this.#due = [];
    for (const parked of due) parked.forceComplete();
  }

  #forget(parked: DelayedOperationEntry<Source>): void {
    this.#size -= 1;
    this.#wheel.remove(parked);
    for (const source of parked.sources) {
      const waiting = this.#bySource.get(source);
      waiting?.delete(parked);
      if (waiting?.size === 0) this.#bySource.delete(source);
    }
  }
}

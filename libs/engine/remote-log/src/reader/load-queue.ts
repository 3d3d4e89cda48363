import { Waiters } from '@milena/platform';
import type { RemoteLogReaderOptions } from './reader-options';

/** A failed load keeps its place for this time, which limits the rate of requests to a store that fails at once. */
const FAILURE_PAUSE_MS = 100;

/** Work that sends requests to the object store: one at a time, or those for a segment and its index together. */
export interface QueuedLoad {
  /** Whether a reader waits for the load. Such loads start before those of the read-ahead. */
  readonly isAwaited: boolean;
  /** Resolves to false if a request failed. */
  run(): Promise<boolean>;
}

/** Runs the loads of a broker's remote reads in order, `remote.log.reader.threads` at a time. */
export class LoadQueue {
  readonly #pending = new Set<QueuedLoad>();
  readonly #paused = new Waiters();
  #inFlight = 0;
  #isClosed = false;

  constructor(private readonly options: Pick<RemoteLogReaderOptions, 'timers' | 'settings'>) {}

  /** The number of loads that have not started. */
  get pending(): number {
    return this.#pending.size;
  }

  /** Whether less than `share` of `remote.log.reader.max.pending.tasks` is used. */
  isBelow(share: number): boolean {
    return this.#pending.size < share * this.options.settings().pendingMax;
  }

  /** Adds a load, which may start before the call returns. The caller enforces the limit. */
  add(load: QueuedLoad): void {
    this.#pending.add(load);
    this.#startDue();
  }

  /** Removes a load if it has not started. */
  remove(load: QueuedLoad): void {
    this.#pending.delete(load);
  }

  close(): void {
    this.#isClosed = true;
    this.#pending.clear();
    this.#paused.wake();
  }

  #startDue(): void {
    while (this.#inFlight < this.options.settings().inFlightMax) {
      const next = this.#next();
      if (next === undefined) return;
      this.#pending.delete(next);
      void this.#run(next);
    }
  }

  #next(): QueuedLoad | undefined {
    for (const load of this.#pending) if (load.isAwaited) return load;
    const [first] = this.#pending;
    return first;
  }

  async #run(load: QueuedLoad): Promise<void> {
    this.#inFlight += 1;
    if (!(await load.run()) && !this.#isClosed) await this.#paused.wait(this.options.timers, FAILURE_PAUSE_MS);
    this.#inFlight -= 1;
    this.#startDue();
  }
}

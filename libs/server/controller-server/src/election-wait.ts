import { Waiters, type Timers } from '@milena/platform';

/** The limits of an ElectionWait. */
export interface ElectionWaitOptions {
  readonly timers: Timers;
  /** Maximum wait of one request, in milliseconds. */
  readonly maxMs: number;
  /** Maximum number of waiting requests. Further requests proceed without waiting. */
  readonly maxWaiting: number;
}

/**
 * Holds requests while an election for the metadata log is in progress. An election takes a few milliseconds; a
 * rejected caller would either retry at once, competing with the election for CPU, or only after a long backoff.
 */
export class ElectionWait {
  readonly #waiting = new Waiters();
  #isOpen = false;

  constructor(private readonly options: ElectionWaitOptions) {}

  /** Sets whether an election is in progress. When it ends, the waiting requests proceed in arrival order. */
  set(isOpen: boolean): void {
    this.#isOpen = isOpen;
    if (!isOpen) this.#waiting.wake();
  }

  /** Resolves when the election ends or the maximum wait expires; undefined if the request need not wait. */
  waitForOutcome(): Promise<unknown> | undefined {
    const { timers, maxMs, maxWaiting } = this.options;
    if (!this.#isOpen || this.#waiting.size >= maxWaiting) return undefined;
    return this.#waiting.wait(timers, maxMs);
  }
}

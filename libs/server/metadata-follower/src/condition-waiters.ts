import { Waiters, type Timers } from '@milena/platform';

/** Maximum number of callers that may wait at the same time. */
const WAITERS_MAX = 10_000;

/** The callers that wait, each with a timeout, until replayed metadata satisfies a condition. */
export class ConditionWaiters {
  readonly #waiters = new Waiters<() => boolean>();
  #isClosed = false;

  /** Resolves to whether `isDue` held within `timeoutMs`. Does not wait after `close`, or if too many callers wait. */
  wait(isDue: () => boolean, timeoutMs: number, timers: Timers): Promise<boolean> {
    if (isDue()) return Promise.resolve(true);
    if (timeoutMs <= 0 || this.#isClosed || this.#waiters.size >= WAITERS_MAX) return Promise.resolve(false);
    return this.#waiters.wait(timers, timeoutMs, isDue);
  }

  /** Completes the waits whose condition now holds. */
  check(): void {
    this.#waiters.wake((isDue) => isDue());
  }

  /** Resolves all waits to false. */
  close(): void {
    this.#isClosed = true;
    this.#waiters.expire();
  }
}

import type { Timers } from '@milena/platform';

/** Maximum number of callers that may wait at the same time. */
const WAITERS_MAX = 10_000;

interface Waiter {
  readonly isDue: () => boolean;
  readonly done: (reached: boolean) => void;
}

/** The callers that wait, each with a timeout, until replayed metadata satisfies a condition. */
export class ConditionWaiters {
  readonly #waiters = new Set<Waiter>();
  #isClosed = false;

  /** Resolves to whether `isDue` held within `timeoutMs`. Does not wait after `close`, or if too many callers wait. */
  wait(isDue: () => boolean, timeoutMs: number, timers: Timers): Promise<boolean> {
    if (isDue()) return Promise.resolve(true);
    if (timeoutMs <= 0 || this.#isClosed || this.#waiters.size >= WAITERS_MAX) return Promise.resolve(false);
    return new Promise((resolve) => {
      const done = (reached: boolean): void => {
        timer.cancel();
        this.#waiters.delete(waiter);
        resolve(reached);
      };
      const timer = timers.after(timeoutMs, () => done(false));
      const waiter: Waiter = { isDue, done };
      this.#waiters.add(waiter);
    });
  }

  /** Completes the waits whose condition now holds. */
  check(): void {
    for (const waiter of [...this.#waiters]) if (waiter.isDue()) waiter.done(true);
  }

  /** Resolves all waits to false. */
  close(): void {
    this.#isClosed = true;
    for (const waiter of [...this.#waiters]) waiter.done(false);
  }
}

import { nodeTimers } from '@milena/platform-node/portable';

/** Timeout for the cluster's internal operations, which normally take milliseconds. */
const INTERNAL_TIMEOUT_MS = 30_000;

/**
 * Waits for conditions without polling. Every state change in a cluster follows a timer, a message or a request, so
 * waiters re-check their condition after each of those.
 */
export class Activity {
  readonly #waiting = new Set<() => void>();
  #count = 0;
  #failure: Error | undefined;

  notifyWaiters(): void {
    this.#count += 1;
    for (const wake of this.#waiting) setImmediate(wake);
    this.#waiting.clear();
  }

  /** Rejects all current and future waiters with `failure`. */
  end(failure: Error): void {
    this.#failure ??= failure;
    this.notifyWaiters();
  }

  /** Calls `look` after each event until `isDone` or the timeout. Resolves to the last result. */
  async watch<Seen>(
    look: () => Seen | Promise<Seen>,
    isDone: (seen: Seen) => boolean,
    timeoutMs: number,
  ): Promise<Seen> {
    let isOver = timeoutMs <= 0;
    const timer = nodeTimers.after(timeoutMs, () => {
      isOver = true;
      this.notifyWaiters();
    });
    try {
      for (;;) {
        if (this.#failure !== undefined) throw this.#failure;
        const count = this.#count;
        const seen = await look();
        if (isOver || isDone(seen)) return seen;
        await new Promise<void>((wake) => (count === this.#count ? this.#waiting.add(wake) : setImmediate(wake)));
      }
    } finally {
      timer.cancel();
    }
  }

  /**
   * Calls `look` after each event until it returns a non-string. A string describes the unmet condition, and becomes
   * the error message at the timeout.
   */
  async until<Seen>(
    look: () => Seen | string | Promise<Seen | string>,
    timeoutMs = INTERNAL_TIMEOUT_MS,
  ): Promise<Seen> {
    const seen = await this.watch(look, (each) => typeof each !== 'string', timeoutMs);
    if (typeof seen === 'string') throw new Error(`after ${timeoutMs} ms ${seen}`);
    return seen;
  }

  /**
   * Waits for `work`, which may never settle if the cluster stops. Rejects if the cluster stops, or with `what` at the
   * timeout.
   */
  async race<Value>(work: Promise<Value>, what: string): Promise<Value> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => {
      isSettled = true;
      this.notifyWaiters();
    });
    await this.until(() => isSettled || what);
    return work;
  }
}

/**
 * Runs at most `runningMax()` tasks at a time. The others wait, and start in the order of their arrival. The callers bound
 * the number of waiting tasks. A new limit takes effect when the next task arrives or ends.
 */
export class ConcurrencyLimiter {
  /** For each waiting task, the function that starts it. */
  readonly #waiting = new Map<object, () => void>();
  #running = 0;

  constructor(private readonly runningMax: () => number) {}

  /** The number of tasks that have started and not ended. */
  get running(): number {
    return this.#running;
  }

  /** The number of tasks that wait for their turn. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Runs `task` when it is its turn, and returns its outcome. A task that need not wait starts synchronously. If `signal`
   * aborts before its turn, the task leaves the queue and the promise rejects with the signal's reason.
   */
  async run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    if (this.#waiting.size === 0 && this.#running < this.runningMax()) this.#running += 1;
    else await this.#turn(signal);
    try {
      return await task();
    } finally {
      this.#release();
    }
  }

  /**
   * Queues a task for which no caller waits, unless the same function is waiting already. The task never starts
   * synchronously. Its exception is unhandled, and so ends the process.
   */
  schedule(task: () => Promise<void>): void {
    this.#waiting.set(task, () => void this.#runScheduled(task));
    this.#startWaiting();
  }

  /** Removes a scheduled task if it is still waiting. */
  cancel(task: () => Promise<void>): void {
    this.#waiting.delete(task);
  }

  async #runScheduled(task: () => Promise<void>): Promise<void> {
    await Promise.resolve();
    await task();
    this.#release();
  }

  #turn(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.delete(leave);
        reject(signal?.reason as Error);
      };
      signal?.addEventListener('abort', leave);
      this.#waiting.set(leave, () => {
        signal?.removeEventListener('abort', leave);
        resolve();
      });
      this.#startWaiting();
    });
  }

  #release(): void {
    this.#running -= 1;
    this.#startWaiting();
  }

  #startWaiting(): void {
    for (const [task, start] of this.#waiting) {
      if (this.#running >= this.runningMax()) return;
      this.#waiting.delete(task);
      this.#running += 1;
      start();
    }
  }
}

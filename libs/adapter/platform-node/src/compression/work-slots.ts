import { performance } from 'node:perf_hooks';

/** A semaphore that runs at most `count` tasks concurrently. Waiting tasks start in arrival order. */
export class WorkSlots {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  /** Runs `work` once a slot is free. `onWork` receives the time in milliseconds for which the slot was held. */
  async run<T>(work: () => Promise<T>, onWork?: (ms: number) => void): Promise<T> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const beganMs = performance.now();
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free += 1;
      else next();
      onWork?.(performance.now() - beganMs);
    }
  }
}

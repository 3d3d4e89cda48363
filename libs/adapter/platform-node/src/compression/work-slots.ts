import { performance } from 'node:perf_hooks';

/** Lets at most `count` pieces of work run at a time; the others begin in the order in which they came. */
export class WorkSlots {
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(count: number) {
    this.#free = count;
  }

  /** `onWork` hears how long the slot was held, milliseconds. */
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

import { nodeTimers } from '@milena/platform-node/portable';

/** For what the cluster does by itself, which takes milliseconds. */
const PATIENCE_MS = 30_000;

/** Whatever happens in a cluster follows on a timer, a message or a request. Who waits for something looks again after those. */
export class Activity {
  readonly #waiting = new Set<() => void>();
  #count = 0;
  #failure: Error | undefined;

  happened(): void {
    this.#count += 1;
    for (const wake of this.#waiting) setImmediate(wake);
    this.#waiting.clear();
  }

  /** Nothing more will happen: who waits, now or later, is told why. */
  end(failure: Error): void {
    this.#failure ??= failure;
    this.happened();
  }

  /** Looks until `isDone`, or the time is over; resolves to what was seen last. */
  async watch<Seen>(
    look: () => Seen | Promise<Seen>,
    isDone: (seen: Seen) => boolean,
    timeoutMs: number,
  ): Promise<Seen> {
    let isOver = timeoutMs <= 0;
    const timer = nodeTimers.after(timeoutMs, () => {
      isOver = true;
      this.happened();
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

  /** Looks until it sees no text. A text says what there is instead, and is thrown when the time is over. */
  async until<Seen>(look: () => Seen | string | Promise<Seen | string>, timeoutMs = PATIENCE_MS): Promise<Seen> {
    const seen = await this.watch(look, (each) => typeof each !== 'string', timeoutMs);
    if (typeof seen === 'string') throw new Error(`after ${timeoutMs} ms ${seen}`);
    return seen;
  }

  /** Waits for work that may never end when the cluster does. */
  async race<Value>(work: Promise<Value>, what: string): Promise<Value> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => {
      isSettled = true;
      this.happened();
    });
    await this.until(() => isSettled || what);
    return work;
  }
}

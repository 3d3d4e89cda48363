import type { Clock, Timer, Timers } from '@milena/platform';

/** What the pace is kept with. */
export interface IoPaceOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** What all work together may read and write; negative for no limit. */
  readonly bytesPerSecondMax: () => number;
}

/** Gives the event loop back after each slice of work on whole logs, for as long as the rate demands that all of it shares. */
export class IoPace {
  readonly #waiting = new Map<Timer, (goesOn: boolean) => void>();
  /** When what was read and written so far is paid for. */
  #dueMs = 0;
  #isClosed = false;

  constructor(private readonly options: IoPaceOptions) {}

  /** Resolves when the next slice may begin; to false when there shall be none. */
  pause = (bytes: number): Promise<boolean> => {
    if (this.#isClosed) return Promise.resolve(false);
    const { clock, bytesPerSecondMax } = this.options;
    const now = clock.monotonicMs();
    const rate = bytesPerSecondMax();
    this.#dueMs = rate < 0 ? now : Math.max(this.#dueMs, now) + (bytes / Math.max(1, rate)) * 1000;
    return this.rest(this.#dueMs - now);
  };

  /** Resolves after a while; to false when nothing shall go on. */
  rest(delayMs: number): Promise<boolean> {
    if (this.#isClosed) return Promise.resolve(false);
    return new Promise((resolve) => {
      const timer = this.options.timers.after(delayMs, () => {
        this.#waiting.delete(timer);
        resolve(true);
      });
      this.#waiting.set(timer, resolve);
    });
  }

  /** Ends all work at its next pause, or at once in it. */
  close(): void {
    this.#isClosed = true;
    for (const [timer, resolve] of this.#waiting) {
      timer.cancel();
      resolve(false);
    }
    this.#waiting.clear();
  }
}

import { TokenBucket, type TokenRate } from '@milena/model';
import { Waiters, type Clock, type Timers } from '@milena/platform';

/** A long pause looks this often for a change of the rate. */
const RATE_CHECK_MS = 1_000;
/** The tokens are milliseconds, so that a change of the byte rate does not rescale the debt. There is no burst. */
const IO_TIME: TokenRate = { perSecond: 1_000, burstMs: 0 };

export interface ThrottlerOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Maximum combined read and write rate of all tasks. Negative means unlimited. */
  readonly bytesPerSecondMax: () => number;
}

/**
 * Throttles background I/O on logs (compaction, replica moves) to a shared rate. Tasks yield to the event loop after
 * each slice of work, for as long as the rate requires.
 */
export class Throttler {
  readonly #sleeping = new Waiters();
  #ioTime = new TokenBucket();
  #isClosed = false;

  constructor(private readonly options: ThrottlerOptions) {}

  /** Accounts for `bytes` of I/O. Resolves to true when the next slice may start, or to false once closed. */
  pause = (bytes: number): Promise<boolean> => {
    if (this.#isClosed) return Promise.resolve(false);
    const { clock, bytesPerSecondMax } = this.options;
    const now = clock.monotonicMs();
    const rate = bytesPerSecondMax();
    if (rate < 0) this.#ioTime = new TokenBucket();
    else this.#ioTime.take(IO_TIME, (bytes / Math.max(1, rate)) * 1000, now);
    return this.#sleepUntil(now + this.#ioTime.debtMs(IO_TIME, now), rate);
  };

  /** Ends early if the rate changes, because a rate that was far too low would otherwise stop the task for days. */
  #sleepUntil(dueMs: number, rate: number): Promise<boolean> {
    const { clock, bytesPerSecondMax } = this.options;
    const leftMs = Math.max(0, dueMs - clock.monotonicMs());
    if (leftMs <= RATE_CHECK_MS) return this.sleep(leftMs);
    return this.sleep(RATE_CHECK_MS).then((goesOn) => {
      if (goesOn && bytesPerSecondMax() === rate) return this.#sleepUntil(dueMs, rate);
      this.#ioTime = new TokenBucket();
      return goesOn;
    });
  }

  /** Resolves to true after `delayMs`, or to false once closed. */
  sleep(delayMs: number): Promise<boolean> {
    if (this.#isClosed) return Promise.resolve(false);
    return this.#sleeping.wait(this.options.timers, delayMs).then((isWoken) => !isWoken);
  }

  /** Stops all tasks: pending and future pauses resolve to false. */
  close(): void {
    this.#isClosed = true;
    this.#sleeping.wake();
  }
}

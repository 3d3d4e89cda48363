import { exponentialBackoffMs } from '@milena/model';
import type { Platform } from '@milena/platform';

export interface SweepScheduleOptions {
  readonly platform: Pick<Platform, 'clock' | 'random'>;
  readonly intervalMsMin: number;
  readonly intervalMsMax: number;
}

/**
 * Decides when a leader lists the objects of its partition. Only a change of leader or a failure leaves garbage that the
 * leader does not know, and a late write becomes less likely with time. So the interval grows after each sweep, and a
 * partition that is idle or healthy costs one listing per `intervalMsMax`.
 */
export class SweepSchedule {
  #sweeps = 0;
  #failures = 0;
  #dueMs = Infinity;

  constructor(private readonly options: SweepScheduleOptions) {
    this.suspectGarbage();
  }

  get isDue(): boolean {
    return this.options.platform.clock.monotonicMs() >= this.#dueMs;
  }

  /** Returns to the shortest interval, because objects may exist that nothing refers to. */
  suspectGarbage(): void {
    this.#sweeps = 0;
    this.#dueAfter(0);
  }

  /** Schedules the next sweep. It is called when a sweep begins, so that what happens during the sweep is not lost. */
  began(): void {
    this.#sweeps += 1;
    this.#dueMs = Infinity;
    this.#dueAfter(this.#sweeps);
  }

  /** Schedules another sweep after a failed listing or deletion, with a backoff. */
  failed(): void {
    this.#dueAfter(this.#failures / 2);
    this.#failures += 1;
  }

  /** Ends the backoff, because the garbage has been deleted or there was none. */
  succeeded(): void {
    this.#failures = 0;
  }

  #dueAfter(steps: number): void {
    const { platform, intervalMsMin, intervalMsMax } = this.options;
    const intervalMs = exponentialBackoffMs({ initialMs: intervalMsMin, maxMs: intervalMsMax, multiplier: 4 }, steps);
    // The jitter spreads the partitions that a broker began to lead at the same moment.
    const delayMs = (intervalMs * (500 + platform.random.below(501))) / 1000;
    this.#dueMs = Math.min(this.#dueMs, platform.clock.monotonicMs() + delayMs);
  }
}

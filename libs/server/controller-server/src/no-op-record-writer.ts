import { decide } from '@milena/controller';
import type { Timer } from '@milena/platform';
import type { ActingController } from './acting-controller';

/**
 * Writes a NoOpRecord whenever nothing was written for `metadata.max.idle.interval.ms`. This keeps the lag of readers
 * measurable and exposes a leader that cannot commit. At most one such record is uncommitted at a time.
 */
export class NoOpRecordWriter {
  #timer: Timer | undefined;
  #isWaiting = false;

  constructor(
    private readonly controller: ActingController,
    /** `metadata.max.idle.interval.ms`; 0 disables no-op records. */
    private readonly intervalMs: number,
  ) {}

  start(): void {
    if (this.intervalMs > 0) this.#scheduleCheck(this.intervalMs);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #scheduleCheck(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.controller.options.platform.timers.after(delayMs, () => this.#check());
  }

  #check(): void {
    const idleMs = this.controller.nowMs() - this.controller.lastAppendMs;
    this.#scheduleCheck(idleMs < this.intervalMs ? this.intervalMs - idleMs : this.intervalMs);
    if (idleMs < this.intervalMs || this.#isWaiting) return;
    this.#isWaiting = true;
    this.controller
      .submit(() => decide([{ type: 'NoOpRecord' }], undefined), { operation: 'write a no-op record' })
      .then(() => (this.#isWaiting = false))
      .catch(this.controller.options.onFatal);
  }
}

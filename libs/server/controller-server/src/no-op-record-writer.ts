import { decide } from '@milena/controller';
import { BackgroundTask } from '@milena/platform';
import type { ActingController } from './acting-controller';

/**
 * Writes a NoOpRecord whenever nothing was written for `metadata.max.idle.interval.ms`. This keeps the lag of readers
 * measurable and exposes a leader that cannot commit. At most one such record is uncommitted at a time.
 */
export class NoOpRecordWriter {
  readonly #task: BackgroundTask;
  #isWaiting = false;

  constructor(
    private readonly controller: ActingController,
    /** `metadata.max.idle.interval.ms`; 0 disables no-op records. */
    private readonly intervalMs: number,
  ) {
    this.#task = new BackgroundTask(controller.options.platform, { name: 'no-op-record', run: () => this.#check() });
  }

  start(): void {
    if (this.intervalMs > 0) this.#task.trigger(this.intervalMs);
  }

  stop(): void {
    this.#task.stop();
  }

  #check(): void {
    const idleMs = this.controller.nowMs() - this.controller.lastAppendMs;
    this.#task.trigger(idleMs < this.intervalMs ? this.intervalMs - idleMs : this.intervalMs);
    if (idleMs < this.intervalMs || this.#isWaiting) return;
    this.#isWaiting = true;
    this.controller
      .submit(() => decide([{ type: 'NoOpRecord' }], undefined), { operation: 'write a no-op record' })
      .then(() => (this.#isWaiting = false))
      .catch(this.controller.options.onFatal);
  }
}

import type { Clock } from './clock';
import type { Timer, Timers } from './timers';

/**
 * A timer that fires this late indicates that the process was paused: stopped, starved of CPU or in garbage collection.
 */
const PAUSE_THRESHOLD_MS = 500;
/** Grace period after a pause, in which queued requests are processed before deadlines are enforced again. */
const CATCH_UP_MS = 1_000;

export interface DeadlineTimerOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** The next deadline on the monotonic clock; undefined for none. */
  readonly nextMs: () => number | undefined;
  /** Handles the deadlines that have expired. It must tolerate being called when none has. */
  readonly onDue: () => void;
}

/**
 * Calls `onDue` at the next deadline. After the process was paused, it suspends deadlines briefly, so that peers whose
 * heartbeats are waiting in socket buffers are not timed out.
 */
export class DeadlineTimer {
  #timer: { readonly atMs: number; readonly timer: Timer } | undefined;
  #notBeforeMs = 0;
  #isClosed = false;

  constructor(private readonly options: DeadlineTimerOptions) {}

  /** Re-arms the timer. Call it whenever the next deadline may have become earlier. */
  schedule(): void {
    const { clock, timers, nextMs } = this.options;
    const deadlineMs = nextMs();
    if (this.#isClosed || deadlineMs === undefined) return;
    const nowMs = clock.monotonicMs();
    const atMs = Math.max(deadlineMs, this.#notBeforeMs, nowMs);
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.timer.cancel();
    this.#timer = { atMs, timer: timers.after(atMs - nowMs, () => this.#fired(atMs)) };
  }

  /** Cancels the timer permanently. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.timer.cancel();
    this.#timer = undefined;
  }

  #fired(atMs: number): void {
    this.#timer = undefined;
    const nowMs = this.options.clock.monotonicMs();
    if (nowMs - atMs > PAUSE_THRESHOLD_MS) this.#notBeforeMs = nowMs + CATCH_UP_MS;
    else this.options.onDue();
    this.schedule();
  }
}

import type { Clock } from './clock';
import type { Timer, Timers } from './timers';

/**
 * A timer that fires this late indicates that the process was paused: stopped, starved of CPU or in garbage collection.
 */
const PAUSE_THRESHOLD_MS = 500;

export interface DeadlineTimerOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly timers: Timers;
  /** The next deadline on the monotonic clock; undefined for none. */
  readonly nextMs: () => number | undefined;
  /** Handles the deadlines that have expired. It must tolerate being called when none has. */
  readonly onDue: () => void;
}

/**
 * Calls `onDue` at the next deadline. After the process was paused, it waits for `pause.grace.ms`, so that peers whose
 * heartbeats are waiting in socket buffers are not timed out. A deadline is postponed only once, so a process that
 * keeps stalling still enforces it.
 */
export class DeadlineTimer {
  #timer: { readonly atMs: number; readonly timer: Timer } | undefined;
  /** The end of the last grace period. */
  #notBeforeMs = -Infinity;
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
    this.#timer = { atMs, timer: timers.after(atMs - nowMs, () => this.#fired(atMs, deadlineMs)) };
  }

  /** Cancels the timer permanently. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.timer.cancel();
    this.#timer = undefined;
  }

  #fired(atMs: number, deadlineMs: number): void {
    this.#timer = undefined;
    const nowMs = this.options.clock.monotonicMs();
    const { durationMs, postponedDeadlines } = this.options.timers.pauseGrace;
    const hadGrace = deadlineMs <= this.#notBeforeMs;
    if (nowMs - atMs > PAUSE_THRESHOLD_MS && durationMs > 0 && !hadGrace) {
      this.#notBeforeMs = nowMs + durationMs;
      postponedDeadlines.add(1);
    } else this.options.onDue();
    this.schedule();
  }
}

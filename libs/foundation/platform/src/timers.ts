import type { PauseGrace } from './pause-grace';

/** A scheduled timer. Cancelling a timer that has fired or was already cancelled does nothing. */
export interface Timer {
  cancel(): void;
}

/** Schedules functions to run after a delay. */
export interface Timers {
  /** How the timeouts that use these timers allow for a pause of the process. */
  readonly pauseGrace: PauseGrace;
  /** Runs `run` once, no earlier than `delayMs` from now on the monotonic clock, and never synchronously. */
  after(delayMs: number, run: () => void): Timer;
}

/** Resolves after `delayMs`. The timer cannot be cancelled, so it keeps a stopping process alive until it fires. */
export function sleep(timers: Timers, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    timers.after(delayMs, resolve);
  });
}

/** Resolves after `delayMs`, or as soon as the signal aborts. It leaves no timer behind. */
export function pause(timers: Timers, delayMs: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = timers.after(delayMs, end);
    signal.addEventListener('abort', end);
  });
}

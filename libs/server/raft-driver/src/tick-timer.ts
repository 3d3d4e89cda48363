import type { Clock, Timer, Timers } from '@milena/platform';

/** A single timer for a deadline that changes often. */
export interface TickTimer {
  /** Sets the deadline to `atMs` on the monotonic clock, replacing the previous one. Undefined clears it. */
  set(atMs: number | undefined): void;
  cancel(): void;
}

/**
 * Creates a TickTimer without a deadline. Postponing the deadline does not touch the armed timer, which re-arms itself
 * when it fires: a busy log postpones its deadline with every message and rarely reaches it.
 */
export function createTickTimer(
  platform: { readonly clock: Clock; readonly timers: Timers },
  run: () => void,
): TickTimer {
  const { clock, timers } = platform;
  let deadlineMs: number | undefined;
  let armed: { readonly atMs: number; readonly timer: Timer } | undefined;

  function arm(atMs: number): void {
    armed?.timer.cancel();
    armed = { atMs, timer: timers.after(Math.max(0, atMs - clock.monotonicMs()), fire) };
  }

  function fire(): void {
    armed = undefined;
    if (deadlineMs === undefined) return;
    if (clock.monotonicMs() < deadlineMs) return arm(deadlineMs);
    deadlineMs = undefined;
    run();
  }

  return {
    set(atMs) {
      deadlineMs = atMs;
      if (atMs !== undefined && (armed === undefined || atMs < armed.atMs)) arm(atMs);
    },
    cancel() {
      deadlineMs = undefined;
      armed?.timer.cancel();
      armed = undefined;
    },
  };
}

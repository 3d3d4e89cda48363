import type { Timer, Timers } from '../timers';

/**
 * Timers of a process that can be paused and resumed, as with SIGSTOP and SIGCONT. Timers that become due during a
 * pause fire on resume, in order, as separate events.
 */
export interface PausableTimers {
  readonly timers: Timers;
  readonly isPaused: boolean;
  pause(): void;
  resume(): void;
}

/** Wraps `timers` so that they can be paused. They start unpaused. */
export function createPausableTimers(timers: Timers): PausableTimers {
  let paused = false;
  let due: (() => void)[] = [];
  return {
    get isPaused() {
      return paused;
    },
    timers: {
      pauseGrace: timers.pauseGrace,
      after(delayMs, run): Timer {
        let cancelled = false;
        const fire = (): void => {
          if (cancelled) return;
          if (paused) due.push(fire);
          else run();
        };
        const timer = timers.after(delayMs, fire);
        return {
          cancel() {
            cancelled = true;
            timer.cancel();
          },
        };
      },
    },
    pause() {
      paused = true;
    },
    resume() {
      paused = false;
      const burst = due;
      due = [];
      for (const fire of burst) timers.after(0, fire);
    },
  };
}

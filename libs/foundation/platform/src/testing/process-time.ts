import { timestampMs } from '@milena/model';
import type { Clock } from '../clock';
import type { Timer, Timers } from '../timers';

/** The clock and timers of one simulated process, on top of the shared virtual time. */
export interface ProcessTime {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Steps the wall clock. The monotonic clock and the timers are not affected. */
  jump(byMs: number): void;
  /** Ends the process: its pending timers never fire, and new ones are ignored. */
  end(): void;
}

/** Options of `createProcessTime`: the shared clock and timers, and this process's clock skew and drift. */
export interface ProcessTimeOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Offset of this process's wall clock, in milliseconds. */
  readonly wallOffsetMs?: number;
  /** Speed of this process's clocks relative to true time. Default: 1. */
  readonly rate?: number;
}

/** Creates the clock and timers of one process, which can be ended without affecting other processes. */
export function createProcessTime({ clock, timers, wallOffsetMs = 0, rate = 1 }: ProcessTimeOptions): ProcessTime {
  let alive = true;
  let jumpedMs = 0;
  const startMs = clock.monotonicMs();
  const driftMs = (): number => (clock.monotonicMs() - startMs) * (rate - 1);
  const deadTimer: Timer = { cancel() {} };
  return {
    clock: {
      wallMs: () => timestampMs(Math.floor(clock.wallMs() + wallOffsetMs + jumpedMs + driftMs())),
      monotonicMs: () => clock.monotonicMs() + driftMs(),
    },
    timers: {
      pauseGrace: timers.pauseGrace,
      after(delayMs, run) {
        if (!alive) return deadTimer;
        return timers.after(delayMs / rate, () => {
          if (alive) run();
        });
      },
    },
    jump(byMs) {
      jumpedMs += byMs;
    },
    end() {
      alive = false;
    },
  };
}

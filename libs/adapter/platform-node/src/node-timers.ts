import { DEFAULT_PAUSE_GRACE, type Timer, type Timers } from '@milena/platform';

/** The longest delay that setTimeout supports; a longer one would fire at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;
/** Timers of at least this delay get one extra millisecond, so that an early wake-up does not force a second one. */
const LONG_MS = 200;

/**
 * Timers on the event loop. A pending timer keeps the process alive, so its owner must cancel it on shutdown; a process
 * that does not exit reveals a forgotten timer. A timer with an infinite delay never fires and does not keep the
 * process alive.
 */
export const nodeTimers: Timers = {
  pauseGrace: DEFAULT_PAUSE_GRACE,
  after(delayMs, run): Timer {
    if (delayMs === Infinity) return { cancel() {} };
    const dueMs = performance.now() + delayMs;
    let handle: NodeJS.Timeout;
    // setTimeout counts whole milliseconds and may fire a fraction early.
    const wait = (): void => {
      const spareMs = delayMs >= LONG_MS ? 1 : 0;
      const leftMs = Math.min(Math.max(0, Math.ceil(dueMs - performance.now())) + spareMs, DELAY_MS_MAX);
      handle = setTimeout(() => (performance.now() < dueMs ? wait() : run()), leftMs);
    };
    wait();
    return { cancel: () => clearTimeout(handle) };
  },
};

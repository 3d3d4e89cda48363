/** A scheduled timer. Cancelling a timer that has fired or was already cancelled does nothing. */
export interface Timer {
  cancel(): void;
}

/** Schedules functions to run after a delay. */
export interface Timers {
  /** Runs `run` once, no earlier than `delayMs` from now on the monotonic clock, and never synchronously. */
  after(delayMs: number, run: () => void): Timer;
}

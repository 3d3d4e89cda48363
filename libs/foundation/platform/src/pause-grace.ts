import { noMeter, type Counter, type Meter } from './meter';

/**
 * How timeouts allow for a pause of their own process: SIGSTOP, garbage collection or a lack of CPU. The messages that
 * would prevent a timeout may then be waiting unread in socket buffers.
 */
export interface PauseGrace {
  /** `pause.grace.ms`: how long a DeadlineTimer waits after a pause. With 0, no timeout allows for pauses. */
  readonly durationMs: number;
  /** Counts the times that a DeadlineTimer has waited. */
  readonly postponedDeadlines: Counter;
  /** Counts the RPCs that ended after their timeout had passed, but before it was enforced. */
  readonly lateRpcs: Counter;
}

/** Creates a PauseGrace and registers its metrics. */
export function createPauseGrace(durationMs: number, meter: Meter): PauseGrace {
  return {
    durationMs,
    postponedDeadlines: meter.counter(
      'milena_pause_postponed_deadlines_total',
      'Deadline checks that were postponed by pause.grace.ms because the process had been paused.',
    ),
    lateRpcs: meter.counter(
      'milena_pause_late_rpcs_total',
      'Internal RPCs that did not time out only because the process first read its sockets.',
    ),
  };
}

/** The default of `pause.grace.ms`, without metrics. */
export const DEFAULT_PAUSE_GRACE = createPauseGrace(1_000, noMeter);

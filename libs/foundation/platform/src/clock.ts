import type { TimestampMs } from '@milena/model';

/** The wall clock and the monotonic clock of a process. */
export interface Clock {
  /**
   * Wall clock time in milliseconds since the Unix epoch. It can jump in either direction, so use it only for
   * timestamps in records or for display.
   */
  wallMs(): TimestampMs;
  /** Milliseconds since an arbitrary start; never decreases. All timeouts are measured with it. */
  monotonicMs(): number;
}

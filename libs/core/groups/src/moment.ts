/** The time of an event, on both clocks. */
export interface Moment {
  /** Monotonic time, for deadlines. */
  readonly monotonicMs: number;
  /** Wall-clock time, for timestamps in records. */
  readonly wallMs: number;
}

/** The parameters of an exponential backoff. */
export interface Backoff {
  /** The delay before the first retry. */
  readonly initialMs: number;
  /** The upper bound of every delay. */
  readonly maxMs: number;
  /** The factor between one delay and the next. Default: 2. */
  readonly multiplier?: number;
}

/** Returns the delay before a retry, without jitter. `retries` counts the earlier retries, so it is 0 for the first. */
export function exponentialBackoffMs({ initialMs, maxMs, multiplier = 2 }: Backoff, retries: number): number {
  return Math.min(maxMs, initialMs * multiplier ** retries);
}

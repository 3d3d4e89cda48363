import type { Logger } from './logger';

export interface RateLimitedWarningOptions {
  readonly logger: Logger;
  readonly monotonicMs: () => number;
  readonly message: string;
  /** At most `linesMax` lines are logged per `intervalMs`. */
  readonly linesMax: number;
  readonly intervalMs: number;
}

/**
 * A warning for a condition that can occur thousands of times per second, and must not flood the log. The field
 * `suppressed` counts the occurrences since the previous line that were not logged.
 */
export class RateLimitedWarning {
  #intervalEndMs = -Infinity;
  #lines = 0;
  #suppressed = 0;

  constructor(private readonly options: RateLimitedWarningOptions) {}

  /** Logs the warning unless the limit is reached. `facts` is called only for a line that is logged. */
  log(facts: () => Readonly<Record<string, unknown>>): void {
    const { logger, monotonicMs, message, linesMax, intervalMs } = this.options;
    const nowMs = monotonicMs();
    if (nowMs >= this.#intervalEndMs) {
      this.#intervalEndMs = nowMs + intervalMs;
      this.#lines = 0;
    }
    if (this.#lines >= linesMax) {
      this.#suppressed += 1;
      return;
    }
    logger.warn(message, this.#suppressed === 0 ? facts() : { ...facts(), suppressed: this.#suppressed });
    this.#lines += 1;
    this.#suppressed = 0;
  }
}

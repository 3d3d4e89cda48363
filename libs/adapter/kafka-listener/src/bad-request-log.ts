import type { Logger } from '@milena/platform';
import type { ConnectionInfo } from './kafka-connection';

const LOG_INTERVAL_MS = 1_000;

/**
 * Logs why connections were closed, at most once per second, so that a flood of bad requests does not flood the log.
 */
export class BadRequestLog {
  #lastMs = Number.NEGATIVE_INFINITY;
  #suppressed = 0;

  constructor(
    private readonly logger: Logger,
    /** Returns the monotonic time in milliseconds. */
    private readonly now: () => number,
  ) {}

  /** Logs that a connection is being closed because of a bad request. */
  logBadRequest(connection: ConnectionInfo, error: unknown): void {
    const nowMs = this.now();
    if (nowMs - this.#lastMs < LOG_INTERVAL_MS) {
      this.#suppressed += 1;
      return;
    }
    const message = error instanceof Error ? error.message : String(error);
    const others = this.#suppressed === 0 ? {} : { othersBefore: this.#suppressed };
    this.#lastMs = nowMs;
    this.#suppressed = 0;
    this.logger.warn('closing a connection after a failed request', { ...connection, error: message, ...others });
  }
}

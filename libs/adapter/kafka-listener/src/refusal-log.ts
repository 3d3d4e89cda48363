import type { Logger } from '@milena/platform';
import type { ConnectionInfo } from './kafka-connection';

const AT_MOST_EVERY_MS = 1_000;

/**
 * Logs why connections were closed, at most once per second, so that a flood of bad requests does not flood the log.
 */
export class RefusalLog {
  #lastMs = Number.NEGATIVE_INFINITY;
  #unsaid = 0;

  constructor(
    private readonly logger: Logger,
    /** Returns the monotonic time in milliseconds. */
    private readonly now: () => number,
  ) {}

  /** Logs that a connection is being closed because of a bad request. */
  refused(connection: ConnectionInfo, error: unknown): void {
    const nowMs = this.now();
    if (nowMs - this.#lastMs < AT_MOST_EVERY_MS) {
      this.#unsaid += 1;
      return;
    }
    const message = error instanceof Error ? error.message : String(error);
    const others = this.#unsaid === 0 ? {} : { othersBefore: this.#unsaid };
    this.#lastMs = nowMs;
    this.#unsaid = 0;
    this.logger.warn('closing a connection after a bad request', { ...connection, error: message, ...others });
  }
}

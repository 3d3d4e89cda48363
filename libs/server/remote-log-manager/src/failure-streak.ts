import { exponentialBackoffMs } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { LastError } from './remote-log-status';

/** The delay before the first retry, as Kafka's `remote.log.manager.task.retry.backoff.ms`. */
const INITIAL_BACKOFF_MS = 500;

/** The failures of an operation since its last success: the error to report, and the delay before the next attempt. */
export class FailureStreak {
  #count = 0;
  #lastError: LastError | undefined;

  constructor(private readonly platform: Pick<Platform, 'clock' | 'random'>) {}

  /** Undefined unless the last attempt failed. */
  get lastError(): LastError | undefined {
    return this.#lastError;
  }

  failed(message: string): void {
    const atMs = this.platform.clock.wallMs();
    this.#count += 1;
    this.#lastError = { message, atMs, sinceMs: this.#lastError?.sinceMs ?? atMs };
  }

  succeeded(): void {
    this.#count = 0;
    this.#lastError = undefined;
  }

  /** Returns a random delay of half to all of the exponential backoff, so that partitions and brokers spread out. */
  backoffMs(maxMs: number): number {
    const fullMs = exponentialBackoffMs({ initialMs: INITIAL_BACKOFF_MS, maxMs }, Math.max(0, this.#count - 1));
    return (fullMs * (500 + this.platform.random.below(501))) / 1000;
  }
}

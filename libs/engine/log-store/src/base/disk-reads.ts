import { ConcurrencyLimiter, SerialQueue } from '@milena/platform';
import { ReadBuffers } from './read-buffers';

/** Reads in flight per log directory. Each occupies a thread, which fsyncs and other directories need too. */
const IN_FLIGHT_MAX = 4;

/**
 * The asynchronous reads of one log directory: they start in order, a few at a time, and share buffers. Each caller
 * waits for its read before it adds another, which bounds the queue.
 */
export class DiskReads {
  readonly buffers = new ReadBuffers();
  readonly #limiter = new ConcurrencyLimiter(() => IN_FLIGHT_MAX);
  readonly #background = new SerialQueue();

  /** Number of reads that are in flight or queued. */
  get pending(): number {
    return this.#limiter.running + this.#limiter.waiting;
  }

  /** Like `run`, for reads that no client waits for. They take one of the threads, however many there are. */
  runInBackground<T>(read: () => Promise<T>): Promise<T> {
    return this.#background.run(() => this.run(read));
  }

  /** Runs `read`, which must use at most one thread at a time, when it is its turn. */
  run<T>(read: () => Promise<T>): Promise<T> {
    return this.#limiter.run(read);
  }
}

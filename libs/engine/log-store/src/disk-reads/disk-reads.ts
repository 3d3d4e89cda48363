import { SerialQueue } from '@milena/platform';
import { ReadBuffers } from './read-buffers';

/** Reads in flight per log directory. Each occupies a thread, which fsyncs and other directories need too. */
const IN_FLIGHT_MAX = 4;

/**
 * The asynchronous reads of one log directory: they start in order, a few at a time, and share buffers. Each caller
 * waits for its read before it adds another, which bounds the queue.
 */
export class DiskReads {
  readonly buffers = new ReadBuffers();
  readonly #waiting = new Set<() => void>();
  #inFlight = 0;
  readonly #background = new SerialQueue();

  /** Number of reads that are in flight or queued. */
  get pending(): number {
    return this.#inFlight + this.#waiting.size;
  }

  /** Like `run`, for reads that no client waits for. They take one of the threads, however many there are. */
  runInBackground<T>(read: () => Promise<T>): Promise<T> {
    return this.#background.run(() => this.run(read));
  }

  /** Runs `read`, which must use at most one thread at a time, when it is its turn. */
  async run<T>(read: () => Promise<T>): Promise<T> {
    if (this.#inFlight < IN_FLIGHT_MAX) this.#inFlight += 1;
    else await new Promise<void>((resolve) => this.#waiting.add(resolve));
    try {
      return await read();
    } finally {
      const [next] = this.#waiting;
      if (next === undefined) this.#inFlight -= 1;
      else this.#waiting.delete(next);
      next?.();
    }
  }
}

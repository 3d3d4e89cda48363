import { exponentialBackoffMs, type Backoff } from '@milena/model';
import type { Timer, Timers } from './timers';

/** How a `BatchingSender` sends a batch and handles the response. */
export interface BatchingSenderOptions<Key, Value, Response> {
  readonly timers: Timers;
  readonly backoff: Backoff;
  /** The most entries in one request. Default: no limit. */
  readonly batchEntriesMax?: number;
  /** Sends one request. A failure is a response too: the promise must not reject. */
  readonly send: (batch: ReadonlyMap<Key, Value>) => Promise<Response>;
  /**
   * Handles a response and calls `requeue` for the entries to retry. Returns `'back off'` to delay the next request.
   * `backoffs` counts the consecutive backoffs so far; `'continue'` or an empty queue resets it.
   */
  readonly onResponse: (
    batch: ReadonlyMap<Key, Value>,
    response: Response,
    backoffs: number,
  ) => 'continue' | 'back off';
}

/** Sends queued entries in batches, with one request in flight at a time. The queue holds at most one entry per key. */
export class BatchingSender<Key, Value, Response> {
  readonly #queue = new Map<Key, Value>();
  #isInFlight = false;
  #isClosed = false;
  #backoffs = 0;
  #timer: Timer | undefined;

  constructor(private readonly options: BatchingSenderOptions<Key, Value, Response>) {}

  /** Queues an entry, replacing a queued entry with the same key. */
  enqueue(key: Key, value: Value): void {
    this.#queue.set(key, value);
    // The timer lets the caller add more entries to the same batch.
    if (!this.#isInFlight && this.#timer === undefined) this.#sendAfter(0);
  }

  /** Queues an entry for a retry, unless a newer entry has the same key. Call it only from `onResponse`. */
  requeue(key: Key, value: Value): void {
    if (!this.#queue.has(key)) this.#queue.set(key, value);
  }

  /** Drops the queued entries and ignores the response to a request in flight. */
  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#queue.clear();
  }

  #sendAfter(delayMs: number): void {
    if (this.#isClosed) return;
    this.#timer = this.options.timers.after(delayMs, () => {
      this.#timer = undefined;
      void this.#send();
    });
  }

  async #send(): Promise<void> {
    const { backoff, batchEntriesMax, send, onResponse } = this.options;
    const batch = new Map([...this.#queue].slice(0, batchEntriesMax));
    if (batch.size === 0) return;
    for (const key of batch.keys()) this.#queue.delete(key);
    this.#isInFlight = true;
    const response = await send(batch);
    this.#isInFlight = false;
    if (this.#isClosed) return;
    const next = onResponse(batch, response, this.#backoffs);
    if (next === 'continue' || this.#queue.size === 0) this.#backoffs = 0;
    if (this.#queue.size === 0) return;
    this.#sendAfter(next === 'continue' ? 0 : exponentialBackoffMs(backoff, this.#backoffs++));
  }
}

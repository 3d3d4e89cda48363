import type { DiskQueue } from '@milena/disk-queue';
import { failure } from '@milena/model';
import type { Timer, Timers } from '@milena/platform';

/** The error for an append that the write buffer of a log directory cannot take. Clients retry it. */
export const WRITES_OVERDUE = failure(
  'KAFKA_STORAGE_ERROR',
  'The disk of the log directory does not keep up with its writes.',
);

/** The multiple of the write buffer at which even the appends that cannot wait are rejected. */
const OVERFULL_FACTOR = 2;

export interface WriteAdmissionOptions {
  readonly queue: DiskQueue;
  readonly timers: Timers;
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
}

/** Bounds the queued writes of one log directory, by holding back its producers in the order of their arrival. */
export class WriteAdmission {
  readonly #held: { readonly bytes: number; readonly admit: () => void }[] = [];
  #timer: Timer | undefined;
  #isWatching = false;

  constructor(private readonly options: WriteAdmissionOptions) {}

  /** Whether the oldest queued write has waited for longer than `log.dir.stall.timeout.ms`. */
  get isOverdue(): boolean {
    return this.options.queue.waitedMs >= this.options.stallTimeoutMs;
  }

  /** Whether produce requests must be rejected. Held back, they would use up the memory of the other directories' requests. */
  get rejectsProducers(): boolean {
    return this.#freeBytes <= 0 && this.isOverdue;
  }

  /** Whether the appends of coordinators and mirrors must be rejected too. */
  get isOverfull(): boolean {
    const { queuedBytes, bytesMax } = this.options.queue;
    return queuedBytes >= OVERFULL_FACTOR * bytesMax;
  }

  /** Returns undefined if a producer may append `bytes` now. Otherwise the promise resolves when it may, or is to be rejected. */
  admit(bytes: number): Promise<void> | undefined {
    if ((this.#held.length === 0 && this.#freeBytes > 0) || this.isOverdue) return undefined;
    const admitted = new Promise<void>((admit) => this.#held.push({ bytes, admit }));
    this.#watch();
    return admitted;
  }

  /** Ends all waits. */
  close(): void {
    this.#timer?.cancel();
    for (const { admit } of this.#held.splice(0)) admit();
  }

  get #freeBytes(): number {
    const { queuedBytes, bytesMax } = this.options.queue;
    return bytesMax - queuedBytes;
  }

  /** Checks again when the writer has made progress, or when its oldest write becomes overdue. */
  #watch(): void {
    const { queue, timers, stallTimeoutMs } = this.options;
    if (!this.#isWatching && queue.written < queue.queued) {
      this.#isWatching = true;
      queue.afterWritten(queue.written + 1, () => {
        this.#isWatching = false;
        this.#release();
      });
    }
    // With an empty queue, the requests that were just admitted have not appended yet.
    this.#timer ??= timers.after(this.#isWatching ? stallTimeoutMs - queue.waitedMs : 0, () => this.#release());
  }

  #release(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    let freeBytes = this.isOverdue || this.options.queue.failure !== undefined ? Infinity : this.#freeBytes;
    while (freeBytes > 0) {
      const next = this.#held.shift();
      if (next === undefined) return;
      freeBytes -= next.bytes;
      next.admit();
    }
    if (this.#held.length > 0) this.#watch();
  }
}

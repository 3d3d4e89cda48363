/** Time that the connections of a listener may spend sending in one iteration of the event loop. */
const TIME_SLICE_MS = 1;

/** A connection that has responses to send. */
export interface ScheduledSender {
  /** Called when the sender is scheduled. It sends for as long as `maySend` allows. */
  flush(): void;
}

/**
 * Schedules the sending of large responses in time slices. Hundreds of clients may request a lot of data at once, and
 * the kernel accepts several MiB for each of them even if the client does not read. The scheduler serves them one after
 * another and lets other work run in every iteration of the event loop.
 */
export class SendScheduler {
  readonly #waiting = new Set<ScheduledSender>();
  /** End of the current time slice; undefined while no connection is sending. */
  #endsAtMs: number | undefined;

  /** `now` returns the monotonic time in milliseconds. */
  constructor(private readonly now: () => number) {}

  /** Whether `taker` may send another chunk now. If not, its `flush` is called in a later time slice. */
  maySend(taker: ScheduledSender): boolean {
    if (this.#endsAtMs === undefined) this.#begin();
    else if (this.now() >= this.#endsAtMs) {
      this.#waiting.add(taker);
      return false;
    }
    return true;
  }

  #begin(): void {
    this.#endsAtMs = this.now() + TIME_SLICE_MS;
    setImmediate(() => this.#end());
  }

  #end(): void {
    this.#endsAtMs = undefined;
    for (const taker of [...this.#waiting]) {
      if (this.#endsAtMs !== undefined && this.now() >= this.#endsAtMs) return;
      this.#waiting.delete(taker);
      taker.flush();
    }
  }
}

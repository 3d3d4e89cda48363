import { InvariantViolation } from '@milena/model';
import { BoundedQueue } from './bounded-queue';

/** A request handler's control over its ordering among the requests of one connection. */
export interface Turn {
  /**
   * Resolves when all earlier requests have their responses. A handler that must not overlap with them awaits it first.
   * Rejects if the connection closes before that.
   */
  comes(): Promise<void>;
  /** Lets the next request start although this one has no response yet. */
  passOn(): void;
}

/** The `Turn` of a request that is alone on its connection and so never waits. */
export const ONLY_TURN: Turn = { comes: () => Promise.resolve(), passOn() {} };

/** Options of a `RequestPipeline`. `handle` is the only callback that `offer` may call synchronously. */
export interface RequestPipelineOptions<Request, Response> {
  /** Maximum number of queued and in-flight requests. */
  readonly capacity: number;
  /** Handles one request. If it rejects with an InvariantViolation, the pipeline does not catch it. */
  handle(request: Request, turn: Turn): Promise<Response>;
  /** Called once per request when the pipeline no longer needs it: its handler has settled, or it will never start. */
  onReleased(request: Request): void;
  /** Called with each response, in request order. */
  onResponse(response: Response): void;
  /**
   * Called when a handler has rejected and all earlier responses have been delivered. No further request starts or gets
   * a response.
   */
  onRejected(error: unknown): void;
}

type Outcome<Response> =
  { readonly ok: true; readonly response: Response } | { readonly ok: false; readonly error: unknown };

interface InFlightRequest<Response> {
  outcome: Outcome<Response> | undefined;
  /** The handler that is waiting for all earlier responses, if any. */
  waiter: { readonly resolve: () => void; readonly reject: (reason: Error) => void } | undefined;
}

/**
 * Processes the requests of one connection: starts them in order and delivers their responses in the same order. A
 * request starts when the previous one has settled or called `passOn`, so requests overlap only as far as their
 * handlers allow.
 */
export class RequestPipeline<Request, Response> {
  readonly #waiting: BoundedQueue<Request>;
  readonly #inFlight: InFlightRequest<Response>[] = [];
  /** The request that currently blocks the next from starting; undefined if the next may start. */
  #turnOf: InFlightRequest<Response> | undefined;
  #isBeginning = false;
  #isPaused = false;
  #isOver = false;

  constructor(private readonly options: RequestPipelineOptions<Request, Response>) {
    this.#waiting = new BoundedQueue(options.capacity);
  }

  /** The number of requests that are queued, in flight, or complete but waiting for an earlier response. */
  get size(): number {
    return this.#waiting.size + this.#inFlight.length;
  }

  /** Whether the pipeline accepts no more requests, because it is at capacity, a handler rejected, or it was closed. */
  get isFull(): boolean {
    return this.#isOver || this.size >= this.options.capacity;
  }

  /** Adds a request. Returns false if the pipeline is full. */
  offer(request: Request): boolean {
    if (this.isFull || !this.#waiting.offer(request)) return false;
    this.#beginDue();
    return true;
  }

  /** Starts no further requests until `resume`. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#beginDue();
  }

  /** Discards the requests that have not started. */
  dropWaiting(): void {
    for (let request = this.#waiting.poll(); request !== undefined; request = this.#waiting.poll()) {
      this.options.onReleased(request);
    }
  }

  /** Closes the pipeline: no further request starts, and the responses of in-flight requests are discarded. */
  close(): void {
    this.#stopAccepting();
    for (const { waiter } of this.#inFlight.splice(0)) waiter?.reject(new Error('the connection is closed'));
  }

  #stopAccepting(): void {
    this.#isOver = true;
    this.dropWaiting();
  }

  /**
   * Starts the requests that may start. If a handler calls `passOn` synchronously, this loop continues instead of
   * recursing.
   */
  #beginDue(): void {
    if (this.#isBeginning) return;
    this.#isBeginning = true;
    while (this.#turnOf === undefined && !this.#isPaused) {
      const request = this.#waiting.poll();
      if (request === undefined) break;
      this.#begin(request);
    }
    this.#isBeginning = false;
  }

  #begin(request: Request): void {
    const entry: InFlightRequest<Response> = { outcome: undefined, waiter: undefined };
    this.#inFlight.push(entry);
    this.#turnOf = entry;
    const turn: Turn = {
      comes: () =>
        this.#inFlight[0] === entry
          ? Promise.resolve()
          : new Promise((resolve, reject) => (entry.waiter = { resolve, reject })),
      passOn: () => this.#passOn(entry),
    };
    void this.options.handle(request, turn).then(
      (response) => this.#settled(entry, request, { ok: true, response }),
      (error: unknown) => {
        // A broken invariant must stop the process, not just close this connection.
        if (error instanceof InvariantViolation) throw error;
        this.#settled(entry, request, { ok: false, error });
      },
    );
  }

  #passOn(entry: InFlightRequest<Response>): void {
    if (entry !== this.#turnOf || this.#isOver) return;
    this.#turnOf = undefined;
    this.#beginDue();
  }

  #settled(entry: InFlightRequest<Response>, request: Request, outcome: Outcome<Response>): void {
    entry.outcome = outcome;
    this.options.onReleased(request);
    if (!outcome.ok) this.#stopAccepting();
    this.#deliverResponses();
    this.#passOn(entry);
  }

  #deliverResponses(): void {
    for (let first = this.#inFlight[0]; first?.outcome !== undefined; first = this.#inFlight[0]) {
      if (!first.outcome.ok) {
        this.close();
        return this.options.onRejected(first.outcome.error);
      }
      this.#inFlight.shift();
      this.options.onResponse(first.outcome.response);
    }
    this.#inFlight[0]?.waiter?.resolve();
  }
}

import type { ErrorName, Offset } from '@milena/model';
import type { Clock, Timers } from '@milena/platform';
import type { AckQueue, AckWaiter } from '../replica/ack-queue';
import type { AppendOutcome } from './append-request';
import { DeadlineWheel, NOT_WAITING, type Waiting } from '../purgatory/deadline-wheel';
import { failedOutcome } from './append-outcome';

/** One entry of a produce request that is not yet acknowledged. */
export interface AckWait {
  /** Position of the entry in the request. */
  readonly index: number;
  readonly queue: AckQueue;
  readonly endOffset: Offset;
}

class DelayedProduce implements AckWaiter, Waiting {
  slot = NOT_WAITING;
  /** The waits that have not completed, by the position of their entry. */
  readonly #missing = new Map<number, AckQueue>();

  constructor(
    readonly outcomes: AppendOutcome[],
    waits: readonly AckWait[],
    private readonly onCompleted: (request: DelayedProduce) => void,
  ) {
    for (const { index, queue, endOffset } of waits) {
      this.#missing.set(index, queue);
      queue.add(endOffset, this, index);
    }
  }

  get hasResponse(): boolean {
    return this.#missing.size === 0;
  }

  settle(index: number, error: ErrorName | undefined): void {
    if (error !== undefined) this.#fail(index, error);
    this.#missing.delete(index);
    if (this.hasResponse) this.onCompleted(this);
  }

  giveUp(error: ErrorName): void {
    const missing = [...this.#missing];
    this.#missing.clear();
    for (const [index, queue] of missing) {
      this.#fail(index, error);
      queue.prune();
    }
    this.onCompleted(this);
  }

  #fail(index: number, error: ErrorName): void {
    const outcome = this.outcomes[index];
    if (outcome !== undefined) this.outcomes[index] = failedOutcome(outcome.topicPartition, error);
  }
}

/**
 * The purgatory for produce requests that wait for the high watermark or an fsync. The awaited offsets are in the
 * partitions' `AckQueue`s, and one timing wheel holds all deadlines. The size is bounded: check `hasCapacity` before
 * appending.
 */
export class ProducePurgatory {
  readonly #requests = new Set<DelayedProduce>();
  readonly #wheel: DeadlineWheel<DelayedProduce>;

  constructor(
    time: { readonly clock: Clock; readonly timers: Timers },
    private readonly max: number,
  ) {
    this.#wheel = new DeadlineWheel(time, (request) => request.giveUp('REQUEST_TIMED_OUT'));
  }

  get size(): number {
    return this.#requests.size;
  }

  get hasCapacity(): boolean {
    return this.#requests.size < this.max;
  }

  /** Whether clients may pipeline produce requests. Half of the capacity is reserved for clients with none waiting. */
  get allowsPipelining(): boolean {
    return this.#requests.size * 2 < this.max;
  }

  /**
   * Responds with `outcomes` once all `waits` (at least one) have completed. The outcomes of waits that fail or time
   * out are replaced with errors. Takes ownership of `outcomes`.
   */
  park(
    outcomes: AppendOutcome[],
    waits: readonly AckWait[],
    timeoutMs: number,
    respond: (outcomes: readonly AppendOutcome[]) => void,
  ): void {
    const request = new DelayedProduce(outcomes, waits, (responded) => {
      this.#requests.delete(responded);
      this.#wheel.remove(responded);
      respond(responded.outcomes);
    });
    this.#requests.add(request);
    this.#wheel.add(request, timeoutMs);
  }

  /** Fails all waiting requests with `error` and stops the timer. */
  close(error: ErrorName): void {
    for (const request of [...this.#requests]) request.giveUp(error);
    this.#wheel.close();
  }
}

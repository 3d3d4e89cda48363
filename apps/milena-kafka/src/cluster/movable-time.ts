import { timestampMs, type TimestampMs } from '@milena/model';
import type { Clock, Timer, Timers } from '@milena/platform';
import { nodeClock, nodeTimers } from '@milena/platform-node/portable';

interface Pending {
  readonly dueMs: number;
  readonly fire: () => void;
  real?: Timer;
}

/** A clock and timers that follow real time and can also be advanced. */
export class MovableTime implements Clock, Timers {
  readonly pauseGrace = nodeTimers.pauseGrace;
  /** Offset of the wall clock from real time. Unlike the offset of the monotonic clock, it can be reset. */
  wallAheadMs = 0;
  #aheadMs = 0;
  #isOver = false;
  readonly #pending = new Set<Pending>();

  /** `onFired` is called after each timer. */
  constructor(private readonly onFired: () => void) {}

  wallMs(): TimestampMs {
    return timestampMs(nodeClock.wallMs() + this.wallAheadMs);
  }

  monotonicMs(): number {
    return nodeClock.monotonicMs() + this.#aheadMs;
  }

  /** Time until the next timer fires; Infinity if there is none. */
  get nextInMs(): number {
    return [...this.#pending].reduce((first, { dueMs }) => Math.min(first, dueMs), Infinity) - this.monotonicMs();
  }

  after(delayMs: number, run: () => void): Timer {
    const cancel = (): void => {
      pending.real?.cancel();
      this.#pending.delete(pending);
    };
    const fire = (): void => {
      cancel();
      run();
      this.onFired();
    };
    const pending: Pending = { dueMs: this.monotonicMs() + delayMs, fire };
    if (!this.#isOver) this.#arm(pending);
    return { cancel };
  }

  /** Advances the monotonic clock. Timers that become due fire in order on the next turn of the event loop. */
  skip(ms: number): void {
    this.#aheadMs += ms;
    for (const pending of [...this.#pending].sort((left, right) => left.dueMs - right.dueMs)) this.#arm(pending);
  }

  /** Cancels all timers, including future ones. */
  end(): void {
    this.#isOver = true;
    for (const { real } of this.#pending) real?.cancel();
    this.#pending.clear();
  }

  #arm(pending: Pending): void {
    this.#pending.add(pending);
    pending.real?.cancel();
    const leftMs = pending.dueMs - this.monotonicMs();
    // Messages between the nodes are timers without a delay: setTimeout would take a millisecond for each.
    pending.real = leftMs > 0 ? nodeTimers.after(leftMs, pending.fire) : atOnce(pending.fire);
  }
}

function atOnce(run: () => void): Timer {
  const immediate = setImmediate(run);
  return { cancel: () => clearImmediate(immediate) };
}

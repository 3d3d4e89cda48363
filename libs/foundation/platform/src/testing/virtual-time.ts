import { invariant, timestampMs } from '@milena/model';
import type { Clock } from '../clock';
import { DEFAULT_PAUSE_GRACE } from '../pause-grace';
import type { Timer, Timers } from '../timers';
import { EventHeap, type TimedEvent } from './event-heap';

/**
 * Simulated time that advances only when the test drives it. Events run one at a time: first the event's function, then
 * every promise continuation that it made ready, however long the chain, and only then the next event. Execution
 * therefore depends only on the program and is fully deterministic.
 *
 * For this to hold, code under virtual time may await only promises that an event settles (a timer of `timers`, or a
 * fake port built on them). Virtual time does not wait for a promise that a real timer, file or socket settles.
 */
export interface VirtualTime {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Milliseconds since the start; may be fractional. */
  nowMs(): number;
  /** Moves only the wall clock, as NTP or an operator does. A negative `ms` sets it back. */
  shiftWallClock(ms: number): void;
  /**
   * Schedules `run` for exactly `atMs` (now, if that is in the past). Unlike with `timers.after`, neither the time nor the
   * order depends on when the call is made: these events run before timers of the same time, lowest `rank` first.
   */
  at(atMs: number, rank: number, run: () => void): void;
  /** The number of timers that have not fired. A cancelled timer counts until it is due. */
  pending(): number;
  /** Runs all ready promise continuations, without advancing time. */
  settle(): Promise<void>;
  /** Runs the next event and its continuations. Returns false, without advancing time, if there is no event. */
  step(): Promise<boolean>;
  /**
   * Advances time by `ms` and runs all events due by then, including newly scheduled ones. Rejects if an event throws.
   */
  advance(ms: number): Promise<void>;
  /**
   * Runs events until `condition`, checked after each event, holds. Returns false if it does not hold within
   * `withinMs`.
   */
  runUntil(condition: () => boolean, withinMs?: number): Promise<boolean>;
  /** Steps until `promise` settles and returns its value; throws when it does not settle within `withinMs`. */
  resolve<T>(promise: Promise<T>, withinMs?: number): Promise<T>;
}

/** The default start of the virtual wall clock: 2026-01-01 UTC. */
const DEFAULT_START_MS = 1_767_225_600_000;
const DEFAULT_TIMEOUT_MS = 600_000;
/**
 * Smallest positive delay. A delay lost in rounding would not advance time, and code that waits for a deadline would
 * loop forever.
 */
const LEAST_DELAY_MS = 0.001;

/**
 * Resolves when no promise continuation is ready. Node.js runs the nextTick queue only when the microtask queue is
 * empty, so this is exact for chains of any length, and three times cheaper than an event loop iteration.
 */
function microtasksDrained(): Promise<void> {
  // eslint-disable-next-line no-restricted-globals -- the only exact sign that the microtask queue is empty
  return new Promise((resolve) => process.nextTick(resolve));
}

class HeapTime implements VirtualTime {
  readonly #heap = new EventHeap();
  #startMs: number;
  #nowMs = 0;
  #sequence = 0;
  #running = false;

  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  readonly clock: Clock = {
    wallMs: () => timestampMs(this.#startMs + Math.floor(this.#nowMs)),
    monotonicMs: () => this.#nowMs,
  };

  readonly timers: Timers = {
    pauseGrace: DEFAULT_PAUSE_GRACE,
    after: (delayMs, run): Timer => {
      invariant(!Number.isNaN(delayMs), 'a delay is a number');
      const delay = delayMs > 0 ? Math.max(delayMs, LEAST_DELAY_MS) : 0;
      const event: TimedEvent = { atMs: this.#nowMs + delay, sequence: this.#sequence++, run };
      if (event.atMs < Infinity) this.#heap.push(event);
      return { cancel: () => void (event.run = undefined) };
    },
  };

  shiftWallClock(ms: number): void {
    this.#startMs += ms;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  at(atMs: number, rank: number, run: () => void): void {
    const sequence = Number.MIN_SAFE_INTEGER + rank;
    if (atMs < Infinity) this.#heap.push({ atMs: Math.max(atMs, this.#nowMs), sequence, run });
  }

  pending(): number {
    return this.#heap.size;
  }

  settle(): Promise<void> {
    return microtasksDrained();
  }

  async step(): Promise<boolean> {
    return this.#exclusively(async () => {
      if (!this.#runNext(Infinity)) return false;
      await microtasksDrained();
      return true;
    });
  }

  async advance(ms: number): Promise<void> {
    await this.runUntil(() => false, ms);
  }

  async runUntil(condition: () => boolean, withinMs = DEFAULT_TIMEOUT_MS): Promise<boolean> {
    return this.#exclusively(async () => {
      const untilMs = this.#nowMs + withinMs;
      await microtasksDrained();
      while (!condition()) {
        if (!this.#runNext(untilMs)) {
          if (untilMs < Infinity) this.#nowMs = untilMs;
          return false;
        }
        await microtasksDrained();
      }
      return true;
    });
  }

  async resolve<T>(promise: Promise<T>, withinMs?: number): Promise<T> {
    let settled = false;
    const mark = () => void (settled = true);
    promise.then(mark, mark);
    if (!(await this.runUntil(() => settled, withinMs))) throw new Error('the promise did not settle in virtual time');
    return promise;
  }

  /** Prevents concurrent runs, which would interleave their events and results. */
  async #exclusively<T>(run: () => Promise<T>): Promise<T> {
    invariant(!this.#running, 'virtual time is already being run');
    this.#running = true;
    try {
      return await run();
    } finally {
      this.#running = false;
    }
  }

  /** Runs the next event that is due by `untilMs`, but not yet its continuations. Returns false if there is none. */
  #runNext(untilMs: number): boolean {
    for (let next = this.#heap.peek(); next !== undefined && next.atMs <= untilMs; next = this.#heap.peek()) {
      this.#heap.pop();
      const { run } = next;
      if (run === undefined) continue;
      this.#nowMs = next.atMs;
      next.run = undefined;
      run();
      return true;
    }
    return false;
  }
}

/** Creates virtual time whose wall clock starts at `startMs` (milliseconds since the Unix epoch). */
export function createVirtualTime({ startMs = DEFAULT_START_MS }: { readonly startMs?: number } = {}): VirtualTime {
  return new HeapTime(startMs);
}

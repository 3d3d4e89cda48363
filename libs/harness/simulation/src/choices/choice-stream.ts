import type { VirtualTime } from '@milena/platform/testing';
import type { Action } from './script';

/** The actions of one actor, either generated from the seed during the run or read from a script. */
export interface ChoiceStream<A extends { readonly do: string }> {
  /** Whether the actions come from a script. Then nothing is generated, and `after` must not be called. */
  readonly isScripted: boolean;
  /**
   * Repeats waiting `pauseMs` and calling `draw` until that returns an action; with a script, waits for its next
   * action. Resolves to undefined once the stream has ended.
   */
  next(pauseMs: () => number, draw: () => A | undefined): Promise<A | undefined>;
  /** For actors that poll: returns the result of `draw`, or the script's next action if it is due. */
  due(draw: () => A | undefined): A | undefined;
  /** Generates and performs an action after a delay, independently of `next`. For actions that an event triggers. */
  after(delayMs: number, draw: () => A | undefined, perform: (action: A) => void): void;
  /** Ends the stream: it yields no more actions. */
  end(): void;
}

/** Records an action and its time. */
export type Recorder<A> = (atMs: number, action: A) => void;

/** Tolerance for the rounding of recorded times, so that a replayed action is due at the moment it was generated. */
const ROUNDING_MS = 0.002;

/** Rounds up to whole microseconds, so that a script saved as text reproduces the same run. */
function rounded(ms: number): number {
  return Math.ceil(ms * 1000) / 1000;
}

/** Creates a stream of randomly generated actions. If two streams act at the same time, the lower `rank` goes first. */
export function drawnStream<A extends { readonly do: string }>(
  time: VirtualTime,
  rank: number,
  record: Recorder<A>,
): ChoiceStream<A> {
  const wait = new Wait(time, rank);
  return {
    isScripted: false,
    async next(pauseMs, draw) {
      while (!wait.isOver) {
        const atMs = rounded(time.nowMs() + pauseMs());
        await wait.until(atMs);
        const action = wait.isOver ? undefined : draw();
        if (action === undefined) continue;
        record(atMs, action);
        return action;
      }
      return undefined;
    },
    due(draw) {
      const action = wait.isOver ? undefined : draw();
      if (action !== undefined) record(rounded(time.nowMs()), action);
      return action;
    },
    after(delayMs, draw, perform) {
      const atMs = rounded(time.nowMs() + delayMs);
      time.at(atMs, rank, () => {
        const action = wait.isOver ? undefined : draw();
        if (action === undefined) return;
        record(atMs, action);
        perform(action);
      });
    },
    end: () => wait.end(),
  };
}

/** Creates a stream that replays `actions`, which must be sorted by time. */
export function scriptedStream<A extends { readonly do: string }>(
  time: VirtualTime,
  rank: number,
  record: Recorder<A>,
  actions: readonly Action[],
): ChoiceStream<A> {
  const wait = new Wait(time, rank);
  const left = [...actions];
  const take = ({ atMs, by: _by, ...facts }: Action): A => {
    const action = facts as unknown as A;
    const nowMs = time.nowMs();
    record(nowMs < atMs + ROUNDING_MS ? atMs : rounded(nowMs), action);
    return action;
  };
  return {
    isScripted: true,
    async next() {
      const action = left.shift();
      if (!wait.isOver) await wait.until(action?.atMs ?? Infinity);
      return action === undefined || wait.isOver ? undefined : take(action);
    },
    due() {
      const isDue = !wait.isOver && (left[0]?.atMs ?? Infinity) < time.nowMs() + ROUNDING_MS;
      const action = isDue ? left.shift() : undefined;
      return action === undefined ? undefined : take(action);
    },
    after: () => {
      throw new Error('a scripted stream cannot generate actions');
    },
    end: () => wait.end(),
  };
}

/** A wait for a point in virtual time that returns early when the stream ends. */
class Wait {
  isOver = false;
  #wake: (() => void) | undefined;

  constructor(
    private readonly time: VirtualTime,
    private readonly rank: number,
  ) {}

  until(atMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      this.time.at(atMs, this.rank, resolve);
    });
  }

  end(): void {
    this.isOver = true;
    this.#wake?.();
  }
}

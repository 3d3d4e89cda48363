import type { Offset } from '@milena/model';
import { parseCallId, type CallSequence } from '@milena/platform';
import type { AppendedRange, CallMemory } from './state-machine';

/** The effect that an executed call had on the state. */
export interface ExecutedCall<State> {
  /** The state against which the call was executed. */
  readonly before: State;
  /** The state after the call's records were replayed. */
  readonly after: State;
  readonly appended: AppendedRange;
}

/** Maximum number of cached calls per kind: as many as may be in flight when a leader fails. */
const CALLS_MAX = 1_000;
/**
 * Maximum total cost of the calls since the oldest cached one. Each cached call retains states that differ from the
 * current one by that much.
 */
const COST_MAX = 100_000;

/**
 * Caches the most recent calls that appended records, by caller-assigned call id. A call that is retried because its
 * response was lost then gets its original result instead of being executed twice. All replicas cache the same calls,
 * because each batch in the log carries its call id. Only the last call of a series is cached; the earlier ones are
 * obsolete.
 */
export class RecentCalls<State> {
  readonly #kinds = new Map<string, CallCache<State>>();

  /**
   * Returns the effect of a call, `over` if its caller has made a later call since, or undefined if the call is
   * unknown.
   */
  find(callId: string | undefined): ExecutedCall<State> | 'over' | undefined {
    if (callId === undefined) return undefined;
    const place = parseCallId(callId);
    for (const calls of this.#kinds.values()) {
      const call = calls.find(place);
      if (call !== undefined) return call;
    }
    return undefined;
  }

  note(callId: string, call: ExecutedCall<State>, { kind, cost }: CallMemory): void {
    const calls = this.#kinds.get(kind) ?? new CallCache();
    this.#kinds.set(kind, calls);
    calls.note(parseCallId(callId), call, cost);
  }

  /**
   * Drops the calls with records at or after `offset`, which may be lost. They are cached again if the log commits
   * them.
   */
  forgetFrom(offset: Offset): void {
    for (const calls of this.#kinds.values()) calls.forgetFrom(offset);
  }
}

interface LastCall<State> {
  readonly number: number;
  /**
   * Undefined if the call was rolled back. The entry remains, so that earlier calls of the series still count as
   * obsolete.
   */
  readonly call: ExecutedCall<State> | undefined;
  /** Total cost of all earlier calls of this kind. */
  readonly costBefore: number;
}

class CallCache<State> {
  /** The last call of each series, oldest first. */
  readonly #last = new Map<string, LastCall<State>>();
  #cost = 0;

  find({ series, number }: CallSequence): ExecutedCall<State> | 'over' | undefined {
    const last = this.#last.get(series);
    if (last === undefined || number > last.number) return undefined;
    return number < last.number ? 'over' : last.call;
  }

  note({ series, number }: CallSequence, call: ExecutedCall<State>, cost: number): void {
    // An obsolete call, which a leader executed because it did not know of the later one.
    if (number < (this.#last.get(series)?.number ?? 0)) return;
    this.#last.delete(series);
    this.#last.set(series, { number, call, costBefore: this.#cost });
    this.#cost += cost;
    for (const [oldest, { costBefore }] of this.#last) {
      if (this.#last.size <= CALLS_MAX && this.#cost - costBefore <= COST_MAX) return;
      this.#last.delete(oldest);
    }
  }

  forgetFrom(offset: Offset): void {
    for (const [series, last] of this.#last)
      if (last.call !== undefined && last.call.appended.lastOffset >= offset)
        this.#last.set(series, { ...last, call: undefined });
  }
}

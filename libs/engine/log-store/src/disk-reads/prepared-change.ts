import { sleep } from '@milena/platform';
import type { LogState } from '../log-state';
import { runReadSteps, type ReadSteps } from '../segments/read-steps';

/** Maximum time in milliseconds for which steps that find their bytes in memory block the event loop. */
const SLICE_MS = 2;

/** Everything of a log, besides the index entries of its segments, on which the plan of a change may depend. */
function versionOf(log: LogState): readonly unknown[] {
  const { segments, truncations, logStartOffset, logEndOffset, producers, mirrorMarker } = log;
  const active = segments.all.at(-1);
  const ofSegments = [segments.removals, active, active?.generation];
  return [...ofSegments, truncations, logStartOffset, logEndOffset, producers, mirrorMarker.firstLocalEpoch];
}

interface Preparation<Plan> {
  readonly target: number;
  readonly version: readonly unknown[];
  outcome: { readonly plan: Plan } | { readonly error: unknown } | undefined;
  done: Promise<void> | undefined;
}

/** A kind of change that must read the log before it can be applied. `target` is its argument, such as an offset. */
export interface PlannedChange<Target extends number, Plan> {
  /** Reads what the change needs, without changing the log. */
  plan(log: LogState, target: Target): ReadSteps<Plan>;
  /** Whether the plan still applies to a log whose offsets, segments and producer state are the same. */
  isCurrent(plan: Plan): boolean;
}

/** Makes the plan of a change off the event loop, and retains it until it is taken or the log changes. */
export class PreparedChange<Target extends number, Plan> {
  #latest: Preparation<Plan> | undefined;

  constructor(private readonly change: PlannedChange<Target, Plan>) {}

  /** Returns undefined if `take` would not read, and otherwise a promise for when to call this again. It never rejects. */
  prepare(log: LogState, target: Target): Promise<void> | undefined {
    let preparation = this.#current(log, target);
    if (preparation === undefined) {
      preparation = this.#latest = { target, version: versionOf(log), outcome: undefined, done: undefined };
      preparation.done = this.#run(log, target, preparation);
    }
    return preparation.outcome === undefined ? preparation.done : undefined;
  }

  /** Returns the prepared plan, or makes one on the event loop. Throws what its reads have thrown. */
  take(log: LogState, target: Target): Plan {
    const outcome = this.#current(log, target)?.outcome;
    this.#latest = undefined;
    if (outcome === undefined) return runReadSteps(this.change.plan(log, target));
    if ('error' in outcome) throw outcome.error;
    return outcome.plan;
  }

  #current(log: LogState, target: Target): Preparation<Plan> | undefined {
    const latest = this.#latest;
    if (latest?.target !== target || versionOf(log).some((part, at) => part !== latest.version[at])) return undefined;
    const { outcome } = latest;
    return outcome !== undefined && 'plan' in outcome && !this.change.isCurrent(outcome.plan) ? undefined : latest;
  }

  /** Sets the outcome, unless the log changes first. Does so synchronously if the plan needs neither the disk nor a pause. */
  async #run(log: LogState, target: Target, preparation: Preparation<Plan>): Promise<void> {
    const { queue, reads } = log;
    const { clock, timers } = log.options;
    const steps = this.change.plan(log, target);
    const isStale = (): boolean => this.#current(log, target) !== preparation;
    let sliceEndMs = clock.monotonicMs() + SLICE_MS;
    try {
      let next = steps.next();
      while (next.done !== true) {
        const { value: read } = next;
        const step = () => ({ result: isStale() ? undefined : read() });
        let ran = queue.ifCached(step);
        if (ran === undefined) {
          // After a leader change, all partitions of a log directory may be here at once. They share its threads.
          ran = await reads.run(async () => queue.withoutBlocking(step));
          sliceEndMs = clock.monotonicMs() + SLICE_MS;
        } else if (timers !== undefined && clock.monotonicMs() >= sliceEndMs) {
          await sleep(timers, 0);
          sliceEndMs = clock.monotonicMs() + SLICE_MS;
        }
        if (isStale()) {
          if (this.#latest === preparation) this.#latest = undefined;
          return;
        }
        next = steps.next(ran.result);
      }
      preparation.outcome = { plan: next.value };
    } catch (error) {
      preparation.outcome = { error };
    }
  }
}

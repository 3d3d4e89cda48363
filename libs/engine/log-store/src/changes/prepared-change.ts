import { sleep } from '@milena/platform';
import type { LogState } from '../state/log-state';
import { peek, readAtStartup, runSteps, unlessStale, type FileRead, type ReadSteps } from '../base/read-steps';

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
    if (outcome === undefined) return readAtStartup(this.change.plan(log, target));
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
    const isStale = (): boolean => this.#current(log, target) !== preparation;
    const planned = runSteps(unlessStale(isStale, this.#plan(log, target, preparation)), inSlices(log));
    if (planned instanceof Promise) await planned;
    if (preparation.outcome === undefined && this.#latest === preparation) this.#latest = undefined;
  }

  *#plan(log: LogState, target: Target, preparation: Preparation<Plan>): ReadSteps<void> {
    try {
      preparation.outcome = { plan: yield* this.change.plan(log, target) };
    } catch (error) {
      preparation.outcome = { error };
    }
  }
}

/** Serves the reads of a long plan. After a leader change, all partitions of a log directory may share its threads. */
function inSlices({ reads, options: { clock, timers } }: LogState): (read: FileRead) => number | Promise<number> {
  let sliceEndMs = clock.monotonicMs() + SLICE_MS;
  async function later(read: FileRead, pause: Promise<void> | undefined): Promise<number> {
    await pause;
    const count = peek(read) ?? (await reads.run(() => read.file.read(read.target, read.position)));
    sliceEndMs = clock.monotonicMs() + SLICE_MS;
    return count;
  }
  return (read) => {
    if (timers !== undefined && clock.monotonicMs() >= sliceEndMs) return later(read, sleep(timers, 0));
    return peek(read) ?? later(read, undefined);
  };
}

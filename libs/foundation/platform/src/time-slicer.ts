import type { Steps } from '@milena/model';
import type { Clock } from './clock';
import type { Timers } from './timers';

/** Maximum time in milliseconds for which background work may block the event loop. */
const SLICE_MS = 2;
/** Steps after which a pause is due even if little time has passed. This also makes work pause under virtual time. */
const SLICE_STEPS_MAX = 2048;
/** Steps between two reads of the clock. */
const STEPS_PER_CLOCK_READ = 16;

/**
 * Splits long-running work into time slices so that it does not block the event loop. Call `isDue` at each step, and
 * await `pause` when it returns true.
 */
export class TimeSlicer {
  #steps = 0;
  #sinceMs: number;

  constructor(private readonly platform: { readonly clock: Clock; readonly timers: Timers }) {
    this.#sinceMs = platform.clock.monotonicMs();
  }

  /** Counts one step, which should take microseconds, and returns whether the caller should now yield with `pause`. */
  isDue(): boolean {
    this.#steps += 1;
    if (this.#steps >= SLICE_STEPS_MAX) return true;
    if (this.#steps % STEPS_PER_CLOCK_READ !== 0) return false;
    return this.platform.clock.monotonicMs() - this.#sinceMs >= SLICE_MS;
  }

  /** Yields to the event loop for at least `restMs`, and then starts a new slice. */
  pause(restMs = 0): Promise<void> {
    return new Promise((resolve) => {
      this.platform.timers.after(restMs, () => {
        this.#steps = 0;
        this.#sinceMs = this.platform.clock.monotonicMs();
        resolve();
      });
    });
  }
}

/** Runs `steps` and yields to the event loop between them. Returns a promise only if there is more than one step. */
export function runInSlices<T>(
  platform: { readonly clock: Clock; readonly timers: Timers },
  steps: Steps<T>,
): T | Promise<Awaited<T>> {
  const first = steps.next();
  return first.done === true ? first.value : runRemainingSteps(new TimeSlicer(platform), steps);
}

async function runRemainingSteps<T>(slicer: TimeSlicer, steps: Steps<T>): Promise<Awaited<T>> {
  for (;;) {
    await slicer.pause();
    const step = steps.next();
    if (step.done === true) return await step.value;
  }
}

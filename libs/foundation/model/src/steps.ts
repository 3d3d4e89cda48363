/**
 * Synchronous work that can be interrupted, written as a generator. It yields after every few milliseconds of work, so
 * small inputs never yield. A server runs it with `runInSlices` of `@milena/platform`, and serves others at each yield.
 */
export type Steps<T = void> = Generator<void, T, void>;

/** Runs all steps without interruption and returns the result. */
export function runAtOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** Runs the first step. Returns the remaining steps, or undefined if the work is complete. */
export function runFirstStep(steps: Steps): Steps | undefined {
  return steps.next().done === true ? undefined : steps;
}

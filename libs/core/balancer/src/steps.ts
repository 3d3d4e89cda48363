/**
 * A computation that yields after about a millisecond of work, so that its caller can serve heartbeats in between. It
 * reads an immutable image, so the caller may pause it for any time or drop it.
 */
export type Steps<T> = Generator<void, T, void>;

/** Runs all steps without a pause and returns the result. */
export function finishSteps<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/** A unit of work is one look at a partition or a broker, which takes 20 to 100 ns. */
const WORK_PER_STEP = 10_000;

/** Decides when a computation yields. It counts work, because a core lib has no clock. */
export class StepBudget {
  #work = 0;

  spend(work: number): void {
    this.#work += work;
  }

  /** Adds `work` and returns whether the step is over. If so, the next step begins. */
  endsStep(work: number): boolean {
    this.#work += work;
    if (this.#work < WORK_PER_STEP) return false;
    this.#work = 0;
    return true;
  }
}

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

/** Runs asynchronous tasks one at a time, in the order in which they were added. The callers bound its length. */
export class SerialQueue {
  #last: Promise<void> = Promise.resolve();

  /** Runs `task` when all earlier tasks have ended. Its exception goes to this caller, and not to the next task. */
  async run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last.then(task);
    this.#last = result.then(ignore, ignore);
    // `result` now counts as handled. The caller gets another promise, so that an ignored exception ends the process.
    return await result;
  }

  /** Resolves when the tasks that have been added so far have ended. */
  drained(): Promise<void> {
    return this.#last;
  }
}

function ignore(): void {
  // The queue must not retain a task's value.
}

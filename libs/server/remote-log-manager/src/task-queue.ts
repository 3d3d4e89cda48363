/**
 * Runs one task per item, for a limited number of items at a time, in the order in which they were added. An item that
 * has more work is added again, behind the others, so that a partition with a large backlog does not delay the others for long.
 */
export class TaskQueue<Item> {
  readonly #waiting = new Set<Item>();
  #running = 0;

  constructor(
    private readonly run: (item: Item) => Promise<void>,
    private readonly runningMax: () => number,
  ) {}

  get hasWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Adds an item unless it is waiting already. Its task never begins synchronously. */
  add(item: Item): void {
    this.#waiting.add(item);
    this.#startTasks();
  }

  remove(item: Item): void {
    this.#waiting.delete(item);
  }

  #startTasks(): void {
    for (const item of this.#waiting) {
      if (this.#running >= this.runningMax()) return;
      this.#waiting.delete(item);
      this.#running += 1;
      void this.#runTask(item);
    }
  }

  async #runTask(item: Item): Promise<void> {
    await Promise.resolve();
    await this.run(item);
    this.#running -= 1;
    this.#startTasks();
  }
}

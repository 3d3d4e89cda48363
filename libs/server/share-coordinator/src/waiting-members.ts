/** A FIFO queue of fetches waiting for records. They are woken one at a time, to avoid a thundering herd. */
export class WaitingMembers {
  readonly #wakes = new Set<() => void>();

  add(wake: () => void): void {
    this.#wakes.add(wake);
  }

  remove(wake: () => void): void {
    this.#wakes.delete(wake);
  }

  wakeNext(): void {
    const [wake] = this.#wakes;
    if (wake === undefined) return;
    this.#wakes.delete(wake);
    wake();
  }

  wakeAll(): void {
    const wakes = [...this.#wakes];
    this.#wakes.clear();
    for (const wake of wakes) wake();
  }
}

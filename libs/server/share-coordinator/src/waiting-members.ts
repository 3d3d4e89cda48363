/** Members that wait for records, longest first. One is woken at a time, so that a hundred of them do not all look for one record. */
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

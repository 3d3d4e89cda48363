/** An injected fault that can be undone. */
export interface InjectedFault {
  undo(): unknown;
  /** Number of requests that the fault has affected. */
  readonly hits?: number;
}

/** The faults injected into a cluster since its last reset, by id. */
export class InjectedFaults {
  readonly #faults = new Map<number, InjectedFault>();
  readonly #undone = new Map<number, Promise<unknown>>();
  #count = 0;

  /** Registers a fault and returns its id. */
  register(fault: InjectedFault): number {
    this.#faults.set((this.#count += 1), fault);
    return this.#count;
  }

  hits(id: number): number {
    return this.#faults.get(id)?.hits ?? 0;
  }

  /** Undoes a fault. Idempotent. */
  async undo(id: number): Promise<void> {
    const fault = this.#faults.get(id);
    if (fault !== undefined && !this.#undone.has(id)) this.#undone.set(id, Promise.resolve(fault.undo()));
    await this.#undone.get(id);
  }

  /** Resolves when no undo is in progress. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#undone.values());
  }

  /** Undoes and removes all faults. */
  async clear(): Promise<void> {
    const ids = [...this.#faults.keys()];
    await Promise.all(ids.filter((id) => !this.#undone.has(id)).map((id) => this.undo(id)));
    for (const id of ids) for (const known of [this.#faults, this.#undone]) known.delete(id);
  }
}

/** Something that was made to go wrong. */
export interface StandingFault {
  undo(): unknown;
  /** Requests that it has befallen. */
  readonly hits?: number;
}

/** The faults of a cluster since its last reset, by number. */
export class StandingFaults {
  readonly #faults = new Map<number, StandingFault>();
  readonly #undone = new Map<number, Promise<unknown>>();
  #count = 0;

  /** Gives its number. */
  keep(fault: StandingFault): number {
    this.#faults.set((this.#count += 1), fault);
    return this.#count;
  }

  hits(id: number): number {
    return this.#faults.get(id)?.hits ?? 0;
  }

  /** Once, however often it is asked for. */
  async undo(id: number): Promise<void> {
    const fault = this.#faults.get(id);
    if (fault !== undefined && !this.#undone.has(id)) this.#undone.set(id, Promise.resolve(fault.undo()));
    await this.#undone.get(id);
  }

  /** Resolves when nothing is being undone. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#undone.values());
  }

  /** Undoes and forgets all. */
  async clear(): Promise<void> {
    const ids = [...this.#faults.keys()];
    await Promise.all(ids.filter((id) => !this.#undone.has(id)).map((id) => this.undo(id)));
    for (const id of ids) for (const known of [this.#faults, this.#undone]) known.delete(id);
  }
}

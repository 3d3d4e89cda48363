/** Timer resolution: a deadline may fire this much late. */
const SLOT_MS = 10;
const NOT_SET = -1;
const NOT_RUNNING = -1;

/** A timer that can be scheduled with `Deadlines`. Only `Deadlines` writes `slot`. */
export class Deadline {
  slot = NOT_SET;

  constructor(readonly onDue: () => void) {}

  get isSet(): boolean {
    return this.slot !== NOT_SET;
  }
}

/**
 * A bucketed timer queue with constant-time set and clear. A deadline fires up to one slot late, never early. Deadlines
 * fire in time order, and within a slot in the order they were set. One that a callback sets for the current time goes
 * into the next slot, so that `run` always terminates.
 */
export class Deadlines {
  readonly #slots = new Map<number, Set<Deadline>>();
  #nextSlot = Infinity;
  #runningSlot = NOT_RUNNING;

  /** The time in ms at which to call `run` next; undefined if no deadline is set. */
  get nextMs(): number | undefined {
    return this.#slots.size === 0 ? undefined : this.#nextSlot * SLOT_MS;
  }

  /** Schedules or reschedules a deadline. */
  set(deadline: Deadline, atMs: number): void {
    this.clear(deadline);
    const slot = Math.max(Math.ceil(atMs / SLOT_MS), this.#runningSlot + 1);
    const deadlines = this.#slots.get(slot);
    if (deadlines === undefined) this.#slots.set(slot, new Set([deadline]));
    else deadlines.add(deadline);
    deadline.slot = slot;
    this.#nextSlot = Math.min(this.#nextSlot, slot);
  }

  /** Cancels a deadline if it is set. */
  clear(deadline: Deadline): void {
    const deadlines = this.#slots.get(deadline.slot);
    deadlines?.delete(deadline);
    if (deadlines?.size === 0) this.#slots.delete(deadline.slot);
    deadline.slot = NOT_SET;
  }

  /** Fires all deadlines that are due. */
  run(nowMs: number): void {
    if (this.#nextSlot * SLOT_MS > nowMs) return;
    for (let due = this.#earliest(); due * SLOT_MS <= nowMs; due = this.#earliest()) {
      const [deadline] = this.#slots.get(due) ?? [];
      if (deadline === undefined) break;
      this.clear(deadline);
      this.#runningSlot = due;
      deadline.onDue();
    }
    this.#runningSlot = NOT_RUNNING;
    this.#nextSlot = this.#earliest();
  }

  #earliest(): number {
    let earliest = Infinity;
    for (const slot of this.#slots.keys()) if (slot < earliest) earliest = slot;
    return earliest;
  }
}

import type { Clock, Timer, Timers } from '@milena/platform';

/** Width of a slot, which is the maximum time by which a deadline fires late. */
const SLOT_MS = 10;

/** An item that can be added to a `DeadlineWheel`. Only the wheel writes `slot`. */
export interface Waiting {
  slot: number;
}

/** The `slot` of an item that is not in a wheel. */
export const NOT_WAITING = -1;

/**
 * A timing wheel that tracks the deadlines of many waiting requests with one timer. Adding and removing take constant
 * time. A deadline fires up to one slot late, never early.
 */
export class DeadlineWheel<Item extends Waiting> {
  readonly #slots = new Map<number, Set<Item>>();
  #timer: Timer | undefined;
  #nextSlot = Number.POSITIVE_INFINITY;

  constructor(
    private readonly time: { readonly clock: Clock; readonly timers: Timers },
    private readonly onDue: (item: Item) => void,
  ) {}

  /** Schedules `onDue` for an item after `waitMs`. */
  add(item: Item, waitMs: number): void {
    const slot = Math.ceil((this.time.clock.monotonicMs() + waitMs) / SLOT_MS);
    item.slot = slot;
    const items = this.#slots.get(slot);
    if (items !== undefined) {
      items.add(item);
      return;
    }
    this.#slots.set(slot, new Set([item]));
    if (slot < this.#nextSlot) this.#schedule(slot);
  }

  /** Cancels an item's deadline. */
  remove(item: Item): void {
    const items = this.#slots.get(item.slot);
    items?.delete(item);
    // Most requests complete long before their deadline, so empty slots must not accumulate.
    if (items?.size === 0) this.#slots.delete(item.slot);
    item.slot = NOT_WAITING;
  }

  /** Drops all items and stops the timer. */
  close(): void {
    this.#slots.clear();
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#nextSlot = Number.POSITIVE_INFINITY;
  }

  #schedule(slot: number): void {
    this.#timer?.cancel();
    this.#nextSlot = slot;
    const delayMs = slot * SLOT_MS - this.time.clock.monotonicMs();
    this.#timer = this.time.timers.after(Math.max(0, delayMs), () => this.#fire());
  }

  #fire(): void {
    const now = this.time.clock.monotonicMs();
    const due = [...this.#slots.keys()].filter((slot) => slot * SLOT_MS <= now).sort((left, right) => left - right);
    for (const slot of due) {
      const items = this.#slots.get(slot) ?? new Set();
      this.#slots.delete(slot);
      for (const item of items) {
        item.slot = NOT_WAITING;
        this.onDue(item);
      }
    }
    this.#nextSlot = Number.POSITIVE_INFINITY;
    const next = Math.min(...this.#slots.keys());
    if (next !== Number.POSITIVE_INFINITY) this.#schedule(next);
  }
}

import { NO_OFFSET } from '@milena/model';
import type { Timers } from '@milena/platform';

interface Waiter {
  readonly offset: number;
  finish(isWritten: boolean): void;
}

/** How far one KRaft leadership has brought ZooKeeper, and how long its last writes took. */
export class WriteProgress {
  /** Duration of the last write of changes. */
  deltaMs = 0;
  /** Duration of the last write of the difference between ZooKeeper and a complete image. */
  snapshotMs = 0;
  #offset: number = NO_OFFSET;
  readonly #waiters = new Set<Waiter>();

  constructor(private readonly timers: Timers) {}

  /** ZooKeeper has every committed change up to this metadata offset. NO_OFFSET until /migration has been read. */
  get offset(): number {
    return this.#offset;
  }

  /** Records that ZooKeeper has every committed change up to `offset`. */
  advance(offset: number): void {
    this.#offset = Math.max(this.#offset, offset);
    for (const waiter of this.#waiters) {
      if (waiter.offset > this.#offset) return;
      waiter.finish(true);
    }
  }

  /** Resolves to whether ZooKeeper reaches `offset` in time. Offsets must not decrease from call to call. */
  waitFor(offset: number, timeoutMs: number): Promise<boolean> {
    if (offset <= this.#offset) return Promise.resolve(true);
    return new Promise((resolve) => {
      const finish = (isWritten: boolean): void => {
        timer.cancel();
        this.#waiters.delete(waiter);
        resolve(isWritten);
      };
      const waiter = { offset, finish };
      const timer = this.timers.after(timeoutMs, () => finish(false));
      this.#waiters.add(waiter);
    });
  }

  /** Ends all waits, because the leadership is over. */
  close(): void {
    for (const waiter of this.#waiters) waiter.finish(false);
  }
}

import { NO_OFFSET } from '@milena/model';
import { Waiters, type Timers } from '@milena/platform';

/** How far one KRaft leadership has brought ZooKeeper, and how long its last writes took. */
export class WriteProgress {
  /** Duration of the last write of changes. */
  deltaMs = 0;
  /** Duration of the last write of the difference between ZooKeeper and a complete image. */
  snapshotMs = 0;
  #offset: number = NO_OFFSET;
  readonly #waiters = new Waiters<number>();

  constructor(private readonly timers: Timers) {}

  /** ZooKeeper has every committed change up to this metadata offset. NO_OFFSET until /migration has been read. */
  get offset(): number {
    return this.#offset;
  }

  /** Records that ZooKeeper has every committed change up to `offset`. */
  advance(offset: number): void {
    this.#offset = Math.max(this.#offset, offset);
    this.#waiters.wake((awaited) => awaited <= this.#offset);
  }

  /** Resolves to whether ZooKeeper reaches `offset` in time. */
  waitFor(offset: number, timeoutMs: number): Promise<boolean> {
    if (offset <= this.#offset) return Promise.resolve(true);
    return this.#waiters.wait(this.timers, timeoutMs, offset);
  }

  /** Ends all waits, because the leadership is over. */
  close(): void {
    this.#waiters.expire();
  }
}

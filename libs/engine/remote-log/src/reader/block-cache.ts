import { TokenBucket } from '@milena/model';
import { SerialQueue, Waiters, type Counter } from '@milena/platform';
import type { Block } from './block';
import type { RemoteLogReaderOptions } from './reader-options';

/** The most blocks that the cache holds. Every block counts as at least that fraction of its memory. */
export const BLOCKS_MAX = 1024;
/** Read-ahead stops when blocks that readers still need fill this share of the cache. */
const READ_AHEAD_SHARE_MAX = 3 / 4;
/** How often a download that waits checks whether a protection has ended or the quota allows it. */
const RECHECK_MS = 50;

/** Memory that is set aside for a download. */
export interface Reservation {
  readonly bytes: number;
}

/**
 * Admits downloads of records: within the memory of the cache, which includes the downloads in flight, and within the
 * broker's download quota.
 *
 * If the cache is too small for all readers, they take turns: a download waits, in order, until it can evict blocks that
 * have been read or whose protection has ended. So each download serves a reader, and each reader gets one.
 */
export class BlockCache {
  /** The least recently used first. Each has the function that removes it from its partition. */
  readonly #blocks = new Map<Block, Reservation & { readonly onEvicted: () => void }>();
  readonly #quota = new TokenBucket();
  readonly #changed = new Waiters();
  readonly #reservations = new SerialQueue();
  #waiting = 0;
  #bytes = 0;
  #isClosed = false;

  constructor(
    private readonly options: Pick<RemoteLogReaderOptions, 'clock' | 'timers' | 'settings'>,
    private readonly waitedSeconds: Readonly<Record<'memory' | 'quota', Counter>>,
  ) {}

  /** The size of the blocks and of the downloads in flight. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Reserves memory for a reader, when it is its turn. A block that is larger than the cache replaces all others. */
  async reserve(length: number): Promise<Reservation> {
    this.#waiting += 1;
    const reservation = await this.#reservations.run(() => this.#reserveInTurn(length));
    this.#waiting -= 1;
    return reservation;
  }

  /** Reserves memory for the read-ahead, if that takes nothing from a reader. */
  tryReserveSpare(length: number): Reservation | undefined {
    const nowMs = this.options.clock.monotonicMs();
    if (this.#waiting > 0 || this.#isOverQuota()) return undefined;
    let neededBytes = this.#bytes + this.#cost(length);
    for (const [block, { bytes }] of this.#blocks) if (block.isSpent(nowMs)) neededBytes -= bytes;
    if (neededBytes > READ_AHEAD_SHARE_MAX * this.options.settings().cacheBytes) return undefined;
    return this.#tryEvictFor(length) ? this.#take(length) : undefined;
  }

  /** Puts a downloaded block into its reserved memory. */
  add(block: Block, { bytes }: Reservation, onEvicted: () => void): void {
    this.#blocks.set(block, { bytes, onEvicted });
  }

  /** Returns the memory of a download that failed. */
  release({ bytes }: Reservation): void {
    this.#bytes -= bytes;
    this.#changed.wake();
  }

  /** Records that a block has been used, which may also have ended its protection. */
  touch(block: Block): void {
    const entry = this.#blocks.get(block);
    if (entry === undefined) return;
    block.usedAtMs = this.options.clock.monotonicMs();
    this.#blocks.delete(block);
    this.#blocks.set(block, entry);
    this.#changed.wake();
  }

  evict(block: Block): void {
    const entry = this.#blocks.get(block);
    if (entry === undefined) return;
    this.#blocks.delete(block);
    block.bytes = undefined;
    this.release(entry);
    entry.onEvicted();
  }

  /** Evicts the blocks that were last used before a monotonic time. */
  expire(beforeMs: number): void {
    for (const block of this.#blocks.keys()) if (block.usedAtMs < beforeMs) this.evict(block);
  }

  /** Admits all downloads that wait, so that they fail as aborted. */
  close(): void {
    this.#isClosed = true;
    this.#changed.wake();
  }

  async #reserveInTurn(length: number): Promise<Reservation> {
    const { clock, timers } = this.options;
    for (;;) {
      const isOverQuota = this.#isOverQuota();
      if (this.#isClosed || (!isOverQuota && this.#tryEvictFor(length))) return this.#take(length);
      const startMs = clock.monotonicMs();
      await this.#changed.wait(timers, RECHECK_MS);
      this.waitedSeconds[isOverQuota ? 'quota' : 'memory'].add((clock.monotonicMs() - startMs) / 1000);
    }
  }

  #tryEvictFor(length: number): boolean {
    const nowMs = this.options.clock.monotonicMs();
    const bytesMax = Math.max(0, this.options.settings().cacheBytes - this.#cost(length));
    for (const wantsSpent of [true, false]) {
      for (const block of this.#blocks.keys()) {
        if (this.#bytes <= bytesMax) return true;
        if (!block.isProtected(nowMs) && block.isSpent(nowMs) === wantsSpent) this.evict(block);
      }
    }
    return this.#bytes <= bytesMax;
  }

  #take(length: number): Reservation {
    const bytes = this.#cost(length);
    this.#bytes += bytes;
    this.#quota.take(this.#rate(), length, this.options.clock.monotonicMs());
    return { bytes };
  }

  #cost(length: number): number {
    return Math.max(length, Math.floor(this.options.settings().cacheBytes / BLOCKS_MAX));
  }

  #isOverQuota(): boolean {
    return this.#quota.balance(this.#rate(), this.options.clock.monotonicMs()) < 0;
  }

  #rate() {
    return { perSecond: this.options.settings().bytesPerSecondMax, burstMs: 1000 };
  }
}

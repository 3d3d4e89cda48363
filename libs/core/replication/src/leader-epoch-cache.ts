import { invariant, NO_EPOCH, ZERO_OFFSET, type Offset } from '@milena/model';
import type { EpochEnd } from './replica-fetch';

/** A leader epoch and the offset of its first record. */
export interface EpochEntry {
  readonly epoch: number;
  readonly startOffset: Offset;
}

const UNKNOWN: EpochEnd = { epoch: NO_EPOCH, endOffset: -1 };

/**
 * Maps each leader epoch of a log to its start offset (KIP-101, KIP-279). Entries increase strictly in both. The cache
 * is in memory only: the log's owner writes `entries` to leader-epoch-checkpoint after each change.
 */
export class LeaderEpochCache {
  #entries: EpochEntry[] = [];

  /** If entries are out of order, as in a corrupt checkpoint file, the later ones win. */
  constructor(entries: readonly EpochEntry[] = []) {
    for (const { epoch, startOffset } of entries) this.assign(epoch, startOffset);
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  /** The newest epoch; -1 when the cache is empty. */
  get latestEpoch(): number {
    return this.#entries.at(-1)?.epoch ?? NO_EPOCH;
  }

  /**
   * Records that `epoch` starts at `startOffset`, removing entries whose epoch or start offset is not lower. Does
   * nothing if it is already the latest epoch with the same or an earlier start. Returns whether the cache changed.
   */
  assign(epoch: number, startOffset: Offset): boolean {
    invariant(epoch >= 0, 'a leader epoch must not be negative', { epoch });
    const latest = this.#entries.at(-1);
    if (latest !== undefined && latest.epoch === epoch && startOffset >= latest.startOffset) return false;
    this.#entries = this.#entries.filter((entry) => entry.epoch < epoch && entry.startOffset < startOffset);
    this.#entries.push({ epoch, startOffset });
    return true;
  }

  /** Returns the OffsetForLeaderEpoch result for `epoch`, in a log that ends at `logEndOffset`. */
  endOffsetFor(epoch: number, logEndOffset: Offset): EpochEnd {
    if (epoch < 0) return UNKNOWN;
    if (epoch === this.latestEpoch) return { epoch, endOffset: logEndOffset };
    const higherIndex = this.#firstIndex((entry) => entry.epoch > epoch);
    const higher = this.#entries[higherIndex];
    if (higher === undefined) return UNKNOWN;
    const floor = this.#entries[higherIndex - 1];
    return { epoch: floor === undefined ? epoch : floor.epoch, endOffset: higher.startOffset };
  }

  /** Epoch of the record at `at`; -1 when it lies before every entry. */
  epochAt(at: Offset): number {
    const laterIndex = this.#firstIndex((entry) => entry.startOffset > at);
    return this.#entries[laterIndex - 1]?.epoch ?? NO_EPOCH;
  }

  /** Drops the epochs that begin at or after `end`, the new end of the log. True when the cache changed. */
  truncateFromEnd(end: Offset): boolean {
    const retainedCount = this.#firstIndex((entry) => entry.startOffset >= end);
    if (retainedCount === this.#entries.length) return false;
    this.#entries.length = retainedCount;
    return true;
  }

  /**
   * Removes the epochs that end before the new log start offset, and moves the start of the epoch that contains it up
   * to that offset. Returns whether the cache changed.
   */
  truncateFromStart(start: Offset): boolean {
    const retainedCount = this.#firstIndex((entry) => entry.startOffset > start);
    const spanning = this.#entries[retainedCount - 1];
    if (spanning === undefined || (retainedCount === 1 && spanning.startOffset === start)) return false;
    this.#entries = [{ epoch: spanning.epoch, startOffset: start }, ...this.#entries.slice(retainedCount)];
    return true;
  }

  /** Removes all entries. */
  clear(): void {
    this.#entries = [];
  }

  /** Returns the index of the first matching entry by binary search, or the number of entries if none matches. */
  #firstIndex(fits: (entry: EpochEntry) => boolean): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (fits(this.#entries[middle] ?? { epoch: NO_EPOCH, startOffset: ZERO_OFFSET })) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

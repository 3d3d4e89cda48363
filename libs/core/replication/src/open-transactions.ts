import { minOffset, type Offset, type ProducerId } from '@milena/model';

/** A committed or aborted transaction that has records in this partition. */
export interface EndedTransaction {
  readonly producerId: ProducerId;
  readonly firstOffset: Offset;
  /** Offset of the marker that ended it. */
  readonly lastOffset: Offset;
  readonly isAborted: boolean;
}

/**
 * Tracks the transactions of a partition that hold back the last stable offset: ongoing ones, and ended ones whose
 * marker is not yet below the high watermark. A read_committed consumer must stop at the first record of any of them.
 */
export class OpenTransactions {
  /** First offset of each ongoing transaction. Insertion order is ascending offset order. */
  readonly #open = new Map<ProducerId, Offset>();
  /** Ended transactions whose marker may not be replicated yet, in marker order. */
  #ended: EndedTransaction[] = [];

  begun(producerId: ProducerId, firstOffset: Offset): void {
    this.#open.set(producerId, firstOffset);
  }

  ended(transaction: EndedTransaction): void {
    this.#open.delete(transaction.producerId);
    this.#ended.push(transaction);
  }

  /** The producers of the ongoing transactions, oldest first. */
  get producerIds(): readonly ProducerId[] {
    return [...this.#open.keys()];
  }

  /** First offset of the oldest ongoing transaction, if any. */
  get firstUndecided(): Offset | undefined {
    const [first] = this.#open.values();
    return first;
  }

  /**
   * Returns the last stable offset (LSO) for this high watermark, and drops ended transactions whose marker is below
   * it. The ongoing transaction of a producer that `isIgnored` does not count.
   */
  lastStableOffset(highWatermark: Offset, isIgnored?: (producerId: ProducerId) => boolean): Offset {
    if (this.#open.size === 0 && this.#ended.length === 0) return highWatermark;
    const committed = this.#ended.findIndex(({ lastOffset }) => lastOffset >= highWatermark);
    this.#ended.splice(0, committed < 0 ? this.#ended.length : committed);
    const first = isIgnored ? [...this.#open].find(([id]) => !isIgnored(id))?.[1] : this.firstUndecided;
    let stable = minOffset(highWatermark, first ?? highWatermark);
    for (const { firstOffset } of this.#ended) stable = minOffset(stable, firstOffset);
    return stable;
  }

  clear(): void {
    this.#open.clear();
    this.#ended = [];
  }
}

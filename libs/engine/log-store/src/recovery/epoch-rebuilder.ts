import { maxOffset, minOffset, NO_EPOCH, ZERO_OFFSET, type Offset } from '@milena/model';
import type { BatchHeader } from '@milena/record-batch';
import type { EpochEntry, LeaderEpochCache } from '@milena/replication';

/**
 * Rebuilds a leader epoch cache from the batches of a log. The CRC does not cover a batch's leader epoch, so an epoch
 * that is out of order with those of its neighbours is left out, and the batch belongs to the epoch before it. Up to a
 * batch that has the epoch which `recorded` has for it, `recorded` decides: it describes the same log up to there (KIP-101).
 */
export class EpochRebuilder {
  /** The latest batch. Its epoch is assigned once the next one is known. */
  #pending: BatchHeader | undefined;
  /** Whether the latest epoch of the cache comes from a batch, and not from the checkpoint, which has no checksum. */
  #isConfirmed = false;
  /** The end of the last batch that agreed with `recorded`. */
  #agreedEnd = ZERO_OFFSET;

  constructor(
    private readonly epochs: LeaderEpochCache,
    private readonly recorded: LeaderEpochCache,
  ) {}

  /** Forgets the epochs from offset `at` on, because those batches are about to be added. */
  restartAt(at: Offset): void {
    if (this.#pending !== undefined && this.#pending.baseOffset >= at) this.#pending = undefined;
    this.#agreedEnd = minOffset(this.#agreedEnd, at);
    this.epochs.truncateFromEnd(at);
  }

  /** Adds the next batch of the log. */
  add(header: BatchHeader): void {
    if (header.partitionLeaderEpoch < 0) return;
    this.#assignPending(header.partitionLeaderEpoch);
    this.#pending = header;
    if (header.partitionLeaderEpoch === this.recorded.epochAt(header.baseOffset)) this.#assignRecorded(header);
  }

  /** Adds the epochs that begin in a part of the log whose batches are missing, unless the cache still has them. */
  addMissing(entries: readonly EpochEntry[]): void {
    this.finish();
    for (const { epoch, startOffset } of entries)
      if (epoch > this.epochs.latestEpoch) this.epochs.assign(epoch, startOffset);
  }

  /** Completes the cache after the last batch. */
  finish(): void {
    this.#assignPending(undefined);
    this.#pending = undefined;
  }

  #assignRecorded({ baseOffset, nextOffset }: BatchHeader): void {
    const { epochs, recorded } = this;
    const from = maxOffset(this.#agreedEnd, recorded.entries[0]?.startOffset ?? ZERO_OFFSET);
    epochs.truncateFromEnd(from);
    epochs.assign(recorded.epochAt(from), from);
    for (const { epoch, startOffset } of recorded.entries)
      if (startOffset > from && startOffset <= baseOffset) epochs.assign(epoch, startOffset);
    this.#agreedEnd = nextOffset;
    this.#pending = undefined;
    this.#isConfirmed = true;
  }

  #assignPending(next: number | undefined): void {
    if (this.#pending === undefined) return;
    const { partitionLeaderEpoch: epoch, baseOffset } = this.#pending;
    const { latestEpoch } = this.epochs;
    const nextIsInOrder = next !== undefined && next >= latestEpoch;
    const isTooHigh = nextIsInOrder && epoch > next;
    // It takes two batches to overrule the checkpoint.
    const isTooLow = epoch < latestEpoch && (this.#isConfirmed || next === undefined || nextIsInOrder);
    if (!isTooHigh && !isTooLow) this.epochs.assign(epoch, baseOffset);
    if (isTooHigh && latestEpoch === NO_EPOCH) this.epochs.assign(next, baseOffset);
    this.#isConfirmed = true;
  }
}

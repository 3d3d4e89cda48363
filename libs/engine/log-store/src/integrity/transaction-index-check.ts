import type { Offset } from '@milena/model';
import { localLogStartOffset } from '../state/log-start';
import { loggedBatch } from '../producers/logged-batch';
import { entriesIn, type AbortedTransaction } from '../segments/transaction-index';
import { readIndex } from './index-check';
import type { IntactBatch, SegmentReader } from './segment-reader';

/**
 * Compares the transaction index of a closed segment with its batches, which it must see in order. It checks only what
 * this segment proves. An abort marker needs no entry if the segment has no record of its transaction: the transaction
 * may have had none, or compaction may have removed them. The first offset of an entry may be in an earlier segment.
 * This finds what was already wrong when the index got its checksum, as in a log from Kafka.
 */
export class TransactionIndexCheck {
  /** By producer: the first offset of the records since its last marker. */
  readonly #firstRecord = new Map<number, Offset>();
  /** By producer: the offset of its last marker. */
  readonly #lastMarker = new Map<number, Offset>();
  /** The first entry that has not matched an abort marker yet. */
  #next: AbortedTransaction | undefined;
  #lastStableOffset = 0;
  #isContradicted = false;

  private constructor(
    private readonly reader: SegmentReader,
    private readonly entries: Iterator<AbortedTransaction, undefined>,
  ) {
    this.#next = entries.next().value;
  }

  static async open(reader: SegmentReader): Promise<TransactionIndexCheck> {
    return new TransactionIndexCheck(reader, entriesIn(await readIndex(reader, reader.segment.transactionIndex.file)));
  }

  visit({ header, bytes }: IntactBatch): void {
    const { producerId, baseOffset, lastOffset } = header;
    if (!header.isTransactional || header.recordCount === 0) return;
    if (!header.isControl) {
      // An index that was rebuilt after DeleteRecords does not cover the deleted batches.
      const isDeleted = lastOffset < localLogStartOffset(this.reader.log);
      if (!isDeleted && !this.#firstRecord.has(producerId)) this.#firstRecord.set(producerId, baseOffset);
      return;
    }
    if (loggedBatch(header, () => bytes).marker?.outcome === 'abort') this.#visitAbort(producerId, lastOffset);
    this.#firstRecord.delete(producerId);
    this.#lastMarker.set(producerId, lastOffset);
  }

  #visitAbort(producerId: number, at: Offset): void {
    const entry = this.#next;
    const firstRecord = this.#firstRecord.get(producerId);
    if (entry?.lastOffset !== at || entry.producerId !== producerId) {
      this.#isContradicted ||= firstRecord !== undefined;
      return;
    }
    const { firstOffset, lastStableOffset } = entry;
    // A search ends at an entry whose last stable offset is beyond the range, and would miss an earlier first offset.
    const earliest = Math.max((this.#lastMarker.get(producerId) ?? -1) + 1, this.#lastStableOffset);
    this.#isContradicted ||= firstOffset < earliest || firstOffset > (firstRecord ?? at) || lastStableOffset > at + 1;
    this.#lastStableOffset = lastStableOffset;
    this.#next = this.entries.next().value;
  }

  /** Whether every entry matched an abort marker, and no aborted record lacks an entry. Valid after the last batch. */
  get isIntact(): boolean {
    return !this.#isContradicted && this.#next === undefined;
  }
}

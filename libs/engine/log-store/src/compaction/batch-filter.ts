import { addOffset, ZERO_OFFSET, type Offset, type ProducerId, type TimestampMs } from '@milena/model';
import {
  chooseRecords,
  deleteHorizonOf,
  type BatchHeader,
  type RetainedRecords,
  type WalkedRecord,
} from '@milena/record-batch';
import type { ProducerEntry } from '@milena/replication';
import type { AbortedRecords } from './aborted-records';
import type { LatestOffsets } from './latest-offsets';

/** In the year 73,000. Timestamps are stored as deltas from the delete horizon, and a larger delta would need a bigint. */
const DELETE_HORIZON_MAX = 2 ** 51;

/** The inputs from which compaction decides which records to retain. */
export interface BatchFilterOptions {
  readonly latest: LatestOffsets;
  readonly aborted: AbortedRecords;
  /**
   * Looks up a producer's state. Its last batch is retained, so that the producer state can be rebuilt from the log.
   */
  readonly producer: (producerId: ProducerId) => ProducerEntry | undefined;
  readonly now: TimestampMs;
  readonly deleteRetentionMs: number;
  readonly minCleanOffset: Offset;
}

/**
 * What compaction does with a batch: retain it unchanged, rewrite it with some records, retain only its header, or
 * delete it.
 */
export type FilteredBatch =
  | { readonly kind: 'whole' }
  | { readonly kind: 'part'; readonly retained: RetainedRecords; readonly deleteHorizon: TimestampMs | undefined }
  | { readonly kind: 'empty' }
  | { readonly kind: 'gone' };

const RETAIN_UNCHANGED: FilteredBatch = { kind: 'whole' };

/**
 * Decides which records compaction retains (KIP-98, KIP-534). It must see all batches of the log in order. The latest
 * record of each key is retained. A tombstone, or a transaction marker whose transaction has no batches left, is
 * retained until its delete horizon, which gives consumers time to read it. The first compaction that sees the batch
 * writes the horizon into it. It is also retained until every replica has compacted its log beyond it (decision 74).
 *
 * Some batches are retained even when empty: the last batch of a producer, for its sequence
 * number; the first batch of a leader epoch, because epochs are rebuilt from batches if their checkpoint is lost; and
 * the last batch of a segment, so that an offset gap between two segments still indicates data loss.
 */
export class BatchFilter {
  /** The number of batches so far that are not retained unchanged. */
  changedBatchCount = 0;
  #epoch = -1;
  #lastOverdueOffset: Offset | undefined;
  #purgeOffset = ZERO_OFFSET;
  /**
   * Producers with batches since their last transaction marker. Empty batches count: without its marker, an empty batch
   * would reopen a transaction.
   */
  readonly #inTransaction = new Set<ProducerId>();

  constructor(private readonly options: BatchFilterOptions) {}

  /** The first offset that the offset map does not cover. All records from this offset on are retained. */
  get end(): Offset {
    return this.options.latest.end;
  }

  /** Offset of the last tombstone or marker that is past its delete horizon, but that a replica may still need. */
  get lastOverdueOffset(): Offset | undefined {
    return this.#lastOverdueOffset;
  }

  /** The offset after the last tombstone or marker that was removed because it had expired; 0 if there is none. */
  get purgeOffset(): Offset {
    return this.#purgeOffset;
  }

  /** Decides what to retain of one batch. Throws MalformedInput if its records are corrupt. */
  filter(header: BatchHeader, records: Buffer, isLastOfSegment: boolean): FilteredBatch {
    const filtered = this.#decide(header, records, isLastOfSegment);
    if (filtered.kind !== 'whole') this.changedBatchCount += 1;
    return filtered;
  }

  #decide(header: BatchHeader, records: Buffer, isLastOfSegment: boolean): FilteredBatch {
    const isFirstOfEpoch = header.partitionLeaderEpoch > this.#epoch;
    if (isFirstOfEpoch) this.#epoch = header.partitionLeaderEpoch;
    const filtered = header.isControl ? this.#marker(header, records) : this.#data(header, records);
    if (filtered.kind !== 'gone') return filtered;
    const isNeeded = isFirstOfEpoch || isLastOfSegment || this.#isLastOfProducer(header);
    if (!isNeeded) return filtered;
    return header.recordCount === 0 ? RETAIN_UNCHANGED : { kind: 'empty' };
  }

  #marker(header: BatchHeader, records: Buffer): FilteredBatch {
    const hasBatches = this.#inTransaction.delete(header.producerId);
    if (header.recordCount === 0) return { kind: 'gone' };
    if (hasBatches || header.lastOffset >= this.end) return RETAIN_UNCHANGED;
    const horizon = deleteHorizonOf(header);
    if (horizon !== undefined) return this.#mayRemove(header.lastOffset, horizon) ? { kind: 'gone' } : RETAIN_UNCHANGED;
    const retained = chooseRecords(records, header, () => true);
    return { kind: 'part', retained, deleteHorizon: this.#newHorizon() };
  }

  #data(header: BatchHeader, records: Buffer): FilteredBatch {
    if (header.isTransactional) this.#inTransaction.add(header.producerId);
    const { end } = this;
    if (header.baseOffset >= end) return RETAIN_UNCHANGED;
    const horizon = deleteHorizonOf(header);
    const isAborted = this.options.aborted.has(header);
    const retained = chooseRecords(records, header, (record) => {
      const at = addOffset(header.baseOffset, record.offsetDelta);
      if (at >= end) return true;
      return !isAborted && this.#isLatest(records, record, at) && (record.hasValue || !this.#mayRemove(at, horizon));
    });
    if (retained.places.length === 0) return { kind: 'gone' };
    const needsHorizon = retained.hasTombstone && horizon === undefined && header.lastOffset < end;
    if (retained.places.length === header.recordCount && !needsHorizon) return RETAIN_UNCHANGED;
    return { kind: 'part', retained, deleteHorizon: needsHorizon ? this.#newHorizon() : undefined };
  }

  /** Whether the tombstone or marker at offset `at` may be removed. Notes its offset if it has expired. */
  #mayRemove(at: Offset, horizon: TimestampMs | undefined): boolean {
    if (horizon === undefined || horizon > this.options.now) return false;
    const isRemovable = at < this.options.minCleanOffset;
    if (isRemovable) this.#purgeOffset = addOffset(at, 1);
    else this.#lastOverdueOffset = at;
    return isRemovable;
  }

  #isLatest(records: Buffer, { hasKey, keyStart, keyEnd }: WalkedRecord, at: Offset): boolean {
    return hasKey && at >= this.options.latest.map.latest(records, keyStart, keyEnd);
  }

  #isLastOfProducer({ producerId, producerEpoch, lastOffset, isControl }: BatchHeader): boolean {
    const entry = this.options.producer(producerId);
    if (entry === undefined) return false;
    const last = entry.batches.at(-1);
    return last === undefined ? isControl && producerEpoch === entry.epoch : last.lastOffset === lastOffset;
  }

  #newHorizon(): TimestampMs {
    return Math.min(this.options.now + this.options.deleteRetentionMs, DELETE_HORIZON_MAX) as TimestampMs;
  }
}

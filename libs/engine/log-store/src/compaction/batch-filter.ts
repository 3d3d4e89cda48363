import { addOffset, type Offset, type ProducerId, type TimestampMs } from '@milena/model';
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

/** In the year 73,000. Timestamps are stored as deltas from the delete horizon, and a zig-zag delta must be a safe integer. */
const DELETE_HORIZON_MAX = 2 ** 51;

/** What decides which records stay. */
export interface BatchFilterOptions {
  readonly latest: LatestOffsets;
  readonly aborted: AbortedRecords;
  /** The last word of each producer, which must be told to who rebuilds the state of producers from the log. */
  readonly producer: (producerId: ProducerId) => ProducerEntry | undefined;
  readonly now: TimestampMs;
  readonly deleteRetentionMs: number;
}

/** What becomes of a batch: it stays as it is, with some of its records, as an empty one, or not at all. */
export type FilteredBatch =
  | { readonly kind: 'whole' }
  | { readonly kind: 'part'; readonly retained: RetainedRecords; readonly deleteHorizon: TimestampMs | undefined }
  | { readonly kind: 'empty' }
  | { readonly kind: 'gone' };

const WHOLE: FilteredBatch = { kind: 'whole' };

/**
 * Decides what stays of the batches of a log, which it must see in order from the first (KIP-98, KIP-534). Of each key the
 * last record stays. A tombstone, and a marker of a transaction that has no batches left, stays until a horizon which the
 * first compaction that meets it writes into its batch: so long a reader has to get there.
 *
 * Some batches stay though all their records are gone: the last one of a producer, for its sequence number; the first one of a
 * leader epoch, since epochs are read from batches when their checkpoint is lost; and the last one of a segment, so that
 * a hole between two segments still means that something was lost.
 */
export class BatchFilter {
  #epoch = -1;
  /** Producers with batches since their last marker. An empty one counts: without a marker it would open a transaction. */
  readonly #inTransaction = new Set<ProducerId>();

  constructor(private readonly options: BatchFilterOptions) {}

  /** Where what is not decided yet begins: from here on everything stays. */
  get end(): Offset {
    return this.options.latest.end;
  }

  /** Throws MalformedInput for damaged records. */
  filter(header: BatchHeader, records: Buffer, isLastOfSegment: boolean): FilteredBatch {
    const isFirstOfEpoch = header.partitionLeaderEpoch > this.#epoch;
    if (isFirstOfEpoch) this.#epoch = header.partitionLeaderEpoch;
    const filtered = header.isControl ? this.#marker(header, records) : this.#data(header, records);
    if (filtered.kind !== 'gone') return filtered;
    const isNeeded = isFirstOfEpoch || isLastOfSegment || this.#isLastOfProducer(header);
    if (!isNeeded) return filtered;
    return header.recordCount === 0 ? WHOLE : { kind: 'empty' };
  }

  #marker(header: BatchHeader, records: Buffer): FilteredBatch {
    const hasBatches = this.#inTransaction.delete(header.producerId);
    if (header.recordCount === 0) return { kind: 'gone' };
    if (hasBatches || header.lastOffset >= this.end) return WHOLE;
    const horizon = deleteHorizonOf(header);
    if (horizon !== undefined) return horizon <= this.options.now ? { kind: 'gone' } : WHOLE;
    const retained = chooseRecords(records, header, () => true);
    return { kind: 'part', retained, deleteHorizon: this.#newHorizon() };
  }

  #data(header: BatchHeader, records: Buffer): FilteredBatch {
    if (header.isTransactional) this.#inTransaction.add(header.producerId);
    const { end } = this;
    if (header.baseOffset >= end) return WHOLE;
    const horizon = deleteHorizonOf(header);
    const isExpired = horizon !== undefined && horizon <= this.options.now;
    const isAborted = this.options.aborted.has(header);
    const retained = chooseRecords(records, header, (record) => {
      const at = addOffset(header.baseOffset, record.offsetDelta);
      return at >= end || (!isAborted && this.#isLatest(records, record, at) && (record.hasValue || !isExpired));
    });
    if (retained.places.length === 0) return { kind: 'gone' };
    const needsHorizon = retained.hasTombstone && horizon === undefined && header.lastOffset < end;
    if (retained.places.length === header.recordCount && !needsHorizon) return WHOLE;
    return { kind: 'part', retained, deleteHorizon: needsHorizon ? this.#newHorizon() : undefined };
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

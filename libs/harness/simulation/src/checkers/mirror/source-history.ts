import { decodeRecords, readTransactionMarker, type BatchHeader, type BatchView } from '@milena/record-batch';
import { batchAt, chainFrom, contains, type ChainedBatch } from '../batch-chain';
import type { ReplicaView } from './changed-logs';

/** A batch of a source partition, as its leader appended it. */
export interface SourceBatch extends ChainedBatch<SourceBatch> {
  /** Whether some chain aborts the batch's transaction. */
  isAborted: boolean;
}

/** Identifies a batch within its partition, also after compaction has removed some of its records. */
export function batchKey({
  nextOffset,
  partitionLeaderEpoch,
}: Pick<BatchHeader, 'partitionLeaderEpoch'> & { nextOffset: number }): string {
  return `${nextOffset} ${partitionLeaderEpoch}`;
}

/** Everything that was ever appended to one partition of the source. It checks nothing: it is what the mirror is compared with. */
export class SourceHistory {
  /** The highest log start offset that a replica has had. */
  logStartMax = 0;
  /** The last batch that the latest leader has committed, as far as it knows. */
  committed: SourceBatch | undefined;
  readonly #batches = new Map<string, SourceBatch>();
  /** The last batch of each leader, by its epoch; undefined for an empty log. */
  readonly #leaderLast = new Map<number, SourceBatch | undefined>();
  /** The highest offset of each key. */
  readonly #latestOffsets = new Map<string, number>();
  #committedInEpoch = -1;

  constructor(readonly isCompacted: boolean) {}

  find(header: BatchHeader): SourceBatch | undefined {
    return this.#batches.get(batchKey(header));
  }

  observe(replica: ReplicaView): void {
    const { logStart, logEnd, appended, leader } = replica;
    const before = (at: number): SourceBatch | undefined =>
      this.#batches.get(batchKey({ nextOffset: at, partitionLeaderEpoch: replica.epochAt(at - 1) }));
    this.logStartMax = Math.max(this.logStartMax, logStart);
    for (const batch of appended) if (!this.find(batch.header)) this.#add(batch, before(batch.header.baseOffset));
    if (leader === undefined) return;
    const last = before(logEnd);
    if (leader.isServing) this.#leaderLast.set(leader.epoch, last);
    if (leader.epoch < this.#committedInEpoch) return;
    this.#committedInEpoch = leader.epoch;
    this.committed = batchAt(last, leader.highWatermark - 1);
  }

  /**
   * Returns the last committed batch that the source retains, apart from abort markers that end no retained transaction.
   * A coordinator writes such a marker at a transaction's timeout, however long the producers have been idle, also to a
   * partition where no record shows that the transaction is open.
   */
  lastEffectiveBatch(): SourceBatch | undefined {
    return chainFrom(this.committed, this.logStartMax).findLast(({ header, marker }, index, chain) => {
      if (marker !== 'abort') return true;
      const earlier = chain.slice(0, index).findLast((batch) => batch.header.producerId === header.producerId);
      return earlier !== undefined && earlier.marker === undefined;
    });
  }

  /** Whether a later leader has lacked the batch. */
  isLost(batch: SourceBatch): boolean {
    const epoch = batch.header.partitionLeaderEpoch;
    return [...this.#leaderLast].some(([later, last]) => later > epoch && !contains(last, batch));
  }

  /** Whether a later leader has lacked some batch with an offset in [from, end). */
  hasLostAny(from: number, end: number): boolean {
    const isInRange = ({ header }: SourceBatch): boolean => header.nextOffset > from && header.baseOffset < end;
    return [...this.#batches.values()].some((batch) => isInRange(batch) && this.isLost(batch));
  }

  /** Whether the compacted partition has had a record with the key after `offset`. */
  isSuperseded(key: string, offset: number): boolean {
    return offset < (this.#latestOffsets.get(key) ?? -1);
  }

  /** Returns the offset of a record of `batch` that compaction must not remove, and that `copy` lacks. */
  findMissingRecord(batch: SourceBatch, copy?: BatchView): number | undefined {
    if (batch.isAborted && this.isCompacted) return undefined;
    const retained = new Set<number>(copy && decodeRecords(copy.bytes).map(({ offset }) => offset));
    return decodeRecords(batch.bytes).find(
      ({ offset, key }) => !retained.has(offset) && (batch.header.isControl || !this.isSuperseded(String(key), offset)),
    )?.offset;
  }

  #add({ header, bytes }: BatchView, previous: SourceBatch | undefined): void {
    const marker = header.isControl ? readTransactionMarker(bytes)?.outcome : undefined;
    this.#batches.set(batchKey(header), { header, bytes, marker, previous, isAborted: false });
    if (!this.isCompacted) return;
    for (const { key, offset } of header.isControl ? [] : decodeRecords(bytes)) {
      this.#latestOffsets.set(String(key), Math.max(offset, this.#latestOffsets.get(String(key)) ?? -1));
    }
    for (let earlier = previous; marker === 'abort' && earlier !== undefined; earlier = earlier.previous) {
      if (earlier.header.producerId !== header.producerId) continue;
      if (earlier.marker !== undefined) return;
      earlier.isAborted = true;
    }
  }
}

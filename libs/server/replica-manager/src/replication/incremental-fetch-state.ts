import type { LazyBytes } from '@milena/bytes';
import type { ReplicaFetchPartition, ReplicaFetchResult } from '@milena/replication';
import type { Partition } from '../partition/partition';

type Offsets = Pick<ReplicaFetchResult, 'highWatermark' | 'logStartOffset' | 'logEndOffset' | 'minCleanOffset'>;

/** The offsets last sent to a follower for a partition that had no records to return. */
interface SentOffsets extends Offsets {
  /**
   * The follower's fetch position at that time. If it has changed since, the follower may have ignored the response.
   */
  readonly requested: ReplicaFetchPartition;
}

/**
 * Tracks what was last sent to a follower for each partition on one stream, so that a response lists only the
 * partitions that changed (KIP-227). Of thousands of partitions, most are usually idle.
 */
export class IncrementalFetchState {
  readonly #sent = new WeakMap<Partition, SentOffsets>();
  readonly #sentHighWatermarks = new WeakMap<Partition, number>();

  /** Whether the response must include this result. If so, the result is recorded as sent. */
  mustRespond(
    partition: Partition,
    requested: ReplicaFetchPartition,
    result: ReplicaFetchResult<Buffer | LazyBytes>,
  ): boolean {
    const { error, divergingEpoch, records, highWatermark, logStartOffset, logEndOffset, minCleanOffset } = result;
    this.#sentHighWatermarks.set(partition, highWatermark);
    if (error !== 'NONE' || divergingEpoch !== undefined || records.length > 0) {
      this.#sent.delete(partition);
      return true;
    }
    if (this.wasSent(partition, requested, result)) return false;
    this.#sent.set(partition, { requested, highWatermark, logStartOffset, logEndOffset, minCleanOffset });
    return true;
  }

  /** The high watermark last sent for a partition, with or without records; -1 if there is none. */
  sentHighWatermark(partition: Partition): number {
    return this.#sentHighWatermarks.get(partition) ?? -1;
  }

  /** Whether these offsets were already sent to the follower at its current fetch position. */
  wasSent(partition: Partition, requested: ReplicaFetchPartition, offsets: Offsets): boolean {
    const lastSent = this.#sent.get(partition);
    return (
      lastSent?.requested.fetchOffset === requested.fetchOffset &&
      lastSent.requested.currentLeaderEpoch === requested.currentLeaderEpoch &&
      lastSent.highWatermark === offsets.highWatermark &&
      lastSent.logStartOffset === offsets.logStartOffset &&
      lastSent.logEndOffset === offsets.logEndOffset &&
      lastSent.minCleanOffset === offsets.minCleanOffset
    );
  }
}

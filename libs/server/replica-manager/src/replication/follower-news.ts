import type { ReplicaFetchPartition, ReplicaFetchResult } from '@milena/replication';
import type { Partition } from '../partition/partition';

type Offsets = Pick<ReplicaFetchResult, 'highWatermark' | 'logStartOffset' | 'logEndOffset'>;

/** An answer about a partition that has nothing to read. */
interface Told extends Offsets {
  /** What the follower asked for: one that is elsewhere now may not have taken in the answer. */
  readonly asked: ReplicaFetchPartition;
}

/**
 * What a follower was told last of each partition it fetches on one stream. An answer names only those with news: of
 * thousands of partitions nearly all are idle nearly always (KIP-227).
 */
export class FollowerNews {
  readonly #told = new WeakMap<Partition, Told>();

  /** Whether the follower must be told this, which counts as told then. */
  isNews(partition: Partition, asked: ReplicaFetchPartition, result: ReplicaFetchResult): boolean {
    const { error, divergingEpoch, records, highWatermark, logStartOffset, logEndOffset } = result;
    if (error !== 'NONE' || divergingEpoch !== undefined || records.length > 0) {
      this.#told.delete(partition);
      return true;
    }
    if (this.isKnown(partition, asked, result)) return false;
    this.#told.set(partition, { asked, highWatermark, logStartOffset, logEndOffset });
    return true;
  }

  /** Whether it was told these offsets where it is now. */
  isKnown(partition: Partition, asked: ReplicaFetchPartition, offsets: Offsets): boolean {
    const told = this.#told.get(partition);
    return (
      told?.asked.fetchOffset === asked.fetchOffset &&
      told.asked.currentLeaderEpoch === asked.currentLeaderEpoch &&
      told.highWatermark === offsets.highWatermark &&
      told.logStartOffset === offsets.logStartOffset &&
      told.logEndOffset === offsets.logEndOffset
    );
  }
}

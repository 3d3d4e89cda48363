import { NO_OFFSET, type Offset } from '@milena/model';
import type { EpochEnd, ReplicaFetchPartition } from '@milena/replication';
import type { Partition } from '../partition/partition';

interface GapLookup {
  readonly position: ReplicaFetchPartition;
  /** Undefined while the read is in flight. */
  gapStart?: Offset;
}

/**
 * Finds the mirrored batches at the end of one follower's log that its leader lacks, although their leader epochs agree.
 * The epochs are those of the source (decision 88). Two leaders of a mirror may have fetched the same offsets of the
 * same epoch, one before and one after the source has compacted or truncated them.
 */
export class MirroredTails {
  readonly #lookups = new WeakMap<Partition, GapLookup>();

  /**
   * Returns where the follower must truncate, `pending` while the leader reads its log to find out, or undefined if it
   * need not. Only the first position of a follower in a leader epoch is checked: the leader has sent all later batches.
   */
  divergence(
    partition: Partition,
    replicaId: number,
    position: ReplicaFetchPartition,
  ): EpochEnd | 'pending' | undefined {
    const { leaderState, settings, log, highWatermark } = partition;
    const { fetchOffset, lastFetchedEpoch: epoch } = position;
    if (epoch < 0 || leaderState?.follower(replicaId)?.logEndOffset !== NO_OFFSET) return undefined;
    if (settings.isReadOnlyMirror && fetchOffset > leaderState.epochStartOffset)
      return { epoch, endOffset: leaderState.epochStartOffset };
    const isMirrored = epoch < (log.firstLocalEpoch ?? 0);
    // The high watermark and the log end offset are at the end of a batch.
    if (!isMirrored || fetchOffset === highWatermark || fetchOffset >= log.logEndOffset) return undefined;
    const { gapStart } = this.#lookUp(partition, position);
    if (gapStart === undefined) return 'pending';
    // No checksum covers the offsets of a batch, so a gap is no reason for a follower to give up the high watermark.
    const endOffset = fetchOffset > highWatermark ? Math.max(gapStart, highWatermark) : gapStart;
    return endOffset < fetchOffset ? { epoch, endOffset } : undefined;
  }

  #lookUp(partition: Partition, position: ReplicaFetchPartition): GapLookup {
    const known = this.#lookups.get(partition);
    const { fetchOffset, currentLeaderEpoch } = position;
    // A leader never truncates its log, so a result is valid as long as the leader epoch is the same.
    if (known?.position.fetchOffset === fetchOffset && known.position.currentLeaderEpoch === currentLeaderEpoch)
      return known;
    const lookup: GapLookup = { position };
    this.#lookups.set(partition, lookup);
    void partition.log.gapStartBefore(fetchOffset).then((gapStart) => (lookup.gapStart = gapStart));
    return lookup;
  }
}

import type { Offset } from '@milena/model';
import type { Partition } from '../partition/partition';

/** Tracks the records written with acks=0 or acks=1 that a change of leader could lose (decision 69). */
export class UnreplicatedWrites {
  /** The end offset of the last such write, by partition. */
  readonly #endOffsets = new Map<Partition, Offset>();

  constructor(private readonly onWrite: () => void) {}

  /** Call after an append with acks=0 or acks=1, before acknowledging it. */
  appended(partition: Partition, endOffset: Offset): void {
    if (endOffset <= partition.highWatermark || partition.leaderState?.replicas.length === 1) return;
    // The end offset of a duplicate batch may be below that of an earlier write.
    this.#endOffsets.set(partition, partition.log.logEndOffset);
    this.onWrite();
  }

  /** Call when a partition's role changes. What a new leader has above its high watermark may be such writes too. */
  roleChanged(partition: Partition): void {
    if (partition.leaderState === undefined || partition.log.logEndOffset <= partition.highWatermark) return;
    this.#endOffsets.set(partition, partition.log.logEndOffset);
  }

  /** Forgets the writes that are replicated or whose partition has another leader. Returns whether any are left. */
  prune(): boolean {
    for (const [partition, endOffset] of this.#endOffsets) {
      if (partition.leaderState === undefined || partition.highWatermark >= endOffset)
        this.#endOffsets.delete(partition);
    }
    return this.#endOffsets.size > 0;
  }

  /** Completes the produce requests with acks=1 that waited only because the broker could be fenced early. */
  acknowledge(): void {
    for (const partition of this.#endOffsets.keys())
      partition.asLeader.localAcks.reached(partition.asLeader.localAckEnd);
  }
}

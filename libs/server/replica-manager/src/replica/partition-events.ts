import type { ErrorName, Offset } from '@milena/model';
import type { IsrProposal } from '@milena/replication';
import type { AckQueue } from './ack-queue';
import type { Isolation } from './isolation';

/** The produce requests that were waiting when a leadership ended. */
export interface EndedLeadership {
  readonly leaderEpoch: number;
  readonly acks: AckQueue;
  /** The error for the requests whose records are not known to be committed. */
  readonly error: ErrorName;
}

/**
 * Callbacks from one partition to the replica manager. They run synchronously inside the operation that caused them,
 * after the partition has updated its own state.
 */
export interface PartitionEvents {
  /** The leader appended `bytes`, which followers may now fetch. */
  onAppended(bytes: number): void;
  /**
   * The high watermark or last stable offset advanced: consumers at this isolation level can read about `bytes` more.
   */
  onReadable(isolation: Isolation, bytes: number): void;
  /** The high watermark advanced, on a leader or a follower. */
  onCommitted(): void;
  /** The log start offset may have advanced. */
  onRecordsDeleted(): void;
  /** `PartitionTiering.finalLocalStart` has changed, which a follower must report to its leader. */
  onFinalLocalStartChanged(): void;
  /** A follower has reported a higher log start offset, or another local one, to this leader. */
  onFollowerDeletedRecords(): void;
  /** The leader or leader epoch changed, or the partition was closed. Delayed requests must check it again. */
  onRoleChanged(): void;
  /** The leadership has ended while produce requests were waiting. The receiver must complete them. */
  onAcksLeft(ended: EndedLeadership): void;
  /** The leader proposes an ISR change, which must be sent to the controller. */
  onProposal(proposal: IsrProposal): void;
  /** A follower is about to discard its log, which ends below the leader's purge offset, and to copy it again. */
  onDiscarding(purgeOffset: Offset): void;
  /** A read of the log found a corrupt batch at offset `at`. */
  onCorruption(at: Offset): void;
  /** A write or fsync of the log failed. The partition is offline until the broker restarts. */
  onFailed(error: unknown): void;
}

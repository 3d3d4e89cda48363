import type { Uuid } from '@milena/model';

/**
 * The delivery state of a record in a share group: available for delivery, acknowledged (accepted), or archived (never
 * redelivered).
 */
export type DeliveryState = 'available' | 'acknowledged' | 'archived';

/** Consecutive records with the same delivery state and delivery count. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly state: DeliveryState;
  /** How many times the records have been delivered. */
  readonly deliveryCount: number;
}

/** A share group's delivery progress in one partition. */
export interface ShareProgress {
  /** The first offset that is neither acknowledged nor archived; -1 until it has been chosen. */
  readonly startOffset: number;
  /** The number of acknowledged or archived records from the start offset on; -1 if unknown. */
  readonly deliveryCompleteCount: number;
  /** The state batches from the start offset on, in offset order. */
  readonly batches: readonly StateBatch[];
}

/** The persisted state of a share partition. */
export interface ShareState extends ShareProgress {
  /** Increases when the state is initialized again, which fences leaders that hold the earlier state. */
  readonly stateEpoch: number;
  /** Epoch of the partition leader that last read or wrote the state; -1 for none. Older epochs are fenced. */
  readonly leaderEpoch: number;
  /** Increases with each snapshot. */
  readonly snapshotEpoch: number;
  /** Updates since the last snapshot. */
  readonly updates: number;
  /** Wall-clock time of the first snapshot, in ms. */
  readonly createdMs: number;
}

/** Identifies a share partition: a share group and a topic partition. */
export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/**
 * Formats a share partition key as `groupId:topicId:partition`. It selects the `__share_group_state` partition and is
 * the FindCoordinator key.
 */
export function shareKey({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

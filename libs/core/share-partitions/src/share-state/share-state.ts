import type { Uuid } from '@milena/model';

/** What a share group has to do with a record: available to members, accepted by one, or given up. */
export type DeliveryState = 'available' | 'acknowledged' | 'archived';

/** Records next to each other that have the same state. */
export interface StateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly state: DeliveryState;
  /** How often they have been given to somebody. */
  readonly deliveryCount: number;
}

/** How far a share group has come in a partition. */
export interface ShareProgress {
  /** The first record that is not done with; -1 before the group has begun. */
  readonly startOffset: number;
  /** Records from there on that are done with; -1 when nobody counted them. */
  readonly deliveryCompleteCount: number;
  /** What is known of records from there on, in order. */
  readonly batches: readonly StateBatch[];
}

/** What is kept of a partition that a group shares. */
export interface ShareState extends ShareProgress {
  /** Grows when the group begins anew: what a leader knows of before is worth nothing. */
  readonly stateEpoch: number;
  /** Of the leader that wrote or read last; older ones are refused. -1 for none. */
  readonly leaderEpoch: number;
  /** Grows from one snapshot to the next. */
  readonly snapshotEpoch: number;
  /** Updates since the last snapshot. */
  readonly updates: number;
  /** Wall clock of the first snapshot, milliseconds. */
  readonly createdMs: number;
}

/** Which partition is shared by whom. */
export interface SharePartitionKey {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** A key as text: what decides where its state is kept, and what clients look for its coordinator by. */
export function shareKey({ groupId, topicId, partition }: SharePartitionKey): string {
  return `${groupId}:${topicId}:${partition}`;
}

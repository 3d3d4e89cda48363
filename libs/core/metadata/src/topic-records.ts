import type { Uuid } from '@milena/model';
import type { LeaderRecoveryState } from './partition-state';

/** Creates a topic. Its partition records follow in the same batch. */
export interface TopicRecord {
  readonly type: 'TopicRecord';
  readonly name: string;
  readonly topicId: Uuid;
  /** Set for an internal topic whose keys an early build has mapped to other partitions than Kafka does (decision 75). */
  readonly hasLegacyKeyHash?: true;
}

/** Creates a partition with its complete state. */
export interface PartitionRecord {
  readonly type: 'PartitionRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly leaderRecoveryState: LeaderRecoveryState;
  readonly directories: readonly Uuid[];
  /** The eligible leader replicas; absent means empty. */
  readonly elr?: readonly number[];
  /** The last known ELR; absent means empty. */
  readonly lastKnownElr?: readonly number[];
}

/**
 * Changes a partition; absent fields stay unchanged. Replaying it bumps the partition epoch. It also bumps the leader
 * epoch if `leader` is present, even if unchanged; a change that removes replicas therefore repeats the leader.
 */
export interface PartitionChangeRecord {
  readonly type: 'PartitionChangeRecord';
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly isr?: readonly number[];
  /** New leader, NO_NODE for none. */
  readonly leader?: number;
  /** New leader epoch of a mirror partition, above the current one. */
  readonly leaderEpoch?: number;
  readonly replicas?: readonly number[];
  readonly addingReplicas?: readonly number[];
  readonly removingReplicas?: readonly number[];
  readonly leaderRecoveryState?: LeaderRecoveryState;
  readonly directories?: readonly Uuid[];
  readonly elr?: readonly number[];
  readonly lastKnownElr?: readonly number[];
}

/**
 * Clears the ELR and last known ELR of partitions (KIP-966) and bumps the partition epoch of those that had any.
 * Partitions with an empty ISR are skipped: their high watermark cannot advance, so their ELR stays valid, and no other
 * replica could be elected.
 */
export interface ClearElrRecord {
  readonly type: 'ClearElrRecord';
  /** The topic to clear; absent for all topics. */
  readonly topicName?: string;
}

/** Deletes a topic with its partitions and configuration. */
export interface RemoveTopicRecord {
  readonly type: 'RemoveTopicRecord';
  readonly topicId: Uuid;
}

export type AnyTopicRecord = TopicRecord | PartitionRecord | PartitionChangeRecord | ClearElrRecord | RemoveTopicRecord;

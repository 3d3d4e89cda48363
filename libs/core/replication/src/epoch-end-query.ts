import type { ErrorName, Offset, Uuid } from '@milena/model';

/** Looks up the end offset of `leaderEpoch` in the leader's log of one partition (KIP-101). */
export interface ReplicaEpochEndQuery {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The current leader epoch as known to the sender, for fencing. NO_EPOCH skips the check. */
  readonly currentLeaderEpoch: number;
  readonly leaderEpoch: number;
}

/** A follower's request for the end offsets of leader epochs (Kafka's OffsetForLeaderEpoch). */
export interface ReplicaEpochEndRequest {
  readonly clusterId: Uuid;
  readonly replicaId: number;
  readonly brokerEpoch: Offset;
  readonly queries: readonly ReplicaEpochEndQuery[];
}

/** The leader's largest epoch at or below the requested one, and its end offset; both -1 if there is none. */
export interface ReplicaEpochEndResult {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly error: ErrorName;
  readonly leaderEpoch: number;
  readonly endOffset: number;
  /** Absent after an error, and from a leader of an older version. */
  readonly highWatermark?: Offset;
}

/** Response to a ReplicaEpochEndRequest, with one result per query, in the same order. */
export interface ReplicaEpochEndResponse {
  readonly responses: readonly ReplicaEpochEndResult[];
}

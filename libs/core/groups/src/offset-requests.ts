import type { ErrorName, Int64, ProducerIdentity, TopicPartitions } from '@milena/model';

/** An offset to commit. */
export interface OffsetToCommit {
  readonly partition: number;
  /** The next offset to be read. */
  readonly offset: Int64;
  /** Leader epoch of the last record read, NO_EPOCH when the client does not know it (KIP-320). */
  readonly leaderEpoch: number;
  /** Free-form client metadata. Null is treated as empty. */
  readonly metadata: string;
}

/** Offsets of one topic to commit. */
export interface OffsetsToCommit {
  readonly topic: string;
  readonly partitions: readonly OffsetToCommit[];
}

/** An OffsetCommit or TxnOffsetCommit request, from a group member or a standalone consumer. */
export interface CommitOffsetsRequest {
  readonly groupId: string;
  /** -1, with an empty member id, for a standalone consumer or admin client; rejected while the group has members. */
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId?: string;
  /** Retention requested by OffsetCommit v2 to v4. If absent, `offsets.retention.minutes` applies. */
  readonly retentionTimeMs?: number;
  /** Whether the request version supports member epochs (OffsetCommit v9+), which KIP-848 members must use. */
  readonly knowsMemberEpochs?: boolean;
  /** The producer of a TxnOffsetCommit. The offsets take effect when its transaction commits. */
  readonly transaction?: ProducerIdentity;
  readonly topics: readonly OffsetsToCommit[];
}

/** The error code for one partition. */
export interface PartitionOutcome {
  readonly partition: number;
  readonly error: ErrorName;
}

/** The error codes for the partitions of one topic. */
export interface TopicOutcomes {
  readonly topic: string;
  readonly partitions: readonly PartitionOutcome[];
}

/**
 * An OffsetCommit response, with topics and partitions in request order. A member of a nonexistent group gets
 * GROUP_ID_NOT_FOUND, which versions before 9 report as ILLEGAL_GENERATION.
 */
export interface CommitOffsetsResponse {
  readonly topics: readonly TopicOutcomes[];
}

/** An OffsetFetch request for one group. */
export interface FetchOffsetsRequest {
  readonly groupId: string;
  /** The requesting member, validated for KIP-848 groups. Absent for admin clients and before OffsetFetch v9. */
  readonly member?: { readonly memberId: string; readonly memberEpoch: number };
  /** The partitions to fetch; absent to fetch all of the group's offsets. */
  readonly topics?: readonly TopicPartitions[];
  /** Whether a partition with a pending transactional commit returns UNSTABLE_OFFSET_COMMIT (KIP-447). */
  readonly requireStable?: boolean;
}

/** A committed offset. */
export interface FetchedOffset {
  readonly partition: number;
  /** -1 when nothing is committed. */
  readonly offset: Int64;
  /** NO_EPOCH if the commit had no leader epoch. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly error: ErrorName;
}

/** Committed offsets of one topic. */
export interface FetchedOffsets {
  readonly topic: string;
  readonly partitions: readonly FetchedOffset[];
}

/** An OffsetFetch response. An unknown group has no offsets, which is not an error. */
export interface FetchOffsetsResponse {
  readonly error: ErrorName;
  /** Empty on error. */
  readonly topics: readonly FetchedOffsets[];
}

/** An OffsetDelete request (KIP-496). */
export interface DeleteOffsetsRequest {
  readonly groupId: string;
  readonly topics: readonly TopicPartitions[];
}

/** An OffsetDelete response. */
export interface DeleteOffsetsResponse {
  /** A group-level error, such as GROUP_ID_NOT_FOUND or NOT_COORDINATOR. */
  readonly error: ErrorName;
  /** Empty on error. Partitions of subscribed topics get GROUP_SUBSCRIBED_TO_TOPIC. */
  readonly topics: readonly TopicOutcomes[];
}

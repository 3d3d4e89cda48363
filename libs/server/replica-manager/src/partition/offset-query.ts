import type { ErrorName, TopicPartition, Uuid } from '@milena/model';
import type { CurrentLeader } from '@milena/replication';
import type { Isolation } from '../replica/isolation';

/** The offset to look up: a timestamp in milliseconds, or one of Kafka's special timestamps, in the order -1 to -6. */
export type OffsetSpec =
  'latest' | 'earliest' | 'max-timestamp' | 'earliest-local' | 'latest-tiered' | 'earliest-pending-upload' | number;

/** One partition of a ListOffsets request. */
export interface OffsetQuery {
  readonly topicPartition: TopicPartition;
  readonly topicId?: Uuid;
  readonly spec: OffsetSpec;
  /** The leader epoch known to the client. NO_EPOCH skips the check. */
  readonly currentLeaderEpoch: number;
  readonly isolation: Isolation;
  /** Set for Kafka's debugging replica id: a follower responds too, and the log is searched up to its end. */
  readonly isDebugging?: boolean;
  /**
   * The monotonic time at which a search stops waiting for the object store, and fails with REQUEST_TIMED_OUT. Default:
   * after `remote.list.offsets.request.timeout.ms`.
   */
  readonly deadlineMs?: number | undefined;
}

/** The ListOffsets result for one partition. */
export interface OffsetQueryResult {
  readonly topicPartition: TopicPartition;
  readonly error: ErrorName;
  /** Timestamp of the record found, or -1 if none was found or the lookup was not by timestamp. */
  readonly timestamp: number;
  /** The offset found, or -1 if no record matches. */
  readonly offset: number;
  /** Leader epoch of the record found, or -1 if unknown. */
  readonly leaderEpoch: number;
  readonly currentLeader?: CurrentLeader;
}

/** One partition of an OffsetForLeaderEpoch request. */
export interface EpochEndQuery {
  readonly topicPartition: TopicPartition;
  readonly currentLeaderEpoch: number;
  readonly leaderEpoch: number;
}

/**
 * The OffsetForLeaderEpoch result: the log's largest epoch up to the requested one and its end offset, or -1 for none.
 */
export interface EpochEndResult {
  readonly topicPartition: TopicPartition;
  readonly error: ErrorName;
  readonly leaderEpoch: number;
  readonly endOffset: number;
  readonly currentLeader?: CurrentLeader;
}

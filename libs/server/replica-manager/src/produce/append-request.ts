import type { ErrorName, TopicPartition, Uuid } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { RejectedRecord } from '@milena/record-batch';
import type { CurrentLeader } from '@milena/replication';

/**
 * A producer's `acks`: wait for nothing (0), for the leader's log (1), or for every replica of the maximal ISR (-1).
 */
export type RequiredAcks = 0 | 1 | -1;

/** The records for one partition of a produce request. */
export interface AppendEntry {
  readonly topicPartition: TopicPartition;
  /** If set, the topic must have this id. A re-created topic with the same name is a different topic. */
  readonly topicId?: Uuid;
  /**
   * One complete batch that has passed `checkProducedFrame`. Offsets and the leader epoch are written into it in place.
   */
  readonly batches: Buffer;
  /** If set, the batch is appended only at this offset, and fails with INVALID_UPDATE_VERSION otherwise (decision 84). */
  readonly expectedOffset?: number | undefined;
}

/** The transaction that a produce request belongs to. */
export interface AppendTransaction {
  readonly transactionalId: string;
  /** Whether producing adds a partition to the transaction (KIP-890). Older clients send AddPartitionsToTxn first. */
  readonly addsPartitions: boolean;
}

/** A produce request, independent of the protocol version. */
export interface AppendRequest {
  readonly acks: RequiredAcks;
  /** Maximum time to wait for acknowledgements. */
  readonly timeoutMs: number;
  readonly entries: readonly AppendEntry[];
  /** Set for a transactional producer. */
  readonly transaction?: AppendTransaction | undefined;
  /** The request's span, when it is traced. */
  readonly trace?: TraceContext | undefined;
  /**
   * Called when all batches are appended and the request only waits for acknowledgements, so that the client's next
   * request may be appended. Not called if the response is immediate, or if so many requests wait that further
   * pipelining could get requests rejected.
   */
  readonly onWaiting: () => void;
  /**
   * Called with the compressor's time in ms for each batch that was prepared asynchronously, or that wasted this time
   * because it was too large or corrupt.
   */
  readonly onWork: (ms: number, isWasted: boolean) => void;
}

/** The produce result for one partition. Results have the same order as the request's entries. */
export interface AppendOutcome {
  readonly topicPartition: TopicPartition;
  readonly error: ErrorName;
  /** Error message for the client. */
  readonly message?: string;
  /** Offset of the first appended record, or -1 on error. */
  readonly baseOffset: number;
  /** The leader's append time on a LogAppendTime topic, or -1 if the producer's timestamps were retained. */
  readonly appendTimestamp: number;
  /** The partition's log start offset, or -1 for errors that do not report it. */
  readonly logStartOffset: number;
  /** The invalid records, if individual records caused the error. The entire batch is rejected. */
  readonly rejectedRecords?: readonly RejectedRecord[];
  /** The current leader, set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH. */
  readonly currentLeader?: CurrentLeader;
}

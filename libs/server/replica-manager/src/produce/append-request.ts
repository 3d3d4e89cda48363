import type { ErrorName, TopicPartition, Uuid } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { RefusedRecord } from '@milena/record-batch';
import type { CurrentLeader } from '../partition/current-leader';

/** What a producer waits for: nothing, the leader's log, or every replica of the maximal ISR. */
export type RequiredAcks = 0 | 1 | -1;

/** Whole record batches for one partition. */
export interface AppendEntry {
  readonly topicPartition: TopicPartition;
  /** When given, the partition's topic must have this id: a topic made anew under the old name is another topic. */
  readonly topicId?: Uuid;
  /** One whole batch, as `checkProducedFrame` has it. Offsets and the leader epoch are written into these bytes. */
  readonly batches: Buffer;
}

/** The transaction that a produce request belongs to. */
export interface AppendTransaction {
  readonly transactionalId: string;
  /** Whether partitions are added to the transaction by writing to them (KIP-890); older clients have done so before. */
  readonly addsPartitions: boolean;
}

/** A produce request after translation. */
export interface AppendRequest {
  readonly acks: RequiredAcks;
  /** How long the caller waits for the replicas, milliseconds. */
  readonly timeoutMs: number;
  readonly entries: readonly AppendEntry[];
  /** Set for a transactional producer. */
  readonly transaction?: AppendTransaction | undefined;
  /** The request's span, when it is traced. */
  readonly trace?: TraceContext | undefined;
  /**
   * Called when everything is in the log and only replicas are waited for: the same client's next request may be appended
   * behind it. Not called when the answer is there at once, nor when so many requests wait that their number would be one for
   * the next to be refused for.
   */
  readonly onWaiting?: (() => void) | undefined;
  /** Hears of each batch that other threads worked on: how long, milliseconds, and whether it was too large or unreadable. */
  readonly onWork?: ((ms: number, isWasted: boolean) => void) | undefined;
}

/** Outcome for one entry; entries and outcomes have the same order. */
export interface AppendOutcome {
  readonly topicPartition: TopicPartition;
  readonly topicId?: Uuid;
  readonly error: ErrorName;
  /** One sentence about the error. */
  readonly message?: string;
  /** Offset of the first record; -1 on error. */
  readonly baseOffset: number;
  /** When the leader stamped the records (LogAppendTime); -1 when the producer's timestamps were kept. */
  readonly appendTimestamp: number;
  /** -1 on errors that say nothing of the log. */
  readonly logStartOffset: number;
  /** Set when single records are to blame; the others of the batch were not written either. */
  readonly refusedRecords?: readonly RefusedRecord[];
  /** Set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH. */
  readonly currentLeader?: CurrentLeader;
}

import type { Result, TopicPartition } from '@milena/model';
import type { ProducerEntry } from '@milena/replication';
import type { AppendOutcome, AppendRequest } from './produce/append-request';
import type { MarkerEntry } from './produce/write-markers';
import type { FetchOutcome, FetchRequest } from './fetch/fetch-request';
import type { EpochEndAnswer, EpochEndQuery, OffsetAnswer, OffsetQuery } from './partition/offset-query';
import type { DeletedRecords, RecordDeletion } from './partition/record-deletion';

/**
 * The partitions of a broker as the API handlers see them. Every call answers per partition with Kafka error names and
 * never throws for what a client sent. `respond` is called exactly once, possibly inside the call.
 */
export interface ReplicaManager {
  /**
   * Appends to the partitions this broker leads, to each in the order of the calls even where batches are decompressed in
   * between: whoever calls in the order of the requests keeps their order, without waiting for an answer. With acks 0 and 1 `respond` runs once the leader's log has the batches
   * (and has synced them where flush.messages demands it); with -1 once the high watermark passed them, or the time is up
   * (REQUEST_TIMED_OUT), or the in-sync set became too small (NOT_ENOUGH_REPLICAS_AFTER_APPEND).
   */
  append(request: AppendRequest, respond: (outcomes: readonly AppendOutcome[]) => void): void;
  /** Reads; parks until `minBytes` are there, an entry has an error or diverged, or `maxWaitMs` are over. */
  fetch(request: FetchRequest, respond: (outcomes: readonly FetchOutcome[]) => void): void;
  /** Ends transactions in the partitions this broker leads; `respond` runs once the markers are committed, or cannot be. */
  writeMarkers(
    request: { readonly entries: readonly MarkerEntry[]; readonly timeoutMs: number },
    respond: (outcomes: readonly AppendOutcome[]) => void,
  ): void;
  /** Deletes committed records from the partitions this broker leads. */
  deleteRecords(deletions: readonly RecordDeletion[]): readonly DeletedRecords[];
  /** Answers at once unless a compressed batch must be looked into. */
  listOffsets(queries: readonly OffsetQuery[], respond: (answers: readonly OffsetAnswer[]) => void): void;
  /** Producers that the replica on this broker knows, leader or not; the error when there is none. */
  producers(topicPartition: TopicPartition): Result<readonly ProducerEntry[]>;
  endOffsetForEpoch(queries: readonly EpochEndQuery[]): readonly EpochEndAnswer[];
}

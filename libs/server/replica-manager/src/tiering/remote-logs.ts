import type { AbortedTransaction } from '@milena/log-store';
import type { Offset, RemoteLogState, Result, TopicPartition, Uuid } from '@milena/model';
import type { EpochEntry } from '@milena/replication';

/** The state of a partition at the end of a remote segment: what the index of that segment has. */
export interface RestartPoint {
  /** The offset after the segment. */
  readonly endOffset: Offset;
  /** The leader epochs from the log start offset on. */
  readonly epochs: readonly EpochEntry[];
  /** The producer state, in the format of Kafka's `.snapshot` file. */
  readonly producerSnapshot: Buffer;
  /** Every aborted transaction that overlaps the segment, also if its marker is beyond its end. */
  readonly abortedTransactions: readonly AbortedTransaction[];
}

/** Identifies a partition of which this broker has a replica. */
export interface TieredPartition {
  readonly topicId: Uuid;
  readonly topicPartition: TopicPartition;
}

/** The port through which the replicas of a broker reach tiered storage. `remote-log-manager` implements it. */
export interface RemoteLogs {
  /**
   * Whether total and local retention apply to partitions that have a remote log. False unless all brokers have proved
   * that they see this cluster's store, and while retention is paused.
   */
  readonly mayApplyRetention: boolean;
  /** Whether a restore or a take-over has paused retention. That also holds for tiered partitions without a remote log. */
  readonly isRetentionPaused: boolean;
  /**
   * Downloads the first restart point of `state`, which is not empty, at or after `from`, or else the last. It must end
   * within a timeout, and never rejects. Every replica of a broker may call it at the same time, so the implementation
   * limits the requests in flight. It fails with CORRUPT_MESSAGE only if the cluster's own store lacks the intact
   * objects, and otherwise with KAFKA_STORAGE_ERROR.
   */
  restartPoint(partition: TieredPartition, state: RemoteLogState, from: number): Promise<Result<RestartPoint>>;
  /** Resolves to whether the store has the segments of `state` in `range`; to false if it fails. Never rejects. */
  hasSegments(partition: TieredPartition, state: RemoteLogState, range: { from: number; to: number }): Promise<boolean>;
  /**
   * Reports that a tiered partition that this broker leads may have something to upload or to commit: a closed segment
   * has become stable, the start offset of a replica has changed, or the settings or the remote log have changed. It
   * is called inside the operation that caused it, and must not re-enter the partition.
   */
  onDue(partition: TieredPartition): void;
}

/** A leader takes an object for lost after this many failed downloads in a row, because one may be corrupted in transit. */
export const LOST_DOWNLOADS = 5;

import type { AbortedTransaction } from '@milena/log-store';
import type { RemoteLogState, Result } from '@milena/model';
import type { EpochEntry } from '@milena/replication';

/** The state of a partition at the end of its remote log: what the index of the last remote segment has. */
export interface RestartPoint {
  /** The leader epochs from the log start offset on. */
  readonly epochs: readonly EpochEntry[];
  /** The producer state, in the format of Kafka's `.snapshot` file. */
  readonly producerSnapshot: Buffer;
  /** Every aborted transaction that overlaps the last segment, also if its marker is beyond the remote end. */
  readonly abortedTransactions: readonly AbortedTransaction[];
}

/** The port through which the replicas of a broker reach tiered storage. `remote-log-manager` implements it. */
export interface RemoteLogs<Partition> {
  /** False while the store belongs to another cluster or has lost its objects, so that local segments may be the only copies. */
  readonly mayDeleteLocalSegments: boolean;
  /**
   * Downloads the restart point of `state`, which is not empty. It must end within a timeout, and never rejects. Every
   * replica of a broker may call it at the same time, so the implementation limits the requests in flight. It fails
   * with CORRUPT_MESSAGE only if the cluster's own store lacks the intact objects, and otherwise with KAFKA_STORAGE_ERROR.
   */
  restartPoint(partition: Partition, state: RemoteLogState): Promise<Result<RestartPoint>>;
  /**
   * Reports that a tiered partition that this broker leads may have something to upload or to commit: a closed segment
   * has become stable, the log start offset has advanced, the settings have changed, or the broker has begun to lead. It
   * is called inside the operation that caused it, and must not re-enter the partition.
   */
  onDue(partition: Partition): void;
}

import type { ErrorName, Offset, ProducerId, Uuid } from '@milena/model';

/** A follower's fetch position in one partition. It acknowledges all records before `fetchOffset`. */
export interface ReplicaFetchPartition {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The follower's log end offset. */
  readonly fetchOffset: Offset;
  readonly currentLeaderEpoch: number;
  /** Epoch of the record before `fetchOffset`; NO_EPOCH for an empty log. */
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: Offset;
  /** The follower's log is compacted and fsynced below this offset (decision 74). */
  readonly cleanOffset: Offset;
  /** The first offset on the follower's disk. Set only while tiering is turned off and the remote log still has records. */
  readonly localLogStartOffset?: Offset | undefined;
  readonly maxBytes: number;
}

/** A follower replica that does not fetch, because its log directory is stalled. */
export type StalledReplica = Pick<ReplicaFetchPartition, 'topicId' | 'partition'>;

/** A follower's fetch from one leader broker (KIP-903 for the broker epoch). */
export interface ReplicaFetchRequest {
  readonly clusterId: Uuid;
  readonly replicaId: number;
  readonly brokerEpoch: Offset;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  /**
   * Whether the positions from earlier requests on this stream still apply, except for partitions that a response has
   * included since.
   */
  readonly isIncremental: boolean;
  readonly partitions: readonly ReplicaFetchPartition[];
  /** The replicas whose log directory is stalled. The leader drops their positions, and removes them from the ISR. */
  readonly stalledReplicas?: readonly StalledReplica[] | undefined;
  /** W3C traceparents, not validated, of the follower's client spans for the `tracedBatches` of earlier responses. */
  readonly clientTraceparents?: readonly string[] | undefined;
}

/** An epoch and the offset after its last record; both -1 for none. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The leader's fetch response for one partition. */
export interface ReplicaFetchResult<Records = Buffer> {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly error: ErrorName;
  /** The leader's high watermark; -1 on errors other than OFFSET_MOVED_TO_TIERED_STORAGE. */
  readonly highWatermark: number;
  /**
   * The leader's log start offset or, with OFFSET_MOVED_TO_TIERED_STORAGE, its local log start offset; -1 on other errors
   * than these and OFFSET_OUT_OF_RANGE.
   */
  readonly logStartOffset: number;
  /** The leader's log end offset; -1 on errors other than OFFSET_OUT_OF_RANGE, where the follower needs it to reset. */
  readonly logEndOffset: number;
  /** The lowest clean offset of all replicas, below which tombstones and markers may be removed; 0 on error. */
  readonly minCleanOffset: Offset;
  /** The offset below which the leader's log may lack tombstones and markers (decision 74); 0 on error. */
  readonly purgeOffset: Offset;
  /** Set in a new partition: the producers from this id on have written no record that the leader lacks. */
  readonly firstNewProducerId?: ProducerId | undefined;
  /** Set if the follower's log has diverged from the leader's. `records` is then empty. */
  readonly divergingEpoch?: EpochEnd;
  /** Zero or more complete record batches. */
  readonly records: Records;
  /** Set if the responding broker knows a newer leader. */
  readonly currentLeader?: { readonly leaderId: number; readonly leaderEpoch: number };
}

/** Response to a ReplicaFetchRequest. It includes only partitions that have something new. */
export interface ReplicaFetchResponse<Records = Buffer> {
  /** Top-level error, such as STALE_BROKER_EPOCH or INCONSISTENT_CLUSTER_ID. */
  readonly error: ErrorName;
  readonly errorMessage: string;
  /** Whether the leader has cached the fetch positions. If false, the next request must list all its partitions. */
  readonly keepsPositions: boolean;
  readonly partitions: readonly ReplicaFetchResult<Records>[];
  /** The batches in `partitions` for which a traced produce request waits, at most one per trace. */
  readonly tracedBatches?: readonly TracedBatch[] | undefined;
}

/** A traced batch in a fetch response. Decoding validates no field, so that tracing cannot fail replication. */
export interface TracedBatch {
  /** W3C traceparent of the leader's span that waits for replication. */
  readonly traceparent: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly baseOffset: number;
  /** Time that the fetch waited on the leader before the batch was appended. */
  readonly parkedMs: number;
  /** When the leader had both the fetch and the batch, on the leader's clock. */
  readonly startMs: number;
}

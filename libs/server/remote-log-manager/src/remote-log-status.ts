import type { Offset, RemoteLogState, TopicPartition } from '@milena/model';

/**
 * Whether a broker can use the object store.
 * - `unverified`: the broker has not yet read the owner object. It writes and deletes nothing.
 * - `available`: the prefix belongs to this cluster, and the last requests succeeded.
 * - `unreachable`, `denied`, `throttled`, `rejected`: the last request failed for that reason; see `StoreErrorKind`.
 * - `foreign-owner`: the prefix belongs to another cluster. The broker writes and deletes nothing.
 * - `awaiting-restore`: the prefix belongs to another cluster, and is also `remote.log.restore.url`. The broker writes
 *   and deletes nothing until a restore has taken the prefix over.
 * - `owner-missing`: the cluster has remote data, but the prefix has no owner object: the URL is wrong, or the objects
 *   were deleted. The broker writes and deletes nothing.
 * - `diverged`: the store has the history of another copy of this cluster, or lacks a part of this one's. The broker writes
 *   and deletes nothing until an operator takes the store over.
 * - `not-shared`: a running broker has not proved that it sees the same store. No broker writes or deletes anything.
 * - `waiting`: a broker has just started, and the checks for the two states before are still in progress.
 * - `read-only`: the broker has `remote.log.storage.read.only=true`.
 */
export type StoreState =
  | 'unverified'
  | 'available'
  | 'unreachable'
  | 'denied'
  | 'throttled'
  | 'rejected'
  | 'foreign-owner'
  | 'awaiting-restore'
  | 'owner-missing'
  | 'diverged'
  | 'not-shared'
  | 'waiting'
  | 'read-only';

/** The most recent failure of an operation. */
export interface LastError {
  readonly message: string;
  /** Wall clock time in milliseconds since 1970. */
  readonly atMs: number;
  /** Wall clock time of the first failure since the last success. */
  readonly sinceMs: number;
}

/** The state of the object store as one broker sees it. */
export interface StoreStatus {
  readonly url: string;
  readonly state: StoreState;
  /** Why the state is not `available`; undefined if it is, or if no request has ended yet. */
  readonly lastError: LastError | undefined;
  /** Why this broker failed to delete the objects of deleted topics; undefined once it has succeeded. */
  readonly topicDeletionError: LastError | undefined;
}

/**
 * Why the leader's disk does not shrink further. Whatever stops the next upload is reported before local retention.
 * - `within-local-retention`: all closed segments are uploaded, and stay until `local.retention.ms` or `.bytes` removes them.
 * - `retention-paused`: all closed segments are uploaded, and stay until an operator resumes retention.
 * - `active-segment`: all closed segments are uploaded and deleted, and the active segment has not been rolled yet.
 * - `open-transaction`: the next segment to upload ends above the last stable offset.
 * - `not-replicated`: the next segment to upload ends above the high watermark.
 * - `copy-disabled`: the topic has `remote.log.copy.disable=true`.
 * - `copy-lag`: `remote.copy.lag.ms` or `remote.copy.lag.bytes` delays the upload.
 * - `queued`: the upload waits for the uploads of other partitions.
 * - `uploading`: the upload is in progress.
 * - `rate-limited`: the upload is in progress, and `remote.log.manager.copy.max.bytes.per.second` delays it.
 * - `store-unreachable`, `store-denied`, `store-throttled`, `store-rejected`, `foreign-owner`, `owner-missing`,
 *   `diverged`, `not-shared`, `read-only`: see `StoreState`. `store-unreachable` includes an owner that is not verified
 * yet.
 * - `controller-unavailable`: the controller cannot be reached, or rejects the commit.
 * - `local-corruption`: the next segment to upload cannot be read from the local disk.
 * - `remote-corruption`: the manifest is missing or corrupt, or an upload was corrupt when it was read back.
 * - `restarting-log`: the leader's log does not continue the remote log, and is being restarted at its end.
 */
export type LocalRetentionReason =
  | 'within-local-retention'
  | 'active-segment'
  | 'open-transaction'
  | 'not-replicated'
  | 'copy-disabled'
  | 'copy-lag'
  | 'queued'
  | 'uploading'
  | 'rate-limited'
  | 'store-unreachable'
  | 'store-denied'
  | 'store-throttled'
  | 'store-rejected'
  | 'foreign-owner'
  | 'owner-missing'
  | 'diverged'
  | 'not-shared'
  | 'read-only'
  | 'retention-paused'
  | 'controller-unavailable'
  | 'local-corruption'
  | 'remote-corruption'
  | 'restarting-log';

/** The tiering of one partition, as its leader sees it. */
export interface RemotePartitionStatus extends TopicPartition {
  /** The committed remote log; undefined before the first commit. */
  readonly state: RemoteLogState | undefined;
  readonly localStartOffset: Offset;
  readonly localBytes: number;
  /** The closed local segments that are not uploaded yet (Kafka's RemoteCopyLagBytes and RemoteCopyLagSegments). */
  readonly copyLagBytes: number;
  readonly copyLagSegments: number;
  /** When this leader first saw the oldest closed segment that is not uploaded, in milliseconds since 1970. */
  readonly waitingSinceMs: number | undefined;
  /** When this leader last committed an upload, in milliseconds since 1970; undefined if it has not. */
  readonly lastUploadMs: number | undefined;
  /** The failure of the last attempt; undefined once an attempt has succeeded. */
  readonly lastError: LastError | undefined;
  /** Whether the last sweep has missed objects of committed segments. */
  readonly lacksSegments: boolean;
  readonly reason: LocalRetentionReason;
}

/** The outcome of rebuilding a manifest, or of its dry run. */
export interface ManifestRebuild {
  /** False if the manifest is intact, and nothing was or would be changed. */
  readonly isNeeded: boolean;
  /** The remote log afterwards; undefined if the partition has none. */
  readonly state: RemoteLogState | undefined;
}

/** What the store holds for longer than usual, in the partitions that one broker leads. */
export interface RetainedData {
  /** The segments that no manifest refers to, and that may have the only copy of records. */
  readonly unexplained: readonly (TopicPartition & { readonly sizeBytes: number })[];
  /** The size of the objects of partitions without a remote log, by topic id. Only one broker measures them. */
  readonly unknown: ReadonlyMap<string, number>;
  /** The offsets from `from` to `before - 1` keep a remote log whose tiering is off, because a replica lacks them. */
  readonly turnedOff: readonly (TopicPartition & { readonly from: Offset; readonly before: Offset })[];
}

/** Reports the state of tiered storage on one broker. No call makes a request to the store. */
export interface RemoteLogStatus {
  storeStatus(): StoreStatus;
  retainedData(): RetainedData;
  /** Returns undefined unless this broker leads the partition and its topic has `remote.storage.enable=true`. */
  partitionStatus(partition: TopicPartition): RemotePartitionStatus | undefined;
  /** Returns the status of every tiered partition that this broker leads. */
  partitionStatuses(): RemotePartitionStatus[];
}

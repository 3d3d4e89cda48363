import { ZERO_OFFSET, type Offset, type Uuid } from '@milena/model';

/**
 * The state of a mirror topic. A topic is `failed` when its source topic was deleted or re-created. `promoted` and
 * `failed-over` are final, and are the only states in which the topic is writable.
 */
export type MirrorTopicState = 'mirroring' | 'paused' | 'promoting' | 'failed' | 'promoted' | 'failed-over';

/** A requested promotion. The topics that have the same one become writable together. */
export interface MirrorPromotion {
  readonly id: Uuid;
  readonly requestedAtMs: number;
  /** The time for which the end offsets of the source must not change. */
  readonly idleMs: number;
  /** The W3C trace context of the request; empty if it was not traced. */
  readonly traceparent: string;
  /** Whether the promotion of a link may complete without the source topics whose names this cluster has. */
  readonly skipsTakenNames: boolean;
}

/** A topic that is, or was, a copy of the topic with the same name in the source cluster of a link (decision 88). */
export interface MirrorTopic {
  readonly topicId: Uuid;
  /** The link may have been deleted if the topic is writable. */
  readonly linkId: Uuid;
  readonly sourceTopicId: Uuid;
  /** Starts at 1 and grows with every change of the state, for compare-and-set. */
  readonly version: number;
  readonly state: MirrorTopicState;
  /** When the mirror topic was created, in milliseconds since 1970. */
  readonly createdAtMs: number;
  /** When the topic entered its state, in milliseconds since 1970. */
  readonly changedAtMs: number;
  /** Why the topic is `failed`; otherwise empty. */
  readonly failure: string;
  /** Set in the states `promoting` and `promoted`. */
  readonly promotion: MirrorPromotion | undefined;
  /** In all partitions, the batches with a lower leader epoch are the source's. Set when the topic becomes writable. */
  readonly firstWritableEpoch: number | undefined;
}

/** Why a mirror partition has stopped fetching. It stays stopped until an administrator resumes it. */
export interface MirrorStop {
  readonly reason: 'source-truncated' | 'invalid-batch' | 'tombstones-expired';
  /** The first offset that the source no longer has, or the offset of the batch that was not mirrored. */
  readonly offset: Offset;
  /** The log end offset of the mirror when it stopped. */
  readonly endOffset: Offset;
  readonly message: string;
}

/** The end offsets of a partition in both clusters when its topic became writable; -1 for one that was not known. */
export interface MirrorCutover {
  readonly mirrorEndOffset: Offset;
  readonly sourceEndOffset: Offset;
  /**
   * The first offset of the transactions that the cutover has aborted, or else `mirrorEndOffset`. It is -1 until the
   * partition's leader has reported both; `mirrorEndOffset` is an estimate until then.
   */
  readonly mirrorStableOffset: Offset;
}

/**
 * A time at which a mirror partition had all records of its source, or none. The source retains the tombstones and
 * transaction markers that the partition still needs for `delete.retention.ms` from then on.
 */
export interface MirrorCheckpoint {
  /** In milliseconds since 1970. */
  readonly atMs: number;
  /** The checkpoint does not hold for a log that ends below this offset, as after an unclean election. */
  readonly offset: Offset;
  /** Whether an administrator has instead accepted, at `atMs`, that some may be missing. */
  readonly isAccepted: boolean;
}

/** An order to truncate a mirror partition. The leader of exactly `leaderEpoch` follows it before it begins to lead. */
export interface MirrorTruncation {
  readonly leaderEpoch: number;
  readonly offset: Offset;
}

/** What the metadata log holds about one partition of a mirror topic. */
export interface MirrorPartition {
  readonly stop: MirrorStop | undefined;
  /** The last order to truncate, while the topic is read-only. */
  readonly truncation: MirrorTruncation | undefined;
  /** The orders that a later one or the cutover has replaced, oldest first. Group offsets may still predate them. */
  readonly earlierTruncations?: readonly MirrorTruncation[];
  /** Total of the offsets that the source deleted before they were mirrored. */
  readonly missedOffsetCount: number;
  /** The end of the last range of skipped offsets. A leader whose log ends below it restarts the log there. */
  readonly missedEndOffset: Offset;
  /** Total of the mirrored offsets that were deleted to follow truncations of the source. */
  readonly truncatedOffsetCount: number;
  /** When either total last grew, in milliseconds since 1970; -1 if both are 0. */
  readonly lastLossAtMs: number;
  /** Set when the topic becomes writable. */
  readonly cutover: MirrorCutover | undefined;
  /** Absent until the first one. The creation of the topic then takes its place. */
  readonly checkpoint?: MirrorCheckpoint;
}

/** The state of a mirror partition that has no `MirrorPartitionRecord` yet. */
export const INITIAL_MIRROR_PARTITION: MirrorPartition = {
  stop: undefined,
  truncation: undefined,
  missedOffsetCount: 0,
  missedEndOffset: ZERO_OFFSET,
  truncatedOffsetCount: 0,
  lastLossAtMs: -1,
  cutover: undefined,
};

/** Whether a topic rejects writes because it is a mirror. */
export function isReadOnlyMirror(topic: MirrorTopic | undefined): boolean {
  return topic !== undefined && topic.firstWritableEpoch === undefined;
}

import { selectBatches, type SelectedBatches } from '@milena/mirror';
import { failure, minOffset, success, type Offset, type Result, type TopicPartition, type Uuid } from '@milena/model';
import type { EpochEnd } from '@milena/replication';
import type { Partition } from '../partition/partition';

/** How far a leader may run ahead of its high watermark. Followers that never reach its end would leave the ISR. */
const UNREPLICATED_BYTES_MAX = 16 * 1024 * 1024;

/** Why the leader of a mirror partition must not fetch now. The fetcher checks again before each fetch. */
export type MirrorBlocker = 'not-leader' | 'under-min-isr' | 'disk-full' | 'syncing' | 'replicating';

/**
 * A partition of a read-only mirror topic that this broker leads, in one leader epoch (decision 88). Once that epoch has
 * ended, every write fails with NOT_LEADER_OR_FOLLOWER. A write that fails on disk returns KAFKA_STORAGE_ERROR.
 */
export class MirrorLeader {
  readonly topicId: Uuid;
  readonly topicPartition: TopicPartition;
  readonly leaderEpoch: number;

  constructor(readonly partition: Partition) {
    this.topicId = partition.topicId;
    this.topicPartition = partition.topicPartition;
    this.leaderEpoch = partition.leader.leaderEpoch;
  }

  /** Whether this broker still leads the partition in `leaderEpoch`, and the topic is still read-only. */
  get isCurrent(): boolean {
    const { leaderState, settings } = this.partition;
    return leaderState?.leaderEpoch === this.leaderEpoch && settings.isReadOnlyMirror;
  }

  get logStartOffset(): Offset {
    return this.partition.log.logStartOffset;
  }

  /** The offset to fetch next. */
  get logEndOffset(): Offset {
    return this.partition.log.logEndOffset;
  }

  /** The source's leader epoch of the last batch, for `lastFetchedEpoch`; -1 if the log has none. */
  get lastEpoch(): number {
    return this.partition.log.latestEpoch;
  }

  get highWatermark(): Offset {
    return this.partition.readableEnd('uncommitted');
  }

  get lastStableOffset(): Offset {
    return this.partition.readableEnd('committed');
  }

  /** A timestamp that no mirrored record exceeds, or -1 if no record has one. */
  get maxTimestamp(): number {
    return this.partition.log.maxTimestamp;
  }

  /** The epoch history: pass this object to `truncationOffset` to find where the log diverges from the source's. */
  endOffsetForEpoch(epoch: number): EpochEnd {
    return this.partition.log.endOffsetForEpoch(epoch);
  }

  /** Undefined if the leader may fetch from the source now. */
  get blocker(): MirrorBlocker | undefined {
    const { leaderState, directory, asLeader } = this.partition;
    if (!this.isCurrent) return 'not-leader';
    if (leaderState?.hasMinIsr !== true) return 'under-min-isr';
    if (directory.diskSpace.isFull) return 'disk-full';
    if (asLeader.isSyncingTruncation) return 'syncing';
    return asLeader.unreplicatedBytes >= UNREPLICATED_BYTES_MAX ? 'replicating' : undefined;
  }

  /**
   * Appends the records of a fetch from `logEndOffset` unchanged, up to the first batch that is incomplete or has an
   * obstacle. It does not retain `records`. If a CRC is wrong, it appends nothing and returns CORRUPT_MESSAGE.
   */
  append(records: Buffer): Result<SelectedBatches> {
    if (!this.isCurrent) return NOT_LEADER;
    const { directory, asLeader } = this.partition;
    const selected = selectBatches(records, this);
    if (selected.bytes === 0) return success(selected);
    if (asLeader.isSyncingTruncation) return failure('KAFKA_STORAGE_ERROR', 'A truncation is not yet durable.');
    if (!directory.diskSpace.admitProduced(selected.bytes))
      return failure('KAFKA_STORAGE_ERROR', 'The disk of the log directory is full.');
    const appended = asLeader.appendMirrored(records.subarray(0, selected.bytes));
    return appended.ok ? success(selected) : appended;
  }

  /** Deletes the committed records below the source's log start offset. It costs nothing if there are none. */
  followLogStart(sourceLogStartOffset: Offset): Result<void> {
    if (!this.isCurrent) return NOT_LEADER;
    const before = minOffset(sourceLogStartOffset, this.highWatermark);
    const deleted = before > this.logStartOffset ? this.partition.deleteRecordsBefore(before) : undefined;
    return deleted?.ok === false ? deleted : success(undefined);
  }

  /**
   * Deletes all records, and restarts the log at `startOffset`, which may be inside the next batch. Followers do the
   * same. Returns OFFSET_OUT_OF_RANGE unless `startOffset` is above the log end offset.
   */
  restartAt(startOffset: Offset): Result<void> {
    if (!this.isCurrent) return NOT_LEADER;
    if (startOffset > this.logEndOffset) return this.partition.asLeader.restartAt(startOffset);
    return failure(
      'OFFSET_OUT_OF_RANGE',
      `Offset ${startOffset} is not above the log end offset ${this.logEndOffset}.`,
    );
  }
}

const NOT_LEADER = failure('NOT_LEADER_OR_FOLLOWER', 'This broker no longer leads the mirror partition in this epoch.');

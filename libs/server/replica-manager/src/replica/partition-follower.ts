import { isInternalTopic } from '@milena/metadata';
import {
  failure,
  invariant,
  minOffset,
  NO_NODE,
  offset,
  success,
  ZERO_OFFSET,
  type Offset,
  type Result,
} from '@milena/model';
import { followerHighWatermark, type ReplicaFetchResult } from '@milena/replication';
import type { LocalReplica } from './local-replica';

/** The follower role of a partition: appends what the leader sends, and truncates where the logs diverge. */
export class PartitionFollower {
  /** The minimum clean offset that the current leader last sent. */
  leaderMinCleanOffset = ZERO_OFFSET;
  /** The leader from which this process has copied the entire log, until another broker leads. */
  #copySourceId: number | undefined;

  constructor(private readonly replica: LocalReplica) {}

  /** Takes note of the leader in the latest metadata. */
  leaderIs(leaderId: number): void {
    if (leaderId !== NO_NODE && leaderId !== this.#copySourceId) this.#copySourceId = undefined;
  }

  /**
   * Appends fetched records and adopts the leader's high watermark and log start offset. Returns KAFKA_STORAGE_ERROR
   * while the disk is full: the replica then falls behind and leaves the ISR, but still adopts the log start offset,
   * which frees space. A log that the leader's records cannot continue is emptied instead.
   */
  append(records: Buffer, leader: ReplicaFetchResult): Result<void> {
    const { replica } = this;
    const { log, options } = replica;
    invariant(replica.leaderState === undefined, 'a leader must not append fetched records', options.topicPartition);
    this.leaderMinCleanOffset = leader.minCleanOffset;
    replica.newProducers.leaderReported(leader.firstNewProducerId);
    if (this.#mustCopyAgain(leader)) return this.#startCopy(leader);
    const isTaken = this.#admit(records.length);
    const committed = replica.highWatermark;
    const outcome = replica.onLog(() => {
      if (records.length > 0 && isTaken) {
        const appended = log.appendAsFollower(records);
        if (!appended.ok) return appended;
        replica.appended(records.length);
      }
      return this.#adoptOffsets(leader);
    });
    // A new replica restarts below a batch that contains its log start offset, and may then fail to write that batch.
    if (!outcome.ok && replica.highWatermark > log.logEndOffset && replica.role === 'follower') replica.truncated();
    if (replica.highWatermark > committed) replica.highWatermarkAdvanced();
    return records.length > 0 && !isTaken
      ? failure('KAFKA_STORAGE_ERROR', 'The disk of the log directory is full.')
      : outcome;
  }

  #admit(bytes: number): boolean {
    const { directory, options, state } = this.replica;
    const { addingReplicas, isr } = state.partition;
    const isMoving = addingReplicas.includes(options.nodeId) && !isr.includes(options.nodeId);
    if (isMoving) return directory.diskSpace.admitMoved(bytes);
    return directory.diskSpace.admitReplicated(bytes) || isInternalTopic(options.topicPartition.topic);
  }

  #adoptOffsets(leader: ReplicaFetchResult): Result<void> {
    const { replica } = this;
    const { log } = replica;
    replica.followerHighWatermark = followerHighWatermark(
      replica.highWatermark,
      leader.highWatermark,
      log.logEndOffset,
    );
    if (leader.highWatermark <= log.logEndOffset) {
      // The log has all committed records again.
      replica.missingRecords?.resolve();
      replica.missingRecords = undefined;
    }
    const logStart = minOffset(offset(Math.max(0, leader.logStartOffset)), replica.highWatermark);
    const deleted = logStart > log.logStartOffset ? log.deleteRecordsBefore(logStart) : undefined;
    return deleted?.ok === false ? deleted : success(undefined);
  }

  /**
   * Whether this log may need a tombstone or a transaction marker that the leader has removed (decision 74). Below the
   * leader's purge offset, only an unbroken copy of that leader's log has nothing left to delete or to end.
   */
  #mustCopyAgain({ purgeOffset, highWatermark }: ReplicaFetchResult): boolean {
    const { log, leader } = this.replica;
    // A log that has all committed records may be needed for the next election.
    if (log.logEndOffset >= Math.min(purgeOffset, highWatermark)) return false;
    return this.#copySourceId !== leader.leaderId || log.purgeOffset < purgeOffset;
  }

  #startCopy({ logStartOffset, purgeOffset }: ReplicaFetchResult): Result<void> {
    const { log, leader, events } = this.replica;
    if (log.sizeInBytes > 0) events.onDiscarding(purgeOffset);
    this.#copySourceId = undefined;
    return this.#truncate(() => {
      log.startCopyOf({ logStartOffset: offset(Math.max(0, logStartOffset)), purgeOffset });
      this.#copySourceId = leader.leaderId;
    });
  }

  /** Truncates the log to offset `to`. */
  truncateTo(to: Offset): Result<void> {
    return this.#truncate(() => this.replica.log.truncateTo(to));
  }

  /** Truncates the log fully and restarts it at `startOffset`. */
  restartAt(startOffset: Offset): Result<void> {
    return this.#truncate(() => this.replica.log.truncateFullyAndStartAt(startOffset));
  }

  #truncate(truncateLog: () => void): Result<void> {
    const { replica } = this;
    invariant(replica.leaderState === undefined, 'a leader must not truncate its log', replica.options.topicPartition);
    return replica.onLog(() => {
      truncateLog();
      replica.truncated();
      return success(undefined);
    });
  }

  /** Returns undefined if this replica may acknowledge its entire log, and otherwise a promise for when to check again. */
  acknowledgeable(): Promise<void> | undefined {
    return this.replica.acknowledged.settled();
  }
}

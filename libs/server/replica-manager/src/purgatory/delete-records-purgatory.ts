import {
  errorInfo,
  failure,
  hasRemoteRecords,
  NO_EPOCH,
  offset,
  success,
  type Offset,
  type Result,
} from '@milena/model';
import type { Clock, Timers } from '@milena/platform';
import { Purgatory } from './purgatory';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import type { LeaderDeletion } from '../partition/record-deletion';

/** Maximum number of waiting deletions. A further one times out at once, and its client retries. */
const WAITING_MAX = 100_000;

export interface DeleteRecordsPurgatoryOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly hosted: HostedPartitions;
  /** Whether a broker is registered and unfenced according to the latest metadata. */
  readonly isAlive: (brokerId: number) => boolean;
}

/**
 * Delays DeleteRecords until the low watermark has reached the requested offset (KIP-107). The low watermark is the
 * smallest log start offset among the replicas on live brokers and the remote log, so a new leader does not serve the records again.
 */
export class DeleteRecordsPurgatory {
  readonly #waiting: Purgatory<Partition | 'metadata'>;

  constructor(private readonly options: DeleteRecordsPurgatoryOptions) {
    this.#waiting = new Purgatory(options, WAITING_MAX);
  }

  /** Implements `ReplicaManager.awaitLowWatermark`. */
  async awaitLowWatermark(deletion: LeaderDeletion, deadlineMs: number): Promise<Result<Offset>> {
    const { hosted, clock, isAlive } = this.options;
    for (;;) {
      const lookup = hosted.find(deletion.topicPartition, deletion.topicId);
      if (!lookup.found) return failure(lookup.error, errorInfo(lookup.error).text);
      const { partition } = lookup;
      const error = partition.leaderError(NO_EPOCH);
      if (error !== undefined) return failure(error, errorInfo(error).text);
      const followers = partition.leaderState?.followerLogStartOffsets(isAlive) ?? [];
      const { remoteLog } = partition.tiering;
      // A replica that has lost its disk gets its log start offset from the remote log.
      const remoteStart = remoteLog === undefined || !hasRemoteRecords(remoteLog) ? Infinity : remoteLog.startOffset;
      const lowWatermark = Math.min(partition.log.logStartOffset, remoteStart, ...followers);
      if (lowWatermark >= deletion.before) return success(offset(lowWatermark));
      const waitMs = deadlineMs - clock.monotonicMs();
      if (waitMs <= 0 || this.#waiting.size >= WAITING_MAX) {
        const lagging = remoteStart < deletion.before ? 'the remote log' : 'a live follower';
        return failure('REQUEST_TIMED_OUT', `the leader has deleted the records, but ${lagging} has not yet`);
      }
      await new Promise<void>((resolve) => this.#waiting.park([partition, 'metadata'], { waitMs }, resolve));
    }
  }

  /** Checks the requests again that wait for a partition, or for any if the metadata has changed. */
  changed(source: Partition | 'metadata'): void {
    this.#waiting.changed(source);
  }

  /** Ends the waits. The partitions must have been closed before. */
  close(): void {
    this.#waiting.close();
  }
}

import { exponentialBackoffMs, offset, success, type Offset, type Result } from '@milena/model';
import type { Logger } from '@milena/platform';
import {
  outOfRangeAction,
  truncationOffset,
  type EpochEnd,
  type ReplicaFetchPartition,
  type ReplicaFetchResult,
} from '@milena/replication';
import type { Partition } from '../partition/partition';
import type { ReplicaThrottle } from '../throttle/replica-throttle';
import { QUOTA_RECHECK_MS } from '../throttle/replication-quota';

const FIRST_BACKOFF_MS = 10;
/** A partition is logged once, after this many failures in a row. A single failure is usual during a leader change. */
const FAILURES_TO_WARN = 5;
/** Interval at which a follower checks whether its log has restarted at the remote end. */
const RESTART_RECHECK_MS = 50;
/** Size of a throttled replica's first fetch. It is small, so that many empty partitions do not use up the quota. */
const FIRST_THROTTLED_BYTES = 16 * 1024;

/** The settings that all partitions of a replica fetcher share. */
export interface FetchedPartitionOptions {
  /** Maximum bytes per fetch (`replica.fetch.max.bytes`). */
  readonly maxBytes: number;
  readonly backoffMaxMs: number;
  readonly logger: Logger;
  /** Creates the follower throttle of a partition. */
  readonly throttleOf: (partition: Partition) => ReplicaThrottle;
  /** Called when a partition that has waited for the reads of a truncation can be fetched again. */
  readonly onTruncationPrepared: () => void;
}

/** When a follower fetches a partition next: at once (`again`), after a backoff (`later`), or `never`. */
export type NextFetch = 'again' | 'later' | 'never';

/** The fetch state and backoff of one followed partition. Each leader epoch gets a new instance. */
export class FetchedPartition {
  readonly leaderEpoch: number;
  /** The fetch position last sent to the leader, and the number of the first request that contained it. */
  #sentPosition = { since: Infinity, fetchOffset: -1, lastFetchedEpoch: -1 };
  #failures = 0;
  #hasWarned = false;
  #isPreparingTruncation = false;
  #leaderHighWatermark = -1;
  #backoffEndMs = Number.NEGATIVE_INFINITY;
  #readyAtMs = Number.NEGATIVE_INFINITY;
  readonly #throttle: ReplicaThrottle;

  constructor(
    readonly partition: Partition,
    private readonly options: FetchedPartitionOptions,
  ) {
    this.#throttle = options.throttleOf(partition);
    this.leaderEpoch = partition.leader.leaderEpoch;
  }

  /** Monotonic time at which to try again after `buildRequest` returned undefined. */
  get readyAtMs(): number {
    return this.#readyAtMs;
  }

  /** Records between this replica's log end offset and the high watermark that the leader last reported. */
  get lag(): number {
    return Math.max(0, this.#leaderHighWatermark - this.partition.log.logEndOffset);
  }

  /** Builds this partition's entry for request number `request`; undefined while it backs off, is throttled or waits for its disk. */
  buildRequest(request: number, nowMs: number): ReplicaFetchPartition | undefined {
    // The fetch offset is an acknowledgement.
    if (this.partition.asFollower.acknowledgeable() !== undefined || this.#isPreparingTruncation) {
      this.#readyAtMs = Infinity;
      return undefined;
    }
    if (this.partition.tiering.delaysFetch(nowMs)) this.#backoffEndMs = nowMs + RESTART_RECHECK_MS;
    const isBackingOff = this.#backoffEndMs > nowMs;
    const maxBytes = isBackingOff ? undefined : this.#allowedBytes();
    if (maxBytes === undefined) {
      this.#readyAtMs = isBackingOff ? this.#backoffEndMs : nowMs + QUOTA_RECHECK_MS;
      return undefined;
    }
    const { log, topicId, topicPartition } = this.partition;
    const { logEndOffset: fetchOffset, latestEpoch: lastFetchedEpoch, logStartOffset } = log;
    if (!this.#isAtSentPosition()) this.#sentPosition = { since: request, fetchOffset, lastFetchedEpoch };
    return {
      topicId,
      partition: topicPartition.partition,
      currentLeaderEpoch: this.leaderEpoch,
      fetchOffset,
      lastFetchedEpoch,
      logStartOffset,
      cleanOffset: log.cleanOffset,
      localLogStartOffset: this.partition.tiering.finalLocalStart,
      maxBytes,
    };
  }

  /** Returns the bytes that the next fetch may request; undefined if the follower throttle delays it. */
  #allowedBytes(): number | undefined {
    const { maxBytes } = this.options;
    if (!this.#throttle.refresh()) return maxBytes;
    const lag = this.#leaderHighWatermark < 0 ? undefined : this.lag;
    if (lag === 0 || this.partition.isInSyncFollower) {
      this.#throttle.release();
      return maxBytes;
    }
    const bytesMax = lag === undefined ? Math.min(maxBytes, FIRST_THROTTLED_BYTES) : maxBytes;
    return this.#throttle.allowance({ bytesMax, lag });
  }

  #isAtSentPosition(): boolean {
    const { logEndOffset, latestEpoch } = this.partition.log;
    return this.#sentPosition.fetchOffset === logEndOffset && this.#sentPosition.lastFetchedEpoch === latestEpoch;
  }

  /**
   * Handles this partition's result for request number `request`. A result for an outdated fetch position is ignored.
   */
  handleResult(request: number, result: ReplicaFetchResult, nowMs: number): NextFetch {
    const { partition } = this;
    this.#throttle.replicated(result.records.length);
    if (partition.role !== 'follower' || partition.leader.leaderEpoch !== this.leaderEpoch) return 'never';
    if (request < this.#sentPosition.since || !this.#isAtSentPosition() || partition.log.isRestarting) return 'again';
    const outcome = this.#apply(result);
    // A follower that waits for the object store must not look as if it had no lag.
    if (outcome.ok || result.error === 'OFFSET_MOVED_TO_TIERED_STORAGE')
      this.#leaderHighWatermark = Math.max(this.#leaderHighWatermark, result.highWatermark);
    if (outcome.ok) {
      this.#failures = 0;
      this.#hasWarned = false;
      return 'again';
    }
    const backoff = { initialMs: FIRST_BACKOFF_MS, maxMs: this.options.backoffMaxMs };
    this.#backoffEndMs = nowMs + exponentialBackoffMs(backoff, this.#failures);
    this.#failures += 1;
    // The leader logs its own errors, and the log directory its disk errors.
    const { code, message } = outcome.error;
    const isLocal = result.error === 'NONE' || result.error === 'OFFSET_OUT_OF_RANGE';
    if (this.#failures >= FAILURES_TO_WARN && !this.#hasWarned && isLocal && code !== 'KAFKA_STORAGE_ERROR') {
      this.#hasWarned = true;
      const { leaderId } = partition.leader;
      this.options.logger.warn('failed to replicate partition, retrying', {
        ...partition.topicPartition,
        leaderId,
        error: code,
        reason: message,
      });
    }
    return 'later';
  }

  #apply(result: ReplicaFetchResult): Result<unknown> {
    const { partition } = this;
    const { divergingEpoch, error } = result;
    if (error === 'OFFSET_OUT_OF_RANGE') return this.#outOfRange(result);
    if (error === 'OFFSET_MOVED_TO_TIERED_STORAGE') partition.tiering.offsetMoved(result.logStartOffset);
    if (error !== 'NONE') return { ok: false, error: { code: error, message: 'The leader rejected the fetch.' } };
    if (divergingEpoch !== undefined) return this.#truncate(divergingEpoch);
    return partition.asFollower.append(result.records, result);
  }

  #truncate(divergingEpoch: EpochEnd): Result<unknown> {
    const { partition } = this;
    const before = { end: partition.log.logEndOffset, epoch: partition.log.latestEpoch };
    const to = truncationOffset(partition.log, divergingEpoch);
    if (this.#waitsForTruncation(to)) return success(undefined);
    const truncated = partition.asFollower.truncateTo(to);
    const { logEndOffset, latestEpoch } = partition.log;
    if (!truncated.ok || logEndOffset < before.end || latestEpoch < before.epoch) return truncated;
    return {
      ok: false,
      error: {
        code: 'OFFSET_OUT_OF_RANGE',
        message: 'The leader reported a diverging epoch, but there is nothing to truncate.',
      },
    };
  }

  /**
   * Whether a truncation must first read from the disk. The response is then dropped, and the partition is fetched again
   * after those reads, so that only a current leader's response ever truncates the log.
   */
  #waitsForTruncation(to: Offset): boolean {
    const prepared = this.partition.log.prepareTruncation(to);
    if (prepared === undefined) return false;
    this.#isPreparingTruncation = true;
    void prepared.then(() => {
      this.#isPreparingTruncation = false;
      this.options.onTruncationPrepared();
    });
    return true;
  }

  #outOfRange({ logStartOffset, logEndOffset }: ReplicaFetchResult): Result<unknown> {
    if (logStartOffset < 0 || logEndOffset < 0) {
      return {
        ok: false,
        error: { code: 'OFFSET_OUT_OF_RANGE', message: 'The leader did not return its log start and end offsets.' },
      };
    }
    const leader = { logStartOffset: offset(logStartOffset), logEndOffset: offset(logEndOffset) };
    const action = outOfRangeAction(this.partition.log, leader);
    switch (action.kind) {
      case 'truncate-to':
        if (this.#waitsForTruncation(action.offset)) return success(undefined);
        return this.partition.asFollower.truncateTo(action.offset);
      case 'restart-at':
        return this.partition.asFollower.restartAt(action.offset);
      case 'continue':
        return {
          ok: false,
          error: { code: 'OFFSET_OUT_OF_RANGE', message: "The last fetched epoch is not in the leader's log." },
        };
    }
  }
}

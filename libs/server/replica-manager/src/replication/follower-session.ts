import type { LazyBytes } from '@milena/bytes';
import { replicaFetchRpc } from '@milena/cluster-protocol';
import type { Clock } from '@milena/platform';
import type { ReplicaFetchPartition, ReplicaFetchRequest, ReplicaFetchResult } from '@milena/replication';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import type { CopyingBudget } from '../partition/read-records';
import type { ReplicaThrottle } from '../throttle/replica-throttle';
import type { ReplicationThrottles } from '../throttle/replication-throttles';
import { CatchUpReads } from './catch-up-reads';
import { IncrementalFetchState } from './incremental-fetch-state';
import { MirroredTails } from './mirrored-tails';
import { validateFollowerPosition, readForFollower, replicaResult } from './read-for-follower';

/**
 * Partitions with records in one response. The leader reads them in one step, and the follower appends them in one. The
 * others come first in the next response, as they do when a response reaches its size limit.
 */
export const PARTITIONS_WITH_RECORDS_MAX = 250;

/** The result of reading one partition at a follower's fetch position. */
export interface PositionRead {
  readonly partition: Partition;
  readonly position: ReplicaFetchPartition;
  readonly result: ReplicaFetchResult<Buffer | LazyBytes>;
}

export interface FollowerSessionOptions {
  readonly hosted: HostedPartitions;
  readonly throttles: ReplicationThrottles;
  readonly clock: Clock;
  /** Whether the stream has `sendParts`. */
  readonly defersLargeBatch: boolean;
  readonly sendsFileRanges: boolean;
  /** Called when a partition that a throttle or a disk read delayed can be read. */
  readonly onReadable: () => void;
}

/**
 * A follower's fetch session on one stream: its fetch position in each partition (decision 54). A position is retained
 * until a response includes its partition or the follower sends a new one. A partition with nothing to return and no
 * effect on the ISR or high watermark is idle, and requests skip it.
 */
export class FollowerSession {
  readonly #positions = new Map<Partition, ReplicaFetchPartition>();
  /** The positions of the partitions that are not idle, in the order in which they are served. */
  #active = new Map<Partition, ReplicaFetchPartition>();
  readonly #incremental = new IncrementalFetchState();
  readonly #throttles = new WeakMap<Partition, ReplicaThrottle>();
  readonly #tails = new MirroredTails();
  readonly #catchUp = new CatchUpReads(() => this.options.onReadable());

  constructor(private readonly options: FollowerSessionOptions) {}

  /**
   * Stores the fetch positions of a request. Returns error results for the partitions that this broker does not host.
   */
  updatePositions({ isIncremental, partitions }: ReplicaFetchRequest): readonly ReplicaFetchResult[] {
    if (!isIncremental) this.clear();
    const notHosted: ReplicaFetchResult[] = [];
    for (const position of partitions) {
      const partition = this.options.hosted.byId(position.topicId, position.partition);
      if (partition === undefined) {
        notHosted.push(replicaResult(position, { error: 'UNKNOWN_TOPIC_ID' }));
        continue;
      }
      this.#positions.set(partition, position);
      this.#active.set(partition, position);
    }
    return notHosted;
  }

  /** Drops the positions of the follower's stalled replicas, which would let them rejoin the ISR, and notifies their leaders. */
  dropStalled({ replicaId, stalledReplicas }: ReplicaFetchRequest): void {
    for (const { topicId, partition: index } of stalledReplicas ?? []) {
      const partition = this.options.hosted.byId(topicId, index);
      if (partition === undefined) continue;
      this.#positions.delete(partition);
      this.#active.delete(partition);
      partition.asLeader.followerStalled(replicaId);
    }
  }

  clear(): void {
    this.#positions.clear();
    this.#active.clear();
  }

  /** Marks a partition as no longer idle. Returns false if the session has no position for it. */
  wake(partition: Partition): boolean {
    const position = this.#positions.get(partition);
    if (position !== undefined) this.#active.set(partition, position);
    return position !== undefined;
  }

  wakeAll(): void {
    this.#active = new Map(this.#positions);
  }

  /** Counts the fetch offsets as acknowledgements, unless the result is an error or a diverging epoch (KAFKA-13141). */
  acknowledgePositions({ replicaId, brokerEpoch }: ReplicaFetchRequest): void {
    for (const [partition, position] of this.#active) {
      if (validateFollowerPosition(partition, replicaId, position, this.#tails) !== undefined) continue;
      const { fetchOffset, logStartOffset, cleanOffset, localLogStartOffset } = position;
      partition.asLeader.followerFetched({
        replicaId,
        brokerEpoch,
        fetchOffset,
        logStartOffset,
        cleanOffset,
        localLogStartOffset,
      });
      if (this.#isIdle(partition, position, replicaId)) this.#active.delete(partition);
    }
  }

  /**
   * Reads all partitions that are not idle. `lend` provides the memory of the response, as `ChannelStream.lend` does.
   * The records are read to their place in it, and are valid until it is reused.
   */
  read({ replicaId, maxBytes }: ReplicaFetchRequest, lend: (bytes: number) => Buffer): readonly PositionRead[] {
    this.#catchUp.dropUnwanted();
    const { defersLargeBatch, sendsFileRanges } = this.options;
    const read: PositionRead[] = [];
    let bytes = 0;
    let partitionsLeft = PARTITIONS_WITH_RECORDS_MAX;
    const allocate = (count: number): Buffer => {
      const start = replicaFetchRpc.recordsPosition + bytes;
      return lend(start + count).subarray(start);
    };
    for (const [partition, position] of this.#active) {
      const budget = {
        bytes: partitionsLeft > 0 ? maxBytes - bytes : 0,
        minOneBatch: bytes === 0,
        allocate,
        defersLargeBatch,
        sendsFileRanges,
      };
      const result =
        validateFollowerPosition(partition, replicaId, position, this.#tails) ??
        readForFollower(
          partition,
          position,
          this.#throttled(budget, { partition, position, replicaId }),
          this.#catchUp,
        );
      bytes += result.records.length;
      if (result.records.length > 0) partitionsLeft -= 1;
      read.push({ partition, position, result });
    }
    return read;
  }

  /** Returns the results that the response must include, records them as sent, and drops their positions. */
  takeChangedResults(read: readonly PositionRead[]): readonly ReplicaFetchResult<Buffer | LazyBytes>[] {
    const changed: ReplicaFetchResult<Buffer | LazyBytes>[] = [];
    for (const { partition, position, result } of read) {
      if (!this.#incremental.mustRespond(partition, position, result)) continue;
      changed.push(result);
      if (result.records.length > 0) this.#throttles.get(partition)?.replicated(result.records.length);
      if (result.records.length > 0 || result.error !== 'NONE') this.#catchUp.sent(partition, position);
      this.#positions.delete(partition);
      this.#active.delete(partition);
    }
    return changed;
  }

  /** Whether a result has a high watermark that the follower has not been sent yet. */
  hasNewHighWatermark(read: readonly PositionRead[]): boolean {
    return read.some(({ partition, result }) => result.highWatermark > this.#incremental.sentHighWatermark(partition));
  }

  /**
   * Whether a follower that is joining the ISR of an empty partition has not been sent `firstNewProducerId` yet. A
   * reassignment may elect that follower before a delayed response would reach it.
   */
  isJoiningEmptyPartition({ replicaId }: ReplicaFetchRequest, read: readonly PositionRead[]): boolean {
    return read.some(
      ({ partition, position, result }) =>
        result.logEndOffset === 0 &&
        !partition.assignment.isr.includes(replicaId) &&
        !this.#incremental.wasSent(partition, position, result),
    );
  }

  /** Reduces the read budget of a partition to what its throttle allows, which may be nothing. */
  #throttled(
    budget: CopyingBudget,
    { partition, position, replicaId }: Omit<PositionRead, 'result'> & { readonly replicaId: number },
  ): CopyingBudget {
    const { throttles, onReadable, clock } = this.options;
    let throttle = this.#throttles.get(partition);
    if (throttle === undefined) {
      throttle = throttles.forReplica(partition, replicaId, onReadable);
      this.#throttles.set(partition, throttle);
    }
    if (!throttle.refresh()) return budget;
    if (partition.leaderState?.mayThrottle(replicaId, partition.log.logEndOffset, clock.monotonicMs()) !== true) {
      throttle.release();
      return budget;
    }
    const bytes = throttle.allowance({
      bytesMax: position.maxBytes,
      lag: partition.highWatermark - position.fetchOffset,
    });
    if (bytes === undefined) return { ...budget, bytes: 0, minOneBatch: false };
    return { ...budget, bytes: Math.min(budget.bytes, bytes) };
  }

  /** Whether a partition is idle: the follower is in the ISR, has all records, and knows that they are committed. */
  #isIdle(partition: Partition, position: ReplicaFetchPartition, replicaId: number): boolean {
    const { highWatermark, leaderState, log } = partition;
    const { logStartOffset, logEndOffset } = log;
    if (position.fetchOffset < logEndOffset || highWatermark < logEndOffset) return false;
    const offsets = { highWatermark, logStartOffset, logEndOffset, minCleanOffset: partition.minCleanOffset };
    const isKnown = this.#incremental.wasSent(partition, position, offsets);
    return isKnown && leaderState?.isr.includes(replicaId) === true;
  }
}

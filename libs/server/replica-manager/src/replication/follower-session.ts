import type { ReplicaFetchPartition, ReplicaFetchRequest, ReplicaFetchResult } from '@milena/replication';
import type { ReadArena } from '../fetch/read-arena';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import { IncrementalFetchState } from './incremental-fetch-state';
import { validateFollowerPosition, readForFollower, replicaResult } from './read-for-follower';

/** The result of reading one partition at a follower's fetch position. */
export interface PositionRead {
  readonly partition: Partition;
  readonly position: ReplicaFetchPartition;
  readonly result: ReplicaFetchResult;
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

  constructor(private readonly hosted: HostedPartitions) {}

  /**
   * Stores the fetch positions of a request. Returns error results for the partitions that this broker does not host.
   */
  updatePositions({ isIncremental, partitions }: ReplicaFetchRequest): readonly ReplicaFetchResult[] {
    if (!isIncremental) this.clear();
    return partitions.flatMap((position) => {
      const partition = this.hosted.byId(position.topicId, position.partition);
      if (partition === undefined) return [replicaResult(position, { error: 'UNKNOWN_TOPIC_ID' })];
      this.#positions.set(partition, position);
      this.#active.set(partition, position);
      return [];
    });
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
      if (validateFollowerPosition(partition, replicaId, position) !== undefined) continue;
      partition.followerFetched({ replicaId, brokerEpoch, fetchOffset: position.fetchOffset });
      if (this.#isIdle(partition, position, replicaId)) this.#active.delete(partition);
    }
  }

  /** Reads all partitions that are not idle. The records are valid until the arena is reused. */
  read({ replicaId, maxBytes }: ReplicaFetchRequest, arena: ReadArena): readonly PositionRead[] {
    arena.reset();
    let bytes = 0;
    return Array.from(this.#active, ([partition, position]) => {
      const budget = { bytes: maxBytes - bytes, minOneBatch: bytes === 0, allocate: arena.take };
      const result =
        validateFollowerPosition(partition, replicaId, position) ?? readForFollower(partition, position, budget);
      bytes += result.records.length;
      return { partition, position, result };
    });
  }

  /** Returns the results that the response must include, records them as sent, and drops their positions. */
  takeChangedResults(read: readonly PositionRead[]): readonly ReplicaFetchResult[] {
    const changed = read.filter(({ partition, position, result }) =>
      this.#incremental.mustRespond(partition, position, result),
    );
    for (const { partition } of changed) {
      this.#positions.delete(partition);
      this.#active.delete(partition);
    }
    return changed.map(({ result }) => result);
  }

  /** Whether a partition is idle: the follower is in the ISR, has all records, and knows that they are committed. */
  #isIdle(partition: Partition, position: ReplicaFetchPartition, replicaId: number): boolean {
    const { highWatermark, leaderState, log } = partition;
    const { logStartOffset, logEndOffset } = log;
    if (position.fetchOffset < logEndOffset || highWatermark < logEndOffset) return false;
    const isKnown = this.#incremental.wasSent(partition, position, { highWatermark, logStartOffset, logEndOffset });
    return isKnown && leaderState?.isr.includes(replicaId) === true;
  }
}

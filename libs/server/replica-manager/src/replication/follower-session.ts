import type { ReplicaFetchPartition, ReplicaFetchRequest, ReplicaFetchResult } from '@milena/replication';
import type { ReadArena } from '../fetch/read-arena';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import { FollowerNews } from './follower-news';
import { followerObjection, readForFollower, replicaResult } from './read-for-follower';

/** What was read for a follower at one of its positions. */
export interface PositionRead {
  readonly partition: Partition;
  readonly position: ReplicaFetchPartition;
  readonly result: ReplicaFetchResult;
}

/**
 * Where a follower reads in the partitions of this leader, as it said on one stream (decision 54). A position holds until an
 * answer names its partition, or the follower says another one. One at which there is nothing to tell and nothing to decide
 * rests: requests do not look at it.
 */
export class FollowerSession {
  readonly #positions = new Map<Partition, ReplicaFetchPartition>();
  /** Those that do not rest, in the order in which they are served. */
  #awake = new Map<Partition, ReplicaFetchPartition>();
  readonly #news = new FollowerNews();

  constructor(private readonly hosted: HostedPartitions) {}

  /** Takes in the positions of a request; gives the answers to those of partitions that are not here. */
  take({ isIncremental, partitions }: ReplicaFetchRequest): readonly ReplicaFetchResult[] {
    if (!isIncremental) this.clear();
    return partitions.flatMap((position) => {
      const partition = this.hosted.byId(position.topicId, position.partition);
      if (partition === undefined) return [replicaResult(position, { error: 'UNKNOWN_TOPIC_ID' })];
      this.#positions.set(partition, position);
      this.#awake.set(partition, position);
      return [];
    });
  }

  clear(): void {
    this.#positions.clear();
    this.#awake.clear();
  }

  /** Something happened to a partition; false when the follower has no position in it. */
  wake(partition: Partition): boolean {
    const position = this.#positions.get(partition);
    if (position !== undefined) this.#awake.set(partition, position);
    return position !== undefined;
  }

  wakeAll(): void {
    this.#awake = new Map(this.#positions);
  }

  /** Counts positions as acknowledgements, unless the answer is an error or a divergence (KAFKA-13141). */
  count({ replicaId, brokerEpoch }: ReplicaFetchRequest): void {
    for (const [partition, position] of this.#awake) {
      if (followerObjection(partition, replicaId, position) !== undefined) continue;
      partition.followerFetched({ replicaId, brokerEpoch, fetchOffset: position.fetchOffset });
      if (this.#mayRest(partition, position, replicaId)) this.#awake.delete(partition);
    }
  }

  /** What there is for the follower now; records are valid until the arena is used again. */
  read({ replicaId, maxBytes }: ReplicaFetchRequest, arena: ReadArena): readonly PositionRead[] {
    arena.reset();
    let bytes = 0;
    return Array.from(this.#awake, ([partition, position]) => {
      const budget = { bytes: maxBytes - bytes, minOneBatch: bytes === 0, allocate: arena.take };
      const result = followerObjection(partition, replicaId, position) ?? readForFollower(partition, position, budget);
      bytes += result.records.length;
      return { partition, position, result };
    });
  }

  /** What of it is news, which counts as told. */
  tell(read: readonly PositionRead[]): readonly ReplicaFetchResult[] {
    const news = read.filter(({ partition, position, result }) => this.#news.isNews(partition, position, result));
    for (const { partition } of news) {
      this.#positions.delete(partition);
      this.#awake.delete(partition);
    }
    return news.map(({ result }) => result);
  }

  /** The follower is in sync, has all records, and knows that they are committed. */
  #mayRest(partition: Partition, position: ReplicaFetchPartition, replicaId: number): boolean {
    const { highWatermark, leaderState, log } = partition;
    const { logStartOffset, logEndOffset } = log;
    if (position.fetchOffset < logEndOffset || highWatermark < logEndOffset) return false;
    const isKnown = this.#news.isKnown(partition, position, { highWatermark, logStartOffset, logEndOffset });
    return isKnown && leaderState?.isr.includes(replicaId) === true;
  }
}

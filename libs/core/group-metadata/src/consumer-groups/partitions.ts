import type { Uuid } from '@milena/model';

/** The partitions of one topic: a set, or a map keyed by partition. */
interface PartitionKeys {
  readonly size: number;
  has(partition: number): boolean;
  keys(): Iterable<number>;
}

/** Partitions by topic id. Topics without partitions are omitted. */
export type Partitions = ReadonlyMap<Uuid, ReadonlySet<number>>;
/** Partitions that a member owns, each with the epoch in which it was assigned (KIP-1251). */
export type OwnedPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;
type AnyPartitions = ReadonlyMap<Uuid, PartitionKeys>;

/** No partitions. */
export const NO_PARTITIONS: Partitions & OwnedPartitions = new Map<Uuid, never>();

/** Iterates over all pairs of topic id and partition. */
export function* eachPartition(partitions: AnyPartitions): Iterable<readonly [topicId: Uuid, partition: number]> {
  for (const [topicId, ofTopic] of partitions) for (const partition of ofTopic.keys()) yield [topicId, partition];
}

/** Whether `partitions` contains the given partition. */
export function includesPartition(partitions: AnyPartitions, topicId: Uuid, partition: number): boolean {
  return partitions.get(topicId)?.has(partition) === true;
}

/** Whether `part` is a subset of `superset`. */
export function isPartitionSubset(part: AnyPartitions, superset: AnyPartitions): boolean {
  for (const [topicId, partition] of eachPartition(part))
    if (!includesPartition(superset, topicId, partition)) return false;
  return true;
}

/** Whether two assignments contain the same partitions. */
export function hasSamePartitions(left: AnyPartitions, right: AnyPartitions): boolean {
  return isPartitionSubset(left, right) && isPartitionSubset(right, left);
}

/** Builds a map of partitions by topic id, with a value for each partition. */
export class PartitionsBuilder<T> {
  readonly #topics = new Map<Uuid, Map<number, T>>();

  set(topicId: Uuid, partition: number, value: T): void {
    const partitions = this.#topics.get(topicId);
    if (partitions === undefined) this.#topics.set(topicId, new Map([[partition, value]]));
    else partitions.set(partition, value);
  }

  get isEmpty(): boolean {
    return this.#topics.size === 0;
  }

  finish(): ReadonlyMap<Uuid, ReadonlyMap<number, T>> {
    return this.#topics;
  }
}

import type { Uuid } from '@milena/model';

/** Partitions of a topic, whatever is known of each of them. */
interface PartitionKeys {
  readonly size: number;
  has(partition: number): boolean;
  keys(): Iterable<number>;
}

/** Partitions by topic id; no topic without any. */
export type Partitions = ReadonlyMap<Uuid, ReadonlySet<number>>;
/** Partitions that a member has, each with the group's epoch in which it was given (KIP-1251). */
export type HeldPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;
type AnyPartitions = ReadonlyMap<Uuid, PartitionKeys>;

/** No partitions. */
export const NO_PARTITIONS: Partitions & HeldPartitions = new Map<Uuid, never>();

/** Each partition with its topic. */
export function* eachPartition(partitions: AnyPartitions): Iterable<readonly [topicId: Uuid, partition: number]> {
  for (const [topicId, ofTopic] of partitions) for (const partition of ofTopic.keys()) yield [topicId, partition];
}

/** Whether a partition is among them. */
export function includesPartition(partitions: AnyPartitions, topicId: Uuid, partition: number): boolean {
  return partitions.get(topicId)?.has(partition) === true;
}

/** Whether everything of `part` is in `whole`. */
export function isWithin(part: AnyPartitions, whole: AnyPartitions): boolean {
  for (const [topicId, partition] of eachPartition(part))
    if (!includesPartition(whole, topicId, partition)) return false;
  return true;
}

/** Whether both have the same partitions. */
export function hasSamePartitions(left: AnyPartitions, right: AnyPartitions): boolean {
  return isWithin(left, right) && isWithin(right, left);
}

/** Gathers partitions by topic, each with what is known of it. */
export class PartitionsEdit<T> {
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

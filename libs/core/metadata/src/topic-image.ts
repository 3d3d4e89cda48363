import type { Uuid } from '@milena/model';
import type { IntTable } from './columns/int-table';
import type { PartitionLists } from './columns/partition-lists';
import { partitionInRow } from './columns/partition-table';
import type { PartitionState } from './partition-state';
import type { TopicEntry } from './topic-table';

/**
 * An immutable view of one topic in an image, with partitions 0 to partitionCount - 1. Every lookup creates a new view,
 * so compare topics by id, and detect partition changes by partition epoch.
 */
export class TopicImage {
  readonly #entry: TopicEntry;
  readonly #partitions: IntTable;
  readonly #lists: PartitionLists;

  /** For use by TopicsImage only. */
  constructor(entry: TopicEntry, partitions: IntTable, lists: PartitionLists) {
    this.#entry = entry;
    this.#partitions = partitions;
    this.#lists = lists;
  }

  get id(): Uuid {
    return this.#entry.id;
  }

  get name(): string {
    return this.#entry.name;
  }

  get partitionCount(): number {
    return this.#entry.count;
  }

  /** Whether this is an internal topic whose keys are mapped to other partitions than in Kafka (decision 75). */
  get hasLegacyKeyHash(): boolean {
    return this.#entry.hasLegacyKeyHash;
  }

  /** State of a partition; undefined when the topic has no such partition. */
  partition(index: number): PartitionState | undefined {
    if (!Number.isInteger(index) || index < 0 || index >= this.#entry.count) return undefined;
    return partitionInRow(this.#partitions, this.#lists, this.#entry.first + index);
  }

  /** The states of all partitions, in partition order. */
  *partitions(): Iterable<PartitionState> {
    const { first, count } = this.#entry;
    for (let row = first; row < first + count; row++) yield partitionInRow(this.#partitions, this.#lists, row);
  }

  /** The number of replicas of partition 0. During a reassignment, which adds replicas for a while, that of its target. */
  get replicationFactor(): number {
    const state = this.partition(0);
    return state === undefined ? 0 : state.replicas.length - state.removingReplicas.length;
  }
}

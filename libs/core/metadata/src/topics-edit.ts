import type { Map } from 'immutable';
import { invariant, type Uuid } from '@milena/model';
import type { IntTableEdit } from './columns/int-table';
import { PartitionLists } from './columns/partition-lists';
import { COLUMN, emptyPartitionTable, partitionInRow, rowOfPartition } from './columns/partition-table';
import type { PartitionState } from './partition-state';
import { TopicTable, type TopicEntry, type TopicRows, type TopicTableEdit } from './topic-table';
import { TopicsImage, type TopicsContents } from './topics-image';

/**
 * A mutable builder of the next version of a TopicsImage. A topic's rows are contiguous, so a topic that gains a
 * partition moves to the end of the table unless it is already there. Unused rows, slots and lists are removed by a
 * compacting copy once they outnumber those in use, which keeps the amortized cost per change constant.
 */
export class TopicsEdit {
  readonly #topics: TopicTableEdit;
  readonly #partitions: IntTableEdit;
  readonly #lists: PartitionLists;
  readonly #base: TopicsContents;
  readonly #replicaCounts: Map<number, number>;
  /** The change in the number of partitions that use each replica list, by list number. */
  readonly #countChanges = new globalThis.Map<number, number>();
  #partitionCount: number;
  /**
   * The most recently used topic, cached because records arrive grouped by topic. Its row range may be newer than the
   * table's.
   */
  #last: TopicEntry | undefined;
  #lastGrew = false;

  constructor(base: TopicsContents) {
    const { topics, partitions, lists, replicaCounts, partitionCount } = base;
    this.#base = base;
    this.#topics = topics.edit();
    this.#partitions = partitions.edit();
    // Start a new pool for an empty table; otherwise all clusters in a process would share that of the empty image.
    this.#lists = partitions.size === 0 ? new PartitionLists() : lists;
    this.#replicaCounts = replicaCounts;
    this.#partitionCount = partitionCount;
  }

  topic(id: Uuid): TopicEntry {
    if (this.#last?.id === id) return this.#last;
    const topic = this.#topics.byId(id);
    invariant(topic !== undefined, 'a metadata record must refer to an existing topic', { topicId: id });
    this.#flushLastTopic();
    this.#last = topic;
    return topic;
  }

  hasTopic(id: Uuid): boolean {
    return this.#last?.id === id || this.#topics.byId(id) !== undefined;
  }

  topicByName(name: string): TopicEntry | undefined {
    this.#flushLastTopic();
    return this.#topics.byName(name);
  }

  /** All topics. No topic may be added or moved during the iteration. */
  all(): Iterable<TopicEntry> {
    this.#flushLastTopic();
    return this.#topics.all();
  }

  addTopic(topic: Omit<TopicEntry, keyof TopicRows>): void {
    this.#flushLastTopic();
    this.#last = { ...topic, first: this.#partitions.size, count: 0 };
    this.#topics.add(this.#last);
  }

  removeTopic(topic: TopicEntry): void {
    for (let row = topic.first; row < topic.first + topic.count; row++) this.#countReplicas(row, -1);
    this.#partitionCount -= topic.count;
    this.#topics.remove(topic);
    this.#last = undefined;
    this.#lastGrew = false;
  }

  /** State of a partition of a topic; undefined when there is none. */
  partition({ first, count }: TopicEntry, index: number): PartitionState | undefined {
    if (!Number.isInteger(index) || index < 0 || index >= count) return undefined;
    return partitionInRow(this.#partitions, this.#lists, first + index);
  }

  /** The indexes of a topic's partitions with non-default extras: recovering, being reassigned, or with an ELR. */
  *partitionsWithExtras({ first, count }: TopicEntry): Iterable<number> {
    for (let index = 0; index < count; index++)
      if (this.#partitions.get(first + index, COLUMN.extras) !== 0) yield index;
  }

  addPartition(topic: TopicEntry, state: PartitionState): void {
    const first = topic.first + topic.count === this.#partitions.size ? topic.first : this.#moveToEnd(topic);
    const row = this.#partitions.push(rowOfPartition(this.#lists, state));
    this.#countReplicas(row, 1);
    this.#partitionCount += 1;
    if (this.#last?.id !== topic.id) this.#flushLastTopic();
    this.#last = { ...topic, first, count: topic.count + 1 };
    this.#lastGrew = true;
  }

  setPartition({ first }: TopicEntry, index: number, state: PartitionState): void {
    const row = first + index;
    const values = rowOfPartition(this.#lists, state);
    const hasMoved = values[COLUMN.replicas] !== this.#partitions.get(row, COLUMN.replicas);
    if (hasMoved) this.#countReplicas(row, -1);
    values.forEach((value, column) => this.#partitions.set(row, column, value));
    if (hasMoved) this.#countReplicas(row, 1);
  }

  /** Returns the new version. The builder must not be written afterwards. */
  apply(): TopicsImage {
    this.#flushLastTopic();
    const contents: TopicsContents = {
      ...this.#base,
      topics: this.#topics.apply(),
      partitions: this.#partitions.apply(),
      lists: this.#lists,
      partitionCount: this.#partitionCount,
      replicaCounts: this.#nextReplicaCounts(),
    };
    return new TopicsImage(needsCompaction(contents) ? compactedCopy(contents) : contents);
  }

  /** Writes the row range of the cached topic back to the topic table. */
  #flushLastTopic(): void {
    if (this.#last !== undefined && this.#lastGrew) this.#topics.place(this.#last.id, this.#last);
    this.#lastGrew = false;
  }

  #moveToEnd({ first, count }: TopicEntry): number {
    const start = this.#partitions.size;
    for (let row = first; row < first + count; row++) {
      this.#partitions.push(Object.values(COLUMN).map((column) => this.#partitions.get(row, column)));
    }
    return start;
  }

  #countReplicas(row: number, change: 1 | -1): void {
    const replicas = this.#partitions.get(row, COLUMN.replicas);
    this.#countChanges.set(replicas, (this.#countChanges.get(replicas) ?? 0) + change);
  }

  #nextReplicaCounts(): Map<number, number> {
    return this.#replicaCounts.withMutations((counts) => {
      for (const [replicas, change] of this.#countChanges) {
        for (const id of new Set(this.#lists.brokers.get(replicas))) {
          const count = (counts.get(id) ?? 0) + change;
          if (count === 0) counts.delete(id);
          else counts.set(id, count);
        }
      }
    });
  }
}

function needsCompaction(contents: TopicsContents): boolean {
  const { topics, partitions, partitionCount, lists, listsInUse, spareMax } = contents;
  const pairs = [
    [partitions.size - partitionCount, partitionCount],
    [topics.emptySlots, topics.size],
    [lists.size - listsInUse, listsInUse],
  ] as const;
  return pairs.some(([spare, inUse]) => spare > inUse + spareMax);
}

function compactedCopy(contents: TopicsContents): TopicsContents {
  const { topics, partitions, lists } = contents;
  const nextTopics = new TopicTable().edit();
  const nextPartitions = emptyPartitionTable().edit();
  const nextLists = new PartitionLists();
  for (const topic of topics.all()) {
    nextTopics.add({ ...topic, first: nextPartitions.size });
    for (let row = topic.first; row < topic.first + topic.count; row++) {
      nextPartitions.push(rowOfPartition(nextLists, partitionInRow(partitions, lists, row)));
    }
  }
  return {
    ...contents,
    topics: nextTopics.apply(),
    partitions: nextPartitions.apply(),
    lists: nextLists,
    listsInUse: nextLists.size,
  };
}

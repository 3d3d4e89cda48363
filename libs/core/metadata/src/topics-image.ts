import { Map } from 'immutable';
import { NO_NODE, type Uuid } from '@milena/model';
import type { IntTable } from './columns/int-table';
import { PartitionLists } from './columns/partition-lists';
import { COLUMN, countNonPreferredLeaders, emptyPartitionTable, rowsWhere } from './columns/partition-table';
import type { PartitionState } from './partition-state';
import { TopicImage } from './topic-image';
import { TopicTable, type TopicEntry } from './topic-table';

/** A partition together with the topic it belongs to. */
export interface HostedPartition {
  readonly topic: TopicImage;
  readonly partition: number;
  readonly state: PartitionState;
}

/** A broker's role in a partition: replica, ISR member or leader. */
export type PartitionRole = 'replica' | 'isr' | 'leader';

/** The tables behind the topics of an image. For use by TopicsImage and TopicsDelta only. */
export interface TopicsContents {
  readonly topics: TopicTable;
  /** One row per partition, contiguous per topic. Rows of deleted topics remain until the next compaction. */
  readonly partitions: IntTable;
  readonly lists: PartitionLists;
  /** The size of `lists` after the last compaction. */
  readonly listsInUse: number;
  /** By how many the unused rows, slots or list values may outnumber the used ones before a compaction. */
  readonly spareMax: number;
  readonly partitionCount: number;
  /** The number of replicas on each broker, by broker id. */
  readonly replicaCounts: Map<number, number>;
}

/**
 * The topics and partitions of an image, stored in immutable columns. A broker's partitions are found by a scan:
 * reading one 32-bit number per partition takes about a nanosecond, whereas an index with three entries per partition
 * would need more memory than the partitions themselves.
 */
export class TopicsImage {
  constructor(readonly contents: TopicsContents) {}

  get size(): number {
    return this.contents.topics.size;
  }

  byId(id: Uuid): TopicImage | undefined {
    return this.#view(this.contents.topics.byId(id));
  }

  byName(name: string): TopicImage | undefined {
    return this.#view(this.contents.topics.byName(name));
  }

  *all(): Iterable<TopicImage> {
    const { topics, partitions, lists } = this.contents;
    for (const entry of topics.all()) yield new TopicImage(entry, partitions, lists);
  }

  /** The partitions in which a broker has the role, topic by topic. */
  *hosted(brokerId: number, role: PartitionRole): Iterable<HostedPartition> {
    const { topics, partitions } = this.contents;
    const [column, matches] = this.#predicate(brokerId, role);
    for (const slot of topics.slots()) {
      let topic: TopicImage | undefined;
      for (const partition of rowsWhere(partitions, { ...topics.rowsAt(slot), column }, matches)) {
        topic ??= this.#view(topics.at(slot));
        const state = topic?.partition(partition);
        if (topic !== undefined && state !== undefined) yield { topic, partition, state };
      }
    }
  }

  /** The number of partitions in which a broker has the role. */
  hostedCount(brokerId: number, role: PartitionRole): number {
    const { topics, partitions, replicaCounts } = this.contents;
    if (role === 'replica') return replicaCounts.get(brokerId) ?? 0;
    const [column, matches] = this.#predicate(brokerId, role);
    let count = 0;
    for (const slot of topics.slots()) {
      for (const _partition of rowsWhere(partitions, { ...topics.rowsAt(slot), column }, matches)) count += 1;
    }
    return count;
  }

  /** The number of partitions not led by their preferred leader, including offline ones. Scans all partitions. */
  nonPreferredLeaderCount(): number {
    const { topics, partitions, lists } = this.contents;
    const preferred = new Int32Array(lists.brokers.size);
    for (let number = 0; number < preferred.length; number++)
      preferred[number] = lists.brokers.get(number)[0] ?? NO_NODE;
    let count = 0;
    for (const slot of topics.slots()) count += countNonPreferredLeaders(partitions, topics.rowsAt(slot), preferred);
    return count;
  }

  /** The column to scan for a role, and a test for the values that include the broker. */
  #predicate(brokerId: number, role: PartitionRole): readonly [number, (value: number) => boolean] {
    if (role === 'leader') return [COLUMN.leader, (leader) => leader === brokerId];
    const { brokers } = this.contents.lists;
    const has = new Uint8Array(brokers.size);
    for (let number = 0; number < has.length; number++) has[number] = brokers.get(number).includes(brokerId) ? 1 : 0;
    return [role === 'isr' ? COLUMN.isr : COLUMN.replicas, (number) => has[number] === 1];
  }

  #view(entry: TopicEntry | undefined): TopicImage | undefined {
    return entry && new TopicImage(entry, this.contents.partitions, this.contents.lists);
  }
}

/** Up to this many unused values are never worth a compaction. */
const SPARE_MAX = 4096;

/** An empty TopicsImage. `spareMax` is the compaction threshold of its successors. */
export function noTopics(spareMax: number = SPARE_MAX): TopicsImage {
  return new TopicsImage({
    topics: new TopicTable(),
    partitions: emptyPartitionTable(),
    lists: new PartitionLists(),
    listsInUse: 0,
    spareMax,
    partitionCount: 0,
    replicaCounts: Map(),
  });
}

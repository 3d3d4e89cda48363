import { topicPartitionName, type ErrorName, type TopicPartition, type Uuid } from '@milena/model';
import type { MetadataImage } from '@milena/metadata';
import type { CurrentLeader } from '@milena/replication';
import type { Partition } from './partition';

/** The result of a partition lookup: the hosted partition, or the error to return to the client. */
export type PartitionLookup =
  | { readonly found: true; readonly partition: Partition }
  | { readonly found: false; readonly error: ErrorName; readonly currentLeader?: CurrentLeader };

/** The partitions of which this broker has a replica. */
export class HostedPartitions {
  readonly #byName = new Map<string, Partition>();
  readonly #byTopicId = new Map<Uuid, Map<number, Partition>>();

  constructor(private readonly image: () => MetadataImage) {}

  get size(): number {
    return this.#byName.size;
  }

  /** Returns all hosted partitions in insertion order. */
  all(): Iterable<Partition> {
    return this.#byName.values();
  }

  add(partition: Partition): void {
    const { topicPartition, topicId } = partition;
    this.#byName.set(topicPartitionName(topicPartition), partition);
    const siblings = this.#byTopicId.get(topicId) ?? new Map<number, Partition>();
    this.#byTopicId.set(topicId, siblings.set(topicPartition.partition, partition));
  }

  remove(partition: Partition): void {
    const { topicPartition, topicId } = partition;
    const name = topicPartitionName(topicPartition);
    if (this.#byName.get(name) === partition) this.#byName.delete(name);
    const siblings = this.#byTopicId.get(topicId);
    siblings?.delete(topicPartition.partition);
    if (siblings?.size === 0) this.#byTopicId.delete(topicId);
  }

  byId(topicId: Uuid, index: number): Partition | undefined {
    return this.#byTopicId.get(topicId)?.get(index);
  }

  ofTopic(topicId: Uuid): Iterable<Partition> {
    return this.#byTopicId.get(topicId)?.values() ?? [];
  }

  /**
   * Looks up the partition in a client request. If only other brokers host it, the error includes the current leader.
   */
  find(topicPartition: TopicPartition, topicId: Uuid | undefined): PartitionLookup {
    const partition =
      topicId === undefined
        ? this.#byName.get(topicPartitionName(topicPartition))
        : this.byId(topicId, topicPartition.partition);
    if (partition?.topicPartition.topic === topicPartition.topic) return { found: true, partition };
    const topic = this.image().topicByName(topicPartition.topic);
    if (topic !== undefined && topicId !== undefined && topic.id !== topicId) {
      return { found: false, error: 'UNKNOWN_TOPIC_ID' };
    }
    const state = topic?.partition(topicPartition.partition);
    if (state === undefined) return { found: false, error: 'UNKNOWN_TOPIC_OR_PARTITION' };
    const currentLeader = { leaderId: state.leader, leaderEpoch: state.leaderEpoch };
    return { found: false, error: 'NOT_LEADER_OR_FOLLOWER', currentLeader };
  }
}

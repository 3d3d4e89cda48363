import { invariant, NO_NODE, type Uuid } from '@milena/model';
import type { PartitionChangeRecord, PartitionRecord, TopicRecord } from './topic-records';
import type { PartitionState } from './partition-state';
import type { TopicEntry } from './topic-table';
import { TopicsEdit } from './topics-edit';
import type { TopicsImage } from './topics-image';
import { partitionAfter } from './partition-after';

const NONE: readonly number[] = Object.freeze([]);

/** The part of a metadata delta that holds topics and partitions. */
export class TopicsDelta {
  /** Topics created or changed that still exist, with the indexes of their changed partitions. */
  readonly changed = new Map<Uuid, Set<number>>();
  /** The topics of the base image that were deleted: their names by id. */
  readonly deleted = new Map<Uuid, string>();
  readonly #base: TopicsImage;
  readonly #edit: TopicsEdit;
  readonly #tracks: boolean;

  /** With `tracks: false`, `changed` and `deleted` stay empty. */
  constructor(base: TopicsImage, { tracks }: { readonly tracks: boolean }) {
    this.#base = base;
    this.#edit = new TopicsEdit(base.contents);
    this.#tracks = tracks;
  }

  apply(): TopicsImage {
    return this.#edit.apply();
  }

  hasPartition(topicId: Uuid, index: number): boolean {
    return this.#edit.hasTopic(topicId) && index >= 0 && index < this.#edit.topic(topicId).count;
  }

  createTopic({ topicId, name, hasLegacyKeyHash }: TopicRecord): void {
    const isNew = !this.#edit.hasTopic(topicId) && this.#edit.topicByName(name) === undefined;
    invariant(isNew, 'a new topic must have an unused id and name', { topicId, name });
    this.#edit.addTopic({ id: topicId, name, hasLegacyKeyHash: hasLegacyKeyHash === true });
    if (this.#tracks) this.changed.set(topicId, new Set());
  }

  createPartition(record: PartitionRecord): void {
    const { topicId, partitionId } = record;
    const topic = this.#edit.topic(topicId);
    invariant(partitionId === topic.count, `a ${record.type} must create the next partition of its topic`, {
      topicId,
      partitionId,
    });
    const created: PartitionState = {
      replicas: record.replicas,
      isr: record.isr,
      leader: record.leader,
      leaderEpoch: record.leaderEpoch,
      partitionEpoch: record.partitionEpoch,
      leaderRecoveryState: record.leaderRecoveryState,
      directories: record.directories,
      addingReplicas: record.addingReplicas,
      removingReplicas: record.removingReplicas,
      elr: record.elr ?? NONE,
      lastKnownElr: record.lastKnownElr ?? NONE,
    };
    this.#check(topic, partitionId, created);
    this.#edit.addPartition(topic, created);
    this.#changed(topicId, partitionId);
  }

  changePartition(record: PartitionChangeRecord): void {
    const { topicId, partitionId } = record;
    const topic = this.#edit.topic(topicId);
    const before = this.#edit.partition(topic, partitionId);
    invariant(before !== undefined, 'a partition change must refer to an existing partition', { topicId, partitionId });
    const after = partitionAfter(before, record);
    invariant(after.leaderEpoch >= before.leaderEpoch, 'a leader epoch must not decrease', { topicId, partitionId });
    this.#check(topic, partitionId, after);
    this.#edit.setPartition(topic, partitionId, after);
    this.#changed(topicId, partitionId);
  }

  /**
   * Clears the ELR of one topic, or of all. Partitions with an empty ISR keep theirs, because only it can supply a
   * leader.
   */
  clearElr(topicName: string | undefined): void {
    for (const topic of this.#selectedTopics(topicName)) {
      for (const partitionId of this.#edit.partitionsWithExtras(topic)) {
        const { isr = [], elr = [], lastKnownElr = [] } = this.#edit.partition(topic, partitionId) ?? {};
        if (isr.length === 0 || elr.length + lastKnownElr.length === 0) continue;
        const cleared = { partitionId, elr: [], lastKnownElr: [] };
        this.changePartition({ type: 'PartitionChangeRecord', topicId: topic.id, ...cleared });
      }
    }
  }

  /** Removes a topic and returns its name and size. */
  removeTopic(topicId: Uuid): { name: string; partitionCount: number; replicationFactor: number } {
    const topic = this.#edit.topic(topicId);
    const { name, count: partitionCount } = topic;
    const { replicas = [], removingReplicas = [] } = this.#edit.partition(topic, 0) ?? {};
    this.#edit.removeTopic(topic);
    this.changed.delete(topicId);
    if (this.#tracks && this.#base.byId(topicId) !== undefined) this.deleted.set(topicId, name);
    return { name, partitionCount, replicationFactor: replicas.length - removingReplicas.length };
  }

  #selectedTopics(name: string | undefined): Iterable<TopicEntry> {
    if (name === undefined) return this.#edit.all();
    const topic = this.#edit.topicByName(name);
    invariant(topic !== undefined, 'a metadata record must refer to an existing topic', { name });
    return [topic];
  }

  #check(topic: TopicEntry, partition: number, state: PartitionState): void {
    const { replicas, isr, leader } = state;
    const fits = isr.every((id) => replicas.includes(id)) && (leader === NO_NODE || isr.includes(leader));
    // Building the error details costs more than the check, so do it only on failure.
    if (fits) return;
    const facts = { topicId: topic.id, partition, ...state };
    invariant(fits, 'the leader must be in the ISR and the ISR among the replicas', facts);
  }

  #changed(topicId: Uuid, index: number): void {
    if (!this.#tracks) return;
    const indexes = this.changed.get(topicId);
    if (indexes === undefined) this.changed.set(topicId, new Set([index]));
    else indexes.add(index);
  }
}

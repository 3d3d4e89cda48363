import { MalformedInput } from '@milena/bytes';
import { leaderRecoveryStateOnWire, partitionAfter, type MetadataRecord, type PartitionState } from '@milena/metadata';
import { ZERO_UUID, type Uuid } from '@milena/model';
import type { KafkaRecordOf } from './records/kafka-record';

interface Topic {
  readonly name: string;
  readonly partitions: Map<number, PartitionState>;
}

const NO_LEADER_CHANGE = -2;
const NO_RECOVERY_STATE_CHANGE = -1;
/** Kafka's DirectoryId.UNASSIGNED. Milena has ZERO_UUID for this and for Kafka's MIGRATING. */
const UNASSIGNED_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** The topics and partitions of a Kafka cluster. A record about an unknown one throws MalformedInput. */
export class KafkaTopics {
  readonly #topics = new Map<Uuid, Topic>();
  readonly #names = new Set<string>();

  add({ topicId, name }: KafkaRecordOf<'TopicRecord'>): void {
    if (this.#names.has(name)) throw new MalformedInput(`topic '${name}' already exists`);
    this.#names.add(name);
    this.#topics.set(topicId, { name, partitions: new Map() });
  }

  has(topicId: Uuid): boolean {
    return this.#topics.has(topicId);
  }

  /** Removes a topic and returns its name. */
  remove(topicId: Uuid): string {
    const { name } = this.#topic(topicId);
    this.#topics.delete(topicId);
    this.#names.delete(name);
    return name;
  }

  /** The state of a partition; undefined if its topic has no such partition. */
  partition(topicId: Uuid, partitionId: number): PartitionState | undefined {
    return this.#topic(topicId).partitions.get(partitionId);
  }

  setPartition(record: KafkaRecordOf<'PartitionRecord'>): void {
    const { replicas, isr, addingReplicas, removingReplicas, leader, leaderEpoch, partitionEpoch, directories } =
      record;
    this.#set(record, {
      replicas,
      isr,
      addingReplicas,
      removingReplicas,
      leader,
      leaderEpoch,
      partitionEpoch,
      directories,
      leaderRecoveryState: leaderRecoveryStateOnWire.fromWire(record.leaderRecoveryState),
      elr: record.elr ?? [],
      lastKnownElr: record.lastKnownElr ?? [],
    });
  }

  changePartition(record: KafkaRecordOf<'PartitionChangeRecord'>): void {
    const { topicId, partitionId, leader, leaderRecoveryState } = record;
    const before = this.partition(topicId, partitionId);
    if (before === undefined) throw new MalformedInput(`topic ${topicId} has no partition ${partitionId}`);
    const after = partitionAfter(before, {
      type: 'PartitionChangeRecord',
      topicId,
      partitionId,
      ...(leader !== NO_LEADER_CHANGE && { leader }),
      ...(leaderRecoveryState !== NO_RECOVERY_STATE_CHANGE && {
        leaderRecoveryState: leaderRecoveryStateOnWire.fromWire(leaderRecoveryState),
      }),
      replicas: record.replicas ?? before.replicas,
      isr: record.isr ?? before.isr,
      addingReplicas: record.addingReplicas ?? before.addingReplicas,
      removingReplicas: record.removingReplicas ?? before.removingReplicas,
      directories: record.directories ?? before.directories,
      elr: record.elr ?? before.elr,
      lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
    });
    this.#set(record, after);
  }

  /** Unlike Milena, Kafka also clears the ELR of partitions whose ISR is empty. */
  clearElr({ topicName }: KafkaRecordOf<'ClearElrRecord'>): void {
    for (const { name, partitions } of this.#topics.values()) {
      if (topicName !== '' && topicName !== name) continue;
      for (const [index, state] of partitions) {
        if (state.elr.length + state.lastKnownElr.length === 0) continue;
        partitions.set(index, { ...state, elr: [], lastKnownElr: [], partitionEpoch: state.partitionEpoch + 1 });
      }
    }
  }

  /** Milena's records of all topics, each followed by its partitions in order. */
  *records(): Iterable<MetadataRecord> {
    for (const [topicId, { name, partitions }] of this.#topics) {
      yield { type: 'TopicRecord', name, topicId };
      for (let partitionId = 0; partitionId < partitions.size; partitionId += 1) {
        const state = partitions.get(partitionId);
        if (state === undefined) throw new MalformedInput(`topic '${name}' lacks partition ${partitionId}`);
        yield { type: 'PartitionRecord', topicId, partitionId, ...state };
      }
    }
  }

  #set({ topicId, partitionId }: { topicId: Uuid; partitionId: number }, state: PartitionState): void {
    // Records from before metadata.version 3.7-IV2 have no directories.
    const directories = state.replicas.map((_, index) => {
      const directory = state.directories[index] ?? ZERO_UUID;
      return directory === UNASSIGNED_DIRECTORY ? ZERO_UUID : directory;
    });
    this.#topic(topicId).partitions.set(partitionId, { ...state, directories });
  }

  #topic(topicId: Uuid): Topic {
    const topic = this.#topics.get(topicId);
    if (topic === undefined) throw new MalformedInput(`Kafka's metadata has no topic with id ${topicId}`);
    return topic;
  }
}

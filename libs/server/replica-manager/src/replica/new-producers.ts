import type { MetadataImage, PartitionState } from '@milena/metadata';
import type { Offset, ProducerId, TopicPartition } from '@milena/model';

export interface NewProducersOptions {
  readonly nodeId: number;
  readonly topicPartition: TopicPartition;
  /** Whether this running broker saw the partition's creation. */
  readonly isNewPartition: boolean;
  /** Returns what the current metadata has about producer ids; undefined in ZooKeeper mode. */
  readonly producerIds: () => Pick<MetadataImage, 'nextProducerId' | 'deletedTopics'> | undefined;
}

/**
 * Tracks which producers must start at sequence 0 in a partition that has no record yet (KAFKA-15591). A producer
 * continues its sequence after the topic was re-created or its acknowledged records were lost, and librdkafka treats a
 * rejection of that batch as fatal. Producer ids only increase, so one id separates the producers to which that may
 * have happened from those to which it cannot. Leaders send that id to their followers, so that it survives leader
 * changes, reassignments and rolling restarts.
 */
export class NewProducers {
  #firstId: ProducerId | undefined;

  constructor(private readonly options: NewProducersOptions) {
    this.#firstId = options.isNewPartition ? this.#firstUnaffectedId() : undefined;
  }

  /** The producers from this id on have written no record that the leader lacks. Undefined if there is no such id. */
  get firstId(): ProducerId | undefined {
    return this.#firstId;
  }

  /** Adopts the id from a fetch response. */
  leaderReported(firstId: ProducerId | undefined): void {
    this.#firstId = firstId;
  }

  /** Forgets the id: a producer of a mirror's source may continue its sequence here after a failover. */
  clear(): void {
    this.#firstId = undefined;
  }

  /** Applies the first state that this replica sees of a leader epoch. */
  epochBegan({ leader, isr, elr, leaderRecoveryState }: PartitionState, logEndOffset: Offset): void {
    const { nodeId } = this.options;
    // A replica outside the ISR and the ELR may have missed an unclean election.
    const isEligible = isr.includes(nodeId) || elr.includes(nodeId);
    // A log with records may have been compacted before it was copied, and then lacks the state of some producers.
    const leadsWithRecords = leader === nodeId && logEndOffset > 0;
    // After an unclean election, the old leader may still acknowledge the records even of later producers.
    if (!isEligible || leadsWithRecords || leaderRecoveryState === 'RECOVERING') this.#firstId = undefined;
    else if (leader === nodeId && this.#firstUnaffectedId() !== undefined)
      this.#firstId ??= this.options.producerIds()?.nextProducerId;
  }

  /** The producers from this id on have not written to a deleted topic with this topic's name. */
  #firstUnaffectedId(): ProducerId | undefined {
    const { producerIds, topicPartition } = this.options;
    return producerIds()?.deletedTopics.firstUnaffectedProducerId(topicPartition.topic);
  }
}

import type { PartitionState } from '@milena/metadata';
import { producerId, type Offset, type ProducerId } from '@milena/model';

export interface NewProducersOptions {
  readonly nodeId: number;
  /** Whether this running broker saw the partition's creation, under a topic name that it has not seen deleted. */
  readonly isNewPartition: boolean;
  /** Returns the first producer id that the controller has not allocated yet; undefined if that is unknown. */
  readonly nextProducerId: () => ProducerId | undefined;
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
    this.#firstId = options.isNewPartition ? producerId(0) : undefined;
  }

  /** The producers from this id on have written no record that the leader lacks. Undefined if there is no such id. */
  get firstId(): ProducerId | undefined {
    return this.#firstId;
  }

  /** Adopts the id from a fetch response. */
  leaderReported(firstId: ProducerId | undefined): void {
    this.#firstId = firstId;
  }

  /** Applies the first state that this replica sees of a leader epoch. */
  epochBegan({ leader, isr, elr, leaderRecoveryState }: PartitionState, logEndOffset: Offset): void {
    const { nodeId, nextProducerId } = this.options;
    // A replica outside the ISR and the ELR may have missed an unclean election.
    const isEligible = isr.includes(nodeId) || elr.includes(nodeId);
    if (!isEligible || leaderRecoveryState === 'RECOVERING') this.#firstId = undefined;
    // A log with records may have been compacted before it was copied, and then lacks the state of some producers.
    if (leader === nodeId) this.#firstId = logEndOffset > 0 ? undefined : (this.#firstId ?? nextProducerId());
  }
}

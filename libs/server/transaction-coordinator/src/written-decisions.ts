import { topicPartitionName, type ProducerId, type TopicPartition } from '@milena/model';

/** Producers remembered, over all partitions. */
const PRODUCERS_MAX = 100_000;

/** A decision of a coordinator about a producer's transaction. */
export interface Decision {
  readonly producerId: ProducerId;
  readonly coordinatorEpoch: number;
  /** Grows in an epoch; 0 for none. */
  readonly decision: number;
}

/**
 * The decisions whose markers this broker has written. A request that was sent again because its answer did not come may itself
 * arrive after the producer has begun its next transaction. With older clients that one has the same epoch, and would be ended
 * by it.
 */
export class WrittenDecisions {
  /** By partition and producer, the one that was written longest ago first. */
  readonly #last = new Map<string, Decision>();

  /** Whether this decision, or a later one, has been carried out in the partition. */
  has(place: TopicPartition, { producerId, coordinatorEpoch, decision }: Decision): boolean {
    const last = this.#last.get(keyOf(place, producerId));
    return decision > 0 && last?.coordinatorEpoch === coordinatorEpoch && last.decision >= decision;
  }

  /** The decision's marker is committed. */
  add(place: TopicPartition, { producerId, coordinatorEpoch, decision }: Decision): void {
    if (decision === 0) return;
    const key = keyOf(place, producerId);
    this.#last.delete(key);
    this.#last.set(key, { producerId, coordinatorEpoch, decision });
    const [oldest] = this.#last.keys();
    if (this.#last.size > PRODUCERS_MAX && oldest !== undefined) this.#last.delete(oldest);
  }
}

function keyOf(place: TopicPartition, producerId: ProducerId): string {
  return `${topicPartitionName(place)}/${producerId}`;
}

import { LruCache, topicPartitionName, type ProducerId, type TopicPartition } from '@milena/model';

/** Maximum number of (partition, producer) pairs whose last transaction marker is remembered, to ignore duplicates. */
const PRODUCERS_MAX = 100_000;

/** Identifies a coordinator's decision to end one transaction of a producer. */
export interface Decision {
  readonly producerId: ProducerId;
  readonly coordinatorEpoch: number;
  /** A sequence number that increases within a coordinator epoch; 0 for none. */
  readonly decision: number;
}

/**
 * Deduplicates the markers that this broker has written. A retried marker request can arrive after the producer has
 * begun its next transaction. With older clients that transaction has the same epoch, so the duplicate would end it.
 */
export class WrittenDecisions {
  /** The last decision by partition and producer, least recently written first. */
  readonly #last = new LruCache<string, Decision>(PRODUCERS_MAX);

  /** Whether the marker of this decision, or of a later one, has been written to the partition. */
  has(place: TopicPartition, { producerId, coordinatorEpoch, decision }: Decision): boolean {
    const last = this.#last.peek(keyOf(place, producerId));
    return decision > 0 && last?.coordinatorEpoch === coordinatorEpoch && last.decision >= decision;
  }

  /** Records that the decision's marker is committed. */
  add(place: TopicPartition, { producerId, coordinatorEpoch, decision }: Decision): void {
    if (decision === 0) return;
    this.#last.set(keyOf(place, producerId), { producerId, coordinatorEpoch, decision });
  }
}

function keyOf(place: TopicPartition, producerId: ProducerId): string {
  return `${topicPartitionName(place)}/${producerId}`;
}

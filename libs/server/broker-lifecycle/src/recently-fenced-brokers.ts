import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { Clock } from '@milena/platform';

/** Apache Kafka's default `broker.session.timeout.ms`, which is how long Kafka keeps advertising a dead broker. */
const ADVERTISED_MS = 9_000;

/**
 * Tracks brokers that were just fenced without a controlled shutdown and will probably be back soon. The controller
 * may fence a dead broker early, but some clients hang when a broker disappears from Metadata responses: librdkafka
 * waits forever for its coordinator, and kafka-python for the controller. Such a broker is therefore advertised for as
 * long as Apache Kafka would advertise it, while other brokers lead its partitions.
 */
export class RecentlyFencedBrokers {
  readonly #fencedAtMs = new Map<number, number>();

  constructor(private readonly clock: Clock) {}

  /** Updates the tracked brokers from `delta`, the metadata change that produced `image`. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    for (const id of delta.changedBrokers) {
      const before = delta.base.broker(id);
      const after = image.broker(id);
      if (after === undefined || !after.fenced || after.inControlledShutdown) this.#fencedAtMs.delete(id);
      else if (before?.fenced === false && !before.inControlledShutdown)
        this.#fencedAtMs.set(id, this.clock.monotonicMs());
    }
  }

  /** Whether this broker is still advertised to clients although it is fenced. */
  has(id: number): boolean {
    const lostMs = this.#fencedAtMs.get(id);
    return lostMs !== undefined && this.clock.monotonicMs() < lostMs + ADVERTISED_MS;
  }
}

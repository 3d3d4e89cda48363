import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { Clock } from '@milena/platform';

/** Apache Kafka's `broker.session.timeout.ms` as it comes: so long its clients are told of a broker that died. */
const REMEMBERED_MS = 9_000;

/**
 * Brokers that were lost a moment ago, and will mostly be back in one. The controller fences a broker that died at once, but
 * clients which hear that it is gone take it badly: librdkafka waits for ever for a coordinator it had there, and kafka-python
 * for a controller. So they hear of its address for as long as from Apache Kafka; its partitions are led elsewhere meanwhile.
 */
export class LostBrokers {
  readonly #lostMs = new Map<number, number>();

  constructor(private readonly clock: Clock) {}

  /** Takes in what `delta` changed to make `image`. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    for (const id of delta.changedBrokers) {
      const [before, after] = [delta.base.broker(id), image.broker(id)];
      if (after === undefined || !after.fenced || after.inControlledShutdown) this.#lostMs.delete(id);
      else if (before?.fenced === false && !before.inControlledShutdown) this.#lostMs.set(id, this.clock.monotonicMs());
    }
  }

  /** Whether clients are told of this broker though it is fenced. */
  has(id: number): boolean {
    const lostMs = this.#lostMs.get(id);
    return lostMs !== undefined && this.clock.monotonicMs() < lostMs + REMEMBERED_MS;
  }
}

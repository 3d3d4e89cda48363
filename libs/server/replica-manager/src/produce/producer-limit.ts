import { failure, NO_PRODUCER_ID, topicPartitionName, type ProducerId } from '@milena/model';
import type { Counter, Meter } from '@milena/platform';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';

/** Every partition may know this many producers, so that the producers of one topic cannot lock out those of another. */
const GUARANTEED_PRODUCERS = 100_000;

/**
 * Bounds the memory of the producer state (`producer.ids.max`) by rejecting new producers. Forgetting old ones instead
 * would turn their retries into duplicates. Only leaders decide, so all replicas know the same producers.
 */
export class ProducerLimit {
  /** `producer.ids.max`, which is set with the first metadata. */
  producersMax = 0;
  readonly #rejected: Counter;

  constructor(
    private readonly hosted: HostedPartitions,
    meter: Meter,
  ) {
    const help = 'Produced batches of new producers that were rejected because of producer.ids.max.';
    this.#rejected = meter.counter('milena_producer_limit_rejected_batches_total', help);
  }

  /** Returns the error for a batch of a producer that the partition does not know and has no memory for. */
  rejection({ log, topicPartition }: Partition, producerId: ProducerId): ReturnType<typeof failure> | undefined {
    if (log.producerCount < GUARANTEED_PRODUCERS) return undefined;
    if (producerId === NO_PRODUCER_ID || log.producer(producerId) !== undefined) return undefined;
    let total = 0;
    for (const each of this.hosted.all()) total += each.log.producerCount;
    if (total < this.producersMax) return undefined;
    this.#rejected.add(1);
    return failure(
      'POLICY_VIOLATION',
      `Partition ${topicPartitionName(topicPartition)} accepts no new idempotent producer: it knows ${log.producerCount} producers, and its leader has reached producer.ids.max (${this.producersMax}). Reuse producers, lower producer.id.expiration.ms, or raise producer.ids.max.`,
    );
  }
}

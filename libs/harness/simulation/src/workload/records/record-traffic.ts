import type { MetadataImage } from '@milena/metadata';
import type { Endpoint, TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { findUnhealthy } from '../../checkers/find-unhealthy';
import { KafkaClient } from '../../clients/kafka-client';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import { IdempotentProducer } from './idempotent-producer';
import { readToEnd } from './partition-reader';
import { ProducedHistory } from './produced-history';
import { TailingConsumer } from './tailing-consumer';

/** The topic that the producers and consumers use. */
export const TRAFFIC_TOPIC = 'events';
/** No balance or reassignment may leave a partition with another number of replicas. */
const REPLICATION_FACTOR = 3;

/** Options of `RecordTraffic`. */
export interface RecordTrafficOptions {
  readonly world: World;
  readonly random: SeededRandom;
  readonly bootstrap: readonly Endpoint[];
  /** Upper limit for the number of partitions and for the number of producers. */
  readonly countMax: number;
  /** Called when a client has seen the records before `end`, in an acknowledgement or a fetch. */
  readonly onReported?: (topicPartition: TopicPartition, end: number) => void;
}

/**
 * The main record workload: idempotent producers with acks=all, one consumer per partition, and their checked history.
 */
export class RecordTraffic {
  readonly history: ProducedHistory;
  readonly partitions: readonly TopicPartition[];
  readonly client: KafkaClient;
  readonly #producers: readonly IdempotentProducer[];
  readonly #consumers: readonly TailingConsumer[];

  constructor(private readonly options: RecordTrafficOptions) {
    const { world } = options;
    this.history = new ProducedHistory(world, options.onReported);
    this.partitions = Array.from({ length: this.#count('partitions') }, (_, partition) => ({
      topic: TRAFFIC_TOPIC,
      partition,
    }));
    this.client = this.#createClient('checker');
    this.#producers = Array.from({ length: this.#count('producers') }, (_, index) => this.#createProducer(`p${index}`));
    this.#consumers = this.partitions.map((partition) => {
      const name = `consumer of ${partition.partition}`;
      return new TailingConsumer({ world, client: this.#createClient(name), name, partition, history: this.history });
    });
  }

  /** Produces and consumes; resolves when it was stopped and every batch is acknowledged. */
  async run(): Promise<void> {
    const producing = Promise.all(this.#producers.map((producer) => producer.run()));
    for (const consumer of this.#consumers) void consumer.run();
    await producing;
  }

  /** Stops the producers from creating new batches. */
  stop(): void {
    for (const producer of this.#producers) producer.stop();
  }

  /**
   * Resolves when a Metadata response has three ISR members for each partition, and `brokers` and the committed metadata that
   * `image` returns are healthy. The response alone may come from a broker that has yet to learn of a shrink.
   */
  async allInSync(
    partitions: readonly TopicPartition[],
    brokers: readonly BrokerNode[],
    image: () => MetadataImage,
  ): Promise<void> {
    const topics = [...new Set(partitions.map(({ topic }) => topic))];
    for (;;) {
      // A failed refresh would otherwise leave the ISR from before the faults in the cache.
      this.client.forgetPartitions();
      await this.client.refresh(topics);
      const isReported = partitions.every(
        ({ topic, partition }) => this.client.inSync(topic, partition).length === REPLICATION_FACTOR,
      );
      if (isReported && findUnhealthy(brokers, image()) === undefined) return;
      await this.client.pause(50);
    }
  }

  /** Ends the consumers. */
  stopReading(): void {
    for (const consumer of this.#consumers) consumer.stop();
  }

  /** Reads every partition and checks it against everything that was acknowledged or read. */
  async conclude(): Promise<void> {
    for (const partition of this.partitions) {
      this.history.concludes(partition, await readToEnd(this.options.world, this.client, partition));
    }
  }

  #count(what: string): number {
    const { world, random, countMax } = this.options;
    return world.choices.setting(what, 1 + random.below(countMax), [1, 2]);
  }

  #createClient(name: string): KafkaClient {
    return new KafkaClient(this.options.world, this.options.bootstrap, name);
  }

  #createProducer(name: string): IdempotentProducer {
    const { partitions, history } = this;
    const { world, random } = this.options;
    const pauseMsMax = [20, 100, 400][random.below(3)] ?? 100;
    return new IdempotentProducer({ world, client: this.#createClient(name), name, partitions, history, pauseMsMax });
  }
}

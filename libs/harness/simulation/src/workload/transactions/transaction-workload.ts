import type { MetadataImage } from '@milena/metadata';
import { topicPartitionName, type Endpoint, type TopicPartition } from '@milena/model';
import { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import type { TopicOfCluster } from '../topics-of-cluster';
import { CommittedFetches } from './committed-fetches';
import { fetchCommitted, type FetchedBatch } from './read-committed';
import { TransactionalProducer } from './transactional-producer';
import { TransactionHistory } from './transaction-history';

const TOPIC = 'transacted';
const STATE_TOPIC = '__transaction_state';
const WRITTEN = [
  { topic: TOPIC, partition: 0 },
  { topic: TOPIC, partition: 1 },
] as const;
/** Rolls segments often, so that transactions span several segments, transaction indexes and producer snapshots. */
const SEGMENT_MS = '2500';
/** How far the consumer seeks back now and then, so that a fetch begins inside a transaction. */
const REWIND_OFFSETS_MAX = 12;

/** Options of `TransactionWorkload`. */
export interface TransactionWorkloadOptions {
  readonly world: World;
  readonly bootstrap: readonly Endpoint[];
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** Transactional producers that write to several partitions, and a `read_committed` consumer that tails them. */
export class TransactionWorkload {
  readonly written: readonly TopicPartition[] = WRITTEN;
  /** The partitions of `__transaction_state`. */
  readonly state: readonly TopicPartition[] = [{ topic: STATE_TOPIC, partition: 0 }];
  readonly #history: TransactionHistory;
  readonly #producers: readonly TransactionalProducer[];
  readonly #reader: KafkaClient;
  readonly #partitions: readonly { readonly partition: TopicPartition; readonly fetches: CommittedFetches }[];
  #isReading = true;

  constructor(private readonly options: TransactionWorkloadOptions) {
    const { world, bootstrap } = options;
    const createClient = (name: string): KafkaClient => new KafkaClient(world, bootstrap, name);
    this.#history = new TransactionHistory(world);
    this.#reader = createClient('reader of transactions');
    this.#partitions = WRITTEN.map((partition) => {
      return { partition, fetches: new CommittedFetches(world, topicPartitionName(partition)) };
    });
    const hasOldClient = world.choices.setting('transaction.version 1', world.random.fork('old client').chance(0.5), [
      false,
    ]);
    this.#producers = ['t0', 't1'].map(
      (name) =>
        new TransactionalProducer({
          ...options,
          client: createClient(name),
          name,
          version: name === 't1' && hasOldClient ? 1 : 2,
          partitions: WRITTEN,
          history: this.#history,
        }),
    );
  }

  /** Returns the topics to create, with the run's durability `configs`, plus `compacted` for `__transaction_state`. */
  topics(configs: TopicOfCluster['configs'], compacted: TopicOfCluster['configs']): readonly TopicOfCluster[] {
    return [
      { name: TOPIC, partitions: WRITTEN.length, configs: { ...configs, 'segment.ms': SEGMENT_MS } },
      { name: STATE_TOPIC, partitions: 1, configs: { ...configs, ...compacted } },
    ];
  }

  /** Resolves when the producers have ended, after `stop`. */
  async run(): Promise<void> {
    void this.#tail();
    await Promise.all(this.#producers.map((producer) => producer.run()));
  }

  stop(): void {
    this.#isReading = false;
    for (const producer of this.#producers) producer.stop();
  }

  /** Holds one transaction open during a compaction of `__consumer_offsets`. Call it after `run` has resolved. */
  async abortSlowTransaction(): Promise<void> {
    await this.#producers[0]?.abortSlowTransaction();
  }

  /** Checks T7: resolves once no transaction is open, then checks all records and fetches. */
  async conclude(): Promise<void> {
    const values: string[] = [];
    for (const { partition, fetches } of this.#partitions) {
      const log: FetchedBatch[] = [];
      for (let next = 0; ;) {
        const fetched = await fetchCommitted(this.#reader, partition, next);
        if (fetched === undefined) await this.#reader.refresh([TOPIC]);
        else {
          values.push(...fetched.values);
          log.push(...fetched.batches);
          fetches.add(fetched);
          next = fetched.nextOffset;
          if (next >= fetched.highWatermark && fetched.lastStableOffset === fetched.highWatermark) break;
        }
        await this.#reader.pause(20);
      }
      fetches.conclude(log);
    }
    this.#history.concludes(values);
    await Promise.all(this.#producers.map((producer) => producer.conclude()));
  }

  async #tail(): Promise<void> {
    const positions = this.written.map(() => 0);
    const random = this.options.world.random.fork('reader of transactions');
    while (this.#isReading) {
      for (const [index, { partition, fetches }] of this.#partitions.entries()) {
        const rewind = random.chance(0.15) ? random.below(REWIND_OFFSETS_MAX) : 0;
        const fetched = await fetchCommitted(this.#reader, partition, Math.max(0, (positions[index] ?? 0) - rewind));
        if (fetched === undefined) await this.#reader.refresh([TOPIC]);
        else fetches.add(fetched);
        for (const value of fetched?.values ?? []) this.#history.read(value, 'a reader');
        positions[index] = fetched?.nextOffset ?? positions[index] ?? 0;
      }
      await this.#reader.pause(30);
    }
  }
}

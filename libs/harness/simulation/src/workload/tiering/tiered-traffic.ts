import type { MetadataImage } from '@milena/metadata';
import { topicPartitionName, type Endpoint } from '@milena/model';
import type { TieringCheckers } from '../../checkers/tiering/tiering-checkers';
import { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { channelFromOutside } from '../channel-from-outside';
import { PartitionMover } from '../partition-mover';
import { IdempotentProducer } from '../records/idempotent-producer';
import { RecreatedTopics } from '../recreated-topics';
import { createTopics } from '../topics-of-cluster';
import { abortOpenTransactions } from '../transactions/abort-open-transactions';
import { LongTransactions } from '../transactions/long-transactions';
import type { Worker } from '../worker';
import { SeekingConsumer } from './seeking-consumer';
import { drawTieredConfigs, type TieredConfigs } from './tiered-topics';
import { TieringOperator } from './tiering-operator';

const BUSY = [
  { topic: 'busy', partition: 0 },
  { topic: 'busy', partition: 1 },
] as const;
/** Has two replicas, so that it can lose all its disks, and is written to too rarely to roll by `segment.ms` alone. */
const QUIET = { topic: 'quiet', partition: 0 } as const;
const PARTITIONS = [...BUSY, QUIET];
const RECREATED = 'recreated';

/** Options of `TieredTraffic`. */
export interface TieredTrafficOptions {
  readonly world: World;
  readonly bootstrap: readonly Endpoint[];
  readonly controllers: readonly Endpoint[];
  readonly checkers: TieringCheckers;
  /** The durability configs of all topics, apart from `unclean.leader.election.enable`. */
  readonly configs: Readonly<Record<string, string>>;
  readonly allowsUncleanElections: boolean;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** The topics, clients and operators of the `tiered-storage` profile. */
export class TieredTraffic {
  /** The partitions of the topics that are never deleted. */
  readonly partitions = PARTITIONS;
  acknowledged = 0;
  readonly #configs: ReadonlyMap<string, TieredConfigs>;
  #writers: readonly Worker[] = [];
  #consumers: readonly SeekingConsumer[] = [];

  constructor(private readonly options: TieredTrafficOptions) {
    const topics = [BUSY[0].topic, QUIET.topic, RECREATED];
    this.#configs = new Map(topics.map((topic) => [topic, drawTieredConfigs(options.world, topic)]));
  }

  createTopics(): Promise<void> {
    const { world, controllers } = this.options;
    const random = world.random.fork('tiered topics');
    const replicationFactor = world.choices.setting('replicas of busy', 2 + random.below(2), [3]);
    return createTopics({ world, random, controllers }, [
      { name: BUSY[0].topic, partitions: BUSY.length, replicationFactor, configs: this.#configsOf(BUSY[0].topic) },
      { name: QUIET.topic, partitions: 1, replicationFactor: 2, configs: this.#configsOf(QUIET.topic) },
      { name: '__transaction_state', partitions: 1, configs: { ...this.#sharedConfigs, 'cleanup.policy': 'compact' } },
    ]);
  }

  /** Starts all clients, once the topics exist. Resolves after `stop`, when no write is in flight. */
  async run(): Promise<void> {
    const { world, checkers, bootstrap, image } = this.options;
    const transactions = ['t0', 't1'].map(
      (name) =>
        new LongTransactions({
          world,
          bootstrap,
          image,
          name,
          client: this.#client(name),
          version: 2,
          partitions: BUSY,
        }),
    );
    this.#consumers = PARTITIONS.map((partition) => {
      const client = this.#client(`consumer of ${topicPartitionName(partition)}`);
      return new SeekingConsumer({ world, client, partition, history: checkers.historyOf(partition) });
    });
    this.#writers = [...this.#createProducers(), ...transactions, ...this.#createOperators()];
    for (const consumer of this.#consumers) void consumer.run();
    await Promise.all(this.#writers.map((writer) => writer.run()));
  }

  stop(): void {
    for (const worker of [...this.#writers, ...this.#consumers]) worker.stop();
  }

  /** Reads every partition from its start. As in Kafka, an unclean election can leave transactions to the operator. */
  async conclude(): Promise<void> {
    if (this.options.allowsUncleanElections) {
      await Promise.all(BUSY.map((partition) => abortOpenTransactions(this.#client('operator'), partition)));
    }
    await Promise.all(this.#consumers.map((consumer) => consumer.conclude()));
  }

  #createProducers(): readonly Worker[] {
    const history = { acked: () => void (this.acknowledged += 1) };
    const shared = { world: this.options.world, history, mayBeForgotten: true };
    return [
      new IdempotentProducer({ ...shared, name: 'p0', client: this.#client('p0'), partitions: BUSY, pauseMsMax: 300 }),
      new IdempotentProducer({
        ...shared,
        name: 'p1',
        client: this.#client('p1'),
        partitions: [BUSY[0], QUIET],
        pauseMsMax: 1_200,
        repeatRate: 0.5,
      }),
    ];
  }

  #createOperators(): readonly Worker[] {
    const { world, bootstrap, checkers, image } = this.options;
    const random = world.random.fork('operators of tiered topics');
    const controllers = channelFromOutside({ world, random, controllers: this.options.controllers });
    const client = this.#client('operator');
    const historyOf = checkers.historyOf.bind(checkers);
    const operators: Worker[] = [
      new TieringOperator({ world, client, controllers, partitions: PARTITIONS, configs: this.#configs, historyOf }),
    ];
    if (world.choices.setting('moved replicas', random.chance(0.5), [false])) {
      const brokerIds = bootstrap.map((_, index) => index + 1);
      operators.push(new PartitionMover({ world, controllers, partitions: PARTITIONS, brokerIds }));
    }
    if (world.choices.setting('re-created topics', random.chance(0.35), [false])) {
      const configs = { ...this.#configsOf(RECREATED), 'segment.ms': '50' };
      const idNow = () => image().topicByName(RECREATED)?.id;
      operators.push(
        new RecreatedTopics({ world, name: RECREATED, controllers, bootstrap, configs, meanPauseMs: 200, idNow }),
      );
    }
    return operators;
  }

  get #sharedConfigs(): Readonly<Record<string, string>> {
    const { configs, allowsUncleanElections } = this.options;
    return { ...configs, 'unclean.leader.election.enable': `${allowsUncleanElections}` };
  }

  #configsOf(topic: string): Readonly<Record<string, string>> {
    const tiered = this.#configs.get(topic);
    return { ...this.#sharedConfigs, ...tiered?.fixed, ...tiered?.modes.tiered };
  }

  #client(name: string): KafkaClient {
    return new KafkaClient(this.options.world, this.options.bootstrap, name);
  }
}

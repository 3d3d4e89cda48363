import { deleteRecords } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import type { Endpoint, TopicPartition } from '@milena/model';
import type { WriteHistory } from '../../checkers/backup/write-history';
import { KafkaClient } from '../../clients/kafka-client';
import type { World } from '../../world';
import { channelFromOutside } from '../channel-from-outside';
import { internalTopics } from '../mirror/source-traffic';
import { PartitionMover } from '../partition-mover';
import { createTopics } from '../topics-of-cluster';
import type { Worker } from '../worker';
import { createAtLeastOnceJob } from './at-least-once-job';
import { BackupOperator } from './backup-operator';
import { INPUT, OUTPUT, partitionsOf, PROTECTED_CONFIGS, STATE } from './backup-topics';
import { createExactlyOnceJob } from './exactly-once-job';
import { SequentialProducer } from './sequential-producer';

const FIRST_PRODUCER_ID = 1_000_000;
const AT_LEAST_ONCE = 'copy';
/** Two, so that one transaction begins before the other has its marker. */
const EXACTLY_ONCE = ['count', 'join'];

/** Options of `BackupTraffic`. */
export interface BackupTrafficOptions {
  readonly world: World;
  readonly bootstrap: readonly Endpoint[];
  readonly controllers: readonly Endpoint[];
  readonly history: WriteHistory;
  /** The durability configs of all topics. */
  readonly configs: Readonly<Record<string, string>>;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** The topics, jobs and operators of the `backup` profile. */
export class BackupTraffic {
  readonly #workers: readonly Worker[];

  constructor(private readonly options: BackupTrafficOptions) {
    const { world, bootstrap, image } = options;
    const random = world.random.fork('backup traffic');
    const controllers = channelFromOutside({ ...options, random });
    const operator = new BackupOperator({ ...options, controllers });
    const job = (name: string, topics: () => readonly string[]) => {
      const partitions = (): readonly TopicPartition[] => partitionsOf(image(), topics());
      return { ...options, name, partitions, client: this.#client(name) };
    };
    const transactional = EXACTLY_ONCE.slice(0, world.choices.setting('exactly-once jobs', random.below(3), [0, 1]));
    const allTopics = (): readonly string[] => [STATE, STATE, OUTPUT, ...operator.topics];
    const workers: Worker[] = [
      operator,
      this.#createSource(),
      createAtLeastOnceJob({ ...job(AT_LEAST_ONCE, allTopics), producerId: FIRST_PRODUCER_ID + 1 }),
      ...transactional.map((name) => createExactlyOnceJob(job(name, () => [STATE, STATE, OUTPUT]))),
    ];
    if (world.choices.setting('deleted records', random.chance(0.5), [false]))
      workers.push(this.#createDeleter([AT_LEAST_ONCE, ...transactional]));
    if (world.choices.setting('moved replicas', random.chance(0.4), [false])) {
      const partitions = [INPUT.topic, OUTPUT, STATE].map((topic) => ({ topic, partition: 0 }));
      const brokerIds = bootstrap.map((_, index) => index + 1);
      workers.push(new PartitionMover({ world, controllers, partitions, brokerIds }));
    }
    this.#workers = workers;
  }

  createTopics(): Promise<void> {
    const { world, controllers, configs } = this.options;
    const topic = (name: string, kind: keyof typeof PROTECTED_CONFIGS) => {
      return { name, partitions: 1, configs: { ...configs, ...PROTECTED_CONFIGS[kind] } };
    };
    return createTopics({ world, controllers, random: world.random.fork('backup topics') }, [
      topic(INPUT.topic, 'tiered'),
      topic(OUTPUT, 'tiered'),
      topic(STATE, 'compacted'),
      ...internalTopics(configs),
    ]);
  }

  /** Starts all clients, once the topics exist. Resolves after `stop`, when no write is in flight. */
  async run(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.run()));
  }

  stop(): void {
    for (const worker of this.#workers) worker.stop();
  }

  #createSource(): Worker {
    const client = this.#client('source');
    const producer = new SequentialProducer({ ...this.options, client, producerId: FIRST_PRODUCER_ID });
    let count = 0;
    return this.#repeat('write input', 400, () => producer.write({ ...INPUT, key: '', value: `in:${(count += 1)}` }));
  }

  /** Deletes the inputs that all groups have committed. */
  #createDeleter(groups: readonly string[]): Worker {
    const { history } = this.options;
    const client = this.#client('deleter');
    return this.#repeat('delete records', 600, async () => {
      const offset = Math.min(...groups.map((group) => history.committedOffset(group)));
      if (offset <= history.deletedBefore(INPUT)) return;
      await client.refresh([INPUT.topic]);
      const leader = client.leader(INPUT.topic, INPUT.partition);
      if (leader === undefined) return;
      history.deletes(INPUT, offset);
      const topics = [{ name: INPUT.topic, partitions: [{ partitionIndex: INPUT.partition, offset }] }];
      await client.call(leader, deleteRecords, 2, { topics, timeoutMs: 1_000 });
    });
  }

  #repeat(name: string, pauseMsMax: number, perform: () => Promise<void>): Worker {
    const { world } = this.options;
    const random = world.random.fork(name);
    const stream = world.choices.stream(name);
    const pauseMs = (): number => random.below(pauseMsMax);
    const run = async (): Promise<void> => {
      while ((await stream.next(pauseMs, () => ({ do: name }))) !== undefined) await perform();
    };
    return { run, stop: () => stream.end() };
  }

  #client(name: string): KafkaClient {
    return new KafkaClient(this.options.world, this.options.bootstrap, name);
  }
}

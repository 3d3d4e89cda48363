import { describeShareGroupOffsets, incrementalAlterConfigs } from '@milena/kafka-protocol';
import { SHARE_STATE_TOPIC, type MetadataImage } from '@milena/metadata';
import { NO_EPOCH, type TopicPartition } from '@milena/model';
import { CoordinatorLookup } from '../../clients/coordinator-lookup';
import { KafkaClient } from '../../clients/kafka-client';
import { pickOne } from '../../faults/pick-one';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import { IdempotentProducer } from '../records/idempotent-producer';
import { readToEnd } from '../records/partition-reader';
import { ProducedHistory } from '../records/produced-history';
import type { TopicOfCluster } from '../topics-of-cluster';
import { readDeadLetters } from './dead-letter-reader';
import { DeliveryHistory, type DeliveryLimits } from './delivery-history';
import { ShareConsumer } from './share-consumer';

const GROUP = 'sharers';
const TOPIC = 'queue';
const DEAD_LETTER_TOPIC = 'dlq.queue';
const GROUP_RESOURCE = 32;
/** The lowest `share.partition.max.record.locks` that Kafka allows. A few batches reach it. */
const RECORD_LOCKS = 100;
const BATCH_RECORDS_MAX = 60;
const PRODUCE_PAUSE_MS_MAX = 1_500;
/** The producer that writes to the healed cluster. */
const LAST_PRODUCER = 'last';

/** Options of `ShareGroupWorkload`. */
export interface ShareGroupWorkloadOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** A share group (KIP-932) with small limits, its topic and a producer. It uses only random streams of its own. */
export class ShareGroupWorkload {
  /** Every partition that the workload uses, including the share coordinator's. */
  readonly partitions: readonly TopicPartition[];
  readonly #queue: readonly TopicPartition[];
  readonly #limits: DeliveryLimits;
  readonly #hasDeadLetters: boolean;
  readonly #produced: ProducedHistory;
  readonly #history: DeliveryHistory;
  readonly #admin: KafkaClient;
  readonly #producer: IdempotentProducer;
  readonly #consumers: readonly ShareConsumer[];
  #producing = Promise.resolve();
  #consuming: Promise<unknown> = Promise.resolve();

  /** The workload of a run; undefined in the runs that have none. */
  static draw(options: ShareGroupWorkloadOptions): ShareGroupWorkload | undefined {
    const { choices, random } = options.world;
    const isPlayed = choices.setting('share group', random.fork('share consumers').chance(0.3), [false]);
    return isPlayed ? new ShareGroupWorkload(options) : undefined;
  }

  private constructor(private readonly options: ShareGroupWorkloadOptions) {
    const { world, brokers, image } = options;
    const random = world.random.fork('share group settings');
    const draw = (name: string, values: readonly [number, ...number[]]): number =>
      world.choices.setting(name, pickOne(random, values), [values[0]]);
    this.#queue = Array.from({ length: draw('share partitions', [1, 2]) }, (_, partition) => {
      return { topic: TOPIC, partition };
    });
    this.#limits = {
      deliveryCountLimit: draw('delivery count limit', [2, 3, 5]),
      lockMs: draw('record lock ms', [1_000, 2_000]),
    };
    this.#hasDeadLetters = world.choices.setting('dead letters', random.chance(0.5), [false]);
    const others = [SHARE_STATE_TOPIC, ...(this.#hasDeadLetters ? [DEAD_LETTER_TOPIC] : [])];
    this.partitions = [...this.#queue, ...others.map((topic) => ({ topic, partition: 0 }))];
    this.#produced = new ProducedHistory(world);
    this.#history = new DeliveryHistory(world, this.#limits);
    this.#admin = this.#createClient('share admin');
    this.#producer = this.#createProducer('queuer');
    const group = {
      world,
      brokers,
      groupId: GROUP,
      topic: TOPIC,
      limits: { ...this.#limits, recordLocksMax: RECORD_LOCKS },
      produced: this.#produced,
      history: this.#history,
      releaseRate: draw('release rate', [0, 0.05, 0.3]),
      newestLeaderEpoch: (partition: number) =>
        image().topicByName(TOPIC)?.partition(partition)?.leaderEpoch ?? NO_EPOCH,
    };
    this.#consumers = Array.from({ length: draw('share consumers', [1, 2, 3, 3]) }, (_, index) => {
      return new ShareConsumer({ ...group, name: `s${index}` });
    });
  }

  /** The topics to create, with the durability configuration of the run. */
  topics(configs: TopicOfCluster['configs']): readonly TopicOfCluster[] {
    const ofDeadLetters = { ...configs, 'errors.deadletterqueue.group.enable': 'true' };
    return [
      { name: TOPIC, partitions: this.#queue.length, configs },
      { name: SHARE_STATE_TOPIC, partitions: 1, configs },
      ...(this.#hasDeadLetters ? [{ name: DEAD_LETTER_TOPIC, partitions: 1, configs: ofDeadLetters }] : []),
    ];
  }

  /** Sets the configuration of the group, and resolves when every broker has it. */
  async configure(): Promise<void> {
    const { brokers } = this.options;
    const configs = Object.entries({
      'share.auto.offset.reset': 'earliest',
      'share.delivery.count.limit': `${this.#limits.deliveryCountLimit}`,
      'share.record.lock.duration.ms': `${this.#limits.lockMs}`,
      'share.partition.max.record.locks': `${RECORD_LOCKS}`,
      ...(this.#hasDeadLetters && {
        'errors.deadletterqueue.topic.name': DEAD_LETTER_TOPIC,
        'errors.deadletterqueue.copy.record.enable': 'true',
      }),
    }).map(([name, value]) => ({ name, value, configOperation: 0 }));
    const request = {
      resources: [{ resourceType: GROUP_RESOURCE, resourceName: GROUP, configs }],
      validateOnly: false,
    };
    for (const broker of brokers) {
      while (broker.image()?.configValue({ type: 'GROUP', name: GROUP }, 'share.auto.offset.reset') === undefined) {
        await this.#admin.call(broker.endpoint, incrementalAlterConfigs, 1, request);
        await this.#admin.pause(20);
      }
    }
  }

  run(): void {
    this.#producing = this.#producer.run();
    this.#consuming = Promise.all(this.#consumers.map((consumer) => consumer.run()));
  }

  /** Stops the producer and the failures of the consumers. The consumers keep consuming. */
  stop(): void {
    this.#producer.stop();
    for (const consumer of this.#consumers) consumer.heal();
  }

  /** Checks SH8: waits until the share-partition start offsets reach the log end offsets, then checks every record. */
  async conclude(): Promise<void> {
    await this.#producing;
    // The backlog must finish without new records, whose acknowledgements would make up for a failed state write.
    for (const partition of this.#queue) {
      const { size } = await readToEnd(this.options.world, this.#admin, partition);
      if (size > 0) await this.#untilStartOffset(partition, size);
    }
    // SH7 requires dead letters only of records that were produced after healing.
    const last = this.#createProducer(LAST_PRODUCER);
    const producing = last.run();
    await this.#admin.pause(PRODUCE_PAUSE_MS_MAX / 5);
    last.stop();
    await producing;
    const logs: ReadonlyMap<number, string>[] = [];
    for (const partition of this.#queue) {
      const values = await readToEnd(this.options.world, this.#admin, partition);
      this.#produced.concludes(partition, values);
      await this.#untilStartOffset(partition, values.size);
      logs.push(values);
    }
    for (const consumer of this.#consumers) consumer.stop();
    // The history is complete only when no ShareFetch is in flight.
    await this.#consuming;
    for (const [partition, values] of logs.entries()) {
      for (const offset of values.keys()) this.#history.finished(partition, offset);
    }
    if (this.#hasDeadLetters) await this.#checkDeadLetters(logs);
  }

  async #untilStartOffset({ topic, partition }: TopicPartition, endOffset: number): Promise<void> {
    const client = this.#admin;
    const bootstrap = this.options.brokers.map(({ endpoint }) => endpoint);
    const lookup = new CoordinatorLookup({ client, bootstrap, key: GROUP, keyType: 'group' });
    const request = { groups: [{ groupId: GROUP, topics: [{ topicName: topic, partitions: [partition] }] }] };
    for (;;) {
      const coordinator = await lookup.find();
      const response = coordinator && (await client.call(coordinator.endpoint, describeShareGroupOffsets, 1, request));
      const described = response?.groups[0]?.topics[0]?.partitions[0];
      if (described === undefined) lookup.forget();
      else if (described.startOffset === endOffset) return;
      this.options.world.logger.debug('share partition has unfinished records', { endOffset, ...described });
      await client.pause(100);
    }
  }

  /**
   * Checks SH7. Like Kafka, a broker archives a record without a dead letter if it cannot write one, so only the
   * records produced after healing must have theirs.
   */
  async #checkDeadLetters(logs: readonly ReadonlyMap<number, string>[]): Promise<void> {
    const letters = await readDeadLetters(this.#admin, DEAD_LETTER_TOPIC);
    for (const { partition, offset, value } of letters) {
      this.#history.deadLettered(partition, offset);
      // A broker that cannot read the record any more writes the letter without a value.
      if (value !== undefined) this.#produced.read({ topic: TOPIC, partition }, offset, value, DEAD_LETTER_TOPIC);
    }
    for (const [partition, values] of logs.entries()) {
      const lettered = new Set(letters.filter((each) => each.partition === partition).map(({ offset }) => offset));
      for (const [offset, value] of values) {
        if (value.startsWith(LAST_PRODUCER) && !lettered.has(offset)) this.#history.notDeadLettered(partition, offset);
      }
    }
  }

  #createProducer(name: string): IdempotentProducer {
    return new IdempotentProducer({
      world: this.options.world,
      client: this.#createClient(name),
      name,
      partitions: this.#queue,
      history: this.#produced,
      pauseMsMax: PRODUCE_PAUSE_MS_MAX,
      batchRecordsMax: BATCH_RECORDS_MAX,
    });
  }

  #createClient(name: string): KafkaClient {
    const { world, brokers } = this.options;
    const bootstrap = brokers.map(({ endpoint }) => endpoint);
    return new KafkaClient(world, bootstrap, name);
  }
}

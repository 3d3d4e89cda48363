import { deleteRecords } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC, TRANSACTION_TOPIC } from '@milena/metadata';
import type { TopicPartition } from '@milena/model';
import type { MirrorCheckers } from '../../checkers/mirror/mirror-checkers';
import { pickOne } from '../../faults/pick-one';
import type { NamedCluster } from '../../nodes/named-cluster';
import { IdempotentProducer } from '../records/idempotent-producer';
import { RecreatedTopics } from '../recreated-topics';
import type { TopicOfCluster } from '../topics-of-cluster';
import { abortOpenTransactions } from '../transactions/abort-open-transactions';
import { LongTransactions } from '../transactions/long-transactions';
import type { Worker } from '../worker';

type Configs = Readonly<Record<string, string>>;

/** The partitions of the topics that are never deleted: two of `orders`, and one of the compacted topic `state`. */
export const PARTITIONS = [
  { topic: 'orders', partition: 0 },
  { topic: 'orders', partition: 1 },
  { topic: 'state', partition: 0 },
] as const;
const [ORDERS_0, ORDERS_1, STATE] = PARTITIONS;
const RECREATED = 'recreated';

/** A DeleteRecords request. `share`, 0 to 1, is the part of the committed records to delete. */
type DeleteAction = TopicPartition & { readonly do: 'delete records'; readonly share: number };

/** Options of `SourceTraffic`. */
export interface SourceTrafficOptions {
  readonly source: NamedCluster;
  readonly checkers: MirrorCheckers;
  /** The durability configs of all topics. */
  readonly configs: Configs;
  readonly allowsUncleanElections: boolean;
}

/** Returns the internal topics of a cluster, with one partition each. */
export function internalTopics(configs: Configs): readonly TopicOfCluster[] {
  const compacted = { ...configs, 'cleanup.policy': 'compact' };
  return [OFFSETS_TOPIC, TRANSACTION_TOPIC].map((name) => ({ name, partitions: 1, configs: compacted }));
}

/** Gives the values of a producer five keys, so that compaction removes records, batches and whole segments. */
export function keyOf(value: string): string {
  return value.replace(/\d+$/, (number) => `${Number(number) % 5}`);
}

/** The topics of the source cluster, and the clients that write to them and delete from them. */
export class SourceTraffic {
  acknowledged = 0;

  constructor(private readonly options: SourceTrafficOptions) {}

  async createTopics(): Promise<void> {
    const { source, allowsUncleanElections } = this.options;
    const { world } = source;
    const retentionMs = world.choices.setting(
      'retention.ms',
      pickOne(world.random.fork('retention'), [0, 0, 700, 2_000]),
      [0],
    );
    const configs = { ...this.options.configs, 'segment.ms': '400' };
    const retention = retentionMs === 0 ? {} : { 'retention.ms': `${retentionMs}` };
    const compaction = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
    await source.createTopics([
      { name: ORDERS_0.topic, partitions: 2, configs: { ...configs, ...retention } },
      { name: STATE.topic, partitions: 1, configs: { ...configs, ...compaction } },
      ...internalTopics(this.options.configs),
    ]);
    // A link would mirror a topic config, and the mirror could then lose records too.
    await source.setDefaults({ 'unclean.leader.election.enable': `${allowsUncleanElections}` });
  }

  /** Creates the clients that run during the faults. */
  createWorkers(): readonly Worker[] {
    const { source } = this.options;
    const { world, bootstrap, image } = source;
    const random = world.random.fork('traffic');
    const workers = [
      this.createProducer('p0', pickOne(random, [300, 600, 1_500])),
      this.createTransactions('t0', [ORDERS_0, ORDERS_1]),
      this.createTransactions('t1', [ORDERS_1, STATE]),
    ];
    if (world.choices.setting('deleted records', random.chance(0.4), [false])) workers.push(this.#createDeleter());
    if (world.choices.setting('re-created topics', random.chance(0.4), [false])) {
      const idNow = () => image().topicByName(RECREATED)?.id;
      const topics = { name: RECREATED, configs: this.options.configs, meanPauseMs: 300, idNow };
      workers.push(new RecreatedTopics({ ...topics, world, bootstrap, controllers: source.channel(RECREATED) }));
    }
    return workers;
  }

  /** Creates an idempotent producer to all partitions. */
  createProducer(name: string, pauseMsMax: number): Worker {
    const { source } = this.options;
    const history = { acked: () => void (this.acknowledged += 1) };
    const producer = { name, history, pauseMsMax, keyOf, partitions: PARTITIONS, mayBeForgotten: true };
    return new IdempotentProducer({ ...producer, world: source.world, client: source.client(name) });
  }

  createTransactions(name: string, partitions: readonly [TopicPartition, ...TopicPartition[]]): LongTransactions {
    const { source } = this.options;
    const { world, bootstrap, image } = source;
    const client = source.client(name);
    return new LongTransactions({ world, bootstrap, image, name, client, partitions, keyOf, version: 2 });
  }

  /** As in Kafka, an unclean election can leave transactions of the source to its operator. */
  async abortHangingTransactions(): Promise<void> {
    const { source, allowsUncleanElections } = this.options;
    if (!allowsUncleanElections) return;
    await Promise.all(PARTITIONS.map((partition) => abortOpenTransactions(source.client('operator'), partition)));
    // A follower can have a transaction whose records the leader had compacted away before the marker was lost.
    for (const replica of source.bootstrap) await abortOpenTransactions(source.client('operator'), STATE, replica);
  }

  #createDeleter(): Worker {
    const { world } = this.options.source;
    const random = world.random.fork('deleted records');
    const stream = world.choices.stream<DeleteAction>('deleted records');
    const draw = (): DeleteAction => {
      const share = Math.min(1, random.fraction() * 1.3);
      return { do: 'delete records', ...pickOne(random, [ORDERS_0, ORDERS_1]), share };
    };
    const run = async (): Promise<void> => {
      for (;;) {
        const action = await stream.next(() => random.below(3_000), draw);
        if (action === undefined) return;
        await this.#deleteRecords(action);
      }
    };
    return { run, stop: () => stream.end() };
  }

  async #deleteRecords({ topic, partition, share }: DeleteAction): Promise<void> {
    const { source, checkers } = this.options;
    const client = source.client('operator');
    await client.refresh([topic]);
    const leader = client.leader(topic, partition);
    const offset = Math.floor(share * (checkers.sourceOf({ topic, partition })?.committed?.header.nextOffset ?? 0));
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }];
    if (leader !== undefined) await client.call(leader, deleteRecords, 2, { topics, timeoutMs: 1_000 });
    client.disconnect();
  }
}

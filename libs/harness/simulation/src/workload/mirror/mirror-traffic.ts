import { topicPartitionName, type TopicPartition } from '@milena/model';
import { chainFrom } from '../../checkers/batch-chain';
import type { MirrorCheckers } from '../../checkers/mirror/mirror-checkers';
import type { MirrorHistory } from '../../checkers/mirror/mirror-history';
import { checkLocalCommit, checkMirrorWrite } from '../../checkers/mirror/mirror-reads';
import type { NamedCluster } from '../../nodes/named-cluster';
import { PartitionMover } from '../partition-mover';
import { IdempotentProducer } from '../records/idempotent-producer';
import { LongTransactions } from '../transactions/long-transactions';
import type { Worker } from '../worker';
import { MirrorConsumer } from './mirror-consumer';
import { keyOf, PARTITIONS } from './source-traffic';

/** Written to by producers with ids of this cluster. The other partitions get producers with the ids of the source's. */
const [OF_OWN_IDS] = PARTITIONS;

/**
 * The clients of the mirror cluster. Consumers read each topic once it exists. Producers write once it is writable, and in
 * half of the runs keep trying before.
 */
export class MirrorTraffic {
  acknowledged = 0;
  readonly #transactions: LongTransactions;
  readonly #committedValues: string[] = [];
  readonly #consumers: MirrorConsumer[] = [];
  readonly #workers: Worker[] = [];
  readonly #running: Promise<void>[] = [];
  readonly #written = new Set<TopicPartition>();
  readonly #read = new Set<TopicPartition>();
  readonly #isEager: boolean;

  constructor(
    private readonly mirror: NamedCluster,
    private readonly checkers: MirrorCheckers,
  ) {
    const { world, bootstrap, image } = mirror;
    this.#isEager = world.choices.setting('early producers', world.random.fork('early').chance(0.5), [false]);
    this.#transactions = new LongTransactions({
      world,
      bootstrap,
      image,
      name: 'local',
      client: mirror.client('local'),
      version: 2,
      partitions: [OF_OWN_IDS],
      onCommitted: (value) => void this.#committedValues.push(value),
    });
  }

  /** Takes a producer id before the link exists, when both clusters still assign the same ones. */
  prepare(): Promise<void> {
    return this.#transactions.initialize();
  }

  /** Starts the clients as the topics appear and become writable. */
  start(): void {
    const { mirror } = this;
    const { world } = mirror;
    mirror.truth.watch(() => void world.time.timers.after(0, () => this.#startClients()));
    if (!world.choices.setting('moved replicas', world.random.fork('moves').chance(0.35), [false])) return;
    const brokerIds = mirror.brokers.map(({ nodeId }) => nodeId);
    this.#start(new PartitionMover({ world, brokerIds, controllers: mirror.channel('mover'), partitions: PARTITIONS }));
  }

  /** Stops all clients, once all topics are writable. Resolves when every write is acknowledged. */
  async stop(): Promise<void> {
    for (const worker of this.#workers) worker.stop();
    await Promise.all(this.#running);
  }

  /** Reads every partition to its end, and checks the outcomes of the local transactions. */
  async conclude(): Promise<void> {
    await Promise.all(this.#consumers.map((consumer) => consumer.conclude()));
    const history = this.checkers.mirrorOf(OF_OWN_IDS);
    if (history !== undefined) for (const value of this.#committedValues) checkLocalCommit(history, value);
  }

  #start(worker: Worker): void {
    this.#workers.push(worker);
    this.#running.push(worker.run());
  }

  #startClients(): void {
    const { mirror, checkers } = this;
    for (const partition of PARTITIONS) {
      const history = checkers.mirrorOf(partition);
      if (history === undefined || this.#written.has(partition)) continue;
      if (!this.#read.has(partition)) {
        const client = mirror.client(`consumer of ${topicPartitionName(partition)}`);
        const consumer = new MirrorConsumer({ world: mirror.world, client, partition, history });
        this.#read.add(partition);
        this.#consumers.push(consumer);
        this.#start(consumer);
      }
      if (history.firstWritableEpoch === Infinity && !(this.#isEager && partition === OF_OWN_IDS)) continue;
      this.#written.add(partition);
      if (partition === OF_OWN_IDS) this.#start(this.#transactions);
      const ids = partition === OF_OWN_IDS ? [undefined] : latestProducerIds(history);
      for (const producerId of ids) this.#start(this.#createProducer(partition, history, producerId));
    }
  }

  #createProducer(partition: TopicPartition, history: MirrorHistory, producerId: number | undefined): Worker {
    const { mirror } = this;
    const name = `local ${producerId ?? 'producer'} of ${topicPartitionName(partition)}`;
    const acked = (_: TopicPartition, baseOffset: number, values: readonly string[]): void => {
      this.acknowledged += 1;
      if (producerId !== undefined) mirror.world.mark('a local producer had the id of a mirrored one');
      checkMirrorWrite(history, baseOffset, values);
    };
    return new IdempotentProducer({
      world: mirror.world,
      client: mirror.client(name),
      name,
      partitions: [partition],
      history: { acked },
      pauseMsMax: 500,
      keyOf,
      ...(producerId !== undefined && { producerId }),
      mayBeForgotten: history.options.hasRetention,
      alsoRetries: 'POLICY_VIOLATION',
    });
  }
}

/** Returns the ids of the last two producers of the source that wrote to a partition. */
function latestProducerIds({ committed }: MirrorHistory): readonly number[] {
  const ids = chainFrom(committed, 0).map(({ header }) => header.producerId);
  return [...new Set(ids.toReversed())].slice(0, 2);
}

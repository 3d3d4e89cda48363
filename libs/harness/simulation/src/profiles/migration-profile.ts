import type { MetadataImage } from '@milena/metadata';
import type { Endpoint } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { checkReplicasEqual, checkReplicasMatch } from '../checkers/partition-replicas';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import { FaultInjector } from '../faults/fault-injector';
import type { FaultMix } from '../faults/fault-mix';
import { MigrationStrikes } from '../faults/migration-strikes';
import { pickOne } from '../faults/pick-one';
import { drawEnsemble, drawZookeeperModeMix } from '../faults/zookeeper-mode-mix';
import { MigratingCluster } from '../nodes/migration/migrating-cluster';
import { drawStorageSettings } from '../nodes/storage-settings';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { MigrationOperator } from '../workload/migration/migration-operator';
import { drawMigrationPlan } from '../workload/migration/migration-plan';
import { ProducerIdClient } from '../workload/migration/producer-id-client';
import { SettingsAdmin } from '../workload/migration/settings-admin';
import { RecordTraffic, TRAFFIC_TOPIC } from '../workload/records/record-traffic';
import { RecreatedTopics } from '../workload/recreated-topics';
import { createTopics } from '../workload/topics-of-cluster';
import { ZookeeperOperator } from '../workload/zookeeper-mode/zookeeper-operator';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const FAULTY_MS = 6_000;
/** Time limit of each step of the operator, including the faults. */
const STEP_MS = 45_000;
const RECOVERY_MS = 15_000;
const STRIKE_RATES = [0, 0.3, 0.5] as const;

/**
 * Runs one seed of the `migration` profile: under load, an operator migrates 3 brokers from ZooKeeper to KRaft
 * (KIP-866), in half of the runs after an attempt that is rolled back. The faults of the `zookeeper-mode` profile begin
 * with one of the steps, and single faults follow the transitions. In the end the cluster must work without ZooKeeper.
 */
export async function runMigrationSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const run = new MigrationRun(world);
  return playWorld(seed, {
    name: 'migration',
    world,
    checkAfterEvent: () => run.checkAfterEvent(),
    acknowledged: () => run.acknowledged,
    play: (pass) => run.play(pass),
  });
}

type Pass = (forMs: number) => Promise<void>;

/** The clients of a run. */
interface Clients {
  readonly traffic: RecordTraffic;
  readonly topics: RecreatedTopics;
  readonly settings: SettingsAdmin;
  readonly producerIds: ProducerIdClient;
}

/** The cluster of one run with its clients, its operator and its faults. */
class MigrationRun {
  readonly #cluster: MigratingCluster;
  readonly #random: SeededRandom;
  readonly #mix: FaultMix;
  readonly #guarantee: DurabilityGuarantee;
  #clients: Clients | undefined;

  constructor(private readonly world: World) {
    const random = world.random.fork('migration profile');
    const { choices } = world;
    this.#random = random;
    this.#mix = drawZookeeperModeMix(random);
    this.#guarantee = drawDurabilityGuarantee(random, choices);
    this.#cluster = new MigratingCluster({
      world,
      ...drawEnsemble(random, choices, this.#mix),
      voters: choices.setting('controllers', random.chance(0.3) ? 1 : 3, [1]),
      batchRecords: choices.setting('records per batch', pickOne(random, [1, 3, 2_000]), [2_000]),
      habits: drawStorageSettings(world),
    });
  }

  /** Number of acknowledged records and metadata changes. */
  get acknowledged(): number {
    if (this.#clients === undefined) return 0;
    const { traffic, topics, settings } = this.#clients;
    return traffic.history.acknowledged + topics.acknowledged + settings.acknowledged;
  }

  checkAfterEvent(): void {
    this.#cluster.checkAfterEvent();
    for (const broker of this.#cluster.brokers) {
      const image = broker.isServing ? broker.image() : undefined;
      if (image !== undefined) this.#clients?.settings.checkGuarded(broker.host, image);
    }
  }

  async play(pass: Pass): Promise<void> {
    const { world } = this;
    const cluster = this.#cluster;
    const until = (complaint: string, done: Promise<unknown>): Promise<void> =>
      untilDone(world, pass, done, { withinMs: RECOVERY_MS, complaint });
    await until('the brokers did not start', cluster.start());
    const clients = this.#createClients(cluster.brokers.map(({ endpoint }) => endpoint));
    this.#clients = clients;
    const { traffic, topics, settings, producerIds } = clients;
    await until('no topic or ACL could be created', Promise.all([this.#createTopic(traffic), settings.guard()]));
    const workers = [traffic, topics, settings, producerIds];
    const working = Promise.all(workers.map((worker) => worker.run()));
    await this.#migrate(pass, traffic);
    for (const machine of cluster.zookeeper.ensemble.machines) machine.retire();
    for (const worker of workers) worker.stop();
    await until('not every batch was acknowledged', working);
    const inSync = traffic.allInSync(traffic.partitions, cluster.brokers, () => this.#image());
    await until('not every replica is in sync', inSync);
    traffic.stopReading();
    await until('not every partition could be read', Promise.all([traffic.conclude(), topics.conclude()]));
    settings.conclude(this.#image());
    cluster.quorum?.checkState(true);
    checkReplicasEqual(world, cluster.brokers, traffic.partitions);
  }

  async #migrate(pass: Pass, { partitions }: RecordTraffic): Promise<void> {
    const { world } = this;
    const cluster = this.#cluster;
    const { writer } = cluster.zookeeper;
    const openSession = () => cluster.zookeeper.openSession();
    const shell = new ZookeeperOperator({ world, writer, openSession, meanPauseMs: 0, states: () => [] });
    const strikes = new MigrationStrikes({ world, cluster, shell, rate: pickOne(this.#random, STRIKE_RATES) });
    cluster.watch.onTransition(() => strikes.provoke());
    const operator = new MigrationOperator({ world, cluster, shell });
    const steps = drawMigrationPlan(world, operator, () => strikes.delayWrites());
    const faultyStep = world.choices.setting('faulty step', this.#random.below(steps.length), []);
    let healed: Promise<void> = Promise.resolve();
    for (const [index, [name, perform]] of steps.entries()) {
      world.note(name);
      if (index === faultyStep) healed = this.#injectFaults();
      strikes.provoke();
      const complaint = (): string => `the operator could not ${name} (last response: ${operator.lastResponse})`;
      await untilDone(world, pass, perform(), { withinMs: STEP_MS, complaint });
      checkReplicasMatch(world, cluster.brokers, partitions);
    }
    cluster.zookeeper.ensemble.settle();
    const ended = Promise.all([healed, strikes.end()]);
    await untilDone(world, pass, ended, { withinMs: RECOVERY_MS, complaint: 'the faults did not end' });
  }

  /** Starts the faults, and resolves when they have been healed. */
  async #injectFaults(): Promise<void> {
    const { world } = this;
    const cluster = this.#cluster;
    const { machines, brokers } = cluster;
    const faults = new FaultInjector(
      {
        world,
        machines,
        hosts: [...machines.map(({ host }) => host), 'outside'],
        leader: () => cluster.zookeeper.controller ?? cluster.quorum?.leader,
        bears: ({ host }, mode) =>
          brokers.every((each) => each.host !== host) || this.#guarantee.brokersBear.includes(mode),
      },
      this.#mix,
    );
    faults.start();
    await sleep(world.time.timers, FAULTY_MS);
    faults.heal();
    cluster.zookeeper.ensemble.settle();
  }

  #createClients(bootstrap: readonly Endpoint[]): Clients {
    const { world } = this;
    const name = 'reborn';
    return {
      traffic: new RecordTraffic({ world, random: this.#random, bootstrap, countMax: 2 }),
      topics: new RecreatedTopics({
        world,
        name,
        bootstrap,
        meanPauseMs: 150,
        configs: this.#guarantee.topicConfig,
        controllers: this.#cluster.channel(name),
        idNow: () => this.#image().topicByName(name)?.id,
      }),
      settings: new SettingsAdmin(world, bootstrap),
      producerIds: new ProducerIdClient(world, bootstrap),
    };
  }

  #createTopic({ partitions }: RecordTraffic): Promise<void> {
    const controllers = this.#cluster.brokers.map(({ peerEndpoint }) => peerEndpoint);
    return createTopics({ world: this.world, random: this.#random, controllers }, [
      { name: TRAFFIC_TOPIC, partitions: partitions.length, configs: this.#guarantee.topicConfig },
    ]);
  }

  #image(): MetadataImage {
    return this.#cluster.watch.image();
  }
}

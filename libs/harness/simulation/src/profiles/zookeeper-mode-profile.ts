import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { checkReplicasEqual, checkReplicasMatch } from '../checkers/partition-replicas';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import type { FaultMix } from '../faults/fault-mix';
import { FaultInjector } from '../faults/fault-injector';
import { drawEnsemble, drawZookeeperModeMix } from '../faults/zookeeper-mode-mix';
import { ZookeeperModeCluster } from '../nodes/zookeeper-mode-cluster';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { RecordTraffic, TRAFFIC_TOPIC } from '../workload/records/record-traffic';
import { createTopics } from '../workload/topics-of-cluster';
import { RecreatedTopics } from '../workload/recreated-topics';
import { ZookeeperOperator } from '../workload/zookeeper-mode/zookeeper-operator';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const SET_UP_MS = 10_000;
const FAULTY_MS = 10_000;
const FAULTY_MS_SIMPLER = [500, 1_000, 2_000, 4_000, 6_000, 8_000];
const CHECK_STATE_EVERY_MS = 1_000;
/** Time limit after healing for brokers and ZooKeeper to agree, and for every batch to be acknowledged. */
const RECOVERY_MS = 12_000;
const READ_MS = 2_000;
/** Time limit for a controller failover. It is short enough that only a watch can meet it, not polling. */
const FAILOVER_MS = 400;

/**
 * Runs one seed of the `zookeeper-mode` profile: 3 brokers and 1 to 3 ZooKeeper servers, with idempotent producers,
 * topics that are created, expanded and deleted under the same names, and an operator who edits ZooKeeper. After 10
 * simulated seconds of faults and healing, brokers and ZooKeeper must agree, every partition must have a leader and a
 * full ISR, and a deposed controller must get a successor.
 */
export async function runZookeeperModeSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const world = createWorld(seed, options);
  const run = new ZookeeperModeRun(world, options);
  return playWorld(seed, {
    name: 'zookeeper-mode',
    world,
    checkAfterEvent: () => run.cluster.checkAfterEvent(),
    acknowledged: () => run.acknowledged,
    play: (pass) => run.play(pass),
  });
}

type Pass = (forMs: number) => Promise<void>;

/** The cluster of one run with its clients and faults. */
class ZookeeperModeRun {
  readonly cluster: ZookeeperModeCluster;
  readonly #random: SeededRandom;
  readonly #mix: FaultMix;
  readonly #guarantee: DurabilityGuarantee;
  #traffic: RecordTraffic | undefined;
  #recreated: readonly RecreatedTopics[] = [];

  constructor(
    private readonly world: World,
    { plant }: ProfileOptions,
  ) {
    const random = world.random.fork('zookeeper mode profile');
    const { choices } = world;
    this.#random = random;
    this.#mix = drawZookeeperModeMix(random);
    this.#guarantee = drawDurabilityGuarantee(random, choices);
    this.cluster = new ZookeeperModeCluster({
      world,
      ...drawEnsemble(random, choices, this.#mix),
      syncLatencyMs: { min: 0.2, max: 3 },
      bug: plant?.zookeeperMode,
    });
  }

  /** Number of acknowledged records, topic creations and topic deletions. */
  get acknowledged(): number {
    return this.#recreated.reduce(
      (sum, { acknowledged }) => sum + acknowledged,
      this.#traffic?.history.acknowledged ?? 0,
    );
  }

  async play(pass: Pass): Promise<void> {
    const { world, cluster } = this;
    const random = this.#random;
    await this.#until(pass, SET_UP_MS, 'the brokers did not start', cluster.start());
    const bootstrap = cluster.brokers.map(({ endpoint }) => endpoint);
    const traffic = new RecordTraffic({ world, random, bootstrap, countMax: 2 });
    this.#traffic = traffic;
    await this.#until(pass, SET_UP_MS, 'no topic could be created', this.#createTopic(traffic));
    const reborn = ['first', 'second'].map((name) => this.#recreatedTopics(name));
    this.#recreated = reborn;
    const operator = this.#operator();
    const producing = traffic.run();
    const working = Promise.all([...reborn, operator].map((worker) => worker.run()));
    await this.#playFaults(pass, traffic);
    for (const worker of [traffic, ...reborn, operator]) worker.stop();
    await this.#until(pass, RECOVERY_MS, 'not every batch was acknowledged', Promise.all([producing, working]));
    await this.#agree(pass);
    await this.#until(pass, RECOVERY_MS, 'the operator could not connect to ZooKeeper', operator.connected());
    const { epoch } = cluster.writer;
    void operator.depose();
    await this.#until(pass, FAILOVER_MS, 'no new controller was elected', this.#isRaised(epoch));
    await this.#agree(pass);
    traffic.stopReading();
    const looks = [traffic, ...reborn].map((worker) => worker.conclude());
    await this.#until(pass, READ_MS, 'not every partition could be read', Promise.all(looks));
    checkReplicasEqual(world, cluster.brokers, traffic.partitions);
  }

  async #playFaults(pass: Pass, { partitions }: RecordTraffic): Promise<void> {
    const { world, cluster } = this;
    const { machines, brokers } = cluster;
    const hosts = [...machines.map(({ host }) => host), 'outside'];
    const isBroker = new Set(brokers.map(({ machine }) => machine.host));
    const faults = new FaultInjector(
      {
        world,
        machines,
        hosts,
        leader: () => cluster.controller,
        bears: ({ host }, mode) => !isBroker.has(host) || this.#guarantee.brokersBear.includes(mode),
      },
      this.#mix,
    );
    faults.start();
    const faultyMs = world.choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER);
    for (let passedMs = 0; passedMs < faultyMs; passedMs += CHECK_STATE_EVERY_MS) {
      await pass(Math.min(CHECK_STATE_EVERY_MS, faultyMs - passedMs));
      checkReplicasMatch(world, brokers, partitions);
    }
    faults.heal();
    cluster.ensemble.settle();
  }

  /**
   * Checks L2: waits until all brokers agree with ZooKeeper, there is one controller, and every partition is in sync.
   */
  async #agree(pass: Pass): Promise<void> {
    const { world, cluster } = this;
    const untilMs = world.time.nowMs() + RECOVERY_MS;
    for (;;) {
      const wrong = cluster.disagreement();
      if (wrong === undefined) return;
      if (world.time.nowMs() > untilMs) world.violated('L2 agreement after healing', wrong);
      await pass(100);
    }
  }

  async #isRaised(epoch: number): Promise<void> {
    const { timers } = this.world.time;
    while (this.cluster.writer.epoch === epoch) await sleep(timers, 5);
  }

  #until(pass: Pass, withinMs: number, complaint: string, done: Promise<unknown>): Promise<void> {
    return untilDone(this.world, pass, done, { withinMs, complaint });
  }

  #createTopic({ partitions }: RecordTraffic): Promise<void> {
    const controllers = this.cluster.brokers.map(({ peerEndpoint }) => peerEndpoint);
    return createTopics({ world: this.world, random: this.#random, controllers }, [
      { name: TRAFFIC_TOPIC, partitions: partitions.length, configs: this.#guarantee.topicConfig },
    ]);
  }

  #recreatedTopics(name: string): RecreatedTopics {
    const { world, cluster } = this;
    return new RecreatedTopics({
      world,
      name,
      controllers: cluster.channel(name),
      bootstrap: cluster.brokers.map(({ endpoint }) => endpoint),
      configs: this.#guarantee.topicConfig,
      meanPauseMs: 100,
      idNow: () => cluster.written.topicId(name),
    });
  }

  #operator(): ZookeeperOperator {
    const { world, cluster } = this;
    return new ZookeeperOperator({
      world,
      meanPauseMs: 1_000,
      writer: cluster.writer,
      openSession: () => cluster.openSession(),
      states: () => cluster.written.statePaths(),
    });
  }
}

import { OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { AcknowledgedRecords } from '../checkers/acknowledged-records';
import { BalancingRules } from '../checkers/balancing-rules';
import { checkReplicasEqual, checkReplicasMatch } from '../checkers/partition-replicas';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { KafkaClient } from '../clients/kafka-client';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { pickOne } from '../faults/pick-one';
import { createClusterNodes, type ClusterNodes } from '../nodes/cluster-nodes';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { BalancingOperator } from '../workload/balancing-operator';
import { CommittedOffsets } from '../workload/groups/committed-offsets';
import { OffsetCommitter } from '../workload/groups/offset-committer';
import { RecordTraffic, TRAFFIC_TOPIC, type RecordTrafficOptions } from '../workload/records/record-traffic';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

/** The racks of brokers 1 to 5. Each rack keeps a broker when one of 1 and 4 and one of 2 and 5 leave. */
const RACKS = ['a', 'b', 'c', 'a', 'b'] as const;
const PHASES = ['balance', 'maintenance', 'decommission', 'decommission'] as const;
const FAULTY_MS = 6_000;
/** Time limit of each phase, including the faults. */
const PHASE_MS = 45_000;
const RECOVERY_MS = 12_000;
/** Long enough for a decommissioned broker to try to register again. */
const AFTERMATH_MS = 1_500;

/**
 * Runs one seed of the `balancing` profile: under load, a cluster grows from 3 to 5 brokers and is balanced, one broker
 * goes through maintenance, and two are decommissioned. The faults of the `cluster` profile begin with one of these phases.
 */
export async function runBalancingSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new GrowingCluster(seed, options);
  const { world, traffic, nodes, records } = cluster;
  return playWorld(seed, {
    name: 'balancing',
    world,
    checkAfterEvent: () => {
      for (const node of nodes.controllers) node.checkLeadership();
      records.check();
    },
    acknowledged: () => traffic.history.acknowledged,
    play: (run) => cluster.play(run),
  });
}

type Run = (forMs: number) => Promise<void>;

/** The cluster of one run with its clients, its operator and its faults. */
class GrowingCluster {
  readonly world: World;
  readonly nodes: ClusterNodes;
  readonly traffic: RecordTraffic;
  readonly records: AcknowledgedRecords;
  readonly #random: SeededRandom;
  readonly #guarantee: DurabilityGuarantee;
  readonly #checkers: QuorumCheckers;
  readonly #rules: BalancingRules;
  readonly #committer: OffsetCommitter;
  readonly #image = (): MetadataImage => this.#checkers.truth.image;

  constructor(seed: number, { plant = {}, ...options }: ProfileOptions) {
    const world = createWorld(seed, options);
    const random = world.random.fork('balancing profile');
    this.world = world;
    this.#random = random;
    this.#guarantee = drawDurabilityGuarantee(random, world.choices);
    const checkers = createQuorumCheckers(world);
    this.#checkers = checkers;
    const hasRacks = world.choices.setting('racks', random.chance(0.5), [false]);
    this.nodes = createClusterNodes({
      world,
      random,
      checkers,
      plant,
      clusterId: uuidFromBytes(random.bytes(16)),
      racks: RACKS.map((rack) => (hasRacks ? rack : undefined)),
      beforeBrokerChange: (broker) => this.records.checkNow(broker),
    });
    const { brokers } = this.nodes;
    const survivesCrashes = this.#guarantee.name !== 'one power cut';
    this.records = new AcknowledgedRecords({ world, brokers, image: this.#image, survivesCrashes });
    this.#rules = new BalancingRules(
      world,
      (id) => brokers.find(({ nodeId }) => nodeId === id)?.machine.diskLastFullMs ?? -Infinity,
    );
    checkers.truth.watch((records, after) => this.#rules.committed(records, after));
    const bootstrap = brokers.map(({ endpoint }) => endpoint);
    const onReported: RecordTrafficOptions['onReported'] = (...what) => this.records.checkSeenByClient(...what);
    this.traffic = new RecordTraffic({ world, random, bootstrap, countMax: 3, onReported });
    this.#committer = new OffsetCommitter({
      world,
      bootstrap,
      group: 'group',
      client: new KafkaClient(world, bootstrap, 'group'),
      partition: { topic: TRAFFIC_TOPIC, partition: 0 },
      commits: new CommittedOffsets(world),
    });
  }

  async play(run: Run): Promise<void> {
    const { world, traffic } = this;
    const until = (withinMs: number, complaint: string, done: Promise<unknown>): Promise<void> =>
      untilDone(world, run, done, { withinMs, complaint });
    await this.#startThreeBrokers();
    await until(RECOVERY_MS, 'the topics could not be created', this.#createTopics());
    const producing = traffic.run();
    this.#committer.run();
    await this.#operate(run);
    traffic.stop();
    this.#committer.stop();
    await until(RECOVERY_MS, 'not every batch was acknowledged', producing);
    const remaining = this.nodes.brokers.filter(({ nodeId }) => this.#image().broker(nodeId) !== undefined);
    const inSync = traffic.allInSync(traffic.partitions, remaining, this.#image);
    await until(RECOVERY_MS, 'not every replica is in sync', inSync);
    traffic.stopReading();
    await until(RECOVERY_MS, 'the group could not fetch and commit offsets', this.#committer.conclude());
    await until(RECOVERY_MS, 'not every partition could be read', traffic.conclude());
    this.#checkState();
    this.#rules.checkBalanced(this.#image());
    checkReplicasEqual(world, remaining, traffic.partitions);
  }

  async #operate(run: Run): Promise<void> {
    const { world } = this;
    const { brokers } = this.nodes;
    const random = this.#random;
    const configs = this.#guarantee.topicConfig;
    const operator = new BalancingOperator({ ...this.nodes, world, configs, image: this.#image });
    const faultyPhase = world.choices.setting('faulty phase', pickOne(random, PHASES), []);
    const leavingIds: readonly number[] = [pickOne(random, [1, 4]), pickOne(random, [2, 5])];
    const servicedId = 1 + random.below(brokers.length);
    let healed: Promise<void> = Promise.resolve();
    const phase = async (name: (typeof PHASES)[number], work: () => Promise<unknown>): Promise<void> => {
      if (name === faultyPhase) healed = this.#injectFaults();
      await untilDone(world, run, work(), { withinMs: PHASE_MS, complaint: `the ${name} did not finish` });
      this.#checkState();
    };
    for (const { machine } of brokers) machine.start();
    await phase('balance', () => operator.balance().then(() => this.#rules.checkBalanced(this.#image())));
    for (const broker of brokers)
      if (broker.nodeId === servicedId) await phase('maintenance', () => operator.maintain(broker));
    await phase('decommission', () =>
      operator.decommission(brokers.filter(({ nodeId }) => leavingIds.includes(nodeId))),
    );
    await untilDone(world, run, healed, { withinMs: RECOVERY_MS, complaint: 'the faults did not end' });
    await run(AFTERMATH_MS);
  }

  /** Starts the faults, and resolves when they have been healed. */
  async #injectFaults(): Promise<void> {
    const { world } = this;
    const leader = (): string | undefined => this.nodes.controllers.find(({ isLeading }) => isLeading)?.machine.host;
    const setting = { world, random: this.#random, promise: this.#guarantee, image: this.#image, leader };
    const faults = new ClusterFaults({ ...this.nodes, ...setting });
    faults.start();
    await sleep(world.time.timers, FAULTY_MS);
    faults.heal();
  }

  async #startThreeBrokers(): Promise<void> {
    const { time } = this.world;
    const { controllers, brokers } = this.nodes;
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers.slice(0, 3)]) machine.start();
  }

  #createTopics(): Promise<void> {
    const configs = this.#guarantee.topicConfig;
    const controllers = this.nodes.controllers.map(({ endpoint }) => endpoint);
    return createTopics({ world: this.world, random: this.#random, controllers }, [
      { name: TRAFFIC_TOPIC, partitions: this.traffic.partitions.length, configs },
      { name: OFFSETS_TOPIC, partitions: 2, configs: { ...configs, 'cleanup.policy': 'compact' } },
      { name: 'idle', partitions: 3, configs },
    ]);
  }

  /** Checks P4 on the partitions with traffic, and R5 on the image of each running broker. */
  #checkState(): void {
    checkReplicasMatch(this.world, this.nodes.brokers, this.traffic.partitions);
    for (const node of this.nodes.brokers) {
      const image = node.image();
      if (image !== undefined) this.#checkers.truth.checkImage(node.host, image);
    }
  }
}

import { isActiveBroker, isBalanceActive, OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { uuidFromBytes, type Endpoint } from '@milena/model';
import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import { AcknowledgedRecords } from '../checkers/acknowledged-records';
import { MachinePlacement } from '../checkers/machine-placement';
import { checkReplicasMatch } from '../checkers/partition-replicas';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { KafkaClient } from '../clients/kafka-client';
import type { DurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { MachineOutages } from '../faults/machine-outages';
import { playMachineFailover } from '../machine-failover';
import { createSharedMachineNodes, type SharedMachineNodes } from '../nodes/shared-machine-nodes';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { BalancingOperator } from '../workload/balancing-operator';
import { CommittedOffsets } from '../workload/groups/committed-offsets';
import { OffsetCommitter } from '../workload/groups/offset-committer';
import { IDLE_TOPIC, PlacementOperator } from '../workload/placement-operator';
import { RecordTraffic, TRAFFIC_TOPIC, type RecordTrafficOptions } from '../workload/records/record-traffic';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

/** What the faults of single nodes may do. Only `MachineOutages` cuts the power of brokers. */
const KILLS_ONLY: DurabilityGuarantee = {
  name: 'page cache',
  minInsyncReplicas: 2,
  topicConfig: {},
  brokersBear: ['keep'],
  allBear: ['keep'],
};
const START_PAUSE_MS_MAX = 1_000;
const FAULTY_MS = 12_000;
const RECOVERY_MS = 30_000;

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `machines` profile: several brokers share each machine, and whole machines fail while an operator
 * creates topics, balances, decommissions and changes replication factors (decision 82).
 */
export async function runMachinesSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new MachinesCluster(createWorld(seed, options), options);
  const { world, traffic, nodes, records } = cluster;
  return playWorld(seed, {
    name: 'machines',
    world,
    checkAfterEvent: () => {
      for (const node of nodes.controllers) node.checkLeadership();
      records.check();
    },
    acknowledged: () => traffic.history.acknowledged,
    play: (run) => cluster.play(run),
  });
}

class MachinesCluster {
  readonly nodes: SharedMachineNodes;
  readonly traffic: RecordTraffic;
  readonly records: AcknowledgedRecords;
  readonly #random: SeededRandom;
  readonly #checkers: QuorumCheckers;
  readonly #placement: MachinePlacement;
  readonly #outages: MachineOutages;
  readonly #committer: OffsetCommitter;
  readonly #image = (): MetadataImage => this.#checkers.truth.image;

  constructor(
    readonly world: World,
    { plant = {} }: ProfileOptions,
  ) {
    const random = world.random.fork('machines profile');
    this.#random = random;
    this.#checkers = createQuorumCheckers(world);
    this.nodes = createSharedMachineNodes({
      world,
      random,
      plant,
      checkers: this.#checkers,
      clusterId: uuidFromBytes(random.bytes(16)),
      beforeBrokerChange: (broker) => this.records.checkNow(broker),
    });
    const { brokers, controllers, machines } = this.nodes;
    const hosts = [...controllers, ...brokers].map(({ machine }) => machine.host);
    const outages = new MachineOutages(world, machines, hosts);
    this.#outages = outages;
    this.records = new AcknowledgedRecords({
      world,
      brokers,
      image: this.#image,
      get survivesCrashes() {
        return !outages.hasCutPower;
      },
    });
    this.#placement = new MachinePlacement(world, (id) => machines.find((each) => each.hasBroker(id))?.id ?? '');
    this.#checkers.truth.watch((records, after) => this.#placement.committed(records, after));
    const bootstrap = brokers.map(({ endpoint }) => endpoint);
    const onReported: RecordTrafficOptions['onReported'] = (...what) => this.records.checkSeenByClient(...what);
    this.traffic = new RecordTraffic({ world, random, bootstrap, countMax: 2, onReported });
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
    const until = (complaint: string, done: Promise<unknown>): Promise<void> =>
      untilDone(world, run, done, { withinMs: RECOVERY_MS, complaint });
    await this.#format();
    await until('the topics could not be created', this.#start());
    const producing = traffic.run();
    await until('the cluster did not start', this.#settled());
    const killed = await playMachineFailover({ ...this.nodes, world, image: this.#image }, run);
    // The operator's first requests find that machine down.
    world.time.timers.after(this.#random.below(FAULTY_MS / 2), () => killed.parts.forEach((part) => part.start()));
    await until('a request of the operator did not end', this.#operateUnderFaults());
    await until('the cluster did not recover', this.#settled());
    await until('the balance did not finish', this.#balance());
    this.#placement.checkAll(this.#image());
    traffic.stop();
    this.#committer.stop();
    await until('not every batch was acknowledged', producing);
    await until('the cluster did not recover from the balance', this.#settled());
    traffic.stopReading();
    await until('the group could not fetch and commit offsets', this.#committer.conclude());
    await until('not every partition could be read', traffic.conclude());
    checkReplicasMatch(world, this.#registeredBrokers, traffic.partitions);
  }

  async #format(): Promise<void> {
    const { controllers, brokers } = this.nodes;
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await this.world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await this.world.time.resolve(node.format());
  }

  /** Starts the brokers of one machine after the other, while clients already request topics and a group coordinator. */
  async #start(): Promise<void> {
    const { world } = this;
    for (const { machine } of this.nodes.controllers) machine.start();
    this.#committer.run();
    const created = createTopics({ world, random: this.#random, controllers: this.#controllerEndpoints }, [
      { name: TRAFFIC_TOPIC, partitions: this.traffic.partitions.length, configs: {} },
      { name: IDLE_TOPIC, partitions: 4, configs: {} },
    ]);
    for (const { parts } of this.nodes.machines) {
      await sleep(world.time.timers, this.#random.below(START_PAUSE_MS_MAX));
      for (const part of parts) part.start();
    }
    await created;
  }

  /** Resolves when the faults have been healed and the operator's last request has ended. */
  async #operateUnderFaults(): Promise<void> {
    const { world, nodes } = this;
    const leader = (): string | undefined => nodes.controllers.find(({ isLeading }) => isLeading)?.machine.host;
    const setting = { world, random: this.#random, promise: KILLS_ONLY, image: this.#image, leader };
    const faults = new ClusterFaults({ ...nodes, ...setting });
    if (world.choices.setting('faults of single nodes', this.#random.chance(0.4), [false])) faults.start();
    const operator = new PlacementOperator({
      world,
      controllers: this.#controllerEndpoints,
      machines: nodes.machines,
      image: this.#image,
      onManualAssignment: (partition, replicas) => this.#placement.assignedManually(partition, replicas),
    });
    const operating = operator.run();
    void this.#outages.run();
    await sleep(world.time.timers, FAULTY_MS);
    operator.stop();
    this.#outages.stop();
    faults.heal();
    await operating;
  }

  #balance(): Promise<void> {
    const cluster = { controllers: this.nodes.controllers, brokers: this.#registeredBrokers };
    return new BalancingOperator({ ...cluster, world: this.world, configs: {}, image: this.#image }).balance();
  }

  async #settled(): Promise<void> {
    while (!this.#isSettled(this.#image())) await sleep(this.world.time.timers, 50);
  }

  /** Whether all brokers serve, all replicas are in sync, and no balance or decommission is in progress. */
  #isSettled(image: MetadataImage): boolean {
    const areServing = this.nodes.brokers.every(({ nodeId, isHealthy }) => {
      const mode = image.brokerMode(nodeId)?.mode ?? 'NORMAL';
      return mode === 'DECOMMISSIONED' || (mode === 'NORMAL' && isHealthy && isActiveBroker(image.broker(nodeId)));
    });
    const partitions = [...image.topics()].flatMap((topic) => [...topic.partitions()]);
    const areInSync = partitions.every(({ isr, replicas }) => isr.length === replicas.length);
    return areServing && areInSync && !isBalanceActive(image.balance) && image.topicByName(OFFSETS_TOPIC) !== undefined;
  }

  get #registeredBrokers(): SharedMachineNodes['brokers'] {
    return this.nodes.brokers.filter(({ nodeId }) => this.#image().broker(nodeId) !== undefined);
  }

  get #controllerEndpoints(): readonly Endpoint[] {
    return this.nodes.controllers.map(({ endpoint }) => endpoint);
  }
}

import type { MetadataImage, MetadataRecord, PartitionState } from '@milena/metadata';
import { unreachable, uuidFromBytes } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { KafkaClient } from '../clients/kafka-client';
import { pickOne } from '../faults/pick-one';
import type { BrokerNode } from '../nodes/broker-node';
import { createClusterNodes, type ClusterNodes } from '../nodes/cluster-nodes';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { PlainProducer } from '../workload/records/plain-producer';
import { createTopics } from '../workload/topics-of-cluster';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2].map((partition) => ({ topic: TOPIC, partition }));
const OUTAGES_PER_RUN = 3;
/** With a heartbeat interval before it and a reconnection after it, an outage still ends within the session of 3 s. */
const OUTAGE_MS = { min: 300, max: 1_900 };
/** Long enough for brokers to consent again, and for the backoff of fast fencing to end. */
const CALM_MS = 5_000;
const RECOVERY_MS = 10_000;
const FAILOVER_MS_MAX = 500;
const OUTAGES = [
  'a firewall rejects a broker',
  'a firewall drops a broker',
  'a broker stalls',
  'the connections of a broker are reset once',
  'a firewall rejects connections to brokers while the controller restarts',
  'a firewall rejects a standby controller',
] as const;
/** When the producers use acks=1 instead of acks=all. */
const ACKS_ONE = ['never', 'before the outage', 'during the outage'] as const;

type Outage = (typeof OUTAGES)[number];
type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `fencing` profile. Every node stays alive through outages that look like its death and are
 * shorter than a broker session, while clients reach all brokers. Apache Kafka fences no broker in such a run, so it
 * loses no record, not even with acks=1 (F1), and no ISR falls below min.insync.replicas (F2).
 */
export async function runFencingSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new FencingCluster(createWorld(seed, options), options);
  return playWorld(seed, {
    name: 'fencing',
    world: cluster.world,
    checkAfterEvent: () => undefined,
    acknowledged: () => cluster.producers.reduce((sum, { acknowledged }) => sum + acknowledged.size, 0),
    play: (run) => cluster.play(run),
  });
}

class FencingCluster {
  readonly producers: readonly PlainProducer[];
  readonly #random: SeededRandom;
  readonly #checkers: QuorumCheckers;
  readonly #nodes: ClusterNodes;
  readonly #minIsr: number;
  readonly #topicConfigs: Readonly<Record<string, string>>;
  /** The number of times that a broker was fenced. */
  #fencings = 0;

  constructor(
    readonly world: World,
    { plant = {} }: ProfileOptions,
  ) {
    const random = world.random.fork('fencing profile');
    this.#random = random;
    this.#checkers = createQuorumCheckers(world);
    this.#minIsr = world.choices.setting('min ISR', pickOne(random, [1, 2, 2, 3]), []);
    const minIsr = { 'min.insync.replicas': `${this.#minIsr}` };
    const isOfBrokers = world.choices.setting('brokers set the min ISR', random.chance(0.5), [false]);
    this.#topicConfigs = isOfBrokers ? {} : minIsr;
    this.#nodes = createClusterNodes({
      world,
      random,
      plant,
      clusterId: uuidFromBytes(random.bytes(16)),
      checkers: this.#checkers,
      // As with Kafka's defaults, a session ends long before a leader drops a follower.
      brokerKeys: { 'replica.lag.time.max.ms': '10000', ...(isOfBrokers && minIsr) },
      beforeBrokerChange: () => undefined,
    });
    this.#nodes.strayProposals.heal();
    const bootstrap = this.#nodes.brokers.map(({ endpoint }) => endpoint);
    this.producers = PARTITIONS.map((partition) => {
      return new PlainProducer(world, new KafkaClient(world, bootstrap, `producer ${partition.partition}`), partition);
    });
    this.#checkers.truth.watch((records, after) => this.#checkCommitted(records, after));
  }

  async play(run: Run): Promise<void> {
    const { world, producers } = this;
    const { controllers, brokers } = this.#nodes;
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
    const creation = { world, random: this.#random, controllers: controllers.map(({ endpoint }) => endpoint) };
    await this.#until(run, 'not every broker is ready', () => brokers.every(({ isHealthy }) => isHealthy));
    const created = createTopics(creation, [
      { name: TOPIC, partitions: PARTITIONS.length, configs: this.#topicConfigs },
    ]);
    await untilDone(world, run, created, { withinMs: RECOVERY_MS, complaint: 'the topic could not be created' });
    for (const producer of producers) void producer.run();
    for (let round = 1; round <= OUTAGES_PER_RUN; round += 1) await this.#playOutage(run, round);
    for (const producer of producers) producer.stop();
    await run(CALM_MS);
    const read = Promise.all(producers.map((producer) => producer.conclude()));
    await untilDone(world, run, read, { withinMs: RECOVERY_MS, complaint: 'not every partition could be read' });
    if (this.#minIsr < brokers.length) await this.#checkFailover(run);
  }

  async #playOutage(run: Run, round: number): Promise<void> {
    const { world, producers } = this;
    const { choices } = world;
    const random = this.#random;
    const outage = choices.setting<Outage>(`outage ${round}`, pickOne(random, OUTAGES), []);
    const acksOne = choices.setting(`acks=1 in outage ${round}`, pickOne(random, ACKS_ONE), ['never']);
    const forMs = OUTAGE_MS.min + random.below(OUTAGE_MS.max - OUTAGE_MS.min);
    const victim = pickOne(random, this.#nodes.brokers);
    await run(CALM_MS);
    // The shortest lead has the outage begin while a broker is withdrawing its consent.
    for (const producer of producers) producer.acks = acksOne === 'before the outage' ? 1 : -1;
    await run(pickOne(random, [random.below(50), 500]));
    for (const producer of producers) producer.acks = acksOne === 'never' ? -1 : 1;
    const fencingsBefore = this.#fencings;
    const epochBefore = this.#image.provenance.epoch;
    world.mark(outage);
    await this.#inject(outage, victim, () => run(forMs));
    world.network.healAll();
    await run(1_000);
    for (const producer of producers) producer.acks = -1;
    await this.#until(run, 'not every replica is in sync', () => this.#partitions.every(({ isr }) => isr.length === 3));
    const isCutOff = OUTAGES.indexOf(outage) <= OUTAGES.indexOf('a broker stalls');
    if (this.#fencings > fencingsBefore) {
      if (isCutOff) world.mark('a live broker was fenced early');
      else world.violated('F3 a broker that reaches the controller is not fenced', outage);
    }
    if (outage === 'a firewall rejects a standby controller' && this.#image.provenance.epoch !== epochBefore) {
      world.violated('F4 one voter does not depose a healthy leader', `the leader of epoch ${epochBefore} was deposed`);
    }
  }

  async #inject(outage: Outage, victim: BrokerNode, wait: () => Promise<void>): Promise<void> {
    const { network } = this.world;
    const { controllers, brokers } = this.#nodes;
    const hosts = [...controllers, ...brokers].map(({ machine }) => machine.host);
    const isolate = (host: string, how: 'reject' | 'block'): void => {
      for (const other of hosts.filter((each) => each !== host)) {
        network[how](host, other);
        network[how](other, host);
      }
    };
    const active = controllers.find(({ isLeading }) => isLeading);
    const standby = controllers.find((node) => node !== active);
    switch (outage) {
      case 'a firewall rejects a broker':
        isolate(victim.host, 'reject');
        return wait();
      case 'a firewall drops a broker':
        isolate(victim.host, 'block');
        return wait();
      case 'a broker stalls':
        victim.machine.pause();
        return wait().then(() => victim.machine.resume());
      case 'the connections of a broker are reset once':
        for (const host of hosts) network.resetConnections(victim.host, host);
        return wait();
      case 'a firewall rejects connections to brokers while the controller restarts':
        for (const { machine } of controllers) for (const { host } of brokers) network.reject(machine.host, host);
        active?.machine.crash('keep');
        active?.machine.start();
        return wait();
      case 'a firewall rejects a standby controller':
        if (standby !== undefined && active !== undefined) network.reject(standby.machine.host, active.machine.host);
        return wait();
      default:
        return unreachable(outage);
    }
  }

  /** Checks F5: the rule must not be so cautious that a killed leader costs a session timeout. */
  async #checkFailover(run: Run): Promise<void> {
    const victim = this.#nodes.brokers.find(({ nodeId }) => nodeId === this.#partitions[0]?.leader);
    victim?.machine.crash('keep');
    await run(FAILOVER_MS_MAX);
    if (this.#partitions.every(({ leader }) => leader !== victim?.nodeId)) return;
    this.world.violated('F5 a killed leader is replaced at once', `${victim?.host} leads after ${FAILOVER_MS_MAX} ms`);
  }

  #checkCommitted(records: readonly MetadataRecord[], after: MetadataImage): void {
    for (const record of records) {
      if (record.type === 'BrokerRegistrationChangeRecord' && record.fenced === true) this.#fencings += 1;
      if (record.type !== 'PartitionChangeRecord' || (record.isr?.length ?? Infinity) >= this.#minIsr) continue;
      const what = `the ISR of partition ${record.partitionId} is ${record.isr?.join()} at ${after.provenance.offset}`;
      this.world.report('F2 no ISR falls below min.insync.replicas before a session ends', what);
    }
  }

  get #image(): MetadataImage {
    return this.#checkers.truth.image;
  }

  get #partitions(): readonly PartitionState[] {
    return PARTITIONS.flatMap(({ partition }) => this.#image.topicByName(TOPIC)?.partition(partition) ?? []);
  }

  async #until(run: Run, complaint: string, isDone: () => boolean): Promise<void> {
    const untilMs = this.world.time.nowMs() + RECOVERY_MS;
    while (!isDone() && this.world.time.nowMs() < untilMs) await run(50);
    if (!isDone()) this.world.violated('L1 progress after healing', `${complaint} within ${RECOVERY_MS} ms`);
  }
}

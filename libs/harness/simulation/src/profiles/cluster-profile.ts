import { OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { groupPartition, uuidFromBytes, type TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { playBrokerOutage } from '../broker-outage';
import { AcknowledgedRecords } from '../checkers/acknowledged-records';
import { CommittedKeys } from '../checkers/committed-keys';
import { checkLogMatching } from '../checkers/log-matching';
import { checkNoDeletionMissed } from '../checkers/missed-deletions';
import {
  checkCompactedReplicasMatch,
  checkReplicasEqual,
  checkReplicasMatch,
  logsOf,
} from '../checkers/partition-replicas';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { markUnevenElections } from '../checkers/uneven-elections';
import { KafkaClient } from '../clients/kafka-client';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import type { AlterPartitionFaults } from '../faults/alter-partition-faults';
import { ClusterFaults } from '../faults/cluster-faults';
import type { BrokerNode } from '../nodes/broker-node';
import { createClusterNodes } from '../nodes/cluster-nodes';
import type { ControllerNode } from '../nodes/controller-node';
import { drawDiskReads } from '../nodes/disk-reads';
import { playPowerFailure } from '../power-failure';
import type { SeedReport } from '../seed-report';
import { untilDone } from '../until-done';
import { channelFromOutside } from '../workload/channel-from-outside';
import { CommittedOffsets } from '../workload/groups/committed-offsets';
import { ConsumerGroup } from '../workload/groups/consumer-group';
import { OffsetCommitter } from '../workload/groups/offset-committer';
import { PartitionMover } from '../workload/partition-mover';
import { PlainProducer } from '../workload/records/plain-producer';
import { RecordTraffic, TRAFFIC_TOPIC, type RecordTrafficOptions } from '../workload/records/record-traffic';
import { RecreatedTopics } from '../workload/recreated-topics';
import { ShareGroupWorkload } from '../workload/share-groups/share-group-workload';
import { createTopics } from '../workload/topics-of-cluster';
import { TransactionWorkload } from '../workload/transactions/transaction-workload';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const OFFSETS_PARTITIONS = 2;
/** The config of the internal topics, tuned so that compaction runs repeatedly within a run. */
const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': '1000',
  'min.cleanable.dirty.ratio': '0',
  'delete.retention.ms': '500',
};
/** Rolls segments often, so that a restarting broker finds several segments, each with a producer snapshot. */
const OF_MANY_SEGMENTS = { 'segment.ms': '1500' };
const ACKS_1_PARTITION = { topic: 'acks-1', partition: 0 };
const SET_UP_MS = 10_000;
/** Longest time for a share group to finish its backlog, once every replica is in sync. */
const SHARE_GROUP_MS = 30_000;
const FAULTY_MS = 10_000;
const FAULTY_MS_SIMPLER = [500, 1_000, 2_000, 4_000, 6_000, 8_000];
const CHECK_STATE_EVERY_MS = 1_000;
/** Longest time after healing until all replicas are in sync and every batch is acknowledged. */
const RECOVERY_MS = 12_000;
const READ_MS = 2_000;
/** Time limit, once all replicas are in sync, for every group to find its coordinator and commit. */
const GROUPS_MS = 6_000;
/** Time limit for every transaction to end, including abandoned ones. */
const TRANSACTIONS_MS = 10_000;

/**
 * Runs one seed of the `cluster` profile: 1 or 3 controllers and 3 brokers, with idempotent producers and consumers on
 * the Kafka protocol. Injects 10 simulated seconds of faults within the durability guarantee, heals them, requires
 * every partition to be in sync and writable, and verifies every record.
 */
export async function runClusterSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new SimulatedCluster(seed, options);
  const { world, traffic } = cluster;
  return playWorld(seed, {
    name: 'cluster',
    world,
    checkAfterEvent: () => {
      for (const node of cluster.controllers) node.checkLeadership();
      cluster.records.check();
      cluster.committedKeys.check();
    },
    acknowledged: () => traffic.history.acknowledged,
    play: (run) => cluster.play(run),
  });
}

type Run = (forMs: number) => Promise<void>;

/** The cluster of one run with its clients and faults. */
class SimulatedCluster {
  readonly world: World;
  readonly traffic: RecordTraffic;
  readonly controllers: readonly ControllerNode[];
  readonly brokers: readonly BrokerNode[];
  /** Checks that committed records are on enough replicas. */
  readonly records: AcknowledgedRecords;
  /** Checks the compactions of `__consumer_offsets`, the compacted topic that transactions write to. */
  readonly committedKeys: CommittedKeys;
  readonly #random: SeededRandom;
  readonly #guarantee: DurabilityGuarantee;
  readonly #checkers: QuorumCheckers;
  readonly #alterPartitionFaults: AlterPartitionFaults;
  readonly #offsetsPartitions = Array.from({ length: OFFSETS_PARTITIONS }, (_, partition) => ({
    topic: OFFSETS_TOPIC,
    partition,
  }));
  readonly #committers: readonly OffsetCommitter[];
  /** A consumer group: with the KIP-848 protocol in half of the runs, with the classic protocol in three of ten. */
  readonly #group: ConsumerGroup | undefined;
  /** Transactional producers and `read_committed` consumers, in half of the runs. */
  readonly #transactions: TransactionWorkload | undefined;
  /** Topics that are deleted and re-created under one name, in a third of the runs. */
  readonly #recreated: RecreatedTopics | undefined;
  /** Partition reassignments, in a third of the runs. */
  readonly #mover: PartitionMover | undefined;
  /** A share group, in 30% of the runs. */
  readonly #shareGroup: ShareGroupWorkload | undefined;
  /** A producer with acks=1, in half of the runs with queued writes. A failover may lose its records, so only W1 applies. */
  readonly #acks1: PlainProducer | undefined;

  constructor(seed: number, options: ProfileOptions) {
    const world = createWorld(seed, options);
    const random = world.random.fork('cluster profile');
    this.world = world;
    this.#random = random;
    this.#guarantee = drawDurabilityGuarantee(random, world.choices);
    const clusterId = uuidFromBytes(random.bytes(16));
    this.#checkers = createQuorumCheckers(world);
    const nodes = createClusterNodes({
      world,
      random,
      clusterId,
      checkers: this.#checkers,
      plant: options.plant ?? {},
      ...drawDiskReads(world),
      beforeBrokerChange: (broker) => this.records.checkNow(broker),
    });
    this.controllers = nodes.controllers;
    this.brokers = nodes.brokers;
    this.#alterPartitionFaults = nodes.strayProposals;
    const bootstrap = this.brokers.map(({ endpoint }) => endpoint);
    this.records = new AcknowledgedRecords({
      world,
      brokers: this.brokers,
      image: () => this.#image,
      survivesCrashes: this.#guarantee.name !== 'one power cut',
    });
    this.committedKeys = new CommittedKeys(world, this.brokers, this.#offsetsPartitions);
    this.#checkers.truth.watch((records, after) => markUnevenElections(world, this.brokers, records, after));
    const onReported: RecordTrafficOptions['onReported'] = (...what) => this.records.checkSeenByClient(...what);
    this.traffic = new RecordTraffic({ world, random, bootstrap, countMax: 3, onReported });
    this.#committers = this.#createCommitters();
    this.#group = this.#createGroup();
    this.#transactions = this.#createTransactions();
    this.#recreated = this.#createRecreatedTopics();
    this.#mover = this.#createMover();
    this.#shareGroup = ShareGroupWorkload.draw({ world, brokers: this.brokers, image: () => this.#image });
    this.#acks1 = this.#createAcks1Producer();
  }

  async play(run: Run): Promise<void> {
    const { world } = this;
    for (const node of this.controllers) {
      const voters = this.controllers.map(({ asVoter }) => asVoter);
      await world.time.resolve(node.format({ kind: 'initial', voters }));
    }
    for (const node of this.brokers) await world.time.resolve(node.format());
    for (const { machine } of [...this.controllers, ...this.brokers]) machine.start();
    await this.#until(run, SET_UP_MS, 'the topics could not be created', this.#createTopics());
    const shareGroup = this.#shareGroup;
    if (shareGroup) await this.#until(run, SET_UP_MS, 'the share group was not configured', shareGroup.configure());
    shareGroup?.run();
    const { traffic } = this;
    const producing = traffic.run();
    for (const committer of this.#committers) committer.run();
    this.#group?.run();
    void this.#acks1?.run();
    const transacting = this.#transactions?.run();
    const operating = Promise.all([this.#recreated?.run(), this.#mover?.run()]);
    await this.#playFaults(run);
    await playBrokerOutage(
      {
        world,
        brokers: this.brokers,
        promise: this.#guarantee,
        partitions: this.#allPartitions,
        random: world.random.fork('broker outage'),
        image: () => this.#image,
      },
      run,
    );
    // A reassignment could remove the one replica that keeps its log.
    if (this.#guarantee.name === 'one power cut' && this.#mover === undefined && this.#recreated === undefined) {
      await playPowerFailure({ world, brokers: this.brokers, image: () => this.#image }, run);
    }
    for (const worker of [traffic, ...this.#committers, this.#group, this.#transactions, this.#recreated, this.#mover])
      worker?.stop();
    shareGroup?.stop();
    this.#acks1?.stop();
    await this.#until(run, RECOVERY_MS, 'not every batch was acknowledged', producing);
    await this.#until(run, RECOVERY_MS, 'not every transaction was ended', Promise.resolve(transacting));
    await this.#until(run, RECOVERY_MS, 'a topic operation did not complete', operating);
    await this.#until(
      run,
      RECOVERY_MS,
      'the replicas could not be reassigned back',
      Promise.resolve(this.#mover?.conclude()),
    );
    await this.#until(run, RECOVERY_MS, 'not every broker is back', this.#allHealthy());
    const inSync = traffic.allInSync(this.#allPartitions, this.brokers, () => this.#image);
    await this.#until(run, RECOVERY_MS, 'not every replica is in sync', inSync);
    traffic.stopReading();
    const concluded = Promise.all([...this.#committers, this.#group].map((group) => group?.conclude()));
    await this.#until(run, GROUPS_MS, 'not every group could fetch and commit offsets', concluded);
    await this.#until(run, READ_MS, 'not every partition could be read', traffic.conclude());
    await this.#until(
      run,
      RECOVERY_MS,
      'P1: records of a topic are missing',
      Promise.resolve(this.#recreated?.conclude()),
    );
    await this.#concludeTransactions(run);
    if (shareGroup) await this.#until(run, SHARE_GROUP_MS, 'SH8: records are unfinished', shareGroup.conclude());
    this.#checkState();
    checkReplicasEqual(world, this.brokers, traffic.partitions);
    checkNoDeletionMissed(world, this.brokers, this.#compactedPartitions);
  }

  async #concludeTransactions(run: Run): Promise<void> {
    const transactions = this.#transactions;
    if (transactions === undefined) return;
    await this.#until(run, TRANSACTIONS_MS, 'a slow transaction did not end', transactions.abortSlowTransaction());
    await this.#until(run, TRANSACTIONS_MS, 'T7: a transaction stayed open', transactions.conclude());
  }

  async #playFaults(run: Run): Promise<void> {
    const { world, controllers, brokers } = this;
    const faults = new ClusterFaults({
      world,
      controllers,
      brokers,
      random: this.#random,
      promise: this.#guarantee,
      strayProposals: this.#alterPartitionFaults,
      image: () => this.#image,
      leader: () => this.#leader(),
    });
    faults.start();
    const faultyMs = world.choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER);
    for (let passedMs = 0; passedMs < faultyMs; passedMs += CHECK_STATE_EVERY_MS) {
      await run(Math.min(CHECK_STATE_EVERY_MS, faultyMs - passedMs));
      this.#checkState();
    }
    faults.heal();
  }

  /** Waits until every broker is healthy. A controlled shutdown that began before healing may still be in progress. */
  async #allHealthy(): Promise<void> {
    while (!this.brokers.every(({ isHealthy: isWell }) => isWell)) await this.traffic.client.pause(50);
  }

  /** Host of the broker that leads the first partition. */
  #leader(): string | undefined {
    const leader = this.#image.topicByName(TRAFFIC_TOPIC)?.partition(0)?.leader;
    return this.brokers.find(({ nodeId }) => nodeId === leader)?.host;
  }

  /** Every partition of a topic that clients use. */
  get #allPartitions(): readonly TopicPartition[] {
    return [...this.#retainedPartitions, ...this.#compactedPartitions];
  }

  get #retainedPartitions(): readonly TopicPartition[] {
    return [
      ...this.traffic.partitions,
      ...(this.#transactions?.written ?? []),
      ...(this.#shareGroup?.partitions ?? []),
      ...(this.#acks1 ? [ACKS_1_PARTITION] : []),
    ];
  }

  get #compactedPartitions(): readonly TopicPartition[] {
    return [...this.#offsetsPartitions, ...(this.#transactions?.state ?? [])];
  }

  #until(run: Run, withinMs: number, complaint: string, done: Promise<unknown>): Promise<void> {
    return untilDone(this.world, run, done, { withinMs, complaint });
  }

  /** Creates two groups that only commit offsets. They map to different partitions of `__consumer_offsets`. */
  #createCommitters(): readonly OffsetCommitter[] {
    const { world } = this;
    const commits = new CommittedOffsets(world);
    const bootstrap = this.brokers.map(({ endpoint }) => endpoint);
    const partition = { topic: TRAFFIC_TOPIC, partition: 0 };
    return ['group-a', 'group-b'].map((group) => {
      const client = new KafkaClient(world, bootstrap, group);
      return new OffsetCommitter({ world, client, group, partition, bootstrap, commits });
    });
  }

  #createGroup(): ConsumerGroup | undefined {
    const { world } = this;
    const random = world.random.fork('group');
    const isConsumer = world.choices.setting('consumer group', random.chance(0.5), [false]);
    const isClassic = world.choices.setting('classic group', random.chance(0.6) && !isConsumer, [false]);
    if (!isConsumer && !isClassic) return undefined;
    return new ConsumerGroup({
      world,
      protocol: isConsumer ? 'consumer' : 'classic',
      image: () => this.#image,
      bootstrap: this.brokers.map(({ endpoint }) => endpoint),
      topic: TRAFFIC_TOPIC,
      partitions: this.traffic.partitions.length,
      commits: new CommittedOffsets(world),
      isCoordinator: (group, nodeId) => {
        const topic = this.#image.topicByName(OFFSETS_TOPIC);
        return topic?.partition(groupPartition(group, topic))?.leader === nodeId;
      },
    });
  }

  #createTransactions(): TransactionWorkload | undefined {
    const { world } = this;
    const isPlayed = world.choices.setting('transactions', world.random.fork('transactions').chance(0.5), [false]);
    const bootstrap = this.brokers.map(({ endpoint }) => endpoint);
    return isPlayed ? new TransactionWorkload({ world, bootstrap, image: () => this.#image }) : undefined;
  }

  #createAcks1Producer(): PlainProducer | undefined {
    const { world } = this;
    if (!world.queuedWrites || !world.choices.setting('acks=1', world.random.fork('acks=1').chance(0.5), [false]))
      return undefined;
    const bootstrap = this.brokers.map(({ endpoint }) => endpoint);
    const producer = new PlainProducer(world, new KafkaClient(world, bootstrap, 'acks=1'), ACKS_1_PARTITION);
    producer.acks = 1;
    return producer;
  }

  #createMover(): PartitionMover | undefined {
    const { world } = this;
    const random = world.random.fork('moves');
    if (!world.choices.setting('moved replicas', random.chance(0.35), [false])) return undefined;
    return new PartitionMover({
      world,
      partitions: this.traffic.partitions,
      brokerIds: this.brokers.map(({ nodeId }) => nodeId),
      controllers: channelFromOutside({ world, random, controllers: this.controllers.map(({ endpoint }) => endpoint) }),
    });
  }

  /** Creates the workload that creates, reassigns, writes to and deletes topics under one name. */
  #createRecreatedTopics(): RecreatedTopics | undefined {
    const { world } = this;
    const random = world.random.fork('reborn topics');
    if (!world.choices.setting('reborn topics', random.chance(0.35), [false])) return undefined;
    const name = 'reborn';
    return new RecreatedTopics({
      world,
      name,
      meanPauseMs: 100,
      configs: this.#guarantee.topicConfig,
      controllers: channelFromOutside({ world, random, controllers: this.controllers.map(({ endpoint }) => endpoint) }),
      bootstrap: this.brokers.map(({ endpoint }) => endpoint),
      idNow: () => this.#image.topicByName(name)?.id,
    });
  }

  #createTopics(): Promise<void> {
    const configs = this.#guarantee.topicConfig;
    const controllers = this.controllers.map(({ endpoint }) => endpoint);
    return createTopics({ world: this.world, random: this.#random, controllers }, [
      { name: TRAFFIC_TOPIC, partitions: this.traffic.partitions.length, configs: { ...configs, ...OF_MANY_SEGMENTS } },
      ...(this.#shareGroup?.topics(configs) ?? []),
      ...(this.#acks1 ? [{ name: ACKS_1_PARTITION.topic, partitions: 1, configs }] : []),
      // As a broker would create it on first use, but with this run's durability settings.
      { name: OFFSETS_TOPIC, partitions: OFFSETS_PARTITIONS, configs: { ...configs, ...COMPACTED } },
      ...(this.#transactions?.topics(configs, COMPACTED) ?? []),
    ]);
  }

  /** The latest committed metadata image, even while no controller is running. */
  get #image(): MetadataImage {
    return this.#checkers.truth.image;
  }

  /** Checks R3 on the metadata log, P4 on each partition and R5 on each broker's image, for running nodes. */
  #checkState(): void {
    checkLogMatching(this.world, logsOf(this.controllers.map((node) => [node.endpoint.host, node.log()])));
    checkReplicasMatch(this.world, this.brokers, this.#retainedPartitions);
    checkCompactedReplicasMatch(this.world, this.brokers, this.#compactedPartitions);
    for (const node of this.brokers) {
      const image = node.image();
      if (image !== undefined) this.#checkers.truth.checkImage(node.machine.host, image);
    }
  }
}

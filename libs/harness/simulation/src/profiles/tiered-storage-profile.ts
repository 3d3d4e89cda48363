import type { MetadataImage } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { sleep } from '@milena/platform';
import { createMemoryObjectService, type SeededRandom } from '@milena/platform/testing';
import { findUnhealthy } from '../checkers/find-unhealthy';
import { checkReplicasMatch } from '../checkers/partition-replicas';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { StoredObjects } from '../checkers/tiering/stored-objects';
import { TieringCheckers } from '../checkers/tiering/tiering-checkers';
import { findBacklog, findLostEpochs, findLostMarker, type TieredCluster } from '../checkers/tiering/tiering-progress';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { LeaderLosses } from '../faults/leader-losses';
import { ObjectStoreFaults } from '../faults/object-store-faults';
import { createClusterNodes, type ClusterNodes } from '../nodes/cluster-nodes';
import { drawDiskReads } from '../nodes/disk-reads';
import { SESSION_KEYS, TIERING_KEYS } from '../nodes/tiering-keys';
import type { SeedReport } from '../seed-report';
import { untilDone, untilNone } from '../until-done';
import { TieredTraffic } from '../workload/tiering/tiered-traffic';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const SET_UP_MS = 10_000;
/** Time without faults, in which the first segments are uploaded. */
const FILLING_MS = 1_500;
const FAULTY_MS = 10_000;
const FAULTY_MS_SIMPLER = [500, 1_000, 2_000, 4_000, 6_000, 8_000];
const CHECK_STATE_EVERY_MS = 1_000;
const RECOVERY_MS = 15_000;
/** A timestamp this far ahead of a broker's clock expires, and its objects are deleted, within `RECOVERY_MS`. */
const DUE_WITHIN_MS = 5_000;

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `tiered-storage` profile: three brokers upload tiered topics to an object store, under the faults of
 * `cluster`, faults of the store, and unclean elections. After healing, the store must hold exactly the remote logs.
 */
export async function runTieredStorageSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new TieredStorageCluster(seed, options);
  return playWorld(seed, {
    name: 'tiered-storage',
    world: cluster.world,
    checkAfterEvent: () => cluster.checkers.check(),
    acknowledged: () => cluster.traffic.acknowledged,
    play: (run) => cluster.play(run),
  });
}

/** The cluster of one run with its store, clients and faults. */
class TieredStorageCluster {
  readonly world: World;
  readonly checkers: TieringCheckers;
  readonly traffic: TieredTraffic;
  readonly #random: SeededRandom;
  readonly #guarantee: DurabilityGuarantee;
  readonly #quorum: QuorumCheckers;
  readonly #nodes: ClusterNodes;
  readonly #storeFaults: ObjectStoreFaults;
  readonly #leaderLosses: LeaderLosses;

  constructor(seed: number, options: ProfileOptions) {
    const world = createWorld(seed, options);
    const random = world.random.fork('tiered storage profile');
    const service = createMemoryObjectService(world.time.timers);
    const image = (): MetadataImage => this.#image;
    this.world = world;
    this.#random = random;
    this.#guarantee = drawDurabilityGuarantee(random, world.choices);
    this.#quorum = createQuorumCheckers(world);
    this.#storeFaults = new ObjectStoreFaults({
      world,
      service,
      onRequest: (host, request) => this.#leaderLosses.requested(host, request),
    });
    this.#nodes = this.#createNodes(options);
    const { brokers, controllers } = this.#nodes;
    this.checkers = new TieringCheckers({
      world,
      brokers,
      truth: this.#quorum.truth,
      objects: new StoredObjects(service),
    });
    const isUnclean = world.choices.setting('unclean elections', random.chance(0.6), [false]);
    const commitsAlone = world.choices.setting('leaders commit alone', isUnclean && random.chance(0.5), [false]);
    const controllerHosts = controllers.map(({ endpoint }) => endpoint.host);
    this.#leaderLosses = new LeaderLosses({
      world,
      brokers,
      controllerHosts,
      image,
      forcesUncleanElections: isUnclean,
      hasMissed: ({ topicId, partition, logEndOffset, latestEpoch }) => {
        const { endOffset = 0, lastEpoch = -1 } = image().remoteLog(topicId, partition) ?? {};
        return endOffset > logEndOffset || lastEpoch > latestEpoch;
      },
      cutOffStore: (host, forMs) =>
        this.#storeFaults.beginOutage({ do: 'store outage', fault: 'unavailable', host, forMs }),
    });
    this.traffic = new TieredTraffic({
      world,
      image,
      bootstrap: brokers.map(({ endpoint }) => endpoint),
      controllers: controllers.map(({ endpoint }) => endpoint),
      checkers: this.checkers,
      configs: { ...this.#guarantee.topicConfig, ...(commitsAlone && { 'min.insync.replicas': '1' }) },
      allowsUncleanElections: isUnclean,
    });
  }

  async play(run: Run): Promise<void> {
    const { world, traffic } = this;
    const { controllers, brokers } = this.#nodes;
    const until = (complaint: string, done: Promise<unknown>, withinMs = RECOVERY_MS): Promise<void> =>
      untilDone(world, run, done, { withinMs, complaint });
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
    await until('the topics could not be created', traffic.createTopics(), SET_UP_MS);
    const writing = traffic.run();
    await run(FILLING_MS);
    await this.#playFaults(run);
    const lastLateWrite = sleep(world.time.timers, this.#storeFaults.deleteDelayMs);
    traffic.stop();
    await until('not every write has ended', writing);
    await this.#untilNone(run, () => findUnhealthy(brokers, this.#image));
    await this.#untilNone(run, findLostMarker);
    await until('T7: not every partition could be read to its end', traffic.conclude());
    await until('time has stopped', lastLateWrite);
    await this.#untilNone(run, findBacklog);
    await this.#untilNone(run, findLostEpochs);
    this.#checkState();
  }

  #createNodes({ plant = {} }: ProfileOptions): ClusterNodes {
    const { world } = this;
    const reads = drawDiskReads(world);
    const startsAtEnd = world.choices.setting('empty replicas start at the remote end', this.#random.chance(0.5), [
      false,
    ]);
    return createClusterNodes({
      world,
      plant,
      random: this.#random,
      clusterId: uuidFromBytes(this.#random.bytes(16)),
      checkers: this.#quorum,
      ...reads,
      controllerKeys: () => SESSION_KEYS,
      brokerKeys: {
        ...reads.brokerKeys,
        ...TIERING_KEYS,
        'remote.log.backup.interval.ms': '2000',
        'remote.log.backup.retention.ms': '0',
        'remote.log.delete.delay.ms': `${this.#storeFaults.deleteDelayMs}`,
        'follower.fetch.last.tiered.offset.enable': `${startsAtEnd}`,
      },
      openRemoteStore: (host, incarnation) => this.#storeFaults.open(host, incarnation),
      beforeBrokerChange: (broker) => this.checkers.replicas.checkNow(broker),
    });
  }

  async #playFaults(run: Run): Promise<void> {
    const { world } = this;
    const image = (): MetadataImage => this.#image;
    const leader = (): string | undefined => {
      const [first] = this.checkers.partitions;
      const nodeId = first && image().partition(first.topicId, first.partition)?.leader;
      return this.#nodes.brokers.find((broker) => broker.nodeId === nodeId)?.host;
    };
    const ofCluster = new ClusterFaults({
      ...this.#nodes,
      world,
      random: this.#random,
      promise: this.#guarantee,
      image,
      leader,
    });
    const faults = [this.#storeFaults, this.#leaderLosses, ofCluster];
    for (const each of faults) each.start();
    const faultyMs = world.choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER);
    for (let passedMs = 0; passedMs < faultyMs; passedMs += CHECK_STATE_EVERY_MS) {
      await run(Math.min(CHECK_STATE_EVERY_MS, faultyMs - passedMs));
      this.#checkState();
    }
    for (const each of faults) each.heal();
  }

  /** Advances time until `find` describes no more problem, and reports the one that remains for too long. */
  async #untilNone(run: Run, find: (cluster: TieredCluster) => string | undefined): Promise<void> {
    const { world, checkers } = this;
    const { brokers } = this.#nodes;
    const dueUntilMs = new Map(brokers.map(({ nodeId, machine }) => [nodeId, machine.wallMs + DUE_WITHIN_MS]));
    const problem = (): string | undefined => find({ checkers, brokers, image: this.#image, dueUntilMs });
    await untilNone(world, run, problem, RECOVERY_MS);
  }

  /** The latest committed metadata image, even while no controller is running. */
  get #image(): MetadataImage {
    return this.#quorum.truth.image;
  }

  /** Checks TS2 and TS9 on the store, P4 and P6 on the files of the replicas, and R5 on each broker's image. */
  #checkState(): void {
    const { brokers } = this.#nodes;
    this.checkers.checkObjects();
    this.checkers.checkRestore();
    checkReplicasMatch(this.world, brokers, this.traffic.partitions);
    for (const node of brokers) {
      const image = node.image();
      if (image !== undefined) this.#quorum.truth.checkImage(node.host, image);
    }
  }
}

import type { MetadataImage } from '@milena/metadata';
import { uuidFromBytes } from '@milena/model';
import { createMemoryObjectService, type SeededRandom } from '@milena/platform/testing';
import { RecoveryPointChecker } from '../checkers/backup/recovery-point-checker';
import { WriteHistory } from '../checkers/backup/write-history';
import { createQuorumCheckers, type QuorumCheckers } from '../checkers/quorum-checkers';
import { StoredObjects } from '../checkers/tiering/stored-objects';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import { ClusterFaults } from '../faults/cluster-faults';
import { LeaderLosses } from '../faults/leader-losses';
import { ObjectStoreFaults } from '../faults/object-store-faults';
import { pickOne } from '../faults/pick-one';
import { createClusterNodes, type ClusterNodes } from '../nodes/cluster-nodes';
import { drawDiskReads } from '../nodes/disk-reads';
import { SESSION_KEYS, TIERING_KEYS } from '../nodes/tiering-keys';
import type { SeedReport } from '../seed-report';
import { untilDone, untilNone } from '../until-done';
import { INPUT, STATE } from '../workload/backup/backup-topics';
import { BackupTraffic } from '../workload/backup/backup-traffic';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const SET_UP_MS = 10_000;
/** Time without faults, in which the first points get records. */
const FILLING_MS = 2_000;
const FAULTY_MS = 4_000;
const FAULTY_MS_SIMPLER = [500, 1_000, 2_000];
/** A point may wait for a lost request for ten seconds, and as long again before its retry. */
const RECOVERY_MS = 30_000;
/** Garbage waits for the next point for the retention of points, and at least for this many intervals. */
const HELD_INTERVALS = 12;

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `backup` profile: three brokers make recovery points of tiered and compacted topics, which jobs
 * write to, under the faults of `cluster` and faults of the store. After healing, a point must have every record.
 */
export async function runBackupSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const cluster = new BackupCluster(seed, options);
  return playWorld(seed, {
    name: 'backup',
    world: cluster.world,
    checkAfterEvent: () => cluster.checker.check(),
    acknowledged: () => cluster.history.acknowledged,
    play: (run) => cluster.play(run),
  });
}

/** The cluster of one run with its store, clients and faults. */
class BackupCluster {
  readonly world: World;
  readonly history: WriteHistory;
  readonly checker: RecoveryPointChecker;
  readonly #random: SeededRandom;
  readonly #guarantee: DurabilityGuarantee;
  readonly #quorum: QuorumCheckers;
  readonly #nodes: ClusterNodes;
  readonly #storeFaults: ObjectStoreFaults;
  readonly #leaderLosses: LeaderLosses;
  readonly #traffic: BackupTraffic;

  constructor(seed: number, options: ProfileOptions) {
    const world = createWorld(seed, options);
    const random = world.random.fork('backup profile');
    const service = createMemoryObjectService(world.time.timers);
    const image = (): MetadataImage => this.#image;
    const intervalMs = world.choices.setting('backup interval ms', pickOne(random, [400, 700, 1_200]), [700]);
    const retentionMs = world.choices.setting('backup retention ms', pickOne(random, [0, 2_000, 8_000]), [0]);
    this.world = world;
    this.history = new WriteHistory(() => world.time.nowMs());
    this.#random = random;
    this.#guarantee = drawDurabilityGuarantee(random, world.choices);
    this.#quorum = createQuorumCheckers(world);
    this.#storeFaults = new ObjectStoreFaults({
      world,
      service,
      onRequest: (host, request) => this.#leaderLosses.requested(host, request),
    });
    this.#nodes = this.#createNodes(options, {
      'remote.log.backup.interval.ms': `${intervalMs}`,
      'remote.log.backup.retention.ms': `${retentionMs}`,
    });
    const { brokers, controllers } = this.#nodes;
    const shared = { world, brokers, image, history: this.history };
    this.checker = new RecoveryPointChecker({
      ...shared,
      input: INPUT,
      truth: this.#quorum.truth,
      objects: new StoredObjects(service),
      garbageHeldMs: Math.max(retentionMs, HELD_INTERVALS * intervalMs),
    });
    this.#leaderLosses = new LeaderLosses({
      ...shared,
      controllerHosts: controllers.map(({ endpoint }) => endpoint.host),
      forcesUncleanElections: false,
      hasMissed: () => false,
    });
    this.#traffic = new BackupTraffic({
      ...shared,
      bootstrap: brokers.map(({ endpoint }) => endpoint),
      controllers: controllers.map(({ endpoint }) => endpoint),
      configs: this.#guarantee.topicConfig,
    });
  }

  async play(run: Run): Promise<void> {
    const { world, checker } = this;
    const { controllers, brokers } = this.#nodes;
    const voters = controllers.map(({ asVoter }) => asVoter);
    for (const node of controllers) await world.time.resolve(node.format({ kind: 'initial', voters }));
    for (const node of brokers) await world.time.resolve(node.format());
    for (const { machine } of [...controllers, ...brokers]) machine.start();
    const creating = this.#traffic.createTopics();
    await untilDone(world, run, creating, { withinMs: SET_UP_MS, complaint: 'the topics could not be created' });
    const writing = this.#traffic.run();
    await run(FILLING_MS);
    await this.#playFaults(run);
    this.#traffic.stop();
    await untilDone(world, run, writing, { withinMs: RECOVERY_MS, complaint: 'not every write has ended' });
    const begun = this.#image.remoteStorage?.recoveryPoints?.begun ?? 0;
    await untilNone(world, run, () => this.#findNoPointAfter(begun) ?? checker.findGarbage(), RECOVERY_MS);
    checker.conclude();
  }

  #createNodes({ plant = {} }: ProfileOptions, backupKeys: Readonly<Record<string, string>>): ClusterNodes {
    const { world } = this;
    const reads = drawDiskReads(world);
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
        ...backupKeys,
        'log.cleaner.backoff.ms': '150',
        'remote.log.delete.delay.ms': `${this.#storeFaults.deleteDelayMs}`,
      },
      openRemoteStore: (host, incarnation) => this.#storeFaults.open(host, incarnation),
      beforeBrokerChange() {},
    });
  }

  async #playFaults(run: Run): Promise<void> {
    const { world } = this;
    const image = (): MetadataImage => this.#image;
    const leader = (): string | undefined =>
      this.#nodes.brokers.find(({ nodeId }) => nodeId === image().topicByName(STATE)?.partition(0)?.leader)?.host;
    const options = { ...this.#nodes, world, image, leader, random: this.#random, promise: this.#guarantee };
    const faults = [this.#storeFaults, this.#leaderLosses, new ClusterFaults(options)];
    for (const each of faults) each.start();
    await run(world.choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER));
    for (const each of faults) each.heal();
  }

  #findNoPointAfter(sequence: number): string | undefined {
    if ((this.#image.remoteStorage?.recoveryPoints?.complete ?? 0) > sequence) return undefined;
    const problems = this.#nodes.brokers.map(({ server }) => server?.backup?.status.recoveryPointProblem ?? '');
    return `RP6: no recovery point was completed (${problems.filter(Boolean).join(' ')})`;
  }

  /** The latest committed metadata image, even while no controller is running. */
  get #image(): MetadataImage {
    return this.#quorum.truth.image;
  }
}

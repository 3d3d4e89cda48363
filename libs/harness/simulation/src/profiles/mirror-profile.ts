import { sleep } from '@milena/platform';
import { findUnhealthy } from '../checkers/find-unhealthy';
import { MirrorCheckers } from '../checkers/mirror/mirror-checkers';
import { findLag, findUnequalReplicas } from '../checkers/mirror/mirror-progress';
import { drawDurabilityGuarantee, type DurabilityGuarantee } from '../durability-guarantee';
import { LeaderLosses, REPLICA_LAG_MS, SESSION_MS } from '../faults/leader-losses';
import { LinkFaults } from '../faults/link-faults';
import { pickOne } from '../faults/pick-one';
import { NamedCluster } from '../nodes/named-cluster';
import type { SeedReport } from '../seed-report';
import { untilDone, untilNone } from '../until-done';
import { MirrorOperator } from '../workload/mirror/mirror-operator';
import { MirrorTraffic } from '../workload/mirror/mirror-traffic';
import { MirroredGroup } from '../workload/mirror/mirrored-group';
import { internalTopics, PARTITIONS, SourceTraffic } from '../workload/mirror/source-traffic';
import { createWorld, type World } from '../world';
import { playWorld } from '../world-run';
import type { ProfileOptions } from './profile-options';

const FAULTY_MS = 10_000;
const FAULTY_MS_SIMPLER = [500, 1_000, 2_000, 4_000, 6_000, 8_000];
const CHECK_STATE_EVERY_MS = 1_000;
const RECOVERY_MS = 30_000;
/** The source's last producer pauses, and its last commit waits, for less than the idle time of the last promotion. */
const LAST_PAUSE_MS_MAX = 500;
const LAST_IDLE_MS = 800;
const LAST_WRITES_MS = 1_200;

const SESSION_KEYS = { 'broker.session.timeout.ms': `${SESSION_MS}`, 'broker.heartbeat.interval.ms': '300' };
const BROKER_KEYS = {
  ...SESSION_KEYS,
  'replica.lag.time.max.ms': `${REPLICA_LAG_MS}`,
  'replica.fetch.wait.max.ms': '300',
  'log.retention.check.interval.ms': '200',
};
const MIRROR_KEYS = {
  'mirror.fetch.timeout.ms': '1500',
  'mirror.fetch.backoff.max.ms': '500',
  // A mirror topic that did not get the retention of its source would lose its records at once.
  'log.retention.ms': '500',
};
const SYNCED = { 'log.flush.interval.messages': '1' };

type Run = (forMs: number) => Promise<void>;

/**
 * Runs one seed of the `mirror` profile: one cluster mirrors the topics and groups of another, under the faults of `cluster`
 * in both, faults between them, and unclean elections at the source. In the end every mirror topic is writable.
 */
export async function runMirrorSeed(seed: number, options: ProfileOptions = {}): Promise<SeedReport> {
  const clusters = new MirroredClusters(seed, options);
  return playWorld(seed, {
    name: 'mirror',
    world: clusters.world,
    checkAfterEvent: () => clusters.checkers.check(),
    acknowledged: () => clusters.sourceTraffic.acknowledged + clusters.mirrorTraffic.acknowledged,
    play: (run) => clusters.play(run),
  });
}

/** The two clusters of one run with their clients and faults. */
class MirroredClusters {
  readonly world: World;
  readonly source: NamedCluster;
  readonly mirror: NamedCluster;
  readonly checkers: MirrorCheckers;
  readonly sourceTraffic: SourceTraffic;
  readonly mirrorTraffic: MirrorTraffic;
  readonly #guarantee: DurabilityGuarantee;
  readonly #isUnclean: boolean;
  readonly #syncIntervalMs: number;
  readonly #operator: MirrorOperator;
  readonly #groups: readonly MirroredGroup[];

  constructor(seed: number, options: ProfileOptions) {
    const world = createWorld(seed, options);
    const random = world.random.fork('mirror profile');
    this.world = world;
    this.#guarantee = drawDurabilityGuarantee(random, world.choices);
    this.#isUnclean = world.choices.setting('unclean elections', random.chance(0.7), [false]);
    // With the longest interval, the last promotion is complete before the round after its request.
    this.#syncIntervalMs = world.choices.setting('sync interval ms', pickOne(random, [200, 500, 3_000]), [500]);
    const shared = { world, plant: options.plant ?? {}, controllerKeys: () => SESSION_KEYS };
    const source = new NamedCluster({
      ...shared,
      name: 'source',
      brokerKeys: BROKER_KEYS,
      beforeBrokerChange: (broker) => this.checkers.sourceLogs.checkNow(broker),
    });
    const mirror = new NamedCluster({
      ...shared,
      name: 'mirror',
      brokerKeys: { ...BROKER_KEYS, ...MIRROR_KEYS, 'mirror.sync.interval.ms': `${this.#syncIntervalMs}` },
      beforeBrokerChange: (broker) => this.checkers.mirrorLogs.checkNow(broker),
    });
    const checkers = new MirrorCheckers(world, source, mirror);
    const configs = this.#guarantee.topicConfig;
    this.source = source;
    this.mirror = mirror;
    this.checkers = checkers;
    this.sourceTraffic = new SourceTraffic({ source, checkers, configs, allowsUncleanElections: this.#isUnclean });
    this.mirrorTraffic = new MirrorTraffic(mirror, checkers);
    this.#operator = new MirrorOperator({ source, mirror, checkers });
    this.#groups = [PARTITIONS[0], PARTITIONS[2]].map((partition) => {
      const group = `group of ${partition.topic}`;
      return new MirroredGroup({ source, mirror, checkers, group, partition, mayLoseCommits: this.#isUnclean });
    });
  }

  async play(run: Run): Promise<void> {
    const { world, source, mirror, mirrorTraffic } = this;
    await source.start();
    await mirror.start();
    const prepared = Promise.all([this.sourceTraffic.createTopics(), this.#prepareMirror()]);
    await this.#until(run, 'the clusters could not be set up', prepared);
    const writers = [...this.sourceTraffic.createWorkers(), ...this.#groups];
    const writing = Promise.all(writers.map((writer) => writer.run()));
    mirrorTraffic.start();
    await run(world.choices.setting('ms before the link', world.random.fork('link').below(2_000), [0]));
    await this.#until(run, 'the link could not be created', this.#operator.createLink());
    const stopWriters = (): void => writers.forEach((writer) => writer.stop());
    const operating = this.#operator.run(stopWriters);
    await this.#playFaults(run);
    stopWriters();
    this.#operator.stop();
    await this.#until(run, 'the operator got no response', operating);
    if (!this.#operator.isSourceDestroyed) {
      await this.#until(run, 'not every write to the source has ended', writing);
      await this.#catchUp(run);
      await this.#promote(run);
    }
    await run(LAST_WRITES_MS / 2);
    await this.#until(run, 'MR9: not every local write was acknowledged', mirrorTraffic.stop());
    await this.#untilNone(run, () => findUnhealthy(mirror.brokers, mirror.image()));
    await this.#until(run, 'MR8: not every partition could be read to its end', mirrorTraffic.conclude());
    const concluded = Promise.all(this.#groups.map((group) => group.conclude()));
    await this.#until(run, 'MR6: a group had no coordinator, or stayed beyond the cutover', concluded);
    await this.#untilNone(run, () => findUnequalReplicas(mirror));
    this.#checkState();
  }

  /** Gives mirror topics this run's durability settings as cluster-wide defaults, and creates the internal topics. */
  async #prepareMirror(): Promise<void> {
    const { mirror } = this;
    const { name, minInsyncReplicas, topicConfig: configs } = this.#guarantee;
    await mirror.createTopics(internalTopics(configs));
    await mirror.setDefaults({ 'min.insync.replicas': `${minInsyncReplicas}`, ...(name === 'synced' && SYNCED) });
    await this.mirrorTraffic.prepare();
  }

  /** Each kind of faults lasts for all, half or none of the time: with all at once, little is mirrored and nothing promoted. */
  async #playFaults(run: Run): Promise<void> {
    const { world, source, mirror } = this;
    const random = world.random.fork('shares of faults');
    const faultyMs = world.choices.setting('faulty ms', FAULTY_MS, FAULTY_MS_SIMPLER);
    const faults = Object.entries(this.#createFaults()).map(([name, injector]) => {
      const share = world.choices.setting(`share of time with ${name}`, pickOne(random, [0, 0.5, 1, 1]), [0, 0.5]);
      return { injector, endMs: share * faultyMs };
    });
    for (const { injector, endMs } of faults) if (endMs > 0) injector.start();
    for (let passedMs = 0; passedMs < faultyMs; passedMs += CHECK_STATE_EVERY_MS) {
      for (const { injector, endMs } of faults) if (endMs > 0 && endMs === passedMs) injector.heal();
      await run(Math.min(CHECK_STATE_EVERY_MS, faultyMs - passedMs));
      this.#checkState();
    }
    for (const { injector } of faults) injector.heal();
    for (const cluster of [source, mirror]) cluster.rebootAfterDiskErrors();
    const isPromoted = [...mirror.image().mirrorTopics.values()].some(({ state }) => state === 'promoted');
    if (isPromoted) world.mark('a topic was promoted during the faults');
  }

  #createFaults(): Readonly<Record<string, { start(): void; heal(): void }>> {
    const { world, source, mirror, checkers } = this;
    const hostsOf = ({ brokers }: NamedCluster): readonly string[] => brokers.map(({ host }) => host);
    return {
      'faults of the link': new LinkFaults(world, { sources: hostsOf(source), mirrors: hostsOf(mirror) }),
      'lost leaders': new LeaderLosses({
        ...source.nodes,
        world: source.world,
        image: source.image,
        controllerHosts: source.nodes.controllers.map(({ endpoint }) => endpoint.host),
        forcesUncleanElections: this.#isUnclean,
        hasMissed: (log) => (checkers.sourceOf(log)?.committed?.header.nextOffset ?? 0) > log.logEndOffset + 5,
      }),
      'faults of the source': source.createFaults(this.#guarantee, PARTITIONS[0].topic),
      'faults of the mirror': mirror.createFaults(this.#guarantee, PARTITIONS[0].topic),
    };
  }

  /** Requires the read-only mirrors to reach the idle source, and their groups its offsets. */
  async #catchUp(run: Run): Promise<void> {
    const { world, source, mirror } = this;
    for (const { brokers, image } of [source, mirror])
      await this.#untilNone(run, () => findUnhealthy(brokers, image()));
    await this.#until(run, 'the source has open transactions', this.sourceTraffic.abortHangingTransactions());
    const lag = (): string | undefined => findLag(this);
    const caughtUp = this.#operator.attendUntil(() => lag() === undefined);
    await untilDone(world, run, caughtUp, { withinMs: RECOVERY_MS, complaint: () => `${lag()}` });
    const settled = Promise.all(this.#groups.map((group) => group.settle()));
    await this.#until(run, 'MR6: a group did not get the offset of the source', settled);
    await run(this.#syncIntervalMs + 200);
  }

  /** Promotes the link while the source is still written to. The promotion must wait for the last record and offset. */
  async #promote(run: Run): Promise<void> {
    const { world, sourceTraffic } = this;
    const operator = this.#operator;
    const readOnly = new Set(operator.readOnlyTopics.map(({ topicId }) => topicId));
    if (readOnly.size === 0) return;
    const producer = sourceTraffic.createProducer('last', LAST_PAUSE_MS_MAX);
    // In the compacted topic, because a transaction whose records retention has deleted no longer counts as open.
    const transactions = sourceTraffic.createTransactions('slow', [PARTITIONS[2]]);
    const slow = { commits: true, rounds: 1, pauseMs: LAST_WRITES_MS + 2 * LAST_IDLE_MS };
    const isSlow = world.choices.setting('slow last transaction', world.random.fork('slow').chance(0.3), [false]);
    const hasSlow = isSlow && this.checkers.mirrorOf(PARTITIONS[2])?.firstWritableEpoch === Infinity;
    const writeAndCommit = async (): Promise<void> => {
      const producing = Promise.all([producer.run(), hasSlow && transactions.transact(slow)]);
      await operator.cutOver({ do: 'promote', idleMs: LAST_IDLE_MS });
      await sleep(world.time.timers, LAST_WRITES_MS);
      producer.stop();
      await producing;
      await sleep(world.time.timers, LAST_PAUSE_MS_MAX);
      await Promise.all(this.#groups.map((group, index) => group.commitLast(index * 1_000)));
    };
    await this.#until(run, 'the last writes to the source did not end', writeAndCommit());
    const promoted = operator.attendUntil(() => operator.readOnlyTopics.length === 0);
    await this.#until(run, 'MR7: the promotion did not complete', promoted);
    this.checkers.checkComplete(readOnly);
  }

  #until(run: Run, complaint: string, done: Promise<unknown>): Promise<void> {
    return untilDone(this.world, run, done, { withinMs: RECOVERY_MS, complaint });
  }

  #untilNone(run: Run, find: () => string | undefined): Promise<void> {
    return untilNone(this.world, run, find, RECOVERY_MS);
  }

  /** Checks P4 and P6 on the files of the mirror's replicas, and R5 on the images of its brokers. */
  #checkState(): void {
    const { brokers, truth } = this.mirror;
    this.checkers.checkReplicas();
    for (const node of brokers) {
      const image = node.image();
      if (image !== undefined) truth.checkImage(node.host, image);
    }
  }
}

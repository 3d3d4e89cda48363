import { storeGeneration } from '@milena/metadata';
import { sleep } from '@milena/platform';
import { createMemoryObjectService, type SeededRandom } from '@milena/platform/testing';
import { findUnhealthy } from '../../checkers/find-unhealthy';
import { TOPICS } from '../../checkers/tiering/required-records';
import { ONE_WRITER, StoreWriters } from '../../checkers/tiering/store-writers';
import { STORE_URL } from '../../checkers/tiering/stored-objects';
import { isEnabled } from '../../checkers/tiering/tiering-checkers';
import { configured } from '../../configured';
import { pickOne } from '../../faults/pick-one';
import { OperatedCluster, type OperatedClusterOptions, type SharedStore } from '../../nodes/operated-cluster';
import type { World } from '../../world';
import { backUp, rebuildManifests, restore, resumeRetention, takeOverStore } from './store-repairs';
import { TopicOperator } from './topic-operator';

const MISTAKES = ['changed configs', 'copy', 'copy', 'copy', 'wrong store', 'restore'] as const;
const KILL = { isClean: false };
const SHUT_DOWN = { isClean: true };
/** Long enough for uploads, retention and deletions. */
const SHIFT_MS = 2_000;

/** Runs a cluster with tiered storage, makes one or two mistakes with it, and repairs each as the manual says. */
export class CarelessOperator {
  readonly #random: SeededRandom;
  readonly #writers = new StoreWriters();
  readonly #store: SharedStore;
  readonly #operators: TopicOperator[] = [];
  /** The operator of the cluster that is in production. */
  #main: TopicOperator;
  #round = 0;

  constructor(private readonly world: World) {
    this.#random = world.random.fork('careless operator');
    this.#store = {
      service: createMemoryObjectService(world.time.timers),
      latencyMs: this.#choose('store latency ms', [2, 10, 30]),
      onRequest: (cluster, request) => this.#writers.requested(cluster, request),
    };
    const keys = {
      'log.retention.hours': '8760',
      // The long interval lets a snapshot start between two heartbeats, as the default does.
      'remote.log.manager.task.interval.ms': `${this.#choose('task interval ms', [400, 400, 2_500])}`,
      'follower.fetch.last.tiered.offset.enable': `${this.#choose('tail-only replicas', [false, true])}`,
    };
    this.#main = this.#add({ name: 'original', brokerCount: this.#choose('brokers', [2, 2, 2, 3]), keys });
    this.#writers.handOver(this.#main.cluster);
  }

  get acknowledged(): number {
    return this.#operators.reduce((sum, { records }) => sum + records.acknowledged, 0);
  }

  async run(): Promise<void> {
    const { cluster } = this.#main;
    const hasTypo = this.#choose('typo at the first start', [false, false, false, false, false, true]);
    if (hasTypo) cluster.wrongUrls.set(this.#choose('broker with the typo', [1, 2]), `${STORE_URL}-typo`);
    await cluster.format();
    await cluster.start();
    await this.#main.createTopics();
    await this.#main.work(this.#choose('first shift', ['writes', 'routine']), SHIFT_MS);
    await this.#correctUrls();
    for (const rounds = this.#choose('rounds', [1, 1, 2]); this.#round < rounds;) {
      this.#round += 1;
      const mistake = this.#choose('mistake', MISTAKES);
      if (mistake === 'copy') await this.#copy();
      else if (mistake === 'wrong store') await this.#useWrongStore();
      else if (mistake === 'restore') await this.#restore();
      else await this.#changeConfigs();
      await this.#main.work('routine', SHIFT_MS / 2);
      await this.#check();
    }
  }

  async #changeConfigs(): Promise<void> {
    if (this.#choose('tiering ends after a move', [false, true, true])) {
      await this.#main.addReplicaAndTurnOff(SHIFT_MS / 4);
      if (this.#choose('the first replica is then removed', [false, true])) await this.#main.removeFirstReplica();
    }
    await this.#main.work('indecisive', SHIFT_MS);
  }

  /** Starts a copy of the cluster on the same store, and in the end continues with one of the two. */
  async #copy(): Promise<void> {
    const { world } = this;
    const original = this.#main;
    const copy = await this.#takeCopy();
    await original.work('routine', this.#choose('ms before the copy starts', [0, 0, 300, SHIFT_MS]));
    const place = this.#choose('the copy runs', ['beside', 'beside', 'instead', 'first']);
    if (place !== 'beside') await original.cluster.stop(this.#choose('clean stop', [false, true]) ? SHUT_DOWN : KILL);
    else world.mark('a copy ran beside its original');
    if (copy.cluster.isReadOnly) world.mark('a read-only copy ran');
    const habit = this.#choose('shift of the original', ['writes', 'routine']);
    const returnsMs =
      place === 'first' ? this.#choose('ms before the original returns', [0, 2 * SHIFT_MS, 2 * SHIFT_MS]) : 0;
    const runOriginal = async (): Promise<void> => {
      await sleep(world.time.timers, returnsMs);
      if (this.#writers.owner === copy.cluster) world.mark('an original returned after its copy had become the owner');
      await original.cluster.start();
      await original.work(habit, SHIFT_MS);
    };
    this.#writers.copyStarts();
    const runCopy = async (): Promise<void> => {
      await copy.cluster.start();
      if (!this.#writers.isCopyBehind && original.cluster.storeStates.includes('available'))
        world.mark('a copy started before the next heartbeat of its running original');
      await copy.work('destructive', SHIFT_MS);
    };
    await Promise.all([runCopy(), place !== 'instead' && runOriginal()]);
    if (this.#choose('early take-over', [false, false, true]))
      await this.#takeOverTooEarly(copy.cluster, original.cluster);
    const keepsCopy = this.#choose('the copy stays', [false, true]);
    await (keepsCopy ? this.#continueWith(copy, original) : this.#continueWith(original, copy));
  }

  async #takeCopy(): Promise<TopicOperator> {
    const { cluster, required } = this.#main;
    const isCold = this.#choose('cold backup', [false, false, true]);
    if (isCold) await cluster.stop(SHUT_DOWN);
    const copy = this.#add({ ...cluster.options, name: `copy ${this.#round}`, clusterId: cluster.id }, this.#main);
    copy.cluster.isReadOnly = this.#choose('read-only copy', [false, false, false, true]);
    required.copied();
    this.#writers.copied(copy.cluster);
    await copy.cluster.copyDisksOf(cluster);
    if (isCold) await cluster.start();
    return copy;
  }

  /** Tries to take the store over from an owner that runs. */
  async #takeOverTooEarly(cluster: OperatedCluster, owner: OperatedCluster): Promise<void> {
    if (this.#writers.owner !== owner || !owner.storeStates.includes('available') || this.#writers.hasCopyClaimed)
      return;
    if ((await takeOverStore(cluster)).ok)
      cluster.report(ONE_WRITER, `took the store over while ${owner.name} used it`);
    this.world.mark('a take-over was rejected while the owner ran');
  }

  /** Stops `other` for good, and takes the store over if `survivor` only reads it. */
  async #continueWith(survivor: TopicOperator, other: TopicOperator): Promise<void> {
    const { cluster } = survivor;
    const writers = this.#writers;
    await other.cluster.stop(KILL);
    if (cluster.isReadOnly) await cluster.stop(SHUT_DOWN);
    cluster.isReadOnly = false;
    await cluster.start();
    const isOtherOwner = writers.owner === other.cluster;
    const mayBeDiverged = survivor !== this.#main || writers.hasCopyClaimed;
    const isAll = (state: string): boolean => cluster.storeStates.every((each) => each === state);
    await cluster.untilNone(() =>
      isAll('available') || (mayBeDiverged && isAll('diverged'))
        ? undefined
        : `TO3: the store is ${cluster.storeStates.join()}`,
    );
    this.#main = survivor;
    if (isAll('diverged')) {
      writers.handOver(cluster);
      await cluster.untilNone(async () => {
        const taken = await takeOverStore(cluster);
        return taken.ok ? undefined : `TO3: the store is not taken over (${taken.error.message})`;
      });
      this.world.mark('a store was taken over');
    }
    if (isOtherOwner) await this.#giveUpDropped(other);
    if (isOtherOwner || cluster.image.remoteStorage?.isRetentionPaused === true) await rebuildManifests(cluster);
    writers.handOver(cluster);
    await this.#resume();
  }

  /** Deletes the remote records that the former owner of the store has deleted, as `rebuild-manifest` advises. */
  async #giveUpDropped({ required }: TopicOperator): Promise<void> {
    const { cluster, records } = this.#main;
    for (const topic of TOPICS) {
      const remote = cluster.image.remoteLog(cluster.image.topicByName(topic)?.id ?? '', 0);
      const before = Math.min(required.droppedBefore(topic), remote?.endOffset ?? 0);
      if (before <= (remote?.startOffset ?? 0)) continue;
      await cluster.untilNone(async () =>
        (await records.deleteBefore(topic, before)) ? undefined : `DeleteRecords fails on ${topic}`,
      );
    }
  }

  /** Restarts one broker with an empty prefix or with a copy of the right one, and corrects that later. */
  async #useWrongStore(): Promise<void> {
    const { cluster } = this.#main;
    const { objects } = this.#store.service;
    const url = `${STORE_URL}-${this.#round}`;
    const isCopy = this.#choose('the wrong prefix is a copy', [false, true, true]);
    const broker = cluster.brokers[this.#choose('misconfigured broker', [0, 1])];
    if (broker === undefined) return;
    await cluster.stopBroker(broker, SHUT_DOWN);
    for (const key of isCopy ? this.#store.service.keys(STORE_URL) : [])
      objects.set(`${url}/${key}`, objects.get(`${STORE_URL}/${key}`) as Buffer);
    this.world.mark(isCopy ? 'a broker ran on a copy of the prefix' : 'a broker ran on an empty prefix');
    cluster.wrongUrls.set(broker.nodeId, url);
    await cluster.start();
    await this.#main.work('routine', SHIFT_MS);
    if (this.#choose('the other brokers stop', [false, true])) {
      for (const other of cluster.brokers) if (other !== broker) await cluster.stopBroker(other, SHUT_DOWN);
      await this.#main.work('writes', SHIFT_MS / 2);
      await cluster.start();
    }
    await this.#correctUrls();
  }

  async #correctUrls(): Promise<void> {
    const { cluster } = this.#main;
    for (const broker of cluster.brokers)
      if (cluster.wrongUrls.delete(broker.nodeId)) await cluster.stopBroker(broker, SHUT_DOWN);
    await cluster.start();
  }

  /** Loses the cluster, and restores it in place into one whose brokers have a short default retention. */
  async #restore(): Promise<void> {
    const source = this.#main;
    const { options } = source.cluster;
    source.required.copied();
    await backUp(source.cluster);
    await source.work('writes', this.#choose('ms after the backup', [0, SHIFT_MS / 2]));
    const keys = { ...options.keys, 'log.retention.ms': '1000', 'remote.log.restore.url': STORE_URL };
    const target = this.#add({ name: `restored ${this.#round}`, brokerCount: options.brokerCount, keys }, source);
    const { cluster } = target;
    await cluster.format();
    await cluster.start();
    if (this.#choose('early restore', [false, false, true]) && (await restore(cluster, { allowDataLoss: false })).ok)
      cluster.report(ONE_WRITER, `restored in place while ${source.cluster.name} used the store`);
    await source.cluster.stop(KILL);
    await sleep(this.world.time.timers, this.#store.latencyMs);
    requireOnlyUploaded(target, source);
    const losesManifests = this.#choose('lost manifests', [false, true]);
    if (losesManifests) this.#loseManifests();
    // A restore cannot tell a remote log that was emptied after the backup from a lost one, so the operator confirms.
    const isEmptied = TOPICS.some((topic) => hasBeenEmptied(source, topic));
    const allowDataLoss = losesManifests || isEmptied || hasOnlyFormerPoints(source);
    this.#writers.handOver(cluster);
    this.#main = target;
    await cluster.untilNone(async () => {
      const restored = await restore(cluster, { allowDataLoss });
      return restored.ok ? undefined : `TO3: the restore fails (${restored.error.message})`;
    });
    this.world.mark(losesManifests ? 'a cluster was restored without manifests' : 'a cluster was restored');
    await this.#resume();
  }

  #loseManifests(): void {
    const { objects } = this.#store.service;
    for (const url of [...objects.keys()]) if (url.endsWith('.manifest')) objects.delete(url);
  }

  /** Works for a while with paused retention, checks that nothing is lost, and resumes it. */
  async #resume(): Promise<void> {
    const { cluster, records } = this.#main;
    if (cluster.image.remoteStorage?.isRetentionPaused !== true) return;
    await this.#main.work('writes', this.#choose('ms with paused retention', [0, SHIFT_MS / 2]));
    for (const topic of TOPICS) await records.readAll(topic);
    await resumeRetention(cluster);
  }

  /** Checks TO3 and TO1: the cluster uploads everything, and then has all records. */
  async #check(): Promise<void> {
    const { cluster, records } = this.#main;
    await cluster.untilNone(() => findUnhealthy(cluster.brokers, cluster.image) ?? findLag(this.#main));
    for (const topic of TOPICS) {
      const remote = cluster.image.remoteLog(cluster.image.topicByName(topic)?.id ?? '', 0);
      if (remote?.manifest && !isEnabled(cluster.image, topic))
        this.world.mark('a remote log stayed after tiering was turned off');
      await records.readAll(topic);
    }
  }

  #add(options: Omit<OperatedClusterOptions, 'world' | 'store'>, source?: TopicOperator): TopicOperator {
    const operator = new TopicOperator(
      new OperatedCluster({ ...options, world: this.world, store: this.#store }),
      source,
    );
    this.#operators.push(operator);
    return operator;
  }

  /** Draws a setting of the current round. The first value is the simplest. */
  #choose<const T extends string | number | boolean>(name: string, values: readonly T[]): T {
    return this.world.choices.setting(
      `round ${this.#round}: ${name}`,
      pickOne(this.#random, values),
      values.slice(0, 1),
    );
  }
}

/** A restore brings back the committed remote logs of tiered topics, as far as their source still had to retain them. */
function requireOnlyUploaded({ required }: TopicOperator, source: TopicOperator): void {
  const { image } = source.cluster;
  for (const topic of TOPICS) {
    const end = isEnabled(image, topic) ? (image.remoteLog(image.topicByName(topic)?.id ?? '', 0)?.endOffset ?? 0) : 0;
    const retained = new Set(source.required.of(topic));
    required.release(topic, (record) => record.offset >= end || !retained.has(record));
  }
}

/** Whether a cluster has made no recovery point since its restore or take-over, which a restore reports as data loss. */
function hasOnlyFormerPoints({ cluster: { image } }: TopicOperator): boolean {
  return storeGeneration(image) > 0 && (image.remoteStorage?.recoveryPoints?.complete ?? 0) === 0;
}

function hasBeenEmptied({ cluster: { image }, required }: TopicOperator, topic: string): boolean {
  const remote = image.remoteLog(image.topicByName(topic)?.id ?? '', 0);
  return required.droppedBefore(topic) > 0 && remote?.segmentCount === 0;
}

/** Describes a broker that cannot use the store, or a topic that is not uploaded; undefined if there is none. */
function findLag({ cluster, records }: TopicOperator): string | undefined {
  const { image, storeStates } = cluster;
  if (storeStates.some((state) => state !== 'available')) return `TO3: the store is ${storeStates.join()}`;
  for (const topic of TOPICS) {
    const state = image.topicByName(topic);
    if (!isEnabled(image, topic) || configured(image, topic, 'remote.log.copy.disable') === 'true') continue;
    const log = cluster.brokers[(state?.partition(0)?.leader ?? 0) - 1]?.replica({ topic, partition: 0 });
    const uploaded = Math.max(image.remoteLog(state?.id ?? '', 0)?.endOffset ?? 0, log?.logStartOffset ?? 0);
    if (uploaded < records.logEnd(topic))
      return `TO3: ${topic} is uploaded up to ${uploaded} of ${records.logEnd(topic)}`;
  }
  return undefined;
}

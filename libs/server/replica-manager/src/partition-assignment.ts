import { isServerConfigChanged } from '@milena/broker-lifecycle';
import type { MetadataDelta, MetadataImage, PartitionState } from '@milena/metadata';
import { NO_NODE, topicPartitionName, ZERO_UUID, type Result, type TopicPartition, type Uuid } from '@milena/model';
import type { PartitionLog } from '@milena/log-store';
import type { DiskError, Logger } from '@milena/platform';
import type { BrokerDirectories } from './log-dirs/broker-directories';
import type { BrokerDirectory } from './log-dirs/broker-directory';
import type { PlaceSender } from './log-dirs/place-sender';
import type { HostedPartitions } from './partition/hosted-partitions';
import { onDisk } from './partition/on-disk';
import { Partition } from './partition/partition';
import type { PartitionOptions } from './partition/partition-options';
import type { ReplicaFetchers } from './replication/replica-fetchers';
import type { TopicSettings } from './partition/topic-settings';

/** Changes of leaders that one batch of metadata may bring and that are logged one by one: a line costs as much as half a partition. */
const LOGGED_ONE_BY_ONE_MAX = 50;

/** What assignments are carried out with. */
export interface PartitionAssignmentOptions {
  readonly nodeId: number;
  readonly hosted: HostedPartitions;
  readonly directories: BrokerDirectories;
  /** Tells the controller where replicas are; undefined where it does not want to know. */
  readonly places: PlaceSender | undefined;
  readonly fetchers: ReplicaFetchers;
  readonly settingsOf: (image: MetadataImage, topic: string) => TopicSettings;
  /** What all partitions of this broker share. */
  readonly partitionOptions: Pick<
    PartitionOptions<Partition>,
    'nodeId' | 'lagTimeMaxMs' | 'isEligible' | 'clock' | 'events'
  >;
  readonly logger: Logger;
  readonly onDirectoryFailed: (directory: BrokerDirectory, error: unknown) => void;
}

/** Carries out what the metadata log says about this broker's replicas: opens, deletes, leads, follows. */
export class PartitionAssignment {
  #isFirst = true;
  /** Partitions whose leader changed with the image that is being taken in. */
  #newlyLed: Partition[] = [];
  /** Replicas that were not found at the start, and may be in a directory that is offline. */
  readonly #missing = new Set<string>();

  constructor(private readonly options: PartitionAssignmentOptions) {}

  /** Takes in a new image and what changed on the way to it. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    const { hosted, fetchers, settingsOf } = this.options;
    for (const topicId of delta.deletedTopics.keys()) {
      for (const partition of [...hosted.ofTopic(topicId)]) this.#remove(partition, 'delete');
    }
    const changed: Partition[] = [];
    this.#newlyLed = [];
    for (const [topicId, indexes] of delta.changedTopics) {
      const topic = image.topicById(topicId);
      if (topic === undefined) continue;
      let resolved: TopicSettings | undefined;
      const settings = (): TopicSettings => (resolved ??= settingsOf(image, topic.name));
      for (const index of indexes) {
        const state = topic.partition(index);
        const partition = state && this.#assign(topicId, { topic: topic.name, partition: index }, state, settings);
        if (partition !== undefined) changed.push(partition);
      }
    }
    this.#logLeaders();
    this.#reconfigure(delta, image);
    if (this.#isFirst) this.#isolateStrays(image);
    this.#isFirst = false;
    fetchers.update(changed, image);
  }

  /** A log directory failed: what is in it serves nobody any more. */
  goOffline(directory: BrokerDirectory): void {
    const { hosted, fetchers } = this.options;
    for (const partition of hosted.all()) {
      if (partition.directory !== directory) continue;
      partition.goOffline();
      fetchers.remove(partition);
    }
  }

  /** Brings one partition to the state decided; undefined when this broker has no replica of it. */
  #assign(
    topicId: Uuid,
    topicPartition: TopicPartition,
    state: PartitionState,
    settings: () => TopicSettings,
  ): Partition | undefined {
    const { nodeId, hosted } = this.options;
    const known = hosted.byId(topicId, topicPartition.partition);
    if (!state.replicas.includes(nodeId)) {
      this.#missing.delete(nameOf(topicId, topicPartition));
      if (known !== undefined) this.#remove(known, 'delete');
      return undefined;
    }
    const partition = known ?? this.#open(topicId, topicPartition, state, settings());
    if (partition === undefined) return undefined;
    const before = partition.leader;
    partition.follow(state);
    if (notedDirectory(state, nodeId) !== partition.directory.id) this.options.places?.tell(partition);
    if (before.leaderEpoch !== state.leaderEpoch) this.#newlyLed.push(partition);
    return partition;
  }

  #logLeaders(): void {
    const { logger } = this.options;
    const changed = this.#newlyLed;
    if (changed.length > LOGGED_ONE_BY_ONE_MAX) {
      const led = changed.filter(({ role }) => role.kind === 'leader').length;
      const topics = new Set(changed.map(({ topicPartition }) => topicPartition.topic)).size;
      logger.info('leaders of many partitions changed', { partitions: changed.length, topics, led });
      return;
    }
    for (const { topicPartition, role, leader } of changed) {
      const { leaderId, leaderEpoch } = leader;
      logger.info('leader of a partition changed', {
        ...topicPartition,
        role: role.kind,
        leader: leaderId,
        leaderEpoch,
      });
    }
  }

  #open(
    topicId: Uuid,
    topicPartition: TopicPartition,
    state: PartitionState,
    settings: TopicSettings,
  ): Partition | undefined {
    const { hosted, partitionOptions, onDirectoryFailed } = this.options;
    const directory = this.#placeOf(topicId, topicPartition, state);
    if (directory === undefined) return undefined;
    const { logs } = directory;
    const found = logs.get(topicPartition);
    if (found !== undefined && found.topicId === undefined && this.#isDoubtful(found, state)) {
      this.#retire(directory, topicPartition, 'stray');
    }
    const failed: { by?: DiskError } = {};
    const log = this.#openLog(directory, { topicPartition, topicId, settings }, (error) => (failed.by = error));
    if (!log.ok) {
      onDirectoryFailed(directory, failed.by ?? new Error(log.error.message));
      return undefined;
    }
    log.value.reconfigure(settings.log);
    const highWatermark = logs.checkpointedHighWatermark(topicPartition) ?? log.value.logStartOffset;
    const partition = new Partition({
      ...partitionOptions,
      topicPartition,
      topicId,
      directory,
      log: log.value,
      highWatermark,
      missingRecords: logs.missingRecords(topicPartition),
      settings,
    });
    hosted.add(partition);
    return partition;
  }

  /** Undefined while the replica may be in a directory that is offline. */
  #placeOf(topicId: Uuid, topicPartition: TopicPartition, state: PartitionState): BrokerDirectory | undefined {
    const { nodeId, directories, logger } = this.options;
    const name = nameOf(topicId, topicPartition);
    const mayBeElsewhere = (this.#isFirst || this.#missing.has(name)) && isNeeded(state, nodeId);
    const directory = directories.placeOf({
      topicPartition,
      topicId,
      directoryId: notedDirectory(state, nodeId),
      mayBeElsewhere,
    });
    if (directory !== undefined) this.#missing.delete(name);
    else if (!this.#missing.has(name)) {
      this.#missing.add(name);
      logger.error('replica not found: it may be in a log directory that is offline', { ...topicPartition });
    }
    return directory;
  }

  /**
   * Whether a folder that lost its topic id in a power cut is to make way: its epochs show that it is of a former topic with
   * the name, or it may be, and somebody else leads who has all that this replica must have.
   */
  #isDoubtful(found: PartitionLog, state: PartitionState): boolean {
    if (found.latestEpoch > state.leaderEpoch) return true;
    return found.logEndOffset > 0 && !isNeeded(state, this.options.nodeId);
  }

  /** A folder left by a topic of the same name that is gone makes way (KIP-516). */
  #openLog(
    directory: BrokerDirectory,
    { topicPartition, topicId, settings }: Pick<Partition, 'topicPartition' | 'topicId' | 'settings'>,
    onFailed: (error: DiskError) => void,
  ): Result<PartitionLog> {
    const open = (): Result<PartitionLog> =>
      onDisk(() => directory.logs.getOrCreate(topicPartition, topicId, settings.log), onFailed);
    const opened = open();
    if (opened.ok || opened.error.code !== 'INCONSISTENT_TOPIC_ID') return opened;
    this.#retire(directory, topicPartition, 'stray');
    return open();
  }

  #remove(partition: Partition, how: 'delete' | 'stray'): void {
    this.options.hosted.remove(partition);
    this.options.fetchers.remove(partition);
    partition.close('UNKNOWN_TOPIC_OR_PARTITION');
    this.options.partitionOptions.events.onRemoved(partition);
    this.#retire(partition.directory, partition.topicPartition, how, partition.settings.fileDeleteDelayMs);
  }

  /** In a directory that failed the folder stays, and is a stray if that comes back. */
  #retire(
    { logs, failure }: BrokerDirectory,
    topicPartition: TopicPartition,
    how: 'delete' | 'stray',
    deleteDelayMs?: number,
  ): void {
    if (failure !== undefined) return;
    const { logger } = this.options;
    const name = topicPartitionName(topicPartition);
    logger.info('partition retired', { partition: name, how });
    const retired = how === 'delete' ? logs.delete(topicPartition, deleteDelayMs) : logs.isolateStray(topicPartition);
    retired.catch((error: unknown) => {
      logger.error('partition not retired', { partition: name, error });
    });
  }

  /** Logs that were found on disk but belong to nothing this broker has a replica of any more. */
  #isolateStrays(image: MetadataImage): void {
    const { hosted, directories } = this.options;
    for (const directory of directories.online()) {
      for (const log of [...directory.logs.logs()]) {
        const { topicPartition } = log;
        const topic = image.topicByName(topicPartition.topic);
        const partition = topic && hosted.byId(topic.id, topicPartition.partition);
        if (partition?.directory === directory) continue;
        this.#retire(directory, topicPartition, hasAllOf(partition, log) ? 'delete' : 'stray');
      }
    }
  }

  /** A topic's own configuration concerns its partitions, a broker's those of all topics. */
  #reconfigure(delta: MetadataDelta, image: MetadataImage): void {
    const { hosted, nodeId, settingsOf } = this.options;
    const topics = new Set<string>();
    for (const { type, name } of delta.changedConfigs) if (type === 'TOPIC') topics.add(name);
    if (isServerConfigChanged(delta, nodeId)) {
      for (const { topicPartition } of hosted.all()) topics.add(topicPartition.topic);
    }
    for (const name of topics) {
      const topic = image.topicByName(name);
      if (topic === undefined) continue;
      const settings = settingsOf(image, name);
      for (const partition of hosted.ofTopic(topic.id)) partition.reconfigure(settings);
    }
  }
}

function nameOf(topicId: Uuid, { partition }: TopicPartition): string {
  return `${topicId}-${partition}`;
}

/** The directory in which the metadata have the replica of a broker; ZERO_UUID while nobody told. */
function notedDirectory({ replicas, directories }: PartitionState, nodeId: number): Uuid {
  return directories[replicas.indexOf(nodeId)] ?? ZERO_UUID;
}

/** Whether a partition that is in another directory makes a log superfluous, as one that it was moved from. */
function hasAllOf(partition: Partition | undefined, { latestEpoch, logEndOffset }: PartitionLog): boolean {
  if (partition === undefined) return false;
  return partition.log.latestEpoch >= latestEpoch && partition.log.logEndOffset >= logEndOffset;
}

/** Whether a replica is to have the records of its partition. */
function isNeeded({ leader, isr, elr }: PartitionState, nodeId: number): boolean {
  return leader === NO_NODE || isr.includes(nodeId) || elr.includes(nodeId);
}

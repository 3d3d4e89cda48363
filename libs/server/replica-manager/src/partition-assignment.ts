import { isServerConfigChanged } from '@milena/broker-lifecycle';
import type { PartitionLog } from '@milena/log-store';
import { emptyImage, type MetadataDelta, type MetadataImage, type PartitionState } from '@milena/metadata';
import {
  NO_NODE,
  topicPartitionName,
  ZERO_UUID,
  type Result,
  type Steps,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import type { DiskError, Logger } from '@milena/platform';
import type { BrokerDirectories } from './log-dirs/broker-directories';
import type { BrokerDirectory } from './log-dirs/broker-directory';
import type { AssignmentsManager } from './placement/assignments-manager';
import type { HostedPartitions } from './partition/hosted-partitions';
import { onDisk } from './replica/on-disk';
import { Partition, type PartitionOptions } from './partition/partition';
import type { ReplicaFetchers } from './replication/replica-fetchers';
import type { TopicSettings } from './replica/topic-settings';

/**
 * Leader changes per metadata batch above which only a summary is logged. A log line costs about half as much as
 * handling a partition.
 */
const LOGGED_ONE_BY_ONE_MAX = 50;

/** Logs that are created or deleted in one step. */
const LOGS_PER_STEP = 64;

/** A partition's state in the metadata, with what is needed to create its log. */
interface AssignedPartition {
  readonly topicId: Uuid;
  readonly topicPartition: TopicPartition;
  readonly state: PartitionState;
  readonly settings: () => TopicSettings;
}

/**
 * The replicas by topic id and partition, according to the metadata that a broker had before the operator gave it up
 * after a quorum recovery (decision 24).
 */
export type AbandonedReplicas = ReadonlyMap<Uuid, readonly (readonly number[])[]>;

export interface PartitionAssignmentOptions {
  readonly nodeId: number;
  readonly hosted: HostedPartitions;
  readonly directories: BrokerDirectories;
  /** Reports the replicas' log directories to the controller. Undefined in ZooKeeper mode. */
  readonly places: AssignmentsManager | undefined;
  readonly fetchers: ReplicaFetchers;
  /** Runs `work`, and completes the delayed fetches that it affects only afterwards. */
  readonly together: <T>(work: () => T) => T;
  readonly abandonedReplicas: AbandonedReplicas | undefined;
  readonly settingsOf: (image: MetadataImage, topic: string) => TopicSettings;
  /** Options that are the same for all partitions of this broker. */
  readonly partitionOptions: Pick<
    PartitionOptions,
    | 'nodeId'
    | 'lagTimeMaxMs'
    | 'isEligible'
    | 'machineOf'
    | 'allowsFastFencing'
    | 'producerIds'
    | 'remoteLogs'
    | 'remoteReader'
    | 'clock'
    | 'timers'
    | 'meter'
    | 'logger'
    | 'eventsOf'
  >;
  readonly logger: Logger;
  /** Called when this broker no longer has a replica of the partition. */
  readonly onRemoved: (partition: Partition) => void;
  readonly onDirectoryFailed: (directory: BrokerDirectory, error: unknown) => void;
}

/**
 * Applies metadata changes to this broker's replicas: creates and deletes logs, and makes them leaders or followers.
 */
export class PartitionAssignment {
  #isFirst = true;
  /** The image that the hosted replicas have applied. */
  #image = emptyImage;
  /** Partitions whose leader epoch changed in the delta that is being applied. */
  #leaderChanges: Partition[] = [];
  /** Partitions that the delta has closed, and whose logs are still to be deleted. */
  readonly #removed: Partition[] = [];
  /** Replicas that were not found at startup and may be in an offline log directory. */
  readonly #missing = new Set<string>();
  #isClosed = false;

  constructor(private readonly options: PartitionAssignmentOptions) {}

  /**
   * Applies `delta`, the metadata change that produced `image`. The existing replicas change at once, so that none
   * contradicts the image. Logs are then deleted and created in steps; until its log exists, a new replica responds as
   * if the broker had not seen the change.
   */
  *apply(delta: MetadataDelta, image: MetadataImage): Steps {
    const { together } = this.options;
    this.#image = image;
    this.#leaderChanges = [];
    const added = together(() => this.#updateHosted(delta, image));
    // A new topic may have the name of a deleted one, and so its directories.
    yield* this.#deleteRemovedLogs(delta, image);
    // At startup the logs are open already, and a checkpoint between two steps would omit high watermarks.
    const stepSize = this.#isFirst ? added.length : LOGS_PER_STEP;
    for (let first = 0; first < added.length; first += stepSize) {
      if (first > 0) yield;
      together(() => this.#add(added.slice(first, first + stepSize), image));
    }
    this.#logLeaders();
    if (this.#isFirst) this.#isolateStrays(image);
    this.#isFirst = false;
  }

  /** Takes all partitions of a failed log directory offline. */
  goOffline(directory: BrokerDirectory): void {
    const { hosted, fetchers } = this.options;
    for (const partition of hosted.all()) {
      if (partition.directory !== directory) continue;
      partition.goOffline();
      fetchers.remove(partition);
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Repeats a change once the reads have ended that interrupted it. */
  #resumeLater(partition: Partition): void {
    const { fetchers, together } = this.options;
    const { preparation, topicId, topicPartition } = partition;
    void preparation?.then(() => {
      // A partition that was closed is no longer interrupted.
      if (!partition.isInterrupted || partition.preparation !== preparation || this.#isClosed) return;
      const image = this.#image;
      together(() => {
        const state = image.partition(topicId, topicPartition.partition);
        if (state !== undefined) this.#applyState(partition, state, image);
        fetchers.update([partition], image);
      });
    });
  }

  /** Changes and closes the hosted replicas. Returns the replicas that this broker does not host yet. */
  #updateHosted(delta: MetadataDelta, image: MetadataImage): readonly AssignedPartition[] {
    const { nodeId, hosted, fetchers } = this.options;
    for (const topicId of delta.deletedTopics.keys()) {
      for (const partition of [...hosted.ofTopic(topicId)]) this.#remove(partition);
    }
    // A leader must know whether its topic is read-only before it begins the epoch of a promotion.
    this.#reconfigureMirrors(delta, image);
    const changed: Partition[] = [];
    const added: AssignedPartition[] = [];
    for (const assigned of this.#changedPartitions(delta, image)) {
      const { topicId, topicPartition, state } = assigned;
      const known = hosted.byId(topicId, topicPartition.partition);
      if (!state.replicas.includes(nodeId)) {
        this.#missing.delete(nameOf(topicId, topicPartition));
        if (known !== undefined) this.#remove(known);
      } else if (known === undefined) added.push(assigned);
      else {
        this.#applyState(known, state, image);
        changed.push(known);
      }
    }
    this.#reconfigure(delta, image);
    for (const [topicId, indexes] of delta.changedRemoteLogs) {
      for (const index of indexes) applyRemoteLog(hosted.byId(topicId, index), image);
    }
    fetchers.update(changed, image);
    return added;
  }

  *#changedPartitions(delta: MetadataDelta, image: MetadataImage): Iterable<AssignedPartition> {
    for (const [topicId, indexes] of delta.changedTopics) {
      const topic = image.topicById(topicId);
      if (topic === undefined) continue;
      let resolved: TopicSettings | undefined;
      const settings = (): TopicSettings => (resolved ??= this.options.settingsOf(image, topic.name));
      for (const partition of indexes) {
        const state = topic.partition(partition);
        if (state !== undefined) yield { topicId, topicPartition: { topic: topic.name, partition }, state, settings };
      }
    }
  }

  /** Opens or creates the logs of new replicas. A replica without a usable log directory stays offline. */
  #add(added: readonly AssignedPartition[], image: MetadataImage): void {
    const opened: Partition[] = [];
    for (const assigned of added) {
      const partition = this.#open(assigned, image);
      if (partition === undefined) continue;
      this.#applyState(partition, assigned.state, image);
      opened.push(partition);
    }
    this.options.fetchers.update(opened, image);
  }

  #applyState(partition: Partition, state: PartitionState, image: MetadataImage): void {
    const { nodeId, places, logger } = this.options;
    const before = partition.leader;
    const { latestEpoch } = partition.log;
    // No checksum covers the epoch of a batch. As in Kafka, the new leader drops the higher epochs from its cache.
    if (state.leader === nodeId && state.leaderEpoch < latestEpoch) {
      const facts = { ...partition.topicPartition, leaderEpoch: state.leaderEpoch, latestEpoch };
      logger.warn('log has a higher leader epoch than the metadata; it may be corrupt', facts);
    }
    const remoteLog = image.remoteLog(partition.topicId, partition.topicPartition.partition);
    // A log that was tiered must also learn that it no longer is.
    if (remoteLog !== partition.tiering.committed || partition.log.isTiered) partition.applyRemoteLog(remoteLog, state);
    partition.applyState(state, image.mirrorPartition(partition.topicId, partition.topicPartition.partition));
    if (partition.isInterrupted) this.#resumeLater(partition);
    if (assignedDirectory(state, nodeId) !== partition.directory.id) places?.enqueue(partition);
    if (before.leaderEpoch !== state.leaderEpoch) this.#leaderChanges.push(partition);
  }

  *#deleteRemovedLogs({ isSnapshot }: MetadataDelta, image: MetadataImage): Steps {
    const { nodeId, places } = this.options;
    // ZooKeeper may have lost data or been restored, so that its full image lacks a replica is no proof of a deletion.
    const isUnproven = isSnapshot && places === undefined && image.broker(nodeId)?.isMigratingZkBroker !== true;
    const deleteLogs = (partitions: readonly Partition[]): void => {
      for (const { directory, topicId, topicPartition, settings, tiering } of partitions) {
        const isNeeded = isUnproven ? Promise.resolve(true) : image.topicById(topicId) && tiering.mayHaveLastCopy();
        this.#removeLog(directory, topicPartition, 'delete', { delayMs: settings.fileDeleteDelayMs, isNeeded });
      }
    };
    try {
      while (this.#removed.length > LOGS_PER_STEP) {
        deleteLogs(this.#removed.splice(0, LOGS_PER_STEP));
        yield;
      }
    } finally {
      // Also if the broker stops between two steps: its next start would only rename these logs as strays.
      deleteLogs(this.#removed.splice(0));
    }
  }

  #logLeaders(): void {
    const { logger } = this.options;
    const changed = this.#leaderChanges;
    if (changed.length > LOGGED_ONE_BY_ONE_MAX) {
      const led = changed.filter(({ role }) => role === 'leader').length;
      const topics = new Set(changed.map(({ topicPartition }) => topicPartition.topic)).size;
      logger.info('leaders of many partitions changed', { partitions: changed.length, topics, led });
      return;
    }
    for (const { topicPartition, role, leader } of changed) {
      const { leaderId, leaderEpoch } = leader;
      logger.info('partition leader changed', {
        ...topicPartition,
        role,
        leader: leaderId,
        leaderEpoch,
      });
    }
  }

  #open(assigned: AssignedPartition, image: MetadataImage): Partition | undefined {
    const { topicId, topicPartition, state } = assigned;
    const settings = assigned.settings();
    const { hosted, partitionOptions, onDirectoryFailed } = this.options;
    const directory = this.#chooseDirectory(topicId, topicPartition, state);
    if (directory === undefined || !this.#claimName(directory, topicPartition, image)) return undefined;
    const { logs } = directory;
    const found = logs.get(topicPartition);
    if (found !== undefined && found.topicId === undefined && this.#mayBeOfDeletedTopic(found, state)) {
      this.#removeLog(directory, topicPartition, 'stray');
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
      isNewPartition: !this.#isFirst && state.leaderEpoch === 0,
      settings,
    });
    hosted.add(partition);
    return partition;
  }

  /**
   * Returns false if the replica would share its directory with that of another topic, which would destroy the records
   * of both. The directory of a topic that was deleted while this broker was down is set aside.
   */
  #claimName(directory: BrokerDirectory, topicPartition: TopicPartition, image: MetadataImage): boolean {
    const other = directory.logs.collidingLog(topicPartition)?.topicPartition;
    if (other === undefined) return true;
    if (image.topicByName(other.topic) === undefined) {
      this.#removeLog(directory, other, 'stray');
      return true;
    }
    this.options.logger.error(
      'topic names differ only in case, which the file system ignores; the replica stays offline: delete the topic and use another name',
      { ...topicPartition, collidesWith: other.topic },
    );
    return false;
  }

  /** Chooses the replica's log directory. Returns undefined if the replica may be in an offline directory. */
  #chooseDirectory(topicId: Uuid, topicPartition: TopicPartition, state: PartitionState): BrokerDirectory | undefined {
    const { nodeId, directories, logger } = this.options;
    const name = nameOf(topicId, topicPartition);
    const mayBeElsewhere = (this.#isFirst || this.#missing.has(name)) && isNeeded(state, nodeId);
    const directory = directories.chooseDirectory({
      topicPartition,
      topicId,
      directoryId: assignedDirectory(state, nodeId),
      mayBeElsewhere,
    });
    if (directory !== undefined) this.#missing.delete(name);
    else if (!this.#missing.has(name)) {
      this.#missing.add(name);
      logger.error('replica not found, it may be in an offline log directory; it stays offline on this broker', {
        ...topicPartition,
      });
    }
    return directory;
  }

  /**
   * Whether a log that lost its topic id in a power failure must be set aside as stray. That is so if its epochs show
   * that it belongs to a deleted topic with the same name, or if it might and the records can be fetched from the
   * leader.
   */
  #mayBeOfDeletedTopic(found: PartitionLog, state: PartitionState): boolean {
    if (found.latestEpoch > state.leaderEpoch) return true;
    return found.logEndOffset > 0 && !isNeeded(state, this.options.nodeId);
  }

  /** Opens or creates a log. A directory left by a deleted topic with the same name is set aside as stray (KIP-516). */
  #openLog(
    directory: BrokerDirectory,
    { topicPartition, topicId, settings }: Pick<Partition, 'topicPartition' | 'topicId' | 'settings'>,
    onFailed: (error: DiskError) => void,
  ): Result<PartitionLog> {
    const open = (): Result<PartitionLog> =>
      onDisk(() => {
        this.#markIfMovedAway(directory, topicPartition, topicId);
        return directory.logs.getOrCreate(topicPartition, topicId, settings.log);
      }, onFailed);
    const opened = open();
    if (opened.ok || opened.error.code !== 'INCONSISTENT_TOPIC_ID') return opened;
    this.#removeLog(directory, topicPartition, 'stray');
    return open();
  }

  /** Keeps a replica from leading with an empty log if a reassignment that a quorum recovery lost has deleted it. */
  #markIfMovedAway({ logs }: BrokerDirectory, topicPartition: TopicPartition, topicId: Uuid): void {
    const { abandonedReplicas, nodeId, logger } = this.options;
    const replicas = this.#isFirst ? abandonedReplicas?.get(topicId)?.[topicPartition.partition] : undefined;
    if (replicas === undefined || replicas.includes(nodeId) || logs.get(topicPartition) !== undefined) return;
    logs.markMissingRecords(topicPartition);
    logger.error(
      'the quorum recovery lost the reassignment of a replica: it cannot become leader without its records',
      {
        ...topicPartition,
        recordsOnBrokers: replicas,
      },
    );
  }

  #remove(partition: Partition): void {
    this.options.hosted.remove(partition);
    this.options.fetchers.remove(partition);
    partition.close('UNKNOWN_TOPIC_OR_PARTITION');
    this.options.onRemoved(partition);
    this.#removed.push(partition);
  }

  /**
   * Deletes a partition's directory or renames it as stray. In an offline log directory it is left alone, and becomes a
   * stray when that log directory returns.
   */
  #removeLog(
    { logs, failure }: BrokerDirectory,
    topicPartition: TopicPartition,
    how: 'delete' | 'stray',
    {
      delayMs,
      isNeeded,
    }: { readonly delayMs?: number | undefined; readonly isNeeded?: Promise<boolean> | undefined } = {},
  ): void {
    if (failure !== undefined) return;
    const { logger } = this.options;
    const name = topicPartitionName(topicPartition);
    logger.info('removing partition directory: a deleted replica is erased, a stray one is only renamed', {
      partition: name,
      how,
    });
    const retired =
      how === 'delete' ? logs.delete(topicPartition, delayMs, isNeeded) : logs.isolateStray(topicPartition);
    retired.catch((error: unknown) => {
      logger.error('failed to remove partition directory; continuing, and its files stay on disk', {
        partition: name,
        error,
      });
    });
  }

  /** Sets aside the logs on disk that belong to no replica of this broker, and deletes leftovers of completed moves. */
  #isolateStrays(image: MetadataImage): void {
    const { hosted, directories } = this.options;
    for (const directory of directories.online()) {
      for (const log of [...directory.logs.logs()]) {
        const { topicPartition } = log;
        const topic = image.topicByName(topicPartition.topic);
        const partition = topic && hosted.byId(topic.id, topicPartition.partition);
        if (partition?.directory === directory) continue;
        this.#removeLog(directory, topicPartition, hasAllOf(partition, log) ? 'delete' : 'stray');
      }
    }
  }

  /** Applies the changes of mirror topics and links that affect the settings of replicas. */
  #reconfigureMirrors(delta: MetadataDelta, image: MetadataImage): void {
    const { hosted, settingsOf } = this.options;
    for (const topicId of delta.hasChanged('mirrorLinks') ? image.mirrorTopics.keys() : delta.changedMirrorTopics) {
      let settings: TopicSettings | undefined;
      for (const partition of hosted.ofTopic(topicId)) {
        settings ??= settingsOf(image, partition.topicPartition.topic);
        const isChanged =
          settings.firstLocalEpoch !== partition.settings.firstLocalEpoch ||
          settings.compaction.isSuspended !== partition.settings.compaction.isSuspended;
        if (isChanged) partition.reconfigure(settings);
      }
    }
  }

  /** Applies config changes: a topic's to its partitions, and the broker's to all partitions. */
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
      let settings: TopicSettings | undefined;
      for (const partition of hosted.ofTopic(topic.id)) {
        partition.reconfigure((settings ??= settingsOf(image, name)));
        applyRemoteLog(partition, image);
      }
    }
  }
}

function applyRemoteLog(partition: Partition | undefined, image: MetadataImage): void {
  if (partition === undefined) return;
  const { topicId, topicPartition } = partition;
  const state = image.partition(topicId, topicPartition.partition);
  if (state !== undefined) partition.applyRemoteLog(image.remoteLog(topicId, topicPartition.partition), state);
}

function nameOf(topicId: Uuid, { partition }: TopicPartition): string {
  return `${topicId}-${partition}`;
}

/** Returns the log directory that the metadata assigns to a broker's replica, or ZERO_UUID if there is none yet. */
function assignedDirectory({ replicas, directories }: PartitionState, nodeId: number): Uuid {
  return directories[replicas.indexOf(nodeId)] ?? ZERO_UUID;
}

/** Whether the partition's log in another directory is at least as far as this log, as it is after a move. */
function hasAllOf(partition: Partition | undefined, { latestEpoch, logEndOffset }: PartitionLog): boolean {
  if (partition === undefined) return false;
  return partition.log.latestEpoch >= latestEpoch && partition.log.logEndOffset >= logEndOffset;
}

/** Whether the partition may depend on this replica's records: it is in the ISR or ELR, or there is no leader. */
function isNeeded({ leader, isr, elr }: PartitionState, nodeId: number): boolean {
  return leader === NO_NODE || isr.includes(nodeId) || elr.includes(nodeId);
}

import { BrokerStartFailure, type BrokerConfig } from '@milena/broker-lifecycle';
import type { EffectiveServerConfig } from '@milena/config-schema';
import type { RemoteLogClient } from '@milena/controller-client';
import { storeGeneration, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { failure, success, type RemoteLogState, type Result, type TopicPartition, type Uuid } from '@milena/model';
import {
  BackgroundTask,
  ConcurrencyLimiter,
  RateLimitedWarning,
  Waiters,
  type ObjectStore,
  type Platform,
} from '@milena/platform';
import { hasSegments, retryingStore } from '@milena/remote-log';
import type {
  BrokerModule,
  BrokerReplicas,
  PartitionObserver,
  RemoteLogs,
  RestartPoint,
  TieredPartition,
} from '@milena/replica-manager';
import type { BackupHolds } from './backup-holds';
import { DeletedTopics } from './garbage/deleted-topics';
import { ObjectDeleter } from './garbage/object-deleter';
import { UnknownPartitions } from './garbage/unknown-partitions';
import type { BrokerContext } from './leader/leader-context';
import type { RemoteLogLeader } from './leader/remote-log-leader';
import { RemoteLogLeaders } from './leader/remote-log-leaders';
import { registerRemoteLogGauges } from './metrics/remote-log-gauges';
import { RemoteTraffic } from './metrics/remote-traffic';
import { readRestartPoint } from './read-restart-point';
import type {
  ManifestRebuild,
  RemoteLogStatus,
  RemotePartitionStatus,
  RetainedData,
  StoreStatus,
} from './remote-log-status';
import { HEARTBEAT_INTERVAL_MS_MAX } from './store/compare-heartbeats';
import { ObservedStore } from './store/observed-store';
import { StoreOwnership } from './store/store-ownership';
import { UploadThrottle } from './upload-throttle';

/** A store that takes longer to return the owner object counts as unreachable for the start of the broker. */
const START_WAIT_MS = 5_000;
/** Maximum number of replicas that download their restart points at the same time. */
const RESTARTS_MAX = 16;

export interface RemoteLogManagerOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  /** The configuration including the dynamic broker configs. */
  readonly server: () => EffectiveServerConfig;
  readonly store: ObjectStore;
  /** Whether `remote.log.restore.url` is the URL of `store`. */
  readonly isRestoreSource: boolean;
  /** The random id of this broker process in its registration. */
  readonly incarnationId: Uuid;
  readonly controller: RemoteLogClient;
  readonly resign: BrokerContext['resign'];
  readonly backup: BackupHolds;
  readonly image: () => MetadataImage;
  readonly hosted: () => BrokerReplicas['hosted'];
  /** The metadata offset that every broker with tiered storage is known to have applied; -1 if unknown. */
  readonly tieredBrokersMetadataOffset: () => number;
}

/** Tiered storage on one broker, except for reads: uploads, remote retention and garbage collection (decision 86). */
export class RemoteLogManager implements BrokerModule, RemoteLogs, RemoteLogStatus {
  /** The store, with metrics and a status. All other users on this broker should call it through this object. */
  readonly store: ObservedStore;
  /** Whether this broker may write to the store and delete from it. */
  readonly ownership: StoreOwnership;
  readonly observer: PartitionObserver = {
    roleChanged: (partition) => this.#leaders.changed(partition),
    committed() {},
    removed: (partition) => this.#leaders.removed(partition),
  };
  readonly closesAfterReplicas = false;
  readonly #abort = new AbortController();
  readonly #context: BrokerContext;
  readonly #leaders: RemoteLogLeaders;
  readonly #deletedTopics: DeletedTopics;
  readonly #unknown: UnknownPartitions;
  readonly #restarts = new ConcurrencyLimiter(() => RESTARTS_MAX);
  readonly #task: BackgroundTask;

  constructor(private readonly options: RemoteLogManagerOptions) {
    const {
      platform,
      config,
      controller,
      image,
      isRestoreSource,
      incarnationId,
      resign,
      server,
      tieredBrokersMetadataOffset,
    } = options;
    const { nodeId, clusterId, limits } = config;
    const { signal } = this.#abort;
    const taskIntervalMs = config.server.number('remote.log.manager.task.interval.ms');
    const delayMs = config.server.number('remote.log.delete.delay.ms');
    const store = new ObservedStore(options.store, platform, 2 * taskIntervalMs);
    const shared = { platform, nodeId, store, controller, image, signal, backup: options.backup };
    const onChanged = (): void => this.#permissionsChanged();
    const ownership = new StoreOwnership({
      ...shared,
      clusterId,
      isRestoreSource,
      incarnationId,
      isReadOnly: config.server.boolean('remote.log.storage.read.only'),
      intervalMs: Math.min(taskIntervalMs, HEARTBEAT_INTERVAL_MS_MAX),
      onChanged,
    });
    this.store = store;
    this.ownership = ownership;
    this.#deletedTopics = new DeletedTopics({ ...shared, ownership, delayMs, tieredBrokersMetadataOffset });
    const intervalMs = { min: 10 * taskIntervalMs, max: limits.remoteSweepIntervalMsMax };
    this.#unknown = new UnknownPartitions({ ...shared, clock: platform.clock, ownership, intervalMs });
    this.#context = {
      platform,
      limits,
      taskIntervalMs,
      deleteDelayMs: delayMs,
      server,
      storage: () => this.#storage(),
      mayApplyRetention: () => this.mayApplyRetention,
      resign,
      store,
      retryingStore: retryingStore(store, platform, config.server.number('remote.log.storage.retry.timeout.ms')),
      ownership,
      controller,
      deleter: new ObjectDeleter({ ...shared, clock: platform.clock, ownership, delayMs }),
      throttle: new UploadThrottle(platform, server),
      traffic: new RemoteTraffic(platform.meter),
      warnings: createWarnings(platform),
    };
    this.#leaders = new RemoteLogLeaders(this.#context);
    this.#task = new BackgroundTask(platform, { name: 'remote-log-manager', run: () => this.#tick() });
    this.#registerGauges();
  }

  /**
   * Once the broker is ready, verifies the owner of the store and starts the periodic work. Rejects with
   * `BrokerStartFailure` if the store belongs to another cluster, but not if it is unreachable.
   */
  async start(ready: Promise<void>): Promise<void> {
    await ready;
    const { platform } = this.options;
    void this.#task.runNow();
    const checked = new Waiters();
    void this.ownership.check().then(() => checked.wake());
    await checked.wait(platform.timers, START_WAIT_MS);
    const { state, lastError } = this.ownership;
    if (state === 'foreign-owner') throw new BrokerStartFailure('INCONSISTENT_CLUSTER_ID', lastError?.message ?? state);
  }

  apply(delta: MetadataDelta): void {
    // From the start to the close, the next tick is always scheduled.
    if (!this.#task.isBusy) return;
    this.ownership.apply(delta);
    const { generation, isRetentionPaused } = delta.base.remoteStorage ?? {};
    const storage = this.options.image().remoteStorage;
    if (storage?.generation !== generation || storage?.isRetentionPaused !== isRetentionPaused) {
      for (const leader of this.#leaders.all()) leader.suspectGarbage();
      this.#permissionsChanged();
    }
    for (const [topicId, indexes] of delta.changedRemoteLogs) {
      for (const index of indexes) {
        const partition = this.options.hosted().byId(topicId, index);
        if (partition !== undefined) this.#leaders.changed(partition);
      }
    }
  }

  /** Cancels all requests. Objects of an upload in progress remain until the next leader finds them. */
  close(): void {
    this.#abort.abort();
    this.#task.close();
    this.#leaders.close();
    this.#context.throttle.close();
  }

  /** Retention must free the disks during an outage (KAFKA-19952), unless the broker may be part of a copy. */
  get mayApplyRetention(): boolean {
    return this.ownership.wasOwned && !this.isRetentionPaused;
  }

  get isRetentionPaused(): boolean {
    return this.#storage().isRetentionPaused;
  }

  /** Waits until `remote.log.manager.copy.max.bytes.per.second` allows an upload. Resolves to false if the broker stops. */
  awaitUploadQuota(bytes: number): Promise<boolean> {
    return this.#context.throttle.pause(bytes);
  }

  /** Changes the cluster's claim to the store; see `RemoteLogClient.updateStorage`. */
  readonly updateStorage: RemoteLogClient['updateStorage'] = (change) => this.options.controller.updateStorage(change);

  /** Rebuilds the manifest of a partition that this broker leads, or only checks whether that is needed and possible. */
  async rebuildManifest(request: {
    readonly topicId: Uuid;
    readonly partition: number;
    readonly validateOnly: boolean;
  }): Promise<Result<ManifestRebuild>> {
    const partition = this.options.hosted().byId(request.topicId, request.partition);
    if (partition?.leader.leaderId !== this.options.config.nodeId)
      return failure('NOT_LEADER_OR_FOLLOWER', `Broker ${this.options.config.nodeId} does not lead the partition.`);
    const leader = this.#leaders.of(partition);
    return leader?.rebuildManifest(request.validateOnly) ?? failure('INVALID_CONFIG', 'The topic is not tiered.');
  }

  /**
   * Resumes retention in the whole cluster. With `validateOnly`, it instead returns by topic how many offsets retention
   * would delete at least in the partitions that this broker leads. Fails while a restore is in progress.
   */
  async resumeRetention(validateOnly: boolean): Promise<Result<ReadonlyMap<string, number>>> {
    const { controller, image } = this.options;
    if (image().restore?.isComplete === false) return failure('POLICY_VIOLATION', 'The restore is not complete.');
    const expired = new Map<string, number>();
    if (!validateOnly) {
      const resumed = await controller.updateStorage({ resumesRetention: true });
      return resumed.ok ? success(expired) : resumed;
    }
    for (const leader of [...this.#leaders.all()]) {
      const { topic } = leader.partition.topicPartition;
      const count = await leader.countExpiredOffsets();
      if (!count.ok) return count;
      if (count.value > 0) expired.set(topic, (expired.get(topic) ?? 0) + count.value);
    }
    return success(expired);
  }

  onDue({ topicId, topicPartition }: TieredPartition): void {
    const partition = this.options.hosted().byId(topicId, topicPartition.partition);
    if (partition !== undefined) this.#leaders.changed(partition);
  }

  /** Reports that a read has found an object missing or corrupt. If that is the manifest, its leader writes it again. */
  objectLost(topicId: Uuid, index: number): void {
    this.#leaderOf(topicId, index)?.suspectManifest();
  }

  #leaderOf(topicId: Uuid, index: number): RemoteLogLeader | undefined {
    const partition = this.options.hosted().byId(topicId, index);
    return partition && this.#leaders.of(partition);
  }

  restartPoint(
    { topicId, topicPartition }: TieredPartition,
    state: RemoteLogState,
    from: number,
  ): Promise<Result<RestartPoint>> {
    const { topic, partition } = topicPartition;
    const { traffic } = this.#context;
    return new Promise((resolve) => {
      this.#restarts.schedule(async () => {
        const access = { store: this.store, partition: { topicId, partition }, signal: this.#abort.signal };
        const point = await readRestartPoint(access, { state, from }, this.ownership);
        traffic.add(topic, 'restartRequests', 1);
        if (!point.ok) traffic.add(topic, 'restartErrors', 1);
        resolve(point);
      });
    });
  }

  hasSegments(
    { topicId, topicPartition }: TieredPartition,
    state: RemoteLogState,
    range: { from: number; to: number },
  ): Promise<boolean> {
    const partition = { topicId, partition: topicPartition.partition };
    return new Promise((resolve) => {
      this.#restarts.schedule(async () => {
        const found = await hasSegments({ store: this.store, partition, signal: this.#abort.signal }, state, range);
        // A sweep names the missing objects in the health report.
        if (found.ok && !found.value) this.#leaderOf(topicId, partition.partition)?.suspectGarbage();
        resolve(found.ok && found.value);
      });
    });
  }

  storeStatus(): StoreStatus {
    const { url, failure } = this.store;
    const { state, lastError } = this.ownership;
    const common = { url, topicDeletionError: this.#deletedTopics.lastError };
    if (state === 'owned') return { ...common, state: failure?.state ?? 'available', lastError: failure?.lastError };
    return { ...common, state: state === 'unverified' ? (failure?.state ?? state) : state, lastError };
  }

  retainedData(): RetainedData {
    const leaders = [...this.#leaders.all()];
    return {
      unexplained: leaders.flatMap(({ partition, unexplained: { segmentCount, sizeBytes } }) =>
        segmentCount > 0 ? { ...partition.topicPartition, sizeBytes } : [],
      ),
      unknown: this.#unknown.sizes,
      turnedOff: leaders.flatMap(({ partition, retainedOffsets }) =>
        retainedOffsets === undefined ? [] : { ...partition.topicPartition, ...retainedOffsets },
      ),
    };
  }

  partitionStatus({ topic, partition }: TopicPartition): RemotePartitionStatus | undefined {
    const topicId = this.options.image().topicByName(topic)?.id;
    const hosted = topicId === undefined ? undefined : this.options.hosted().byId(topicId, partition);
    return hosted === undefined ? undefined : this.#leaders.of(hosted)?.status;
  }

  partitionStatuses(): RemotePartitionStatus[] {
    return [...this.#leaders.all()].flatMap(({ status }) => status ?? []);
  }

  #tick(): void {
    const { image } = this.options;
    this.#task.trigger(this.#context.taskIntervalMs);
    this.#pollAll();
    this.#context.traffic.retainTopics((topic) => image().topicByName(topic) !== undefined);
    void this.#context.deleter.deleteDue();
    void this.#deletedTopics.deleteDue();
    void this.#unknown.measureIfDue();
  }

  #storage(): ReturnType<BrokerContext['storage']> {
    const image = this.options.image();
    const { ownerTag = '', isRetentionPaused = false } = image.remoteStorage ?? {};
    return { generation: storeGeneration(image), ownerTag, isRetentionPaused };
  }

  /** Starts the work that the state of the store, or the pause of retention, may have held back. */
  #permissionsChanged(): void {
    this.#pollAll();
    if (!this.mayApplyRetention) return;
    for (const { tiering } of this.options.hosted().all()) void tiering.deleteUploadedSegments();
  }

  #registerGauges(): void {
    const unexplainedBytes = (): number => {
      const { unexplained, unknown } = this.retainedData();
      return [...unexplained.map(({ sizeBytes }) => sizeBytes), ...unknown.values()].reduce(
        (sum, bytes) => sum + bytes,
        0,
      );
    };
    registerRemoteLogGauges(this.options.platform, {
      leaders: () => this.#leaders.all(),
      storeStatus: () => this.storeStatus(),
      unexplainedBytes,
      isRetentionPaused: () => this.isRetentionPaused,
    });
  }

  #pollAll(): void {
    for (const partition of this.options.hosted().all()) this.#leaders.changed(partition);
  }
}

function createWarnings({ logger, clock }: Platform): BrokerContext['warnings'] {
  const monotonicMs = (): number => clock.monotonicMs();
  const warning = (message: string) =>
    new RateLimitedWarning({ logger, monotonicMs, message, linesMax: 10, intervalMs: 60_000 });
  return {
    upload: warning('failed to upload log segment; retrying'),
    cleanup: warning('failed to delete expired or unreferenced objects; retrying'),
    commit: warning('failed to commit remote log; retrying'),
  };
}

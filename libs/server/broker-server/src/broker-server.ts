import {
  BrokerLifecycle,
  BrokerRegistrar,
  isServerConfigChanged,
  RecentlyFencedBrokers,
  ProducerIdManager,
  serverConfigLayers,
  type BrokerConfig,
  type BrokerStartFailure,
  type Registrar,
} from '@milena/broker-lifecycle';
import { ClusterBackup } from '@milena/cluster-backup';
import { mirrorFetcherRpcs, mirrorVerificationRpcs } from '@milena/cluster-protocol';
import { layeredServerConfig, withoutDynamicConfigs, type EffectiveServerConfig } from '@milena/config-schema';
import { createQuorumLeaderChannel, RemoteLogClient, type ActiveControllerChannel } from '@milena/controller-client';
import { GroupCoordinators } from '@milena/group-coordinator';
import {
  ClientThrottle,
  type BrokerContext,
  type RequestHandler,
  type RequestHandlerFactory,
} from '@milena/kafka-apis';
import { LogScrubber } from '@milena/log-scrubber';
import { SUPPORTED_FEATURES, type MetadataDelta, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { MetadataFollower } from '@milena/metadata-follower';
import { MirrorCoordinator } from '@milena/mirror-coordinator';
import { MirrorFetchers, type SourceAccess } from '@milena/mirror-fetcher';
import { randomUuid, success, type Endpoint, type Steps, type Uuid } from '@milena/model';
import type { Cipher, Connector, ObjectStore, Platform, ServiceHost } from '@milena/platform';
import { removeMetadataLog, snapshotTriggers, type MetadataLog } from '@milena/raft-driver';
import type { RemoteLogReader } from '@milena/remote-log';
import { RemoteLogManager } from '@milena/remote-log-manager';
import {
  cleanShutdownEpochOf,
  observers,
  BrokerReplicas,
  BrokerStrays,
  type AbandonedReplicas,
  type BrokerDirectory,
  type BrokerModule,
  type OpenedDirectory,
  type PartitionObserver,
  type RemoteReads,
} from '@milena/replica-manager';
import { RegistryChannel, SubjectIdCache } from '@milena/schema-registry-client';
import { createBrokerShares, serveDeadLetters, serveShareStates, type BrokerShares } from '@milena/share-coordinator';
import { addOrVerifyPartitions, serveTransactions, TransactionCoordinators } from '@milena/transaction-coordinator';
import { serveBrokerAdmin } from './admin/broker-admin-service';
import { GroupLagMetrics } from './admin/group-lag-metrics';
import { serveBrokerBackup } from './admin/broker-backup-service';
import { serveBrokerRecords } from './admin/broker-record-service';
import { serveMirrorCoordinator } from './admin/mirror-coordinator-service';
import { serveService } from './admin/serve-service';
import { createTieringReports } from './admin/tiering/create-tiering-reports';
import type { TieringReports } from './admin/tiering/tiering-reports';
import { serveTransactionAdmin } from './admin/transaction-admin-service';
import { createRemoteReads } from './remote-reads';
import { RestartChecker } from './restart-checker';

export interface BrokerServerOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly metadataLog: MetadataLog;
  readonly controllerChannel: ActiveControllerChannel;
  /** Dedicated controller channel for registration and heartbeats, so that other requests never delay a heartbeat. */
  readonly lifecycleChannel: ActiveControllerChannel;
  /**
   * Set in ZooKeeper mode, where the metadata log has no history from before the start. If unset, the broker registers
   * with the active controller.
   */
  readonly registrar: Registrar | undefined;
  /** Controller endpoints to send quorum requests to while the leader of the metadata log is unknown. */
  readonly controllers?: readonly Endpoint[];
  readonly connector: Connector;
  /** The inter-broker gRPC listener. The broker registers its services with it before it starts listening. */
  readonly serviceHost: ServiceHost;
  /** The `log.dirs` entries that were opened. The others (`unopenedDirectories`) stay offline until the next start. */
  readonly logDirectories: readonly OpenedDirectory[];
  readonly unopenedDirectories?: readonly string[];
  /**
   * Directory of the coordinators' state stores. If it is a log directory, its failure takes the broker down even if
   * other log directories remain. It also holds the metadata log, which the broker cannot run without either.
   */
  readonly stateDir: string;
  readonly abandonedReplicas?: AbandonedReplicas | undefined;
  /** The store at `remote.log.storage.url`. Undefined unless `remote.log.storage.system.enable` is true. */
  readonly remoteStore: ObjectStore | undefined;
  /** The store at `remote.log.restore.url`, if that key is set. */
  readonly restoreStore: ObjectStore | undefined;
  /** The cipher of `remote.log.backup.encryption.key`, if that key is set. */
  readonly backupCipher: Cipher | undefined;
  /** The cipher of `remote.log.backup.encryption.old.key`, if that key is set. */
  readonly oldBackupCipher: Cipher | undefined;
  /** Connects to the source clusters of mirror links. If it is undefined, every link reports an error. */
  readonly sourceAccess: SourceAccess | undefined;
  /** Called with the effective configuration whenever a per-broker or cluster-wide dynamic broker config changes. */
  readonly onConfigured: (server: EffectiveServerConfig) => void;
  /** Creates the Kafka API handler: `createApiHandler`, or a fake in specs. */
  readonly requestHandler: RequestHandlerFactory;
  /**
   * Called once if the started broker cannot continue: its last log directory failed, or another live broker took its
   * id. The process should then stop.
   */
  readonly onFatal: (error: Error) => void;
  /**
   * Set if the process has other roles that must survive the failure of the log directories. The broker then keeps
   * running without replicas and requests to be fenced, so that other brokers take over its leaderships.
   */
  readonly staysWithoutLogs?: boolean;
}

/** A complete broker, except for its sockets. */
export class BrokerServer {
  readonly context: BrokerContext;
  readonly handleRequest: RequestHandler;
  readonly scrubber: LogScrubber;
  /** Undefined on a broker without tiered storage. */
  readonly remoteReader: RemoteLogReader | undefined;
  /** Undefined on a broker without tiered storage. */
  readonly remoteLogs: RemoteLogManager | undefined;
  /** Undefined on a broker without tiered storage. */
  readonly backup: ClusterBackup | undefined;
  readonly mirrorCoordinator: MirrorCoordinator;
  readonly mirrorFetchers: MirrorFetchers;
  readonly restartChecker: RestartChecker;
  /** Whether the broker registers in ZooKeeper. In a migration it stays true after a KRaft controller has taken over. */
  readonly #isZookeeperMode: boolean;
  readonly #principal: string;
  readonly #incarnationId: Uuid;
  readonly #follower: MetadataFollower;
  readonly #lifecycle: BrokerLifecycle;
  readonly #lostBrokers: RecentlyFencedBrokers;
  readonly #replicas: BrokerReplicas;
  readonly #transactions: TransactionCoordinators;
  readonly #shares: BrokerShares & BrokerModule;
  readonly #subjectIds: SubjectIdCache;
  readonly #tieringReports: TieringReports | undefined;
  readonly #modules: readonly BrokerModule[];
  readonly #observer: PartitionObserver;
  readonly #image = (): MetadataImage => this.#follower.image;
  readonly #brokerEpoch = (): number => this.#lifecycle.brokerEpoch;
  readonly #server = (): EffectiveServerConfig => this.#effectiveConfig;
  #started: { readonly resolve: () => void; readonly reject: (error: Error) => void } | undefined;
  #hasFailed = false;
  /** The configuration including the dynamic broker configs. */
  #effectiveConfig: EffectiveServerConfig;
  #directoryFailure: Error | undefined;

  /** Creates a broker and registers its services with the service host, which may then start listening. */
  constructor(private readonly options: BrokerServerOptions) {
    const { platform, config, controllerChannel, connector, metadataLog, controllers: bootstrap = [] } = options;
    const { nodeId, clusterId } = config;
    const principal = `User:broker-${nodeId}`;
    const image = this.#image;
    const brokerEpoch = this.#brokerEpoch;
    this.#principal = principal;
    this.#isZookeeperMode = options.registrar !== undefined;
    this.#effectiveConfig = withoutDynamicConfigs(config.server);
    this.#incarnationId = randomUuid((count) => platform.random.bytes(count));
    this.#follower = this.#createFollower();
    this.#lostBrokers = new RecentlyFencedBrokers(platform.clock);
    this.#lifecycle = this.#createLifecycle();
    const waitForMetadata: BrokerContext['waitForMetadata'] = (offset, timeoutMs) =>
      this.#follower.waitFor(this.#ownOffset(offset), timeoutMs);
    const producerIds = new ProducerIdManager({ nodeId, principal, brokerEpoch, controllerChannel, image });
    const caller = { platform, config, image, controllerChannel, waitForMetadata };
    const coordinated = { ...caller, logDirectoryPath: options.stateDir, replicas: () => this.#replicas };
    const groups = new GroupCoordinators(coordinated);
    this.#transactions = new TransactionCoordinators({ ...coordinated, connector, groups, producerIds });
    this.#shares = createBrokerShares({ ...coordinated, connector, groups });
    this.#subjectIds = this.#createSubjectIds();
    this.remoteLogs = this.#createRemoteLogs();
    const { remoteLogs } = this;
    const remoteReads = remoteLogs && createRemoteReads({ platform, remoteLogs, image, server: this.#server });
    this.remoteReader = remoteReads?.reader;
    this.#replicas = this.#createReplicas(remoteReads);
    this.scrubber = this.#createScrubber();
    this.mirrorFetchers = this.#createMirrorFetchers();
    this.#tieringReports = this.#createTieringReports();
    this.context = {
      nodeId,
      clusterId,
      config,
      platform,
      replicaManager: this.#replicas,
      throttle: new ClientThrottle({ config, platform, image }),
      replicaLogs: this.#replicas.logs,
      logDirectories: this.#replicas.logDirectories,
      producerIds,
      lostBrokers: this.#lostBrokers,
      tieringDescriber: () => this.#tieringReports?.describer(),
      groups,
      transactions: this.#transactions,
      shares: this.#shares,
      controllerChannel,
      quorum: createQuorumLeaderChannel({ platform, connector, metadataLog, bootstrap }),
      image,
      waitForMetadata,
    };
    this.restartChecker = this.#createRestartChecker();
    this.backup = this.#createBackup();
    this.mirrorCoordinator = this.#createMirrorCoordinator();
    this.#modules = this.#listModules().filter((module) => module !== undefined);
    this.#observer = observers(this.#modules.flatMap(({ observer }) => observer ?? []));
    this.#serveRpcs();
    this.handleRequest = options.requestHandler(this.context);
  }

  /** The modules of the broker; undefined for one that is turned off. `BrokerModule` describes what the order means. */
  #listModules(): readonly (BrokerModule | undefined)[] {
    return [
      this.scrubber,
      this.remoteLogs,
      this.mirrorFetchers,
      this.context.groups,
      this.#transactions,
      this.#shares,
      new GroupLagMetrics(this.context, this.options.connector),
      this.backup,
      this.mirrorCoordinator,
    ];
  }

  #createFollower(): MetadataFollower {
    const { platform, config, metadataLog } = this.options;
    // Records before this incarnation's registration are history: acting on them would mean leading in stale epochs.
    const isOwnRegistration = (record: MetadataRecord): boolean =>
      record.type === 'RegisterBrokerRecord' && record.incarnationId === this.#incarnationId;
    return new MetadataFollower({
      platform,
      metadataLog,
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
      readsAhead: true,
      publishFrom: this.#isZookeeperMode ? undefined : isOwnRegistration,
      publish: (delta, newest) => this.#published(delta, newest),
      onLeaderChange: () => this.#lifecycle.controllerChanged(),
      snapshots: { metadataLog, triggers: snapshotTriggers(config.server), logger: platform.logger },
    });
  }

  /**
   * Resolves once the broker is registered, unfenced and caught up with the metadata log; it waits indefinitely for a
   * controller. Rejects with `BrokerStartFailure` if the cluster rejects the broker or the object store belongs to another
   * cluster, and with an Error if the broker is stopped first.
   */
  async start(): Promise<void> {
    const ready = new Promise<void>((resolve, reject) => (this.#started = { resolve, reject }));
    const started = this.#modules.map((module) => module.start(ready));
    this.#replicas.start();
    this.#follower.start();
    this.#lifecycle.start();
    await Promise.all([ready, ...started]);
  }

  /** Whether the broker is registered, unfenced and caught up, and a heartbeat succeeded within the session timeout. */
  get ready(): boolean {
    const { state, brokerEpoch, hasLiveSession: isInTouch } = this.#lifecycle;
    const self = this.#follower.image.broker(this.options.config.nodeId);
    return state === 'registered' && isInTouch && self?.epoch === brokerEpoch && !self.fenced && !this.#hasFailed;
  }

  /** Whether the broker is ready and no log directory is full. */
  get acceptsProduce(): boolean {
    return this.ready && !this.#replicas.directories.isAnyFull;
  }

  /** The error that took all log directories offline, or undefined while at least one is online. */
  get directoryFailure(): Error | undefined {
    return this.#directoryFailure;
  }

  /**
   * Moves leaderships to other brokers. Resolves when the controller approves the shutdown or the broker gives up, and
   * at once if `controlled.shutdown.enable` is false.
   */
  beginControlledShutdown(onProgress = (): void => undefined): Promise<void> {
    if (!this.options.config.server.boolean('controlled.shutdown.enable')) return Promise.resolve();
    return this.#lifecycle.beginControlledShutdown(onProgress);
  }

  /** Compacts the logs that are due now; resolves when the log cleaner is idle. */
  compactLogs(): Promise<void> {
    return this.#replicas.compactLogs();
  }

  /** Applies retention and checks free disk space now, without waiting for the next periodic check. */
  checkFreeSpace(): void {
    this.#replicas.checkFreeSpace();
  }

  /** Stops all work and closes the logs cleanly. Calls `onProgress` after each step. */
  async stop(onProgress = (): void => undefined): Promise<void> {
    this.#started?.reject(new Error('The broker was stopped before it became ready.'));
    this.#started = undefined;
    const { brokerEpoch } = this.#lifecycle;
    const isGone = this.#lifecycle.close();
    this.context.quorum.close();
    this.restartChecker.close();
    this.#subjectIds.close();
    const closing = this.#modules.toReversed().flatMap((module) => (module.closesAfterReplicas ? [] : module.close()));
    this.#follower.close();
    await Promise.all([isGone, ...closing]);
    onProgress();
    this.remoteReader?.close();
    await this.#replicas.stop();
    onProgress();
    for (const module of this.#modules) if (module.closesAfterReplicas) await module.close();
    // A broker that never registered has not written to its logs, so its previous clean shutdown still counts.
    await this.#closeDirectories(brokerEpoch < 0 ? this.#cleanShutdownEpoch : brokerEpoch, onProgress);
    this.options.platform.logger.info('broker stopped');
  }

  /** Closes all log directories. Throws a close error only for a directory that had not already failed. */
  async #closeDirectories(brokerEpoch: number | undefined, onProgress: () => void): Promise<void> {
    const { all } = this.#replicas.directories;
    const outcomes = await Promise.allSettled(all.map(({ logs }) => logs.close(brokerEpoch, onProgress)));
    for (const [index, outcome] of outcomes.entries()) {
      if (outcome.status === 'rejected' && all[index]?.failure === undefined) throw outcome.reason;
    }
  }

  #serveRpcs(): void {
    const { serviceHost } = this.options;
    serveTransactions(serviceHost, this.#transactions);
    serveTransactionAdmin(serviceHost, this.context, this.#transactions);
    serveShareStates(serviceHost, this.#shares.states.here);
    serveDeadLetters(serviceHost, () => this.#replicas);
    serveBrokerRecords(serviceHost, this.context);
    serveBrokerBackup(serviceHost, this.backup, this.remoteLogs);
    serveService(serviceHost, mirrorFetcherRpcs, {
      describeMirrorPartitions: (request) => success({ partitions: this.mirrorFetchers.describe(request) }),
    });
    serveService(serviceHost, mirrorVerificationRpcs, {
      verifyMirrorPartition: (request) => this.mirrorFetchers.verify(request),
    });
    serveMirrorCoordinator(serviceHost, this.mirrorCoordinator);
    serveBrokerAdmin(serviceHost, {
      broker: this.context,
      replicaLogs: this.#replicas.logs,
      throughput: (request) => this.#replicas.throughput.read(request),
      strays: new BrokerStrays(this.#replicas.directories, this.options.platform.timers),
      scrubber: this.scrubber,
      tiering: this.#tieringReports,
      isReady: () => this.ready,
      waitForMetadataEnd: (end, timeoutMs) => this.#follower.waitForEnd(this.#ownOffset(end), timeoutMs),
    });
  }

  /** Converts an offset of the active controller into one of this broker's metadata. They differ in a migration. */
  #ownOffset(offset: number): number {
    return this.options.metadataLog.quorumLink?.fromController(offset) ?? offset;
  }

  #createSubjectIds(): SubjectIdCache {
    const { platform, connector, config } = this.options;
    return new SubjectIdCache({
      platform,
      channel: new RegistryChannel({ connector, image: this.#image }),
      backoffMs: config.server.number('schema.validation.lookup.backoff.ms'),
      timeoutMs: config.server.number('schema.validation.lookup.timeout.ms'),
      refreshMs: config.server.number('schema.validation.refresh.ms'),
    });
  }

  #createReplicas(remoteReads: RemoteReads | undefined): BrokerReplicas {
    const { options } = this;
    return new BrokerReplicas({
      platform: options.platform,
      config: options.config,
      connector: options.connector,
      serviceHost: options.serviceHost,
      controllerChannel: options.controllerChannel,
      logDirectories: options.logDirectories,
      unopenedDirectories: options.unopenedDirectories ?? [],
      abandonedReplicas: options.abandonedReplicas,
      isZookeeperMode: this.#isZookeeperMode,
      principal: this.#principal,
      image: this.#image,
      brokerEpoch: this.#brokerEpoch,
      allowsFastFencing: () => this.#lifecycle.allowsFastFencing,
      onUnreplicatedWrite: () => this.#lifecycle.unreplicatedWrite(),
      observer: () => this.#observer,
      remoteLogs: this.remoteLogs,
      remoteReads,
      onCorruption: (partition, at) => this.scrubber.readFailed(partition, at),
      verifyWithCoordinator: (beginning) => addOrVerifyPartitions(this.#transactions, beginning),
      subjectIds: this.#subjectIds,
      onDirectoryFailed: (directory, error) => this.#directoryFailed(directory, toError(error)),
    });
  }

  #createScrubber(): LogScrubber {
    const { platform, config, connector, serviceHost, controllerChannel } = this.options;
    const broker = { platform, config, controllerChannel, principal: this.#principal, brokerEpoch: this.#brokerEpoch };
    return new LogScrubber({ ...broker, connector, serviceHost, image: this.#image, replicas: this.#replicas });
  }

  #createRemoteLogs(): RemoteLogManager | undefined {
    const { platform, config, controllerChannel: channel, remoteStore: store, restoreStore } = this.options;
    if (store === undefined) return undefined;
    const broker = { nodeId: config.nodeId, principal: this.#principal, brokerEpoch: this.#brokerEpoch };
    return new RemoteLogManager({
      platform,
      config,
      server: this.#server,
      store,
      isRestoreSource: restoreStore?.url === store.url,
      incarnationId: this.#incarnationId,
      resign: (partition) => this.scrubber.resign(partition),
      backup: {
        holdGarbage: () => this.backup?.points.holdGarbage() ?? (() => false),
        holdsDeletedTopic: (topicId) => this.backup?.points.holdsDeletedTopic(topicId) ?? false,
      },
      controller: new RemoteLogClient({ ...broker, channel }),
      image: this.#image,
      hosted: () => this.#replicas.hosted,
      tieredBrokersMetadataOffset: () => this.#lifecycle.tieredBrokersMetadataOffset,
    });
  }

  #createMirrorFetchers(): MirrorFetchers {
    const { platform, config, controllerChannel, sourceAccess } = this.options;
    return new MirrorFetchers({
      platform,
      config,
      controllerChannel,
      sourceAccess,
      principal: this.#principal,
      brokerEpoch: this.#brokerEpoch,
      leaders: this.#replicas.mirrors,
      replicas: this.#replicas,
      partition: (topicId, index) => this.#replicas.hosted.byId(topicId, index),
    });
  }

  #createBackup(): ClusterBackup | undefined {
    if (this.remoteLogs === undefined) return undefined;
    const { remoteLogs } = this;
    const { store, ownership } = remoteLogs;
    const { connector, restoreStore: source, backupCipher: cipher, oldBackupCipher: oldCipher } = this.options;
    const { platform, config, image, controllerChannel, waitForMetadata, groups } = this.context;
    const broker = { platform, config, image, controllerChannel, waitForMetadata, connector, groups };
    return new ClusterBackup({
      ...broker,
      replicas: this.#replicas,
      store,
      source,
      cipher,
      oldCipher,
      ownership,
      remoteLogs,
    });
  }

  #createMirrorCoordinator(): MirrorCoordinator {
    const { connector } = this.options;
    const { platform, config, image, controllerChannel, waitForMetadata, groups } = this.context;
    const broker = { platform, config, image, controllerChannel, waitForMetadata, connector, groups };
    const sourceClients = this.mirrorFetchers.sources;
    return new MirrorCoordinator({ ...broker, principal: this.#principal, server: this.#server, sourceClients });
  }

  #createTieringReports(): TieringReports | undefined {
    const { remoteLogs: status, remoteReader: reader } = this;
    const { clock } = this.options.platform;
    return status && reader && createTieringReports({ clock, status, reader, hosted: this.#replicas.hosted });
  }

  #createRestartChecker(): RestartChecker {
    const { platform, config, connector, metadataLog } = this.options;
    const broker = { follower: this.#follower, quorum: this.context.quorum, isReady: () => this.ready };
    return new RestartChecker({ ...broker, platform, config, connector, metadataLog });
  }

  #createLifecycle(): BrokerLifecycle {
    const { platform, config, metadataLog, lifecycleChannel, registrar = this.#createRegistrar() } = this.options;
    const { clock, timers, logger, tracer, meter } = platform;
    const { nodeId, server, limits } = config;
    meter.gauge(
      'milena_broker_fast_fencing_allowed',
      '1 if the controller may fence this broker after broker.fast.fencing.timeout.ms, else 0.',
      () => (this.#lifecycle.allowsFastFencing ? 1 : 0),
    );
    return new BrokerLifecycle({
      clock,
      timers,
      meter,
      logger,
      tracer,
      nodeId,
      principal: this.#principal,
      channel: lifecycleChannel,
      registrar,
      heartbeatIntervalMs: server.number('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: server.number('broker.session.timeout.ms'),
      controlledShutdownTimeoutMs: limits.controlledShutdownTimeoutMs,
      image: this.#image,
      metadataOffset: () => {
        const { offset } = this.#follower.image.provenance;
        return metadataLog.quorumLink?.toController(offset) ?? offset;
      },
      hasUnreplicatedWrites: () => this.#replicas.unreplicatedWrites.prune(),
      onWithdrawn: () => this.#replicas.unreplicatedWrites.acknowledge(),
      knowsRegistration: (brokerEpoch) => this.#follower.image.broker(nodeId)?.epoch === brokerEpoch,
      minInsyncReplicas: () => this.#effectiveConfig.number('min.insync.replicas'),
      hasPausedMoves: () => this.#replicas.directories.hasPausedMoves,
      onRegistered: () => {
        if (this.#isZookeeperMode) this.#removeMetadataLog();
        this.#resolveStartIfReady();
      },
      onRejected: (failure) => this.#registrationRejected(failure),
    });
  }

  /**
   * A broker that is back in ZooKeeper mode must not bring the log of one quorum to the quorum of the next migration
   * (KAFKA-16463). The log stays until the registration, in case the broker was started in this mode by mistake.
   */
  #removeMetadataLog(): void {
    const { platform, stateDir, logDirectories } = this.options;
    const { disk } = logDirectories.find(({ logs }) => logs.path === stateDir)?.logs.options ?? platform;
    removeMetadataLog(disk, stateDir).then(
      (wasThere) => {
        if (wasThere) platform.logger.info('removed the metadata log left from KRaft mode', { path: stateDir });
      },
      (error: unknown) => this.#failed(toError(error)),
    );
  }

  get #cleanShutdownEpoch(): number | undefined {
    const { logDirectories, unopenedDirectories = [] } = this.options;
    return cleanShutdownEpochOf(logDirectories, unopenedDirectories.length > 0);
  }

  #createRegistrar(): Registrar {
    const { platform, config, metadataLog, lifecycleChannel, logDirectories } = this.options;
    const { nodeId, clusterId, listeners, rack, server } = config;
    const machineId = server.string('broker.machine.id');
    return new BrokerRegistrar({
      clock: platform.clock,
      timers: platform.timers,
      logger: platform.logger,
      channel: lifecycleChannel,
      logId: () => metadataLog.identity().logId,
      duplicateIdTimeoutMs: server.number('broker.session.timeout.ms') + server.number('broker.heartbeat.interval.ms'),
      request: {
        principal: this.#principal,
        clusterId,
        brokerId: nodeId,
        incarnationId: this.#incarnationId,
        listeners,
        features: SUPPORTED_FEATURES,
        ...(rack === undefined ? {} : { rack }),
        ...(machineId === undefined ? {} : { machineId }),
        ...(server.boolean('remote.log.storage.system.enable') && { hasRemoteStorage: true }),
        logDirectories: logDirectories.map(({ id }) => id),
        previousBrokerEpoch: this.#cleanShutdownEpoch ?? -1,
      },
    });
  }

  *#published(delta: MetadataDelta, image: MetadataImage): Steps {
    this.#lostBrokers.apply(delta, image);
    yield* this.#replicas.apply(delta, image);
    for (const module of this.#modules) module.apply(delta, image);
    const { config, onConfigured } = this.options;
    if (isServerConfigChanged(delta, config.nodeId)) {
      this.#effectiveConfig = layeredServerConfig(serverConfigLayers(image, config));
      onConfigured(this.#effectiveConfig);
    }
    const self = image.broker(this.options.config.nodeId);
    const { directories } = this.#replicas;
    this.#lifecycle.directoriesCordoned(
      directories.all.flatMap((each) => (directories.isCordoned(each) ? [each.id] : [])),
    );
    this.#lifecycle.metadataApplied({ isFenced: self?.fenced ?? true });
    this.#resolveStartIfReady();
  }

  #resolveStartIfReady(): void {
    if (this.#started === undefined || !this.ready) return;
    this.options.platform.logger.info('broker is ready', { brokerEpoch: this.#lifecycle.brokerEpoch });
    this.#started.resolve();
    this.#started = undefined;
  }

  #registrationRejected(failure: BrokerStartFailure): void {
    const started = this.#started;
    this.#started = undefined;
    if (started === undefined) this.#failed(failure);
    else started.reject(failure);
  }

  /**
   * Handles a log directory failure. The broker continues with its other log directories, unless none is left, the
   * failed one holds the coordinators' state, or the failure cannot be reported to the controller (ZooKeeper mode).
   */
  #directoryFailed(directory: BrokerDirectory, error: Error): void {
    if (directory.failure !== undefined) return;
    directory.fail(error);
    const { stateDir, staysWithoutLogs, platform } = this.options;
    const { directories } = this.#replicas;
    const { path } = directory;
    const isLast = directories.online().length === 0 || path === stateDir || this.#isZookeeperMode;
    if (!isLast) platform.logger.error('log directory failed and is offline until restart', { path, error });
    else if (staysWithoutLogs !== true) return this.#failed(error);
    else {
      this.#directoryFailure = error;
      const message = 'all log directories are offline until restart; the other roles of this process keep running';
      platform.logger.error(message, { path, error });
      for (const other of directories.online()) other.fail(error);
    }
    for (const each of directories.all) if (each.failure !== undefined) this.#replicas.goOffline(each);
    const failed = directories.all.filter(({ failure }) => failure !== undefined).map(({ id }) => id);
    this.#lifecycle.directoriesFailed(failed, { isLast });
  }

  #failed(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.options.onFatal(error);
  }
}

function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

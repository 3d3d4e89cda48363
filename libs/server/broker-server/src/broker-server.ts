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
import { MirrorFetchers, SourceClients, type SourceAccess } from '@milena/mirror-fetcher';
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
  type OpenedDirectory,
} from '@milena/replica-manager';
import { RegistryChannel, SubjectIdCache } from '@milena/schema-registry-client';
import { createBrokerShares, serveDeadLetters, serveShareStates, type HostedShares } from '@milena/share-coordinator';
import { addOrVerifyPartitions, serveTransactions, TransactionCoordinators } from '@milena/transaction-coordinator';
import { serveBrokerAdmin } from './admin/broker-admin-service';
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
  readonly sourceClients: SourceClients;
  readonly mirrorFetchers: MirrorFetchers;
  readonly #incarnationId: Uuid;
  readonly #follower: MetadataFollower;
  readonly #lifecycle: BrokerLifecycle;
  readonly #lostBrokers: RecentlyFencedBrokers;
  readonly #replicas: BrokerReplicas;
  readonly #groups: GroupCoordinators;
  readonly #transactions: TransactionCoordinators;
  readonly #shares: HostedShares;
  readonly #subjectIds: SubjectIdCache;
  readonly #tieringReports: TieringReports | undefined;
  readonly restartChecker: RestartChecker;
  #started: { readonly resolve: () => void; readonly reject: (error: Error) => void } | undefined;
  #hasFailed = false;
  /** The configuration including the dynamic broker configs. */
  #effectiveConfig: EffectiveServerConfig;
  #directoryFailure: Error | undefined;

  /** Creates a broker and registers its services with the service host, which may then start listening. */
  constructor(private readonly options: BrokerServerOptions) {
    const { platform, config, controllerChannel } = options;
    const { nodeId, clusterId } = config;
    const principal = `User:broker-${nodeId}`;
    const brokerEpoch = (): number => this.#lifecycle.brokerEpoch;
    const image = (): MetadataImage => this.#follower.image;
    this.#effectiveConfig = withoutDynamicConfigs(config.server);
    this.#incarnationId = randomUuid((count) => platform.random.bytes(count));
    this.#follower = this.#createFollower();
    this.#lostBrokers = new RecentlyFencedBrokers(platform.clock);
    this.#lifecycle = this.#createLifecycle(principal);
    const waitForMetadata: BrokerContext['waitForMetadata'] = (offset, timeoutMs) =>
      this.#follower.waitFor(this.#ownOffset(offset), timeoutMs);
    const producerIds = new ProducerIdManager({ nodeId, principal, brokerEpoch, controllerChannel, image });
    const replicas = (): BrokerReplicas => this.#replicas;
    const coordinated = { ...options, image, waitForMetadata, logDirectoryPath: options.stateDir, replicas };
    this.#groups = new GroupCoordinators(coordinated);
    this.#transactions = new TransactionCoordinators({ ...coordinated, groups: this.#groups, producerIds });
    this.#shares = createBrokerShares({ ...coordinated, groups: this.#groups });
    this.#subjectIds = this.#createSubjectIds();
    this.remoteLogs = this.#createRemoteLogs(principal);
    const coordinators = [this.#groups, this.#transactions, this.#shares];
    const remoteReads = this.#createRemoteReads();
    this.remoteReader = remoteReads?.reader;
    this.#replicas = new BrokerReplicas({
      ...options,
      remoteReads,
      principal,
      image,
      brokerEpoch,
      allowsFastFencing: () => this.#lifecycle.allowsFastFencing,
      onUnreplicatedWrite: () => this.#lifecycle.unreplicatedWrite(),
      reportsDirectories: options.registrar === undefined,
      observer: observers([...coordinators, this.remoteLogs].flatMap((each) => each?.observer ?? [])),
      remoteLogs: this.remoteLogs,
      onCorruption: (partition, at) => this.scrubber.readFailed(partition, at),
      verifyWithCoordinator: (beginning) => addOrVerifyPartitions(this.#transactions, beginning),
      subjectIds: this.#subjectIds,
      onDirectoryFailed: (directory, error) => this.#directoryFailed(directory, toError(error)),
    });
    this.scrubber = new LogScrubber({ ...options, principal, image, brokerEpoch, replicas: this.#replicas });
    this.sourceClients = new SourceClients({ platform, access: options.sourceAccess });
    this.mirrorFetchers = this.#createMirrorFetchers(principal);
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
      groups: this.#groups,
      transactions: this.#transactions,
      shares: this.#shares,
      controllerChannel,
      quorum: createQuorumLeaderChannel({ ...options, bootstrap: options.controllers ?? [] }),
      image,
      waitForMetadata,
    };
    this.restartChecker = this.#createRestartChecker();
    this.backup = this.#createBackup();
    this.mirrorCoordinator = this.#createMirrorCoordinator(principal);
    this.#serveRpcs();
    this.handleRequest = options.requestHandler(this.context);
  }

  #createFollower(): MetadataFollower {
    const { platform, config, metadataLog, registrar } = this.options;
    // Records before this incarnation's registration are history: acting on them would mean leading in stale epochs.
    const isOwnRegistration = (record: MetadataRecord): boolean =>
      record.type === 'RegisterBrokerRecord' && record.incarnationId === this.#incarnationId;
    return new MetadataFollower({
      platform,
      metadataLog,
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
      publishFrom: registrar === undefined ? isOwnRegistration : undefined,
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
  start(): Promise<void> {
    this.#groups.start();
    this.#transactions.start();
    this.#shares.start();
    this.#replicas.start();
    this.#follower.start();
    this.#lifecycle.start();
    const isReady = new Promise<void>((resolve, reject) => {
      this.#started = { resolve, reject };
      this.#resolveStartIfReady();
    });
    const { remoteLogs } = this;
    return remoteLogs === undefined ? isReady : isReady.then(() => remoteLogs.start());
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
   * Moves leaderships to other brokers. Resolves when the controller approves the shutdown or the timeout expires, and
   * at once if `controlled.shutdown.enable` is false.
   */
  beginControlledShutdown(): Promise<void> {
    if (!this.options.config.server.boolean('controlled.shutdown.enable')) return Promise.resolve();
    return this.#lifecycle.beginControlledShutdown();
  }

  /** Compacts the logs that are due now; resolves when the log cleaner is idle. */
  compactLogs(): Promise<void> {
    return this.#replicas.compactLogs();
  }

  /** Applies retention and checks free disk space now, without waiting for the next periodic check. */
  checkFreeSpace(): void {
    this.#replicas.checkFreeSpace();
  }

  /** Stops all work and closes the logs cleanly. */
  async stop(): Promise<void> {
    this.#started?.reject(new Error('The broker was stopped before it became ready.'));
    this.#started = undefined;
    const { brokerEpoch } = this.#lifecycle;
    const isGone = this.#lifecycle.close();
    this.context.quorum.close();
    this.restartChecker.close();
    this.#subjectIds.close();
    this.backup?.close();
    this.mirrorCoordinator.close();
    this.remoteLogs?.close();
    this.mirrorFetchers.close();
    this.sourceClients.close();
    this.#follower.close();
    await isGone;
    await this.scrubber.close();
    this.remoteReader?.close();
    await this.#replicas.stop();
    await this.#groups.stop();
    await this.#transactions.stop();
    await this.#shares.stop();
    // A broker that never registered has not written to its logs, so its previous clean shutdown still counts.
    await this.#closeDirectories(brokerEpoch < 0 ? this.#cleanShutdownEpoch : brokerEpoch);
    this.options.platform.logger.info('broker stopped');
  }

  /** Closes all log directories. Throws a close error only for a directory that had not already failed. */
  async #closeDirectories(brokerEpoch: number | undefined): Promise<void> {
    const { all } = this.#replicas.directories;
    const outcomes = await Promise.allSettled(all.map(({ logs }) => logs.close(brokerEpoch)));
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
      channel: new RegistryChannel({ connector, image: () => this.#follower.image }),
      backoffMs: config.server.number('schema.validation.lookup.backoff.ms'),
      timeoutMs: config.server.number('schema.validation.lookup.timeout.ms'),
      refreshMs: config.server.number('schema.validation.refresh.ms'),
    });
  }

  #createRemoteLogs(principal: string): RemoteLogManager | undefined {
    const { platform, config, controllerChannel: channel, remoteStore: store, restoreStore } = this.options;
    if (store === undefined) return undefined;
    const brokerEpoch = (): number => this.#lifecycle.brokerEpoch;
    return new RemoteLogManager({
      platform,
      config,
      server: () => this.#effectiveConfig,
      store,
      isRestoreSource: restoreStore?.url === store.url,
      incarnationId: this.#incarnationId,
      resign: (partition) => this.scrubber.resign(partition),
      controller: new RemoteLogClient({ channel, nodeId: config.nodeId, principal, brokerEpoch }),
      image: () => this.#follower.image,
      hosted: () => this.#replicas.hosted,
      tieredBrokersMetadataOffset: () => this.#lifecycle.tieredBrokersMetadataOffset,
    });
  }

  #createMirrorFetchers(principal: string): MirrorFetchers {
    return new MirrorFetchers({
      ...this.options,
      principal,
      brokerEpoch: () => this.#lifecycle.brokerEpoch,
      leaders: this.#replicas.mirrors,
      replicas: this.#replicas,
      partition: (topicId, index) => this.#replicas.hosted.byId(topicId, index),
      sources: this.sourceClients,
    });
  }

  #createRemoteReads() {
    const { platform } = this.options;
    const current = { image: () => this.#follower.image, server: () => this.#effectiveConfig };
    return this.remoteLogs && createRemoteReads({ platform, remoteLogs: this.remoteLogs, ...current });
  }

  #createBackup(): ClusterBackup | undefined {
    if (this.remoteLogs === undefined) return undefined;
    const { store, ownership } = this.remoteLogs;
    const { connector, restoreStore: source, backupCipher: cipher } = this.options;
    const {
      platform,
      config,
      image,
      controllerChannel,
      waitForMetadata,
      groups,
      replicaManager: replicas,
    } = this.context;
    const broker = { platform, config, image, controllerChannel, waitForMetadata, connector, groups, replicas };
    return new ClusterBackup({ ...broker, store, source, cipher, ownership });
  }

  #createMirrorCoordinator(principal: string): MirrorCoordinator {
    const { platform, config, image, controllerChannel, waitForMetadata, groups } = this.context;
    const broker = { platform, config, image, controllerChannel, waitForMetadata, groups, principal };
    const { sourceClients, options } = this;
    return new MirrorCoordinator({
      ...broker,
      sourceClients,
      connector: options.connector,
      server: () => this.#effectiveConfig,
    });
  }

  #createTieringReports(): TieringReports | undefined {
    const { remoteLogs: status, remoteReader: reader } = this;
    const { clock } = this.options.platform;
    return status && reader && createTieringReports({ clock, status, reader, hosted: this.#replicas.hosted });
  }

  #createRestartChecker(): RestartChecker {
    const { quorum } = this.context;
    return new RestartChecker({ ...this.options, follower: this.#follower, quorum, isReady: () => this.ready });
  }

  #createLifecycle(principal: string): BrokerLifecycle {
    const {
      platform,
      config,
      metadataLog,
      lifecycleChannel,
      registrar = this.#createRegistrar(principal),
    } = this.options;
    const { nodeId, server, limits } = config;
    platform.meter.gauge(
      'milena_broker_fast_fencing_allowed',
      '1 if the controller may fence this broker after broker.fast.fencing.timeout.ms, else 0.',
      () => (this.#lifecycle.allowsFastFencing ? 1 : 0),
    );
    return new BrokerLifecycle({
      ...platform,
      nodeId,
      principal,
      channel: lifecycleChannel,
      registrar,
      heartbeatIntervalMs: server.number('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: server.number('broker.session.timeout.ms'),
      controlledShutdownTimeoutMs: limits.controlledShutdownTimeoutMs,
      metadataOffset: () => {
        const { offset } = this.#follower.image.provenance;
        return metadataLog.quorumLink?.toController(offset) ?? offset;
      },
      hasUnreplicatedWrites: () => this.#replicas.unreplicatedWrites.prune(),
      onWithdrawn: () => this.#replicas.unreplicatedWrites.acknowledge(),
      knowsRegistration: (brokerEpoch) => this.#follower.image.broker(nodeId)?.epoch === brokerEpoch,
      minInsyncReplicas: () => this.#effectiveConfig.number('min.insync.replicas'),
      onRegistered: () => {
        if (this.options.registrar !== undefined) this.#removeMetadataLog();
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
    const { platform, stateDir } = this.options;
    removeMetadataLog(platform.disk, stateDir).then(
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

  #createRegistrar(principal: string): Registrar {
    const { platform, config, metadataLog, lifecycleChannel, logDirectories } = this.options;
    const { nodeId, clusterId, listeners, rack, server } = config;
    const machineId = server.string('broker.machine.id');
    return new BrokerRegistrar({
      ...platform,
      channel: lifecycleChannel,
      controllerEpoch: () => metadataLog.leader().epoch,
      logId: () => metadataLog.identity().logId,
      duplicateIdTimeoutMs: server.number('broker.session.timeout.ms') + server.number('broker.heartbeat.interval.ms'),
      request: {
        principal,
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
    this.scrubber.apply(delta, image);
    this.remoteLogs?.apply(delta);
    this.mirrorFetchers.apply(delta, image);
    this.#groups.apply(delta);
    this.#transactions.replicasKnown();
    this.#shares.apply(delta);
    this.backup?.apply(delta, image);
    this.mirrorCoordinator.apply(delta, image);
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
    const { registrar, stateDir, staysWithoutLogs, platform } = this.options;
    const { directories } = this.#replicas;
    const { path } = directory;
    const isLast = directories.online().length === 0 || path === stateDir || registrar !== undefined;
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

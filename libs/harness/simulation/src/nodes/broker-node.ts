import { BrokerStartFailure } from '@milena/broker-lifecycle';
import { createApiHandler, DEFAULT_BROKER_LIMITS, BrokerServer, type ApiPorts } from '@milena/broker-server';
import { createActiveControllerChannel } from '@milena/controller-client';
import { DEFAULT_LOG_CONFIG, openLogDirectory, type LogDirectory, type PartitionLog } from '@milena/log-store';
import type { MetadataImage } from '@milena/metadata';
import { topicPartitionName, type Endpoint, type TopicPartition, type Uuid } from '@milena/model';
import { DiskError, type ObjectStore, type Platform, type ServiceHost } from '@milena/platform';
import { formatStorage, type MetadataLog } from '@milena/raft-driver';
import type { WatchedBroker } from '../checkers/acknowledged-records';
import { WrittenFirst } from '../checkers/written-first';
import { KAFKA_PACKETS, packetConnectorOf } from '../clients/packet-connector';
import { serveKafkaClients } from '../clients/serve-kafka-clients';
import type { AlterPartitionFaults } from '../faults/alter-partition-faults';
import { NoSpaceForRecovery } from '../faults/disk-error-injector';
import { withLateMarkers } from '../faults/late-markers';
import { Machine, type ProcessIncarnation } from '../machine';
import { readLog, readIntactLog, type BatchMark } from '../read-log';
import type { World } from '../world';
import { copyDisk } from './copy-disk';
import { withCheckBeforeBatches, type FollowMetadata } from './followed-metadata';
import { plantInGroups } from './planted/planted-groups';
import { plantInLogs } from './planted/planted-logs';
import { plantInPlatform, type PortBug } from './planted/planted-ports';
import { plantInPeerServices } from './planted/planted-requests';
import { plantInShares } from './planted/planted-shares';
import { plantInTransactions } from './planted/planted-transactions';
import { simulatedConfig } from './simulated-config';

const DATA_DIRECTORY = '/data';
/** The second log directory of brokers with an even id. It can fail independently of the first. */
const SPARE_DIRECTORY = '/spare';
const INTERNAL_PORT = 9094;
const KAFKA_PORT = 9092;
const INDEX_BYTES = 1024;

/** The session timeout of group members. */
export const GROUP_SESSION_MS = 2_000;

/** Config of every simulated broker: small files and short timeouts, so that many elections fit into 20 seconds. */
const BROKER_KEYS = {
  'process.roles': 'broker',
  'controller.listener.names': 'CONTROLLER',
  'inter.broker.listener.name': 'INTERNAL',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '1500',
  'replica.high.watermark.checkpoint.interval.ms': '1000',
  'log.flush.offset.checkpoint.interval.ms': '2000',
  'log.cleaner.backoff.ms': '500',
  'log.index.size.max.bytes': `${INDEX_BYTES}`,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
  'group.initial.rebalance.delay.ms': '100',
  'group.min.session.timeout.ms': `${GROUP_SESSION_MS}`,
  'group.consumer.session.timeout.ms': `${GROUP_SESSION_MS}`,
  'group.consumer.min.session.timeout.ms': `${GROUP_SESSION_MS}`,
  'group.consumer.heartbeat.interval.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.share.session.timeout.ms': `${GROUP_SESSION_MS}`,
  'group.share.min.session.timeout.ms': `${GROUP_SESSION_MS}`,
  'group.share.heartbeat.interval.ms': '300',
  'group.share.min.heartbeat.interval.ms': '300',
  'group.share.assignment.interval.ms': '200',
  'share.coordinator.write.timeout.ms': '1000',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
} as const;

/** Remote segments, manifests and backups are tiny, and yet have several chunks, pages and segments. */
const BROKER_LIMITS = {
  ...DEFAULT_BROKER_LIMITS,
  remoteChunkBytes: 300,
  remoteSegmentsPerPage: 3,
  remoteSweepIntervalMsMax: 3_000,
  backupSegmentBytes: 600,
};

/** No client authenticates in the simulation, so the SCRAM keys need no real derivation. */
const API_PORTS: ApiPorts = {
  deriveScramKeys: (_mechanism, saltedPassword) => ({ storedKey: saltedPassword, serverKey: saltedPassword }),
  logins: () => undefined,
  logging: undefined,
  audit() {},
  admitChange: () => true,
};

/** The settings of one incarnation of a broker, as far as an operator changes them between restarts. */
export interface BrokerProgram extends Partial<Pick<BrokerNodeOptions, 'controllers' | 'follow'>> {
  /** Kafka config keys and their values. */
  readonly keys?: Readonly<Record<string, string>>;
}

/** Options of `BrokerNode`. */
export interface BrokerNodeOptions {
  readonly world: World;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  readonly rack?: string | undefined;
  /** `broker.machine.id`. */
  readonly machineId?: string | undefined;
  /** Bootstrap endpoints for finding the active controller; empty in ZooKeeper mode, where the metadata names it. */
  readonly controllers: readonly Endpoint[];
  readonly follow: FollowMetadata;
  /** Called at each start. Returns the settings that replace these options for that incarnation. */
  readonly program?: () => BrokerProgram;
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  readonly readLatencyMs?: { readonly min: number; readonly max: number } | undefined;
  /** Returns the object store of one incarnation. Default: the broker has no tiered storage. */
  readonly openRemoteStore?: ((host: string, incarnation: ProcessIncarnation) => ObjectStore) | undefined;
  /** Returns the store at `remote.log.restore.url` of one incarnation. Default: none. */
  readonly openRestoreStore?: BrokerNodeOptions['openRemoteStore'];
  /** A bug to plant in one of the broker's ports. */
  readonly port?: PortBug | undefined;
  /** Injects faults into the broker's AlterPartition requests. */
  readonly strayProposals?: AlterPartitionFaults | undefined;
  /** Fraction of WriteTxnMarkers requests, 0 to 1, that arrive a second time later. */
  readonly lateMarkerRate?: number;
  /**
   * Called within an event just before the broker may lose replicas: on a fatal error, and before each metadata batch.
   */
  readonly beforeChange?: (broker: BrokerNode) => void;
  /** Called just before the file or directory at `path` is renamed. */
  readonly onRename?: (path: string) => void;
}

/** A simulated broker: the production broker server on a machine that can crash. */
export class BrokerNode implements WatchedBroker {
  readonly machine: Machine;
  /** The broker's client listener. */
  readonly endpoint: Endpoint;
  readonly #writtenFirst: WrittenFirst | undefined;
  #directoryIds: readonly Uuid[] = [];
  /** The log directories of the current incarnation, after log recovery. */
  #logs: readonly LogDirectory[] = [];
  #broker: BrokerServer | undefined;
  #replacedDisks = 0;
  #isFormatting = false;
  #isServing = false;
  #isStopping = false;
  /** Handles a fatal error of the current incarnation. */
  #onFatal: (error: unknown) => void = () => undefined;

  constructor(readonly options: BrokerNodeOptions) {
    const { world, nodeId, syncLatencyMs, readLatencyMs, onRename } = options;
    const host = `${world.hostPrefix}broker-${nodeId}`;
    this.endpoint = { host, port: KAFKA_PORT };
    const start = (incarnation: ProcessIncarnation): void => this.#start(incarnation);
    const logger = world.logger.child({ host });
    this.machine = new Machine({
      world,
      host,
      syncLatencyMs,
      readLatencyMs,
      logger,
      start,
      ...(onRename && { onRename }),
    });
    this.#writtenFirst = world.queuedWrites && new WrittenFirst(world, this);
  }

  /** The broker's inter-broker listener. */
  get peerEndpoint(): Endpoint {
    return { host: this.endpoint.host, port: INTERNAL_PORT };
  }

  get #logDirs(): readonly string[] {
    return this.nodeId % 2 === 0 ? [DATA_DIRECTORY, SPARE_DIRECTORY] : [DATA_DIRECTORY];
  }

  get nodeId(): number {
    return this.options.nodeId;
  }

  get machineId(): string | undefined {
    return this.options.machineId;
  }

  async format(): Promise<void> {
    const { world, clusterId, nodeId } = this.options;
    const disk = this.#replacedDisks === 0 ? `${nodeId}` : `${nodeId} disk ${this.#replacedDisks}`;
    const formatted = await formatStorage({
      platform: { disk: this.machine.disk, clock: world.time.clock, random: world.random.fork(`format ${disk}`) },
      logDirs: this.#logDirs,
      metadataLogDir: DATA_DIRECTORY,
      clusterId,
      nodeId,
      voters: { kind: 'none' },
    });
    this.#directoryIds = formatted.map(({ properties }) => properties.directoryId);
  }

  /** Instead of `format`: fills the disk with what would survive a power failure of `original`. */
  copyDiskOf(original: BrokerNode): Promise<void> {
    this.#directoryIds = original.#directoryIds;
    return copyDisk(original.machine.disk, this.machine.disk);
  }

  /** The server, for an operator's commands; undefined unless the broker accepts clients. */
  get server(): BrokerServer | undefined {
    return this.isServing ? this.#broker : undefined;
  }

  /** Replaces the disk with an empty one, whose log directories have new ids, and restarts. */
  replaceDisk(): Promise<void> {
    return this.machine.repair(async () => {
      this.machine.disk.wipe();
      this.machine.disk.clearFaults();
      this.#replacedDisks += 1;
      this.#isFormatting = true;
      await this.format();
      this.#isFormatting = false;
    });
  }

  /**
   * Returns a partition's batches, including queued ones; undefined if the broker is down, in log recovery, or has no replica.
   */
  log(topicPartition: TopicPartition): readonly BatchMark[] | undefined {
    const log = this.replica(topicPartition);
    return log && readLog(this.machine.filesAt(log.dir), log.dir);
  }

  /** Whether the broker accepts clients. */
  get isServing(): boolean {
    return this.machine.isRunning && this.#isServing;
  }

  /** Whether the broker is ready, has all log directories online, and is not shutting down. */
  get isHealthy(): boolean {
    return this.machine.isRunning && this.#broker?.ready === true && !this.#isStopping && !this.hasOfflineDirectory;
  }

  /** Whether the broker is running with an offline log directory. */
  get hasOfflineDirectory(): boolean {
    return this.#offlineDirectories.length > 0;
  }

  get #offlineDirectories(): readonly string[] {
    if (!this.machine.isRunning || this.#broker === undefined) return [];
    return this.#broker.context.logDirectories
      .describe()
      .flatMap(({ path, space }) => (space === undefined ? [path] : []));
  }

  /** Fails the next write to the broker's second log directory. */
  failSpareDirectory(): void {
    if (this.#isFormatting) return;
    this.machine.disk.fail({ operation: 'pwrite', pathIncludes: `${SPARE_DIRECTORY}/`, code: 'EIO', times: 1 });
  }

  /** Fails the next write to the broker's first log directory. */
  failNextWrite(): void {
    this.machine.failNextWrite(`${DATA_DIRECTORY}/`);
  }

  get host(): string {
    return this.endpoint.host;
  }

  brokerEpoch(): number | undefined {
    return this.image()?.broker(this.nodeId)?.epoch;
  }

  replicas(): readonly PartitionLog[] {
    if (!this.machine.isRunning) return [];
    // Checkers call this after every event.
    const found: PartitionLog[] = [];
    const mayHaveCopies = this.#logs.length > 1;
    for (const logs of this.#logs)
      for (const log of logs.logs()) if (!mayHaveCopies || !this.#isSuperseded(logs, log)) found.push(log);
    return found;
  }

  /**
   * A failed directory retains the log of a replica that a reassignment re-creates in the other directory. After a restart
   * both logs are open until the broker has applied the metadata and removed one, so the checkers notice if it retains the wrong one.
   */
  #isSuperseded(directory: LogDirectory, { topicPartition, topicId, logEndOffset }: PartitionLog): boolean {
    const copy = this.#logs.find((each) => each !== directory)?.get(topicPartition);
    if (copy === undefined || copy.topicId !== topicId) return false;
    const offline = this.#offlineDirectories;
    return offline.length > 0 ? offline.includes(directory.path) : copy.logEndOffset > logEndOffset;
  }

  replica(topicPartition: TopicPartition): PartitionLog | undefined {
    if (!this.machine.isRunning) return undefined;
    return this.#logs[0]?.get(topicPartition) ?? this.#logs[1]?.get(topicPartition);
  }

  highWatermark(topicPartition: TopicPartition): number | undefined {
    return this.#broker?.context.replicaLogs.find(topicPartition)?.highWatermark;
  }

  batches(topicPartition: TopicPartition, what: 'written' | 'durable'): readonly BatchMark[] {
    const name = topicPartitionName(topicPartition);
    // An offline directory may still hold an earlier topic of the same name.
    const used = this.replica(topicPartition)?.dir;
    const dirs = used === undefined ? this.#logDirs.map((dir) => `${dir}/${name}`) : [used];
    return dirs.flatMap((dir) => readIntactLog(this.machine.disk, dir, what));
  }

  /** Returns the broker's metadata image; undefined while it is down or in log recovery. */
  image(): MetadataImage | undefined {
    return this.machine.isRunning ? this.#broker?.context.image() : undefined;
  }

  /**
   * Performs a controlled shutdown and ends the process. Resolves to false if the broker was not ready or died first.
   */
  async stop(): Promise<boolean> {
    const broker = this.#broker;
    const isAlive = (): boolean => this.machine.isRunning && this.#broker === broker;
    if (!isAlive() || broker?.ready !== true) return false;
    const onFatal = this.#onFatal;
    this.#isStopping = true;
    await broker.beginControlledShutdown();
    if (!isAlive()) return false;
    try {
      await broker.stop();
    } catch (error) {
      // If the second directory fails during shutdown, the process reports that, but it was exiting anyway.
      const isOfSpare = error instanceof DiskError && error.code === 'EIO' && error.path.startsWith(SPARE_DIRECTORY);
      if (!isOfSpare || this.machine.hasFailedSync) {
        // The disk failed before the logs were closed, or the process has crashed and lost access to the disk.
        onFatal(error);
        return false;
      }
    }
    if (!isAlive()) return false;
    this.machine.crash('keep');
    return true;
  }

  #start(incarnation: ProcessIncarnation): void {
    this.#logs = [];
    this.#broker = undefined;
    this.#isServing = false;
    this.#isStopping = false;
    this.#run(incarnation).catch((error: unknown) => this.#failed(incarnation, error));
  }

  #failed(incarnation: ProcessIncarnation, error: unknown): void {
    const isDuplicate = error instanceof BrokerStartFailure && error.code === 'DUPLICATE_BROKER_REGISTRATION';
    if (!isDuplicate || this.#replacedDisks === 0 || !incarnation.isAlive())
      return this.machine.onFatalError(incarnation, error);
    // Each new active controller renews the session of the broker that had the former disk.
    this.machine.crash('keep');
    this.machine.start();
  }

  async #run(incarnation: ProcessIncarnation): Promise<void> {
    const { network } = incarnation;
    const { controllers, follow, keys } = { ...this.options, ...this.options.program?.() };
    const platform = plantInPlatform(incarnation.platform, this.options.port);
    const directories = await this.#openDirectories(platform);
    if (!incarnation.isAlive()) return;
    this.#logs = directories.logDirectories.map(({ logs }) => logs);
    const peers = network.server(INTERNAL_PORT);
    const config = this.#config(keys);
    const onFatal = (error: unknown): void => {
      if (incarnation.isAlive()) this.options.beforeChange?.(this);
      this.#failed(incarnation, error);
    };
    this.#onFatal = onFatal;
    const { nodeId, clusterId, listeners, server } = config;
    const { metadataLog, registrar, start } = follow({
      incarnation,
      nodeId,
      clusterId,
      listeners,
      server,
      peers,
      controllers,
      onFatal,
      directoryId: this.#directoryIds[0] ?? '',
      dir: DATA_DIRECTORY,
    });
    const broker = new BrokerServer({
      platform,
      config,
      metadataLog: withCheckBeforeBatches(metadataLog, () => this.options.beforeChange?.(this)),
      registrar,
      controllerChannel: this.#controllerChannel(incarnation, metadataLog, controllers),
      lifecycleChannel: this.#controllerChannel(incarnation, metadataLog, controllers),
      connector: this.#writtenFirst?.watchFetches(network.connector, incarnation.isAlive) ?? network.connector,
      serviceHost: this.#peerServices(incarnation, peers),
      ...directories,
      stateDir: DATA_DIRECTORY,
      remoteStore: this.options.openRemoteStore?.(this.host, incarnation),
      restoreStore: this.options.openRestoreStore?.(this.host, incarnation),
      backupCipher: undefined,
      oldBackupCipher: undefined,
      sourceAccess: {
        connector: () => packetConnectorOf(network.connector, platform.timers, KAFKA_PACKETS),
        scramHashes: () => {
          throw new Error('no simulated link has SASL');
        },
        cipher: undefined,
      },
      requestHandler: (context) => {
        const groups = plantInGroups(context.groups, this.options.port);
        const shares = plantInShares(context.shares, this.options.port);
        const transactions = plantInTransactions(context.transactions, this.options.port);
        const replicaManager = this.#writtenFirst?.watchAppends(context.replicaManager) ?? context.replicaManager;
        return createApiHandler({ ...context, replicaManager, groups, shares, transactions }, API_PORTS);
      },
      onFatal,
      onConfigured() {},
    });
    this.#broker = broker;
    const clients = network.server(KAFKA_PORT);
    serveKafkaClients(clients, broker.handleRequest);
    peers.start();
    await start();
    if (!incarnation.isAlive()) return;
    await broker.start();
    if (!incarnation.isAlive()) return;
    clients.start();
    this.#isServing = true;
  }

  /** Opens the log directories as a real broker does: only a failure of the one with the metadata log is fatal. */
  async #openDirectories(platform: Platform) {
    const { queuedWrites } = this.options.world;
    const logDirectories: { id: Uuid; logs: LogDirectory }[] = [];
    const unopenedDirectories: string[] = [];
    for (const [index, path] of this.#logDirs.entries()) {
      const config = { ...DEFAULT_LOG_CONFIG, segmentIndexBytes: INDEX_BYTES };
      try {
        const opened = await openLogDirectory({
          pageCache: undefined,
          ...platform,
          path,
          config,
          checkpointIntervalMs: 2000,
          verify: undefined,
          ...(queuedWrites && { writeBufferBytes: queuedWrites.bufferBytes }),
        });
        if (!opened.ok) throw new Error(opened.error.message);
        logDirectories.push({
          id: this.#directoryIds[index] ?? '',
          logs: plantInLogs(opened.value, this.options.port),
        });
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        if (path === DATA_DIRECTORY) throw error.isOutOfSpace ? new NoSpaceForRecovery(error.message) : error;
        unopenedDirectories.push(path);
      }
    }
    return { logDirectories, unopenedDirectories };
  }

  #peerServices(incarnation: ProcessIncarnation, peers: ServiceHost): ServiceHost {
    const { world, port, lateMarkerRate: rate = 0 } = this.options;
    return plantInPeerServices(
      withLateMarkers(peers, { world, incarnation, rate }),
      (place) => this.replica(place),
      port,
    );
  }

  #controllerChannel(
    { platform, network, isAlive }: ProcessIncarnation,
    metadataLog: MetadataLog,
    bootstrap: readonly Endpoint[],
  ) {
    const { strayProposals } = this.options;
    const { connector } = network;
    const channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap });
    return strayProposals?.through(channel, isAlive) ?? channel;
  }

  #config(keys: BrokerProgram['keys']) {
    const { world, nodeId, clusterId, rack, machineId } = this.options;
    const { host } = this.endpoint;
    const listener = (name: string, port: number) => ({ name, host, port, securityProtocol: 'PLAINTEXT' as const });
    return {
      nodeId,
      clusterId,
      listeners: [listener('PLAINTEXT', KAFKA_PORT), listener('INTERNAL', INTERNAL_PORT)],
      interBrokerListenerName: 'INTERNAL',
      ...(rack === undefined ? {} : { rack }),
      server: simulatedConfig({
        ...BROKER_KEYS,
        ...(world.queuedWrites && { 'log.dir.stall.timeout.ms': `${world.queuedWrites.stallTimeoutMs}` }),
        ...keys,
        ...(machineId && { 'broker.machine.id': machineId }),
        'node.id': `${nodeId}`,
      }),
      limits: BROKER_LIMITS,
    };
  }
}

import {
  createApiHandler,
  createBrokerServer,
  DEFAULT_BROKER_LIMITS,
  type ApiPorts,
  type BrokerServer,
} from '@milena/broker-server';
import type { MetadataImage } from '@milena/metadata';
import { DEFAULT_LOG_CONFIG, openLogDirectory, type LogDirectory, type PartitionLog } from '@milena/log-store';
import { topicPartitionName, type Endpoint, type TopicPartition, type Uuid } from '@milena/model';
import { DiskError, type Platform, type ServiceHost } from '@milena/platform';
import { createActiveControllerChannel, formatStorage, type MetadataLog } from '@milena/raft-driver';
import { serveKafkaClients } from '../clients/serve-kafka-clients';
import { NoRoomToRecover } from '../faults/disk-trouble';
import { withLateMarkers } from '../faults/late-markers';
import type { StrayProposals } from '../faults/stray-proposals';
import { Machine, type ProcessLife } from '../machine';
import type { WatchedBroker } from '../checkers/acknowledged-records';
import { readLog, readSoundLog, type BatchMark } from '../read-log';
import type { World } from '../world';
import { withLookBeforeBatches, type FollowMetadata } from './followed-metadata';
import { plantInGroups } from './planted-groups';
import { plantInLogs } from './planted-logs';
import { plantInPlatform, type PortBug } from './planted-ports';
import { plantInPeerServices } from './planted-requests';
import { plantInShares } from './planted-shares';
import { plantInTransactions } from './planted-transactions';
import { simulatedConfig } from './simulated-config';

const DATA_FOLDER = '/data';
/** The other log directory of every second broker, on a disk of its own as far as failures go. */
const SPARE_FOLDER = '/spare';
const INTERNAL_PORT = 9094;
const KAFKA_PORT = 9092;
const INDEX_BYTES = 1024;

/** How long coordinators wait for a sign of life of a group's member. */
export const GROUP_SESSION_MS = 2_000;

/** Keys of every simulated broker: small files and short waits, so that 20 seconds hold many elections. */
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

/** Nobody authenticates here, so that keys need not be hard to guess. */
const API_PORTS: ApiPorts = {
  deriveScramKeys: (_mechanism, saltedPassword) => ({ storedKey: saltedPassword, serverKey: saltedPassword }),
};

/** A broker of a simulated cluster, before its machine is started. */
export interface BrokerNodeOptions {
  readonly world: World;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  /** Who is asked first for the active controller; nobody where the metadata tell. */
  readonly controllers: readonly Endpoint[];
  readonly follow: FollowMetadata;
  readonly syncLatencyMs: { readonly min: number; readonly max: number };
  /** A bug of one of its ports. */
  readonly port?: PortBug | undefined;
  /** What happens to its proposals on their way to the controller. */
  readonly strayProposals?: StrayProposals | undefined;
  /** Share of the requests for markers, 0 to 1, that come again later. */
  readonly lateMarkerRate?: number;
  /** In the middle of an event it may be about to lose replicas: its process ends itself, or it takes in more metadata. */
  readonly beforeChange?: (broker: BrokerNode) => void;
  /** A file or folder is about to get another name than `path`. */
  readonly onRename?: (path: string) => void;
}

/** One broker: the production broker server, following the metadata, on a machine that can crash. */
export class BrokerNode implements WatchedBroker {
  readonly machine: Machine;
  /** Where clients reach it. */
  readonly endpoint: Endpoint;
  #directoryIds: readonly Uuid[] = [];
  /** The logs of the present life, once recovered. */
  #logs: readonly LogDirectory[] = [];
  #broker: BrokerServer | undefined;
  #isStopping = false;
  /** Ends the present life for an error. */
  #onFatal: (error: unknown) => void = () => undefined;

  constructor(readonly options: BrokerNodeOptions) {
    const { world, nodeId, syncLatencyMs, onRename } = options;
    const host = `broker-${nodeId}`;
    this.endpoint = { host, port: KAFKA_PORT };
    const start = (life: ProcessLife): void => this.#start(life);
    const logger = world.logger.child({ host });
    this.machine = new Machine({ world, host, syncLatencyMs, logger, start, ...(onRename && { onRename }) });
  }

  /** Where its peers reach it. */
  get peerEndpoint(): Endpoint {
    return { host: this.endpoint.host, port: INTERNAL_PORT };
  }

  get #folders(): readonly string[] {
    return this.nodeId % 2 === 0 ? [DATA_FOLDER, SPARE_FOLDER] : [DATA_FOLDER];
  }

  get nodeId(): number {
    return this.options.nodeId;
  }

  async format(): Promise<void> {
    const { world, clusterId, nodeId } = this.options;
    const formatted = await formatStorage({
      platform: { disk: this.machine.disk, clock: world.time.clock, random: world.random.fork(`format ${nodeId}`) },
      logFolders: this.#folders,
      metadataLogFolder: DATA_FOLDER,
      clusterId,
      nodeId,
      voters: { kind: 'none' },
    });
    this.#directoryIds = formatted.map(({ properties }) => properties.directoryId);
  }

  /** The batches of a partition in its files; undefined while the machine is down or recovers, or has no replica. */
  log(topicPartition: TopicPartition): readonly BatchMark[] | undefined {
    const log = this.replica(topicPartition);
    return log && readLog(this.machine.disk, log.folder);
  }

  /** Whether it serves, with all its log directories, and is going to. */
  get isWell(): boolean {
    return this.machine.isRunning && this.#broker?.ready === true && !this.#isStopping && !this.hasOfflineDirectory;
  }

  /** Whether it runs without one of its log directories. */
  get hasOfflineDirectory(): boolean {
    if (!this.machine.isRunning || this.#broker === undefined) return false;
    return this.#broker.context.logDirectories.describe().some(({ space }) => space === undefined);
  }

  /** The next write to the log directory that it can do without fails. */
  failSpareDirectory(): void {
    this.machine.disk.fail({ operation: 'pwrite', pathIncludes: `${SPARE_FOLDER}/`, code: 'EIO', times: 1 });
  }

  get host(): string {
    return this.endpoint.host;
  }

  brokerEpoch(): number | undefined {
    return this.image()?.broker(this.nodeId)?.epoch;
  }

  replicas(): readonly PartitionLog[] {
    return this.machine.isRunning ? this.#logs.flatMap((logs) => [...logs.logs()]) : [];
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
    // A directory that is offline may have a former topic of that name.
    const used = this.replica(topicPartition)?.folder;
    const folders = used === undefined ? this.#folders.map((folder) => `${folder}/${name}`) : [used];
    return folders.flatMap((folder) => readSoundLog(this.machine.disk, folder, what));
  }

  /** The metadata it goes by; undefined while the machine is down or recovers. */
  image(): MetadataImage | undefined {
    return this.machine.isRunning ? this.#broker?.context.image() : undefined;
  }

  /** Stops the broker in good order, and then its process; false when it was not ready, or died of something else first. */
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
      // A directory that fails only now is told of by a process that was ending anyway.
      const isOfSpare = error instanceof DiskError && error.code === 'EIO' && error.path.startsWith(SPARE_FOLDER);
      if (!isOfSpare || this.machine.hasFailedSync) {
        // Its disk failed before the logs were closed, or its process is gone, and the disk with it.
        onFatal(error);
        return false;
      }
    }
    if (!isAlive()) return false;
    this.machine.crash('keep');
    return true;
  }

  #start(life: ProcessLife): void {
    this.#logs = [];
    this.#broker = undefined;
    this.#isStopping = false;
    this.#run(life).catch((error: unknown) => this.machine.ends(life, error));
  }

  async #run(life: ProcessLife): Promise<void> {
    const { network } = life;
    const platform = plantInPlatform(life.platform, this.options.port);
    const directories = await this.#openDirectories(platform);
    if (!life.isAlive()) return;
    this.#logs = directories.logDirectories.map(({ logs }) => logs);
    const peers = network.server(INTERNAL_PORT);
    const config = this.#config();
    const onFatal = (error: unknown): void => {
      if (life.isAlive()) this.options.beforeChange?.(this);
      this.machine.ends(life, error);
    };
    this.#onFatal = onFatal;
    const { nodeId, clusterId, listeners, server } = config;
    const { metadataLog, registrar, start } = this.options.follow({
      ...{ life, nodeId, clusterId, listeners, server, peers, onFatal },
      ...{ directoryId: this.#directoryIds[0] ?? '', folder: DATA_FOLDER },
    });
    const broker = createBrokerServer({
      platform,
      config,
      metadataLog: withLookBeforeBatches(metadataLog, () => this.options.beforeChange?.(this)),
      ...(registrar && { registrar }),
      controllerChannel: this.#controllerChannel(life, metadataLog),
      lifecycleChannel: this.#controllerChannel(life, metadataLog),
      connector: network.connector,
      serviceHost: this.#peerServices(life, peers),
      ...directories,
      stateFolder: DATA_FOLDER,
      requestHandler: (context) => {
        const { port } = this.options;
        const groups = plantInGroups(context.groups, port);
        const shares = plantInShares(context.shares, port);
        const transactions = plantInTransactions(context.transactions, port);
        return createApiHandler({ ...context, groups, shares, transactions }, API_PORTS);
      },
      onFatal,
    });
    this.#broker = broker;
    const clients = network.server(KAFKA_PORT);
    serveKafkaClients(clients, broker.handleRequest);
    peers.start();
    await start();
    if (!life.isAlive()) return;
    await broker.start();
    if (life.isAlive()) clients.start();
  }

  /** As a broker's process does: the one with the metadata log must be there. */
  async #openDirectories(platform: Platform) {
    const logDirectories: { id: Uuid; logs: LogDirectory }[] = [];
    const unopenedDirectories: string[] = [];
    for (const [index, path] of this.#folders.entries()) {
      const config = { ...DEFAULT_LOG_CONFIG, segmentIndexBytes: INDEX_BYTES };
      try {
        const opened = await openLogDirectory({ ...platform, path, config, checkpointIntervalMs: 2000 });
        if (!opened.ok) throw new Error(opened.error.message);
        logDirectories.push({
          id: this.#directoryIds[index] ?? '',
          logs: plantInLogs(opened.value, this.options.port),
        });
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        if (path === DATA_FOLDER) throw error.isForWantOfRoom ? new NoRoomToRecover(error.message) : error;
        unopenedDirectories.push(path);
      }
    }
    return { logDirectories, unopenedDirectories };
  }

  #peerServices(life: ProcessLife, peers: ServiceHost): ServiceHost {
    const { world, port, lateMarkerRate: rate = 0 } = this.options;
    return plantInPeerServices(withLateMarkers(peers, { world, life, rate }), (place) => this.replica(place), port);
  }

  #controllerChannel({ platform, network, isAlive }: ProcessLife, metadataLog: MetadataLog) {
    const { controllers, strayProposals } = this.options;
    const { connector } = network;
    const channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap: controllers });
    return strayProposals?.through(channel, isAlive) ?? channel;
  }

  #config() {
    const { nodeId, clusterId } = this.options;
    const { host } = this.endpoint;
    const listener = (name: string, port: number) => ({ name, host, port, securityProtocol: 'PLAINTEXT' as const });
    return {
      nodeId,
      clusterId,
      listeners: [listener('PLAINTEXT', KAFKA_PORT), listener('INTERNAL', INTERNAL_PORT)],
      interBrokerListenerName: 'INTERNAL',
      server: simulatedConfig({ ...BROKER_KEYS, 'node.id': `${nodeId}` }),
      limits: DEFAULT_BROKER_LIMITS,
    };
  }
}

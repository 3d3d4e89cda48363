import { BrokerPeers, isServerConfigChanged, serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { layeredServerConfig, withoutDynamicConfigs, type EffectiveServerConfig } from '@milena/config-schema';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { LogAppend } from '@milena/log-store';
import { isActiveBroker, machineLookup, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { reservedTopicError } from '@milena/mirror';
import type { Offset, Result, Steps } from '@milena/model';
import type { Connector, Platform, ServiceHost } from '@milena/platform';
import { registerCleanerMetrics } from './compaction/cleaner-metrics';
import { LogCleaner } from './compaction/log-cleaner';
import { clientFetch } from './fetch/client-fetch';
import type { FetchOutcome, FetchRequest } from './fetch/fetch-request';
import type { RemoteReads } from './tiering/remote-reads';
import { AssignmentsManager } from './placement/assignments-manager';
import { BrokerDirectories } from './log-dirs/broker-directories';
import { BrokerDirectory, type OpenedDirectory } from './log-dirs/broker-directory';
import { registerDiskMetrics } from './log-dirs/disk-metrics';
import { createLogDirectories, type LogDirectories } from './placement/log-directories';
import { ReplicaMoves } from './placement/replica-moves';
import { LogMaintenance } from './log-maintenance';
import { MirrorLeaders } from './mirror/mirror-leaders';
import { PartitionAssignment, type AbandonedReplicas } from './partition-assignment';
import { DeleteRecordsPurgatory } from './purgatory/delete-records-purgatory';
import { HostedPartitions } from './partition/hosted-partitions';
import type { Isolation } from './replica/isolation';
import type { Partition } from './partition/partition';
import type { PartitionEvents } from './replica/partition-events';
import { registerPartitionMetrics } from './partition/partition-metrics';
import type { PartitionObserver } from './partition/partition-observer';
import { PartitionQueries } from './partition/partition-queries';
import { topicSettings } from './replica/topic-settings';
import type { VerifyTransaction } from './produce/admit-transaction';
import { appendForBroker, type BrokerAppend } from './produce/append-for-broker';
import { AppendOrder } from './produce/append-order';
import type { AppendOutcome, AppendRequest } from './produce/append-request';
import { appendToPartitions, type AppendContext } from './produce/append-to-partitions';
import { ProduceDecompression } from './produce/produce-decompression';
import { ProducePurgatory } from './produce/produce-purgatory';
import type { SubjectIds } from './produce/schema-check';
import { ProducerLimit } from './produce/producer-limit';
import { SchemaValidator } from './produce/schema-validator';
import { UnreplicatedWrites } from './produce/unreplicated-writes';
import { writeMarkers } from './produce/write-markers';
import { Purgatory } from './purgatory/purgatory';
import { createReplicaLogs, type ReplicaLogs } from './replica-logs';
import type { ReplicaManager } from './replica-manager';
import { AlterPartitionSender } from './replication/alter-partition-sender';
import { createReplicaFetchers } from './replication/create-replica-fetchers';
import { registerFetcherMetrics } from './replication/fetcher-metrics';
import { FollowerSessions } from './replication/follower-sessions';
import { HandedOverAcks } from './replication/handed-over-acks';
import type { ReplicaFetchers } from './replication/replica-fetchers';
import { registerReplicaMetrics, type IsrChangeCounters } from './replication/replica-metrics';
import { serveReplicas } from './replication/replica-service';
import { StallMonitor } from './stall-monitor';
import { ReplicationThrottles } from './throttle/replication-throttles';
import type { ThrottleSide } from './replica/throttle-settings';
import type { RemoteLogs } from './tiering/remote-logs';
import { TracedAppends } from './tracing/traced-appends';
import { BrokerTraffic } from './traffic/broker-traffic';
import { ThroughputSampler } from './traffic/throughput-sampler';
import { registerTrafficMetrics } from './traffic/traffic-metrics';

export interface ReplicaManagerOptions {
  readonly platform: Platform;
  readonly config: BrokerConfig;
  readonly principal: string;
  readonly logDirectories: readonly OpenedDirectory[];
  readonly unopenedDirectories?: readonly string[];
  /** In ZooKeeper mode, log directories are neither reported to the controller (KIP-858) nor cordoned. */
  readonly isZookeeperMode: boolean;
  readonly abandonedReplicas?: AbandonedReplicas | undefined;
  readonly connector: Connector;
  readonly serviceHost: ServiceHost;
  readonly controllerChannel: ActiveControllerChannel;
  readonly image: () => MetadataImage;
  readonly brokerEpoch: () => number;
  /** Whether the controller may fence this broker before its session expires, so that acks=1 waits for replication. */
  readonly allowsFastFencing: () => boolean;
  /** Called after each append with acks=0 or acks=1 that is not yet replicated. */
  readonly onUnreplicatedWrite: () => void;
  /** Verifies a partition with the transaction coordinator before a transaction's first records are appended to it. */
  readonly verifyWithCoordinator: VerifyTransaction;
  /** Consulted only for the topics that validate schema ids. */
  readonly subjectIds: SubjectIds;
  /** Undefined on a broker without tiered storage. */
  readonly remoteLogs: RemoteLogs | undefined;
  /** Undefined on a broker without tiered storage. */
  readonly remoteReads: RemoteReads | undefined;
  /** Returns the observer of the replicas. Not called before the first `apply`. */
  readonly observer: () => PartitionObserver;
  /** Called when a read of a log has found a corrupt batch at offset `at`. */
  readonly onCorruption: (partition: Partition, at: Offset) => void;
  readonly onDirectoryFailed: (directory: BrokerDirectory, error: unknown) => void;
}

/** The `ReplicaManager` that API handlers use, plus the operations that only the broker itself calls. */
export class BrokerReplicas implements ReplicaManager {
  /** State of the replica logs, for the admin API. */
  readonly logs: ReplicaLogs;
  /** Recent rates of client traffic, for the admin API. */
  readonly throughput: ThroughputSampler;
  readonly directories: BrokerDirectories;
  readonly logDirectories: LogDirectories;
  /** The port of the mirror fetcher. */
  readonly mirrors: MirrorLeaders;
  readonly unreplicatedWrites = new UnreplicatedWrites(() => this.options.onUnreplicatedWrite());
  readonly #hosted: HostedPartitions;
  readonly #pendingAcks: ProducePurgatory;
  readonly #handedOverAcks: HandedOverAcks;
  readonly #pendingDeletions: DeleteRecordsPurgatory;
  readonly #tracedAppends = new TracedAppends();
  readonly #appendContext: AppendContext;
  readonly #decompression: ProduceDecompression;
  /** Delayed consumer fetches, by isolation level. */
  readonly #consumerFetches: Readonly<Record<Isolation, Purgatory>>;
  readonly #followers: FollowerSessions;
  readonly #throttles: Readonly<Record<ThrottleSide, ReplicationThrottles>>;
  /** Whether consumers are sent to followers in their rack (`replica.selector.class`). */
  readonly #isRackAware: boolean;
  readonly #sender: AlterPartitionSender;
  readonly #assignmentsManager: AssignmentsManager | undefined;
  readonly #fetchers: ReplicaFetchers;
  readonly #assignment: PartitionAssignment;
  readonly #maintenance: LogMaintenance;
  readonly #stalls: StallMonitor;
  readonly #cleaner: LogCleaner;
  readonly #moves: ReplicaMoves;
  #hasMetadata = false;
  readonly #queries: PartitionQueries;
  readonly #traffic = new BrokerTraffic();
  readonly #isrChangeCounters: IsrChangeCounters;

  /** Creates a broker's replica manager and registers `ReplicaService` with the service host. */
  constructor(private readonly options: ReplicaManagerOptions) {
    const { platform, config, image, principal, brokerEpoch, controllerChannel, connector, remoteReads } = options;
    const { clock, timers, random, compressor, logger, tracer, meter } = platform;
    const { nodeId, limits, server } = config;
    this.#isRackAware = (server.string('replica.selector.class') ?? '') !== '';
    const throttlesOf = (side: 'leader' | 'follower') =>
      new ReplicationThrottles({ clock, timers, logger, meter, side });
    this.#throttles = { leader: throttlesOf('leader'), follower: throttlesOf('follower') };
    this.#hosted = new HostedPartitions(image);
    this.mirrors = new MirrorLeaders(this.#hosted);
    this.logs = createReplicaLogs(this.#hosted);
    const topicExists = (topic: string): boolean => image().topicByName(topic) !== undefined;
    this.throughput = new ThroughputSampler({ clock, timers, meter, traffic: this.#traffic, topicExists });
    this.#decompression = new ProduceDecompression(meter, withoutDynamicConfigs(server));
    this.#queries = new PartitionQueries(this.#hosted, { clock, compressor, inline: this.#decompression, remoteReads });
    this.#pendingAcks = new ProducePurgatory(platform, limits.pendingProduceMax);
    this.#handedOverAcks = this.#createHandedOverAcks();
    const isAlive = (brokerId: number): boolean => image().broker(brokerId)?.fenced === false;
    this.#pendingDeletions = new DeleteRecordsPurgatory({ clock, timers, hosted: this.#hosted, isAlive });
    this.#consumerFetches = {
      uncommitted: new Purgatory(platform, limits.parkedFetchMax),
      committed: new Purgatory(platform, limits.parkedFetchMax),
    };
    this.#followers = new FollowerSessions(new Purgatory(platform, limits.parkedFetchMax));
    const reserveBytes = server.number('log.dir.reserve.bytes');
    const onFull = () => this.#maintenance.expire();
    const stallTimeoutMs = server.number('log.dir.stall.timeout.ms');
    const shared = { clock, timers, meter, logger, reserveBytes, stallTimeoutMs, onFull };
    const directories = options.logDirectories.map((opened) => new BrokerDirectory(opened, shared));
    this.directories = new BrokerDirectories(directories, options.unopenedDirectories);
    const together = <T>(work: () => T): T => this.#deferFetchCompletion(work);
    this.#appendContext = this.#createAppendContext(together);
    const sender = { nodeId, principal, brokerEpoch, controllerChannel, timers, logger };
    this.#sender = new AlterPartitionSender({ ...sender, tracer, together });
    this.#assignmentsManager = options.isZookeeperMode ? undefined : new AssignmentsManager(sender);
    const throttles = this.#throttles.follower;
    this.#fetchers = createReplicaFetchers({ platform, config, connector, brokerEpoch, throttles, together });
    this.#assignment = this.#createAssignment();
    this.#maintenance = this.#createMaintenance();
    this.#stalls = this.#createStallMonitor(stallTimeoutMs);
    const inForce = (): EffectiveServerConfig => layeredServerConfig(serverConfigLayers(image(), config));
    this.#cleaner = new LogCleaner({
      clock,
      timers,
      meter,
      random,
      compressor,
      logger,
      hosted: this.#hosted,
      server: inForce,
      isMoving: (partition) => this.#moves.isMoving(partition),
      onCompacted: (partition) => this.#fetchers.positionChanged(partition),
    });
    this.#moves = new ReplicaMoves({
      clock,
      timers,
      logger,
      hosted: this.#hosted,
      bytesPerSecondMax: () => inForce().number('replica.alter.log.dirs.io.max.bytes.per.second') ?? Infinity,
      isCompacting: (partition) => this.#cleaner.isCompacting(partition),
      onMoved: (partition) => {
        this.#assignmentsManager?.enqueue(partition);
        // A replica that has left a stalled log directory must be fetched again.
        this.#fetchers.positionChanged(partition);
      },
      onDirectoryFailed: options.onDirectoryFailed,
    });
    this.logDirectories = createLogDirectories(this.directories, { hosted: this.#hosted, moves: this.#moves, image });
    this.#serveFollowers(together);
    this.#isrChangeCounters = this.#registerMetrics();
  }

  /** The partitions of which this broker has a replica. */
  get hosted(): Pick<HostedPartitions, 'all' | 'byId' | 'find'> {
    return this.#hosted;
  }

  /** Resumes what corruption may have stopped: the compaction of the log, and the readers of committed records. */
  repaired(partition: Partition): void {
    partition.stableOffsetChanged();
    this.#cleaner.retry(partition);
  }

  /** Compacts the logs that are due now; resolves when the log cleaner is idle. */
  compactLogs(): Promise<void> {
    return this.#cleaner.compactNow();
  }

  /** Applies retention and checks free disk space now, without waiting for the next periodic check. */
  checkFreeSpace(): void {
    this.#maintenance.expire();
    for (const { diskSpace } of this.directories.online()) diskSpace.check();
  }

  start(): void {
    for (const directory of this.directories.all) {
      directory.diskSpace.start();
      directory.logs.queue.listen({
        onOutOfSpace: (error) => directory.diskSpace.markFull(error),
        onFailed: (error) => this.options.onDirectoryFailed(directory, error),
        together: (work) => this.#deferFetchCompletion(work),
      });
    }
    this.#maintenance.start();
    this.#stalls.start();
    this.#cleaner.start();
    this.throughput.start();
  }

  /** Takes the partitions of a failed log directory offline while the broker keeps running. */
  goOffline(directory: BrokerDirectory): void {
    this.#deferFetchCompletion(() => this.#assignment.goOffline(directory));
  }

  /** Applies a metadata change. The steps delete and create logs; everything else is done before the first yield. */
  *apply(delta: MetadataDelta, image: MetadataImage): Steps {
    const { config } = this.options;
    const isReconfigured = !this.#hasMetadata || isServerConfigChanged(delta, config.nodeId);
    for (const throttles of Object.values(this.#throttles)) {
      if (isReconfigured) throttles.configure(layeredServerConfig(serverConfigLayers(image, config)));
      throttles.apply(image);
    }
    if (isReconfigured) {
      const server = layeredServerConfig(serverConfigLayers(image, config));
      this.#cordon(image);
      this.#decompression.configure(server);
      this.#appendContext.producerLimit.producersMax = server.number('producer.ids.max');
    }
    yield* this.#assignment.apply(delta, image);
    this.#pendingDeletions.changed('metadata');
    if (!this.#hasMetadata) this.#moves.resume(this.directories);
    this.#hasMetadata = true;
  }

  #cordon(image: MetadataImage): void {
    const { config, platform, isZookeeperMode } = this.options;
    const entries = layeredServerConfig(serverConfigLayers(image, config)).list('cordoned.log.dirs');
    if (entries.length > 0 && isZookeeperMode) {
      return platform.logger.warn('cordoned.log.dirs has no effect in ZooKeeper mode');
    }
    const unknown = this.directories.cordon(entries);
    if (unknown.length > 0) platform.logger.warn('cordoned.log.dirs has entries that are not in log.dirs', { unknown });
  }

  append(request: AppendRequest, respond: (outcomes: readonly AppendOutcome[]) => void): void {
    appendToPartitions(this.#appendContext, request, respond);
  }

  /** Appends broker-generated batches, such as coordinator records, to a partition that this broker leads. */
  appendForBroker(partition: Partition, append: BrokerAppend): Result<LogAppend> {
    return this.#deferFetchCompletion(() => appendForBroker(partition, append));
  }

  writeMarkers(...[request, respond]: Parameters<ReplicaManager['writeMarkers']>): void {
    this.#deferFetchCompletion(() => writeMarkers(this.#appendContext, request, respond));
  }

  fetch(request: FetchRequest, respond: (outcomes: readonly FetchOutcome[]) => void): void {
    const maxBytes = Math.min(request.maxBytes, this.options.config.server.number('fetch.max.bytes'));
    const context = {
      hosted: this.#hosted,
      parked: this.#consumerFetches,
      traffic: this.#traffic,
      clock: this.options.platform.clock,
      image: this.options.image,
      isRackAware: this.#isRackAware,
      remoteReads: this.options.remoteReads,
    };
    clientFetch(context, { ...request, maxBytes }, respond);
  }

  readonly deleteRecords: ReplicaManager['deleteRecords'] = (deletion) => this.#queries.deleteRecords(deletion);
  readonly awaitLowWatermark: ReplicaManager['awaitLowWatermark'] = (deletion, deadlineMs) =>
    this.#pendingDeletions.awaitLowWatermark(deletion, deadlineMs);
  readonly listOffsets: ReplicaManager['listOffsets'] = (queries, respond) =>
    this.#queries.listOffsets(queries, respond);
  readonly producers: ReplicaManager['producers'] = (topicPartition) => this.#queries.producers(topicPartition);
  readonly maxTimestamp: ReplicaManager['maxTimestamp'] = (topicPartition) =>
    this.#queries.maxTimestamp(topicPartition);
  readonly endOffsetForEpoch: ReplicaManager['endOffsetForEpoch'] = (queries) =>
    this.#queries.endOffsetForEpoch(queries);

  /**
   * Completes all waiting requests, stops replication and checkpoints the high watermarks. The log directories stay
   * open.
   */
  async stop(): Promise<void> {
    for (const directory of this.directories.all) directory.close();
    this.#maintenance.close();
    this.#stalls.close();
    this.#assignment.close();
    this.throughput.close();
    const cleaned = this.#cleaner.close();
    this.#fetchers.close();
    this.#sender.close();
    this.#assignmentsManager?.close();
    this.#handedOverAcks.close();
    for (const partition of this.#hosted.all()) partition.close('NOT_LEADER_OR_FOLLOWER');
    this.#pendingAcks.close('NOT_LEADER_OR_FOLLOWER');
    this.#pendingDeletions.close();
    for (const parked of [...Object.values(this.#consumerFetches), this.#followers.parked]) parked.close();
    for (const throttles of Object.values(this.#throttles)) throttles.close();
    await cleaned;
    await this.#moves.close();
    await this.#maintenance.checkpointHighWatermarks();
  }

  /**
   * Runs `work` and completes delayed fetches only afterwards, so that one response carries all that `work` appended.
   */
  #deferFetchCompletion<T>(work: () => T): T {
    const { uncommitted, committed } = this.#consumerFetches;
    return this.#followers.parked.deferCompletion(() =>
      uncommitted.deferCompletion(() => committed.deferCompletion(work)),
    );
  }

  #createHandedOverAcks(): HandedOverAcks {
    const { platform, config, image, brokerEpoch } = this.options;
    const peers = new BrokerPeers(this.options, 'handover');
    return new HandedOverAcks({ ...platform, config, peers, image, brokerEpoch });
  }

  #createStallMonitor(stallTimeoutMs: number): StallMonitor {
    const { clock, timers, meter } = this.options.platform;
    const watched = { hosted: this.#hosted, directories: this.directories, fetchers: this.#fetchers };
    return new StallMonitor({ clock, timers, meter, stallTimeoutMs, ...watched });
  }

  #createMaintenance(): LogMaintenance {
    const { clock, timers, meter, logger } = this.options.platform;
    const { server } = this.options.config;
    return new LogMaintenance({
      clock,
      timers,
      meter,
      logger,
      hosted: this.#hosted,
      directories: this.directories,
      highWatermarkCheckpointMs: server.number('replica.high.watermark.checkpoint.interval.ms'),
      retentionCheckMs: server.number('log.retention.check.interval.ms'),
      inSyncCheckMs: Math.max(1, server.number('replica.lag.time.max.ms') / 2),
    });
  }

  #createAppendContext(together: AppendContext['together']): AppendContext {
    const { platform, config, image } = this.options;
    const { clock, timers, compressor, tracer, meter } = platform;
    const schemasTopic = config.server.string('schema.registry.topic');
    return {
      clock,
      timers,
      compressor,
      tracer,
      hosted: this.#hosted,
      order: new AppendOrder(),
      producerLimit: new ProducerLimit(this.#hosted, meter),
      pendingAcks: this.#pendingAcks,
      unreplicatedWrites: this.unreplicatedWrites,
      traffic: this.#traffic,
      tracedAppends: this.#tracedAppends,
      decompression: this.#decompression,
      subjectIds: this.options.subjectIds,
      schemaValidator: new SchemaValidator(meter),
      verifyWithCoordinator: this.options.verifyWithCoordinator,
      reservationError: (topic) => (topic === schemasTopic ? reservedTopicError(image(), topic) : undefined),
      together,
    };
  }

  #serveFollowers(together: (work: () => void) => void): void {
    const { platform, config, image, serviceHost } = this.options;
    serveReplicas(serviceHost, {
      clock: platform.clock,
      logger: platform.logger,
      tracer: platform.tracer,
      clusterId: config.clusterId,
      hosted: this.#hosted,
      followers: this.#followers,
      throttles: this.#throttles.leader,
      propagatesHighWatermark: this.#isRackAware,
      image,
      together,
      bytesOut: platform.meter.counter(
        'kafka_server_brokertopicmetrics_replicationbytesout_total',
        'Bytes of record batches sent to followers.',
      ),
      tracedAppends: this.#tracedAppends,
      lagTimeMaxMs: config.server.number('replica.lag.time.max.ms'),
    });
  }

  #registerMetrics(): IsrChangeCounters {
    const { platform, image } = this.options;
    const { meter } = platform;
    registerTrafficMetrics(meter, this.#traffic, this.#hosted);
    registerFetcherMetrics(meter, this.#fetchers);
    registerDiskMetrics(meter, this.directories);
    registerCleanerMetrics(meter, this.#cleaner, this.directories);
    registerPartitionMetrics(meter, { hosted: this.#hosted, image });
    return registerReplicaMetrics(meter, { hosted: this.#hosted, pendingAcks: this.#pendingAcks });
  }

  #createAssignment(): PartitionAssignment {
    const { platform, config, image, onDirectoryFailed } = this.options;
    const { nodeId, server } = config;
    const { clock, timers, meter, logger } = platform;
    const isEligible = (brokerId: number, brokerEpoch: number): boolean => {
      const broker = image().broker(brokerId);
      return isActiveBroker(broker) && broker?.epoch === brokerEpoch;
    };
    const lagTimeMaxMs = server.number('replica.lag.time.max.ms');
    return new PartitionAssignment({
      nodeId,
      hosted: this.#hosted,
      directories: this.directories,
      places: this.#assignmentsManager,
      fetchers: this.#fetchers,
      together: (work) => this.#deferFetchCompletion(work),
      abandonedReplicas: this.options.abandonedReplicas,
      settingsOf: (newest, topic) => topicSettings(newest, topic, serverConfigLayers(newest, config), nodeId),
      partitionOptions: {
        nodeId,
        lagTimeMaxMs,
        isEligible,
        machineOf: (brokerId) => machineLookup(image())(brokerId),
        allowsFastFencing: this.options.allowsFastFencing,
        // A controller in ZooKeeper mode sends neither its producer id blocks nor past deletions to the brokers.
        producerIds: () => (this.options.isZookeeperMode ? undefined : image()),
        remoteLogs: this.options.remoteLogs,
        remoteReader: this.options.remoteReads?.reader,
        clock,
        timers,
        meter,
        logger,
        eventsOf: (partition) => this.#eventsOf(partition),
      },
      logger,
      onRemoved: (partition) => this.options.observer().removed(partition),
      onDirectoryFailed,
    });
  }

  #eventsOf(partition: Partition): PartitionEvents {
    const observer = this.options.observer();
    const { logger } = this.options.platform;
    return {
      onAppended: (bytes) => this.#followers.grew(partition, bytes),
      onReadable: (isolation, bytes) => this.#consumerFetches[isolation].grew(partition, bytes),
      onRoleChanged: () => {
        for (const waiting of [...Object.values(this.#consumerFetches), this.#followers]) waiting.changed(partition);
        this.#pendingDeletions.changed(partition);
        this.unreplicatedWrites.roleChanged(partition);
        this.mirrors.roleChanged(partition);
        observer.roleChanged(partition);
      },
      onCommitted: () => {
        // This costs each batch another replica fetch, which is worth it only if consumers read from followers.
        if (this.#isRackAware && partition.role === 'leader') this.#followers.changed(partition);
        observer.committed(partition);
      },
      onRecordsDeleted: () => this.#followers.changed(partition),
      onFinalLocalStartChanged: () => this.#fetchers.positionChanged(partition),
      onFollowerDeletedRecords: () => this.#pendingDeletions.changed(partition),
      onAcksLeft: (ended) => this.#handedOverAcks.add(partition, ended),
      onProposal: (proposal) => {
        const isr = proposal.newIsr.map(({ brokerId }) => brokerId);
        if (proposal.kind !== 'resign') this.#isrChangeCounters[proposal.kind].add(1);
        logger.info('proposing ISR change', { ...partition.topicPartition, kind: proposal.kind, isr });
        this.#sender.enqueue(partition, proposal);
      },
      onDiscarding: (purgeOffset) => {
        const facts = { ...partition.topicPartition, logEndOffset: partition.log.logEndOffset, purgeOffset };
        logger.warn('discarding log that may lack tombstones or transaction markers; copying it again', facts);
      },
      onCorruption: (at) => this.options.onCorruption(partition, at),
      onFailed: (error) => {
        logger.error('partition is offline after a storage error; failing its whole log directory', {
          ...partition.topicPartition,
          error,
        });
        this.options.onDirectoryFailed(partition.directory, error);
      },
    };
  }
}

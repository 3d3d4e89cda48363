import { DEFAULT_BROKER_LIMITS, type BrokerLimits } from '@milena/broker-lifecycle';
import { materializeBytes } from '@milena/bytes';
import { resolveServerConfig, type ServerConfig } from '@milena/config-schema';
import { DEFAULT_LOG_CONFIG, openLogDirectory } from '@milena/log-store';
import type { MetadataRecord, PartitionState } from '@milena/metadata';
import { NO_EPOCH, offset, uuidFromBytes, uuidToBytes, ZERO_UUID, type TimestampMs, type Uuid } from '@milena/model';
import {
  FilePool,
  noMeter,
  noTracer,
  sameThreadWriter,
  type ChannelStream,
  type Connector,
  type Meter,
  type PageCache,
  type Platform,
  type TraceContext,
  type Tracer,
} from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryDiskWriter,
  createMemoryNetwork,
  createMemoryObjectService,
  createMemoryStateStores,
  createPausableTimers,
  createProcessTime,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
  type MemoryNetwork,
  type MemoryObjectService,
  type MemoryStateStores,
  type PausableTimers,
  type VirtualTime,
  memoryCompressor,
} from '@milena/platform/testing';
import { decodeRecords, encodeBatch, batchesOf } from '@milena/record-batch';
import type { FetchOutcome } from '../fetch/fetch-request';
import type { OpenedDirectory } from '../log-dirs/broker-directory';
import type { OffsetQueryResult } from '../partition/offset-query';
import type { AppendOutcome, RequiredAcks } from '../produce/append-request';
import type { FixtureBroker, FixtureServer, FixtureServerOptions } from './fixture-broker';
import { ScriptedController } from './scripted-controller';
import { ScriptedMetadataLog } from './scripted-metadata-log';

const CLUSTER_ID = testUuid(9);
/** The topic that the fixture creates. */
export const TOPIC = { name: 'events', id: testUuid(50) };
const PARTITION = { topic: TOPIC.name, partition: 0 };

/** Returns a fixed UUID whose last byte is `last`. */
export function testUuid(last: number): Uuid {
  return uuidFromBytes(Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, last]));
}

/** Options of `ClusterFixture`. */
export interface ClusterFixtureOptions {
  /** The time of another fixture, for specs with two clusters. */
  readonly time?: VirtualTime;
  readonly clusterId?: Uuid;
  /** Meter with which all brokers register their metrics. */
  readonly meter?: Meter;
  /** Returns the tracer of a broker. */
  readonly tracerOf?: (brokerId: number) => Tracer;
  /** Kafka configuration of all brokers. */
  readonly config?: Readonly<Record<string, string>>;
  /** Wraps the connector of each broker, to observe its calls. */
  readonly wrapConnector?: (connector: Connector) => Connector;
  /** Wraps the streams that each broker serves, to give them the members of another transport. */
  readonly wrapStream?: (stream: ChannelStream) => ChannelStream;
  readonly staysWithoutLogs?: boolean;
  readonly limits?: Partial<BrokerLimits>;
  /** `broker.rack` by broker id. */
  readonly racks?: Readonly<Record<number, string>>;
  /** Log directories of each broker, all on one disk. The first one holds the coordinators' state. */
  readonly directories?: readonly string[];
  readonly syncLatencyMs?: { readonly min: number; readonly max: number };
  /** What executes the queues of the log directories: a simulated thread, or by default the same one. */
  readonly executor?: 'thread' | 'same-thread';
  /** With the executor `thread`, the number of files of segments that a broker holds open. Default 1000. */
  readonly filesMax?: number;
  readonly pageCache?: PageCache;
}

/** The state of a broker that survives a restart. */
interface FixtureDisk {
  readonly disk: MemoryDisk;
  readonly stateStores: MemoryStateStores;
  /** Directory id of the first log directory. The other directories' ids are derived from it. */
  readonly directoryId: Uuid;
}

/** The default log directory. */
const DATA = '/data';

/** Test fixture: brokers with virtual time, in-memory disks and network, and a scripted metadata log. */
export class ClusterFixture<Server extends FixtureServer = FixtureServer> {
  /** Compressor for the brokers that are started from now on. */
  compressor = memoryCompressor;
  /** Varies the randomness of the brokers that are started from now on, which is otherwise the same in every fixture. */
  seed = 0;
  readonly time: VirtualTime;
  readonly network: MemoryNetwork;
  readonly log: ScriptedMetadataLog;
  /** The service behind `remote.log.storage.url` and `remote.log.restore.url`. */
  readonly objectService: MemoryObjectService;
  /** The brokers that use another store than `remote.log.storage.url` from their next start on. */
  readonly storeUrls = new Map<number, string>();
  /** The configuration of each broker from its next start on. */
  server: ServerConfig;
  readonly controller: ScriptedController;
  readonly #disks = new Map<number, FixtureDisk>();
  readonly #brokers = new Map<number, FixtureBroker<Server>>();
  /** The timers of each writer thread, by broker id and path. */
  readonly #writers = new Map<string, PausableTimers>();
  #incarnations = 0;

  constructor(
    private readonly createServer: (options: FixtureServerOptions) => Server,
    private readonly options: ClusterFixtureOptions = {},
  ) {
    this.time = options.time ?? createVirtualTime();
    this.network = createMemoryNetwork(this.time);
    this.log = new ScriptedMetadataLog(this.time.timers);
    this.objectService = createMemoryObjectService(this.time.timers);
    const entries = Object.entries({
      'node.id': '1',
      'process.roles': 'broker',
      'controller.listener.names': 'CONTROLLER',
      ...options.config,
    });
    const origin = { source: 'file', place: 'spec' } as const;
    const resolved = resolveServerConfig(entries.map(([key, text]) => ({ key, text, origin })));
    if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
    this.server = resolved.config;
    this.controller = new ScriptedController(this.log, this.time.timers, options.clusterId ?? CLUSTER_ID, this.server);
  }

  broker(id: number): FixtureBroker<Server> {
    const broker = this.#brokers.get(id);
    if (broker === undefined) throw new Error(`no broker ${id}`);
    return broker;
  }

  disk(id: number): MemoryDisk {
    return this.#diskOf(id).disk;
  }

  /** Returns a broker's state stores, which survive a restart like its disk. */
  stateStores(id: number): MemoryStateStores {
    return this.#diskOf(id).stateStores;
  }

  /** Gives a broker an empty disk with a new directory id, and empty state stores unless `sparesStores` is set. */
  replaceDisk(id: number, { sparesStores = false } = {}): void {
    const { stateStores } = this.#diskOf(id);
    this.#disks.delete(id);
    this.#incarnations += 1;
    this.#diskOf(id, sparesStores ? stateStores : undefined);
  }

  /** Gives a broker an empty disk that has the directory id of its previous one, as a copied log directory would. */
  cloneDisk(id: number): void {
    const { directoryId } = this.#diskOf(id);
    const clone = { disk: this.#newDisk(), stateStores: createMemoryStateStores(), directoryId };
    this.#disks.set(id, clone);
  }

  /** Starts or restarts brokers and waits until they are ready. */
  async start(...ids: readonly number[]): Promise<void> {
    for (const id of ids) await this.launch(id);
    for (const id of ids) await this.time.resolve(this.broker(id).started, 60_000);
  }

  /** Starts a broker without waiting until it is ready. */
  async launch(id: number, hostName = `host${id}`): Promise<FixtureBroker<Server>> {
    this.#incarnations += 1;
    const { disk, stateStores, directoryId } = this.#diskOf(id);
    const process = this.network.join(hostName);
    const processTime = createProcessTime(this.time);
    const logger = createRecordingLogger();
    const random = createSeededRandom(1_000_000 * this.seed + 1000 * this.#incarnations + id);
    const platform: Platform = {
      ...processTime,
      random,
      disk,
      diskWriter: sameThreadWriter,
      stateStores,
      compressor: this.compressor,
      logger,
      tracer: this.options.tracerOf?.(id) ?? noTracer,
      meter: this.options.meter ?? noMeter,
    };
    const diskWriter = this.options.executor === 'thread' ? this.#diskWriter(id, platform) : sameThreadWriter;
    const opened = await this.#openDirectories({ ...platform, diskWriter }, directoryId);
    const host = process.server(9094);
    const fatal: Error[] = [];
    const connectionsMax: number[] = [];
    const rack = this.options.racks?.[id];
    const server = this.createServer({
      platform,
      config: {
        nodeId: id,
        ...(rack !== undefined && { rack }),
        clusterId: this.options.clusterId ?? CLUSTER_ID,
        listeners: [
          { name: 'PLAINTEXT', host: hostName, port: 9092, securityProtocol: 'PLAINTEXT' },
          { name: 'INTERNAL', host: hostName, port: 9094, securityProtocol: 'PLAINTEXT' },
        ],
        interBrokerListenerName: 'INTERNAL',
        server: this.server,
        limits: { ...DEFAULT_BROKER_LIMITS, ...this.options.limits },
      },
      metadataLog: this.log.view(id, () => broker.isAlive),
      controllerChannel: this.controller.channel(),
      lifecycleChannel: this.controller.channel(),
      connector: this.options.wrapConnector?.(process.connector) ?? process.connector,
      serviceHost: {
        unary: (method, handler) => host.unary(method, handler),
        stream: (method, accept) =>
          host.stream(method, (stream, context) => accept(this.options.wrapStream?.(stream) ?? stream, context)),
      },
      ...opened,
      ...this.#openStores(id, platform),
      stateDir: this.#directories[0] ?? DATA,
      onConfigured: (inForce) => connectionsMax.push(inForce.number('max.connections')),
      onFatal: (error) => fatal.push(error),
      staysWithoutLogs: this.options.staysWithoutLogs ?? false,
    });
    host.start();
    const broker: FixtureBroker<Server> = {
      id,
      server,
      process,
      logger,
      fatal,
      connectionsMax,
      time: processTime,
      isAlive: true,
      started: server.start(),
    };
    broker.started.catch(() => undefined);
    this.#brokers.set(id, broker);
    return broker;
  }

  /** The writer thread of a log directory, with the executor `thread`. Pausing it freezes that directory. */
  writer(id: number, path = DATA): PausableTimers {
    const writer = this.#writers.get(`${id}:${path}`);
    if (writer === undefined) throw new Error(`broker ${id} has no writer for ${path}`);
    return writer;
  }

  #diskWriter(id: number, { timers }: Platform): Platform['diskWriter'] {
    const disk = this.disk(id);
    const pool = new FilePool(this.options.filesMax ?? 1000);
    return (root) => {
      const thread = createPausableTimers(timers);
      this.#writers.set(`${id}:${root}`, thread);
      return createMemoryDiskWriter({ disk, pool, timers: thread.timers, latencyMs: () => 0.05 });
    };
  }

  /** Returns a broker's directory ids, in the order of its log directories. */
  directoryIds(id: number): readonly Uuid[] {
    const { directoryId } = this.#diskOf(id);
    return this.#directories.map((_path, index) => directoryIdOf(directoryId, index));
  }

  /** Directory assignment of a new partition: unassigned if brokers have several log directories and choose one. */
  partitionDirectories(replicas: readonly number[]): readonly Uuid[] {
    return replicas.map((id) => (this.#directories.length === 1 ? this.#diskOf(id).directoryId : ZERO_UUID));
  }

  get #directories(): readonly string[] {
    return this.options.directories ?? [DATA];
  }

  #openStores(id: number, { timers }: Platform) {
    const open = (url: string | undefined) =>
      url === undefined ? undefined : this.objectService.open(url, { timers });
    return {
      remoteStore: open(this.storeUrls.get(id) ?? this.server.string('remote.log.storage.url')),
      restoreStore: open(this.server.string('remote.log.restore.url')),
    };
  }

  async #openDirectories(platform: Platform, firstId: Uuid) {
    const logDirectories: OpenedDirectory[] = [];
    const unopenedDirectories: string[] = [];
    const writeBufferBytes = this.server.number('log.dir.write.buffer.bytes');
    for (const [index, path] of this.#directories.entries()) {
      const opening = openLogDirectory({
        pageCache: this.options.pageCache,
        ...platform,
        path,
        config: DEFAULT_LOG_CONFIG,
        writeBufferBytes,
        verify: undefined,
      });
      const opened = await this.time.resolve(opening.catch(() => undefined));
      if (opened?.ok === false) throw new Error(opened.error.message);
      if (opened === undefined) unopenedDirectories.push(path);
      else logDirectories.push({ id: directoryIdOf(firstId, index), logs: opened.value });
    }
    return { logDirectories, unopenedDirectories };
  }

  /** Kills a broker's process. Mode `power` also discards the data that was not fsynced. */
  kill(id: number, mode: 'process' | 'power' = 'process'): void {
    const broker = this.broker(id);
    broker.isAlive = false;
    broker.time.end();
    broker.process.crash();
    const { disk, stateStores } = this.#diskOf(id);
    for (const part of [disk, stateStores]) part.crash(mode === 'power' ? 'lose-unsynced' : 'keep');
  }

  /** Creates `TOPIC` with one partition. */
  createTopic(...args: Parameters<ClusterFixture['topicRecords']>): void {
    this.log.append(this.topicRecords(...args));
  }

  /** The records that create `TOPIC` with one partition. */
  topicRecords(
    replicas: readonly number[],
    state: Partial<PartitionState> = {},
    config: Record<string, string> = {},
  ): readonly MetadataRecord[] {
    return [
      { type: 'TopicRecord', name: TOPIC.name, topicId: TOPIC.id },
      {
        type: 'PartitionRecord',
        topicId: TOPIC.id,
        partitionId: 0,
        replicas,
        isr: replicas,
        addingReplicas: [],
        removingReplicas: [],
        leader: replicas[0] ?? -1,
        leaderEpoch: 0,
        partitionEpoch: 0,
        leaderRecoveryState: 'RECOVERED',
        directories: this.partitionDirectories(replicas),
        ...state,
      },
      ...Object.entries(config).map(([name, value]): MetadataRecord => ({
        type: 'ConfigRecord',
        resourceType: 'TOPIC',
        resourceName: TOPIC.name,
        name,
        value,
      })),
    ];
  }

  /** Changes the partition's leader or ISR, as the controller would. */
  changePartition(change: Partial<Pick<PartitionState, 'leader' | 'isr' | 'leaderRecoveryState'>>): void {
    this.log.append([{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, ...change }]);
  }

  get partition(): PartitionState {
    const state = this.log.image.partition(TOPIC.id, 0);
    if (state === undefined) throw new Error('the topic does not exist');
    return state;
  }

  /** Produces values to a broker without waiting. `outcome` is undefined until the broker responds. */
  produce(
    id: number,
    values: readonly string[],
    {
      acks = -1,
      timeoutMs = 30_000,
      producer,
      onWaiting,
      trace,
      timestamp = this.time.clock.wallMs(),
    }: {
      acks?: RequiredAcks;
      timeoutMs?: number;
      producer?: { id: number; sequence: number };
      onWaiting?: () => void;
      trace?: TraceContext | undefined;
      timestamp?: TimestampMs;
    } = {},
  ): { outcome: AppendOutcome | undefined } {
    const response: { outcome: AppendOutcome | undefined } = { outcome: undefined };
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp,
      records: values.map((value) => ({ key: null, value: Buffer.from(value), headers: [] })),
      ...(producer === undefined
        ? {}
        : { producerId: producer.id as never, producerEpoch: 0, baseSequence: producer.sequence }),
    });
    const request = { acks, timeoutMs, entries: [{ topicPartition: PARTITION, batches }], onWaiting, trace };
    this.broker(id).server.context.replicaManager.append(
      { ...request, onWaiting: request.onWaiting ?? (() => {}), onWork() {} },
      ([outcome]) => (response.outcome = outcome),
    );
    return response;
  }

  /** Produces values to a broker and waits for the response. */
  async produced(...args: Parameters<ClusterFixture['produce']>): Promise<AppendOutcome> {
    const response = this.produce(...args);
    await this.time.runUntil(() => response.outcome !== undefined, 60_000);
    if (response.outcome === undefined) throw new Error('the produce request got no response');
    return response.outcome;
  }

  /** Starts to delete the records before an offset, on the leader. */
  deleteRecords(id: number, before: number): void {
    const topicPartition = { topic: TOPIC.name, partition: 0 };
    this.broker(id).server.context.replicaManager.deleteRecords({ topicPartition, before });
  }

  /** Fetches from a broker without waiting. `outcome` is undefined until the broker responds. */
  fetch(
    id: number,
    fetchOffset: number,
    { maxWaitMs = 0, minBytes = 1, currentLeaderEpoch = NO_EPOCH, rack = '', isCommitted = false } = {},
  ) {
    const response: { outcome: FetchOutcome | undefined } = { outcome: undefined };
    const entry = {
      fetchOffset: offset(fetchOffset),
      currentLeaderEpoch,
      lastFetchedEpoch: NO_EPOCH,
      maxBytes: 1 << 20,
    };
    this.broker(id).server.context.replicaManager.fetch(
      {
        maxWaitMs,
        minBytes,
        maxBytes: 1 << 20,
        isolation: isCommitted ? 'committed' : 'uncommitted',
        location: { rack, listenerName: 'PLAINTEXT' },
        entries: [{ topicPartition: PARTITION, ...entry }],
        onResumed: undefined,
      },
      ([outcome]) => (response.outcome = outcome),
    );
    return response;
  }

  /** Fetches from a broker and waits for the response. */
  async fetched(...args: Parameters<ClusterFixture['fetch']>): Promise<FetchOutcome> {
    const response = this.fetch(...args);
    await this.time.runUntil(() => response.outcome !== undefined, 60_000);
    if (response.outcome === undefined) throw new Error('the fetch request got no response');
    return response.outcome;
  }

  /** Returns the values that a consumer reads from offset 0. */
  async readable(id: number): Promise<readonly string[]> {
    const values: string[] = [];
    // One fetch returns records of only one segment.
    for (let from = 0; ;) {
      const records = materializeBytes((await this.fetched(id, from)).records);
      const last = [...batchesOf(records)].at(-1);
      if (last === undefined) return values;
      values.push(...valuesOf(records));
      from = last.header.nextOffset;
    }
  }

  latest(id: number) {
    const query = {
      topicPartition: PARTITION,
      spec: 'latest',
      currentLeaderEpoch: NO_EPOCH,
      isolation: 'uncommitted',
    } as const;
    let response: OffsetQueryResult | undefined;
    this.broker(id).server.context.replicaManager.listOffsets([query], (responses) => void (response = responses[0]));
    return response;
  }

  epochEnd(id: number, leaderEpoch: number) {
    const query = { topicPartition: PARTITION, currentLeaderEpoch: NO_EPOCH, leaderEpoch };
    return this.broker(id).server.context.replicaManager.endOffsetForEpoch([query])[0];
  }

  #diskOf(id: number, stateStores = createMemoryStateStores()): FixtureDisk {
    const known = this.#disks.get(id);
    if (known !== undefined) return known;
    const directoryId = testUuid(100 + this.#disks.size * 16 + this.#incarnations);
    const made = { disk: this.#newDisk(), stateStores, directoryId };
    this.#disks.set(id, made);
    return made;
  }

  #newDisk(): MemoryDisk {
    const { syncLatencyMs } = this.options;
    const { clock, timers } = this.time;
    return createMemoryDisk({ clock, ...(syncLatencyMs !== undefined && { timers, syncLatencyMs }) });
  }
}

function directoryIdOf(first: Uuid, index: number): Uuid {
  const bytes = Buffer.from(uuidToBytes(first));
  bytes[0] = index;
  return uuidFromBytes(bytes);
}

/** Returns the record values of complete batches. */
export function valuesOf(batches: Buffer): readonly string[] {
  return [...batchesOf(batches)].flatMap(({ bytes }) => decodeRecords(bytes).map(({ value }) => String(value)));
}

import type { LeaderInfo } from '@milena/controller-client';
import type { LogConfig } from '@milena/log-store';
import {
  addOffset,
  type Endpoint,
  offset,
  type OffsetAndEpoch,
  randomUuid,
  type Result,
  timestampMs,
} from '@milena/model';
import {
  type ChannelFailure,
  type Logger,
  noMeter,
  noTracer,
  type Platform,
  silentLogger,
  type DiskWriter,
  type QueueProgress,
} from '@milena/platform';
import {
  type CrashMode,
  createMemoryDisk,
  createMemoryDiskWriter,
  createMemoryStateStores,
  createMemoryNetwork,
  createProcessTime,
  createRecordingTracer,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
  type MemoryNetwork,
  type NetworkProcess,
  type ProcessTime,
  type SeededRandom,
  type VirtualTime,
  memoryCompressor,
} from '@milena/platform/testing';
import type { MetadataRetention } from '../log/clean-log';
import type { CommittedBatch, MetadataLogListener, MetadataSnapshot } from '../metadata-log';
import { createRaftDriver, type RaftDriver } from '../raft-driver';
import type { StaticVoter, VoterAccess } from '../raft-driver-options';
import { type FirstVoter, formatStorage, metadataDir } from '../storage/format-storage';
import { readMetaProperties } from '../storage/meta-properties';

export const LOG_DIR = '/data';
/** The cluster id of every DriverCluster. */
export const CLUSTER_ID = 'test-cluster';

const LEADING = /^(leader|resigned)/;

/** A listener that records its callbacks in order. */
export class RecordingListener implements MetadataLogListener {
  readonly onLocalReplayDone: (() => void) | undefined = undefined;
  readonly batches: CommittedBatch[] = [];
  readonly leaders: LeaderInfo[] = [];
  readonly events: string[] = [];
  /**
   * `open` when an election starts. When it ends: the last `leader` or `resigned` event, or `follows` if there is none.
   */
  readonly elections: string[] = [];
  readonly lost: { readonly replicaId: number; readonly failure: ChannelFailure }[] = [];

  /** Replaces all recorded batches with the snapshot's content. */
  onSnapshot({ id, batches }: MetadataSnapshot): Iterable<void> | void {
    this.batches.length = 0;
    const baseOffset = offset(0);
    const lastOffset = addOffset(id.offset, -1);
    for (const { records } of batches()) {
      this.batches.push({ baseOffset, lastOffset, epoch: id.epoch, timestamp: timestampMs(0), records });
    }
    this.events.push(`snapshot ${id.offset}-${id.epoch}`);
  }

  onCommitted(batch: CommittedBatch): void {
    this.batches.push(batch);
    this.events.push(`committed ${this.values.at(-1)}`);
  }

  onLeader(epoch: number): void {
    this.events.push(`leader ${epoch}`);
  }

  onLeaderChange(leader: LeaderInfo): void {
    this.leaders.push(leader);
  }

  onElection(isOpen: boolean): void {
    this.elections.push(isOpen ? 'open' : (this.events.findLast((event) => LEADING.test(event)) ?? 'follows'));
  }

  onResigned(epoch: number): void {
    this.events.push(`resigned ${epoch}`);
  }

  onReplicaLost(replicaId: number, failure: ChannelFailure): void {
    this.lost.push({ replicaId, failure });
  }

  /** Every committed record value as text, in order. */
  get values(): readonly string[] {
    return this.batches.flatMap(({ records }) => records.map((record) => record.toString()));
  }

  onCommittedLeaderChange(): void {}

  onDelivered(): void {}
}

/** One process of a node. It ends with a stop or a kill; the node's disk outlives it. */
export interface DriverProcess {
  readonly driver: RaftDriver;
  readonly listener: RecordingListener;
  readonly network: NetworkProcess;
  readonly time: ProcessTime;
  readonly fatal: unknown[];
}

/** Options of a DriverCluster. */
export interface DriverClusterOptions {
  readonly voters: readonly number[];
  /** Whether the voters are static: configured, and formatted without a voter set (kraft.version 0). */
  readonly areStatic?: boolean;
  readonly verifiesNewQuorum?: boolean;
  readonly persistsCommittedOffset?: boolean;
  readonly voterAccess?: VoterAccess;
  readonly seed?: number;
  readonly logger?: Logger;
  /** Whether the nodes record spans in `DriverCluster.tracer`. */
  readonly isTraced?: boolean;
  /** Size at which a log segment is rolled. Default: 1 MiB. */
  readonly segmentBytes?: number;
  /** Retention settings of an ordinary log, which the metadata log must ignore. */
  readonly logRetention?: Pick<LogConfig, 'retentionMs' | 'retentionBytes'>;
  /** Retention of the log and snapshots. Default: Kafka's. */
  readonly retention?: Partial<MetadataRetention>;
  /** Disk space reserved for the log on each disk. Default: none. */
  readonly reserveBytes?: number;
  /** Replaces the size of the write buffer. */
  readonly bufferBytes?: number;
  /** Called for every message that the network delivers. */
  readonly observe?: () => void;
}

/** A cluster of Raft drivers in one process, with virtual time and in-memory disks and network. */
export class DriverCluster {
  readonly time: VirtualTime = createVirtualTime();
  readonly tracer = createRecordingTracer(this.time.clock);
  readonly network: MemoryNetwork;
  readonly disks = new Map<number, MemoryDisk>();
  readonly running = new Map<number, DriverProcess>();
  /** The write queue of each node's latest process. */
  readonly queues = new Map<number, QueueProgress>();
  /** The stack of each read for which the event loop of a started node has waited. */
  readonly blockingReads: string[] = [];
  readonly #random: SeededRandom;
  #starts = 0;

  constructor(readonly options: DriverClusterOptions) {
    this.#random = createSeededRandom(options.seed ?? 1);
    this.network = createMemoryNetwork({
      clock: this.time.clock,
      timers: this.time.timers,
      random: this.#random.fork('network'),
      ...(options.observe === undefined ? {} : { observe: options.observe }),
    });
  }

  /** Formats the voters' disks and starts them. */
  static async start(options: DriverClusterOptions): Promise<DriverCluster> {
    const cluster = new DriverCluster(options);
    await cluster.found();
    return cluster;
  }

  /** Formats the voters on empty disks, always with the same cluster id and directory ids, and starts them. */
  async found(): Promise<void> {
    for (const nodeId of this.options.voters) await this.formatInitialVoter(nodeId);
    for (const nodeId of this.options.voters) await this.run(nodeId, 'voter');
  }

  /** Replaces a node's disk with an empty one that is formatted as `found` does. */
  async formatInitialVoter(nodeId: number): Promise<void> {
    const { options } = this;
    const random = this.#random.fork('directories');
    this.disks.delete(nodeId);
    const voters = options.voters.map((voterId) => ({
      voterId,
      directoryId: randomUuid((count) => random.bytes(count)),
      endpoints: [{ name: 'CONTROLLER', ...endpointOf(voterId) }],
    }));
    await this.#format(nodeId, options.areStatic === true ? undefined : voters);
  }

  /** Formats a broker's disk, optionally for another cluster, and starts it. It knows only the bootstrap servers. */
  async startObserver(
    nodeId: number,
    bootstrapIds: readonly number[] = this.options.voters,
    clusterId = CLUSTER_ID,
    listener?: RecordingListener,
  ): Promise<DriverProcess> {
    await this.#format(nodeId, undefined, clusterId);
    return this.run(nodeId, 'observer', bootstrapIds, listener);
  }

  /** Starts a node on its existing disk. */
  async run(
    nodeId: number,
    role: 'voter' | 'observer',
    bootstrapIds: readonly number[] = [],
    listener = new RecordingListener(),
  ): Promise<DriverProcess> {
    const network = this.network.join(hostOf(nodeId));
    const time = createProcessTime(this.time);
    const server = network.server(endpointOf(nodeId).port);
    const fatal: unknown[] = [];
    const own = readMetaProperties(this.disk(nodeId), LOG_DIR);
    const driver = createRaftDriver({
      serviceHost: undefined,
      platform: this.#platform(nodeId, time),
      nodeId,
      directoryId: own?.directoryId ?? '',
      clusterId: own?.clusterId ?? CLUSTER_ID,
      role,
      logDir: LOG_DIR,
      locksLogDir: true,
      persistsCommittedOffset: this.options.persistsCommittedOffset ?? false,
      connector: network.connector,
      voterAccess: this.options.voterAccess,
      ...(role === 'voter' ? { serviceHost: server, endpoint: endpointOf(nodeId) } : {}),
      bootstrapServers: bootstrapIds.map(endpointOf),
      staticVoters: this.options.areStatic === true && bootstrapIds.length === 0 ? this.#staticVoters() : [],
      logConfig: {
        segmentBytes: this.options.segmentBytes ?? 1024 * 1024,
        segmentIndexBytes: 1024,
        ...this.options.logRetention,
      },
      onFatal: (error) => fatal.push(error),
      reserveBytes: this.options.reserveBytes ?? 0,
      ...(this.options.retention === undefined ? {} : { retention: this.options.retention }),
    });
    driver.subscribe(listener);
    if (role === 'voter') server.start();
    const running = { driver, listener, network, time, fatal };
    this.running.set(nodeId, running);
    await this.time.resolve(driver.start());
    return running;
  }

  /** Simulates kill -9, or a power failure with 'lose-unsynced'. */
  kill(nodeId: number, mode: CrashMode = 'keep'): void {
    const { network, time } = this.node(nodeId);
    network.crash();
    time.end();
    this.disk(nodeId).crash(mode);
    this.running.delete(nodeId);
  }

  /** Shuts a node down gracefully. */
  async stop(nodeId: number): Promise<void> {
    const { driver, network, time } = this.node(nodeId);
    await this.time.resolve(driver.stop());
    network.crash();
    time.end();
    this.running.delete(nodeId);
  }

  /** Replaces a node's disk with an empty one that is formatted without voters. */
  async replaceDisk(nodeId: number): Promise<void> {
    this.disks.delete(nodeId);
    await this.#format(nodeId, undefined);
  }

  node(nodeId: number): DriverProcess {
    const node = this.running.get(nodeId);
    if (node === undefined) throw new Error(`node ${nodeId} does not run`);
    return node;
  }

  disk(nodeId: number): MemoryDisk {
    const disk = this.disks.get(nodeId) ?? createMemoryDisk({ timers: this.time.timers, ...SYNC_TAKES });
    this.disks.set(nodeId, disk);
    return disk;
  }

  /** Returns the node, and its epoch, whose listener got `onLeader` for the highest epoch and has not resigned. */
  active(): { readonly nodeId: number; readonly epoch: number } | undefined {
    const active = [...this.running].flatMap(([nodeId, { listener }]) => {
      const last = listener.events.findLast((event) => /^(leader|resigned) /.test(event));
      return last?.startsWith('leader ') === true ? [{ nodeId, epoch: Number(last.slice(7)) }] : [];
    });
    return active.sort((left, right) => right.epoch - left.epoch)[0];
  }

  /** Runs until a node is active in a later epoch than `than`. Throws on timeout. */
  async activeWithin(
    withinMs: number,
    than: { readonly epoch: number } = { epoch: 0 },
  ): Promise<{ nodeId: number; epoch: number }> {
    const found = await this.time.runUntil(() => (this.active()?.epoch ?? 0) > than.epoch, withinMs);
    const active = this.active();
    if (!found || active === undefined) throw new Error(`no active controller within ${withinMs} ms`);
    return active;
  }

  /** Appends one batch on the active node and runs until it is delivered on every running node. */
  async commit(value: string, withinMs = 5000): Promise<void> {
    const { nodeId, epoch } = this.active() ?? (await this.activeWithin(withinMs));
    const appended = this.node(nodeId).driver.append(epoch, [Buffer.from(value)]);
    if (!appended.ok) throw new Error(appended.error.message);
    await this.everywhere(value, withinMs);
  }

  /** Runs until `value` is delivered on every running node. */
  async everywhere(value: string, withinMs = 5000): Promise<void> {
    const reported = (): boolean => [...this.running.values()].every(({ listener }) => listener.values.includes(value));
    if (!(await this.time.runUntil(reported, withinMs)))
      throw new Error(`${value} is not everywhere in ${withinMs} ms`);
  }

  /** Makes a node write a snapshot of what its listener has received. Returns the snapshot's id and the outcome. */
  async snapshot(nodeId: number): Promise<{ readonly id: OffsetAndEpoch; readonly outcome: Result<void> }> {
    const { driver, listener } = this.node(nodeId);
    const last = listener.batches.at(-1);
    if (last === undefined) throw new Error(`node ${nodeId} received no event`);
    const id = { offset: addOffset(last.lastOffset, 1), epoch: last.epoch };
    const records = listener.values.map((value) => Buffer.from(value));
    const outcome = await this.time.resolve(driver.createSnapshot(id, records));
    await this.written(nodeId);
    return { id, outcome };
  }

  /** Runs until the changes that a node has queued are on its disk. */
  async written(nodeId: number): Promise<void> {
    const drained = this.queues.get(nodeId)?.drained();
    if (drained !== undefined) await this.time.resolve(drained);
  }

  /** Returns the names of the node's snapshot files, including partial ones, without the bootstrap checkpoint. */
  snapshotFiles(nodeId: number): readonly string[] {
    const names = this.disk(nodeId).list(metadataDir(LOG_DIR));
    return names.filter((name) => name.includes('.checkpoint') && !name.startsWith(`${'0'.repeat(20)}-`));
  }

  #staticVoters(): readonly StaticVoter[] {
    return this.options.voters.map((id) => ({ id, endpoint: endpointOf(id) }));
  }

  async #format(nodeId: number, voters?: readonly FirstVoter[], clusterId = CLUSTER_ID): Promise<void> {
    const disk = this.disk(nodeId);
    const platform = { disk, clock: this.time.clock, random: this.#random.fork(`format ${nodeId}`) };
    const format = formatStorage({
      platform,
      logDirs: [LOG_DIR],
      metadataLogDir: LOG_DIR,
      clusterId,
      nodeId,
      voters: voters === undefined ? { kind: 'none' } : { kind: 'initial', voters },
      verifiesNewQuorum: this.options.verifiesNewQuorum ?? false,
    });
    await this.time.resolve(format);
  }

  #platform(nodeId: number, { clock, timers }: ProcessTime): Platform {
    const random = this.#random.fork(`node ${nodeId} start ${this.#starts++}`);
    const outputs = {
      logger: (this.options.logger ?? silentLogger).child({ nodeId }),
      tracer: this.options.isTraced === true ? this.tracer.of(`${nodeId}`) : noTracer,
      meter: noMeter,
      compressor: memoryCompressor,
    };
    const disk = this.disk(nodeId);
    const platform = { clock, timers, random, disk, stateStores: createMemoryStateStores(), ...outputs };
    const diskWriter = (): DiskWriter => ({
      ...createMemoryDiskWriter({ disk, timers }),
      bufferBytesMax: this.options.bufferBytes ?? Infinity,
      onBlockingRead: (path) => this.blockingReads.push(new Error(path).stack ?? path),
      intercept: (queued, queue) => (this.queues.set(nodeId, queue), queued),
    });
    return { ...platform, diskWriter };
  }
}

const SYNC_TAKES = { syncLatencyMs: { min: 1, max: 2 } };

function hostOf(nodeId: number): string {
  return `node-${nodeId}`;
}

/** Returns the endpoint at which a node serves the Raft RPCs. */
export function endpointOf(nodeId: number): Endpoint {
  return { host: hostOf(nodeId), port: 9093 };
}

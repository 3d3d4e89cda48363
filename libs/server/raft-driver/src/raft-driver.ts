import type { LeaderInfo } from '@milena/controller-client';
import type { DiskQueue } from '@milena/disk-queue';
import type { PartitionLog } from '@milena/log-store';
import { failure, invariant, type Offset, type OffsetAndEpoch, type Result, ZERO_OFFSET } from '@milena/model';
import type { CallOrigin, DiskLock } from '@milena/platform';
import { type BootstrapVoters, INITIAL_QUORUM_STATE, type KraftUpgrade } from '@milena/raft';
import { encodeBatch } from '@milena/record-batch';
import { LogRepair, type LostRecords } from './log-repair';
import { CommittedMark, openObserverMark } from './log/committed-mark';
import { openMetadataLog, type OpenedMetadataLog } from './log/open-metadata-log';
import { originHeaders } from './log/origin-headers';
import { beginPendingRepair } from './log/pending-repair';
import {
  UNKNOWN_IDENTITY,
  type MetadataLog,
  type MetadataLogListener,
  type QuorumDescription,
  type ReplicaIdentity,
} from './metadata-log';
import { createRaftService, type RaftService } from './peers/raft-service';
import { serveHistory, type CommittedStorage } from './peers/serve-history';
import type { RaftDriverOptions } from './raft-driver-options';
import { createRaftPump, type RaftPump } from './raft-pump';
import type { RaftPumpOptions } from './raft-pump-options';
import { bootstrapVoters, quorumStateFormat } from './storage/bootstrap-voters';
import { checkQuorumStateIsCurrent, checkQuorumStateExists } from './storage/check-quorum-state';
import { metadataDir } from './storage/format-storage';
import { lockLogDir } from './storage/lock-log-dir';
import { MetadataDisk } from './storage/metadata-disk';
import { readQuorumState } from './storage/quorum-state-file';
import { QuorumStateWriter } from './storage/quorum-state-writer';

/** Default of the option `batchBytesMax` (Kafka's internal limit of the metadata log). */
const APPEND_BYTES_MAX = 8 * 1024 * 1024;
/** How long `stop` waits for a new leader before it stops anyway. */
const HAND_OVER_TIMEOUT_MS = 3000;

/** Runs one node of the metadata quorum and exposes the replicated metadata log. */
export interface RaftDriver extends MetadataLog {
  /**
   * Opens or recovers the log and joins the quorum. Rejects with UnusableLogDirectory, UnusableQuorumState,
   * UnusableMetadataLog, UnusableSnapshot or UnusableBootstrapCheckpoint if the log directory is unusable, or with
   * DiskError. A voter that has lost committed records does not vote until it has fetched them again.
   */
  start(): Promise<void>;
  /** Transfers leadership, waiting a bounded time, and closes the log. The driver cannot be started again. */
  stop(): Promise<void>;
  /** Whether this node is the leader of a working quorum, or has recently fetched from the leader. */
  health(): boolean;
  /** Whether this node cannot follow the quorum, because its log has records that a quorum recovery left out. */
  isAheadOfRecovery(): boolean;
  /**
   * The high watermark last reported by the leader, or this node's own if it is the leader. Unlike `highWatermark`, it
   * is not capped at the local log end offset. Undefined until the leader has reported one.
   */
  leaderHighWatermark(): Offset | undefined;
}

/** Creates a RaftDriver and registers its RPCs. Requests that arrive before `start` are rejected. */
export function createRaftDriver(options: RaftDriverOptions): RaftDriver {
  return new Driver(options);
}

class Driver implements RaftDriver {
  readonly nodeId: number;
  /** Once the directory is open, the platform's disk is that of `#disk`. */
  #options: RaftDriverOptions;
  readonly #service: RaftService | undefined;
  readonly #early: MetadataLogListener[] = [];
  #hasFailed = false;
  #phase: 'new' | 'starting' | 'running' | 'stopping' = 'new';
  #starting: Promise<void> = Promise.resolve();
  #stopping: Promise<void> | undefined;
  #lock: DiskLock | undefined;
  #disk: MetadataDisk | undefined;
  #state: QuorumStateWriter | undefined;
  #log: PartitionLog | undefined;
  #snapshots: OpenedMetadataLog['snapshots'] | undefined;
  #mark: CommittedMark | undefined;
  /**
   * Set while lost committed records are being fetched again. Meanwhile the node neither votes nor delivers records.
   */
  #repair: LogRepair | undefined;
  #pump: RaftPump | undefined;

  constructor(options: RaftDriverOptions) {
    const { role, endpoint, serviceHost } = options;
    invariant(
      role === 'observer' || (endpoint !== undefined && serviceHost !== undefined),
      'a voter must have an endpoint and a service host',
      { nodeId: options.nodeId },
    );
    this.#options = options;
    this.nodeId = options.nodeId;
    this.#service = serviceHost === undefined ? undefined : this.#serve(serviceHost);
  }

  start(): Promise<void> {
    invariant(this.#phase === 'new', 'a Raft driver must be started only once', { phase: this.#phase });
    this.#phase = 'starting';
    this.#starting = this.#open();
    return this.#starting;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#close();
    return this.#stopping;
  }

  health(): boolean {
    return this.#phase === 'running' && this.#repair === undefined && this.#pump?.isHealthy() === true;
  }

  isAheadOfRecovery(): boolean {
    return this.#pump?.isAheadOfRecovery === true;
  }

  leaderHighWatermark(): Offset | undefined {
    return this.#pump?.leaderHighWatermark;
  }

  leader(): LeaderInfo {
    return this.#pump?.leader() ?? { leaderId: undefined, epoch: 0 };
  }

  identity(): ReplicaIdentity {
    return this.#pump?.identity() ?? UNKNOWN_IDENTITY;
  }

  highWatermark(): Offset | undefined {
    return this.#pump?.highWatermark;
  }

  logEndOffset(): Offset {
    return this.#log?.logEndOffset ?? ZERO_OFFSET;
  }

  append(
    epoch: number,
    records: readonly Uint8Array[],
    origin: CallOrigin = {},
  ): Result<{ readonly baseOffset: Offset; readonly lastOffset: Offset }> {
    invariant(records.length > 0, 'a batch must contain at least one record');
    if (this.#pump === undefined) return failure('NOT_CONTROLLER', 'this node has not started');
    const sizeInBytes = records.reduce((sum, record) => sum + record.length, 0);
    const { batchBytesMax = APPEND_BYTES_MAX } = this.#options;
    if (sizeInBytes > batchBytesMax) {
      return failure(
        'MESSAGE_TOO_LARGE',
        `the metadata batch of ${sizeInBytes} bytes exceeds the limit of ${batchBytesMax} bytes`,
      );
    }
    const timestamp = this.#options.platform.clock.wallMs();
    const encode = (baseOffset: Offset): Uint8Array =>
      encodeBatch({
        baseOffset,
        partitionLeaderEpoch: epoch,
        timestamp,
        records: records.map((value, index) => (index === 0 ? { value, headers: originHeaders(origin) } : { value })),
      });
    return this.#pump.append(epoch, encode, origin.trace);
  }

  subscribe(listener: MetadataLogListener): void {
    if (this.#pump === undefined || this.#repair !== undefined) this.#early.push(listener);
    else this.#pump.subscribe(listener);
  }

  kraftVersion(): number {
    return this.#pump?.kraftVersion ?? 0;
  }

  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void> {
    return this.#pump?.upgradeKraftVersion(upgrade) ?? failure('NOT_CONTROLLER', 'this node has not started');
  }

  async confirmLeadership(epoch: number): Promise<Result<void>> {
    return this.#pump?.confirmLeadership(epoch) ?? failure('NOT_CONTROLLER', 'this node has not started');
  }

  resign(epoch: number): void {
    this.#pump?.resign(epoch);
  }

  async createSnapshot(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>> {
    const pump = this.#pump;
    return pump?.createSnapshot(id, records) ?? failure('OPERATION_NOT_ATTEMPTED', 'this node has not started');
  }

  describe(): QuorumDescription {
    const unknown = { leaderId: undefined, leaderEpoch: 0, highWatermark: undefined, voters: [], observers: [] };
    return this.#pump?.describe() ?? unknown;
  }

  /** Locks the log directory, and opens the queue of the metadata log's directory. */
  #openDisk(dir: string): MetadataDisk {
    const { platform, logDir, reserveBytes = 0 } = this.#options;
    if (this.#options.locksLogDir === true) this.#lock = lockLogDir(platform.disk, logDir);
    platform.disk.makeDirectory(dir);
    const opened = new MetadataDisk({ platform, dir, reserveBytes, onFailed: (error) => this.#diskFailed(error) });
    this.#disk = opened;
    this.#options = { ...this.#options, platform: { ...platform, disk: opened.disk } };
    return opened;
  }

  /** During startup and shutdown, the failing call itself throws the error. */
  #diskFailed(error: unknown): void {
    if (this.#phase === 'running') this.#fail(error);
  }

  async #open(): Promise<void> {
    const dir = metadataDir(this.#options.logDir);
    const { queue, reserve } = this.#openDisk(dir);
    const { platform, logDir, role } = this.#options;
    await platform.disk.fsyncDirectory(logDir);
    await reserve?.fill();
    // The previous process may have died between renaming quorum-state and syncing the directory. State that this
    // process acts on, above all a vote, must survive a power failure.
    await platform.disk.fsyncDirectory(dir);
    // Read first, so that an unusable file fails the startup before the log is modified.
    const restored = readQuorumState(platform.disk, dir);
    const bootstrap = bootstrapVoters(platform.disk, dir, this.#options);
    const mark = await this.#openMark(dir);
    this.#mark = mark;
    if (mark !== undefined) checkQuorumStateExists(dir, restored, mark);
    const mayFetchAgain = this.#mayFetchAgain(bootstrap);
    const { logConfig } = this.#options;
    const opened = await openMetadataLog({ platform, queue, dir, logConfig, mark, mayFetchAgain });
    opened.log.onFailed = (error) => this.#diskFailed(error);
    this.#log = opened.log;
    this.#snapshots = opened.snapshots;
    if (mark !== undefined) checkQuorumStateIsCurrent(dir, restored, { mark, log: opened.log });
    if (opened.lost !== undefined) await beginPendingRepair(platform.disk, dir);
    const state = new QuorumStateWriter({ disk: platform.disk, dir, role, onFatal: (error) => this.#fail(error) });
    this.#state = state;
    if (mark === undefined && this.#options.persistsCommittedOffset === true)
      this.#mark = await this.#openObserverMark(dir, opened.log);
    if (this.#phase !== 'starting') return;
    this.#phase = 'running';
    const { log, snapshots } = opened;
    const parts = { log, snapshots, queue, state, mark: this.#mark, bootstrap, dir, mayFetchAgain };
    if (opened.lost === undefined) this.#joinQuorum(parts);
    else this.#fetchAgain(opened.lost, parts);
  }

  #joinQuorum(parts: RaftParts): void {
    const pump = createRaftPump(this.#pumpOptions(parts));
    this.#pump = pump;
    this.#repair = undefined;
    for (const listener of this.#early.splice(0)) pump.subscribe(listener);
    pump.start();
    // The state machine has replayed the log, which ends the startup.
    parts.queue.start();
  }

  /** Fetches the lost records again, then joins the quorum. */
  #fetchAgain(lost: LostRecords, parts: RaftParts): void {
    const { logger } = this.#options.platform;
    const { dir, log } = parts;
    const repair: LogRepair = new LogRepair({
      pump: this.#pumpOptions(parts),
      dir,
      lost,
      onRepaired: () => {
        if (this.#phase !== 'running') return;
        const event = repair.isNew ? 'joining the quorum' : 'repaired the metadata log; rejoining the quorum';
        logger.info(event, { logEndOffset: log.logEndOffset });
        this.#joinQuorum(parts);
      },
    });
    if (repair.isNew) {
      logger.info('not voting until all initial controllers have started, or this one has caught up with a leader');
    } else {
      logger.error('committed records are missing from the metadata log; not voting until they are fetched again', {
        directory: dir,
        ...lost,
      });
    }
    this.#repair = repair;
    this.#pump = repair.pump;
    this.#pump.start();
  }

  #pumpOptions(parts: RaftParts): RaftPumpOptions {
    const { platform } = this.#options;
    const { dir, state, ...rest } = parts;
    return {
      onFetched() {},
      ...rest,
      driver: this.#options,
      restored: readQuorumState(platform.disk, dir) ?? INITIAL_QUORUM_STATE,
      service: this.#service,
      persist: (wanted, kraftVersion) => state.persist(wanted, quorumStateFormat(parts.bootstrap, kraftVersion)),
      onFatal: (error) => this.#fail(error),
    };
  }

  /** Opens a voter's committed mark. An observer needs none, because the quorum does not rely on its log. */
  async #openMark(dir: string): Promise<CommittedMark | undefined> {
    const { platform, role } = this.#options;
    if (role === 'observer') return undefined;
    const { disk, clock, timers, meter } = platform;
    return CommittedMark.open({
      disk,
      clock,
      timers,
      meter,
      dir,
      onFatal: (error) => this.#fail(error),
      syncLog: undefined,
    });
  }

  #openObserverMark(dir: string, log: PartitionLog): Promise<CommittedMark> {
    const { disk, clock, timers, meter } = this.#options.platform;
    const onFatal = (error: unknown): void => this.#fail(error);
    // A node that becomes a voter rejects a mark that is newer than its quorum state.
    const syncLog = (): Promise<unknown> => Promise.all([log.flush(), this.#state?.idle()]);
    return openObserverMark({ disk, clock, timers, meter, dir, onFatal, syncLog }, log.logEndOffset);
  }

  /**
   * Whether lost records can be fetched again from the quorum. A static voter cannot: it is identified by node id
   * alone, so the quorum would still count it and request its vote during the repair.
   */
  #mayFetchAgain({ source, voters }: BootstrapVoters): boolean {
    const { role, nodeId, bootstrapServers = [] } = this.#options;
    if (role === 'observer') return true;
    return source === 'checkpoint' && (bootstrapServers.length > 0 || voters.ids.some((id) => id !== nodeId));
  }

  async #close(): Promise<void> {
    const before = this.#phase;
    this.#disk?.reserve?.close();
    if (before === 'running') await this.#pump?.shutdown(HAND_OVER_TIMEOUT_MS);
    this.#phase = 'stopping';
    if (before === 'starting') await this.#starting.catch(() => undefined);
    await this.#repair?.idle();
    await this.#pump?.close();
    await this.#state?.idle();
    await this.#mark?.close();
    try {
      await this.#log?.close();
    } finally {
      await this.#disk?.queue.close();
    }
    this.#lock?.release();
  }

  #committedStorage(): CommittedStorage | undefined {
    const log = this.#log;
    const snapshots = this.#snapshots;
    const highWatermark = this.highWatermark();
    if (this.#phase !== 'running' || this.#repair !== undefined || highWatermark === undefined) return undefined;
    return log && snapshots && { nodeId: this.nodeId, log, snapshots, highWatermark };
  }

  #serve(serviceHost: NonNullable<RaftDriverOptions['serviceHost']>): RaftService {
    serveHistory(serviceHost, () => this.#committedStorage());
    return createRaftService(serviceHost, {
      voterAccess: this.#options.voterAccess,
      // No pump can respond between the end of a repair and the start of the regular pump.
      accepts: () => this.#phase === 'running' && this.#repair?.isEnding !== true,
      onRequest: (requestId, request, trace) => this.#pump?.request(requestId, request, trace),
      onRequestCancelled: (requestId) => this.#pump?.requestCancelled(requestId),
      onReplicaLost: (replicaId, lost) => {
        if (this.#phase !== 'running') return;
        for (const listener of this.#pump?.listeners ?? []) listener.onReplicaLost(replicaId, lost);
      },
    });
  }

  /** Halts the driver after a fatal error, because the state on disk may no longer match the state in memory. */
  #fail(error: unknown): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#phase = 'stopping';
    this.#disk?.reserve?.close();
    this.#pump?.halt();
    this.#options.platform.logger.error('fatal error in the metadata log; stopping', { error });
    this.#options.onFatal(error);
  }
}

/** The opened storage that a pump uses, both during a repair and in normal operation. */
interface RaftParts extends Omit<OpenedMetadataLog, 'lost'> {
  readonly dir: string;
  readonly queue: DiskQueue;
  readonly state: QuorumStateWriter;
  readonly bootstrap: BootstrapVoters;
  readonly mark: CommittedMark | undefined;
  readonly mayFetchAgain: boolean;
}

import type { LeaderInfo } from '@milena/controller-client';
import { failure, minOffset, type Offset, type OffsetAndEpoch, type Result, ZERO_OFFSET } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import {
  type KraftUpgrade,
  DEFAULT_RAFT_SETTINGS,
  type Leadership,
  type LogFlush,
  type QuorumState,
  type RaftEffects,
  type RaftLog,
  type RaftRequest,
  type OutgoingResponse,
  type Voter,
  type Raft,
  type Appended,
} from '@milena/raft';
import { createCommitDelivery } from './delivery/commit-delivery';
import { leaderInfo } from './delivery/listener-progress';
import { ReadAhead } from './delivery/read-ahead';
import { createEffectQueue, type EffectQueue } from './effect-queue';
import { createGroupFlush, type GroupFlush } from './group-flush';
import { LeadershipConfirmations } from './leadership-confirmations';
import { DEFAULT_METADATA_RETENTION } from './log/clean-log';
import { LogId } from './log/log-id';
import { createMetadataRaftLog } from './log/metadata-raft-log';
import type { MetadataLogListener, QuorumDescription, ReplicaIdentity } from './metadata-log';
import { createDiskAwareClient } from './peers/disk-aware-client';
import { LeaderContact } from './peers/leader-contact';
import type { RaftClient } from './peers/raft-client';
import { ReplicaReads } from './peers/replica-reads';
import { createVoterConnections } from './peers/voter-connections';
import { quorumDescription } from './quorum-description';
import { RaftMetrics } from './raft-metrics';
import { raftOfDriver } from './raft-of-driver';
import type { RaftPumpOptions } from './raft-pump-options';
import { SnapshotManager } from './snapshots/snapshot-manager';
import { createTickTimer } from './tick-timer';
import { RaftTracing } from './tracing/raft-tracing';

/**
 * Runs the Raft state machine: feeds it events and carries out its effects in the order that RaftEffects specifies. It
 * does nothing after a fatal error or `close`.
 */
export interface RaftPump {
  start(): void;
  request(requestId: number, request: RaftRequest, trace: TraceContext | undefined): void;
  requestCancelled(requestId: number): void;
  /** See MetadataLog.append. `encode` builds the batch for the given base offset. */
  append(epoch: number, encode: (baseOffset: Offset) => Uint8Array, trace: TraceContext | undefined): Result<Appended>;
  /** See MetadataLog.upgradeKraftVersion. */
  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void>;
  /** See MetadataLog.confirmLeadership. */
  confirmLeadership(epoch: number): Promise<Result<void>>;
  resign(epoch: number): void;
  /** See MetadataLog.createSnapshot. */
  createSnapshot(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>>;
  subscribe(listener: MetadataLogListener): void;
  readonly listeners: readonly MetadataLogListener[];
  leader(): LeaderInfo;
  identity(): ReplicaIdentity;
  readonly highWatermark: Offset | undefined;
  /** See MetadataLog.kraftVersion. */
  readonly kraftVersion: number;
  /** See RaftDriver.leaderHighWatermark. */
  readonly leaderHighWatermark: Offset | undefined;
  /** See RaftDriver.isAheadOfRecovery. */
  readonly isAheadOfRecovery: boolean;
  describe(): QuorumDescription;
  /**
   * Whether this node is a leader that has committed a record in its epoch, or has fetched within the fetch timeout.
   */
  isHealthy(): boolean;
  /** Transfers leadership if this node is the leader. Resolves when that is done or after `timeoutMs`. */
  shutdown(timeoutMs: number): Promise<void>;
  /** Stops immediately, without waiting for I/O in progress. */
  halt(): void;
  /** Stops immediately, and resolves when no write or flush is in progress. */
  close(): Promise<void>;
}

/** Creates a RaftPump. The caller must call `start`. */
export function createRaftPump(options: RaftPumpOptions): RaftPump {
  return new Pump(options);
}

class Pump implements RaftPump {
  readonly #options: RaftPumpOptions;
  readonly #raft: Raft;
  readonly #delivery;
  readonly #queue;
  readonly #flush;
  readonly #timer;
  readonly #client;
  readonly #snapshots: SnapshotManager;
  readonly #connections;
  readonly #contact: LeaderContact;
  readonly #confirmations = new LeadershipConfirmations();
  readonly #logId: LogId;
  readonly #reads: ReplicaReads;
  readonly #readAhead: ReadAhead;
  readonly #metrics: RaftMetrics;
  readonly #tracing: RaftTracing | undefined;
  #quorumState: QuorumState;
  /** The last quorum state queued for writing, and the kraft.version that determined its file format. */
  #wantedState: QuorumState;
  #writtenVersion = 0;
  #leadership: Leadership;
  #highWatermark: Offset | undefined;
  /** Above 0 during a call from a user of the log. Listeners must not run then. */
  #callDepth = 0;
  #closed = false;
  #onStopped: (() => void) | undefined;

  constructor(options: RaftPumpOptions) {
    this.#options = options;
    const { driver, log, snapshots } = options;
    const { clock, timers, logger, disk } = driver.platform;
    const raftLog = createMetadataRaftLog(log, snapshots, (id) => this.#snapshots.verify(id));
    const onFatal = (error: unknown): void => this.#fail(error);
    this.#reads = new ReplicaReads({ log: raftLog, leaderEpoch: () => this.#ledEpoch, onFatal });
    const stored = { log: this.#reads.log, restored: options.restored, bootstrap: options.bootstrap };
    this.#raft = raftOfDriver(driver, stored, () => this.#tracing?.election.won());
    this.#leadership = this.#raft.leadership;
    const { clusterId, settings } = driver;
    const { fetchTimeoutMs } = { ...DEFAULT_RAFT_SETTINGS, ...settings };
    this.#logId = new LogId({ disk, logger, log, records: raftLog.records, onFatal });
    this.#contact = new LeaderContact({ clock, logger, clusterId, logId: this.#logId, fetchTimeoutMs });
    this.#quorumState = options.restored;
    this.#wantedState = options.restored;
    this.#metrics = this.#measure();
    this.#tracing = driver.platform.tracer.isOn ? new RaftTracing(driver) : undefined;
    this.#delivery = createCommitDelivery({
      log: raftLog,
      snapshots,
      timers,
      tracing: this.#tracing,
      onFatal,
      committedAtStart: minOffset(options.mark?.offset ?? ZERO_OFFSET, log.logEndOffset),
    });
    this.#readAhead = this.#createReadAhead();
    this.#queue = this.#orderEffects();
    this.#snapshots = this.#manageSnapshots();
    this.#flush = this.#mergeFlushes();
    this.#timer = createTickTimer({ clock, timers }, () => this.#input(() => this.#raft.tick()));
    this.#client = this.#callPeers(raftLog);
    this.#connections = createVoterConnections({
      platform: driver.platform,
      others: () => this.#otherVoters(),
      greet: (voters) => this.#client.greet(driver.clusterId, voters),
    });
  }

  get highWatermark(): Offset | undefined {
    return this.#highWatermark;
  }

  get kraftVersion(): number {
    return this.#raft.kraftVersion;
  }

  get leaderHighWatermark(): Offset | undefined {
    return this.#leadership.role === 'leader' ? this.#highWatermark : this.#contact.highWatermark;
  }

  get isAheadOfRecovery(): boolean {
    return this.#raft.isAheadOfRecovery;
  }

  get listeners(): readonly MetadataLogListener[] {
    return this.#delivery.listeners;
  }

  get #ledEpoch(): number | undefined {
    const { role, epoch } = this.#raft.leadership;
    return role === 'leader' && !this.#closed ? epoch : undefined;
  }

  start(): void {
    this.#input(() => this.#raft.start());
    this.#snapshots.start();
    void this.#connections.runNow();
    const { nodeId, directoryId, role, platform } = this.#options.driver;
    const { voters } = this.#raft;
    if (role === 'observer' || voters.includes({ id: nodeId, directoryId })) return;
    platform.logger.warn('this controller is not in the voter set; running as an observer until it is added', {
      directoryId,
      voters: voters.ids,
    });
  }

  request(requestId: number, request: RaftRequest, trace: TraceContext | undefined): void {
    this.#tracing?.requested(requestId, request, trace);
    this.#input(() => this.#raft.request(requestId, request));
  }

  requestCancelled(requestId: number): void {
    this.#tracing?.leader.cancelled(requestId);
    this.#input(() => this.#raft.requestCancelled(requestId));
  }

  append(epoch: number, encode: (baseOffset: Offset) => Uint8Array, trace: TraceContext | undefined): Result<Appended> {
    const append = (): Result<Appended> => {
      const result = this.#raft.append(epoch, encode);
      // The effects of this input already include the Fetch responses with the batch.
      if (result.ok && trace !== undefined) this.#tracing?.leader.appended(result.value.lastOffset, trace);
      return result;
    };
    const appended = this.#call(() => this.#input(append));
    if (appended?.ok === true) this.#metrics.appended(appended.value);
    return appended ?? failure('NOT_CONTROLLER', 'this node is stopping');
  }

  upgradeKraftVersion(upgrade: KraftUpgrade): Result<void> {
    const upgraded = this.#call(() => this.#input(() => this.#raft.upgradeKraftVersion(upgrade)));
    return upgraded ?? failure('NOT_CONTROLLER', 'this node is stopping');
  }

  async confirmLeadership(epoch: number): Promise<Result<void>> {
    const { leadership } = this.#raft;
    if (this.#closed || leadership.role !== 'leader' || leadership.epoch !== epoch)
      return failure('NOT_CONTROLLER', `this node is not the leader of the metadata log in epoch ${epoch}`);
    // The state machine limits the timeout to controller.quorum.request.timeout.ms.
    const request = { type: 'readIndex', timeoutMs: Infinity } as const;
    return this.#confirmations.begin((id) => this.#call(() => this.#input(() => this.#raft.request(id, request))));
  }

  resign(epoch: number): void {
    this.#call(() => this.#input(() => this.#raft.resign(epoch)));
  }

  createSnapshot(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>> {
    return this.#snapshots.make(id, records);
  }

  subscribe(listener: MetadataLogListener): void {
    this.#delivery.add(listener);
    this.#delivery.runSoon();
  }

  leader(): LeaderInfo {
    const leader = leaderInfo(this.#leadership);
    const { foreignQuorum } = this.#contact;
    return foreignQuorum === undefined || this.#leadership.role === 'leader' ? leader : { ...leader, foreignQuorum };
  }

  identity(): ReplicaIdentity {
    const { nodeId: id, directoryId } = this.#options.driver;
    const { voters } = this.#raft;
    const isNodeIdTaken = voters.voter(id) !== undefined && !voters.includes({ id, directoryId });
    return { logId: this.#logId.value, isNodeIdTaken };
  }

  describe(): QuorumDescription {
    return quorumDescription(this.#raft.describe());
  }

  isHealthy(): boolean {
    if (this.#closed) return false;
    const { role, leaderId, epochStartOffset } = this.#leadership;
    if (role === 'leader') return (this.#highWatermark ?? 0) > (epochStartOffset ?? 0);
    return leaderId !== undefined && this.#contact.isRecent;
  }

  shutdown(timeoutMs: number): Promise<void> {
    if (this.#closed) return Promise.resolve();
    return new Promise((resolve) => {
      this.#onStopped = resolve;
      this.#tracing?.election.shuttingDown();
      this.#call(() => this.#input(() => this.#raft.shutdown(timeoutMs)));
    });
  }

  halt(): void {
    this.#closed = true;
    this.#timer.cancel();
    this.#snapshots.close();
    this.#connections.close();
    this.#queue.close();
    this.#delivery.close();
    this.#readAhead.close();
    this.#client.close();
    this.#confirmations.close();
    this.#options.service?.close();
    this.#tracing?.close();
    this.#onStopped?.();
  }

  async close(): Promise<void> {
    this.halt();
    await this.#queue.idle();
    await this.#flush.idle();
    await this.#snapshots.idle();
    await this.#logId.idle();
  }

  #call<T>(run: () => T): T {
    this.#callDepth++;
    try {
      return run();
    } finally {
      this.#callDepth--;
    }
  }

  #createReadAhead(): ReadAhead {
    const { driver, queue } = this.#options;
    return new ReadAhead({
      platform: driver.platform,
      connector: driver.connector,
      voters: () => this.#raft.voters.voters.flatMap(({ key, endpoint }) => (key.id === driver.nodeId ? [] : endpoint)),
      isBufferFull: () => queue.queuedBytes >= queue.bytesMax,
      waiting: () => this.#delivery.waiting(),
      onRead: () => this.#delivery.run(),
    });
  }

  #orderEffects(): EffectQueue {
    const { clock } = this.#options.driver.platform;
    return createEffectQueue({
      persist: async (state) => {
        this.#quorumState = state;
        const beganMs = clock.monotonicMs();
        this.#resignIfDeposed();
        await this.#readAhead.waitsFor(this.#options.persist(state, this.#raft.kraftVersion));
        this.#raft.stateStored(clock.monotonicMs() - beganMs);
      },
      carryOut: (effects) => this.#executeEffects(effects),
      onFatal: (error) => this.#fail(error),
    });
  }

  #mergeFlushes(): GroupFlush<LogFlush> {
    return createGroupFlush({
      flush: () => this.#readAhead.waitsFor(this.#options.log.flush()),
      onFlushed: (flush) => {
        this.#noteCommitted();
        this.#input(() => this.#raft.flushed(flush));
      },
      onFatal: (error) => this.#fail(error),
    });
  }

  #callPeers(raftLog: RaftLog): RaftClient {
    const { driver, queue, log } = this.#options;
    const { clock, timers, logger } = driver.platform;
    const options: Parameters<typeof createDiskAwareClient>[0] = {
      connector: driver.connector,
      clock,
      timers,
      logger,
      handlers: {
        onResponse: (request, received) => {
          const response = this.#contact.screen(received, request.request);
          this.#tracing?.responded(request, response);
          const endBefore = log.logEndOffset;
          const wasAhead = this.isAheadOfRecovery;
          this.#input(() => this.#raft.response(request.correlationId, response));
          if (this.isAheadOfRecovery && !wasAhead) this.#logAheadOfRecovery();
          if (log.logEndOffset < endBefore) this.#delivery.truncated(log.logEndOffset);
          this.#metrics.fetched(Math.max(0, log.logEndOffset - endBefore));
          if (response.type === 'fetch') this.#options.onFetched(response, request.endpoint);
        },
        onFailure: (request, reason) => {
          this.#tracing?.election.failed(request, reason);
          this.#input(() => this.#raft.requestFailed(request.correlationId, reason));
        },
        onPeerSuspected: (nodeId) => {
          this.#tracing?.election.peerSuspected(nodeId);
          this.#input(() => this.#raft.peerSuspected(nodeId));
        },
      },
    };
    return createDiskAwareClient(options, { queue, log, raftLog, onFatal: (error) => this.#fail(error) });
  }

  #logAheadOfRecovery(): void {
    const { driver, log } = this.#options;
    driver.platform.logger.error(
      'this node has newer metadata than the recovered quorum; it keeps its metadata log and gets no updates',
      {
        directory: log.dir,
        logEndOffset: log.logEndOffset,
        lastEpoch: log.latestEpoch,
        action: 'see "A node has newer metadata than the recovered quorum" in the manual page on disaster recovery',
      },
    );
  }

  #measure(): RaftMetrics {
    const { driver, queue, log } = this.#options;
    return new RaftMetrics(driver.platform, {
      isObserver: driver.role === 'observer',
      leadership: () => this.#leadership,
      highWatermark: () => this.#highWatermark,
      logEndOffset: () => log.logEndOffset,
      logEndEpoch: () => log.latestEpoch,
      votedId: () => this.#quorumState.votedId,
      hasForeignQuorum: () => this.leader().foreignQuorum !== undefined,
      stalledDiskResignations: () => this.#raft.stalledDiskResignations,
      oldestWriteAgeMs: () => queue.waitedMs,
      voterCount: () => this.#raft.voters.ids.length,
      isAheadOfRecovery: () => this.isAheadOfRecovery,
    });
  }

  #manageSnapshots(): SnapshotManager {
    const { driver, log, snapshots } = this.#options;
    return new SnapshotManager({
      platform: driver.platform,
      log,
      snapshots,
      raft: this.#raft,
      mayFetchAgain: this.#options.mayFetchAgain,
      retention: { ...DEFAULT_METADATA_RETENTION, ...driver.retention },
      onInstalled: (id, isInstalled) =>
        this.#input(() => (isInstalled ? this.#raft.snapshotInstalled(id) : this.#raft.snapshotRejected(id))),
      onFatal: (error) => this.#fail(error),
    });
  }

  /** Passes one event to the state machine and queues its effects. Returns undefined if the pump has stopped. */
  #input<T>(handle: () => T): T | undefined {
    if (this.#closed) return undefined;
    try {
      const resignations = this.#raft.stalledDiskResignations;
      const result = handle();
      this.#logId.logChanged();
      if (this.#raft.stalledDiskResignations > resignations) {
        const { driver, log } = this.#options;
        driver.platform.logger.warn('resigning because the disk of the metadata log has stalled', {
          directory: log.dir,
        });
      }
      const effects = this.#raft.takeEffects();
      if (effects.leadership !== undefined) this.#tracing?.entered(effects.leadership, this.#options.log.logEndOffset);
      this.#timer.set(effects.nextTickMs);
      this.#queue.push(this.#inForm(effects));
      this.#readAhead.check();
      return result;
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  /** With static voters, rewrites quorum-state when kraft.version changes, because its format changes too (KIP-853). */
  #inForm(effects: RaftEffects): RaftEffects {
    const { kraftVersion } = this.#raft;
    const isOtherForm = kraftVersion !== this.#writtenVersion && this.#options.bootstrap.source === 'static';
    this.#writtenVersion = kraftVersion;
    this.#wantedState = effects.persist ?? this.#wantedState;
    return isOtherForm ? { ...effects, persist: this.#wantedState } : effects;
  }

  #executeEffects(effects: RaftEffects): void {
    this.#sendOut(effects);
    if (effects.flush !== undefined) this.#flush.request(effects.flush);
    if (effects.installSnapshot !== undefined) this.#snapshots.install(effects.installSnapshot);
    if (effects.leadership !== undefined) this.#enter(effects.leadership);
    if (effects.highWatermark !== undefined) {
      this.#highWatermark = effects.highWatermark;
      if (effects.highWatermark > 0) this.#logId.firstBatchCommitted();
      this.#metrics.committed(effects.highWatermark);
      this.#tracing?.committed(effects.highWatermark);
      this.#noteCommitted();
      this.#delivery.committed(effects.highWatermark);
    }
    if (effects.stopped) this.#onStopped?.();
    if (effects.leadership !== undefined || effects.highWatermark !== undefined) this.#notifyListeners();
  }

  /**
   * Reports the end of a leadership at once, although the next role waits for the write of quorum-state. While its disk is
   * stalled or full, a deposed controller would otherwise stay active beside its successor.
   */
  #resignIfDeposed(): void {
    const { role, epoch } = this.#leadership;
    if (role !== 'leader' || this.#ledEpoch === epoch) return;
    this.#enter({
      role: 'resigned',
      epoch,
      leaderId: undefined,
      leaderEndpoint: undefined,
      epochStartOffset: undefined,
    });
    this.#notifyListeners();
  }

  #notifyListeners(): void {
    if (this.#callDepth > 0) this.#delivery.runSoon();
    else this.#delivery.run();
  }

  #sendOut(effects: RaftEffects): void {
    const tracing = this.#tracing;
    for (const each of effects.responses) {
      if (this.#confirmations.complete(each)) continue;
      this.#reads.complete(each.response, (complete) => {
        const response = this.#withLogId({ ...each, response: complete });
        if (!this.#closed) this.#options.service?.respond(tracing?.responding(response) ?? response);
      });
    }
    for (const request of effects.requests) this.#client.send(tracing?.sending(request) ?? request);
  }

  #withLogId(outgoing: OutgoingResponse): OutgoingResponse {
    const { response } = outgoing;
    return response.type === 'fetch' ? { ...outgoing, response: this.#logId.addTo(response) } : outgoing;
  }

  /** Advances the committed mark to the offset that is both committed and on this disk. */
  #noteCommitted(): void {
    const { mark, log, driver } = this.#options;
    // An observer's mark syncs the log before it is written.
    const stored = driver.role === 'observer' ? log.logEndOffset : log.recoveryPoint;
    mark?.note(minOffset(this.#highWatermark ?? ZERO_OFFSET, stored));
  }

  #enter(leadership: Leadership): void {
    const { role, epoch, leaderId } = leadership;
    if (role !== this.#leadership.role || epoch !== this.#leadership.epoch) {
      this.#options.driver.platform.logger.info('raft role changed', { role, epoch, leaderId });
    }
    this.#leadership = leadership;
    this.#metrics.entered(leadership);
    this.#tracing?.announced(leadership);
    this.#delivery.leadership(leadership);
  }

  #otherVoters(): readonly Voter[] {
    const { nodeId, directoryId } = this.#options.driver;
    const { voters } = this.#raft;
    if (!voters.includes({ id: nodeId, directoryId })) return [];
    return voters.voters.filter(({ key }) => key.id !== nodeId);
  }

  #fail(error: unknown): void {
    if (this.#closed) return;
    this.halt();
    this.#options.onFatal(error);
  }
}

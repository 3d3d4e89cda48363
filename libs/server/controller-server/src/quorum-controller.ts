import {
  abortRecords,
  bootstrapRecords,
  BrokerSessions,
  controllerDefaults,
  decide,
  kraftVersionRecords,
  metadataVersionRecords,
  scramSecretRecords,
} from '@milena/controller';
import type { ControllerDefaults, Decision } from '@milena/controller';
import type { LeaderInfo } from '@milena/controller-client';
import { createDelta, decodeMetadataBatch, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { KeyCounts, randomUuid, runFirstStep, ZERO_OFFSET, type Offset, type Result, type Steps } from '@milena/model';
import type { ChannelFailure, TraceContext } from '@milena/platform';
import { applySpan, type CommittedBatch, type MetadataLogListener, type MetadataSnapshot } from '@milena/raft-driver';
import { ReplicatedState } from '@milena/replicated-state';
import type { ActingController, RequestOptions } from './acting-controller';
import { RequestFence } from './admin/request-fence';
import { BalanceDriver } from './balancing/balance-driver';
import { BrokerFencing } from './broker-fencing';
import { ConsentHandover } from './consent-handover';
import { ControllerRegistrar } from './controller-registrar';
import { CONTROLLER_LIMITS, type ControllerServerOptions } from './controller-server-options';
import { ElectionWait } from './election-wait';
import { LeaderBalancer } from './leader-balancer';
import { LeaderRecovery } from './leader-recovery';
import { logUncleanElections } from './log-unclean-elections';
import { imageOfSnapshot, metadataStateMachine } from './metadata-state-machine';
import { MigrationControlManager } from './migration/migration-control-manager';
import { LinkChangeDriver } from './mirror/link-change-driver';
import { NoOpRecordWriter } from './no-op-record-writer';
import { PartitionSweeper, type SweepOrigin } from './partition-sweeper';
import { readBootstrapMetadata } from './read-bootstrap-metadata';
import { traceChanges } from './tracing/change-spans';
import { eventTrace, type ControllerEvent } from './tracing/event-trace';
import { ZookeeperControlManager } from './znodes/zookeeper-control-manager';

/**
 * One controller of the quorum. As a standby it replays committed records. While its node leads the metadata log it is
 * the active controller: it handles requests, tracks broker sessions and fences dead brokers.
 */
export class QuorumController implements ActingController, MetadataLogListener {
  readonly onLocalReplayDone = undefined;
  readonly defaults: ControllerDefaults;
  readonly sessions: BrokerSessions;
  readonly fencing: BrokerFencing;
  readonly consentHandover = new ConsentHandover(this);
  readonly sweeper: PartitionSweeper;
  readonly electionWait: ElectionWait;
  readonly recovery: LeaderRecovery;
  readonly balancer: LeaderBalancer;
  readonly zookeeper: ZookeeperControlManager;
  readonly migration: MigrationControlManager;
  readonly balances: BalanceDriver;
  readonly linkChanges: LinkChangeDriver;
  readonly requestFence = new RequestFence();
  readonly #options: ControllerServerOptions;
  readonly #replicated: ReplicatedState<MetadataImage, MetadataRecord>;
  readonly #idleRecords: NoOpRecordWriter;
  readonly #registrar: ControllerRegistrar;
  /** The number of registration requests in progress, by broker id. */
  readonly #replaced = new KeyCounts<number>();
  #stopped = false;
  /** Whether the tasks that control the cluster run: while this controller is active, unless a migration suspends it. */
  #isControlling = false;
  /** Offset of the leader change record of this controller's latest leadership. */
  #epochStart = ZERO_OFFSET;
  /** End offset (exclusive) of what the log has delivered, including control batches. */
  #deliveredEnd = 0;
  #hasCaughtUp = false;
  #lastAppendMs = -Infinity;
  #uncleanElections = 0;
  #activations = 0;

  constructor(options: ControllerServerOptions) {
    const { server } = options.config;
    this.#options = options;
    this.defaults = controllerDefaults(server, options.supportedFeatures);
    this.sessions = new BrokerSessions(server.number('broker.session.timeout.ms'));
    this.fencing = new BrokerFencing(this);
    this.sweeper = new PartitionSweeper(this);
    this.recovery = new LeaderRecovery(this);
    this.balances = new BalanceDriver(this);
    this.linkChanges = new LinkChangeDriver(this);
    this.zookeeper = new ZookeeperControlManager(this);
    this.migration = new MigrationControlManager(this);
    this.electionWait = new ElectionWait({
      timers: options.platform.timers,
      maxMs: CONTROLLER_LIMITS.electionWaitMs,
      maxWaiting: CONTROLLER_LIMITS.parkedMax,
    });
    this.#registrar = new ControllerRegistrar(this, options);
    this.balancer = new LeaderBalancer(this, {
      isEnabled: server.boolean('auto.leader.rebalance.enable'),
      intervalMs: server.number('leader.imbalance.check.interval.seconds') * 1000,
      percentage: server.number('leader.imbalance.per.broker.percentage'),
    });
    this.#idleRecords = new NoOpRecordWriter(this, server.number('metadata.max.idle.interval.ms'));
    this.#replicated = new ReplicatedState({
      machine: metadataStateMachine(this.defaults.supportedFeatures, (image, delta, batch) => {
        this.migration.noteReplayed(image, delta);
        this.consentHandover.noteReplayed(batch);
      }),
      changeError: (image, records) => this.migration.changeError(image, records),
      log: options.metadataLog,
      // The next controller may still commit an appended change. NOT_CONTROLLER would make the caller apply it twice.
      failures: { notLeading: 'NOT_CONTROLLER', outcomeUnknown: 'REQUEST_TIMED_OUT' },
      timers: options.platform.timers,
      tracer: options.platform.tracer,
      maxParked: CONTROLLER_LIMITS.parkedMax,
    });
  }

  get options(): ControllerServerOptions {
    return this.#options;
  }

  /** The image that decisions are based on. On the active controller it includes uncommitted records. */
  get latestImage(): MetadataImage {
    return this.#replicated.latest;
  }

  /** The image as of the last committed batch. */
  get committedImage(): MetadataImage {
    return this.#replicated.committed;
  }

  /** The epoch of the metadata log in which this controller is the active one; undefined while it is not. */
  get epoch(): number | undefined {
    return this.#replicated.epoch;
  }

  get isActive(): boolean {
    return this.#replicated.epoch !== undefined;
  }

  /**
   * Whether this controller knows a leader and has caught up with the high watermark at least once. Until then it is
   * busy replaying and slow to vote. Meaningful only while its log is in contact with the leader.
   */
  get isReady(): boolean {
    const { metadataLog } = this.#options;
    const highWatermark = metadataLog.highWatermark();
    if (highWatermark === undefined || metadataLog.leader().leaderId === undefined) return false;
    this.#hasCaughtUp ||= this.#deliveredEnd >= highWatermark;
    return this.#hasCaughtUp;
  }

  /** The number of responses waiting for a commit. */
  get parked(): number {
    return this.#replicated.parked;
  }

  /** The number of unclean leader elections in records that this node appended. */
  get uncleanElections(): number {
    return this.#uncleanElections;
  }

  /** How often this node became the active controller. */
  get activations(): number {
    return this.#activations;
  }

  /** Time of this node's last append, on the clock of `nowMs`; -Infinity if there was none. */
  get lastAppendMs(): number {
    return this.#lastAppendMs;
  }

  /** The monotonic time in milliseconds. */
  nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }

  /**
   * Computes a decision on the latest image and responds once it is committed. See ReplicatedState.submit for the
   * errors.
   */
  submit<Response>(
    decideOn: (image: MetadataImage, after?: MetadataImage) => Decision<Response>,
    { operation, timeoutMs = CONTROLLER_LIMITS.commitWaitMs, event, ...origin }: RequestOptions,
  ): Promise<Result<Response>> {
    const before = this.latestImage;
    let decision: Decision<Response> | undefined;
    const decide = (image: MetadataImage, after?: MetadataImage): Decision<Response> =>
      (decision = decideOn(image, after));
    const outcome = this.#replicated.submit(decide, {
      operation,
      timeoutMs: Math.min(timeoutMs, CONTROLLER_LIMITS.commitWaitMsMax),
      startTrace: event?.start,
      ...origin,
    });
    event?.covers(outcome);
    if (decision === undefined) return outcome;
    const trace = origin.trace ?? event?.context;
    if (trace !== undefined && this.latestImage !== before) {
      const counts = traceChanges(this.#options.platform.tracer, trace, decision.records, outcome);
      event?.add(counts);
    }
    this.#noteDecided(decision, before, { trace: origin.trace, event });
    return outcome;
  }

  /** The images that `submit` would now pass to the decision of a call: those of its first execution, if it is a retry. */
  imagesFor(callId: string | undefined): { readonly before: MetadataImage; readonly after?: MetadataImage } {
    return this.#replicated.executed(callId) ?? { before: this.latestImage };
  }

  /** Submits a change that no request waits for. A failure is logged. With `event`, the change is traced. */
  submitInBackground(
    operation: string,
    decideOn: (image: MetadataImage) => Decision<unknown>,
    event?: ControllerEvent,
  ): void {
    const { platform, onFatal } = this.#options;
    this.submit(decideOn, { operation, event: event && eventTrace(platform.tracer, event) })
      .then((result) => {
        if (result.ok) return;
        const { code } = result.error;
        platform.logger.warn('failed to commit a background controller operation; continuing', { operation, code });
      })
      .catch(onFatal);
  }

  /** Suspends this controller until its leadership ends, or resumes it if `reason` is undefined. */
  suspend(reason: string | undefined): void {
    if (!this.isActive) return;
    this.migration.driverReason = reason;
    this.#updateControl();
  }

  /** Updates metrics and starts follow-up work after a decision, unless the log rejected its records. */
  #noteDecided(
    { records, unfinished }: Pick<Decision<unknown>, 'records' | 'unfinished'>,
    before: MetadataImage,
    origin: SweepOrigin,
  ): void {
    if (records.length > 0) {
      if (this.latestImage === before) return;
      this.#lastAppendMs = this.nowMs();
      if (this.latestImage.zkMigration !== before.zkMigration) this.#updateControl();
      if (this.#isControlling) this.recovery.noteAppended(records);
      this.fencing.noteAppended(records, before);
      this.balances.wake();
      this.#uncleanElections += logUncleanElections(this.#options.platform.logger, before, records);
    }
    if (unfinished !== undefined && this.#isControlling) this.sweeper.resume(unfinished, origin);
  }

  /** Whether a new incarnation of the broker is registering. The previous one must not be unfenced meanwhile. */
  isBeingReplaced(brokerId: number): boolean {
    return this.#replaced.has(brokerId);
  }

  /** Runs a registration, during which the broker's previous incarnation cannot be unfenced. */
  async replacing<T>(brokerId: number, register: () => Promise<T>): Promise<T> {
    this.#replaced.add(brokerId);
    try {
      return await register();
    } finally {
      this.#replaced.remove(brokerId);
    }
  }

  *onSnapshot(snapshot: MetadataSnapshot): Iterable<void> {
    const { logger } = this.#options.platform;
    const beganMs = this.nowMs();
    this.consentHandover.forget();
    this.#replicated.onSnapshot(yield* imageOfSnapshot(snapshot, this.defaults.supportedFeatures));
    logger.info('loaded a metadata snapshot', { ...snapshot.id, tookMs: Math.round(this.nowMs() - beganMs) });
  }

  onCommitted(batch: CommittedBatch): Steps | undefined {
    return runFirstStep(this.applyCommitted(batch));
  }

  /** The steps of `onCommitted`. */
  *applyCommitted(batch: CommittedBatch): Steps {
    if (!this.isActive) yield* createDelta(this.committedImage).prepare(decodeMetadataBatch(batch.records));
    // The active controller has its own spans of the same request.
    const span = this.isActive ? undefined : applySpan(this.#options.platform, batch);
    this.#replicated.onCommitted(batch);
    span?.end();
    this.migration.noteCommitted(batch);
    this.#registrar.maybeRegister();
  }

  onDelivered(end: Offset): void {
    this.#hasCaughtUp ||= end >= (this.#options.metadataLog.highWatermark() ?? Infinity);
    this.#deliveredEnd = end;
  }

  onLeader(epoch: number, startOffset: Offset, trace?: TraceContext): void {
    if (this.#stopped) return;
    const { logger } = this.#options.platform;
    this.#activations += 1;
    this.#replicated.onLeader(epoch);
    this.#epochStart = startOffset;
    // This controller does not know which requests its predecessors admitted.
    this.requestFence.reset(startOffset);
    logger.info('became the active controller', { epoch, startOffset, brokers: this.latestImage.brokers().length });
    this.#prepareLog(epoch);
    this.migration.start(epoch);
    this.#updateControl(trace);
    this.#idleRecords.start();
    this.#registrar.maybeRegister();
    this.migration.observer?.onActive(epoch);
  }

  onLeaderChange(leader: LeaderInfo): void {
    this.#options.platform.logger.debug('metadata log leader changed', { ...leader });
    this.#registrar.maybeRegister();
  }

  onCommittedLeaderChange(): void {}

  onElection(isOpen: boolean): void {
    this.electionWait.set(isOpen);
  }

  onResigned(epoch: number): void {
    this.#options.platform.logger.info('resigned as the active controller; pending requests fail', {
      epoch,
      parked: this.parked,
    });
    this.#deactivate();
  }

  onReplicaLost(replicaId: number, lost: ChannelFailure): void {
    if (this.#isControlling) this.fencing.streamLost(replicaId, lost);
  }

  /** Stops this controller from being or becoming active, and completes the pending requests. */
  stop(): void {
    this.#stopped = true;
    this.#registrar.close();
    this.#deactivate();
  }

  /** The first writes of a new active controller: aborts an open transaction and adds missing bootstrap records. */
  #prepareLog(epoch: number): void {
    const { logger, random } = this.#options.platform;
    if (abortRecords(this.latestImage).length > 0) {
      logger.warn('aborting a metadata transaction that a previous controller left open', { epoch });
      this.submitInBackground('abort transaction', (image) => decide(abortRecords(image), undefined));
    }
    if (metadataVersionRecords(this.latestImage).length > 0) {
      logger.warn('raising metadata.version to the lowest supported level; nodes of earlier versions will stop', {
        epoch,
      });
      this.submitInBackground('metadata version', (image) => decide(metadataVersionRecords(image), undefined));
    }
    const kraftVersion = this.#options.metadataLog.kraftVersion();
    const migration = this.migration.isEnabled && { migrationId: randomUuid((count) => random.bytes(count)) };
    const first = { ...readBootstrapMetadata(this.#options.bootstrapRecords ?? []), kraftVersion, ...migration };
    if (bootstrapRecords(this.latestImage, this.defaults, first).length > 0) {
      logger.info('writing the bootstrap records of a new cluster', { epoch, ...migration });
      this.submitInBackground('bootstrap', (image) => decide(bootstrapRecords(image, this.defaults, first), undefined));
    }
    // A previous controller may have upgraded kraft.version and died before copying it into the metadata.
    if (kraftVersionRecords(this.latestImage, kraftVersion).length > 0) {
      this.submitInBackground('kraft version', (image) => decide(kraftVersionRecords(image, kraftVersion), undefined));
    }
  }

  /** Starts or stops the tasks of the active controller that control the cluster, as the migration state requires. */
  #updateControl(trace?: TraceContext): void {
    if (this.migration.suspendedError() !== undefined) return this.#stopControl();
    if (this.#isControlling) return;
    this.#isControlling = true;
    this.sessions.restart(this.latestImage, this.nowMs());
    // Users created by `storage format` or by Apache Kafka exist without a SCRAM secret.
    const secret = scramSecretRecords(this.latestImage, (count) => this.#options.platform.random.bytes(count));
    if (secret.length > 0) this.submitInBackground('SCRAM secret', () => decide(secret, undefined));
    this.fencing.start(this.consentHandover.take(this.epoch));
    this.sweeper.begin(trace);
    this.balancer.start();
    this.recovery.start();
    this.balances.start();
    this.linkChanges.start();
    this.zookeeper.start(this.#epochStart);
  }

  #stopControl(): void {
    this.#isControlling = false;
    this.fencing.stop();
    this.sweeper.stop();
    this.balancer.stop();
    this.recovery.stop();
    this.balances.stop();
    this.linkChanges.stop();
    this.zookeeper.stop();
  }

  #deactivate(): void {
    const wasActive = this.isActive;
    this.#stopControl();
    this.#idleRecords.stop();
    this.migration.stop();
    this.#replicated.onResigned();
    if (wasActive) this.migration.observer?.onResigned();
  }
}

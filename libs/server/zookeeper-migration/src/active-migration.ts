import { decide, finalizeMigration } from '@milena/controller';
import type { ZkMigration } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { CallOrigin, Span } from '@milena/platform';
import { callTo } from '@milena/zookeeper';
import {
  checkMigration,
  decideClaim,
  migrationIn,
  openZnodes,
  type ClaimDecision,
  type MigrationCheck,
  type MigrationFacts,
  type MigrationZnodes,
} from '@milena/zookeeper-controller';
import {
  NodeSession,
  readCluster,
  readMigrationZnodes,
  type TracedChange,
  type ZookeeperAccess,
} from '@milena/zookeeper-controller-server';
import type { BrokerReadiness } from './broker-readiness';
import { DualWriter } from './dual-writer';
import { loadMetadata } from './load-metadata';
import type { MigrationDriverOptions } from './migration-driver-options';
import { WakeablePause } from './wakeable-pause';
import { WriteProgress } from './write-progress';

/** Pause between two rounds while the controller holds no claim. */
const ROUND_PAUSE_MS = 1_000;
/** While the migration waits, the pause is at least this multiple of the time that reading all znodes took. */
const CHECK_PAUSE_FACTOR = 10;
/** Bounds of the pause after a claim has ended, which doubles while claims keep ending: each uses a controller epoch. */
const RECLAIM_PAUSE_MS = { min: 50, max: 10_000 } as const;
const UNREADABLE =
  'failed to read from ZooKeeper; check that it is running, and the zookeeper.* keys of the controller';

/** What only ZooKeeper and the brokers can tell about a migration. */
export type ObservedFacts = Pick<
  MigrationFacts,
  'hasClaim' | 'isZookeeperDone' | 'check' | 'announcedBrokerIds' | 'unreachableBrokerIds' | 'problem'
>;

/** The facts before ZooKeeper has been read. */
export const NO_FACTS: ObservedFacts = {
  hasClaim: false,
  isZookeeperDone: false,
  announcedBrokerIds: [],
  unreachableBrokerIds: [],
};

/** A request to finalize the migration. */
interface Finalization {
  readonly principal: string;
  readonly origin: Pick<CallOrigin, 'trace'>;
  /** The monotonic time after which the caller no longer waits, so that the finalization must not begin. */
  readonly deadlineMs: number;
}

export interface ActiveMigrationOptions extends MigrationDriverOptions {
  readonly zookeeper: ZookeeperAccess;
  /** The Raft leader epoch in which this controller is active. */
  readonly kraftEpoch: number;
  readonly readiness: BrokerReadiness;
  /** Whether the facts allow the load to start. */
  readonly mayLoad: () => boolean;
  /** Called after `facts` has changed. */
  readonly onFacts: () => void;
}

/**
 * The migration during one KRaft leadership. It runs in rounds, each of which starts from the committed state and from
 * what ZooKeeper holds, so that one path recovers from every failure: read, claim, load if necessary, synchronize, write.
 */
export class ActiveMigration {
  readonly progress: WriteProgress;
  readonly #pause: WakeablePause;
  #facts = NO_FACTS;
  #session: NodeSession | undefined;
  #writer: DualWriter | undefined;
  #check: Promise<Result<MigrationCheck>> | undefined;
  #finalization: Finalization | undefined;
  #reclaimPauseMs: number = RECLAIM_PAUSE_MS.min;
  #isOver = false;

  constructor(private readonly options: ActiveMigrationOptions) {
    this.progress = new WriteProgress(options.platform.timers);
    this.#pause = new WakeablePause(options.platform.timers);
  }

  get facts(): ObservedFacts {
    return this.#facts;
  }

  get #migration(): ZkMigration {
    return this.options.controller.committedImage().zkMigration;
  }

  /** Runs until `close`, or until a finalized migration is marked in ZooKeeper. */
  async run(): Promise<void> {
    while (!this.#isOver) {
      // The state is NONE until the bootstrap records of a new quorum are committed.
      const pauseMs = this.#migration.state === 'NONE' ? ROUND_PAUSE_MS : await this.#round(this.#openSession());
      if (this.#facts.isZookeeperDone && this.#migration.state === 'POST_MIGRATION') return this.close();
      await this.#pause.wait(pauseMs);
    }
  }

  /** Starts the next round without delay. */
  wake(): void {
    this.#pause.wake();
  }

  /**
   * Starts to finalize the migration. /migration is marked before the commit: a quorum that was rolled back by force
   * cannot mark it, and a mark rules out that rollback.
   */
  finalize(finalization: Finalization): void {
    this.#finalization = finalization;
    this.#writer?.wake();
  }

  onCommitted(change: TracedChange): void {
    this.#writer?.add(change);
    const { changedControllers } = change.delta;
    if (change.delta.hasChanged('zkMigration') || changedControllers.size > 0) this.wake();
  }

  /**
   * Reads all of the cluster's znodes and checks them. A call joins the check that is in progress, because callers
   * retry after five seconds, and a large cluster takes longer.
   */
  check(): Promise<Result<MigrationCheck>> {
    return (this.#check ??= this.#readAndCheck().finally(() => (this.#check = undefined)));
  }

  async #readAndCheck(): Promise<Result<MigrationCheck>> {
    const { clusterId, metadataLog, controller } = this.options;
    const session = this.#session;
    const znodes = session && (await readMigrationZnodes(session));
    const cluster = session && znodes && (await readCluster(session));
    if (znodes === undefined || cluster === undefined) return failure('REQUEST_TIMED_OUT', UNREADABLE);
    const controllers = [...metadataLog.describe().voters, ...controller.committedImage().controllers()];
    const controllerIds = [...new Set(controllers.map(({ id }) => id))];
    const quorum = { clusterId, migrationId: this.#migration.migrationId, controllerIds };
    return success(checkMigration({ znodes, cluster, quorum }));
  }

  async close(): Promise<void> {
    this.#isOver = true;
    this.progress.close();
    this.#writer?.end('this node is no longer the active controller');
    this.wake();
    await this.#session?.close();
  }

  #openSession(): NodeSession {
    const { zookeeper, platform } = this.options;
    if (this.#session?.isOver !== false) this.#session = new NodeSession({ ...zookeeper, platform });
    return this.#session;
  }

  /** Resolves to the pause before the next round, in milliseconds. */
  async #round(session: NodeSession): Promise<number> {
    const { controller, platform, nodeId, kraftEpoch, zookeeper } = this.options;
    const znodes = await readMigrationZnodes(session);
    const { state, migrationId } = this.#migration;
    if (this.#isOver || state === 'NONE') return 0;
    if (znodes === undefined) return this.#waitFor(UNREADABLE);
    const { acl = openZnodes } = zookeeper;
    const claimant = { state, migrationId, controllerId: nodeId, kraftEpoch, acl };
    const decision = decideClaim(znodes, { ...claimant, timestampMs: platform.clock.wallMs() });
    this.#noteZnodes(znodes, decision);
    controller.suspend(decision.kind === 'ABANDONED' ? decision.reason : undefined);
    if (decision.kind === 'DONE') return ROUND_PAUSE_MS;
    if (decision.kind !== 'CLAIM') return this.#waitFor(decision.reason);
    // Once a controller of this quorum has claimed the cluster, the brokers have no other controller.
    if (state === 'PRE_MIGRATION' && !this.#facts.hasClaim) {
      const pauseMs = await this.#examine();
      if (pauseMs !== undefined) return pauseMs;
    }
    // A deposed controller cannot commit, so it does not disturb its successor or claim a cluster that was rolled back.
    const isLeader = await controller.submit(() => decide([{ type: 'NoOpRecord' }], true), { operation: 'claim' });
    if (this.#isOver || this.#migration.state !== state) return 0;
    return isLeader.ok ? this.#claim(session, decision) : ROUND_PAUSE_MS;
  }

  #noteZnodes(znodes: MigrationZnodes, { kind }: ClaimDecision): void {
    const body = migrationIn(znodes);
    const hasClaim = body?.migrationId === this.#migration.migrationId;
    if (hasClaim) this.progress.advance(body.metadataOffset);
    if (kind === 'DONE') this.#note({ ...NO_FACTS, isZookeeperDone: true });
    else this.#note({ ...this.#facts, hasClaim, isZookeeperDone: false });
  }

  /** Checks the znodes and the brokers. Resolves to undefined if the load may start, else to the pause before a retry. */
  async #examine(): Promise<number | undefined> {
    const { platform, readiness, mayLoad } = this.options;
    const beganMs = platform.clock.monotonicMs();
    const check = await this.check();
    if (!check.ok) return this.#waitFor(check.error.message);
    const tookMs = platform.clock.monotonicMs() - beganMs;
    this.#note({ ...NO_FACTS, check: check.value, ...(await readiness.examine(check.value.liveBrokers)) });
    return mayLoad() ? undefined : Math.max(ROUND_PAUSE_MS, CHECK_PAUSE_FACTOR * tookMs);
  }

  /** Claims the cluster and acts under that claim. Resolves to the pause before the next round. */
  async #claim(session: NodeSession, { multi, claim }: Extract<ClaimDecision, { kind: 'CLAIM' }>): Promise<number> {
    const { logger, tracer, clock } = this.options.platform;
    const { state } = this.#migration;
    const beganMs = clock.monotonicMs();
    const attributes = { 'milena.node.id': this.options.nodeId, 'milena.controller.epoch': claim.epoch };
    const span = tracer.startSpan('claim controller role', { attributes });
    const isFinalizing = (): boolean =>
      this.#migration.state === 'MIGRATION' && clock.monotonicMs() < (this.#finalization?.deadlineMs ?? -Infinity);
    const writer = new DualWriter(this.options, { session, claim, progress: this.progress, isFinalizing });
    this.#writer = writer;
    const claimed = await session.request(callTo.transaction(multi));
    if (claimed.ok) {
      logger.info('claimed the controller role in ZooKeeper', { epoch: claim.epoch, state });
      this.#note({ ...this.#facts, hasClaim: true, problem: undefined });
      await this.#takeOver(session, writer, span);
    } else
      writer.end(`failed to claim the controller role: ${claimed.error} at ${multi.steps[claimed.step ?? 0]?.path}`);
    span.end(writer.isOver ? 'the claim ended' : undefined);
    const { isMarkedAsFinalized } = await writer.writeChanges();
    if (isMarkedAsFinalized) return this.#commitFinalization();
    if (this.#migration.state === 'ROLLED_BACK' && (await writer.release()))
      logger.info('gave the controller role back to the brokers in ZooKeeper mode', { epoch: claim.epoch });
    const hasFailed = writer.isOver;
    writer.end('the migration has ended');
    if (!hasFailed) return 0;
    this.#waitFor(await writer.over);
    const { min, max } = RECLAIM_PAUSE_MS;
    this.#reclaimPauseMs = clock.monotonicMs() - beganMs > max ? min : Math.min(max, 2 * this.#reclaimPauseMs);
    return this.#reclaimPauseMs;
  }

  /** If the commit fails, the claim of the next round removes the mark. Resolves to the pause before that round. */
  async #commitFinalization(): Promise<number> {
    const { controller, platform } = this.options;
    const request = this.#finalization;
    this.#finalization = undefined;
    // In a later leadership of this node, the mark may have been removed already.
    if (this.#isOver || request === undefined) return 0;
    const operation = 'finalize migration';
    const decided = await controller.submit(finalizeMigration, { operation, ...request.origin });
    if (decided.ok && decided.value.ok)
      platform.logger.info('committed the end of the migration to KRaft', { operation, principal: request.principal });
    return 0;
  }

  /** Makes the metadata log and ZooKeeper agree, or ends the writer. */
  async #takeOver(session: NodeSession, writer: DualWriter, { context: trace }: Span): Promise<void> {
    const { state, wasLoaded = false } = this.#migration;
    // The image of a rollback before the load is empty: writing it would delete every topic.
    if (state === 'POST_MIGRATION' || (state === 'ROLLED_BACK' && !wasLoaded)) return;
    const reading = this.options.platform.tracer.startSpan('read metadata from ZooKeeper', { parent: trace });
    const cluster = await readCluster(session);
    reading.end(cluster === undefined ? 'failed to read from ZooKeeper' : undefined);
    if (cluster === undefined || writer.isOver) return writer.end(UNREADABLE);
    if (state === 'PRE_MIGRATION') {
      const loaded = await loadMetadata(this.options, cluster, trace === undefined ? {} : { trace });
      if (!loaded.ok) return writer.end(`failed to load the metadata from ZooKeeper: ${loaded.error.message}`);
    }
    await writer.synchronize(cluster, trace);
  }

  /** Reports a problem, and returns the pause before the next round. */
  #waitFor(problem: string): number {
    if (!this.#isOver && problem !== this.#facts.problem)
      this.options.platform.logger.error('failed to continue the migration to KRaft; retrying', { problem });
    this.#note({ ...this.#facts, problem });
    return ROUND_PAUSE_MS;
  }

  #note(facts: ObservedFacts): void {
    this.#facts = facts;
    if (!this.#isOver) this.options.onFacts();
  }
}

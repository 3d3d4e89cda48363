import { controllerDefaults } from '@milena/controller';
import { createDelta, emptyImage, type MetadataImage } from '@milena/metadata';
import type { TraceContext } from '@milena/platform';
import { callTo } from '@milena/zookeeper';
import {
  dualWrites,
  finalizationMulti,
  holdsClaim,
  MIGRATION_PATH,
  progressWrite,
  releaseMulti,
  syncWrites,
  type ClusterZnodes,
  type MigrationClaim,
} from '@milena/zookeeper-controller';
import {
  AllPushes,
  FencedWriter,
  followLiveBrokers,
  purgeNotifications,
  readMigrationZnodes,
  type NodeSession,
  type TracedChange,
} from '@milena/zookeeper-controller-server';
import type { MigrationDriverOptions } from './migration-driver-options';
import { WakeablePause } from './wakeable-pause';
import type { WriteProgress } from './write-progress';

/** Maximum number of committed changes that wait to be written. Beyond it, comparing with ZooKeeper is cheaper. */
const BACKLOG_MAX = 10_000;
/** Interval between the checks that /controller and /migration are still as the claim left them. */
const RECHECK_MS = 1_000;

/** A successful claim, and the session and counters to write with. */
export interface ClaimedCluster {
  readonly session: NodeSession;
  readonly claim: MigrationClaim;
  readonly progress: WriteProgress;
  /** Whether a request to finalize the migration is waiting. */
  readonly isFinalizing: () => boolean;
}

/**
 * The KRaft controller's work under one claim: it writes each committed change to ZooKeeper, and then pushes it to the
 * brokers in ZooKeeper mode. Any failure ends it; the controller then claims again.
 */
export class DualWriter extends FencedWriter {
  readonly #pushes: AllPushes;
  readonly #pause: WakeablePause;
  /** The changes after the image that `synchronize` took; undefined before that. */
  #backlog: TracedChange[] | undefined;
  #lastWritten = emptyImage.provenance;

  constructor(
    private readonly driver: MigrationDriverOptions,
    private readonly claimed: ClaimedCluster,
  ) {
    const { platform, connector, nodeId, server } = driver;
    super(platform.tracer, claimed.session, claimed.claim.version);
    this.#pause = new WakeablePause(platform.timers);
    this.#pushes = new AllPushes({
      platform,
      connector,
      controllerId: nodeId,
      controllerEpoch: claimed.claim.epoch,
      listenerName: server.string('inter.broker.listener.name'),
      onRejected: ({ message }) => this.end(`a broker rejected a metadata push: ${message}`),
      isKraftController: true,
    });
  }

  /** Queues a committed change. */
  add(change: TracedChange): void {
    if (this.#backlog === undefined) return;
    if (this.#backlog.push(change) > BACKLOG_MAX) this.end('too many changes are waiting to be written to ZooKeeper');
    this.#pause.wake();
  }

  /** Makes `writeChanges` check at once whether the migration is being finalized. */
  wake(): void {
    this.#pause.wake();
  }

  override end(reason: string): void {
    super.end(reason);
    this.#backlog = undefined;
    this.#pushes.close();
    this.#pause.wake();
  }

  /** Writes the difference between `cluster`, read after the claim, and the committed image. Then pushes that image. */
  async synchronize(cluster: ClusterZnodes, trace: TraceContext | undefined): Promise<void> {
    if (this.isOver) return;
    const { controller, platform } = this.driver;
    const { claim, progress } = this.claimed;
    const image = controller.committedImage();
    const beganMs = platform.clock.monotonicMs();
    this.#backlog = [];
    const groups = [...syncWrites(image, cluster, claim.context), progressWrite(claim, image.provenance)];
    if (!(await this.write(groups, trace === undefined ? [] : [trace]))) return;
    progress.snapshotMs = platform.clock.monotonicMs() - beganMs;
    this.#written({ delta: createDelta(image), image, ...(trace === undefined ? {} : { trace }) });
  }

  /**
   * Writes and pushes the committed changes until the writer ends, or the migration has ended and all are written, or
   * it has marked /migration for a requested finalization.
   */
  async writeChanges(): Promise<{ readonly isMarkedAsFinalized: boolean }> {
    this.#startDuties();
    while (this.#backlog !== undefined) {
      if (this.claimed.isFinalizing()) return { isMarkedAsFinalized: await this.#markAsFinalized() };
      if (this.#backlog.length > 0) await this.#writeAll(this.#backlog.splice(0));
      else if (isMigrating(this.driver.controller.committedImage())) await this.#pause.wait(RECHECK_MS);
      else break;
    }
    return { isMarkedAsFinalized: false };
  }

  /** Deletes /controller and /migration, so that the brokers elect a controller. Returns whether that succeeded. */
  async release(): Promise<boolean> {
    if (this.isOver) return false;
    const { session, claim } = this.claimed;
    const released = await session.request(callTo.transaction(releaseMulti(claim)));
    if (!released.ok) this.end(`failed to delete /controller and /migration: ${released.error}`);
    return released.ok;
  }

  async #markAsFinalized(): Promise<boolean> {
    const { session, claim } = this.claimed;
    const marked = await session.request(callTo.transaction(finalizationMulti(claim, this.#lastWritten)));
    this.end(
      marked.ok ? 'the migration is being finalized' : `failed to mark /migration as finalized: ${marked.error}`,
    );
    return marked.ok;
  }

  async #writeAll(changes: readonly TracedChange[]): Promise<void> {
    const { clock } = this.driver.platform;
    const { claim, progress } = this.claimed;
    const beganMs = clock.monotonicMs();
    const groups = changes.flatMap((change) => [...dualWrites(change, claim.context)]);
    const last = changes.at(-1);
    // No-op records must not keep an idle ZooKeeper writing.
    if (last !== undefined && groups.some(({ length }) => length > 0)) {
      const causes = changes.flatMap(({ trace }) => (trace === undefined ? [] : [trace]));
      if (!(await this.write([...groups, progressWrite(claim, last.image.provenance)], causes))) return;
      progress.deltaMs = clock.monotonicMs() - beganMs;
    }
    for (const change of changes) this.#written(change);
  }

  #written(change: TracedChange): void {
    this.#lastWritten = change.image.provenance;
    this.claimed.progress.advance(change.image.provenance.offset);
    if (!this.isOver && isMigrating(change.image)) this.#pushes.push(change);
  }

  /** Starts the tasks that run beside the writes. */
  #startDuties(): void {
    const { controller, server, platform, onFatal } = this.driver;
    const { session } = this.claimed;
    if (this.isOver || !isMigrating(controller.latestImage())) return;
    const common = { session, controller, logger: platform.logger, defaults: controllerDefaults(server, []) };
    followLiveBrokers({ ...common, leadership: this, isKraftController: true }).catch(onFatal);
    purgeNotifications(session, this).catch(onFatal);
    this.#watchClaim().catch(onFatal);
  }

  /** Notices a deleted /controller or a forced rollback even if there is nothing to write. */
  async #watchClaim(): Promise<void> {
    const { session, claim } = this.claimed;
    while (!this.isOver) {
      const znodes = await readMigrationZnodes(session);
      if (znodes === undefined) this.end('failed to read /controller and /migration from ZooKeeper');
      else if (!holdsClaim(znodes, claim)) this.end('/controller, /controller_epoch or /migration has changed');
      else await session.changed(MIGRATION_PATH, RECHECK_MS);
    }
  }
}

function isMigrating({ zkMigration }: MetadataImage): boolean {
  return zkMigration.state === 'MIGRATION';
}

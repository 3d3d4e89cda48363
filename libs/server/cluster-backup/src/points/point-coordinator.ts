import { emptyImage, remoteStorageBroker, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';
import { BackgroundTask, Waiters } from '@milena/platform';
import { isPointOverdue } from '@milena/recovery-points';
import type { BackupHolds } from '@milena/remote-log-manager';
import type { BackupContext } from '../backup-context';
import type { BackupMetrics } from '../backup/backup-metrics';
import { deleteExpiredPoints, sweepSegments } from './delete-expired';
import { makePoint } from './make-point';
import type { PointCatalog } from './point-catalog';

/** How often a broker checks whether it has become the coordinator. */
const CHECK_INTERVAL_MS = 5_000;
const BACKOFF = { initialMs: 500, maxMs: 10_000 };
/** Fewer failures in a row, or a shorter wait, are normal during a change of leader, and are not reported. */
const QUIET_FAILURES = 5;
const QUIET_WAIT_MS = 30_000;
const METADATA_WAIT_MS = 10_000;
const SWEEPS_PER_RETENTION = 24;
/** Without a new point, garbage stays for the retention of points, but at least for this many intervals. */
const HOLD_INTERVALS_MIN = 12;

interface Parts {
  readonly catalog: PointCatalog;
  readonly metrics: BackupMetrics;
  /** Why this broker makes no backups; undefined if it makes them. */
  readonly suspendedReason: () => string | undefined;
}

/** Makes the recovery points and deletes the expired ones, while this broker is the `remoteStorageBroker` (decision 99). */
export class PointCoordinator implements BackupHolds {
  /** The number of unprotected topics at this broker's last point; -1 before that. */
  unprotectedCount = -1;
  readonly #intervalMs: number;
  readonly #retentionMs: number;
  readonly #task: BackgroundTask;
  #image = emptyImage;
  readonly #imageChanged = new Waiters<() => boolean>();
  /** The number of requests for a point, and how many of them preceded the last complete point. */
  #requests = 0;
  #servedRequests = 0;
  readonly #creations = new Waiters<number>();
  #failures = 0;
  #isCleanupFailing = false;
  /** Why the last attempt has failed, or what the one in progress waits for; empty after a success. */
  #obstacle = '';
  /** Monotonic times: since when this broker coordinates, and when it began the attempt in progress and the last sweep. */
  #sinceMs = 0;
  #attemptMs = Infinity;
  #sweepMs = -Infinity;

  constructor(
    private readonly context: BackupContext,
    private readonly parts: Parts,
  ) {
    const { config, platform, signal } = context;
    this.#intervalMs = config.server.number('remote.log.backup.interval.ms');
    this.#retentionMs = config.server.number('remote.log.backup.retention.ms');
    this.#task = new BackgroundTask(platform, { name: 'recovery-point', run: () => this.#run(), backoff: BACKOFF });
    signal.addEventListener('abort', () => {
      this.#task.close();
      this.#imageChanged.expire();
      this.#creations.expire();
    });
  }

  get isCoordinator(): boolean {
    const isElected = remoteStorageBroker(this.#image) === this.context.config.nodeId;
    return isElected && this.parts.suspendedReason() === undefined && !this.#task.isClosed;
  }

  /** The time of the newest point, in milliseconds since 1970; undefined if there is none. */
  get pointMs(): number | undefined {
    const { complete = 0, timeMs } = this.#image.remoteStorage?.recoveryPoints ?? {};
    return complete === 0 ? undefined : timeMs;
  }

  get isOverdue(): boolean {
    const { clock } = this.context.platform;
    const ageMs = this.pointMs === undefined ? clock.monotonicMs() - this.#sinceMs : clock.wallMs() - this.pointMs;
    return isPointOverdue(ageMs, this.#intervalMs);
  }

  /** What has long kept the next point from completing; empty if nothing has. */
  get problem(): string {
    const waitMs = this.context.platform.clock.monotonicMs() - this.#attemptMs;
    return this.isCoordinator && (this.#failures >= QUIET_FAILURES || waitMs > QUIET_WAIT_MS) ? this.#obstacle : '';
  }

  /** Applies a new image, after the replicas and the writer of the parts have. */
  apply(image: MetadataImage): void {
    const isFirst = this.#image === emptyImage;
    this.#image = image;
    if (!this.isCoordinator || isFirst) this.#sinceMs = this.context.platform.clock.monotonicMs();
    this.#imageChanged.wake((isReached) => isReached());
    if (isFirst && this.#intervalMs > 0) this.#task.trigger(Math.min(this.#intervalMs, CHECK_INTERVAL_MS));
  }

  /** Has a point made now, unless another broker coordinates them. */
  request(): void {
    if (!this.isCoordinator) return;
    this.#requests += 1;
    void this.#task.runNow();
  }

  /** Handles CreateRecoveryPoint. */
  async create(waitMs: number): Promise<Result<Record<string, never>>> {
    const { config, platform } = this.context;
    const notCoordinator = `Broker ${config.nodeId} does not coordinate the recovery points. Repeat the command.`;
    if (!this.isCoordinator) return failure('NOT_COORDINATOR', this.parts.suspendedReason() ?? notCoordinator);
    const request = this.#requests + 1;
    const ended = waitMs === 0 ? undefined : this.#creations.wait(platform.timers, waitMs, request);
    this.request();
    const hasEnded = await ended;
    if (hasEnded === undefined || this.#servedRequests >= request) return success({});
    if (!hasEnded)
      return failure('REQUEST_TIMED_OUT', `The recovery point is not complete yet. ${this.#obstacle}`.trim());
    if (!this.isCoordinator) return failure('NOT_COORDINATOR', notCoordinator);
    return failure('KAFKA_STORAGE_ERROR', this.#obstacle);
  }

  /** A point refers only to what was committed after it began, so one that begins later does not need the garbage. */
  holdGarbage(): () => boolean {
    const { clock } = this.context.platform;
    const points = () => this.context.image().remoteStorage?.recoveryPoints;
    const begun = points()?.begun;
    if (this.#intervalMs < 0 || begun === undefined) return () => false;
    const untilMs = clock.monotonicMs() + Math.max(this.#retentionMs, HOLD_INTERVALS_MIN * this.#intervalMs);
    return () => (points()?.complete ?? 0) <= begun && clock.monotonicMs() < untilMs;
  }

  holdsDeletedTopic(topicId: Uuid): boolean {
    const { catalog } = this.parts;
    // A restore in progress needs the tombstone gone, to restore the topic again. It deletes no object.
    if (this.#intervalMs < 0 || this.context.image().restore?.isComplete === false) return false;
    return !catalog.purged.has(topicId) && !catalog.hasExpired(topicId);
  }

  /** The time until the next point is due. A wall clock that was set back must not delay it. */
  get #dueInMs(): number {
    if (this.#requests > this.#servedRequests || this.pointMs === undefined) return 0;
    return this.#intervalMs - Math.abs(this.context.platform.clock.wallMs() - this.pointMs);
  }

  async #run(): Promise<void> {
    if (this.isCoordinator && this.#dueInMs <= 0) await this.#attempt();
    if (!this.isCoordinator) {
      this.#failures = 0;
      this.#creations.wake();
    }
    const checkMs = Math.min(this.#intervalMs, CHECK_INTERVAL_MS);
    this.#task.trigger(this.isCoordinator ? Math.min(checkMs, Math.max(0, this.#dueInMs)) : checkMs);
  }

  async #attempt(): Promise<void> {
    const { clock, logger } = this.context.platform;
    const requests = this.#requests;
    this.#attemptMs = clock.monotonicMs();
    const broken = [...this.parts.catalog.broken];
    const made = await makePoint(this.context, {
      ...this.parts,
      failures: this.#failures,
      isCoordinator: () => this.isCoordinator,
      imageWith: (isReached) => this.#imageWith(isReached),
      onWaiting: (message) => (this.#obstacle = message),
    });
    this.#attemptMs = Infinity;
    if (!made.ok) return this.#failed(made.error.message);
    if (this.#failures >= QUIET_FAILURES) logger.info('making recovery points again');
    for (const key of broken) this.parts.catalog.broken.delete(key);
    this.unprotectedCount = made.value;
    this.#failures = 0;
    this.#obstacle = '';
    this.#servedRequests = requests;
    this.#creations.wake((request) => request <= requests);
    await this.#cleanUp();
  }

  #failed(message: string): void {
    if (!this.isCoordinator) return;
    this.#obstacle = `Failed to make a recovery point. ${message}`;
    this.#failures += 1;
    this.#task.fail(message);
    this.parts.metrics.errors.add(1);
    if (this.#failures === QUIET_FAILURES)
      this.context.platform.logger.warn('failed to make recovery point; retrying', { error: message });
    if (this.#failures >= QUIET_FAILURES) this.#creations.wake();
  }

  async #imageWith(isReached: (image: MetadataImage) => boolean): Promise<MetadataImage | undefined> {
    if (!isReached(this.#image))
      await this.#imageChanged.wait(this.context.platform.timers, METADATA_WAIT_MS, () => isReached(this.#image));
    return isReached(this.#image) ? this.#image : undefined;
  }

  async #cleanUp(): Promise<void> {
    const { context } = this;
    const { catalog } = this.parts;
    const { clock, logger } = context.platform;
    let outcome = await catalog.refresh();
    if (outcome.ok) outcome = await deleteExpiredPoints(context, catalog);
    if (outcome.ok && clock.monotonicMs() - this.#sweepMs >= this.#retentionMs / SWEEPS_PER_RETENTION) {
      outcome = await sweepSegments(context, catalog);
      if (outcome.ok) this.#sweepMs = clock.monotonicMs();
    }
    if (!outcome.ok && !this.#isCleanupFailing && this.isCoordinator)
      logger.warn('failed to delete expired recovery points', { error: outcome.error.message });
    this.#isCleanupFailing = !outcome.ok;
  }
}

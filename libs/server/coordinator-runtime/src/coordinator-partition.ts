import type { ErrorName, Offset } from '@milena/model';
import type { Partition } from '@milena/replica-manager';
import type { Coordination, Coordinator } from './coordination';
import { StandbyImage, type ReadImage } from './standby-image';
import type { LogPosition } from './log-position';
import { StoreApplier, type StoreApplierOptions } from './store-applier';

/** Actions that may wait for a coordinator to load; further ones are dropped with a warning. */
const DEFERRED_ACTIONS_MAX = 10_000;

/** The state of a new leader that is loading its partition. */
interface Loading<Image, Active> {
  /**
   * The log end offset when leadership began. Everything below must be loaded and committed before any request is
   * served.
   */
  readonly upTo: Offset;
  readonly startedMs: number;
  /** Run in order when the coordinator has started, before its first request. */
  readonly deferred: ((coordinator: Active) => void)[];
  /** Set when the log has been read up to `upTo`. */
  read?: ReadImage<Image>;
}

/** An active coordinator and the log position up to which it was loaded. */
interface LoadedCoordinator<Active> {
  readonly coordinator: Active;
  readonly begunAt: LogPosition;
}

/**
 * This broker's replica of a coordinator partition. A follower replays committed records into a standby image, so that
 * on election it only has to read the tail of the log. A leader runs the coordinator until it resigns. Both save the
 * state in the local store for the next start.
 */
export class CoordinatorPartition<Image extends { readonly size: number }, Active extends Coordinator<Image>> {
  readonly #applier: StoreApplier<Image>;
  /** The standby image, maintained while no coordinator is active on this replica. */
  readonly #standby: StandbyImage<Image>;
  /** The leader epoch, while this broker leads the partition. */
  #leaderEpoch: number | undefined;
  #loading: Loading<Image, Active> | undefined;
  #active: LoadedCoordinator<Active> | undefined;

  constructor(
    private readonly coordination: Coordination<Image, Active>,
    private readonly partition: Partition,
    options: Pick<StoreApplierOptions<Image>, 'store' | 'after'>,
  ) {
    const { clock, timers, meter, logger } = coordination.platform;
    const ports = { clock, timers, meter, logger };
    const { emptyImage, replay, supersedingKey } = coordination;
    const { stallTimeoutMs } = partition.directory;
    this.#applier = new StoreApplier({
      ...ports,
      ...options,
      emptyImage,
      replay,
      supersedingKey,
      partition,
      stallTimeoutMs,
    });
    this.#standby = new StandbyImage({ ...ports, partition, replay, load: (pause) => this.#applier.load(pause) });
  }

  /** The active coordinator, or NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS. */
  get coordinator(): Active | ErrorName {
    if (this.#active !== undefined) return this.#active.coordinator;
    return this.#loading === undefined ? 'NOT_COORDINATOR' : 'COORDINATOR_LOAD_IN_PROGRESS';
  }

  /** Runs `action` on the coordinator: now, or when it has loaded. Does nothing on a follower. */
  whenLoaded(action: (coordinator: Active) => void): void {
    if (this.#active !== undefined) return action(this.#active.coordinator);
    if (this.#loading === undefined) return;
    const { deferred } = this.#loading;
    if (deferred.length < DEFERRED_ACTIONS_MAX) deferred.push(action);
    else
      this.coordination.platform.logger.warn(
        'loading coordinator has too many queued events; dropping the cleanup for deleted topics',
        {
          ...this.partition.topicPartition,
        },
      );
  }

  /** Handles a possible change of the partition's leader or leader epoch. */
  roleChanged(): void {
    const { leaderState, leader } = this.partition;
    if (leaderState === undefined) {
      this.#unload();
      return this.#standby.follow();
    }
    // Another coordinator may have run in a missed epoch, and fenced the transaction markers of this one.
    const hasMissedEpoch = leader.leaderEpoch > (this.#leaderEpoch ?? Infinity) + 1;
    if (hasMissedEpoch && this.#active !== undefined) this.#unload();
    const before = this.#leaderEpoch;
    this.#leaderEpoch = leader.leaderEpoch;
    // A re-elected leader has the same log, so its active or loading coordinator stays valid.
    if (before !== undefined) {
      if (before < leader.leaderEpoch) this.#active?.coordinator.continueIn(leader.leaderEpoch);
      return;
    }
    const startedMs = this.coordination.platform.clock.monotonicMs();
    const loading = { upTo: leaderState.epochStartOffset, startedMs, deferred: [] };
    this.#loading = loading;
    void this.#load(loading);
  }

  /** Handles an advance of the high watermark. */
  committed(): void {
    this.#applier.committed();
    if (this.#leaderEpoch === undefined) this.#standby.follow();
    this.#active?.coordinator.highWatermarkMoved();
    this.#activateIfReady();
  }

  /** Handles the removal of the replica from this broker, and deletes its stored state. */
  async removed(): Promise<void> {
    this.#unload();
    this.#standby.release();
    await this.#applier.deleteStoredState();
  }

  async close(): Promise<void> {
    this.#unload();
    this.#standby.release();
    await this.#applier.close();
  }

  #unload(): void {
    const active = this.#active;
    const leaderEpoch = this.#leaderEpoch;
    this.#leaderEpoch = undefined;
    this.#loading = undefined;
    this.#active = undefined;
    if (active === undefined) return;
    const { coordinator, begunAt } = active;
    coordinator.close();
    this.#standby.resume({ ...(coordinator.committedUpTo ?? begunAt), image: coordinator.committed });
    this.#log('stopped', { leaderEpoch, count: coordinator.committed.size });
  }

  async #load(loading: Loading<Image, Active>): Promise<void> {
    const read = await this.#standby.readUpTo(loading.upTo);
    if (read === undefined || this.#loading !== loading) return;
    loading.read = read;
    this.#activateIfReady();
  }

  /**
   * Starts the coordinator once the loaded records are committed. Until then they could be lost and must not be
   * exposed.
   */
  #activateIfReady(): void {
    const loading = this.#loading;
    const leaderEpoch = this.#leaderEpoch;
    if (loading?.read === undefined || leaderEpoch === undefined) return;
    if (this.partition.highWatermark < loading.upTo) return;
    const { image, readFrom, ...begunAt } = loading.read;
    this.#loading = undefined;
    this.#standby.release();
    const coordinator = this.coordination.createCoordinator(this.partition, image);
    this.#active = { coordinator, begunAt };
    coordinator.start(leaderEpoch);
    for (const action of loading.deferred) action(coordinator);
    const tookMs = Math.round(this.coordination.platform.clock.monotonicMs() - loading.startedMs);
    this.#log('started', { leaderEpoch, count: image.size, readFrom, tookMs });
  }

  /**
   * Logs a load or unload. Dozens of partitions move at once, mostly empty, so empty ones are logged at debug level.
   */
  #log(
    event: 'started' | 'stopped',
    { count, ...facts }: { readonly count: number; readonly [fact: string]: unknown },
  ): void {
    const { platform, what } = this.coordination;
    const line = { partition: this.partition.topicPartition.partition, [what]: count, ...facts };
    const message = `${event} coordinating ${what}`;
    if (count > 0) platform.logger.info(message, line);
    else platform.logger.debug(message, line);
  }
}

import type { ErrorName, Offset } from '@milena/model';
import type { Partition } from '@milena/replica-manager';
import type { Coordination, Coordinator } from './coordination';
import { KeptImage, type ReadImage } from './kept-image';
import type { LogPosition } from './log-position';
import { StoreApplier, type StoreApplierOptions } from './store-applier';

/** Actions that may wait for a coordinator to load; further ones are dropped with a warning. */
const DEFERRED_ACTIONS_MAX = 10_000;

/** A leadership whose state is being read. */
interface Loading<Image, Active> {
  /** End of the log when the leadership began: everything below must be known, and committed, before anybody is answered. */
  readonly upTo: Offset;
  readonly startedMs: number;
  /** Run in order when the coordinator has started, before its first request. */
  readonly deferred: ((coordinator: Active) => void)[];
  /** Set when everything is read. */
  read?: ReadImage<Image>;
}

/** A coordinator at work, and up to where the log was read for it. */
interface AtWork<Active> {
  readonly coordinator: Active;
  readonly begunAt: LogPosition;
}

/**
 * This broker's replica of a partition that is coordinated. A follower keeps the state in memory as it is committed, so that as a
 * leader it has only the rest of the log to read; then it coordinates until it leads no more. Leader and followers write
 * the state down for their next start.
 */
export class CoordinatorPartition<Image extends { readonly size: number }, Active extends Coordinator<Image>> {
  readonly #applier: StoreApplier<Image>;
  /** While nobody coordinates here. */
  readonly #kept: KeptImage<Image>;
  /** The epoch in which this broker leads. */
  #leaderEpoch: number | undefined;
  #loading: Loading<Image, Active> | undefined;
  #active: AtWork<Active> | undefined;

  constructor(
    private readonly coordination: Coordination<Image, Active>,
    private readonly partition: Partition,
    options: Pick<StoreApplierOptions<Image>, 'store' | 'after'>,
  ) {
    const { timers, logger } = coordination.platform;
    this.#applier = new StoreApplier({ ...coordination, ...options, partition, timers, logger });
    const { replay } = coordination;
    this.#kept = new KeptImage({ partition, replay, load: () => this.#applier.load(), timers, logger });
  }

  /** The coordinator, or why there is none to ask. */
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
      this.coordination.platform.logger.warn('dropped an event for a loading coordinator', {
        ...this.partition.topicPartition,
      });
  }

  /** The leader or its epoch may have changed. */
  roleChanged(): void {
    const { leaderState, leader } = this.partition;
    const before = this.#leaderEpoch;
    if (leaderState === undefined) {
      this.#unload();
      return this.#kept.follow();
    }
    this.#leaderEpoch = leader.leaderEpoch;
    // A leader elected again has the log it had: what it coordinates or loads is still the same.
    if (before !== undefined) {
      if (before < leader.leaderEpoch) this.#active?.coordinator.continueIn(leader.leaderEpoch);
      return;
    }
    const startedMs = this.coordination.platform.clock.monotonicMs();
    const loading = { upTo: leaderState.epochStartOffset, startedMs, deferred: [] };
    this.#loading = loading;
    void this.#load(loading);
  }

  /** The high watermark moved. */
  committed(): void {
    this.#applier.committed();
    if (this.#leaderEpoch === undefined) this.#kept.follow();
    this.#active?.coordinator.highWatermarkMoved();
    this.#activateIfReady();
  }

  /** The broker has no replica of it any more. */
  async removed(): Promise<void> {
    this.#unload();
    this.#kept.release();
    await this.#applier.forget();
  }

  async close(): Promise<void> {
    this.#unload();
    this.#kept.release();
    await this.#applier.close();
  }

  #unload(): void {
    const [active, leaderEpoch] = [this.#active, this.#leaderEpoch];
    this.#leaderEpoch = undefined;
    this.#loading = undefined;
    this.#active = undefined;
    if (active === undefined) return;
    const { coordinator, begunAt } = active;
    coordinator.close();
    this.#kept.resume({ ...(coordinator.committedUpTo ?? begunAt), image: coordinator.committed });
    this.#log('elsewhere', { leaderEpoch, count: coordinator.committed.size });
  }

  async #load(loading: Loading<Image, Active>): Promise<void> {
    const read = await this.#kept.readUpTo(loading.upTo);
    if (read === undefined || this.#loading !== loading) return;
    loading.read = read;
    this.#activateIfReady();
  }

  /** What was read may be lost as long as it is not committed: nobody must be told of it before. */
  #activateIfReady(): void {
    const loading = this.#loading;
    const leaderEpoch = this.#leaderEpoch;
    if (loading?.read === undefined || leaderEpoch === undefined) return;
    if (this.partition.highWatermark < loading.upTo) return;
    const { image, readFrom, ...begunAt } = loading.read;
    this.#loading = undefined;
    this.#kept.release();
    const coordinator = this.coordination.createCoordinator(this.partition, image);
    this.#active = { coordinator, begunAt };
    coordinator.start(leaderEpoch);
    for (const action of loading.deferred) action(coordinator);
    const tookMs = Math.round(this.coordination.platform.clock.monotonicMs() - loading.startedMs);
    this.#log('here', { leaderEpoch, count: image.size, readFrom, tookMs });
  }

  /** Dozens of partitions move at a time, most of them with nothing to coordinate: nobody needs to be told of those. */
  #log(
    where: 'here' | 'elsewhere',
    { count, ...facts }: { readonly count: number; readonly [fact: string]: unknown },
  ): void {
    const { platform, what } = this.coordination;
    const line = { partition: this.partition.topicPartition.partition, [what]: count, ...facts };
    const message = `${what} are coordinated ${where} now`;
    if (count > 0) platform.logger.info(message, line);
    else platform.logger.debug(message, line);
  }
}

import { MalformedInput } from '@milena/bytes';
import type { EffectiveServerConfig } from '@milena/config-schema';
import type { Compaction } from '@milena/log-store';
import { invariant, type Offset } from '@milena/model';
import {
  BackgroundTask,
  DiskError,
  type Compressor,
  type Logger,
  type Random,
  type TaskPlatform,
} from '@milena/platform';
import { Throttler } from '../log-dirs/throttler';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import { chooseLog, cleanableLog, type CleanableLog } from './choose-log';

export interface LogCleanerOptions extends TaskPlatform {
  readonly hosted: HostedPartitions;
  readonly random: Random;
  readonly compressor: Compressor;
  readonly logger: Logger;
  /** Returns the broker's current effective configuration. */
  readonly server: () => EffectiveServerConfig;
  /** Whether a partition is moving to another log directory. It is not compacted until the move completes. */
  readonly isMoving: (partition: Partition) => boolean;
  /** Called when a compaction has advanced the clean offset of a partition. */
  readonly onCompacted: (partition: Partition) => void;
}

/** Statistics of the last compaction, for the metrics. */
export interface LastCompaction extends Compaction {
  readonly durationMs: number;
  /** Time by which the compaction was later than `max.compaction.lag.ms` allows. */
  readonly delayMs: number;
}

/**
 * Compacts the logs of topics with `cleanup.policy=compact`, on leaders and followers, dirtiest first. Checks for work
 * every `log.cleaner.backoff.ms` and right after each compaction. A log that cannot be read is marked uncleanable and
 * skipped from then on, but stays writable.
 */
export class LogCleaner {
  readonly #throttler: Throttler;
  readonly #running = new Map<Partition, Promise<void>>();
  readonly #uncleanable = new WeakSet<Partition>();
  /** For each log, the last tombstone or marker that its latest compaction retained only for another replica. */
  readonly #lastOverdueOffsets = new WeakMap<Partition, Offset | undefined>();
  readonly #task: BackgroundTask;
  #last: LastCompaction | undefined;
  #lastRunMs: number;

  constructor(private readonly options: LogCleanerOptions) {
    const { clock, timers, server } = options;
    const bytesPerSecondMax = (): number => server().number('log.cleaner.io.max.bytes.per.second');
    this.#throttler = new Throttler({ clock, timers, bytesPerSecondMax });
    this.#lastRunMs = clock.monotonicMs();
    this.#task = new BackgroundTask(options, {
      name: 'log-cleaner',
      run: () => {
        this.#startCompactions();
        this.start();
      },
    });
  }

  get last(): LastCompaction | undefined {
    return this.#last;
  }

  /** Time since the cleaner last checked for logs to compact. */
  get timeSinceLastRunMs(): number {
    return this.options.clock.monotonicMs() - this.#lastRunMs;
  }

  /** Returns the hosted partitions that are marked uncleanable after a compaction failure. */
  uncleanable(): readonly Partition[] {
    return [...this.options.hosted.all()].filter((partition) => this.#uncleanable.has(partition));
  }

  /** Counts, for each follower's broker id, the led partitions that retain expired tombstones or markers for it. */
  awaitedPartitionCounts(): ReadonlyMap<number, number> {
    const counts = new Map<number, number>();
    for (const partition of this.options.hosted.all()) {
      for (const id of this.#awaitedReplicas(partition)) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    return counts;
  }

  /** Returns the followers of a led partition for which expired tombstones or transaction markers are retained. */
  #awaitedReplicas(partition: Partition): readonly number[] {
    const { leaderState } = partition;
    const overdue = this.#lastOverdueOffsets.get(partition);
    if (leaderState === undefined || overdue === undefined) return [];
    return leaderState.replicas.filter((id) => (leaderState.follower(id)?.cleanOffset ?? Infinity) <= overdue);
  }

  /** Returns the hosted logs of compacted topics, each with its cleanable part. */
  cleanable(): readonly CleanableLog[] {
    const { hosted, clock } = this.options;
    const now = clock.wallMs();
    return [...hosted.all()].flatMap((partition) => {
      const { settings, role, log } = partition;
      const isServed = role === 'leader' || role === 'follower';
      if (!settings.isCompacted || settings.compaction.isSuspended || !isServed || log.failure !== undefined) return [];
      if (this.#uncleanable.has(partition) || log.integrity.corruptRanges().length > 0) return [];
      // The remote log is not compacted. A replica that reads old values there would need the tombstones that follow.
      if (log.integrity.hasStaleState || log.isTiered) return [];
      try {
        return [cleanableLog(partition, now)];
      } catch (error) {
        this.#failed(partition, error);
        return [];
      }
    });
  }

  /** Removes the mark that a log is uncleanable. */
  retry(partition: Partition): void {
    this.#uncleanable.delete(partition);
  }

  isCompacting(partition: Partition): boolean {
    return this.#running.has(partition);
  }

  start(): void {
    this.#task.trigger(Math.max(1, this.options.server().number('log.cleaner.backoff.ms')));
  }

  /** Compacts what is due without waiting for the backoff; resolves when no compaction is running any more. */
  async compactNow(): Promise<void> {
    this.#startCompactions();
    while (this.#running.size > 0) await Promise.all(this.#running.values());
  }

  /** Aborts running compactions and resolves when they have stopped. */
  async close(): Promise<void> {
    this.#task.close();
    this.#throttler.close();
    await Promise.all(this.#running.values());
  }

  #startCompactions(): void {
    const { clock, server } = this.options;
    this.#lastRunMs = clock.monotonicMs();
    const config = server();
    if (this.#task.isClosed || !config.boolean('log.cleaner.enable')) return;
    // A compaction that waits for a stalled disk must not keep the other disks from being compacted.
    const busy = [...this.#running.keys()].filter(({ directory }) => !directory.stall.isStalled);
    const idle = config.number('log.cleaner.threads') - busy.length;
    for (let count = 0; count < idle; count += 1) {
      const free = this.cleanable().filter(
        ({ partition }) =>
          !this.#running.has(partition) &&
          !partition.directory.stall.isStalled &&
          partition.directory.diskSpace.allowsCompaction() &&
          !this.options.isMoving(partition),
      );
      const next = chooseLog(free);
      if (next === undefined) return;
      this.#running.set(next.partition, this.#compact(next, config));
    }
  }

  async #compact({ partition, part }: CleanableLog, config: EffectiveServerConfig): Promise<void> {
    const { clock, compressor, random, logger } = this.options;
    const { log, settings, topicPartition, directory } = partition;
    invariant(
      part.firstUncleanable <= partition.highWatermark,
      'compaction must stop at the high watermark',
      topicPartition,
    );
    const beganMs = clock.monotonicMs();
    const before = log.firstDirtyOffset;
    try {
      const outcome = await log.compact({
        upTo: part.firstUncleanable,
        now: clock.wallMs(),
        deleteRetentionMs: settings.compaction.deleteRetentionMs,
        minCleanOffset: partition.minCleanOffset,
        offsetMapBytesMax: config.number('log.cleaner.dedupe.buffer.size') / config.number('log.cleaner.threads'),
        offsetMapLoadFactor: config.number('log.cleaner.io.buffer.load.factor'),
        hashSeed: random.uint32(),
        compressor,
        pause: (bytes) =>
          directory.diskSpace.allowsCompaction() ? this.#throttler.pause(bytes) : Promise.resolve(false),
      });
      if (!outcome.ok) this.#failed(partition, outcome.error);
      else {
        const durationMs = Math.round(clock.monotonicMs() - beganMs);
        this.#last = { ...outcome.value, durationMs, delayMs: part.delayMs };
        const { bytesBefore, bytesAfter } = outcome.value;
        const { firstDirtyOffset } = log;
        if (firstDirtyOffset !== before) {
          logger.info('log compacted', { ...topicPartition, firstDirtyOffset, bytesBefore, bytesAfter, durationMs });
          this.#noteOverdue(partition, outcome.value);
        }
      }
    } catch (error) {
      this.#failed(partition, error);
    }
    this.#running.delete(partition);
    if (log.firstDirtyOffset === before) return;
    directory.logs.checkpointSoon();
    this.options.onCompacted(partition);
    this.#startCompactions();
  }

  #noteOverdue(partition: Partition, { lastOverdueOffset }: Compaction): void {
    // Replicas roll and compact at different times, so it is normal for an ISR member to be one compaction behind.
    const awaitedBefore = this.#awaitedReplicas(partition);
    this.#lastOverdueOffsets.set(partition, lastOverdueOffset);
    const replicas = this.#awaitedReplicas(partition).filter(
      (id) => awaitedBefore.includes(id) || partition.leaderState?.isr.includes(id) !== true,
    );
    if (replicas.length === 0) return;
    this.options.logger.warn(
      'retaining expired tombstones and transaction markers until replicas have compacted them',
      {
        ...partition.topicPartition,
        replicas,
      },
    );
  }

  /** Handles a compaction error. A full disk is temporary; other errors would recur, so the log becomes uncleanable. */
  #failed(partition: Partition, error: unknown): void {
    const { logger } = this.options;
    if (error instanceof DiskError && error.isOutOfSpace) {
      logger.warn('failed to compact log: disk is full; retrying later', { ...partition.topicPartition, error });
      return;
    }
    const isExpected = error instanceof DiskError || error instanceof MalformedInput || !(error instanceof Error);
    if (!isExpected) throw error;
    this.#uncleanable.add(partition);
    logger.error('failed to compact log, marking partition as uncleanable', { ...partition.topicPartition, error });
    if (error instanceof DiskError) partition.diskFailed(error);
  }
}

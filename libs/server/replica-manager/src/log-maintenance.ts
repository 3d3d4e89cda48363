import type { CheckpointedOffset } from '@milena/log-store';
import { BackgroundTask, type Logger, type TaskPlatform } from '@milena/platform';
import type { BrokerDirectories } from './log-dirs/broker-directories';
import type { HostedPartitions } from './partition/hosted-partitions';
import type { Partition } from './partition/partition';

/** Interval between `flush.ms` checks: `needed` if any partition sets `flush.ms`, otherwise `needless`. */
const FLUSH_SWEEP_MS = { needed: 250, needless: 2_000 } as const;

export interface LogMaintenanceOptions extends TaskPlatform {
  readonly hosted: HostedPartitions;
  readonly directories: BrokerDirectories;
  readonly logger: Logger;
  /** Interval between high watermark checkpoints. 0 or less disables the periodic checkpoint. */
  readonly highWatermarkCheckpointMs: number;
  readonly retentionCheckMs: number;
  /** Interval between checks for lagging followers in the ISR: half of `replica.lag.time.max.ms`. */
  readonly inSyncCheckMs: number;
}

/** Runs a broker's periodic tasks: high watermark checkpoints, `flush.ms` fsyncs, retention and ISR shrinking. */
export class LogMaintenance {
  readonly #checkpoint: BackgroundTask;
  readonly #retention: BackgroundTask;
  readonly #isrShrink: BackgroundTask;
  readonly #flush: BackgroundTask;
  /** For partitions with `flush.ms`: when a check first found unsynced records. */
  readonly #unsyncedSinceMs = new WeakMap<Partition, number>();

  constructor(private readonly options: LogMaintenanceOptions) {
    const every = (intervalMs: number, name: string, run: () => void): BackgroundTask =>
      new BackgroundTask(options, { name, run, intervalMs });
    // The run does not await the writes, so that a stalled disk does not delay the next run.
    const checkpoint = (): void => void this.checkpointHighWatermarks();
    this.#checkpoint = every(options.highWatermarkCheckpointMs, 'high-watermark-checkpoint', checkpoint);
    this.#retention = every(options.retentionCheckMs, 'log-retention', () => this.expire());
    this.#isrShrink = every(options.inSyncCheckMs, 'isr-shrink', () => this.#maybeShrinkIsrs());
    this.#flush = new BackgroundTask(options, { name: 'log-flush', run: () => this.#flushByAge() });
  }

  start(): void {
    const { highWatermarkCheckpointMs, retentionCheckMs, inSyncCheckMs } = this.options;
    if (highWatermarkCheckpointMs > 0) this.#checkpoint.trigger(highWatermarkCheckpointMs);
    this.#retention.trigger(retentionCheckMs);
    this.#isrShrink.trigger(inSyncCheckMs);
    this.#flush.trigger(FLUSH_SWEEP_MS.needed);
  }

  close(): void {
    for (const task of [this.#checkpoint, this.#retention, this.#isrShrink, this.#flush]) task.close();
  }

  /**
   * Checkpoints all high watermarks. A failure is only logged, because they are just a starting point after a restart.
   */
  async checkpointHighWatermarks(): Promise<void> {
    const { hosted, directories, logger } = this.options;
    const offsets = new Map(directories.online().map((directory) => [directory, new Array<CheckpointedOffset>()]));
    for (const { directory, topicPartition, highWatermark } of hosted.all()) {
      offsets.get(directory)?.push({ topicPartition, offset: highWatermark });
    }
    // The writes run concurrently, so that a stalled disk does not stop the checkpoints of the others.
    const writes = [...offsets].map(async ([{ logs, path }, ofDirectory]) => {
      try {
        await logs.checkpointHighWatermarks(ofDirectory);
      } catch (error) {
        logger.error('failed to checkpoint high watermarks; continuing with the previous checkpoint', { path, error });
      }
    });
    await Promise.all(writes);
  }

  /** Deletes the segments that exceed their retention limits, expires producer ids, and retries aborts. */
  expire(): void {
    const { clock, hosted, logger } = this.options;
    const now = clock.wallMs();
    for (const partition of hosted.all()) {
      const { log, topicPartition, role } = partition;
      if (role === 'offline') continue;
      try {
        const segments = partition.deleteOldSegments(now);
        if (segments > 0)
          logger.info('deleted log segments due to retention', {
            ...topicPartition,
            segments,
            logStart: log.logStartOffset,
          });
        log.expireProducers(now);
        partition.asLeader.abortMirroredTransactions();
      } catch (error) {
        this.#retention.fail(String(error));
        logger.error('failed to apply log retention; retrying at the next retention check', {
          ...topicPartition,
          error,
        });
      }
    }
  }

  #maybeShrinkIsrs(): void {
    for (const partition of this.options.hosted.all()) partition.asLeader.maybeShrinkIsr();
  }

  #flushByAge(): void {
    let nextMs: number = FLUSH_SWEEP_MS.needless;
    const nowMs = this.options.clock.monotonicMs();
    for (const partition of this.options.hosted.all()) {
      const { settings, log, role } = partition;
      if (settings.flushMs === Number.MAX_SAFE_INTEGER) continue;
      nextMs = FLUSH_SWEEP_MS.needed;
      if (log.recoveryPoint >= log.logEndOffset || role === 'offline') {
        this.#unsyncedSinceMs.delete(partition);
        continue;
      }
      const sinceMs = this.#unsyncedSinceMs.get(partition);
      if (sinceMs === undefined) this.#unsyncedSinceMs.set(partition, nowMs);
      else if (nowMs - sinceMs >= settings.flushMs) {
        this.#unsyncedSinceMs.delete(partition);
        log.flush().catch((error: unknown) => partition.diskFailed(error));
      }
    }
    this.#flush.trigger(nextMs);
  }
}

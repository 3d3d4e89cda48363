import type { PartitionLog } from '@milena/log-store';
import { failure, type OffsetAndEpoch, type Result } from '@milena/model';
import { BackgroundTask, type Platform } from '@milena/platform';
import type { Raft } from '@milena/raft';
import { cleanLog, type MetadataRetention } from '../log/clean-log';
import { QuorumStability } from '../quorum-stability';
import type { SnapshotStore } from './snapshot-store';
import { installSnapshot, makeSnapshot } from './snapshot-work';
import { verifySnapshot } from './verify-snapshot';

export interface SnapshotManagerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'logger' | 'meter'>;
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly raft: Pick<Raft, 'highWatermark' | 'votersAt' | 'leadership'>;
  readonly retention: MetadataRetention;
  /** Whether unreadable records can be fetched again from the quorum. */
  readonly mayFetchAgain: boolean;
  /** Called when a snapshot fetched from the leader was installed, or rejected as corrupt. */
  onInstalled(id: OffsetAndEpoch, isInstalled: boolean): void;
  /** Called when the state on disk can no longer be trusted. */
  onFatal(error: unknown): void;
}

/**
 * Manages the snapshots of a running pump. It writes local snapshots one at a time, pausing during elections; installs
 * snapshots fetched from the leader; verifies those that replicas fetch; and periodically enforces log retention.
 */
export class SnapshotManager {
  readonly #options: SnapshotManagerOptions;
  readonly #retention: BackgroundTask;
  /** Settles when all work on snapshots has completed. */
  #work: Promise<unknown> = Promise.resolve();
  #isMaking = false;
  #isVerifying = false;
  #closed = false;

  constructor(options: SnapshotManagerOptions) {
    this.#options = options;
    this.#retention = new BackgroundTask(options.platform, {
      name: 'metadata-log-retention',
      intervalMs: options.retention.periodMs,
      run: () => this.#clean().catch(options.onFatal),
    });
  }

  /** Starts the periodic retention check. */
  start(): void {
    this.#retention.trigger(this.#options.retention.periodMs);
  }

  /** See MetadataLog.createSnapshot. */
  async make(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>> {
    if (this.#closed || this.#isMaking) {
      return failure('OPERATION_NOT_ATTEMPTED', 'another snapshot is being written, or this node is stopping');
    }
    this.#isMaking = true;
    const { onFatal, platform, raft } = this.#options;
    const calm = new QuorumStability(platform.clock, () => raft.leadership);
    const throttle = { shouldContinue: () => !this.#closed, shouldWait: () => !calm.isStable };
    const made = makeSnapshot(this.#options, { id, records, ...throttle, onFatal });
    this.#work = Promise.allSettled([this.#work, made]);
    try {
      return await made;
    } catch (error) {
      // Reading the log to validate the snapshot id failed.
      onFatal(error);
      return failure('KAFKA_STORAGE_ERROR', 'failed to read the metadata log');
    } finally {
      this.#isMaking = false;
    }
  }

  /** Carries out the effect `installSnapshot` of RaftEffects. */
  install(id: OffsetAndEpoch): void {
    const { log, snapshots, platform, onInstalled, onFatal } = this.#options;
    const installing = installSnapshot({ log, snapshots, logger: platform.logger }, id).then(
      (isInstalled) => onInstalled(id, isInstalled),
      onFatal,
    );
    this.#work = Promise.allSettled([this.#work, installing]);
  }

  /** Verifies a snapshot that a replica has started to fetch, unless a verification is already in progress. */
  verify(id: OffsetAndEpoch): void {
    if (this.#closed || this.#isVerifying) return;
    this.#isVerifying = true;
    const { logger } = this.#options.platform;
    const verifying = verifySnapshot({ ...this.#options, logger }, id)
      .catch(this.#options.onFatal)
      .finally(() => (this.#isVerifying = false));
    this.#work = Promise.allSettled([this.#work, verifying]);
  }

  /** Starts no new work, and aborts a snapshot that is being written. */
  close(): void {
    this.#closed = true;
    this.#retention.close();
  }

  /** Resolves when no work is in progress. */
  async idle(): Promise<void> {
    await Promise.all([this.#work, this.#retention.ended()]);
  }

  async #clean(): Promise<void> {
    const { platform, log, snapshots, retention } = this.#options;
    const { clock, logger } = platform;
    const shouldContinue = (): boolean => !this.#closed;
    const removed = await cleanLog({ log, snapshots, retention, now: clock.wallMs(), shouldContinue });
    if (removed > 0)
      logger.info('deleted old metadata snapshots and log segments due to retention', {
        removed,
        logStartOffset: log.logStartOffset,
      });
  }
}

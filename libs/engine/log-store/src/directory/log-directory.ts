import type { DiskQueue } from '@milena/disk-queue';
import {
  failure,
  minOffset,
  parseTopicPartition,
  randomUuid,
  success,
  topicPartitionName,
  uuidToBytes,
  ZERO_OFFSET,
  type Offset,
  type Result,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import {
  BackgroundTask,
  DiskError,
  sleep,
  type DiskLock,
  type DiskPlatform,
  type Logger,
  type PageCache,
  type Random,
  type TaskPlatform,
  type Timer,
} from '@milena/platform';
import { CLEAN_SHUTDOWN_FILE, writeCleanShutdown } from '../checkpoints/clean-shutdown-file';
import type { DirectoryCheckpoints } from '../checkpoints/directory-checkpoints';
import type { CheckpointedOffset } from '../checkpoints/offset-checkpoint';
import { MissingRecords } from '../checkpoints/missing-records';
import type { LogConfig } from '../base/log-config';
import { newPartitionLog } from '../log/new-partition-log';
import { openPartitionLog } from '../log/open-partition-log';
import { retiredName, type RetiredDirectories } from './retired-directories';
import { StrayDirectories, type StrayDirectory } from './stray-directories';
import type { PartitionLog } from '../log/partition-log';
import type { PartitionLogOptions } from '../base/log-options';

/** Maximum number of logs that `flushAll` and `close` fsync concurrently. */
const FLUSHES_MAX = 16;
/** Delay before retrying the removal of a deleted partition's directory that a checkpoint may still refer to. */
const REMOVE_AGAIN_MS = 1_000;

/** The dependencies and settings of a log directory. */
export interface LogDirectoryOptions extends TaskPlatform, DiskPlatform, Pick<PartitionLogOptions, 'reads'> {
  readonly random: Random;
  readonly logger: Logger;
  readonly path: string;
  /** Config for the logs found on disk, until `reconfigure` applies their topic's config. */
  readonly config: LogConfig;
  /**
   * Validates meta.properties (node, cluster and directory id) before anything else is modified. A failure aborts
   * startup.
   */
  readonly verify: ((path: string) => Result<void>) | undefined;
  /**
   * Interval between checkpoints of recovery points and log start offsets (`log.flush.offset.checkpoint.interval.ms`).
   * Default 60 s; 0 disables it.
   */
  readonly checkpointIntervalMs?: number;
  /** How long the renamed directory of a deleted partition remains, unless `delete` is given a delay. Default 60 s. */
  readonly deleteDelayMs?: number;
  /** `log.dir.write.buffer.bytes`. Default 32 MiB. */
  readonly writeBufferBytes?: number;
  /** With it, consumers get trusted records from the page cache. */
  readonly pageCache: PageCache | undefined;
}

/** The partition, topic id and config of a log to open. */
export interface NewLog {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly config: LogConfig;
}

/** The contents of a log directory as `openLogDirectory` loaded them. */
export interface LoadedDirectory {
  readonly lock: DiskLock;
  readonly queue: DiskQueue;
  /** Whether the file system ignores the case of names, as those of macOS and Windows do by default. */
  readonly ignoresCase: boolean;
  readonly checkpoints: DirectoryCheckpoints;
  readonly retired: RetiredDirectories;
  readonly logs: ReadonlyMap<string, PartitionLog>;
  readonly highWatermarks: ReadonlyMap<string, Offset>;
  readonly wasCleanShutdown: boolean;
  readonly cleanShutdownEpoch: number | undefined;
  /** Directories of deleted partitions and of interrupted moves that still have to be removed. */
  readonly deletedDirs: readonly string[];
  /** Partitions whose move into this log directory was interrupted. */
  readonly interruptedMoves: readonly TopicPartition[];
}

/**
 * One entry of `log.dirs`: creates, deletes, checkpoints and closes the partition logs in it. `openLogDirectory` opens
 * it. It is owned by one broker, which holds its `.lock` file.
 */
export class LogDirectory {
  readonly #logs: Map<string, PartitionLog>;
  readonly #strays: StrayDirectories;
  readonly #removals = new Map<string, Timer>();
  readonly #checkpointer: BackgroundTask;
  /** Requests a checkpoint at each interval, which the checkpoints in between do not postpone. */
  readonly #checkpointTimer: BackgroundTask;
  /** The entries of replication-offset-checkpoint, except those of removed partitions. */
  readonly #highWatermarks = new Map<string, CheckpointedOffset>();
  /** Whether cleaner-offset-checkpoint is in use and must therefore be kept up to date. */
  #hasCompacted = false;
  #lastCheckpoint = Promise.resolve();
  #isClosed = false;
  /** Directories whose delay is over, beginning with the one that is being removed. */
  readonly #dueRemovals: string[] = [];

  constructor(
    readonly options: LogDirectoryOptions,
    private readonly loaded: LoadedDirectory,
  ) {
    this.#logs = new Map(loaded.logs);
    this.#strays = new StrayDirectories(options.disk, loaded.queue, options.path);
    for (const [name, offset] of loaded.highWatermarks) {
      const topicPartition = parseTopicPartition(name);
      if (topicPartition !== undefined) this.#highWatermarks.set(name, { topicPartition, offset });
    }
    this.#hasCompacted = loaded.checkpoints.read('cleaner').size > 0;
    // Delete interrupted future logs immediately, to free space for the copy that replaces them.
    for (const dir of loaded.deletedDirs) this.#removeLater(dir, dir.endsWith('-future') ? 0 : undefined);
    this.#checkpointer = new BackgroundTask(options, { name: 'log-checkpoint', run: () => this.#tryCheckpoint() });
    const { checkpointIntervalMs: intervalMs = 60_000 } = options;
    const run = (): void => this.checkpointSoon();
    this.#checkpointTimer = new BackgroundTask(options, { name: 'log-checkpoint-timer', run, intervalMs });
    if (intervalMs !== 0) this.#checkpointTimer.trigger(intervalMs);
  }

  get path(): string {
    return this.options.path;
  }

  /** The changes that the writer thread has not executed yet. They all go through `options.disk`. */
  get queue(): DiskQueue {
    return this.loaded.queue;
  }

  /** Whether the last shutdown was clean. If not, the logs were recovered when the directory was opened. */
  get wasCleanShutdown(): boolean {
    return this.loaded.wasCleanShutdown;
  }

  /**
   * The broker epoch of the last shutdown, if it was clean and no log has lost data since (KIP-966). Nothing else proves
   * that the logs are complete (decision 70).
   */
  get cleanShutdownEpoch(): number | undefined {
    return this.loaded.cleanShutdownEpoch;
  }

  get(topicPartition: TopicPartition): PartitionLog | undefined {
    return this.#logs.get(topicPartitionName(topicPartition));
  }

  /**
   * Returns the log of another topic that has the directory of this partition, because the names differ only in case
   * and the file system ignores that. The caller must not create the partition's log then.
   */
  collidingLog(topicPartition: TopicPartition): PartitionLog | undefined {
    if (!this.loaded.ignoresCase || this.get(topicPartition) !== undefined) return undefined;
    const name = topicPartitionName(topicPartition).toLowerCase();
    for (const [other, log] of this.#logs) if (other.length === name.length && other.toLowerCase() === name) return log;
    return undefined;
  }

  get size(): number {
    return this.#logs.size;
  }

  /** Returns all partition logs, in the order in which they were opened. */
  logs(): Iterable<PartitionLog> {
    return this.#logs.values();
  }

  /**
   * Returns the partition's `missing-records` marker, if it has one. Call its `resolve` once the records are replicated
   * again.
   */
  missingRecords(topicPartition: TopicPartition): MissingRecords | undefined {
    const log = this.get(topicPartition);
    if (log === undefined || log.segmentCount === 0) return undefined;
    const missing = new MissingRecords(this.options.disk, log.dir);
    return missing.isMarked ? missing : undefined;
  }

  /** Marks a partition that has no log here as having lost its records. Call it before `getOrCreate`. Throws DiskError. */
  markMissingRecords(topicPartition: TopicPartition): void {
    new MissingRecords(this.options.disk, `${this.path}/${topicPartitionName(topicPartition)}`).createMarked();
  }

  /** Returns a partition's high watermark from replication-offset-checkpoint, or undefined if it has no entry. */
  checkpointedHighWatermark(topicPartition: TopicPartition): Offset | undefined {
    return this.#highWatermarks.get(topicPartitionName(topicPartition))?.offset;
  }

  /**
   * Returns the log of a partition, creating it if necessary. An existing log without a readable topic id is assigned
   * `topicId`. Returns INCONSISTENT_TOPIC_ID if the partition directory belongs to another topic of the same name; if
   * that topic was deleted, the caller must call `isolateStray` first.
   */
  getOrCreate(topicPartition: TopicPartition, topicId: Uuid, config = this.options.config): Result<PartitionLog> {
    const existing = this.get(topicPartition);
    if (existing !== undefined) {
      const { dir, logEndOffset } = existing;
      if (existing.topicId === undefined && logEndOffset > 0) {
        this.options.logger.warn(
          'partition has records but no topic id: re-creating partition.metadata with the id of the topic of the same name',
          { directory: dir, topicId },
        );
      }
      const assigned = existing.assignTopicId(topicId);
      return assigned.ok ? success(existing) : assigned;
    }
    if (this.#isClosed) return failure('KAFKA_STORAGE_ERROR', `log directory ${this.path} is closed`);
    const name = topicPartitionName(topicPartition);
    const log = this.#open(`${this.path}/${name}`, { topicPartition, topicId, config });
    this.#logs.set(name, log);
    const assigned = log.assignTopicId(topicId);
    return assigned.ok ? success(log) : assigned;
  }

  #open(dir: string, log: NewLog): PartitionLog {
    const { disk, clock, timers, logger, reads } = this.options;
    const open = disk.exists(dir) ? openPartitionLog : newPartitionLog;
    return open({
      disk,
      queue: this.queue,
      clock,
      timers,
      logger,
      reads,
      dir,
      recoveryPoint: ZERO_OFFSET,
      cleanShutdown: false,
      isCheckpointed: true,
      recoveryRules: undefined,
      onRecoveryPointLowered: () => this.checkpointSoon(),
      ...log,
    });
  }

  /**
   * Partitions that were being moved into this log directory when the broker last stopped. Their future logs are
   * discarded.
   */
  get interruptedMoves(): readonly TopicPartition[] {
    return this.loaded.interruptedMoves;
  }

  /**
   * Creates an empty future log for a partition that is moving here from another log directory. It uses a `-future`
   * directory until `promoteFuture`.
   */
  openFuture(log: NewLog): PartitionLog {
    const dir = `${this.path}/${this.#retiredName(log.topicPartition, 'future')}`;
    // Even an empty directory lets the next start detect the interrupted move.
    this.options.disk.makeDirectory(dir);
    return this.#open(dir, log);
  }

  /**
   * Makes a future log, which must not be flushing, the current log of its partition in place of `former`, which must stay
   * until the next flush of the future log. Throws DiskError.
   */
  promoteFuture(future: PartitionLog, former: PartitionLog): void {
    const name = topicPartitionName(future.topicPartition);
    future.renameTo(`${this.path}/${name}`, former);
    this.#logs.set(name, future);
    this.checkpointSoon();
  }

  /** Closes a future log and deletes its directory. */
  async dropFuture(future: PartitionLog): Promise<void> {
    await future.abandon();
    this.#removeLater(future.dir, 0);
  }

  /**
   * Takes a partition out of use and renames its directory to `.<id>-delete`. The files are deleted after `delayMs`.
   * With `isNeeded`, the directory is a stray one until that resolves to false, so that no restart erases it meanwhile.
   */
  async delete(topicPartition: TopicPartition, delayMs?: number, isNeeded?: Promise<boolean>): Promise<void> {
    const dir = await this.#retire(topicPartition, isNeeded === undefined ? 'delete' : 'stray');
    if (dir === undefined) return;
    if (isNeeded === undefined) return this.#removeLater(dir, delayMs);
    const strayName = dir.slice(this.path.length + 1);
    if ((await isNeeded) || this.#isClosed) return this.#strays.add(strayName);
    const name = this.#retiredName(topicPartition, 'delete');
    this.options.disk.rename(dir, `${this.path}/${name}`);
    this.loaded.retired.delete(strayName);
    this.loaded.retired.add(name);
    this.#removeLater(`${this.path}/${name}`, delayMs);
  }

  /**
   * Takes a stray partition out of use and renames its directory to `.<id>-stray`, leaving the files for an operator.
   */
  async isolateStray(topicPartition: TopicPartition): Promise<void> {
    const dir = await this.#retire(topicPartition, 'stray');
    if (dir !== undefined) this.#strays.add(dir.slice(this.path.length + 1));
  }

  /** Resolves when `strays` reflects what an operator has removed. It waits for the disk, and never rejects. */
  refreshStrays(): Promise<void> {
    return this.#strays.refresh();
  }

  /** Lists the `-stray` directories, including those from earlier starts, and starts `refreshStrays` for the next call. */
  strays(): readonly StrayDirectory[] {
    return this.#strays.list();
  }

  /**
   * Deletes a stray directory. Only a name that this log directory has itself found or given is accepted, so no input
   * can select another path. Fails with LOG_DIR_NOT_FOUND or KAFKA_STORAGE_ERROR.
   */
  async deleteStray(name: string): Promise<Result<void>> {
    const { logger } = this.options;
    const { retired } = this.loaded;
    if (!this.#strays.has(name)) return failure('LOG_DIR_NOT_FOUND', `${this.path} has no stray directory ${name}`);
    try {
      // Until the checkpoints are rewritten, only this directory shows that their entries for its partition are stale.
      if (retired.remembered.has(name) && !this.#isClosed) await this.checkpoint();
      if (this.#isClosed) return failure('KAFKA_STORAGE_ERROR', `log directory ${this.path} is closed`);
      await this.#strays.remove(name);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return failure('KAFKA_STORAGE_ERROR', `failed to delete stray directory ${name}: ${error.message}`);
    }
    retired.delete(name);
    logger.info('deleted stray partition directory', { directory: `${this.path}/${name}` });
    return success(undefined);
  }

  async #retire(topicPartition: TopicPartition, suffix: 'delete' | 'stray'): Promise<string | undefined> {
    const name = topicPartitionName(topicPartition);
    const log = this.#logs.get(name);
    if (log === undefined) return undefined;
    const { disk, logger } = this.options;
    this.#logs.delete(name);
    this.#highWatermarks.delete(name);
    const retiredAs = this.#retiredName(topicPartition, suffix);
    const dir = `${this.path}/${retiredAs}`;
    // Rename without waiting for the files to close, so that a partition of the same name can be created meanwhile.
    const closed = log.abandon();
    if (!disk.exists(log.dir)) return undefined;
    disk.rename(log.dir, dir);
    this.loaded.retired.add(retiredAs);
    this.checkpointSoon();
    logger.info('renamed directory of deleted or stray partition', { directory: dir });
    await closed;
    await disk.fsyncDirectory(this.path).catch((error: unknown) => {
      // Another change waits for free space, which the removal of this directory is about to provide.
      if (!isDiskFullError(error)) throw error;
    });
    return dir;
  }

  #retiredName(topicPartition: TopicPartition, suffix: 'delete' | 'stray' | 'future'): string {
    const id = uuidToBytes(randomUuid((count) => this.options.random.bytes(count))).toString('hex');
    return retiredName(topicPartition, id, suffix);
  }

  #removeLater(dir: string, delayMs = this.options.deleteDelayMs ?? 60_000): void {
    if (this.#isClosed) return;
    const onDue = (): void => {
      this.#removals.delete(dir);
      if (this.#dueRemovals.push(dir) === 1) void this.#removeDue();
    };
    this.#removals.set(dir, this.options.timers.after(delayMs, onDue));
  }

  /** Removes one directory at a time, because those of a large topic all become due at once. */
  async #removeDue(): Promise<void> {
    const { timers, logger } = this.options;
    for (let [dir] = this.#dueRemovals; dir !== undefined && !this.#isClosed; [dir] = this.#dueRemovals) {
      try {
        await this.#remove(dir);
      } catch (error) {
        logger.warn('failed to remove directory of deleted partition; it stays on disk until the next start', {
          directory: dir,
          error,
        });
      }
      // Without a writer thread, nothing else yields to the event loop.
      await (this.queue.drained() ?? sleep(timers, 0));
      this.#dueRemovals.shift();
    }
  }

  async #remove(dir: string): Promise<void> {
    const { disk } = this.options;
    for (const file of disk.list(dir).filter((name) => name.endsWith('.log')))
      await this.queue.removeInTurn(() => disk.removeFile(`${dir}/${file}`));
    if (this.#isClosed) return;
    const { retired } = this.loaded;
    const name = dir.slice(this.path.length + 1);
    if (!retired.remembered.has(name)) {
      disk.removeDirectory(dir);
      return retired.delete(name);
    }
    // Delete the files now: the checkpoints may need the disk space.
    for (const file of disk.list(dir)) disk.removeFile(`${dir}/${file}`);
    this.checkpointSoon();
    this.#removeLater(dir, REMOVE_AGAIN_MS);
  }

  /** Flushes all logs, a limited number at a time. Rejects if a flush fails. */
  async flushAll(): Promise<void> {
    const pending = [...this.#logs.values()].filter((log) => log.recoveryPoint < log.logEndOffset);
    while (pending.length > 0) await Promise.all(pending.splice(0, FLUSHES_MAX).map((log) => log.flush()));
  }

  /**
   * Durably writes the recovery point, log start offset and cleaner checkpoints, and the high watermark checkpoint if
   * partitions were removed.
   */
  checkpoint(): Promise<void> {
    const write = (): Promise<void> => this.#writeCheckpoints();
    this.#lastCheckpoint = this.#lastCheckpoint.then(write, write);
    return this.#lastCheckpoint;
  }

  async #writeCheckpoints(): Promise<void> {
    const { checkpoints, retired } = this.loaded;
    const gone = [...retired.remembered];
    if (gone.length > 0) await this.#writeHighWatermarks();
    await this.#writeRecoveryPoints();
    await checkpoints.write('log-start', () =>
      [...this.#logs.values()].map(({ topicPartition, logStartOffset }) => ({
        topicPartition,
        offset: logStartOffset,
      })),
    );
    this.#hasCompacted ||= this.#compacted().length > 0;
    if (this.#hasCompacted) await checkpoints.write('cleaner', () => this.#compacted());
    await retired.forget(gone);
  }

  async #writeRecoveryPoints(): Promise<void> {
    let written: readonly (CheckpointedOffset & { readonly log: PartitionLog })[] = [];
    await this.loaded.checkpoints.write('recovery-point', () => {
      written = [...this.#logs.values()].map((log) => ({
        log,
        topicPartition: log.topicPartition,
        offset: log.recoveryPoint,
      }));
      return written;
    });
    for (const { log, topicPartition, offset } of written) {
      // The directory of a log that was deleted meanwhile may belong to another log now.
      if (this.get(topicPartition) === log) log.recoveryPointCheckpointed(offset);
    }
  }

  /** Returns the entries of cleaner-offset-checkpoint: the first dirty offset of each log that has been compacted. */
  #compacted(): readonly CheckpointedOffset[] {
    return [...this.#logs.values()]
      .filter(({ firstDirtyOffset }) => firstDirtyOffset > 0)
      .map(({ topicPartition, firstDirtyOffset, recoveryPoint }) => ({
        topicPartition,
        // Recovery accepts offset gaps below this checkpoint, so it must not cover unsynced segments.
        offset: minOffset(firstDirtyOffset, recoveryPoint),
      }));
  }

  /**
   * Writes replication-offset-checkpoint durably. A log that is not listed retains its entry, because a starting broker
   * hosts no partition until it has registered.
   */
  checkpointHighWatermarks(highWatermarks: readonly CheckpointedOffset[]): Promise<void> {
    for (const name of this.#highWatermarks.keys()) if (!this.#logs.has(name)) this.#highWatermarks.delete(name);
    for (const each of highWatermarks) this.#highWatermarks.set(topicPartitionName(each.topicPartition), each);
    return this.#writeHighWatermarks();
  }

  #writeHighWatermarks(): Promise<void> {
    return this.loaded.checkpoints.write('replication', () => [...this.#highWatermarks.values()]);
  }

  /** Starts a checkpoint in the background. Calls made during a checkpoint share the next one. A failure is logged. */
  checkpointSoon(): void {
    void this.#checkpointer.runNow();
  }

  async #tryCheckpoint(): Promise<void> {
    const { logger, path } = this.options;
    try {
      await this.checkpoint();
    } catch (error) {
      // Each deleted partition requests a checkpoint every second until one succeeds.
      if (this.#checkpointer.lastError !== String(error))
        logger.error('failed to write checkpoint files; retrying at the next checkpoint', { path, error });
      this.#checkpointer.fail(String(error));
    }
  }

  /**
   * Closes all logs, even if some fail to close, then throws one of the errors. Returns false if a log had failed
   * earlier.
   */
  async #closeLogs(): Promise<boolean> {
    const logs = [...this.#logs.values()];
    const outcomes: PromiseSettledResult<void>[] = [];
    for (let first = 0; first < logs.length; first += FLUSHES_MAX) {
      const closing = logs.slice(first, first + FLUSHES_MAX).map((log) => log.close());
      outcomes.push(...(await Promise.allSettled(closing)));
    }
    const reasons = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
    // Prefer any other error to "disk full", so that a more serious failure is not hidden.
    if (reasons.length > 0) throw reasons.find((reason) => !isDiskFullError(reason)) ?? reasons[0];
    return logs.every((log) => log.failure === undefined);
  }

  /**
   * Closes all logs, writes the checkpoints and the clean shutdown marker with the broker epoch, and releases the lock.
   * If a log has failed or the disk is full, the marker is not written, so the next start recovers all logs. Calls
   * `onProgress` after each sync.
   */
  async close(brokerEpoch?: number, onProgress = (): void => undefined): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.queue.watchSyncs(onProgress);
    this.#checkpointTimer.close();
    this.#checkpointer.close();
    for (const timer of this.#removals.values()) timer.cancel();
    const { disk, logger } = this.options;
    try {
      const allSound = await this.#closeLogs();
      await this.checkpoint();
      if (allSound) await writeCleanShutdown(disk, `${this.path}/${CLEAN_SHUTDOWN_FILE}`, brokerEpoch);
    } catch (error) {
      logger.error('failed to close log directory cleanly; the next start recovers its logs', {
        path: this.path,
        error,
      });
      // A full disk is not fatal here: the records are on disk, and without the marker the next start recovers the
      // logs.
      if (!isDiskFullError(error)) throw error;
    } finally {
      await this.#lastCheckpoint.catch(() => undefined);
      await this.loaded.checkpoints.settled();
      await this.queue.close();
      this.loaded.lock.release();
    }
  }
}

function isDiskFullError(error: unknown): boolean {
  return error instanceof DiskError && error.isOutOfSpace;
}

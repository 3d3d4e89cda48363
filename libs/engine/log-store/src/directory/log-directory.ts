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
  DiskError,
  type Clock,
  type Disk,
  type DiskLock,
  type Logger,
  type Random,
  type Timer,
  type Timers,
} from '@milena/platform';
import { BOOT_NOTE_FILE, writeBootNote, type FormerLives } from '../checkpoints/boot-note';
import { CLEAN_SHUTDOWN_FILE, writeCleanShutdown } from '../checkpoints/clean-shutdown-file';
import type { DirectoryCheckpoints } from '../checkpoints/directory-checkpoints';
import type { CheckpointedOffset } from '../checkpoints/offset-checkpoint';
import { MissingRecords } from '../checkpoints/missing-records';
import type { LogConfig } from '../log-config';
import { newPartitionLog } from '../new-partition-log';
import { openPartitionLog } from '../open-partition-log';
import type { PartitionLog, PartitionLogOptions } from '../partition-log';
import { retiredName, type RetiredFolders } from './retired-folders';

/** Logs that are synced at the same time by `flushAll` and `close`. */
const FLUSHES_MAX = 16;
/** Until a folder that had to stay for the checkpoints is looked at again. */
const REMOVE_AGAIN_MS = 1_000;

/** What a log directory works with. */
export interface LogDirectoryOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly path: string;
  /** For partitions found on disk, until `reconfigure` gives them their topic's own. */
  readonly config: LogConfig;
  /** Checks meta.properties (node, cluster and directory id) before anything else is touched; a failure refuses the start. */
  readonly verify?: (path: string) => Result<void>;
  /** How often recovery points and log starts are written; Kafka's `log.flush.offset.checkpoint.interval.ms`, 60 s; 0 for never. */
  readonly checkpointIntervalMs?: number;
  /** How long a deleted partition's files stay, renamed, unless `delete` is told otherwise; 60 s. */
  readonly deleteDelayMs?: number;
}

/** Whose log is to be opened. */
export interface NewLog {
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  readonly config: LogConfig;
}

/** What was found when the directory was opened; built by `openLogDirectory`. */
export interface LoadedDirectory {
  readonly lock: DiskLock;
  readonly checkpoints: DirectoryCheckpoints;
  readonly retired: RetiredFolders;
  readonly logs: ReadonlyMap<string, PartitionLog>;
  readonly highWatermarks: ReadonlyMap<string, Offset>;
  readonly wasCleanShutdown: boolean;
  readonly formerLives: FormerLives;
  /** Folders of deleted partitions that still have to be removed. */
  readonly deletedFolders: readonly string[];
  /** Partitions whose way into this directory was interrupted. */
  readonly interruptedMoves: readonly TopicPartition[];
}

/**
 * All partition logs under one `log.dirs` entry: creates, deletes, checkpoints and closes them. Opened by
 * `openLogDirectory`, owned by one broker, which holds its `.lock`.
 */
export class LogDirectory {
  readonly #logs: Map<string, PartitionLog>;
  readonly #removals = new Map<string, Timer>();
  readonly #timer: { current?: Timer } = {};
  /** What replication-offset-checkpoint says, but for partitions that are gone. */
  readonly #highWatermarks = new Map<string, CheckpointedOffset>();
  /** Whether there is a checkpoint of compactions to keep true. */
  #hasCompacted = false;
  #lastCheckpoint = Promise.resolve();
  #isCheckpointDue = false;
  #isCheckpointing = false;
  #isClosed = false;

  constructor(
    private readonly options: LogDirectoryOptions,
    private readonly loaded: LoadedDirectory,
  ) {
    this.#logs = new Map(loaded.logs);
    for (const [name, offset] of loaded.highWatermarks) {
      const topicPartition = parseTopicPartition(name);
      if (topicPartition !== undefined) this.#highWatermarks.set(name, { topicPartition, offset });
    }
    this.#hasCompacted = loaded.checkpoints.read('cleaner').size > 0;
    // Room for the copy that takes the place of an interrupted one.
    for (const folder of loaded.deletedFolders) this.#removeLater(folder, folder.endsWith('-future') ? 0 : undefined);
    this.#checkpointLater();
  }

  get path(): string {
    return this.options.path;
  }

  /** False when the last stop was a crash, so that logs were checked. */
  get wasCleanShutdown(): boolean {
    return this.loaded.wasCleanShutdown;
  }

  /** Lives of the broker of which this directory has everything they were to keep. */
  get formerLives(): FormerLives {
    return this.loaded.formerLives;
  }

  /** Whether it is known to have had everything, when it was opened, that a former life had written. */
  get lostNothing(): boolean {
    const { brokerEpoch, incarnationIds } = this.formerLives;
    return brokerEpoch !== undefined || incarnationIds.length > 0;
  }

  /**
   * A life of the broker begins; to be called before it registers. If its process is killed while the machine stays up, the
   * next one knows that nothing of it is lost.
   */
  beginLife(incarnationId: Uuid): void {
    const { brokerEpoch, incarnationIds } = this.formerLives;
    writeBootNote(this.options, { brokerEpoch, incarnationIds: [...incarnationIds, incarnationId] });
  }

  /** A write or sync failed: what the page cache has of it may be gone, though the machine stays up. */
  distrust(): void {
    const { disk, logger, path } = this.options;
    try {
      disk.removeFile(`${path}/${BOOT_NOTE_FILE}`);
    } catch (error) {
      logger.error('the next start will take this log directory for whole, which it may not be', { path, error });
    }
  }

  get(topicPartition: TopicPartition): PartitionLog | undefined {
    return this.#logs.get(topicPartitionName(topicPartition));
  }

  /** How many partitions are in it. */
  get size(): number {
    return this.#logs.size;
  }

  /** Every partition log, in the order opened. */
  logs(): Iterable<PartitionLog> {
    return this.#logs.values();
  }

  /** Set while records are missing that the partition's folder held; `resolve` when they are there again. */
  missingRecords(topicPartition: TopicPartition): MissingRecords | undefined {
    const log = this.get(topicPartition);
    if (log === undefined || log.segmentCount === 0) return undefined;
    const missing = new MissingRecords(this.options.disk, log.folder);
    return missing.isNoted ? missing : undefined;
  }

  /** High watermark in replication-offset-checkpoint; undefined when it has none of this partition. */
  checkpointedHighWatermark(topicPartition: TopicPartition): Offset | undefined {
    return this.#highWatermarks.get(topicPartitionName(topicPartition))?.offset;
  }

  /**
   * The log of a partition, created when missing. Records in a folder without a readable topic id count as those of the topic
   * that has its name. INCONSISTENT_TOPIC_ID when the folder belongs to another topic of that
   * name: the caller decides, and calls `isolateStray` first if the old one is gone.
   */
  getOrCreate(topicPartition: TopicPartition, topicId: Uuid, config = this.options.config): Result<PartitionLog> {
    const existing = this.get(topicPartition);
    if (existing !== undefined) {
      const { folder, logEndOffset } = existing;
      if (existing.topicId === undefined && logEndOffset > 0) {
        this.options.logger.warn('partition.metadata is made anew for the topic of that name', { folder, topicId });
      }
      const assigned = existing.assignTopicId(topicId);
      return assigned.ok ? success(existing) : assigned;
    }
    if (this.#isClosed) return failure('KAFKA_STORAGE_ERROR', `${this.path} is closed`);
    const name = topicPartitionName(topicPartition);
    // A folder that could not be retired is found here again.
    const log = this.#open(`${this.path}/${name}`, { topicPartition, topicId, config });
    this.#logs.set(name, log);
    const assigned = log.assignTopicId(topicId);
    return assigned.ok ? success(log) : assigned;
  }

  #open(folder: string, log: NewLog, known: Partial<PartitionLogOptions> = {}): PartitionLog {
    const { disk, clock, logger } = this.options;
    const open = disk.exists(folder) ? openPartitionLog : newPartitionLog;
    return open({
      ...{ disk, clock, logger, folder, recoveryPoint: ZERO_OFFSET, cleanShutdown: false, isCheckpointed: true },
      onRecoveryPointLowered: () => this.checkpointSoon(),
      ...known,
      ...log,
    });
  }

  /** Partitions that were on their way into this directory when the last life of the broker ended; their copies are gone. */
  get interruptedMoves(): readonly TopicPartition[] {
    return this.loaded.interruptedMoves;
  }

  /** An empty log for a partition that comes from another directory, in a folder of its own (`-future`) until `adopt`. */
  openFuture(log: NewLog): PartitionLog {
    const folder = `${this.path}/${this.#retiredName(log.topicPartition, 'future')}`;
    // Even without a record it tells the next start that the partition was to come here.
    this.options.disk.makeFolder(folder);
    return this.#open(folder, log);
  }

  /** Makes a future log, which its caller has closed, the log of its partition here; a power cut takes that back before its first flush. */
  adopt(future: PartitionLog, log: NewLog): PartitionLog {
    const name = topicPartitionName(log.topicPartition);
    const folder = `${this.path}/${name}`;
    this.options.disk.rename(future.folder, folder);
    const { recoveryPoint, logStartOffset } = future;
    const adopted = this.#open(folder, log, { recoveryPoint, logStartOffset, cleanShutdown: true, isRenamed: true });
    this.#logs.set(name, adopted);
    this.checkpointSoon();
    return adopted;
  }

  /** Throws a future log away. */
  async dropFuture(future: PartitionLog): Promise<void> {
    await future.abandon();
    this.#removeLater(future.folder, 0);
  }

  /** Takes a partition out of use and renames its folder to `.<id>-delete`; the files go after `delayMs`. */
  async delete(topicPartition: TopicPartition, delayMs?: number): Promise<void> {
    const folder = await this.#retire(topicPartition, 'delete');
    if (folder !== undefined) this.#removeLater(folder, delayMs);
  }

  /** Takes a partition out of use that no longer belongs here and keeps its files under `.<id>-stray` for an operator. */
  async isolateStray(topicPartition: TopicPartition): Promise<void> {
    await this.#retire(topicPartition, 'stray');
  }

  async #retire(topicPartition: TopicPartition, suffix: 'delete' | 'stray'): Promise<string | undefined> {
    const name = topicPartitionName(topicPartition);
    const log = this.#logs.get(name);
    if (log === undefined) return undefined;
    const { disk, logger } = this.options;
    this.#logs.delete(name);
    this.#highWatermarks.delete(name);
    const retiredAs = this.#retiredName(topicPartition, suffix);
    const folder = `${this.path}/${retiredAs}`;
    // At once, so that a partition of the same name can be created while the files are being closed.
    const closed = log.abandon();
    if (!disk.exists(log.folder)) return undefined;
    disk.rename(log.folder, folder);
    this.loaded.retired.add(retiredAs);
    this.checkpointSoon();
    logger.info('partition folder retired', { folder });
    await closed;
    await disk.fsyncDirectory(this.path);
    return folder;
  }

  #retiredName(topicPartition: TopicPartition, suffix: 'delete' | 'stray' | 'future'): string {
    const id = uuidToBytes(randomUuid((count) => this.options.random.bytes(count))).toString('hex');
    return retiredName(topicPartition, id, suffix);
  }

  #removeLater(folder: string, delayMs = this.options.deleteDelayMs ?? 60_000): void {
    if (this.#isClosed) return;
    const { timers, logger } = this.options;
    const remove = (): void => {
      this.#removals.delete(folder);
      try {
        this.#remove(folder);
      } catch (error) {
        logger.warn('deleted partition not removed', { folder, error });
      }
    };
    this.#removals.set(folder, timers.after(delayMs, remove));
  }

  #remove(folder: string): void {
    const { disk } = this.options;
    const { retired } = this.loaded;
    const name = folder.slice(this.path.length + 1);
    if (!retired.remembered.has(name)) {
      disk.removeFolder(folder);
      return retired.delete(name);
    }
    // The checkpoints may be waiting for this very room.
    for (const file of disk.list(folder)) disk.removeFile(`${folder}/${file}`);
    this.checkpointSoon();
    this.#removeLater(folder, REMOVE_AGAIN_MS);
  }

  /** Makes everything appended so far durable, a bounded number of logs at a time. Rejects when a log fails. */
  async flushAll(): Promise<void> {
    const pending = [...this.#logs.values()].filter((log) => log.recoveryPoint < log.logEndOffset);
    while (pending.length > 0) await Promise.all(pending.splice(0, FLUSHES_MAX).map((log) => log.flush()));
  }

  /** Writes the recovery points and log starts durably, and whatever else speaks of partitions that are gone. */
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

  /** Where the logs that were ever compacted have to be next. */
  #compacted(): readonly CheckpointedOffset[] {
    return [...this.#logs.values()]
      .filter(({ firstDirtyOffset }) => firstDirtyOffset > 0)
      .map(({ topicPartition, firstDirtyOffset, recoveryPoint }) => ({
        topicPartition,
        // Recovery accepts offset gaps below this checkpoint, so it must not cover unsynced segments.
        offset: minOffset(firstDirtyOffset, recoveryPoint),
      }));
  }

  /** Writes replication-offset-checkpoint durably. */
  checkpointHighWatermarks(highWatermarks: readonly CheckpointedOffset[]): Promise<void> {
    this.#highWatermarks.clear();
    for (const each of highWatermarks) this.#highWatermarks.set(topicPartitionName(each.topicPartition), each);
    return this.#writeHighWatermarks();
  }

  #writeHighWatermarks(): Promise<void> {
    return this.loaded.checkpoints.write('replication', () => [...this.#highWatermarks.values()]);
  }

  /** Starts a checkpoint without waiting for it; calls made while one runs share the next. A failure is logged. */
  checkpointSoon(): void {
    this.#isCheckpointDue = true;
    if (!this.#isCheckpointing) void this.#checkpointWhileDue();
  }

  async #checkpointWhileDue(): Promise<void> {
    this.#isCheckpointing = true;
    while (this.#isCheckpointDue && !this.#isClosed) {
      this.#isCheckpointDue = false;
      try {
        await this.checkpoint();
      } catch (error) {
        this.options.logger.error('checkpoint not written', { path: this.path, error });
      }
    }
    this.#isCheckpointing = false;
  }

  #checkpointLater(): void {
    const { timers, checkpointIntervalMs = 60_000 } = this.options;
    if (checkpointIntervalMs === 0) return;
    this.#timer.current = timers.after(checkpointIntervalMs, () => {
      this.checkpointSoon();
      this.#checkpointLater();
    });
  }

  /** Closes every log, whether or not others fail to; then throws what one of those threw. False when one had failed. */
  async #closeLogs(): Promise<boolean> {
    const logs = [...this.#logs.values()];
    const outcomes: PromiseSettledResult<void>[] = [];
    for (let first = 0; first < logs.length; first += FLUSHES_MAX) {
      const closing = logs.slice(first, first + FLUSHES_MAX).map((log) => log.close());
      outcomes.push(...(await Promise.allSettled(closing)));
    }
    const reasons = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
    // What is worse than a full disk must not hide behind one.
    if (reasons.length > 0) throw reasons.find((reason) => !isForWantOfRoom(reason)) ?? reasons[0];
    return logs.every((log) => log.failure === undefined);
  }

  /**
   * Closes every log, writes the checkpoints and, when all of that worked, the clean shutdown marker with the broker's
   * epoch; then gives up the lock. A log that failed keeps the marker away, so the next start checks all; so does a full disk.
   */
  async close(brokerEpoch?: number): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#timer.current?.cancel();
    for (const timer of this.#removals.values()) timer.cancel();
    const { disk, logger } = this.options;
    try {
      const allSound = await this.#closeLogs();
      await this.checkpoint();
      if (allSound) await writeCleanShutdown(disk, `${this.path}/${CLEAN_SHUTDOWN_FILE}`, brokerEpoch);
    } catch (error) {
      logger.error('log directory not closed cleanly', { path: this.path, error });
      // The records are on disk; without the marker the next start looks at them all.
      if (!isForWantOfRoom(error)) throw error;
    } finally {
      await this.#lastCheckpoint.catch(() => undefined);
      await this.loaded.checkpoints.settled();
      this.loaded.lock.release();
    }
  }
}

function isForWantOfRoom(error: unknown): boolean {
  return error instanceof DiskError && error.isForWantOfRoom;
}

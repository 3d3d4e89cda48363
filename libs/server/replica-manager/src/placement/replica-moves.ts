import type { PartitionLog } from '@milena/log-store';
import { InvariantViolation, success, type Result } from '@milena/model';
import { DiskError, type Logger } from '@milena/platform';
import type { BrokerDirectories } from '../log-dirs/broker-directories';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import { Throttler, type ThrottlerOptions } from '../log-dirs/throttler';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { onDisk } from '../replica/on-disk';
import type { Partition } from '../partition/partition';
import { completeCopy, copySlice } from './copy-log';

/** Bytes copied before a move yields to the event loop. */
const SLICE_BYTES = 1024 * 1024;
/** Concurrent moves per target directory: moves that wait for free space in one must not block the moves out of it. */
const RUNNING_MAX = 4;
/** Retry delay while the target directory is full or the switch is hindered. */
const BLOCKED_RETRY_MS = 500;

export interface ReplicaMovesOptions extends ThrottlerOptions {
  readonly hosted: HostedPartitions;
  readonly logger: Logger;
  readonly isCompacting: (partition: Partition) => boolean;
  /** Called when a partition has switched to its new log directory. */
  readonly onMoved: (partition: Partition) => void;
  readonly onDirectoryFailed: (directory: BrokerDirectory, error: unknown) => void;
}

/** A move of a replica to another log directory. `copy` is the future log. */
export interface ReplicaMove {
  readonly partition: Partition;
  readonly target: BrokerDirectory;
  readonly copy: PartitionLog;
}

/**
 * Moves replicas between this broker's log directories while they are read and written (KIP-113). It copies the log in
 * slices, then copies the last records and switches logs in one turn of the event loop. The old log is deleted only
 * after the new one is fsynced, so one complete log survives a crash at any point.
 */
export class ReplicaMoves {
  readonly #moves = new Map<Partition, ReplicaMove>();
  readonly #running = new Map<ReplicaMove, Promise<void>>();
  readonly #throttler: Throttler;
  #isClosed = false;

  constructor(private readonly options: ReplicaMovesOptions) {
    this.#throttler = new Throttler(options);
  }

  /** Returns the moves that are running or queued. */
  all(): Iterable<ReplicaMove> {
    return this.#moves.values();
  }

  isMoving(partition: Partition): boolean {
    return this.#moves.has(partition);
  }

  /**
   * Starts moving a partition to `target` and cancels its move to any other directory. Returns KAFKA_STORAGE_ERROR if
   * the future log cannot be created.
   */
  begin(partition: Partition, target: BrokerDirectory): Result<void> {
    const former = this.#moves.get(partition);
    if (former?.target === target) return success(undefined);
    if (former !== undefined) {
      this.#moves.delete(partition);
      if (!this.#running.has(former)) void this.#drop(former);
    }
    if (partition.directory === target) return success(undefined);
    const { topicPartition, topicId, settings } = partition;
    const log = { topicPartition, topicId, config: settings.log };
    const copy = onDisk(
      () => success(target.logs.openFuture(log)),
      (error) => this.#failed(target, error),
    );
    if (!copy.ok) return copy;
    this.#moves.set(partition, { partition, target, copy: copy.value });
    this.#runNext();
    return success(undefined);
  }

  /** Restarts the moves that the broker's last shutdown or crash interrupted. */
  resume(directories: BrokerDirectories): void {
    for (const target of directories.online()) {
      for (const topicPartition of target.logs.interruptedMoves) {
        const lookup = this.options.hosted.find(topicPartition, undefined);
        const begun = lookup.found ? this.begin(lookup.partition, target) : success(undefined);
        if (!begun.ok)
          this.options.logger.warn(
            'failed to resume replica move between log directories; the replica stays in its current directory',
            {
              ...topicPartition,
              error: begun.error.code,
            },
          );
      }
    }
  }

  /** Stops all moves until the next start. Resolves when their writes have finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#throttler.close();
    await Promise.all(this.#running.values());
    for (const { copy } of this.#moves.values()) await copy.abandon();
  }

  #runNext(): void {
    if (this.#isClosed) return;
    const counts = new Map<BrokerDirectory, number>();
    for (const { target } of this.#running.keys()) counts.set(target, (counts.get(target) ?? 0) + 1);
    for (const move of this.#moves.values()) {
      const count = counts.get(move.target) ?? 0;
      if (count >= RUNNING_MAX || this.#running.has(move)) continue;
      counts.set(move.target, count + 1);
      this.#running.set(move, this.#run(move));
    }
  }

  async #run(move: ReplicaMove): Promise<void> {
    const { partition, target } = move;
    const { logger } = this.options;
    const facts = { ...partition.topicPartition, from: partition.directory.path, to: target.path };
    const futureDir = move.copy.dir;
    try {
      if (await this.#move(move)) logger.info('replica moved to another log directory', facts);
    } catch (error) {
      if (error instanceof InvariantViolation) throw error;
      logger.error('failed to move replica to another log directory; abandoning the move', { ...facts, error });
      if (error instanceof DiskError && error.path.startsWith(target.path)) this.#failed(target, error);
    }
    this.#running.delete(move);
    const hasArrived = move.copy.dir !== futureDir;
    // `close` abandons the future logs of the moves that remain.
    if (this.#isClosed && !hasArrived) return;
    if (this.#moves.get(partition) === move) this.#moves.delete(partition);
    if (!hasArrived) await this.#drop(move);
    this.#runNext();
  }

  /** Runs a move. Resolves to true if it completed, or to false if it was cancelled. */
  async #move(move: ReplicaMove): Promise<boolean> {
    const { partition, copy } = move;
    if (!(await this.#catchUp(move))) return false;
    // Fsync the bulk of the copy first, so that the sync after the switch is short.
    await copy.flush();
    for (let before = copy.logEndOffset; await this.#catchUp(move); before = copy.logEndOffset) {
      if (!this.#isActive(move)) return false;
      if (this.#isHindered(move)) await this.#throttler.sleep(BLOCKED_RETRY_MS);
      else if (copy.isFlushing) await copy.flush();
      else {
        const completed = completeCopy(partition.log, copy, SLICE_BYTES);
        if (!completed.ok) throw new Error(completed.error.message);
        if (completed.value && !copy.isFlushing) return this.#switchLogs(move);
        // A log that ends inside an offset gap can be copied only once it has another batch.
        if (!completed.value && copy.logEndOffset === before) await this.#throttler.sleep(BLOCKED_RETRY_MS);
      }
    }
    return false;
  }

  /**
   * Copies until a slice has reached the log end, and waits until that is written. Resolves to false if the move is cancelled.
   */
  async #catchUp(move: ReplicaMove): Promise<boolean> {
    const { partition, target, copy } = move;
    while (this.#isActive(move)) {
      const { truncations } = partition.log;
      const hasCapacity =
        copy.writtenOffset === copy.logEndOffset &&
        (copy.logEndOffset >= partition.log.logEndOffset || target.diskSpace.admitMoved(SLICE_BYTES));
      const copied = hasCapacity ? await copySlice(partition.log, copy, SLICE_BYTES) : success(0);
      if (!this.#isActive(move)) return false;
      if (!copied.ok) throw new Error(copied.error.message);
      const hasReachedEnd = hasCapacity && (copied.value === 0 || copy.logEndOffset >= partition.log.logEndOffset);
      if (!hasCapacity) await this.#throttler.sleep(BLOCKED_RETRY_MS);
      else if (copied.value > 0) await this.#throttler.pause(copied.value);
      await target.logs.queue.drained();
      // Only a slice finds out whether the copy of a mirror has outlived a truncation.
      if (partition.log.truncations !== truncations) continue;
      // On a full disk, the writes are still queued.
      if (hasReachedEnd && copy.writtenOffset === copy.logEndOffset) return true;
    }
    return false;
  }

  /** Whether the partition must not switch logs yet. */
  #isHindered({ partition, target }: ReplicaMove): boolean {
    // After a move back, the log that the first move has left may still be waiting for its deletion.
    if (target.logs.get(partition.topicPartition) !== undefined) return true;
    // After a crash, the old log would win with the records that it has failed to truncate.
    return partition.isSyncingTruncation || this.options.isCompacting(partition);
  }

  #isActive(move: ReplicaMove): boolean {
    const { partition, target } = move;
    const isWanted = !this.#isClosed && this.#moves.get(partition) === move && target.failure === undefined;
    const isHere = this.options.hosted.byId(partition.topicId, partition.topicPartition.partition) === partition;
    return isWanted && isHere && partition.role !== 'offline';
  }

  /**
   * Switches the partition to the complete future log in this turn of the event loop, and deletes the old log after the fsync.
   * Resolves to false if the broker stops first; its next start deletes the shorter log.
   */
  async #switchLogs({ partition, target, copy }: ReplicaMove): Promise<boolean> {
    const { topicPartition, settings, log: former, directory: source } = partition;
    target.logs.promoteFuture(copy, former);
    copy.reconfigure(settings.log);
    try {
      const deleted = copy.deleteRecordsBefore(former.logStartOffset);
      if (!deleted.ok) throw new Error(deleted.error.message);
    } catch (error) {
      await target.logs.delete(topicPartition, 0);
      throw error;
    }
    partition.moveTo(target, copy);
    this.options.onMoved(partition);
    const unlessFull = (error: unknown): undefined => {
      if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
    };
    while ((await copy.flush().catch(unlessFull)) === undefined)
      if (!(await this.#throttler.sleep(BLOCKED_RETRY_MS))) return false;
    if (source.failure === undefined && source.logs.get(topicPartition) === former) {
      await source.logs.delete(topicPartition, settings.fileDeleteDelayMs);
    }
    return true;
  }

  async #drop({ target, copy }: ReplicaMove): Promise<void> {
    if (target.failure !== undefined) return;
    await target.logs.dropFuture(copy).catch((error: unknown) => this.#failed(target, error));
  }

  /**
   * Handles an error in the target directory. A full disk is temporary; any other error takes the directory offline.
   */
  #failed(target: BrokerDirectory, error: unknown): void {
    if (error instanceof DiskError && error.isOutOfSpace) target.diskSpace.markFull(error);
    else this.options.onDirectoryFailed(target, error);
  }
}

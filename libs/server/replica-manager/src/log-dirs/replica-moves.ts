import type { PartitionLog } from '@milena/log-store';
import { success, type Result } from '@milena/model';
import { DiskError, type Clock, type Logger, type Timers } from '@milena/platform';
import type { BrokerDirectories } from './broker-directories';
import type { BrokerDirectory } from './broker-directory';
import { IoPace } from './io-pace';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { onDisk } from '../partition/on-disk';
import type { Partition } from '../partition/partition';
import { completeCopy, copySlice } from './copy-log';

/** What is copied between two turns of others. */
const SLICE_BYTES = 1024 * 1024;
/** Concurrent moves per target directory: moves that wait for free space in one must not block the moves out of it. */
const RUNNING_MAX = 4;
/** Pause where there is no room for the copy, or the log is being compacted. */
const HINDERED_MS = 500;

/** What moves are made with. */
export interface ReplicaMovesOptions {
  readonly hosted: HostedPartitions;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** `replica.alter.log.dirs.io.max.bytes.per.second`, for all moves together. */
  readonly bytesPerSecondMax: () => number;
  readonly isCompacting: (partition: Partition) => boolean;
  /** The partition is in another directory now. */
  readonly onMoved: (partition: Partition) => void;
  readonly onDirectoryFailed: (directory: BrokerDirectory, error: unknown) => void;
}

/** A partition on its way to another log directory. */
export interface ReplicaMove {
  readonly partition: Partition;
  readonly target: BrokerDirectory;
  readonly copy: PartitionLog;
}

/**
 * Moves replicas to other log directories of this broker while they are read and written (KIP-113): copies the log slice by
 * slice, and the last records in one turn with the change. The old log is deleted only when the new one is on stable storage:
 * killed at any point, the broker finds one of them whole.
 */
export class ReplicaMoves {
  readonly #moves = new Map<Partition, ReplicaMove>();
  readonly #running = new Map<ReplicaMove, Promise<void>>();
  readonly #pace: IoPace;
  #isClosed = false;

  constructor(private readonly options: ReplicaMovesOptions) {
    this.#pace = new IoPace(options);
  }

  /** All that are not finished. */
  all(): Iterable<ReplicaMove> {
    return this.#moves.values();
  }

  isMoving(partition: Partition): boolean {
    return this.#moves.has(partition);
  }

  /** Has a partition be in `target`; its way to any other directory ends. KAFKA_STORAGE_ERROR when the disk does not take it. */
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

  /** Begins those anew that the end of the broker's last life interrupted. */
  resume(directories: BrokerDirectories): void {
    for (const target of directories.online()) {
      for (const topicPartition of target.logs.interruptedMoves) {
        const lookup = this.options.hosted.find(topicPartition, undefined);
        const begun = lookup.found ? this.begin(lookup.partition, target) : success(undefined);
        if (!begun.ok) this.options.logger.warn('move not resumed', { ...topicPartition, error: begun.error.code });
      }
    }
  }

  /** Ends all until the next start; resolves when nothing is written any more. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#pace.close();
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
    let hasArrived = false;
    try {
      hasArrived = await this.#move(move);
      if (hasArrived) logger.info('replica moved to another log directory', facts);
    } catch (error) {
      logger.error('replica not moved to another log directory', { ...facts, error });
      if (error instanceof DiskError && error.path.startsWith(target.path)) this.#failed(target, error);
    }
    this.#running.delete(move);
    if (this.#isClosed) return;
    if (this.#moves.get(partition) === move) this.#moves.delete(partition);
    if (!hasArrived) await this.#drop(move);
    this.#runNext();
  }

  /** Whether it arrived. */
  async #move(move: ReplicaMove): Promise<boolean> {
    const { copy } = move;
    if (!(await this.#catchUp(move))) return false;
    // Most of it at once, so that little comes in while the rest is synced.
    await copy.flush();
    if (!(await this.#catchUp(move))) return false;
    await copy.close();
    if (!this.#goesOn(move)) return false;
    await this.#change(move);
    return true;
  }

  /** Copies until there is nothing more, and nobody compacts the log; false when the move is over. */
  async #catchUp(move: ReplicaMove): Promise<boolean> {
    const { partition, target, copy } = move;
    while (this.#goesOn(move)) {
      const hasRoom = copy.logEndOffset >= partition.log.logEndOffset || target.room.takesReplicated(SLICE_BYTES);
      const copied = hasRoom ? copySlice(partition.log, copy, SLICE_BYTES) : success(0);
      if (!copied.ok) throw new Error(copied.error.message);
      const isHindered = !hasRoom || this.options.isCompacting(partition);
      if (copied.value === 0 && !isHindered) return true;
      await (copied.value === 0 ? this.#pace.rest(HINDERED_MS) : this.#pace.pause(copied.value));
    }
    return false;
  }

  #goesOn(move: ReplicaMove): boolean {
    const { partition, target } = move;
    const isWanted = !this.#isClosed && this.#moves.get(partition) === move && target.failure === undefined;
    const isHere = this.options.hosted.byId(partition.topicId, partition.topicPartition.partition) === partition;
    return isWanted && isHere && partition.role.kind !== 'offline';
  }

  /** The partition goes on with the copy, in one turn; the old log is deleted once that is safe. */
  async #change({ partition, target, copy }: ReplicaMove): Promise<void> {
    const { topicPartition, topicId, settings, log: former, directory: source } = partition;
    const log = target.logs.adopt(copy, { topicPartition, topicId, config: settings.log });
    try {
      const completed = completeCopy(former, log, SLICE_BYTES);
      if (!completed.ok) throw new Error(completed.error.message);
    } catch (error) {
      await target.logs.delete(topicPartition, 0);
      throw error;
    }
    partition.moveTo(target, log);
    this.options.onMoved(partition);
    await log.flush();
    if (source.failure === undefined && source.logs.get(topicPartition) === former) {
      await source.logs.delete(topicPartition, settings.fileDeleteDelayMs);
    }
  }

  async #drop({ target, copy }: ReplicaMove): Promise<void> {
    if (target.failure !== undefined) return;
    await target.logs.dropFuture(copy).catch((error: unknown) => this.#failed(target, error));
  }

  /** A full disk will have room again. */
  #failed(target: BrokerDirectory, error: unknown): void {
    if (error instanceof DiskError && error.isForWantOfRoom) target.room.ranOut(error);
    else this.options.onDirectoryFailed(target, error);
  }
}

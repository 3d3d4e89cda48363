import type { DiskQueue } from '@milena/disk-queue';
import { minOffset, type Offset } from '@milena/model';
import { DiskError, type Disk } from '@milena/platform';
import type { LeaderEpochCache } from '@milena/replication';
import { markFailedSync } from '../checkpoints/failed-sync';
import { formatLeaderEpochCheckpoint } from '../checkpoints/leader-epoch-checkpoint';
import type { LogSegment } from '../segments/log-segment';
import type { PartitionMetadata } from '../checkpoints/partition-metadata';
import { segmentFileName } from '../base/segment-files';
import type { SegmentList } from '../segments/segment-list';
import { parentDirectory, replaceFile } from '../checkpoints/small-file';

/** Name of the file that persists the leader epoch cache. */
export const LEADER_EPOCH_FILE = 'leader-epoch-checkpoint';

/** The parts of a log that a `LogFlusher` makes durable. The log owns them. */
export interface FlushedLog {
  readonly disk: Disk;
  readonly queue: DiskQueue;
  readonly dir: string;
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochCache;
  readonly metadata: PartitionMetadata;
  readonly logEndOffset: () => Offset;
}

/**
 * What a flush must fsync besides segments: the partition directory, its parent directories and the leader epoch
 * checkpoint.
 */
interface DirtyFlags {
  readonly names: boolean;
  readonly parents: readonly string[];
  readonly epochs: boolean;
  readonly snapshot: Offset | undefined;
}

/** Fsyncs the producer snapshot at `at`. Resolves to false if there is none, as after a truncation or retention. */
async function syncSnapshot(disk: Disk, dir: string, at: Offset): Promise<boolean> {
  const path = `${dir}/${segmentFileName(at, 'snapshot')}`;
  if (!disk.exists(path)) return false;
  const file = disk.open(path);
  try {
    await file.fdatasync();
    return true;
  } catch (error) {
    if (!(error instanceof DiskError && error.code === 'ENOENT')) throw error;
    // Another process has deleted the file. The write queue must forget it too, or it would never be written again.
    disk.removeFile(path);
    return false;
  } finally {
    file.close();
  }
}

/**
 * Flushes a log and tracks its recovery point. The log sets dirty flags as it changes, and `flush` clears those that it
 * covers. At most one flush runs at a time; calls made meanwhile share the next one. A failed fsync sets `failure`
 * permanently. A flush that fails only because the disk is full also rejects, but may be retried.
 */
export class LogFlusher {
  /** Called when `failure` is set. */
  onFailed: (error: DiskError) => void = () => undefined;
  #recoveryPoint: Offset;
  #failure: DiskError | undefined;
  #isStopped = false;
  #running: Promise<Offset> | undefined;
  #queued: Promise<Offset> | undefined;
  /**
   * Lowest truncation offset since the running flush began. The flush must not advance the recovery point beyond it.
   */
  #truncatedTo: Offset | undefined;
  #dataChanged: boolean;
  #directoryChanged: boolean;
  #parents: readonly string[];
  #epochsChanged: boolean;
  /** The offset of a producer snapshot that the next flush must fsync. */
  #snapshot: Offset | undefined;
  #isUnchangedSinceShutdown: boolean;
  /** Closed segments whose trimmed indexes are not yet fsynced, regardless of the recovery point. */
  #rolled: LogSegment[] = [];

  /**
   * `parents` are the ancestor directories whose entries may not be durable yet. `isAsLeft` means that the log is
   * unchanged since a clean shutdown, so everything is durable.
   */
  constructor(
    private log: FlushedLog,
    recoveryPoint: Offset,
    { parents, isAsLeft }: { readonly parents: readonly string[]; readonly isAsLeft: boolean },
  ) {
    this.#recoveryPoint = recoveryPoint;
    this.#parents = isAsLeft ? [] : parents;
    this.#dataChanged = this.#directoryChanged = this.#epochsChanged = !isAsLeft;
    this.#isUnchangedSinceShutdown = isAsLeft;
  }

  /**
   * Whether the segments are unchanged since a clean shutdown, so that the next shutdown need not write anything for
   * them.
   */
  get isUnchangedSinceShutdown(): boolean {
    return this.#isUnchangedSinceShutdown && !this.#dataChanged && !this.#directoryChanged;
  }

  get recoveryPoint(): Offset {
    return this.#recoveryPoint;
  }

  get failure(): DiskError | undefined {
    return this.#failure;
  }

  /**
   * Stops a flush in progress from accessing the partition directory, which is about to be renamed. A new partition may
   * reuse the name and must not receive this log's files.
   */
  stop(): void {
    this.#isStopped = true;
  }

  get isFlushing(): boolean {
    return this.#running !== undefined || this.#queued !== undefined;
  }

  /** Reports that the partition directory was renamed to `dir`, within its parent. */
  renamed(dir: string): void {
    this.log = { ...this.log, dir };
    this.#parents = [...new Set([...this.#parents, parentDirectory(dir)])];
  }

  /** Marks the log as failed. Every later call fails with `error`. */
  fail(error: DiskError): void {
    if (this.#failure !== undefined) return;
    this.#failure = error;
    this.onFailed(error);
  }

  /** Reports that `segment` was rolled. The next flush fsyncs its indexes, because recovery will trust them. */
  rolled(segment: LogSegment): void {
    this.#rolled.push(segment);
    this.#directoryChanged = true;
  }

  dataChanged(): void {
    this.#dataChanged = true;
  }

  /** Reports that a file in the partition directory was created, renamed or deleted. */
  directoryChanged(): void {
    this.#directoryChanged = true;
  }

  epochsChanged(): void {
    this.#epochsChanged = true;
  }

  /** Reports that the producer snapshot at `at` cannot be rebuilt from the log, so that it must become durable. */
  snapshotNeeded(at: Offset): void {
    this.#snapshot = at;
    this.#directoryChanged = true;
  }

  /** Reports that the log was truncated to `end`. Returns true if that lowered the recovery point. */
  truncated(end: Offset): boolean {
    this.#dataChanged = true;
    this.#truncatedTo = this.#truncatedTo === undefined ? end : minOffset(this.#truncatedTo, end);
    if (this.#recoveryPoint <= end) return false;
    this.#recoveryPoint = end;
    return true;
  }

  /** Flushes the log and resolves to the new recovery point. */
  flush(): Promise<Offset> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    // Check this first: the queued flush may be about to start, and a third flush running beside it would skip the
    // fsyncs.
    if (this.#queued !== undefined) return this.#queued;
    if (this.#running === undefined) return this.#start();
    this.#queued = this.#running.then(
      () => {
        this.#queued = undefined;
        return this.#start();
      },
      (error: unknown) => {
        this.#queued = undefined;
        throw error;
      },
    );
    return this.#queued;
  }

  /**
   * Makes only the producer snapshot at `at` durable, which may succeed on a disk that is too full for `flush`. Resolves
   * to false if there is no such snapshot, or no space for it. Rejects with DiskError, and then sets `failure`.
   */
  async flushSnapshot(at: Offset): Promise<boolean> {
    if (this.#failure !== undefined) throw this.#failure;
    const { disk, dir } = this.log;
    try {
      if (this.#isStopped || !(await syncSnapshot(disk, dir, at))) return false;
      await disk.fsyncDirectory(dir);
      return true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (this.#isStopped || error.isOutOfSpace) return false;
      await this.#failSync(error);
      throw error;
    }
  }

  #start(): Promise<Offset> {
    const running = this.#syncAll().finally(() => {
      this.#running = undefined;
    });
    this.#running = running;
    return running;
  }

  async #syncAll(): Promise<Offset> {
    const { segments, logEndOffset } = this.log;
    const end = logEndOffset();
    // A log that was never written to has no directory.
    if (segments.isEmpty) return end;
    const unsynced = new Set([...this.#rolled, ...(this.#dataChanged ? segments.from(this.#recoveryPoint) : [])]);
    this.#rolled = [];
    const marks = {
      names: this.#directoryChanged,
      parents: this.#parents,
      epochs: this.#epochsChanged,
      snapshot: this.#snapshot,
    };
    this.#snapshot = undefined;
    this.#isUnchangedSinceShutdown = this.isUnchangedSinceShutdown;
    this.#dataChanged = this.#directoryChanged = this.#epochsChanged = false;
    this.#parents = [];
    this.#truncatedTo = undefined;
    try {
      for (const segment of unsynced) if (!this.#isStopped) await segment.sync(segment !== segments.active);
      if (!this.#isStopped) await this.#syncMetadata(marks);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // The directory was renamed during the flush because the partition was removed, so the error does not matter.
      if (this.#isStopped) return this.#recoveryPoint;
      if (error.isOutOfSpace) this.#restoreDirtyFlags(marks);
      else await this.#failSync(error);
      throw error;
    }
    return this.#isStopped ? this.#recoveryPoint : this.#reach(end);
  }

  async #failSync(error: DiskError): Promise<void> {
    markFailedSync(this.log.disk, this.log.dir);
    // The owner may exit when it learns of the failure, and the next start needs the marker.
    const marked = this.log.queue.drained();
    if (marked !== undefined) await marked;
    this.fail(error);
  }

  /** Restores the dirty flags after a flush ran out of disk space, so that the next flush repeats all the work. */
  #restoreDirtyFlags({ names, parents, epochs, snapshot }: DirtyFlags): void {
    this.#snapshot ??= snapshot;
    this.#dataChanged = true;
    this.#directoryChanged ||= names;
    this.#epochsChanged ||= epochs;
    this.#parents = parents;
  }

  #reach(end: Offset): Offset {
    const reached = this.#truncatedTo === undefined ? end : minOffset(end, this.#truncatedTo);
    if (reached > this.#recoveryPoint) this.#recoveryPoint = reached;
    return this.#recoveryPoint;
  }

  async #syncMetadata(marks: DirtyFlags): Promise<void> {
    const { disk, dir, epochs, metadata } = this.log;
    await metadata.save();
    if (marks.snapshot !== undefined && !this.#isStopped) await syncSnapshot(disk, dir, marks.snapshot);
    if (this.#isStopped) return;
    if (marks.epochs) {
      const text = formatLeaderEpochCheckpoint(epochs.entries);
      await replaceFile(disk, `${dir}/${LEADER_EPOCH_FILE}`, text, {
        writer: metadata.topicId ?? 'new',
      });
    } else if (marks.names) {
      await disk.fsyncDirectory(dir);
    }
    for (const parent of marks.parents) await disk.fsyncDirectory(parent);
  }
}

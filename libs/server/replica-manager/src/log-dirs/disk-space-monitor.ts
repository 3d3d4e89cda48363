import { DISK_RESERVE_RESUME_FACTOR, diskReserveBytes } from '@milena/config-schema';
import { BackgroundTask, DiskError, type Disk, type DiskSpace, type Logger, type TaskPlatform } from '@milena/platform';

/** Interval between periodic checks of the free space. */
const CHECK_INTERVAL_MS = 1_000;
/**
 * The free space is also read whenever the broker has written this share of the reserve, or `bytesMin` if that is more.
 * Several brokers may share the disk, and each of them counts only its own writes.
 */
const REREAD = { reserveShare: 1 / 64, bytesMin: 256 * 1024 } as const;
/** The multiple of the reserve that moved replicas leave free, so that a move does not make the broker reject producers. */
const MOVE_RESERVE_FACTOR = 2;
/** How long moves count as paused after a rejected write. A paused move retries about once a second. */
const MOVE_PAUSE_MS = 10_000;
/** Used if the file system does not report its size. A full disk is then detected only by a failing write. */
const UNKNOWN: DiskSpace = { totalBytes: Infinity, freeBytes: Infinity };

export interface DiskSpaceMonitorOptions extends TaskPlatform {
  readonly disk: Disk;
  /** Path of the log directory. */
  readonly path: string;
  /** `log.dir.reserve.bytes`. */
  readonly reserveBytes: number;
  readonly logger: Logger;
  /** Called after each check that finds the disk full, so that retention can free space. */
  readonly onFull: () => void;
}

/**
 * Monitors the free space on a log directory's disk. Produce requests are rejected once only the reserve is left.
 * Replication may use half of the reserve, for records that other leaders have already accepted. The rest keeps the
 * broker running and lets it free space: offsets, metadata, checkpoints and compaction.
 */
export class DiskSpaceMonitor {
  #space = UNKNOWN;
  /** Free space at the last check, minus the bytes written since. */
  #freeBytes = Infinity;
  #bytesSinceReread = 0;
  #isFull = false;
  #hasStoppedMoves = false;
  /** The monotonic time at which a write of a moved replica was last rejected. */
  #moveRejectedMs = -Infinity;
  readonly #task: BackgroundTask;
  #waiting: (() => void)[] = [];

  constructor(private readonly options: DiskSpaceMonitorOptions) {
    const run = (): void => this.check();
    this.#task = new BackgroundTask(options, { name: 'disk-space-check', run, intervalMs: CHECK_INTERVAL_MS });
  }

  /** Whether the disk counts as full, so that produce requests are rejected. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** Total and free space at the last check, at most one second ago. */
  get space(): DiskSpace {
    return this.#space;
  }

  get reserveBytes(): number {
    return diskReserveBytes(this.options.reserveBytes, this.#space.totalBytes);
  }

  /** The free space that moved replicas may still take. */
  get spareBytes(): number {
    return Math.max(0, this.#freeBytes - MOVE_RESERVE_FACTOR * this.reserveBytes);
  }

  /** Whether a replica that is being moved here waits for free space. */
  get hasPausedMoves(): boolean {
    return this.options.clock.monotonicMs() - this.#moveRejectedMs < MOVE_PAUSE_MS;
  }

  start(): void {
    void this.#task.runNow();
  }

  close(): void {
    this.#task.close();
  }

  /** Whether `bytes` of produced records may be written. If so, they are deducted from the free space. */
  admitProduced(bytes: number): boolean {
    // Check again near the reserve: a fast producer can write a lot between two periodic checks.
    if (!this.#isFull && this.#freeBytes - bytes < this.reserveBytes) this.check();
    return !this.#isFull && this.admitReplicated(bytes);
  }

  /** Whether `bytes` of replicated records may be written. If so, they are deducted from the free space. */
  admitReplicated(bytes: number): boolean {
    if (this.#bytesSinceReread >= Math.max(this.reserveBytes * REREAD.reserveShare, REREAD.bytesMin)) {
      this.#freeBytes = Math.min(this.#freeBytes, this.#readSpace().freeBytes);
      this.#bytesSinceReread = 0;
    }
    if (this.#freeBytes - bytes < this.reserveBytes / 2) return false;
    this.#freeBytes -= bytes;
    this.#bytesSinceReread += bytes;
    return true;
  }

  /** Whether `bytes` of a replica that is being moved here may be written. If so, they are deducted from the free space. */
  admitMoved(bytes: number): boolean {
    if (bytes <= this.spareBytes) return this.admitReplicated(bytes);
    const { clock, logger, path } = this.options;
    this.#moveRejectedMs = clock.monotonicMs();
    if (!this.#hasStoppedMoves)
      logger.warn('disk is nearly full, pausing replica moves to it', { path, ...this.#space });
    this.#hasStoppedMoves = true;
    return false;
  }

  /**
   * Whether the log cleaner may write. Only compaction frees the space of a compacted topic, so it continues on a full disk,
   * until a quarter of the reserve is left.
   */
  allowsCompaction(): boolean {
    return !this.#isFull || this.#readSpace().freeBytes >= this.reserveBytes / 4;
  }

  /** Marks the disk full after a write ran out of space. It may still report free bytes, at a quota or inode limit. */
  markFull(error: DiskError): void {
    this.#freeBytes = 0;
    this.#setFull(true, { error });
  }

  /** Resolves after the next free space check, when a failed write can be retried. Never resolves after `close`. */
  afterNextCheck(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  check(): void {
    this.#space = this.#readSpace();
    const { freeBytes } = this.#space;
    this.#freeBytes = freeBytes;
    this.#setFull(freeBytes < this.reserveBytes * (this.#isFull ? DISK_RESERVE_RESUME_FACTOR : 1));
    if (this.spareBytes > this.reserveBytes) this.#hasStoppedMoves = false;
    if (this.#isFull) this.options.onFull();
    for (const tryAgain of this.#waiting.splice(0)) tryAgain();
  }

  #readSpace(): DiskSpace {
    const { disk, path } = this.options;
    try {
      return disk.space(path);
    } catch (error) {
      if (error instanceof DiskError) return UNKNOWN;
      throw error;
    }
  }

  #setFull(isFull: boolean, facts: DiskSpace | { readonly error: DiskError } = this.#space): void {
    if (isFull === this.#isFull) return;
    this.#isFull = isFull;
    const { logger, path } = this.options;
    const found = { path, ...facts, reserveBytes: this.reserveBytes };
    if (isFull) logger.error('disk is full, rejecting produce requests until space is freed', found);
    else logger.info('disk has free space again, accepting produce requests', found);
  }
}

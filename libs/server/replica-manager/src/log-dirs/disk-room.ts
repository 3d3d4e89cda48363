import { DISK_REFILLED, diskReserveBytes } from '@milena/config-schema';
import { DiskError, type Disk, type DiskSpace, type Logger, type Timer, type Timers } from '@milena/platform';

/** How often the disk is asked while nobody comes near the reserve. */
const LOOK_MS = 1_000;
/** A disk that does not say how much room it has; a write finds out. */
const UNKNOWN: DiskSpace = { totalBytes: Infinity, freeBytes: Infinity };

/** What the room on a disk is watched with. */
export interface DiskRoomOptions {
  readonly disk: Disk;
  /** The log directory. */
  readonly path: string;
  /** `log.dir.reserve.bytes`. */
  readonly reserveBytes: number;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Called at each look that finds producers stopped: whatever may be deleted makes room. */
  readonly onFull: () => void;
}

/**
 * The room on the disk of a log directory. Producers stop at the reserve. What other leaders took in before they stopped may
 * use half of it; the rest is for what keeps the broker going and makes room: offsets, metadata, checkpoints, compaction.
 */
export class DiskRoom {
  #space = UNKNOWN;
  /** As of the last look, less what was written since. */
  #freeBytes = Infinity;
  #isFull = false;
  #timer: Timer | undefined;
  #waiting: (() => void)[] = [];

  constructor(private readonly options: DiskRoomOptions) {}

  /** Whether producers are refused. */
  get isFull(): boolean {
    return this.#isFull;
  }

  /** As of the last look, not older than a second. */
  get space(): DiskSpace {
    return this.#space;
  }

  get reserveBytes(): number {
    return diskReserveBytes(this.options.reserveBytes, this.#space.totalBytes);
  }

  start(): void {
    this.look();
    this.#timer = this.options.timers.after(LOOK_MS, () => this.start());
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** Whether a producer's records may be written, which are then counted. */
  takesProduced(bytes: number): boolean {
    // Asked again before it is too late: a second is long for a fast producer.
    if (!this.#isFull && this.#freeBytes - bytes < this.reserveBytes) this.look();
    return !this.#isFull && this.takesReplicated(bytes);
  }

  /** Whether records that another leader took in may be written, which are then counted. */
  takesReplicated(bytes: number): boolean {
    if (this.#freeBytes - bytes < this.reserveBytes / 2) return false;
    this.#freeBytes -= bytes;
    return true;
  }

  /**
   * Whether the log cleaner may write. Only compaction frees the space of a compacted topic, so it continues on a full disk,
   * until a quarter of the reserve is left.
   */
  allowsCompaction(): boolean {
    return !this.#isFull || this.#ask().freeBytes >= this.reserveBytes / 4;
  }

  /** A write found no room, whatever the disk says: a quota or the number of files may be the limit. */
  ranOut(error: DiskError): void {
    this.#freeBytes = 0;
    this.#setFull(true, { error });
  }

  /** Resolves after the next look, which is the time to try again; never once this is closed. */
  afterNextLook(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  look(): void {
    this.#space = this.#ask();
    const { freeBytes } = this.#space;
    this.#freeBytes = freeBytes;
    this.#setFull(freeBytes < this.reserveBytes * (this.#isFull ? DISK_REFILLED : 1));
    if (this.#isFull) this.options.onFull();
    for (const tryAgain of this.#waiting.splice(0)) tryAgain();
  }

  #ask(): DiskSpace {
    const { disk, path } = this.options;
    try {
      return disk.space(path);
    } catch (error) {
      if (error instanceof DiskError) return UNKNOWN;
      throw error;
    }
  }

  #setFull(isFull: boolean, facts: { readonly error?: DiskError } = {}): void {
    if (isFull === this.#isFull) return;
    this.#isFull = isFull;
    const { logger, path } = this.options;
    const { freeBytes, totalBytes } = this.#space;
    const found = { path, freeBytes, totalBytes, reserveBytes: this.reserveBytes, ...facts };
    if (isFull) logger.error('the disk is full: producers are refused until there is room, all else goes on', found);
    else logger.info('the disk has room again: producers are served', found);
  }
}

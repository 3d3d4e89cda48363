/**
 * The disk as a log sees it. Calls without a promise work on the page cache and are cheap; what they change is lost in a
 * power cut unless it was synced: file contents by `fdatasync`, names (create, rename, remove) by `fsyncDirectory` of the
 * parent. An I/O error throws DiskError. After a failed sync the data must be taken for lost: syncing again proves nothing.
 */
export interface Disk {
  /** Opens a file for reading and writing; a missing file throws ENOENT unless it is to be created. */
  open(path: string, options?: OpenOptions): DiskFile;
  exists(path: string): boolean;
  /** Names in a folder, sorted; empty when the folder does not exist. */
  list(folder: string): readonly string[];
  isFolder(path: string): boolean;
  /** How much room there is on the disk that holds `path`, which must exist. */
  space(path: string): DiskSpace;
  /** Creates a folder and its missing parents. */
  makeFolder(path: string): void;
  /** Moves a file or folder over whatever file stands at `to`. */
  rename(from: string, to: string): void;
  /** Modification time of a file, in milliseconds since 1970: when it was created, written to or truncated last. */
  modifiedMs(path: string): number;
  /** Sets the modification time of a file. The next write changes it again. */
  setModifiedMs(path: string, wallMs: number): void;
  /** Lets nobody write a file any more; it can still be renamed and removed. */
  makeReadOnly(path: string): void;
  /** Removes a file; a missing one is no error. */
  removeFile(path: string): void;
  /** Removes a folder with everything in it; a missing one is no error. */
  removeFolder(path: string): void;
  /**
   * Takes an exclusive lock that ends with the process; undefined when it is held already, by whomever. May leave a file
   * at `path`, whose folder must exist.
   */
  lock(path: string): DiskLock | undefined;
  /** Who holds the lock on `path`, for a message to people (`process 4711`); undefined when nobody does. */
  lockHolder(path: string): string | undefined;
  fsyncDirectory(folder: string, options?: SyncOptions): Promise<void>;
  /**
   * Names the time since the machine went up. While it is the same, everything that was ever written is still there, synced
   * or not, whatever became of the processes that wrote it.
   */
  bootId(): string;
}

/** Room on a disk, in bytes. */
export interface DiskSpace {
  readonly totalBytes: number;
  /** What this process may still write. */
  readonly freeBytes: number;
}

/** How a file is opened. */
export interface OpenOptions {
  /** Creates the file when there is none. */
  readonly create?: boolean;
  readonly readOnly?: boolean;
  /**
   * For a file that may stay open as long as the process lives, beside thousands of others: it need not hold a descriptor
   * while nobody uses it (see limitOpenFiles). Once its name has changed or is gone, only `close` may still be called.
   */
  readonly onDemand?: boolean;
}

/** How a sync is made. */
export interface SyncOptions {
  /**
   * True may hold up the whole process while the sync lasts, instead of a thread of its own: less than its two wake-ups cost
   * on a busy machine. For the few syncs that everybody waits for, as in an election.
   */
  readonly urgent?: boolean;
}

/** A lock on a path, held until released or the process ends. */
export interface DiskLock {
  release(): void;
}

/** An open file. Positions and lengths are bytes. */
export interface DiskFile {
  readonly path: string;
  /** Current length of the file. */
  size(): number;
  /** Reads into `target` from `position`; the count read, smaller than the target only at the end of the file. */
  pread(target: Buffer, position: number): number;
  /** Writes all of `source` at `position`. */
  pwrite(source: Uint8Array, position: number): void;
  /** Cuts the file, or extends it with zeros. */
  truncate(size: number): void;
  fdatasync(options?: SyncOptions): Promise<void>;
  close(): void;
}

const NO_ROOM: readonly string[] = ['ENOSPC', 'EDQUOT'];
const SYNCS: readonly string[] = ['fdatasync', 'fsyncDirectory'];

/** An I/O error with the system's code (ENOENT, ENOSPC, EIO ...) and the path concerned. */
export class DiskError extends Error {
  override readonly name = 'DiskError';

  constructor(
    readonly code: string,
    readonly path: string,
    readonly operation: string,
    options?: ErrorOptions,
  ) {
    super(`${operation} ${path}: ${code}`, options);
  }

  /**
   * Whether nothing but room was missing, so that the same call may go well later. Not so for a sync: what it could not bring
   * to the disk is lost.
   */
  get isForWantOfRoom(): boolean {
    return NO_ROOM.includes(this.code) && !SYNCS.includes(this.operation);
  }
}

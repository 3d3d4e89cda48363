import type { CachedFile } from './cached-file';

/**
 * The file system interface used by logs. Synchronous methods work on the page cache, or on a queue in front of it (see
 * `QueuedDisk`). Their changes are lost in a power failure unless synced: file contents with `fdatasync`, and directory
 * entries (create, rename, remove) with `fsyncDirectory` on the parent. An I/O error throws DiskError. After a failed sync
 * the data must be treated as lost, because a successful retry proves nothing.
 */
export interface Disk {
  /** Opens a file, by default for reading and writing. A missing file throws ENOENT unless `create` is set. */
  open(path: string, options?: OpenOptions): DiskFile;
  exists(path: string): boolean;
  /** The sorted entry names of a directory; empty if the directory does not exist. */
  list(dir: string): readonly string[];
  isDirectory(path: string): boolean;
  /** The total and free space of the disk that holds `path`, which must exist. */
  space(path: string): DiskSpace;
  /** Creates a directory and any missing parents. */
  makeDirectory(path: string): void;
  /**
   * Renames a file or directory, replacing any file at `to`. With `mayBeGone`, a queue does not fail if it finds that another
   * process has deleted the file.
   */
  rename(from: string, to: string, options?: { readonly mayBeGone: boolean }): void;
  /** Modification time of a file, in milliseconds since 1970: when it was created, written to or truncated last. */
  modifiedMs(path: string): number;
  /** Sets the modification time of a file. The next write changes it again. */
  setModifiedMs(path: string, wallMs: number): void;
  /** Makes a file read-only. It can still be renamed and removed. */
  makeReadOnly(path: string): void;
  /** Removes a file. A missing file is not an error. */
  removeFile(path: string): void;
  /** Removes a directory recursively. A missing directory is not an error. */
  removeDirectory(path: string): void;
  /**
   * Acquires an exclusive lock that is released at the latest when the process exits. Returns undefined if this or
   * another process holds it. May leave a file at `path`, whose directory must exist.
   */
  lock(path: string): DiskLock | undefined;
  /** Describes the holder of the lock on `path` for error messages (`process 4711`); undefined if it is not locked. */
  lockHolder(path: string): string | undefined;
  fsyncDirectory(dir: string): Promise<void>;
}

/** Total and free space of a disk, in bytes. */
export interface DiskSpace {
  readonly totalBytes: number;
  /** The free bytes available to this process. */
  readonly freeBytes: number;
}

export interface OpenOptions {
  /** Creates the file if it does not exist. */
  readonly create?: boolean;
  /** With `create`: throws EEXIST if the file exists. */
  readonly exclusive?: boolean;
  readonly readOnly?: boolean;
  /**
   * For long-lived files of which there may be thousands: the file need not hold a descriptor while it is unused (see
   * limitOpenFiles). After the file is renamed or removed, only `close` may be called.
   */
  readonly onDemand?: boolean;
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
  /**
   * The position from which this process has the file in its own memory. 0 if `pread` relies on the page cache instead.
   * Never throws, and also works after `close`.
   */
  cachedFrom(): number;
  /**
   * Reads into `target` from `position` and returns the byte count, which is less than the length of `target` only at
   * the end of the file.
   */
  pread(target: Buffer, position: number): number;
  /** Like `pread`, if this process has the bytes in memory. Otherwise returns undefined, and never waits for the disk. */
  peek(target: Buffer, position: number): number | undefined;
  /**
   * Like `pread`, but off the event loop, for data that may not be in the page cache. The caller must not use `target`
   * until the promise settles. Closing the file does not affect a read in flight. Rejects with DiskError.
   * A range that is completely written comes from the file, even if this process has a copy, so that corruption shows.
   */
  read(target: Buffer, position: number): Promise<number>;
  /** The file in the page cache; undefined if this process cannot use that for it now. Never throws. */
  pageCache(): CachedFile | undefined;
  /** Writes all of `source` at `position`. The caller may then reuse it, unless it is from `allocateHoldable`. */
  pwrite(source: Uint8Array, position: number): void;
  /** Truncates the file to `size`, or extends it with zeros. */
  truncate(size: number): void;
  fdatasync(): Promise<void>;
  close(): void;
}

const NO_SPACE_CODES: readonly string[] = ['ENOSPC', 'EDQUOT'];
const NO_DESCRIPTOR_CODES: readonly string[] = ['EMFILE', 'ENFILE'];
const SYNCS: readonly string[] = ['fdatasync', 'fsyncDirectory'];

/** An I/O error with its errno code (ENOENT, ENOSPC, EIO ...), path and operation. */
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
   * Whether the call failed only because the disk was full, so that a retry may succeed. False for a sync, because the
   * data that a failed sync could not write is lost.
   */
  get isOutOfSpace(): boolean {
    return NO_SPACE_CODES.includes(this.code) && !SYNCS.includes(this.operation);
  }

  /** Whether the call failed only because the process or the system had too many open files. */
  get isOutOfDescriptors(): boolean {
    return NO_DESCRIPTOR_CODES.includes(this.code);
  }
}

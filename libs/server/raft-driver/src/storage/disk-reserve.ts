import { BackgroundTask, DiskError, type Disk, type DiskFile, type Platform } from '@milena/platform';

/** Name of the ballast file, in the metadata log's directory. */
export const RESERVE_FILE = 'reserve';
/** Interval between attempts to re-create the ballast file. */
const REFILL_MS = 60_000;
/** Size of one write. The data is random, because a compressing file system would reserve no space for zeros. */
const CHUNK_BYTES = 256 * 1024;
/** The largest fraction of the disk that the ballast file may take. */
const DISK_PART = 1 / 32;

export interface DiskReserveOptions {
  readonly platform: Pick<Platform, 'disk' | 'random' | 'clock' | 'timers' | 'logger' | 'meter'>;
  /** Path of the ballast file. */
  readonly path: string;
  readonly sizeInBytes: number;
}

/**
 * A file that reserves disk space and is deleted when an operation on `disk` runs out of space. The users of `disk` can
 * then keep writing for a while, even if others have filled the disk completely.
 */
export class DiskReserve {
  /** Wraps the platform's disk: an operation that runs out of space deletes the ballast file and is retried. */
  readonly disk: Disk;
  readonly #task: BackgroundTask;
  #isThere = false;

  constructor(private readonly options: DiskReserveOptions) {
    this.disk = this.#relieved(options.platform.disk);
    this.#task = new BackgroundTask(options.platform, { name: 'metadata-disk-reserve', run: () => this.#tryFill() });
  }

  /** Creates the ballast file, now or once the disk has enough free space. Its directory must exist. */
  fill(): void {
    void this.#task.runNow();
  }

  close(): void {
    this.#task.close();
  }

  #tryFill(): void {
    const { disk, logger } = this.options.platform;
    try {
      this.#isThere = this.#write();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      logger.warn('failed to reserve disk space for the metadata log; continuing and retrying later', { error });
      this.#task.fail(error.message);
      disk.removeFile(this.options.path);
    }
    if (!this.#isThere) this.#task.trigger(REFILL_MS);
  }

  /** Writes the ballast file if there is enough free space. Returns whether any space is reserved. */
  #write(): boolean {
    const { path, platform, sizeInBytes } = this.options;
    const { disk, random } = platform;
    const { totalBytes, freeBytes } = disk.space(path.slice(0, path.lastIndexOf('/')));
    const wanted = Math.min(sizeInBytes, Math.floor(totalBytes * DISK_PART));
    const file = disk.open(path, { create: true });
    try {
      const found = file.size();
      if (found >= wanted) return true;
      if (freeBytes < 4 * wanted) return found > 0;
      const chunk = random.bytes(Math.min(wanted, CHUNK_BYTES));
      for (let at = 0; at < wanted; at += chunk.length) file.pwrite(chunk, at);
      return true;
    } finally {
      file.close();
    }
  }

  /** Deletes the ballast file. Returns false if there is none. */
  #release(cause: DiskError): boolean {
    if (!this.#isThere) return false;
    this.#isThere = false;
    const { path, platform } = this.options;
    platform.disk.removeFile(path);
    platform.logger.error('the disk is full: released the space reserved for the metadata log; retrying the write', {
      cause,
    });
    this.#task.trigger(REFILL_MS);
    return true;
  }

  #withFreeSpace<T>(call: () => T): T {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof DiskError) || !error.isOutOfSpace || !this.#release(error)) throw error;
      return call();
    }
  }

  #relieved(disk: Disk): Disk {
    return {
      open: (path, options) => this.#relievedFile(this.#withFreeSpace(() => disk.open(path, options))),
      exists: (path) => disk.exists(path),
      list: (dir) => disk.list(dir),
      isDirectory: (path) => disk.isDirectory(path),
      space: (path) => disk.space(path),
      makeDirectory: (path) => this.#withFreeSpace(() => disk.makeDirectory(path)),
      rename: (from, to) => this.#withFreeSpace(() => disk.rename(from, to)),
      modifiedMs: (path) => disk.modifiedMs(path),
      setModifiedMs: (path, wallMs) => disk.setModifiedMs(path, wallMs),
      makeReadOnly: (path) => disk.makeReadOnly(path),
      removeFile: (path) => disk.removeFile(path),
      removeDirectory: (path) => disk.removeDirectory(path),
      lock: (path) => disk.lock(path),
      lockHolder: (path) => disk.lockHolder(path),
      fsyncDirectory: (dir) => disk.fsyncDirectory(dir),
    };
  }

  #relievedFile(file: DiskFile): DiskFile {
    return {
      path: file.path,
      size: () => file.size(),
      cachedFrom: () => file.cachedFrom(),
      pread: (target, position) => file.pread(target, position),
      read: (target, position) => file.read(target, position),
      pwrite: (source, position) => this.#withFreeSpace(() => file.pwrite(source, position)),
      truncate: (size) => this.#withFreeSpace(() => file.truncate(size)),
      fdatasync: () => file.fdatasync(),
      close: () => file.close(),
    };
  }
}

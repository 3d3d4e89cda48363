import { DiskError, type Disk, type DiskFile, type Platform, type Timer } from '@milena/platform';

/** Between two looks whether there is room for the ballast again. */
const REFILL_MS = 60_000;
/** Written at a time, and not zeros: file systems that compress would keep no room for those. */
const CHUNK_BYTES = 256 * 1024;
/** Of a small disk at most this part is taken. */
const DISK_PART = 1 / 32;

/** What a ballast is made from. */
export interface BallastOptions {
  readonly platform: Pick<Platform, 'disk' | 'random' | 'timers' | 'logger'>;
  /** The file. */
  readonly path: string;
  readonly sizeInBytes: number;
}

/**
 * A file that only takes room, and goes when a call finds none: whoever works on `disk` then goes on for a while, although
 * others have filled the disk to the last byte.
 */
export class Ballast {
  /** The platform's disk, on which calls that find no room are made again without the ballast. */
  readonly disk: Disk;
  #isThere = false;
  #timer: Timer | undefined;

  constructor(private readonly options: BallastOptions) {
    this.disk = this.#relieved(options.platform.disk);
  }

  /** Takes the room when the disk has plenty, now or later. Its folder must exist. */
  fill(): void {
    const { disk, timers, logger } = this.options.platform;
    try {
      this.#isThere = this.#write();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      logger.warn('no room is kept for the metadata log', { error });
      disk.removeFile(this.options.path);
    }
    if (!this.#isThere) this.#timer = timers.after(REFILL_MS, () => this.fill());
  }

  close(): void {
    this.#timer?.cancel();
  }

  /** Whether the file is there when this returns. */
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

  /** Gives the room away; false when there is none to give. */
  #release(cause: DiskError): boolean {
    if (!this.#isThere) return false;
    this.#isThere = false;
    const { path, platform } = this.options;
    platform.disk.removeFile(path);
    platform.logger.error('the disk is full: the metadata log goes on in the room that was kept for it', { cause });
    this.#timer = platform.timers.after(REFILL_MS, () => this.fill());
    return true;
  }

  #withRoom<T>(call: () => T): T {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof DiskError) || !error.isOutOfSpace || !this.#release(error)) throw error;
      return call();
    }
  }

  #relieved(disk: Disk): Disk {
    return {
      open: (path, options) => this.#relievedFile(this.#withRoom(() => disk.open(path, options))),
      exists: (path) => disk.exists(path),
      list: (folder) => disk.list(folder),
      isDirectory: (path) => disk.isDirectory(path),
      space: (path) => disk.space(path),
      bootId: () => disk.bootId(),
      makeDirectory: (path) => this.#withRoom(() => disk.makeDirectory(path)),
      rename: (from, to) => this.#withRoom(() => disk.rename(from, to)),
      modifiedMs: (path) => disk.modifiedMs(path),
      setModifiedMs: (path, wallMs) => disk.setModifiedMs(path, wallMs),
      makeReadOnly: (path) => disk.makeReadOnly(path),
      removeFile: (path) => disk.removeFile(path),
      removeDirectory: (path) => disk.removeDirectory(path),
      lock: (path) => disk.lock(path),
      lockHolder: (path) => disk.lockHolder(path),
      fsyncDirectory: (folder, options) => disk.fsyncDirectory(folder, options),
    };
  }

  #relievedFile(file: DiskFile): DiskFile {
    return {
      path: file.path,
      size: () => file.size(),
      pread: (target, position) => file.pread(target, position),
      pwrite: (source, position) => this.#withRoom(() => file.pwrite(source, position)),
      truncate: (size) => this.#withRoom(() => file.truncate(size)),
      fdatasync: (options) => file.fdatasync(options),
      close: () => file.close(),
    };
  }
}

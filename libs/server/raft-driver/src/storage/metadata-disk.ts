import { openDiskQueue, type DiskQueue } from '@milena/disk-queue';
import { DiskError, sleep, type Disk, type DiskFile, type Platform } from '@milena/platform';
import { isMadeSnapshot } from '../snapshots/snapshot-name';
import { DiskReserve } from './disk-reserve';

/** The write buffer. It is also the amount of metadata that an observer can fetch while its disk is frozen. */
const BUFFER_BYTES = 8 * 1024 * 1024;
/** How long a write may wait for space once the reserve is gone. A local snapshot gives up its space in that time. */
const FULL_MS = 1000;
/** Delay before a sync is repeated whose writes wait for space. */
const RETRY_MS = 50;

export interface MetadataDiskOptions {
  readonly platform: Platform;
  /** The metadata log's directory, which must exist. */
  readonly dir: string;
  /** Size of the ballast file; 0 for none. */
  readonly reserveBytes: number;
  /** Called when a queued change has failed, or has found no space although the reserve is used up. */
  onFailed(error: DiskError): void;
}

/** The metadata log's directory behind a write queue (decision 96), with a reserve for a full disk (decision 38). */
export class MetadataDisk {
  /** A call that runs out of space deletes the ballast file and is retried. */
  readonly disk: Disk;
  readonly queue: DiskQueue;
  readonly reserve: DiskReserve | undefined;
  /** The errors of the changes that the queue retries. A sync that fails with any other error must not be repeated. */
  readonly #retried = new WeakSet<DiskError>();
  #isFull = false;

  /** Throws DiskError. */
  constructor(private readonly options: MetadataDiskOptions) {
    const { platform, dir, reserveBytes: sizeInBytes, onFailed } = options;
    const { disk, queue } = openDiskQueue(platform, { root: dir, pageCache: undefined, bufferBytes: BUFFER_BYTES });
    this.disk = this.#retrying(disk);
    this.queue = queue;
    this.reserve =
      sizeInBytes > 0 ? new DiskReserve({ platform: { ...platform, disk }, queue, dir, sizeInBytes }) : undefined;
    queue.listen({ onOutOfSpace: (error) => this.#outOfSpace(error), onFailed, together: (work) => work() });
  }

  #outOfSpace(error: DiskError): void {
    this.#retried.add(error);
    if (this.reserve?.release(error) === true || this.queue.waitedMs < FULL_MS) return;
    this.#isFull = true;
    this.options.onFailed(error);
  }

  /** Runs a change. It can throw for lack of space only at startup, when it is executed at once. */
  #changed<T>(change: () => T): T {
    try {
      return change();
    } catch (error) {
      if (!(error instanceof DiskError) || !error.isOutOfSpace || this.reserve?.release(error) !== true) throw error;
      return change();
    }
  }

  async #synced(sync: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await sync();
      } catch (error) {
        if (!(error instanceof DiskError) || !this.#retried.has(error) || this.#isFull) throw error;
        await sleep(this.options.platform.timers, RETRY_MS);
      }
    }
  }

  #retrying(disk: Disk): Disk {
    return {
      open: (path, options) => this.#retryingFile(this.#changed(() => disk.open(path, options))),
      exists: (path) => disk.exists(path),
      list: (dir) => disk.list(dir),
      isDirectory: (path) => disk.isDirectory(path),
      space: (path) => disk.space(path),
      makeDirectory: (path) => disk.makeDirectory(path),
      rename: (from, to) => this.#changed(() => disk.rename(from, to)),
      modifiedMs: (path) => disk.modifiedMs(path),
      setModifiedMs: (path, wallMs) => disk.setModifiedMs(path, wallMs),
      makeReadOnly: (path) => disk.makeReadOnly(path),
      removeFile: (path) => disk.removeFile(path),
      removeDirectory: (path) => disk.removeDirectory(path),
      lock: (path) => disk.lock(path),
      lockHolder: (path) => disk.lockHolder(path),
      fsyncDirectory: (dir) => this.#synced(() => disk.fsyncDirectory(dir)),
    };
  }

  #retryingFile(file: DiskFile): DiskFile {
    return {
      path: file.path,
      size: () => file.size(),
      cachedFrom: () => file.cachedFrom(),
      pread: (target, position) => file.pread(target, position),
      peek: (target, position) => file.peek(target, position),
      read: (target, position) => file.read(target, position),
      pageCache: () => undefined,
      pwrite: (source, position) => this.#changed(() => file.pwrite(source, position)),
      truncate: (size) => this.#changed(() => file.truncate(size)),
      // The node can do without a snapshot, whose waiting writes would hold back those of the log.
      fdatasync: () => (isMadeSnapshot(file.path) ? file.fdatasync() : this.#synced(() => file.fdatasync())),
      close: () => file.close(),
    };
  }
}

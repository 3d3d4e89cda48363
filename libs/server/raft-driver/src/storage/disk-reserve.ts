import type { DiskQueue } from '@milena/disk-queue';
import { BackgroundTask, DiskError, pause, type Platform } from '@milena/platform';

/** Name of the ballast file, in the metadata log's directory. */
export const RESERVE_FILE = 'reserve';
/** Interval between attempts to re-create the ballast file. */
const REFILL_MS = 10_000;
/** The time that a queue gets to measure the free space. */
const MEASURE_MS = 1000;
/** Size of one write. The data is random, because a compressing file system would reserve no space for zeros. */
const CHUNK_BYTES = 256 * 1024;
/** The largest fraction of the disk that the ballast file may take. */
const DISK_PART = 1 / 32;

export interface DiskReserveOptions {
  readonly platform: Pick<Platform, 'disk' | 'random' | 'clock' | 'timers' | 'logger' | 'meter'>;
  readonly queue: DiskQueue;
  /** The directory of the ballast file. */
  readonly dir: string;
  readonly sizeInBytes: number;
}

/**
 * A file that reserves disk space. Its owner deletes it when a write runs out of space, and can then keep writing for a
 * while, even if others have filled the disk completely.
 */
export class DiskReserve {
  readonly #task: BackgroundTask;
  readonly #closing = new AbortController();
  readonly #path: string;
  #isThere = false;

  constructor(private readonly options: DiskReserveOptions) {
    this.#path = `${options.dir}/${RESERVE_FILE}`;
    this.#task = new BackgroundTask(options.platform, { name: 'metadata-disk-reserve', run: () => this.#refill() });
  }

  /** Creates the ballast file, now or once the disk has enough free space. */
  async fill(): Promise<void> {
    try {
      await this.#write();
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      const { logger } = this.options.platform;
      logger.warn('failed to reserve disk space for the metadata log; continuing and retrying later', { error });
      this.#task.fail(error.message);
      this.#remove();
    }
    if (!this.#isThere) this.#task.trigger(REFILL_MS);
  }

  /** Deletes the ballast file. Returns false if there is none. */
  release(cause: DiskError): boolean {
    if (!this.#isThere) return false;
    this.#remove();
    const { logger } = this.options.platform;
    logger.error('the disk is full: released the space reserved for the metadata log; retrying the write', { cause });
    this.#task.trigger(REFILL_MS);
    return true;
  }

  close(): void {
    this.#closing.abort();
    this.#task.close();
  }

  #remove(): void {
    const { platform, queue } = this.options;
    this.#isThere = false;
    if (queue.failure === undefined) platform.disk.removeFile(this.#path);
  }

  async #refill(): Promise<void> {
    const { platform, dir } = this.options;
    try {
      // A queue returns its previous measurement, which may be from before the disk filled up, and starts the next one.
      platform.disk.space(dir);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
    await pause(platform.timers, MEASURE_MS, this.#closing.signal);
    if (!this.#task.isClosed) await this.fill();
  }

  /** Writes the ballast file if there is enough free space. Stops if it is released meanwhile. */
  async #write(): Promise<void> {
    const { dir, platform, queue, sizeInBytes } = this.options;
    const { disk, random } = platform;
    const { totalBytes, freeBytes } = disk.space(dir);
    const wanted = Math.min(sizeInBytes, Math.floor(totalBytes * DISK_PART));
    const hasSpace = freeBytes >= 4 * wanted;
    // Even the creation of an empty file can run out of space.
    if (!hasSpace && !disk.exists(this.#path)) return;
    const file = disk.open(this.#path, { create: true });
    try {
      this.#isThere = file.size() > 0;
      if (file.size() >= wanted || !hasSpace) return;
      this.#isThere = true;
      const chunk = random.bytes(Math.min(wanted, CHUNK_BYTES));
      const shouldContinue = (): boolean => this.#isThere && !this.#task.isClosed;
      for (let at = 0; at < wanted && shouldContinue(); at += chunk.length) {
        file.pwrite(chunk, at);
        await queue.drained();
      }
    } finally {
      file.close();
    }
  }
}

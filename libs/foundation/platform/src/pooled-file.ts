import { DiskError, type DiskFile } from './disk';
import type { FilePool, PoolMember } from './file-pool';
import type { CachedFile } from './cached-file';

/**
 * A file that stays usable while its descriptor is evicted and reopened. The pool closes the descriptor when other
 * files need one, and the next use reopens the file by its path.
 *
 * A later sync also covers data written through an evicted descriptor, because dirty pages belong to the file. But if
 * writeback fails while the file is not open, the kernel may forget the error, and the later sync would succeed
 * although data was lost. The pool therefore syncs a dirty file soon after eviction, long before the kernel's own
 * writeback. A write error then fails that sync, and every later `fdatasync`.
 */
export class PooledFile implements DiskFile, PoolMember {
  wasUsedAgain = false;
  #file: DiskFile | undefined;
  /** The file as it was first opened. Its cache belongs to the file, and outlives the descriptor. */
  readonly #first: Pick<DiskFile, 'cachedFrom'>;
  /** Whether the file was modified since the last sync started. */
  #isDirty = false;
  #isClosed = false;
  /** The error of the first failed sync. */
  #failure: unknown;
  /** The background sync that `settle` started. It stays set if it failed. */
  #settling: Promise<void> | undefined;

  /** Opens the file at once, so that a missing file is detected. `reopen` must not create the file. */
  constructor(
    readonly path: string,
    private readonly pool: FilePool,
    open: () => DiskFile,
    private readonly reopen: () => DiskFile,
  ) {
    this.#first = this.#file = pool.admit(this, open);
  }

  size(): number {
    return this.#opened().size();
  }

  cachedFrom(): number {
    return this.#first.cachedFrom();
  }

  pread(target: Buffer, position: number): number {
    return this.#opened().pread(target, position);
  }

  peek(target: Buffer, position: number): number | undefined {
    return this.#opened().peek(target, position);
  }

  async read(target: Buffer, position: number): Promise<number> {
    return this.#opened().read(target, position);
  }

  pageCache(): CachedFile | undefined {
    this.wasUsedAgain = true;
    return this.#file?.pageCache();
  }

  pwrite(source: Uint8Array, position: number): void {
    const file = this.#opened();
    this.#isDirty = true;
    file.pwrite(source, position);
  }

  truncate(size: number): void {
    const file = this.#opened();
    this.#isDirty = true;
    file.truncate(size);
  }

  async fdatasync(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const synced = this.#recordFailure(this.#opened().fdatasync());
    this.#isDirty = false;
    await (this.#settling === undefined ? synced : Promise.all([this.#settling, synced]));
  }

  /** Records a sync failure, so that later syncs fail too instead of falsely succeeding. */
  #recordFailure(synced: Promise<void>): Promise<void> {
    return synced.catch((error: unknown) => {
      // A queued write that waits for free space is not lost.
      if (error instanceof DiskError && error.isOutOfSpace) this.#isDirty = true;
      else this.#failure ??= error;
      throw error;
    });
  }

  close(): void {
    this.#isClosed = true;
    this.pool.forget(this);
    this.#file?.close();
    this.#file = undefined;
  }

  release(): boolean {
    this.#file?.close();
    this.#file = undefined;
    return this.#isDirty;
  }

  /** Syncs the file in the background after eviction. The next `fdatasync` reports any failure. */
  settle(): Promise<void> {
    if (!this.#isDirty || this.#failure !== undefined) return Promise.resolve();
    this.#isDirty = false;
    const settling = Promise.all([this.#settling, this.#syncWithOwnDescriptor()]).then(() => {
      if (this.#settling === settling) this.#settling = undefined;
    });
    this.#settling = settling;
    return settling.catch(() => undefined);
  }

  /** Syncs through a separate descriptor, because the file may have been reopened in the meantime. */
  async #syncWithOwnDescriptor(): Promise<void> {
    const file = this.reopen();
    try {
      await this.#recordFailure(file.fdatasync());
    } catch (error) {
      if (this.#failure !== undefined) throw error;
    } finally {
      file.close();
    }
  }

  #opened(): DiskFile {
    if (this.#file !== undefined) {
      this.wasUsedAgain = true;
      return this.#file;
    }
    if (this.#isClosed) throw new DiskError('EBADF', this.path, 'use');
    this.#file = this.pool.admit(this, this.reopen);
    return this.#file;
  }
}

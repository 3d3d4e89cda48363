import type { DiskFile } from './disk';

/** Maximum concurrent background syncs of evicted files. It is low so that syncs with a waiting caller get priority. */
const EVICTION_SYNCS_MAX = 2;

/** A file whose descriptor is managed by a `FilePool`. */
export interface PoolMember {
  readonly path: string;
  /** Whether the file was used since the pool opened it or last considered evicting it. */
  wasUsedAgain: boolean;
  /** Closes the descriptor. Returns true if the file has unsynced writes, in which case `settle` must follow. */
  release(): boolean;
  /** Syncs the data that was written through a descriptor that has since been closed. Never rejects. */
  settle(): Promise<void>;
}

/**
 * A cache of file descriptors: at most `openMax` recently used files are open, plus briefly the evicted files that are
 * being synced.
 */
export class FilePool {
  /**
   * The open files in CLOCK (second chance) order, which makes a use nearly free: the first is evicted next, unless it
   * was used again.
   */
  readonly #open = new Set<PoolMember>();
  /** Evicted files that still have unsynced data. */
  readonly #unsettled = new Set<PoolMember>();
  #settling = 0;

  /** `canReplaceOpenFiles` is false on Windows, which denies a rename over an open file. */
  constructor(
    private readonly openMax: number,
    private readonly system: { readonly canReplaceOpenFiles: boolean } = { canReplaceOpenFiles: true },
  ) {}

  /** Opens a descriptor for the file, evicting other files first if the pool is full. */
  admit(file: PoolMember, open: () => DiskFile): DiskFile {
    while (this.#open.size >= Math.max(1, this.openMax)) this.#releaseOne();
    const opened = open();
    file.wasUsedAgain = false;
    this.#open.add(file);
    return opened;
  }

  forget(file: PoolMember): void {
    this.#open.delete(file);
    this.#unsettled.delete(file);
  }

  /**
   * Closes half of the pooled descriptors, for a process that has run out of them. Returns false if the pool is empty.
   */
  shrink(): boolean {
    const count = Math.ceil(this.#open.size / 2);
    for (let freed = 0; freed < count; freed += 1) this.#releaseOne();
    return count > 0;
  }

  /** If the system needs it, closes the descriptors of a file that is about to be replaced. Its unsynced writes do not matter. */
  releaseReplaced(path: string): void {
    if (this.system.canReplaceOpenFiles) return;
    for (const file of this.#open) {
      if (file.path !== path) continue;
      this.#open.delete(file);
      file.release();
    }
  }

  #releaseOne(): void {
    for (const file of this.#open) {
      this.#open.delete(file);
      if (file.wasUsedAgain) {
        file.wasUsedAgain = false;
        this.#open.add(file);
        continue;
      }
      if (file.release()) this.#unsettled.add(file);
      this.#settle();
      return;
    }
  }

  #settle(): void {
    for (const file of this.#unsettled) {
      if (this.#settling >= EVICTION_SYNCS_MAX) return;
      this.#unsettled.delete(file);
      this.#settling += 1;
      void file.settle().then(() => {
        this.#settling -= 1;
        this.#settle();
      });
    }
  }
}

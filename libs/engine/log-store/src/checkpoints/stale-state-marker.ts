import { minOffset, offset, ZERO_OFFSET, type Offset } from '@milena/model';
import { DiskError, type Disk } from '@milena/platform';
import { readTextFile, replaceFile, writeFile } from './small-file';

const STALE_STATE_FILE = 'stale-producer-state';

/** The marker `stale-producer-state` (see the README). It covers the producer snapshots and transaction indexes too. */
export class StaleStateMarker {
  #offset: Offset | undefined;

  constructor(
    private readonly disk: Disk,
    public dir: string,
  ) {}

  get #path(): string {
    return `${this.dir}/${STALE_STATE_FILE}`;
  }

  /** Reads the marker of an existing partition directory. If the file is corrupt, the entire log counts as stale. */
  static read(disk: Disk, dir: string): StaleStateMarker {
    const marker = new StaleStateMarker(disk, dir);
    const text = readTextFile(disk, marker.#path);
    if (text !== undefined) marker.#offset = /^\d{1,15}$/.test(text) ? offset(Number(text)) : ZERO_OFFSET;
    return marker;
  }

  /** The offset from which the state must be rebuilt, or undefined if it is not stale. */
  get offset(): Offset | undefined {
    return this.#offset;
  }

  /** Marks the state as stale from `at` on, and resolves when that is durable. Rejects with DiskError. */
  async lowerTo(at: Offset): Promise<void> {
    if (this.#offset !== undefined && this.#offset <= at) return;
    await replaceFile(this.disk, this.#path, `${at}`);
    this.#offset = minOffset(at, this.#offset ?? at);
  }

  /**
   * Like `lowerTo`, for a replay that has skipped a corrupt batch and cannot wait. The marker is not synced, like the
   * snapshots of that state. A full disk leaves it only in memory. Throws DiskError.
   */
  lowerWithoutSync(at: Offset): void {
    if (this.#offset !== undefined && this.#offset <= at) return;
    this.#offset = at;
    try {
      writeFile(this.disk, this.#path, Buffer.from(`${at}`));
    } catch (error) {
      if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
    }
  }

  clear(): void {
    this.disk.removeFile(this.#path);
    this.#offset = undefined;
  }
}

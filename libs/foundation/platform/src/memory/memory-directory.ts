import { unreachable } from '@milena/model';
import { MemoryFile } from './memory-file';
import type { SeededRandom } from './seeded-random';

export type MemoryEntry = MemoryFile | MemoryDirectory;

/** What a simulated crash does to unsynced data. */
export type CrashMode =
  /** Power failure: all unsynced data is lost. */
  | 'lose-unsynced'
  /** Process crash: the page cache is intact, but still not durable. */
  | 'keep'
  /** Power failure with torn writes: some unsynced sectors survive, and a prefix of each directory's changes. */
  | 'tear'
  /**
   * Power failure: a prefix of each file's unsynced bytes survives, in write order, and a prefix of each directory's
   * changes.
   */
  | 'prefix';

type Names = Map<string, MemoryEntry>;
type NameChange = (names: Names) => void;

/**
 * An in-memory directory: its current entries, its durable entries, and the ordered unsynced changes between the two.
 */
export class MemoryDirectory {
  #names: Names = new Map();
  readonly #durable: Names = new Map();
  #unsynced: NameChange[] = [];
  #syncedCount = 0;

  get names(): ReadonlyMap<string, MemoryEntry> {
    return this.#names;
  }

  /** Changes the entries in one step, which becomes durable atomically. */
  change(apply: NameChange): void {
    apply(this.#names);
    this.#unsynced.push(apply);
  }

  /** The entries that would survive a power failure. */
  get durableNames(): ReadonlyMap<string, MemoryEntry> {
    return this.#durable;
  }

  /** Starts a sync of the changes made so far. They become durable when the returned function is called. */
  beginSync(): () => void {
    const upTo = this.#syncedCount + this.#unsynced.length;
    return () => this.#makeDurable(upTo - this.#syncedCount);
  }

  /** The total size in bytes of all files in this directory and its subdirectories. */
  usedBytes(): number {
    let bytes = 0;
    for (const entry of this.#names.values()) bytes += entry instanceof MemoryFile ? entry.size : entry.usedBytes();
    return bytes;
  }

  /** Applies a crash to this directory and, recursively, to its entries. */
  crash(mode: CrashMode, random: SeededRandom): void {
    if (mode === 'tear' || mode === 'prefix') this.#makeDurable(random.below(this.#unsynced.length + 1));
    if (mode !== 'keep') {
      this.#unsynced = [];
      this.#names = new Map(this.#durable);
    }
    for (const entry of this.#names.values()) {
      if (entry instanceof MemoryDirectory) entry.crash(mode, random);
      else crashFile(entry, mode, random);
    }
  }

  #makeDurable(count: number): void {
    if (count <= 0) return;
    for (const apply of this.#unsynced.splice(0, count)) apply(this.#durable);
    this.#syncedCount += count;
  }
}

function crashFile(file: MemoryFile, mode: CrashMode, random: SeededRandom): void {
  switch (mode) {
    case 'lose-unsynced':
      return file.loseUnsynced();
    case 'keep':
      return file.abandonSyncs();
    case 'tear':
      return file.tearUnsynced(random);
    case 'prefix':
      return file.keepPrefix(random);
    default:
      return unreachable(mode);
  }
}

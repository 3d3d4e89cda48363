import type { Disk, DiskFile } from '@milena/platform';

/**
 * Most reads are near the log end, so an index search first checks whether its target is among this many newest
 * entries.
 */
const NEWEST_ENTRIES = 4;
/** Number of index entries that an asynchronous search reads at once, because each read costs a thread hop. */
export const BLOCK_ENTRIES = 256;

/**
 * A file of fixed-size entries that are appended in order and searched on disk; the base of all segment indexes. The
 * file is created by the first entry or by `finish`, so an empty partition has none.
 */
export class IndexFile {
  /** Whether the file already existed when this object was created. */
  readonly wasFound: boolean;
  readonly #entry: Buffer;
  #file: DiskFile | undefined;
  #entryCount = 0;

  /**
   * Opens the index and trusts all complete entries. After an unclean shutdown, the caller must call
   * `truncateEntries(0)`.
   */
  constructor(
    private readonly disk: Disk,
    readonly path: string,
    readonly entryBytes: number,
  ) {
    this.#entry = Buffer.allocUnsafe(entryBytes);
    this.wasFound = disk.exists(path);
    if (this.wasFound) this.#entryCount = Math.floor(this.#opened().size() / entryBytes);
  }

  #opened(): DiskFile {
    this.#file ??= this.disk.open(this.path, { create: true, onDemand: true });
    return this.#file;
  }

  get entryCount(): number {
    return this.#entryCount;
  }

  /** Whether the file size is exactly that of its entries, with no partial entry at the end. */
  hasOnlyCompleteEntries(): boolean {
    return this.#file === undefined || this.#file.size() === this.#entryCount * this.entryBytes;
  }

  /** Reads the entry at `index` into a buffer that the next call overwrites. */
  read(index: number): Buffer {
    this.#opened().pread(this.#entry, index * this.entryBytes);
    return this.#entry;
  }

  append(entry: Buffer): void {
    this.#opened().pwrite(entry, this.#entryCount * this.entryBytes);
    this.#entryCount += 1;
  }

  /**
   * Binary search for the last entry that satisfies `isAtMost`, ignoring the first `skipped` entries. Returns its
   * index, or -1 if there is none.
   */
  lastWhere(isAtMost: (entry: Buffer) => boolean, skipped = 0): number {
    let low = skipped;
    let high = this.#entryCount;
    for (let middle = Math.max(low, high - NEWEST_ENTRIES); low < high; middle = (low + high) >>> 1) {
      if (isAtMost(this.read(middle))) low = middle + 1;
      else high = middle;
    }
    return low === skipped ? -1 : low - 1;
  }

  /** Reads `count` entries off the event loop. Entries that a truncation has removed read as zeros. */
  async readAsync(index: number, count: number): Promise<Buffer> {
    const entries = Buffer.alloc(count * this.entryBytes);
    await this.#file?.read(entries, index * this.entryBytes);
    return entries;
  }

  /** Like `lastWhere`, but off the event loop. */
  async lastWhereAsync(isAtMost: (entry: Buffer) => boolean): Promise<number> {
    let low = 0;
    let high = this.#entryCount;
    while (high - low > BLOCK_ENTRIES) {
      const middle = (low + high) >>> 1;
      if (isAtMost(await this.readAsync(middle, 1))) low = middle + 1;
      else high = middle;
    }
    if (low === high) return low - 1;
    const block = await this.readAsync(low, high - low);
    for (let at = 0; at < block.length && isAtMost(block.subarray(at)); at += this.entryBytes) low += 1;
    return low - 1;
  }

  /** Truncates the index to its first `count` entries. */
  truncateEntries(count: number): void {
    this.#entryCount = Math.min(count, this.#entryCount);
    this.#file?.truncate(this.#entryCount * this.entryBytes);
  }

  /** Replaces all entries. The file is overwritten in place, so that a crash does not leave it empty. */
  replaceAll(entries: Buffer): void {
    if (entries.length > 0) this.#opened().pwrite(entries, 0);
    this.#entryCount = entries.length / this.entryBytes;
    this.#file?.truncate(entries.length);
  }

  /** Creates the file if necessary and trims it to its entries. Startup would treat a missing index file as lost. */
  finish(): void {
    this.#opened().truncate(this.#entryCount * this.entryBytes);
  }

  async sync(): Promise<void> {
    await this.#file?.fdatasync();
  }

  close(): void {
    this.#file?.close();
  }
}

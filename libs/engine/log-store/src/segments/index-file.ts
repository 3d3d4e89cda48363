import { countWhile } from '@milena/model';
import { DiskError, type Disk, type DiskFile } from '@milena/platform';
import type { ReadSteps } from '../base/read-steps';

/** Number of index entries that a search reads at once, because each read costs a system call or a thread hop. */
export const BLOCK_ENTRIES = 256;
/** Number of entries of an offset index or time index that share one write. */
export const BUFFERED_ENTRIES = 32;

/** An entry of an index, at the start of `entry`. */
export interface FoundEntry {
  readonly index: number;
  readonly entry: Buffer;
}

/** The first `count` entries of an index. `last` is all that the index needs of them once the others are gone. */
export interface IndexPrefix<Entry> {
  readonly count: number;
  readonly last: Entry;
}

/**
 * A file of fixed-size entries that are appended in order and searched on disk; the base of all segment indexes. The
 * file is created by the first entry or by `finish`, so an empty partition has none.
 *
 * Up to `bufferedEntriesMax` of the newest entries are only in memory until `finish` or `sync`. All reads of this class
 * include them. A crash loses them, which is safe because recovery rebuilds the indexes of every segment that was not synced.
 */
export class IndexFile {
  /** Whether the file already existed when this object was created. */
  readonly wasFound: boolean;
  /** Counts the calls that removed or replaced entries. */
  rewrites = 0;
  #file: DiskFile | undefined;
  /** The entries from `#writtenCount` on. Allocated only while the index grows. */
  #buffer: Buffer | undefined;
  #entryCount = 0;
  #writtenCount = 0;

  /**
   * Opens the index and trusts all complete entries. After an unclean shutdown, the caller must call
   * `truncateEntries(0)`.
   */
  constructor(
    private readonly disk: Disk,
    public path: string,
    readonly entryBytes: number,
    private readonly bufferedEntriesMax = 0,
  ) {
    this.wasFound = disk.exists(path);
    if (this.wasFound) this.#entryCount = this.#writtenCount = Math.floor(this.#opened().size() / entryBytes);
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
    return this.#file === undefined || this.#file.size() === this.#writtenCount * this.entryBytes;
  }

  /** Reads `count` entries into a new buffer. Entries that the file lacks, or that a truncation has removed, read as zeros. */
  *read(index: number, count = 1, { skipsCopy = false } = {}): ReadSteps<Buffer> {
    const { entryBytes } = this;
    const entries = Buffer.allocUnsafe(count * entryBytes).fill(0);
    const writtenBytes = Math.min(count, Math.max(0, this.#writtenCount - index)) * entryBytes;
    // Copy the buffered entries before the wait, during which the buffer may be written and reused.
    if (writtenBytes < entries.length)
      this.#buffered?.subarray(Math.max(0, index - this.#writtenCount) * entryBytes).copy(entries, writtenBytes);
    if (writtenBytes > 0)
      yield {
        file: this.#opened(),
        position: index * entryBytes,
        target: entries.subarray(0, writtenBytes),
        skipsCopy,
      };
    return entries;
  }

  /** Appends an entry. If it throws DiskError, the entries are unchanged. */
  append(entry: Buffer): void {
    const { entryBytes, bufferedEntriesMax } = this;
    // The first entry is never buffered: to recovery, it proves that an empty or missing log file has lost records.
    if (bufferedEntriesMax === 0 || this.#entryCount === 0) {
      this.#opened().pwrite(entry, this.#entryCount * entryBytes);
      this.#writtenCount += 1;
    } else {
      if (this.#entryCount - this.#writtenCount === bufferedEntriesMax) this.#writeBuffered();
      this.#buffer ??= Buffer.alloc(bufferedEntriesMax * entryBytes);
      this.#buffer.set(entry, (this.#entryCount - this.#writtenCount) * entryBytes);
    }
    this.#entryCount += 1;
  }

  /** The entries that are not in the file yet. */
  get #buffered(): Buffer | undefined {
    const count = this.#entryCount - this.#writtenCount;
    return count === 0 ? undefined : this.#buffer?.subarray(0, count * this.entryBytes);
  }

  #writeBuffered(): void {
    const entries = this.#buffered;
    if (entries !== undefined) this.#opened().pwrite(entries, this.#writtenCount * this.entryBytes);
    this.#writtenCount = this.#entryCount;
  }

  /**
   * Binary search for the last entry that satisfies `isAtMost`, ignoring the first `skipped` entries. Returns undefined if
   * there is none.
   */
  *lastWhere(isAtMost: (entries: Buffer, at: number) => boolean, skipped = 0): ReadSteps<FoundEntry | undefined> {
    const { entryBytes } = this;
    let low = skipped;
    let high = this.#entryCount;
    let found: FoundEntry | undefined;
    // Most reads are near the log end, whose entries need no read of the file.
    let from = Math.max(low, this.#writtenCount < high ? this.#writtenCount : high - BLOCK_ENTRIES);
    for (let count = high - from; low < high;) {
      const entries = yield* this.read(from, count);
      const matched = countWhile(count, (index) => isAtMost(entries, index * entryBytes));
      if (matched > 0) {
        low = from + matched;
        found = { index: low - 1, entry: entries.subarray((matched - 1) * entryBytes) };
      }
      if (matched < count) high = from + matched;
      count = Math.min(high - low, BLOCK_ENTRIES);
      from = low + ((high - low - count) >>> 1);
    }
    return found;
  }

  /** Truncates the index to its first `count` entries. */
  truncateEntries(count: number): void {
    this.rewrites += 1;
    this.#entryCount = Math.min(count, this.#entryCount);
    this.#writtenCount = Math.min(count, this.#writtenCount);
    this.#file?.truncate(this.#writtenCount * this.entryBytes);
  }

  /** Replaces all entries. The file is overwritten in place, so that a crash does not leave it empty. */
  replaceAll(entries: Buffer): void {
    this.rewrites += 1;
    if (entries.length > 0) this.#opened().pwrite(entries, 0);
    this.#entryCount = this.#writtenCount = entries.length / this.entryBytes;
    this.#file?.truncate(entries.length);
  }

  /** Creates the file if necessary and makes it hold exactly the entries. Startup would treat a missing index file as lost. */
  finish(): void {
    this.#writeBuffered();
    this.#buffer = undefined;
    this.#opened().truncate(this.#entryCount * this.entryBytes);
  }

  /** A file that another process has deleted has nothing to sync. The next start handles it like any missing index. */
  async sync(): Promise<void> {
    this.#writeBuffered();
    try {
      await this.#file?.fdatasync();
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'ENOENT')) throw error;
    }
  }

  /** Continues with the file at `path`, to which this one was renamed, or which has the entries of an empty one. */
  reopen(path: string): void {
    this.close();
    this.#file = undefined;
    this.path = path;
    const stored = this.disk.exists(path) ? Math.floor(this.#opened().size() / this.entryBytes) : 0;
    this.#entryCount += stored - this.#writtenCount;
    this.#writtenCount = stored;
  }

  close(): void {
    this.#file?.close();
  }
}

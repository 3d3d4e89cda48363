import { addOffset, NO_TIMESTAMP, type Offset, type TimestampMs } from '@milena/model';
import type { Disk } from '@milena/platform';
import { clampTimestamp } from '@milena/record-batch';
import { BUFFERED_ENTRIES, IndexFile, type IndexPrefix } from './index-file';

const ENTRY_BYTES = 12;

/** A time index entry: the largest timestamp up to an offset. */
export interface TimeIndexEntry {
  readonly timestamp: TimestampMs;
  /** Last offset of the batch that contains the timestamp. */
  readonly offset: Offset;
}

/** An index that Kafka has written has the exact value of a timestamp beyond 2^53. */
function timestampIn(entry: Buffer): TimestampMs {
  return clampTimestamp(entry.readInt32BE(0) * 2 ** 32 + entry.readUInt32BE(4));
}

/**
 * Sparse map from timestamps to offsets of one segment: entries {int64 largest timestamp so far, int32 relative
 * offset}, both strictly increasing (Kafka's `.timeindex`, KIP-33).
 */
export class TimeIndex {
  readonly file: IndexFile;
  readonly #scratch = Buffer.allocUnsafe(ENTRY_BYTES);
  #last: TimeIndexEntry;

  constructor(
    disk: Disk,
    path: string,
    private readonly baseOffset: Offset,
  ) {
    this.file = new IndexFile(disk, path, ENTRY_BYTES, BUFFERED_ENTRIES);
    this.#last = this.#entryAt(this.file.entryCount - 1);
  }

  #entryAt(index: number): TimeIndexEntry {
    if (index < 0) return { timestamp: NO_TIMESTAMP, offset: this.baseOffset };
    return this.#entryIn(this.file.read(index));
  }

  #entryIn(entry: Buffer): TimeIndexEntry {
    return { timestamp: timestampIn(entry), offset: addOffset(this.baseOffset, Math.max(0, entry.readInt32BE(8))) };
  }

  /** Whether the index is full. The last slot is reserved for the entry written when the segment is rolled. */
  isFull(bytesMax: number): boolean {
    return this.file.entryCount >= Math.floor(bytesMax / ENTRY_BYTES) - 1;
  }

  /** Whether the index is plausible for a closed log file of `logBytes`. Zeros left by a crash fail this check. */
  isSane(logBytes: number): boolean {
    const { entryCount } = this.file;
    if (!this.file.hasOnlyCompleteEntries() || entryCount === 0) return logBytes === 0;
    if (this.#last.timestamp < 0 || (this.#last.timestamp === 0 && this.#last.offset === this.baseOffset)) return false;
    return entryCount === 1 || this.#last.timestamp > this.#entryAt(entryCount - 2).timestamp;
  }

  /** The entry with the largest timestamp; {-1, base offset} when empty. */
  get last(): TimeIndexEntry {
    return this.#last;
  }

  /** Adds an entry when its timestamp is larger than every earlier one. */
  append(entry: TimeIndexEntry): void {
    if (entry.timestamp <= this.#last.timestamp) return;
    this.#scratch.writeInt32BE(Math.floor(entry.timestamp / 2 ** 32), 0);
    this.#scratch.writeUInt32BE(entry.timestamp >>> 0, 4);
    this.#scratch.writeInt32BE(entry.offset - this.baseOffset, 8);
    this.file.append(this.#scratch);
    this.#last = entry;
  }

  /**
   * Returns the last entry below `timestamp`; all records up to its offset are older. Returns {-1, base offset} if
   * there is none.
   */
  lookup(timestamp: TimestampMs): TimeIndexEntry {
    return this.#entryAt(this.file.lastWhere((entry) => timestampIn(entry) < timestamp));
  }

  /** Like `lookup`, but off the event loop. Resolves to undefined if there is no such entry. */
  async lookupAsync(timestamp: TimestampMs): Promise<TimeIndexEntry | undefined> {
    const index = await this.file.lastWhereAsync((entry) => timestampIn(entry) < timestamp);
    return index < 0 ? undefined : this.#entryIn(await this.file.readAsync(index, 1));
  }

  clear(): void {
    this.file.truncateEntries(0);
    this.#last = this.#entryAt(-1);
  }

  /** Finds the entries below offset `end`. */
  prefixBelow(end: Offset): IndexPrefix<TimeIndexEntry> {
    const relative = end - this.baseOffset;
    const index = this.file.lastWhere((entry) => entry.readInt32BE(8) < relative);
    return { count: index + 1, last: this.#entryAt(index) };
  }

  /** Drops the entries after a prefix, without a read. */
  truncate({ count, last }: IndexPrefix<TimeIndexEntry>): void {
    this.file.truncateEntries(count);
    this.#last = last;
  }
}

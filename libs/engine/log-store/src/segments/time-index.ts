import { addOffset, NO_TIMESTAMP, type Offset, type TimestampMs } from '@milena/model';
import type { Disk } from '@milena/platform';
import { clampTimestamp } from '@milena/record-batch';
import { BUFFERED_ENTRIES, IndexFile, type IndexPrefix } from './index-file';
import { readAtStartup, type ReadSteps } from '../base/read-steps';

const ENTRY_BYTES = 12;

/** A time index entry: the largest timestamp up to an offset. */
export interface TimeIndexEntry {
  readonly timestamp: TimestampMs;
  /** Last offset of the batch that contains the timestamp. */
  readonly offset: Offset;
}

/** An index that Kafka has written has the exact value of a timestamp beyond 2^53. */
function timestampIn(entries: Buffer, at = 0): TimestampMs {
  return clampTimestamp(entries.readInt32BE(at) * 2 ** 32 + entries.readUInt32BE(at + 4));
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
    const { entryCount } = this.file;
    this.#last = this.#entryIn(entryCount === 0 ? undefined : readAtStartup(this.file.read(entryCount - 1)));
  }

  #entryIn(entry: Buffer | undefined): TimeIndexEntry {
    if (entry === undefined) return { timestamp: NO_TIMESTAMP, offset: this.baseOffset };
    return { timestamp: timestampIn(entry), offset: addOffset(this.baseOffset, Math.max(0, entry.readInt32BE(8))) };
  }

  /** Whether the index is full. The last slot is reserved for the entry written when the segment is rolled. */
  isFull(bytesMax: number): boolean {
    return this.file.entryCount >= Math.floor(bytesMax / ENTRY_BYTES) - 1;
  }

  /** Whether the index is plausible for a closed log file of `logBytes`. Zeros left by a crash fail this check. */
  *isSane(logBytes: number): ReadSteps<boolean> {
    const { entryCount } = this.file;
    if (!this.file.hasOnlyCompleteEntries() || entryCount === 0) return logBytes === 0;
    if (this.#last.timestamp < 0 || (this.#last.timestamp === 0 && this.#last.offset === this.baseOffset)) return false;
    return entryCount === 1 || this.#last.timestamp > timestampIn(yield* this.file.read(entryCount - 2));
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
  *lookup(timestamp: TimestampMs): ReadSteps<TimeIndexEntry> {
    return this.#entryIn((yield* this.file.lastWhere((entries, at) => timestampIn(entries, at) < timestamp))?.entry);
  }

  clear(): void {
    this.truncate({ count: 0, last: this.#entryIn(undefined) });
  }

  /** Finds the entries below offset `end`. */
  *prefixBelow(end: Offset): ReadSteps<IndexPrefix<TimeIndexEntry>> {
    const relative = end - this.baseOffset;
    const found = yield* this.file.lastWhere((entries, at) => entries.readInt32BE(at + 8) < relative);
    return { count: (found?.index ?? -1) + 1, last: this.#entryIn(found?.entry) };
  }

  /** Drops the entries after a prefix, without a read. */
  truncate({ count, last }: IndexPrefix<TimeIndexEntry>): void {
    this.file.truncateEntries(count);
    this.#last = last;
  }
}

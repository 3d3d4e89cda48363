import { addOffset, type Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import { BUFFERED_ENTRIES, IndexFile, type FoundEntry, type IndexPrefix } from './index-file';
import { readAtStartup, type ReadSteps } from '../base/read-steps';

const ENTRY_BYTES = 8;

/** An offset index entry: the last offset of a batch and its file position. */
export interface IndexedBatch {
  readonly lastOffset: Offset;
  readonly position: number;
}

/** Selects the entries whose last offset or position is at most `atMost`, apart from the first `skipped` ones. */
export interface IndexLookup {
  readonly by: 'offset' | 'position';
  readonly atMost: number;
  readonly skipped: number;
}

/**
 * Sparse map from offsets to file positions of one segment: entries {int32 offset relative to the base, int32 position},
 * where the offset is the last of the batch that begins at the position (Kafka's `.index`).
 */
export class OffsetIndex {
  readonly file: IndexFile;
  readonly #scratch = Buffer.allocUnsafe(ENTRY_BYTES);
  #lastRelative = 0;
  #lastPosition = 0;

  constructor(
    disk: Disk,
    path: string,
    private readonly baseOffset: Offset,
  ) {
    this.file = new IndexFile(disk, path, ENTRY_BYTES, BUFFERED_ENTRIES);
    const { entryCount } = this.file;
    const entry = entryCount === 0 ? undefined : readAtStartup(this.file.read(entryCount - 1));
    this.#lastRelative = entry?.readInt32BE(0) ?? 0;
    this.#lastPosition = entry?.readInt32BE(4) ?? 0;
  }

  isFull(bytesMax: number): boolean {
    return this.file.entryCount >= Math.floor(bytesMax / ENTRY_BYTES);
  }

  /**
   * Whether the index is plausible for a log file of `logBytes`. A preallocated tail left by a crash fails this check.
   */
  isSane(logBytes: number): boolean {
    if (!this.file.hasOnlyCompleteEntries()) return false;
    return (
      this.file.entryCount === 0 || (this.#lastRelative > 0 && this.#lastPosition > 0 && this.#lastPosition < logBytes)
    );
  }

  /** Appends an entry, unless its offset is not above that of the last entry. */
  append(lastOffset: Offset, position: number): void {
    const relative = lastOffset - this.baseOffset;
    if (relative <= this.#lastRelative && this.file.entryCount > 0) return;
    this.#scratch.writeInt32BE(relative, 0);
    this.#scratch.writeInt32BE(position, 4);
    this.file.append(this.#scratch);
    this.#lastRelative = relative;
    this.#lastPosition = position;
  }

  /** Finds the last entry within a limit. The index has no checksum, so the caller must compare the entry with its batch. */
  *lookup({ by, atMost, skipped }: IndexLookup): ReadSteps<IndexedBatch | undefined> {
    const [field, limit] = by === 'offset' ? [0, atMost - this.baseOffset] : [4, atMost];
    if (skipped >= this.file.entryCount || limit <= 0) return undefined;
    // Most reads are at the log end, and the last entry is in memory.
    if (limit >= (by === 'offset' ? this.#lastRelative : this.#lastPosition)) return this.last;
    return this.#batchOf(
      yield* this.file.lastWhere((entries, at) => entries.readInt32BE(at + field) <= limit, skipped),
    );
  }

  #batchOf(found: FoundEntry | undefined): IndexedBatch | undefined {
    return found && this.#decode(found.entry);
  }

  #decode(entry: Buffer): IndexedBatch {
    return {
      lastOffset: addOffset(this.baseOffset, Math.max(0, entry.readInt32BE(0))),
      position: entry.readInt32BE(4),
    };
  }

  /** The last entry, or undefined if the index is empty. */
  get last(): IndexedBatch | undefined {
    if (this.file.entryCount === 0) return undefined;
    return { lastOffset: this.lastOffset, position: this.#lastPosition };
  }

  clear(): void {
    this.truncate({ count: 0, last: undefined });
  }

  /** Finds the entries of the batches that begin before `position`. */
  *prefixBefore(position: number): ReadSteps<IndexPrefix<IndexedBatch | undefined>> {
    const found = yield* this.file.lastWhere((entries, at) => entries.readInt32BE(at + 4) < position);
    return { count: (found?.index ?? -1) + 1, last: this.#batchOf(found) };
  }

  /** Drops the entries after a prefix, without a read. */
  truncate({ count, last }: IndexPrefix<IndexedBatch | undefined>): void {
    this.file.truncateEntries(count);
    this.#lastRelative = last === undefined ? 0 : last.lastOffset - this.baseOffset;
    this.#lastPosition = last?.position ?? 0;
  }

  /** The offset of the last entry, or the base offset if the index is empty. */
  get lastOffset(): Offset {
    return addOffset(this.baseOffset, Math.max(0, this.#lastRelative));
  }
}

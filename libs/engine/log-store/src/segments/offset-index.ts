import { addOffset, type Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import type { BatchBoundary } from './batch-boundary';
import { BUFFERED_ENTRIES, IndexFile, type IndexPrefix } from './index-file';

const ENTRY_BYTES = 8;

/** An offset index entry: the last offset of a batch and its file position. */
export interface IndexedBatch {
  readonly lastOffset: Offset;
  readonly position: number;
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
    const entry = entryCount === 0 ? undefined : this.file.read(entryCount - 1);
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

  /** Returns the last entry whose offset is at most `target`, if any, ignoring the first `skipped` entries. */
  lookup(target: Offset, skipped = 0): IndexedBatch | undefined {
    if (skipped >= this.file.entryCount) return undefined;
    const relative = target - this.baseOffset;
    // Most reads are at the log end, and the last entry is cached in memory.
    if (relative >= this.#lastRelative) return this.last;
    return this.#batchAt(this.file.lastWhere((entry) => entry.readInt32BE(0) <= relative, skipped));
  }

  /**
   * Finds the start of an indexed batch that ends by offset `target`, off the event loop and without trusting the index.
   * `headerAt` returns the header at a file position, or undefined if there is no valid one. An entry that does not match
   * its batch is passed over for an earlier one, in growing steps. Returns undefined if no tried entry matches.
   */
  async findBatchStart(
    target: Offset,
    headerAt: (position: number) => Promise<BatchHeader | undefined>,
  ): Promise<BatchBoundary | undefined> {
    const relative = target - this.baseOffset;
    let index = relative <= 0 ? -1 : await this.file.lastWhereAsync((entry) => entry.readInt32BE(0) <= relative);
    for (let step = 1; index >= 0; index -= step, step *= 2) {
      const { lastOffset, position } = this.#decode(await this.file.readAsync(index, 1));
      if (lastOffset > target || position < 0) continue;
      const header = await headerAt(position);
      if (header?.lastOffset === lastOffset) return { position, offset: header.baseOffset };
    }
    return undefined;
  }

  /** Returns the last entry whose position is at most `position`, if any, ignoring the first `skipped` entries. */
  lookupPosition(position: number, skipped = 0): IndexedBatch | undefined {
    return this.#batchAt(this.file.lastWhere((entry) => entry.readInt32BE(4) <= position, skipped));
  }

  #batchAt(index: number): IndexedBatch | undefined {
    return index < 0 ? undefined : this.#decode(this.file.read(index));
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
  prefixBefore(position: number): IndexPrefix<IndexedBatch | undefined> {
    const index = this.file.lastWhere((entry) => entry.readInt32BE(4) < position);
    return { count: index + 1, last: this.#batchAt(index) };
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

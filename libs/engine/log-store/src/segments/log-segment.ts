import { crc32c, MalformedInput, unlessMalformed } from '@milena/bytes';
import type { DiskQueue } from '@milena/disk-queue';
import { invariant, LruCache, NO_TIMESTAMP, type Offset, type TimestampMs } from '@milena/model';
import type { Disk, DiskFile } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import { scanHeaders, STEP_BYTES, type ScannedBatch } from './batch-scan';
import type { CorruptRange } from '../integrity/corrupt-range';
import type { BatchBoundary } from './batch-boundary';
import type { LogConfig } from '../log-config';
import type { IndexFile, IndexPrefix } from './index-file';
import { OffsetIndex, type IndexedBatch } from './offset-index';
import { unmarkSegment } from '../checkpoints/segment-markers';
import { readStep, runReadSteps, type ReadSteps } from './read-steps';
import { segmentFileName } from './segment-files';
import { SegmentTail } from './segment-tail';
import { TimeIndex, type TimeIndexEntry } from './time-index';
import { TransactionIndex, type AbortedTransaction, type RetainedAborted } from './transaction-index';

/** The file positions and relative offsets of a segment are int32. */
export const INT32_MAX = 0x7fffffff;

/** The batch header fields that a segment needs to append and index a batch. */
export type SegmentBatch = Pick<BatchHeader, 'sizeInBytes' | 'lastOffset' | 'maxTimestamp' | 'recordCount'>;

/** The properties of a pending append that determine whether the log must roll. */
export interface RollParams {
  readonly bytes: number;
  readonly lastOffset: Offset;
  readonly maxTimestamp: TimestampMs;
}

/** The entries that the indexes of a segment retain in a truncation. */
interface RetainedEntries {
  readonly offsets: IndexPrefix<IndexedBatch | undefined>;
  readonly times: IndexPrefix<TimeIndexEntry>;
  readonly aborted: RetainedAborted;
  /** How often the indexes had been rewritten when these entries were found. */
  readonly rewrites: number;
}

/** What remains of a segment after a truncation at the batch boundary `position`. */
export interface SegmentCut extends RetainedEntries {
  readonly position: number;
  /** The largest timestamp of the remaining batches. */
  readonly newest: TimeIndexEntry;
}

/** Index interval used when the indexes of a segment in use are rebuilt: Kafka's default for `index.interval.bytes`. */
const REBUILT_INTERVAL_BYTES = 4096;
/**
 * Limits the search for records newer than the last time index entry. With unordered timestamps it could cover the
 * entire segment.
 */
const SEARCHED_BYTES_MAX = 1024 * 1024;
/** Number of read ends that a segment remembers: one for each sequential reader, which then needs no index lookup. */
const READ_ENDS_MAX = 16;

/**
 * Returns the largest record timestamp of a batch, or -1 if compaction removed all records. The header's timestamp then
 * only shows when the producer last wrote.
 */
function newestRecordIn({ recordCount, maxTimestamp }: SegmentBatch): TimestampMs {
  return recordCount === 0 ? NO_TIMESTAMP : maxTimestamp;
}

/** Runs a check that reads the log, and returns false if it hits malformed data. */
function falseIfCorrupt(look: () => boolean): boolean {
  return unlessMalformed(look) ?? false;
}

/**
 * One log segment: a log file and its indexes. A file position is found through the offset index and a short scan of
 * batch headers. The offset index and the time index have no checksums, so each entry used is verified against its
 * batch, and a mismatch rebuilds them. The log, not the segment, decides when to roll and orders the segments.
 */
export class LogSegment {
  readonly #disk: Disk;
  #file: DiskFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly transactionIndex: TransactionIndex;
  /** What the last scan found. */
  corruptRanges: readonly CorruptRange[] = [];
  /** Whether the log file only stands for one that was deleted (`segments/placeholder`). */
  isPlaceholder = false;
  readonly tail = new SegmentTail();
  /** Where the latest asynchronous reads ended, by offset. Replaced by a truncation. */
  readEnds = new LruCache<Offset, BatchBoundary>(READ_ENDS_MAX);
  #size: number;
  #bytesSinceIndexEntry = 0;
  #maxTimestamp: TimestampMs;
  #offsetOfMaxTimestamp: Offset;
  #rollTimestamp: TimestampMs | undefined;
  #pendingSync: Promise<void> = Promise.resolve();
  #isRemoved = false;
  /** Whether the segment has lost batches to a truncation and has not been empty since. */
  #isTruncated = false;
  /** The suffix added to the file names when the segment was removed from the log; empty until then. */
  #ending = '';
  /** The handle of the log file under its original name, after compaction has replaced the segment. */
  #formerFile: DiskFile | undefined;
  #generation = 0;
  /** Cache of the last result of `find`. */
  #lastFound: ScannedBatch | undefined;
  /** Position of the offset index entry that was verified most recently. */
  #lastIndexed = 0;

  /** Opens the files of the segment, or creates them. */
  constructor(
    disk: Disk,
    public dir: string,
    readonly baseOffset: Offset,
    /** When the files were created or, after a restart, opened. A segment without timestamps rolls by this time, as in Kafka. */
    readonly createdAt: TimestampMs,
    /** File name suffix for a segment that is not part of the log yet, such as `.cleaned`. */
    private suffix = '',
  ) {
    this.#disk = disk;
    this.#file = disk.open(this.path('log'), { create: true, onDemand: true });
    this.offsetIndex = new OffsetIndex(disk, this.path('index'), baseOffset);
    this.timeIndex = new TimeIndex(disk, this.path('timeindex'), baseOffset);
    this.transactionIndex = new TransactionIndex(disk, (kind) => this.path(kind), baseOffset);
    this.#size = this.#file.size();
    this.#maxTimestamp = this.timeIndex.last.timestamp;
    this.#offsetOfMaxTimestamp = this.timeIndex.last.offset;
  }

  path(kind: 'log' | 'index' | 'timeindex' | 'txnindex' | 'txncrc'): string {
    return `${this.dir}/${segmentFileName(this.baseOffset, kind)}${this.suffix}`;
  }

  get file(): DiskFile {
    return this.#file;
  }

  /**
   * A counter that increases when the segment is truncated, closed or deleted. Deferred reads use it to detect stale
   * positions.
   */
  get generation(): number {
    return this.#generation;
  }

  get size(): number {
    return this.#size;
  }

  /** Size of the entries in the offset index, in bytes. */
  get indexBytes(): number {
    const { entryCount, entryBytes } = this.offsetIndex.file;
    return entryCount * entryBytes;
  }

  /** The largest record timestamp in the segment, or -1 if it is empty. */
  get maxTimestamp(): TimestampMs {
    return this.#maxTimestamp;
  }

  /** Modification time of the log file. Throws DiskError. */
  get lastModifiedMs(): number {
    return this.#disk.modifiedMs(this.path('log'));
  }

  /**
   * The time from which retention and the compaction lag are counted: the largest record timestamp, or the modification time
   * if no record has one (Kafka's `LogSegment.largestTimestamp`). Throws DiskError.
   */
  get largestTimestamp(): number {
    // A corrupt header may hide newer records.
    if (this.corruptRanges.length > 0) return Math.max(this.#maxTimestamp, this.lastModifiedMs);
    return this.#maxTimestamp >= 0 ? this.#maxTimestamp : this.lastModifiedMs;
  }

  get offsetOfMaxTimestamp(): Offset {
    return this.#offsetOfMaxTimestamp;
  }

  /**
   * Whether the log file is empty although an index has entries. That means data loss: a truncation also truncates the
   * indexes.
   */
  get wasEmptied(): boolean {
    return this.#size === 0 && (this.offsetIndex.file.entryCount > 0 || this.timeIndex.file.entryCount > 0);
  }

  /** Sanity check: whether the index files are complete and their last entries match the log file. */
  hasSaneIndexes(): boolean {
    const { offsetIndex, timeIndex, transactionIndex } = this;
    if (transactionIndex.isCorrupt) return false;
    const hasAborted = transactionIndex.file.entryCount > 0;
    if (!offsetIndex.file.wasFound || !timeIndex.file.wasFound) return this.#size === 0 && !hasAborted;
    if (!offsetIndex.isSane(this.#size) || !timeIndex.isSane(this.#size)) return false;
    const isNewest = (): boolean => this.#isNewest(timeIndex.last);
    if (
      !this.#isValidOffsetEntry(offsetIndex.last) ||
      !this.#isValidTimeEntry(timeIndex.last) ||
      !falseIfCorrupt(isNewest)
    )
      return false;
    return this.#isValidAbortEntry(transactionIndex.last);
  }

  /**
   * Whether no batch shortly after the last time index entry has a larger timestamp. One that has indicates a truncated
   * index.
   */
  #isNewest({ timestamp, offset }: TimeIndexEntry): boolean {
    const from = this.find(offset)?.position ?? 0;
    for (const { header, position } of scanHeaders(this.#file, from, this.#size)) {
      if (newestRecordIn(header) > timestamp) return false;
      if (position - from > SEARCHED_BYTES_MAX) break;
    }
    return true;
  }

  /** Whether an offset index entry points to a batch with the indexed last offset. */
  #isValidOffsetEntry(entry: IndexedBatch | undefined): boolean {
    if (entry === undefined || entry.position === this.#lastIndexed) return true;
    if (entry.position < 0 || entry.position >= this.#size) return false;
    const isTrue = falseIfCorrupt(() => {
      const [batch] = scanHeaders(this.#file, entry.position, this.#size);
      return batch?.header.lastOffset === entry.lastOffset;
    });
    if (isTrue) this.#lastIndexed = entry.position;
    return isTrue;
  }

  /** Whether a time index entry matches the timestamp of its batch. */
  #isValidTimeEntry({ timestamp, offset }: TimeIndexEntry): boolean {
    if (timestamp === NO_TIMESTAMP && offset === this.baseOffset) return true;
    return falseIfCorrupt(() => {
      const header = this.find(offset)?.header;
      return header !== undefined && header.baseOffset <= offset && newestRecordIn(header) === timestamp;
    });
  }

  /** Whether a transaction index entry points to a control batch of the same producer. */
  #isValidAbortEntry(entry: AbortedTransaction | undefined): boolean {
    if (entry === undefined) return true;
    return falseIfCorrupt(() => {
      const header = this.find(entry.lastOffset)?.header;
      return header?.isControl === true && header.producerId === entry.producerId;
    });
  }

  /** Looks up an index entry. If the entry fails verification, rebuilds the indexes and looks it up again. */
  #indexed<T>(lookup: () => T, isTrue: (entry: T) => boolean): T {
    const entry = lookup();
    if (isTrue(entry)) return entry;
    this.#rebuildIndexes();
    return lookup();
  }

  #rebuildIndexes(): void {
    this.resetIndexes();
    try {
      for (const { header, position } of scanHeaders(this.#file, 0, this.#size)) {
        this.indexBatch(header, position, REBUILT_INTERVAL_BYTES);
      }
    } catch (error) {
      // The log file is corrupt from here on too. A read that gets this far returns the error.
      if (!(error instanceof MalformedInput)) throw error;
    }
    this.deactivate();
  }

  /** Completes and trims the indexes. Called when the segment stops being the active one. */
  deactivate(): void {
    this.transactionIndex.seal();
    if (this.#size === 0) return;
    this.timeIndex.append({ timestamp: this.#maxTimestamp, offset: this.#offsetOfMaxTimestamp });
    this.offsetIndex.file.finish();
    this.timeIndex.file.finish();
  }

  /**
   * Whether the log must roll before this append: because of a truncation, the segment size, the time since the first
   * record (by record timestamps, or by the wall clock if records have none), a full index, or a relative offset beyond
   * int32.
   */
  mustRoll(config: LogConfig, incoming: RollParams, now: TimestampMs): boolean {
    if (incoming.lastOffset - this.baseOffset > INT32_MAX) return true;
    if (this.#size === 0) return false;
    // The append would overwrite the last block in place. A power failure could keep that write and undo the
    // truncation, and recovery could not tell the resulting mix of old and new batches from a flipped leader epoch.
    if (this.#isTruncated) return true;
    if (this.#size + incoming.bytes > Math.min(config.segmentBytes, INT32_MAX)) return true;
    const indexBytes = config.segmentIndexBytes;
    if (this.offsetIndex.isFull(indexBytes) || this.timeIndex.isFull(indexBytes)) return true;
    const begin = this.firstTimestamp;
    const waitedMs = begin < 0 ? now - this.createdAt : incoming.maxTimestamp - begin;
    return waitedMs > config.segmentMs - this.#jitterMs(config);
  }

  /**
   * The roll jitter of this segment. It is derived from the path, so it differs per segment and is stable across
   * restarts.
   */
  #jitterMs({ segmentMs, segmentJitterMs }: LogConfig): number {
    if (segmentJitterMs === 0) return 0;
    return (crc32c(Buffer.from(this.path('log'))) / 2 ** 32) * Math.min(segmentJitterMs, segmentMs);
  }

  /** The largest timestamp of the segment's first batch, or -1 if the segment is empty. */
  get firstTimestamp(): TimestampMs {
    if (this.#rollTimestamp !== undefined) return this.#rollTimestamp;
    for (const { header } of scanHeaders(this.#file, 0, this.#size)) return (this.#rollTimestamp = header.maxTimestamp);
    return NO_TIMESTAMP;
  }

  /** Reads `firstTimestamp` now, so that `mustRoll` needs no read. */
  loadFirstTimestamp(): void {
    falseIfCorrupt(() => this.firstTimestamp >= 0);
  }

  /**
   * Appends contiguous batches, described by `batches`, in one write. If it throws, the caller must call
   * `discardUnwritten`.
   */
  append(bytes: Buffer, batches: readonly SegmentBatch[], indexIntervalBytes: number): void {
    let position = this.#size;
    const end = position + bytes.length;
    this.#file.pwrite(bytes, position);
    for (const batch of batches) {
      this.indexBatch(batch, position, indexIntervalBytes);
      position += batch.sizeInBytes;
    }
    invariant(position === end, 'batch sizes must add up to the number of bytes appended', { position, end });
    // Update the size last, so that batches whose index entries could not be written are not part of the segment.
    this.#size = end;
  }

  /**
   * Truncates what a failed append left in the log file and indexes. `end` is the log end offset before that append.
   */
  discardUnwritten(end: Offset): void {
    if (this.#file.size() > this.#size) this.truncate(this.#size, end);
  }

  /** Updates the indexes and the largest timestamp for the batch at `position`. Used for appends and index rebuilds. */
  indexBatch(batch: SegmentBatch, position: number, indexIntervalBytes: number): void {
    const newest = newestRecordIn(batch);
    if (newest > this.#maxTimestamp) {
      this.#maxTimestamp = newest;
      this.#offsetOfMaxTimestamp = batch.lastOffset;
    }
    if (position === 0) this.#rollTimestamp = batch.maxTimestamp;
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(batch.lastOffset, position);
      this.timeIndex.append({ timestamp: this.#maxTimestamp, offset: this.#offsetOfMaxTimestamp });
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += batch.sizeInBytes;
  }

  /** Finds the first batch whose last offset is at least `at`. Returns undefined if the segment ends before `at`. */
  find(at: Offset): ScannedBatch | undefined {
    // The followers and consumers of a partition all look for the same new batch.
    if (at === this.#lastFound?.header.baseOffset) return this.#lastFound;
    for (const batch of scanHeaders(this.#file, this.#positionBefore(at), this.#size)) {
      if (batch.header.lastOffset < at) continue;
      this.#lastFound = batch;
      return batch;
    }
    return undefined;
  }

  /**
   * Returns the position from which to scan for an offset. Sequential reads reuse the last result and skip the index
   * lookup.
   */
  #positionBefore(at: Offset): number {
    if (this.#lastFound === undefined || at < this.#lastFound.header.baseOffset) return this.indexedPosition(at);
    const { header, position } = this.#lastFound;
    const known = at < header.nextOffset ? position : position + header.sizeInBytes;
    // For any other offset, also consult the index: the cached batch's length may be corrupt, and only the index leads
    // past it.
    return at === header.nextOffset ? known : Math.max(this.indexedPosition(at), known);
  }

  /** Iterates over the batch headers from the last indexed batch at or below `at` to the end of the segment. */
  headersFrom(at: Offset): Generator<ScannedBatch, void, undefined> {
    return scanHeaders(this.#file, this.indexedPosition(at), this.#size);
  }

  bytesOf({ header, position }: ScannedBatch): Buffer {
    const bytes = Buffer.allocUnsafe(header.sizeInBytes);
    return bytes.subarray(0, this.#file.pread(bytes, position));
  }

  /**
   * Returns the position of the last indexed batch at or below `at`. A lookup in the tail touches neither index entries nor
   * batches before it, which may be out of the cache.
   */
  indexedPosition(at: Offset): number {
    const { start } = this.tail;
    const floor = start !== undefined && at >= start.offset ? start : undefined;
    return this.#verifiedPosition(() => this.offsetIndex.lookup(at, floor?.indexEntries)) ?? floor?.position ?? 0;
  }

  /** Returns the position of a batch that starts at or shortly before `position`. */
  batchStartBefore(position: number): number {
    const { start } = this.tail;
    const floor = start !== undefined && position >= start.position ? start : undefined;
    const lookup = () => this.offsetIndex.lookupPosition(position, floor?.indexEntries);
    return this.#verifiedPosition(lookup) ?? floor?.position ?? 0;
  }

  #verifiedPosition(lookup: () => IndexedBatch | undefined): number | undefined {
    return this.#indexed(lookup, (found) => this.#isValidOffsetEntry(found))?.position;
  }

  /**
   * Returns an offset up to which, according to the time index, all records are older than `timestamp`; at least the
   * base offset.
   */
  olderUntil(timestamp: TimestampMs): Offset {
    return this.#indexed(
      () => this.timeIndex.lookup(timestamp),
      (found) => this.#isValidTimeEntry(found),
    ).offset;
  }

  /** Clears the offset index, the time index and the largest timestamp. The caller rebuilds them with `note`. */
  resetIndexes(): void {
    this.#lastIndexed = 0;
    this.offsetIndex.clear();
    this.timeIndex.clear();
    this.#resetTimestamps(this.timeIndex.last);
  }

  #resetTimestamps(newest: TimeIndexEntry): void {
    this.#bytesSinceIndexEntry = 0;
    this.#maxTimestamp = newest.timestamp;
    this.#offsetOfMaxTimestamp = newest.offset;
    if (this.#size === 0) this.#rollTimestamp = undefined;
  }

  /**
   * Truncates the log file at the batch boundary `position`, and the indexes and largest timestamp with it. `end` is
   * the first offset removed.
   */
  truncate(position: number, end: Offset): void {
    this.applyCut(runReadSteps(this.planCut(position, end)));
  }

  /** Reads what `truncate` needs. */
  *planCut(position: number, end: Offset): ReadSteps<SegmentCut> {
    const { entries, from } = yield* readStep(() => {
      const found = this.#entriesBefore(position, end);
      // The verification of an entry may have rebuilt the indexes.
      return this.fits(found.entries) ? found : this.#entriesBefore(position, end);
    });
    // The remaining batches may have a larger timestamp than the last time index entry.
    let scanned = { newest: entries.times.last, upTo: from };
    while (scanned.upTo < position) {
      const before = scanned;
      scanned = yield* readStep(() => this.#scanTimestamps(before, position));
    }
    return { ...entries, position, newest: scanned.newest };
  }

  /** Finds the index entries that a truncation retains, and the position of the first batch that they may not cover. */
  #entriesBefore(position: number, end: Offset): { readonly entries: RetainedEntries; readonly from: number } {
    const entries = {
      rewrites: this.#indexRewrites,
      offsets: this.offsetIndex.prefixBefore(position),
      times: this.timeIndex.prefixBelow(end),
      aborted: this.transactionIndex.prefixBelow(end),
    };
    const { last } = entries.times;
    if (this.#isValidTimeEntry(last)) return { entries, from: position === 0 ? 0 : this.indexedPosition(last.offset) };
    const times = { count: 0, last: { timestamp: NO_TIMESTAMP, offset: this.baseOffset } };
    return { entries: { ...entries, offsets: { count: 0, last: undefined }, times }, from: 0 };
  }

  /** Continues the search for the largest timestamp before position `end` by one step. */
  #scanTimestamps({ newest, upTo: from }: { newest: TimeIndexEntry; upTo: number }, end: number) {
    const scanned = { newest, upTo: from };
    for (const { header } of scanHeaders(this.#file, from, end)) {
      const timestamp = newestRecordIn(header);
      if (timestamp > scanned.newest.timestamp) scanned.newest = { timestamp, offset: header.lastOffset };
      scanned.upTo += header.sizeInBytes;
      if (scanned.upTo - from >= STEP_BYTES) break;
    }
    return scanned;
  }

  get #indexRewrites(): number {
    return this.#indexFiles().reduce((sum, { rewrites }) => sum + rewrites, 0);
  }

  /** Whether the indexes still begin with the entries that `planCut` has found. */
  fits({ rewrites }: Pick<SegmentCut, 'rewrites'>): boolean {
    return rewrites === this.#indexRewrites;
  }

  /** Truncates the segment without a read. */
  applyCut({ position, offsets, times, aborted, newest }: SegmentCut): void {
    this.#lastFound = undefined;
    this.#lastIndexed = 0;
    this.tail.truncate(position);
    this.readEnds = new LruCache(READ_ENDS_MAX);
    if (position < this.#size) {
      this.#generation += 1;
      this.#isTruncated = position > 0;
    }
    this.corruptRanges = this.corruptRanges.filter((range) => range.position + range.bytes <= position);
    this.isPlaceholder = false;
    this.#file.truncate(position);
    this.#size = position;
    this.offsetIndex.truncate(offsets);
    this.timeIndex.truncate(times);
    this.transactionIndex.truncate(aborted);
    this.#resetTimestamps(newest);
  }

  /**
   * Fsyncs the log file and, with `indexes`, the index files, which is needed only for a segment that recovery will not
   * scan. Does nothing for a removed segment.
   */
  sync(indexes: boolean): Promise<void> {
    if (this.#isRemoved) return Promise.resolve();
    const syncs = [this.#file.fdatasync()];
    if (indexes) syncs.push(...this.#indexFiles().map((file) => file.sync()));
    const all = Promise.all(syncs).then(() => undefined);
    this.#pendingSync = all.catch(() => undefined);
    return all;
  }

  /** Closes the files after any fsync in progress has finished. */
  async close(): Promise<void> {
    this.#generation += 1;
    await this.#pendingSync;
    this.#file.close();
    this.#formerFile?.close();
    for (const file of this.#indexFiles()) file.close();
  }

  /** Opens the files again after they were renamed to their final names in `dir`. Unlike the constructor, it reads nothing. */
  reopen(dir = this.dir): this {
    this.dir = dir;
    this.suffix = '';
    this.#file.close();
    this.#file = this.#disk.open(this.path('log'), { onDemand: true });
    this.offsetIndex.file.reopen(this.path('index'));
    this.timeIndex.file.reopen(this.path('timeindex'));
    this.transactionIndex.file.reopen(this.path('txnindex'));
    this.transactionIndex.checksumFile.reopen(this.path('txncrc'));
    return this;
  }

  /** Closes a segment whose files a repair has replaced. */
  closeReplaced(): Promise<void> {
    this.#isRemoved = true;
    return this.close();
  }

  /**
   * Removes the segment from the log by renaming its files to `.deleted`, which startup does not load. Throws
   * DiskError.
   */
  markDeleted(): void {
    this.#isRemoved = true;
    this.#generation += 1;
    this.#renameTo('.deleted');
  }

  /**
   * Renames the files of a segment that compaction replaces. Pending reads of its records still work until `remove`.
   */
  supersede(ending: string): void {
    this.#isRemoved = true;
    this.#renameTo(ending);
    this.#formerFile = this.#file;
    this.#file = this.#disk.open(`${this.path('log')}${ending}`, { readOnly: true, onDemand: true });
  }

  /** Renames the log file last, because recovery treats indexes without a log file as a sign of lost records. */
  #renameTo(ending: string): void {
    this.#ending = ending;
    unmarkSegment({ disk: this.#disk, dir: this.dir }, this.baseOffset);
    for (const path of this.#paths())
      if (this.#disk.exists(path)) this.#disk.rename(path, `${path}${ending}`, { mayBeGone: true });
  }

  /** Closes and deletes the renamed files, after any fsync in progress has finished, and in their turn in `queue`. */
  async remove(queue?: DiskQueue): Promise<void> {
    await this.close();
    const remove = (): void => this.#paths().forEach((path) => this.#disk.removeFile(`${path}${this.#ending}`));
    return queue === undefined ? remove() : queue.removeInTurn(remove);
  }

  #paths(): readonly string[] {
    return [...this.#indexFiles().map(({ path }) => path), this.path('log')];
  }

  #indexFiles(): readonly IndexFile[] {
    const { offsetIndex, timeIndex, transactionIndex } = this;
    return [offsetIndex.file, timeIndex.file, transactionIndex.file, transactionIndex.checksumFile];
  }
}

import { crc32c } from '@milena/bytes';
import type { DiskQueue } from '@milena/disk-queue';
import { invariant, LruCache, NO_TIMESTAMP, type Offset, type TimestampMs } from '@milena/model';
import type { Disk, DiskFile } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import { readHeaderAt, scanHeaders, unlessCorrupt, type ScannedBatch } from './batch-scan';
import type { CorruptRange } from './corrupt-range';
import type { BatchBoundary } from './batch-boundary';
import type { LogConfig } from '../base/log-config';
import type { IndexFile, IndexPrefix } from './index-file';
import { OffsetIndex, type IndexedBatch, type IndexLookup } from './offset-index';
import { unmarkSegment } from '../checkpoints/segment-markers';
import { readAtStartup, readBytes, type ReadSteps } from '../base/read-steps';
import { segmentFileName } from '../base/segment-files';
import { SegmentTail } from './segment-tail';
import { TimeIndex, type TimeIndexEntry } from './time-index';
import { TransactionIndex, type RetainedAborted } from './transaction-index';
import { TrustedRanges, type BatchRange, type TrustTime } from './trusted-ranges';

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

/** What remains of a segment after a truncation at the batch boundary `position`. */
export interface SegmentCut {
  readonly offsets: IndexPrefix<IndexedBatch | undefined>;
  readonly times: IndexPrefix<TimeIndexEntry>;
  readonly aborted: RetainedAborted;
  /** How often the indexes had been rewritten when these entries were found. */
  readonly rewrites: number;
  readonly position: number;
  /** The largest timestamp of the remaining batches. */
  readonly newest: TimeIndexEntry;
}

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

/**
 * One log segment: a log file and its indexes. A file position is found through the offset index and a short scan of
 * batch headers. The offset index and the time index have no checksums, so each entry used is verified against its
 * batch, and passed over if it does not match. The scrubber rebuilds them. The log, not the segment, decides when to roll and orders the segments.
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
  readonly trusted = new TrustedRanges();
  /** Where the latest asynchronous reads ended, by offset. Replaced by a truncation. */
  readEnds = new LruCache<Offset, BatchBoundary>(READ_ENDS_MAX);
  #size: number;
  #bytesSinceIndexEntry = 0;
  #maxTimestamp: TimestampMs;
  #offsetOfMaxTimestamp: Offset;
  #firstTimestamp: TimestampMs = NO_TIMESTAMP;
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
  /** The batch of the offset index entry that was verified most recently. */
  #lastIndexed: ScannedBatch | undefined;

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
  *hasSaneIndexes(): ReadSteps<boolean> {
    const { offsetIndex, timeIndex, transactionIndex } = this;
    if (transactionIndex.isCorrupt) return false;
    const hasAborted = transactionIndex.file.entryCount > 0;
    if (!offsetIndex.file.wasFound || !timeIndex.file.wasFound) return this.#size === 0 && !hasAborted;
    if (!offsetIndex.isSane(this.#size) || !(yield* timeIndex.isSane(this.#size))) return false;
    if (offsetIndex.last !== undefined && (yield* this.#batchOf(offsetIndex.last)) === undefined) return false;
    if (!(yield* this.#isValidTimeEntry(timeIndex.last))) return false;
    if ((yield* unlessCorrupt(this.#isNewest(timeIndex.last))) !== true) return false;
    const aborted = yield* transactionIndex.last();
    if (aborted === undefined) return true;
    const marker = (yield* unlessCorrupt(this.find(aborted.lastOffset)))?.header;
    return marker?.isControl === true && marker.producerId === aborted.producerId;
  }

  /**
   * Whether no batch shortly after the last time index entry has a larger timestamp. One that has indicates a truncated
   * index.
   */
  *#isNewest({ timestamp, offset }: TimeIndexEntry): ReadSteps<boolean> {
    const from = (yield* this.find(offset))?.position ?? 0;
    const isNewer = ({ header }: ScannedBatch): boolean => newestRecordIn(header) > timestamp;
    const isLast = (batch: ScannedBatch): boolean => isNewer(batch) || batch.position - from > SEARCHED_BYTES_MAX;
    const last = yield* scanHeaders(this.#file, from, this.#size, isLast);
    return last === undefined || !isNewer(last);
  }

  /** Returns the batch that an offset index entry points to, if that has the indexed last offset. */
  *#batchOf({ position, lastOffset }: IndexedBatch): ReadSteps<ScannedBatch | undefined> {
    if (position < 0 || position >= this.#size) return undefined;
    const generation = this.#generation;
    const known = this.#lastIndexed;
    const header = known?.position === position ? known.header : yield* readHeaderAt(this.#file, position);
    if (header?.lastOffset !== lastOffset) return undefined;
    const batch = { header, position };
    if (generation === this.#generation) this.#lastIndexed = batch;
    return batch;
  }

  /** Whether a time index entry matches the timestamp of its batch. */
  *#isValidTimeEntry({ timestamp, offset }: TimeIndexEntry): ReadSteps<boolean> {
    if (timestamp === NO_TIMESTAMP && offset === this.baseOffset) return true;
    const header = (yield* unlessCorrupt(this.find(offset)))?.header;
    return header !== undefined && header.baseOffset <= offset && newestRecordIn(header) === timestamp;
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

  /** The largest timestamp of the segment's first batch, or -1 if there is no valid one. */
  get firstTimestamp(): TimestampMs {
    return this.#firstTimestamp;
  }

  /** Reads `firstTimestamp` of a segment that this process has not written. */
  *loadFirstTimestamp(): ReadSteps<void> {
    if (this.#size > 0) this.#firstTimestamp = (yield* readHeaderAt(this.#file, 0))?.maxTimestamp ?? NO_TIMESTAMP;
  }

  /** Appends contiguous batches, described by `batches`, in one write. */
  append(bytes: Buffer, batches: readonly SegmentBatch[], indexIntervalBytes: number): void {
    let position = this.#size;
    const end = position + bytes.length;
    this.#file.pwrite(bytes, position);
    for (const batch of batches) {
      this.indexBatch(batch, position, indexIntervalBytes);
      position += batch.sizeInBytes;
    }
    invariant(position === end, 'batch sizes must add up to the number of bytes appended', { position, end });
    this.#size = end;
  }

  /** Updates the indexes and the largest timestamp for the batch at `position`. Used for appends and index rebuilds. */
  indexBatch(batch: SegmentBatch, position: number, indexIntervalBytes: number): void {
    const newest = newestRecordIn(batch);
    if (newest > this.#maxTimestamp) {
      this.#maxTimestamp = newest;
      this.#offsetOfMaxTimestamp = batch.lastOffset;
    }
    if (position === 0) this.#firstTimestamp = batch.maxTimestamp;
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(batch.lastOffset, position);
      this.timeIndex.append({ timestamp: this.#maxTimestamp, offset: this.#offsetOfMaxTimestamp });
      this.#bytesSinceIndexEntry = 0;
    }
    this.#bytesSinceIndexEntry += batch.sizeInBytes;
  }

  /** Finds the first batch whose last offset is at least `at`. Returns undefined if the segment ends before `at`. */
  *find(at: Offset): ReadSteps<ScannedBatch | undefined> {
    const last = this.#lastFound;
    // The followers and consumers of a partition all look for the same new batch.
    if (at === last?.header.baseOffset) return last;
    const generation = this.#generation;
    let start = 0;
    if (last !== undefined && at >= last.header.baseOffset)
      start = at < last.header.nextOffset ? last.position : last.position + last.header.sizeInBytes;
    // Only a sequential read skips the index: the last batch's length may be corrupt, and only the index leads past it.
    if (at !== last?.header.nextOffset) start = Math.max(start, (yield* this.boundaryBefore(at)).position);
    const found = yield* scanHeaders(this.#file, start, this.#size, ({ header }) => header.lastOffset >= at);
    if (found !== undefined && generation === this.#generation) this.#lastFound = found;
    return found;
  }

  /** Like `scanHeaders`, from the last indexed batch at or below offset `at` to the end of the segment. */
  *scanFrom(at: Offset, visit: (batch: ScannedBatch) => boolean | void): ReadSteps<ScannedBatch | undefined> {
    const { position } = yield* this.boundaryBefore(at);
    return yield* scanHeaders(this.#file, position, this.#size, visit);
  }

  bytesOf({ header, position }: ScannedBatch): ReadSteps<Buffer> {
    return readBytes(this.#file, position, header.sizeInBytes);
  }

  /** As `TrustedRanges.find`. Nothing is trusted in a segment that is known to be corrupt. */
  findTrusted(time: TrustTime, isWanted: (range: BatchRange) => boolean): BatchRange | undefined {
    return this.corruptRanges.length > 0 ? undefined : this.trusted.find(this.#file, time, isWanted);
  }

  /** Finds the start of the last indexed batch that ends by offset `at`. */
  boundaryBefore(at: Offset): ReadSteps<BatchBoundary> {
    return this.#indexedBoundary('offset', at);
  }

  /** Finds the position of a batch that starts at or shortly before `position`. */
  *batchStartBefore(position: number): ReadSteps<number> {
    return (yield* this.#indexedBoundary('position', position)).position;
  }

  /** A lookup in the tail touches neither index entries nor batches before it, which may be out of the cache. */
  *#indexedBoundary(by: IndexLookup['by'], atMost: number): ReadSteps<BatchBoundary> {
    const { start } = this.tail;
    const floor = start !== undefined && atMost >= start[by] ? start : undefined;
    const skipped = floor?.indexEntries ?? 0;
    // An entry that does not match its batch is passed over for an earlier one, in growing steps.
    for (let limit = atMost, step = 1; ; step *= 2) {
      const entry = yield* this.offsetIndex.lookup({ by, atMost: limit, skipped });
      if (entry === undefined) return { position: floor?.position ?? 0, offset: floor?.offset ?? this.baseOffset };
      const batch = yield* this.#batchOf(entry);
      if (batch !== undefined) return { position: batch.position, offset: batch.header.baseOffset };
      limit = (by === 'offset' ? entry.lastOffset : entry.position) - step;
    }
  }

  /** Clears the offset index, the time index and the largest timestamp. The caller rebuilds them with `note`. */
  resetIndexes(): void {
    this.#lastIndexed = undefined;
    this.offsetIndex.clear();
    this.timeIndex.clear();
    this.#resetTimestamps(this.timeIndex.last);
  }

  #resetTimestamps(newest: TimeIndexEntry): void {
    this.#bytesSinceIndexEntry = 0;
    this.#maxTimestamp = newest.timestamp;
    this.#offsetOfMaxTimestamp = newest.offset;
    if (this.#size === 0) this.#firstTimestamp = NO_TIMESTAMP;
  }

  /**
   * Truncates the log file at the batch boundary `position`, and the indexes and largest timestamp with it. `end` is
   * the first offset removed.
   */
  truncate(position: number, end: Offset): void {
    this.applyCut(readAtStartup(this.planCut(position, end)));
  }

  /** Reads what `truncate` needs. */
  *planCut(position: number, end: Offset): ReadSteps<SegmentCut> {
    const rewrites = this.#indexRewrites;
    let offsets = yield* this.offsetIndex.prefixBefore(position);
    let times = yield* this.timeIndex.prefixBelow(end);
    const aborted = yield* this.transactionIndex.prefixBelow(end);
    const isOffsetValid = offsets.last === undefined || (yield* this.#batchOf(offsets.last)) !== undefined;
    if (!isOffsetValid || !(yield* this.#isValidTimeEntry(times.last))) {
      offsets = { count: 0, last: undefined };
      times = { count: 0, last: { timestamp: NO_TIMESTAMP, offset: this.baseOffset } };
    }
    // The remaining batches may have a larger timestamp than the last time index entry.
    let newest = times.last;
    const from = times.count === 0 ? 0 : (yield* this.boundaryBefore(newest.offset)).position;
    yield* scanHeaders(this.#file, from, position, ({ header }) => {
      const timestamp = newestRecordIn(header);
      if (timestamp > newest.timestamp) newest = { timestamp, offset: header.lastOffset };
    });
    return { rewrites, offsets, times, aborted, position, newest };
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
    this.#lastIndexed = undefined;
    this.tail.truncate(position);
    this.trusted.clear();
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
  async remove(queue: DiskQueue): Promise<void> {
    await this.close();
    const remove = (): void => this.#paths().forEach((path) => this.#disk.removeFile(`${path}${this.#ending}`));
    return queue.removeInTurn(remove);
  }

  #paths(): readonly string[] {
    return [...this.#indexFiles().map(({ path }) => path), this.path('log')];
  }

  #indexFiles(): readonly IndexFile[] {
    const { offsetIndex, timeIndex, transactionIndex } = this;
    return [offsetIndex.file, timeIndex.file, transactionIndex.file, transactionIndex.checksumFile];
  }
}

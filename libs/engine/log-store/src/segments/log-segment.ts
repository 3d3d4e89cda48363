import { crc32c, MalformedInput } from '@milena/bytes';
import { invariant, NO_TIMESTAMP, type Offset, type TimestampMs } from '@milena/model';
import type { Disk, DiskFile, SyncOptions } from '@milena/platform';
import type { BatchHeader } from '@milena/record-batch';
import { scanHeaders, type ScannedBatch } from './batch-scan';
import type { LogConfig } from '../log-config';
import type { IndexFile } from './index-file';
import { OffsetIndex, type IndexedBatch } from './offset-index';
import { segmentFileName } from './segment-files';
import { TimeIndex, type TimeIndexEntry } from './time-index';
import { TransactionIndex, type AbortedTransaction } from './transaction-index';

/** The file positions and relative offsets of a segment are int32. */
const INT32_MAX = 0x7fffffff;

/** What a segment must know of a batch that it takes in. */
export type SegmentBatch = Pick<BatchHeader, 'sizeInBytes' | 'lastOffset' | 'maxTimestamp' | 'recordCount'>;

/** What is about to be appended, as far as rolling depends on it. */
export interface Incoming {
  readonly bytes: number;
  readonly lastOffset: Offset;
  readonly maxTimestamp: TimestampMs;
}

/** Log between two entries of indexes that are made anew while the segment is in use; Kafka's default. */
const REBUILT_INTERVAL_BYTES = 4096;
/** How much log is searched for newer records than a time index knows of: where times are in no order, all would be. */
const SEARCHED_BYTES_MAX = 1024 * 1024;

/**
 * Largest timestamp of the records in a batch; -1 when compaction took them all. What the header says is then only when its
 * producer was last heard of.
 */
function newestRecordIn({ recordCount, maxTimestamp }: SegmentBatch): TimestampMs {
  return recordCount === 0 ? NO_TIMESTAMP : maxTimestamp;
}

/** What a look at the log says; false where it meets no batch. */
function readsAs(look: () => boolean): boolean {
  try {
    return look();
  } catch (error) {
    if (error instanceof MalformedInput) return false;
    throw error;
  }
}

/**
 * One segment: a log file and its indexes. Positions in the file are found through the offset index and a short walk
 * over batch headers. An entry is believed only when it leads to the batch that it speaks of; else the indexes, which have
 * no checksums, are damaged and made anew. The log decides when to roll and keeps segments in order.
 */
export class LogSegment {
  readonly #disk: Disk;
  #file: DiskFile;
  readonly offsetIndex: OffsetIndex;
  readonly timeIndex: TimeIndex;
  readonly transactionIndex: TransactionIndex;
  #size: number;
  #bytesSinceIndexEntry = 0;
  #maxTimestamp: TimestampMs;
  #offsetOfMaxTimestamp: Offset;
  #rollTimestamp: TimestampMs | undefined;
  #pendingSync: Promise<void> = Promise.resolve();
  #isRemoved = false;
  /** What the names of the files end in since they were put away. */
  #ending = '';
  /** The log file under the name that it had before it was superseded. */
  #formerFile: DiskFile | undefined;
  #cuts = 0;
  /** What `find` found last. */
  #lastFound: ScannedBatch | undefined;
  /** Position that an entry of the offset index led to last, rightly. */
  #lastIndexed = 0;

  /** Opens the files of the segment, or creates them. */
  constructor(
    disk: Disk,
    readonly folder: string,
    readonly baseOffset: Offset,
    /** When the files were created or, after a restart, opened. A segment without timestamps rolls by this time, as in Kafka. */
    readonly createdAt: TimestampMs,
    /** Behind the names of files that are not part of the log yet. */
    private readonly suffix = '',
  ) {
    this.#disk = disk;
    this.#file = disk.open(this.path('log'), { create: true, onDemand: true });
    this.offsetIndex = new OffsetIndex(disk, this.path('index'), baseOffset);
    this.timeIndex = new TimeIndex(disk, this.path('timeindex'), baseOffset);
    this.transactionIndex = new TransactionIndex(disk, this.path('txnindex'), baseOffset);
    this.#size = this.#file.size();
    this.#maxTimestamp = this.timeIndex.last.timestamp;
    this.#offsetOfMaxTimestamp = this.timeIndex.last.offset;
  }

  path(kind: 'log' | 'index' | 'timeindex' | 'txnindex'): string {
    return `${this.folder}/${segmentFileName(this.baseOffset, kind)}${this.suffix}`;
  }

  get file(): DiskFile {
    return this.#file;
  }

  /** Grows when bytes that were in the log file may no longer be there. */
  get cuts(): number {
    return this.#cuts;
  }

  get size(): number {
    return this.#size;
  }

  /** Bytes of the entries in its offset index. */
  get indexBytes(): number {
    const { entryCount, entryBytes } = this.offsetIndex.file;
    return entryCount * entryBytes;
  }

  /** Largest record timestamp with the last offset of the batch that holds it; -1 when empty. */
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
    return this.#maxTimestamp >= 0 ? this.#maxTimestamp : this.lastModifiedMs;
  }

  get offsetOfMaxTimestamp(): Offset {
    return this.#offsetOfMaxTimestamp;
  }

  /** Whether there is nothing in the log file although an index has entries: whoever cuts a log cuts them too. */
  get wasEmptied(): boolean {
    return this.#size === 0 && (this.offsetIndex.file.entryCount > 0 || this.timeIndex.file.entryCount > 0);
  }

  /** Whether the indexes are whole and end with what the log says. */
  hasSaneIndexes(): boolean {
    const { offsetIndex, timeIndex, transactionIndex } = this;
    const hasAborted = transactionIndex.file.entryCount > 0;
    if (!offsetIndex.file.wasFound || !timeIndex.file.wasFound) return this.#size === 0 && !hasAborted;
    if (!offsetIndex.isSane(this.#size) || !timeIndex.isSane(this.#size)) return false;
    const isNewest = (): boolean => this.#isNewest(timeIndex.last);
    if (!this.#isTrue(offsetIndex.last) || !this.#isTrueTime(timeIndex.last) || !readsAs(isNewest)) return false;
    return transactionIndex.isSane() && this.#isTrueAbort(transactionIndex.last);
  }

  /** Whether nothing soon after the batch of a time index' last entry is newer, as it is when the index was cut. */
  #isNewest({ timestamp, offset }: TimeIndexEntry): boolean {
    const from = this.find(offset)?.position ?? 0;
    for (const { header, position } of scanHeaders(this.#file, from, this.#size)) {
      if (newestRecordIn(header) > timestamp) return false;
      if (position - from > SEARCHED_BYTES_MAX) break;
    }
    return true;
  }

  /** Whether an entry of the offset index leads to its batch. */
  #isTrue(entry: IndexedBatch | undefined): boolean {
    if (entry === undefined || entry.position === this.#lastIndexed) return true;
    if (entry.position < 0 || entry.position >= this.#size) return false;
    const isTrue = readsAs(() => {
      const [batch] = scanHeaders(this.#file, entry.position, this.#size);
      return batch?.header.lastOffset === entry.lastOffset;
    });
    if (isTrue) this.#lastIndexed = entry.position;
    return isTrue;
  }

  /** Whether an entry of the time index has the timestamp of its batch. */
  #isTrueTime({ timestamp, offset }: TimeIndexEntry): boolean {
    if (timestamp === NO_TIMESTAMP && offset === this.baseOffset) return true;
    return readsAs(() => {
      const header = this.find(offset)?.header;
      return header !== undefined && header.baseOffset <= offset && newestRecordIn(header) === timestamp;
    });
  }

  /** Whether an entry of the transaction index has the marker of its producer. */
  #isTrueAbort(entry: AbortedTransaction | undefined): boolean {
    if (entry === undefined) return true;
    return readsAs(() => {
      const header = this.find(entry.lastOffset)?.header;
      return header?.isControl === true && header.producerId === entry.producerId;
    });
  }

  /** What an index says, or would say if it were not damaged. */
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
        this.note(header, position, REBUILT_INTERVAL_BYTES);
      }
    } catch (error) {
      // The log is damaged too, from here on: whoever reads that far is told.
      if (!(error instanceof MalformedInput)) throw error;
    }
    this.deactivate();
  }

  /** Writes the closing time index entry and completes the indexes, for a segment that is written to no longer. */
  deactivate(): void {
    if (this.#size === 0) return;
    this.timeIndex.append({ timestamp: this.#maxTimestamp, offset: this.#offsetOfMaxTimestamp });
    this.offsetIndex.file.finish();
    this.timeIndex.file.finish();
  }

  /**
   * Whether appending `bytes` more with this last offset and timestamp must go to a new segment: size, time since the first
   * record by record timestamps (by the wall clock when records carry none), a full index, or an offset too far away.
   */
  mustRoll(config: LogConfig, incoming: Incoming, now: TimestampMs): boolean {
    if (incoming.lastOffset - this.baseOffset > INT32_MAX) return true;
    if (this.#size === 0) return false;
    if (this.#size + incoming.bytes > Math.min(config.segmentBytes, INT32_MAX)) return true;
    const indexBytes = config.segmentIndexBytes;
    if (this.offsetIndex.isFull(indexBytes) || this.timeIndex.isFull(indexBytes)) return true;
    const begin = this.firstTimestamp;
    const waitedMs = begin < 0 ? now - this.createdAt : incoming.maxTimestamp - begin;
    return waitedMs > config.segmentMs - this.#jitterMs(config);
  }

  /** A share of the jitter that differs from segment to segment, and is the same one after a restart. */
  #jitterMs({ segmentMs, segmentJitterMs }: LogConfig): number {
    if (segmentJitterMs === 0) return 0;
    return (crc32c(Buffer.from(this.path('log'))) / 2 ** 32) * Math.min(segmentJitterMs, segmentMs);
  }

  /** Of its first batch, the largest; -1 when it has none. */
  get firstTimestamp(): TimestampMs {
    if (this.#rollTimestamp !== undefined) return this.#rollTimestamp;
    for (const { header } of scanHeaders(this.#file, 0, this.#size)) return (this.#rollTimestamp = header.maxTimestamp);
    return NO_TIMESTAMP;
  }

  /**
   * Appends batches, given as one run of bytes and what each of them is, in one write. When it throws, `discardUnwritten`
   * must follow.
   */
  append(bytes: Buffer, batches: readonly SegmentBatch[], indexIntervalBytes: number): void {
    let position = this.#size;
    const end = position + bytes.length;
    this.#file.pwrite(bytes, position);
    for (const batch of batches) {
      this.note(batch, position, indexIntervalBytes);
      position += batch.sizeInBytes;
    }
    invariant(position === end, 'batches fill the bytes appended', { position, end });
    // Last, so that batches whose index entries could not be written are not part of the segment either.
    this.#size = end;
  }

  /** Cuts off what a failed append left behind the last batch, in the indexes too; `end` is the log end before it. */
  discardUnwritten(end: Offset): void {
    if (this.#file.size() > this.#size) this.truncate(this.#size, end);
  }

  /** Takes the batch at `position` into the indexes and the largest timestamp; used when appending and when rebuilding. */
  note(batch: SegmentBatch, position: number, indexIntervalBytes: number): void {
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

  /** The first batch whose last offset is at least `at`; undefined when the segment ends before. */
  find(at: Offset): ScannedBatch | undefined {
    for (const batch of scanHeaders(this.#file, this.#positionBefore(at), this.#size)) {
      if (batch.header.lastOffset < at) continue;
      this.#lastFound = batch;
      return batch;
    }
    return undefined;
  }

  /** Where to look for an offset: whoever reads on from where it was is spared the index, and the walk from its entry. */
  #positionBefore(at: Offset): number {
    if (this.#lastFound === undefined || at < this.#lastFound.header.baseOffset) return this.#indexedPosition(at);
    const { header, position } = this.#lastFound;
    const known = at < header.nextOffset ? position : position + header.sizeInBytes;
    // Not for what it says lies between: its end may be damaged, and only the index leads past it then.
    return at === header.baseOffset || at === header.nextOffset ? known : Math.max(this.#indexedPosition(at), known);
  }

  /** Headers from the last indexed batch at or below `at` to the end of the segment. */
  headersFrom(at: Offset): Generator<ScannedBatch, void, undefined> {
    return scanHeaders(this.#file, this.#indexedPosition(at), this.#size);
  }

  /** The whole batch. */
  bytesOf({ header, position }: ScannedBatch): Buffer {
    const bytes = Buffer.allocUnsafe(header.sizeInBytes);
    return bytes.subarray(0, this.#file.pread(bytes, position));
  }

  #indexedPosition(at: Offset): number {
    const entry = this.#indexed(
      () => this.offsetIndex.lookup(at),
      (found) => this.#isTrue(found),
    );
    return entry?.position ?? 0;
  }

  /** Where a batch begins at or before `position`, not far from it. */
  batchStartBefore(position: number): number {
    const entry = this.#indexed(
      () => this.offsetIndex.lookupPosition(position),
      (found) => this.#isTrue(found),
    );
    return entry?.position ?? 0;
  }

  /** Offset up to which every record is older than `timestamp`, as far as the time index knows; the base offset at worst. */
  olderUntil(timestamp: TimestampMs): Offset {
    return this.#indexed(
      () => this.timeIndex.lookup(timestamp),
      (found) => this.#isTrueTime(found),
    ).offset;
  }

  /** Forgets both indexes and the largest timestamp; the caller rebuilds them with `note`. */
  resetIndexes(): void {
    this.#lastIndexed = 0;
    this.offsetIndex.clear();
    this.timeIndex.clear();
    this.#resetTimestamps();
  }

  #resetTimestamps(): void {
    this.#bytesSinceIndexEntry = 0;
    this.#maxTimestamp = this.timeIndex.last.timestamp;
    this.#offsetOfMaxTimestamp = this.timeIndex.last.offset;
    if (this.#size === 0) this.#rollTimestamp = undefined;
  }

  /** Cuts the log file at a batch's `position`, the first offset gone being `end`; indexes and largest timestamp follow. */
  truncate(position: number, end: Offset): void {
    this.#lastFound = undefined;
    this.#lastIndexed = 0;
    if (position < this.#size) this.#cuts += 1;
    this.#file.truncate(position);
    this.#size = position;
    this.offsetIndex.truncateToPosition(position);
    this.timeIndex.truncateToOffset(end);
    this.transactionIndex.truncateToOffset(end);
    if (!this.#isTrueTime(this.timeIndex.last)) this.resetIndexes();
    this.#resetTimestamps();
    // The index may lag behind the largest timestamp of what is left.
    for (const { header } of this.headersFrom(this.timeIndex.last.offset)) {
      const newest = newestRecordIn(header);
      if (newest <= this.#maxTimestamp) continue;
      this.#maxTimestamp = newest;
      this.#offsetOfMaxTimestamp = header.lastOffset;
    }
  }

  /** Makes the batches durable; with `indexes` also those, which matter only for a segment that recovery will not scan. A removed segment has nothing to sync. */
  sync(indexes: boolean, options?: SyncOptions): Promise<void> {
    if (this.#isRemoved) return Promise.resolve();
    const syncs = [this.#file.fdatasync(options)];
    if (indexes) syncs.push(...this.#indexFiles().map((file) => file.sync()));
    const all = Promise.all(syncs).then(() => undefined);
    this.#pendingSync = all.catch(() => undefined);
    return all;
  }

  /** Closes the files once no sync is running on them. */
  async close(): Promise<void> {
    this.#cuts += 1;
    await this.#pendingSync;
    this.#file.close();
    this.#formerFile?.close();
    for (const file of this.#indexFiles()) file.close();
  }

  /** Takes the files out of the log: they have names that no start looks for. Throws DiskError. */
  putAway(): void {
    this.#isRemoved = true;
    this.#cuts += 1;
    this.#renameTo('.deleted');
  }

  /** The same for a segment whose place another one takes: who was about to read its records still can, until `remove`. */
  supersede(ending: string): void {
    this.#isRemoved = true;
    this.#renameTo(ending);
    this.#formerFile = this.#file;
    this.#file = this.#disk.open(`${this.path('log')}${ending}`, { readOnly: true, onDemand: true });
  }

  /** The log file last: indexes without one look like the rest of lost records. */
  #renameTo(ending: string): void {
    this.#ending = ending;
    for (const path of this.#paths()) if (this.#disk.exists(path)) this.#disk.rename(path, `${path}${ending}`);
  }

  /** Closes and removes the files that were put away, once no sync is running. */
  async remove(): Promise<void> {
    await this.close();
    for (const path of this.#paths()) this.#disk.removeFile(`${path}${this.#ending}`);
  }

  #paths(): readonly string[] {
    return [...this.#indexFiles().map(({ path }) => path), this.path('log')];
  }

  #indexFiles(): readonly IndexFile[] {
    return [this.offsetIndex, this.timeIndex, this.transactionIndex].map(({ file }) => file);
  }
}

import type { Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import { readBatchHeader } from '@milena/record-batch';
import { LogSegment, type SegmentBatch } from '../segments/log-segment';
import { segmentFileName } from '../base/segment-files';
import type { AbortedTransaction } from '../segments/transaction-index';

/** File suffix of a cleaned segment while compaction writes it, as in Kafka. */
export const CLEANED = '.cleaned';
/** File suffix of a cleaned segment while it replaces the original segments, as in Kafka. */
export const SWAP = '.swap';

/**
 * The order in which the files of a segment are renamed. The log file is last, because its rename commits the change.
 */
export const RENAMED_KINDS = ['index', 'timeindex', 'txnindex', 'txncrc', 'log'] as const;

/** A cleaned segment buffers this many bytes of batches before it writes them. */
const WRITE_BYTES = 512 * 1024;

/**
 * A segment that compaction writes next to the segments it will replace. It joins the log only after `finish` and a
 * swap.
 */
export class CleanedSegment {
  readonly #segment: LogSegment;
  #waiting: Buffer[] = [];
  #batches: SegmentBatch[] = [];
  #waitingBytes = 0;
  #isClosed = false;
  #endOffset: Offset;

  /** `like` is the first of the segments to replace. Throws DiskError. */
  constructor(
    private readonly disk: Disk,
    private readonly like: LogSegment,
    private readonly indexIntervalBytes: number,
  ) {
    this.#discard();
    this.#segment = new LogSegment(disk, like.dir, like.baseOffset, like.createdAt, CLEANED);
    this.#endOffset = like.baseOffset;
  }

  /** The offset after the last batch, or the base offset if there is none. */
  get endOffset(): Offset {
    return this.#endOffset;
  }

  get size(): number {
    return this.#segment.size + this.#waitingBytes;
  }

  /** Appends a copy of a batch. */
  append(batch: Buffer): void {
    const header = readBatchHeader(batch);
    this.#waiting.push(Buffer.from(batch));
    this.#batches.push(header);
    this.#endOffset = header.nextOffset;
    this.#waitingBytes += batch.length;
    if (this.#waitingBytes >= WRITE_BYTES) this.#write();
  }

  /** Adds the aborted transactions that still have records to the transaction index. */
  retainAborted(transactions: readonly AbortedTransaction[]): void {
    for (const transaction of transactions) this.#segment.transactionIndex.append(transaction);
  }

  #write(): void {
    if (this.#waiting.length === 0) return;
    this.#segment.append(Buffer.concat(this.#waiting), this.#batches, this.indexIntervalBytes);
    this.#waiting = [];
    this.#batches = [];
    this.#waitingBytes = 0;
  }

  /**
   * Completes, syncs and closes the files. `modifiedMs` is the modification time of the last segment to replace: compaction
   * must not reset the age of records without timestamps.
   */
  async finish(modifiedMs: number): Promise<void> {
    this.#write();
    this.disk.setModifiedMs(this.#segment.path('log'), modifiedMs);
    this.#segment.deactivate();
    await this.#segment.sync(true);
    await this.#close();
    await this.disk.fsyncDirectory(this.like.dir);
  }

  /** Returns the segment for the log, once the files have their final names. */
  reopen(): LogSegment {
    return this.#segment.reopen();
  }

  /** Closes and deletes any files of the cleaned segment. */
  async abandon(): Promise<void> {
    await this.#close();
    this.#discard();
  }

  async #close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#segment.close();
  }

  #discard(): void {
    for (const kind of RENAMED_KINDS) {
      this.disk.removeFile(`${this.like.dir}/${segmentFileName(this.like.baseOffset, kind)}${CLEANED}`);
    }
  }
}

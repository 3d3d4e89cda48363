import type { Disk } from '@milena/platform';
import { readBatchHeader } from '@milena/record-batch';
import { LogSegment, type SegmentBatch } from '../segments/log-segment';
import { segmentFileName } from '../segments/segment-files';
import type { AbortedTransaction } from '../segments/transaction-index';

/** What the files of a segment end in while it is written, as in Kafka. */
export const CLEANED = '.cleaned';
/** The same while it takes the place of others. */
export const SWAP = '.swap';

/** Files of a segment in the order in which they get another name: what the log file is called decides. */
export const RENAMED_KINDS = ['index', 'timeindex', 'txnindex', 'log'] as const;

/** Batches written at a time. */
const WRITE_BYTES = 512 * 1024;

/** A segment that is written beside the ones it will replace. Its files are no part of the log before `finish` and a swap. */
export class CleanedSegment {
  readonly #segment: LogSegment;
  #waiting: Buffer[] = [];
  #batches: SegmentBatch[] = [];
  #waitingBytes = 0;
  #isClosed = false;

  /** `like` is the first of the segments to replace. Throws DiskError. */
  constructor(
    private readonly disk: Disk,
    private readonly like: LogSegment,
    private readonly indexIntervalBytes: number,
  ) {
    this.#discard();
    this.#segment = new LogSegment(disk, like.folder, like.baseOffset, like.createdAt, CLEANED);
  }

  get size(): number {
    return this.#segment.size + this.#waitingBytes;
  }

  /** Takes a batch in, which is copied. */
  append(batch: Buffer): void {
    this.#waiting.push(Buffer.from(batch));
    this.#batches.push(readBatchHeader(batch));
    this.#waitingBytes += batch.length;
    if (this.#waitingBytes >= WRITE_BYTES) this.#write();
  }

  /** Takes in aborted transactions that still have records. */
  keepAborted(transactions: readonly AbortedTransaction[]): void {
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
    await this.disk.fsyncDirectory(this.like.folder);
  }

  /** Closes and removes the files, as far as there are any. */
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
      this.disk.removeFile(`${this.like.folder}/${segmentFileName(this.like.baseOffset, kind)}${CLEANED}`);
    }
  }
}

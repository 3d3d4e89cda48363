import { LARGE_BYTES } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import { BATCH_HEADER_BYTES, stampBatch, tryReadBatchHeader, verifyCrc, type BatchHeader } from '@milena/record-batch';
import { WRONG_EPOCH } from '../reads/read-verified';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';
import { FILE_DELETED } from '../segments/placeholder';
import { LargeBatch } from '../reads/large-batch';
import type { ReadSteps } from '../base/read-steps';

/** Size of one read. It also bounds the work between two turns of the event loop. */
export const CHUNK_BYTES = 256 * 1024;
/** The unit in which a disk fails to read. */
const PAGE_BYTES = 4096;
const MAGIC_AT = 16;
const MAGIC = 2;
/** The error codes by which a disk or a file system with checksums reports that stored data is bad. */
const BAD_DATA_CODES: readonly string[] = ['EIO', 'EBADMSG', 'EUCLEAN'];

/** Thrown when a scan is cancelled, or its segment was truncated, replaced, deleted or closed. */
export class ScanInterrupted extends Error {
  override readonly name = 'ScanInterrupted';
}

/** Called with the size of each read. Resolves to true when the scan may continue, or to false to cancel it. */
export type Pause = (bytes: number) => Promise<boolean>;

/** A batch that passed the checks, and its place in the log file. The buffer is never reused. */
export interface IntactBatch {
  readonly header: BatchHeader;
  readonly position: number;
  /** Only the header if the batch is `large`, which a control batch never is. */
  readonly bytes: Buffer;
  /** Set for a batch that must be read with `piecesOf`. */
  readonly large?: LargeBatch;
}

/** Whether a batch has the leader epoch that the leader epoch cache expects at its offset, if both are known. */
export function hasExpectedEpoch(
  { epochs }: Pick<LogState, 'epochs'>,
  { baseOffset, partitionLeaderEpoch }: BatchHeader,
): boolean {
  const expected = epochs.epochAt(baseOffset);
  return expected < 0 || partitionLeaderEpoch === -1 || partitionLeaderEpoch === expected;
}

/**
 * Reads the batches that a segment has now, off the event loop and without trusting any byte. Methods reject with
 * ScanInterrupted, or with a DiskError that does not indicate bad data.
 */
export class SegmentReader {
  readonly size: number;
  /** The offset at which the segment ends. */
  readonly end: Offset;
  readonly #generation: number;
  #chunk = Buffer.alloc(0);
  #chunkStart = 0;
  #correctsEpochs = false;

  constructor(
    readonly log: LogState,
    readonly segment: LogSegment,
    private readonly pause?: Pause,
  ) {
    this.size = segment.size;
    this.end = log.segments.endOf(log.segments.all.indexOf(segment), log.logEndOffset);
    this.#generation = segment.generation;
  }

  /** Creates a reader that returns a batch with a corrupt leader epoch as intact, with the epoch from the cache. */
  static correctingEpochs(log: LogState, segment: LogSegment): SegmentReader {
    const reader = new SegmentReader(log, segment);
    reader.#correctsEpochs = true;
    return reader;
  }

  /** Throws ScanInterrupted unless the bytes that this reader covers are still part of the log. */
  check(): void {
    const isSame = this.segment.generation === this.#generation && this.log.segments.all.includes(this.segment);
    if (!isSame) throw new ScanInterrupted('the segment changed during the scan');
  }

  /** Returns `count` bytes, or undefined if the disk cannot read them. */
  async bytes(position: number, count: number): Promise<Buffer | undefined> {
    if (position < this.#chunkStart || position + count > this.#chunkStart + this.#chunk.length) {
      const ahead = Math.min(this.size - position, CHUNK_BYTES);
      // A bad page in the read-ahead must not condemn the bytes before it.
      const isRead = (ahead > count && (await this.#read(position, ahead))) || (await this.#read(position, count));
      if (!isRead) return undefined;
    }
    return this.#chunk.subarray(position - this.#chunkStart, position - this.#chunkStart + count);
  }

  async #read(position: number, count: number): Promise<boolean> {
    const chunk = Buffer.allocUnsafe(count);
    if (!(await this.#fill(chunk, position))) return false;
    this.#chunk = chunk;
    this.#chunkStart = position;
    return true;
  }

  async #fill(target: Buffer, position: number): Promise<boolean> {
    if ((await this.pause?.(target.length)) === false) throw new ScanInterrupted('the scan was cancelled');
    this.check();
    const read = await this.segment.file.read(target, position).catch((error: unknown) => {
      this.check();
      if (error instanceof DiskError && BAD_DATA_CODES.includes(error.code)) return 0;
      throw error;
    });
    this.check();
    return read === target.length;
  }

  /** Returns undefined if the disk cannot read the bytes of a step. */
  async #run<T>(steps: ReadSteps<T>): Promise<T | undefined> {
    let step = steps.next();
    for (; step.done !== true; step = steps.next(step.value.target.length))
      if (!(await this.#fill(step.value.target, step.value.position))) return undefined;
    return step.value;
  }

  /** Reads a large batch again. Each piece is valid until the next one is read. */
  async *piecesOf(large: LargeBatch): AsyncGenerator<Buffer, void, undefined> {
    let buffer: Buffer | undefined;
    for (let { position } = large.start; large.contains(position);) {
      const piece = await this.#run(large.readPiece(position, (bytes) => (buffer ??= Buffer.allocUnsafe(bytes))));
      if (piece === undefined) throw new ScanInterrupted('a batch was corrupted during the scan');
      yield piece.bytes;
      position += piece.bytes.length;
    }
  }

  /** Returns the batch at `position` if it is valid and has no offset below `from`; otherwise its defect. */
  async batchAt(position: number, from: Offset): Promise<IntactBatch | string> {
    const header = await this.#headerAt(position);
    if (typeof header === 'string') return header;
    const { sizeInBytes, baseOffset, nextOffset } = header;
    if (baseOffset < from || nextOffset > this.end) return 'base offset out of order';
    const hasWrongEpoch = !hasExpectedEpoch(this.log, header);
    if (hasWrongEpoch && !(await this.#mayCorrectEpoch(header, position))) return WRONG_EPOCH;
    if (!(await this.#isPlausibleEnd(position + sizeInBytes, sizeInBytes))) return 'invalid batch length';
    const isLarge = sizeInBytes > LARGE_BYTES && !header.isControl;
    const read = await this.bytes(position, isLarge ? BATCH_HEADER_BYTES : sizeInBytes);
    if (read === undefined) return 'read error';
    const bytes = hasWrongEpoch ? Buffer.from(read) : read;
    const trueHeader = hasWrongEpoch
      ? { ...header, partitionLeaderEpoch: this.log.epochs.epochAt(baseOffset) }
      : header;
    if (hasWrongEpoch) stampBatch(bytes, trueHeader);
    if (!isLarge) return verifyCrc(bytes) ? { header: trueHeader, position, bytes } : 'CRC mismatch';
    const large = new LargeBatch(this.segment.file, { position, offset: baseOffset }, bytes);
    const isIntact = await this.#run(large.verify((count) => Buffer.allocUnsafe(count)));
    if (isIntact === undefined) return 'read error';
    return isIntact ? { header: trueHeader, position, bytes, large } : 'CRC mismatch';
  }

  /** If the next batch contradicts the leader epoch cache in the same way, the cache is wrong and the batch is right. */
  async #mayCorrectEpoch({ partitionLeaderEpoch, sizeInBytes }: BatchHeader, position: number): Promise<boolean> {
    if (!this.#correctsEpochs) return false;
    const next = await this.#headerAt(position + sizeInBytes);
    if (typeof next === 'string') return true;
    return next.partitionLeaderEpoch !== partitionLeaderEpoch || hasExpectedEpoch(this.log, next);
  }

  async #headerAt(position: number): Promise<BatchHeader | string> {
    if (this.segment.isPlaceholder) return FILE_DELETED;
    if (position + BATCH_HEADER_BYTES > this.size) return 'incomplete batch header';
    const bytes = await this.bytes(position, BATCH_HEADER_BYTES);
    return bytes === undefined ? 'read error' : (tryReadBatchHeader(bytes) ?? 'invalid batch header');
  }

  /** A corrupt length must not cause a huge read, so a large batch needs a header after it. */
  async #isPlausibleEnd(end: number, sizeInBytes: number): Promise<boolean> {
    if (end >= this.size) return end === this.size;
    return sizeInBytes <= LARGE_BYTES || typeof (await this.#headerAt(end)) !== 'string';
  }

  /** Returns the position of the first valid batch after the invalid one at `position`, or the size of the segment. */
  async nextBatchAfter(position: number, from: Offset): Promise<number> {
    const isBatch = async (at: number): Promise<boolean> => typeof (await this.batchAt(at, from)) !== 'string';
    // Prefer the length in the header if the offsets confirm it, because a search could find a batch inside a record.
    const header = await this.#headerAt(position);
    if (typeof header !== 'string') {
      const claimed = position + header.sizeInBytes;
      const next = claimed < this.size ? await this.batchAt(claimed, from) : 'none';
      if (claimed === this.size && header.nextOffset === this.end) return claimed;
      if (typeof next !== 'string' && next.header.baseOffset === header.nextOffset) return claimed;
    }
    for (let start = position + 1 + MAGIC_AT; start < this.size;) {
      const end = Math.min(this.size, start - (start % PAGE_BYTES) + PAGE_BYTES);
      const page = (await this.bytes(start, end - start)) ?? Buffer.alloc(0);
      for (let at = page.indexOf(MAGIC); at >= 0; at = page.indexOf(MAGIC, at + 1)) {
        if (await isBatch(start + at - MAGIC_AT)) return start + at - MAGIC_AT;
      }
      start = end;
    }
    return this.size;
  }
}

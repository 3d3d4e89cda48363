import { MalformedInput } from '@milena/bytes';
import type { AbortedTransaction, LogFetch } from '@milena/log-store';
import { invariant, type Offset } from '@milena/model';
import { BATCH_HEADER_BYTES, readBatchExtent, readBatchHeader } from '@milena/record-batch';
import type { Chunk } from '../format/segment-index';
import { covers, type IndexedSegment } from './remote-catalog';

/** The longest time for which a block is protected from eviction, so that no slow client can block other readers. */
const PROTECTED_MS = 10_000;
/** How long a block that has been read in part waits for its reader's next fetch. */
const NEXT_FETCH_MS = 1_000;

/** Complete batches in a block: the bytes [start, end) of the segment. */
export interface BlockSlice {
  readonly start: number;
  readonly end: number;
  readonly nextOffset: Offset;
}

/** Consecutive verified chunks of one segment, which one request downloaded: the unit that is cached and evicted. */
export class Block {
  readonly kind = 'downloaded';
  readonly segmentName: string;
  readonly baseOffset: Offset;
  readonly endOffset: Offset;
  /** The block has the bytes [start, end) of its segment. */
  readonly start: number;
  readonly end: number;
  /** Undefined after the block was evicted. */
  bytes: Buffer | undefined;
  usedAtMs: number;
  /** The bytes that a sequential reader had read when it reached this block. */
  earlierBytes = 0;
  readonly #aborted: readonly AbortedTransaction[];
  readonly #loadedAtMs: number;
  /** Positions in the segment: from where and up to where readers were given batches, and how far those were sent. */
  #firstGiven = Infinity;
  #given: number;
  #sent: number;
  /** Where the last read ended, so that the next one of a sequential reader needs no search. */
  #lastEnd: BlockSlice | undefined;

  /** `isAwaited`: a reader has requested the block, as opposed to the read-ahead. */
  constructor(
    segment: IndexedSegment,
    readonly chunks: readonly Chunk[],
    { bytes, nowMs, isAwaited }: { readonly bytes: Buffer; readonly nowMs: number; readonly isAwaited: boolean },
  ) {
    const [first] = chunks;
    const last = chunks.at(-1);
    invariant(first !== undefined && last !== undefined, 'a block has a chunk');
    this.segmentName = segment.name;
    this.baseOffset = first.baseOffset;
    this.endOffset = last.endOffset;
    this.start = this.#sent = first.position;
    this.end = last.position + last.length;
    this.#given = this.start + (isAwaited ? 1 : 0);
    this.bytes = bytes;
    this.#aborted = overlapping(segment.abortedTransactions, this.baseOffset, this.endOffset);
    this.#loadedAtMs = this.usedAtMs = nowMs;
  }

  get length(): number {
    return this.end - this.start;
  }

  /** The bytes that readers have been given in sequence, in this block and before it. */
  get sequentialBytes(): number {
    return this.earlierBytes + Math.max(0, this.#given - this.#firstGiven);
  }

  /** Whether evicting the block would take it from a reader that has not had its turn. */
  isProtected(nowMs: number): boolean {
    if (nowMs >= this.#loadedAtMs + PROTECTED_MS) return false;
    return this.#sent < this.#given || (this.#sent < this.end && nowMs < this.usedAtMs + NEXT_FETCH_MS);
  }

  /** Whether no reader is expected to need the block again. */
  isSpent(nowMs: number): boolean {
    return this.#sent >= this.end || nowMs >= this.usedAtMs + PROTECTED_MS;
  }

  /**
   * Finds the batches for a read; undefined if the block has none from `read.from` on. The slice is empty if the limits
   * of the read exclude the first batch. Throws MalformedInput.
   */
  slice(read: LogFetch): BlockSlice | undefined {
    const { from, upTo, maxBytes, minOneBatch } = read;
    const skipsEmpty = read.skipsEmpty === true && this.endOffset < upTo;
    const chunkStart = this.chunks.find((chunk) => covers(chunk, from))?.position ?? this.start;
    let start = this.#lastEnd?.nextOffset === from ? this.#lastEnd.end : chunkStart;
    const bytes = this.view(this.start, this.end);
    let end = start;
    let nextOffset = from;
    while (end < this.end) {
      const at = end - this.start;
      const batch = at + BATCH_HEADER_BYTES <= bytes.length ? readBatchExtent(bytes, at) : undefined;
      if (batch === undefined || end + batch.sizeInBytes > this.end) throw new MalformedInput('a batch is incomplete');
      const after = end + batch.sizeInBytes;
      const isFirst = end === start;
      if (isFirst && (batch.nextOffset <= from || (skipsEmpty && readBatchHeader(bytes, at).recordCount === 0)))
        start = after;
      else if (batch.nextOffset > upTo || (after - start > maxBytes && !(isFirst && minOneBatch))) break;
      else ({ nextOffset } = batch);
      end = after;
    }
    if (start === this.end) return undefined;
    const slice = { start, end, nextOffset };
    if (end === start) return slice;
    this.#firstGiven = Math.min(this.#firstGiven, start);
    this.#given = Math.max(this.#given, end);
    return (this.#lastEnd = slice);
  }

  /** Returns the bytes [start, end) of the segment without a copy. The block must not have been evicted. */
  view(start: number, end: number): Buffer {
    invariant(this.bytes !== undefined, 'an evicted block is not read');
    return this.bytes.subarray(start - this.start, end - this.start);
  }

  /** Records that a reader needs nothing before position `end` any more. */
  sentUpTo(end: number): void {
    this.#sent = Math.max(this.#sent, end);
  }

  /** Returns the aborted transactions with records in [from, upTo). */
  abortedTransactions(from: Offset, upTo: Offset): readonly AbortedTransaction[] {
    return overlapping(this.#aborted, from, upTo);
  }
}

function overlapping(aborted: readonly AbortedTransaction[], from: Offset, upTo: Offset): AbortedTransaction[] {
  return aborted.filter(({ firstOffset, lastOffset }) => lastOffset >= from && firstOffset < upTo);
}

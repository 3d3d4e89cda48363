import { countLeading, invariant, type Offset } from '@milena/model';
import type { LogSegment } from './log-segment';

/**
 * The segments of a log in ascending order of base offset. The last one is active. The list is empty before the first
 * append.
 */
export class SegmentList {
  #segments: LogSegment[] = [];
  /** Counts the calls that removed or replaced segments. An asynchronous read uses it to detect them. */
  removals = 0;
  /** For each closed segment, the lowest first offset of the aborted transactions that end in it or in a later closed one. */
  #abortedFrom: { readonly removals: number; readonly offsets: readonly number[] } | undefined;
  readonly #forgetAborted = (): void => void (this.#abortedFrom = undefined);

  get isEmpty(): boolean {
    return this.#segments.length === 0;
  }

  get all(): readonly LogSegment[] {
    return this.#segments;
  }

  get first(): LogSegment {
    return this.#at(0);
  }

  get active(): LogSegment {
    return this.#at(this.#segments.length - 1);
  }

  get sizeInBytes(): number {
    return this.#segments.reduce((sum, segment) => sum + segment.size, 0);
  }

  /** Whether a segment is in the log and not the active one. */
  isClosed(segment: LogSegment): boolean {
    return this.has(segment) && segment !== this.active;
  }

  has(segment: LogSegment): boolean {
    return this.#segments[this.#floorIndex(segment.baseOffset)] === segment;
  }

  /** Returns the segment that may contain offset `at`, or the first one if `at` is below that. */
  floor(at: Offset): LogSegment | undefined {
    return this.#segments[Math.max(0, this.#floorIndex(at))];
  }

  after({ baseOffset }: LogSegment): LogSegment | undefined {
    return this.#segments[this.#floorIndex(baseOffset) + 1];
  }

  /** Whether a transaction that is aborted in `segment` or later may have a record below offset `upTo`. */
  mayHaveAborted(segment: LogSegment, upTo: Offset): boolean {
    if (this.active.transactionIndex.firstOffset < upTo) return true;
    if (this.#abortedFrom?.removals !== this.removals) {
      let lowest = Infinity;
      const closed = this.#segments.slice(0, -1).reverse();
      const offsets = closed.map(({ transactionIndex }) => (lowest = Math.min(lowest, transactionIndex.firstOffset)));
      this.#abortedFrom = { removals: this.removals, offsets: offsets.reverse() };
    }
    return (this.#abortedFrom.offsets[this.#floorIndex(segment.baseOffset)] ?? Infinity) < upTo;
  }

  push(segment: LogSegment): void {
    const last = this.#segments.at(-1);
    invariant(last === undefined || last.baseOffset < segment.baseOffset, 'segment base offsets must increase', {
      last: last?.baseOffset,
      next: segment.baseOffset,
    });
    this.#segments.push(segment);
    this.#forgetAborted();
    segment.transactionIndex.onRewritten = this.#forgetAborted;
  }

  /** Returns the segment that may contain offset `at` and all later ones; all segments if `at` is below the first. */
  from(at: Offset): readonly LogSegment[] {
    return this.#segments.slice(Math.max(0, this.#floorIndex(at)));
  }

  /** Removes and returns the segments whose base offset is above `at`. */
  takeAbove(at: Offset): readonly LogSegment[] {
    this.removals += 1;
    return this.#segments.splice(this.#floorIndex(at) + 1);
  }

  /** Removes and returns the first `count` segments. */
  takeFirst(count: number): readonly LogSegment[] {
    this.removals += 1;
    return this.#segments.splice(0, count);
  }

  /** Replaces adjacent segments with one segment that has the base offset of the first of them. */
  replace(replaced: readonly LogSegment[], segment: LogSegment): void {
    const index = this.#floorIndex(segment.baseOffset);
    invariant(
      this.#segments[index] === replaced[0],
      'a cleaned segment must have the base offset of the first segment that it replaces',
    );
    this.removals += 1;
    this.#segments.splice(index, replaced.length, segment);
    segment.transactionIndex.onRewritten = this.#forgetAborted;
  }

  takeAll(): readonly LogSegment[] {
    this.removals += 1;
    return this.#segments.splice(0);
  }

  /** Returns the end offset of the segment at `index`: the base offset of the next segment, or `logEndOffset`. */
  endOf(index: number, logEndOffset: Offset): Offset {
    return this.#segments[index + 1]?.baseOffset ?? logEndOffset;
  }

  /** Index of the last segment with a base offset of at most `at`; -1 when there is none. */
  #floorIndex(at: Offset): number {
    return countLeading(this.#segments, ({ baseOffset }) => baseOffset <= at) - 1;
  }

  #at(index: number): LogSegment {
    const segment = this.#segments[index];
    invariant(segment !== undefined, 'a log that has been written to must have a segment at this index', { index });
    return segment;
  }
}

import { countLeading } from '@milena/model';
import type { DiskChange } from '@milena/platform';

/** A queued write or truncation. */
interface Source {
  readonly change: DiskChange;
  readonly isFinished: boolean;
}

/** The bytes of a file from `from` up to `to`, which `source` is the last to change. */
interface Range {
  readonly from: number;
  to: number;
  readonly source: Source;
}

/**
 * What the queued changes of one file will make of its content, so that a read costs only the changes that overlap it.
 * A truncation counts as a write of zeros without an end.
 */
export class UnwrittenRanges {
  /** In ascending order, and disjoint. Those of finished changes are removed in bulk. */
  #ranges: Range[] = [];
  #finishedCount = 0;
  /** The changes of a file finish in order, so this is undefined if all have. */
  #newest: Source | undefined;

  /** The position of the first unwritten byte. */
  get from(): number {
    // The next call must not pass over the same finished ranges again.
    const finishedCount = this.#ranges.findIndex(({ source }) => !source.isFinished);
    this.#ranges.splice(0, finishedCount);
    return this.#ranges[0]?.from ?? Infinity;
  }

  add(source: Source, from: number, to: number): void {
    this.#newest = source;
    const ranges = this.#ranges;
    const last = ranges.at(-1);
    if (last?.source === source && last.to === from) last.to = to;
    else if (last === undefined || last.to <= from) ranges.push({ from, to, source });
    else {
      const { first, end } = this.#indexesOf(from, to);
      const covered = ranges.slice(first, end);
      const before = covered.filter((range) => range.from < from).map((range) => ({ ...range, to: from }));
      const after = covered.filter((range) => range.to > to).map((range) => ({ ...range, from: to }));
      ranges.splice(first, covered.length, ...before, { from, to, source }, ...after);
    }
  }

  /** Call after each change of the file has become finished. */
  finished(source: Source): void {
    this.#finishedCount += 1;
    if (source === this.#newest) {
      this.#newest = undefined;
      this.#ranges.length = this.#finishedCount = 0;
    } else if (2 * this.#finishedCount > this.#ranges.length) {
      this.#ranges = this.#ranges.filter((range) => !range.source.isFinished);
      this.#finishedCount = 0;
    }
  }

  overlaps(position: number, length: number): boolean {
    return this.#within(position, position + length).length > 0;
  }

  /** Fills `target` from the file's `position`. Returns false unless queued writes have all those bytes. */
  read(target: Buffer, position: number): boolean {
    const end = position + target.length;
    let at = position;
    for (const { from, to, source } of this.#within(position, end)) {
      const { change } = source;
      if (from > at || change.kind !== 'pwrite') return false;
      const start = change.start + at - change.position;
      at += change.buffer.copy(target, at - position, start, start + to - at);
    }
    return at === end;
  }

  /**
   * Copies the unwritten bytes of the range that `target` is about to read, because the writer may or may not have executed
   * them by then. The result applies them to the `count` bytes that were read, and returns the new count.
   */
  capture(target: Buffer, position: number): (count: number) => number {
    const end = position + target.length;
    const patches = this.#within(position, end).map((range) => {
      const { change } = range.source;
      const from = Math.max(range.from, position);
      const length = Math.min(range.to, end) - from;
      const bytes = Buffer.alloc(length);
      if (change.kind === 'pwrite') change.buffer.copy(bytes, 0, change.start + from - change.position);
      return { at: from - position, bytes };
    });
    // A change behind the range may extend the file, and so fill a gap with zeros.
    const isChanging = this.#newest !== undefined;
    return (count) => {
      if (!isChanging) return count;
      target.fill(0, count);
      for (const { at, bytes } of patches) bytes.copy(target, at);
      return target.length;
    };
  }

  #within(from: number, to: number): readonly Range[] {
    const { first, end } = this.#indexesOf(from, to);
    return this.#ranges.slice(first, end).filter(({ source }) => !source.isFinished);
  }

  #indexesOf(from: number, to: number): { readonly first: number; readonly end: number } {
    return {
      first: countLeading(this.#ranges, (range) => range.to <= from),
      end: countLeading(this.#ranges, (range) => range.from < to),
    };
  }
}

import type { Offset } from '@milena/model';
import type { LogConfig } from '../base/log-config';

/** The limits of a tail are tracked in this many steps, so the tail may be one step shorter than they allow. */
const STEPS = 8;
/** A step is small beside a write buffer, which the partitions of a log directory share. */
const STEP_BYTES_MAX = 256 * 1024;

/** The start of an append. */
export interface TailMark {
  readonly offset: Offset;
  readonly position: number;
  /** Number of offset index entries before the append. */
  readonly indexEntries: number;
  /** Monotonic time of the append. */
  readonly atMs: number;
}

type TailLimits = Pick<LogConfig, 'tailMs' | 'tailBytes'>;

/**
 * Tracks the part of a segment that this process wrote so recently that it is in memory. `cachedFrom` is that of the
 * segment's `DiskFile`: the write buffer of a log directory may end the tail before its limits do.
 */
export class SegmentTail {
  #marks: TailMark[] = [];

  /** The start of the tail as of the last `expire`; undefined if the tail is empty. */
  get start(): TailMark | undefined {
    return this.#marks[0];
  }

  appended(mark: TailMark, limits: TailLimits, cachedFrom: number): void {
    const last = this.#marks.at(-1);
    const isSameStep =
      last !== undefined &&
      last.position >= cachedFrom &&
      mark.atMs - last.atMs < limits.tailMs / STEPS &&
      mark.position - last.position < Math.min(limits.tailBytes / STEPS, STEP_BYTES_MAX);
    if (isSameStep) return;
    this.expire(mark.atMs, mark.position, limits, cachedFrom);
    this.#marks.push(mark);
  }

  /** Shortens the tail of a segment of `size` bytes to its limits. */
  expire(nowMs: number, size: number, { tailMs, tailBytes }: TailLimits, cachedFrom: number): void {
    for (let first = this.start; first !== undefined; first = this.start) {
      if (nowMs - first.atMs < tailMs && size - first.position <= tailBytes && first.position >= cachedFrom) return;
      this.#marks.shift();
    }
  }

  truncate(position: number): void {
    this.#marks = this.#marks.filter((mark) => mark.position < position);
  }
}

import type { Offset } from '@milena/model';

/** With more marks, or marks in quicker succession, the age would be more exact than an operator needs. */
const MARKS_MAX = 64;
const MARK_INTERVAL_MS = 30_000;

/**
 * Estimates since when the oldest closed segment of a partition has waited for its upload, by noting now and then
 * where the log ends. The wait thus also grows while uploads succeed, but are slower than the producers.
 */
export class BacklogAge {
  /** Oldest first. The records below `endOffset` were in the log at `atMs`. */
  #marks: { readonly endOffset: Offset; readonly atMs: number }[] = [];

  /** Returns the wall clock time at which the wait began, or undefined if no closed segment waits. */
  observe(
    log: { readonly hasBacklog: boolean; readonly uploadOffset: Offset; readonly endOffset: Offset },
    nowMs: number,
  ) {
    this.#marks = log.hasBacklog ? this.#marks.filter(({ endOffset }) => endOffset > log.uploadOffset) : [];
    const isDue = nowMs - (this.#marks.at(-1)?.atMs ?? -Infinity) >= MARK_INTERVAL_MS;
    if (log.hasBacklog && isDue && this.#marks.length < MARKS_MAX)
      this.#marks.push({ endOffset: log.endOffset, atMs: nowMs });
    return this.#marks[0]?.atMs;
  }
}

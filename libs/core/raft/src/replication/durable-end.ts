import { maxOffset, minOffset, type Offset } from '@milena/model';
import type { LogFlush } from '../raft-effects';

/** Tracks the flushed end offset of the log. A flush that started before a truncation is ignored when it completes. */
export class DurableEnd {
  private generation = 0;
  private truncating = false;

  constructor(private end: Offset) {}

  get offset(): Offset {
    return this.end;
  }

  /**
   * Whether a truncation has yet to be flushed. Nothing may be appended until then: after a power failure the deleted
   * segments could reappear after the new records.
   */
  get isTruncating(): boolean {
    return this.truncating;
  }

  /** Creates the flush request for all records before `endOffset`. */
  flush(endOffset: Offset): LogFlush {
    return { endOffset, generation: this.generation };
  }

  flushed({ endOffset, generation }: LogFlush): void {
    if (generation !== this.generation) return;
    this.end = maxOffset(this.end, endOffset);
    this.truncating = false;
  }

  /** Records that the log was durably emptied to start at `end`. Flushes that started earlier are ignored. */
  restartAt(end: Offset): void {
    this.generation += 1;
    this.truncating = false;
    this.end = end;
  }

  truncatedTo(end: Offset): void {
    this.generation += 1;
    this.truncating = true;
    this.end = minOffset(this.end, end);
  }
}

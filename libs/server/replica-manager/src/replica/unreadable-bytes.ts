import type { Offset } from '@milena/model';

/** Maximum number of appends that are tracked separately. Further appends are merged into the last entry. */
const STEPS_MAX = 1024;

/**
 * Tracks the sizes of appends that consumers cannot read yet. When the high watermark or last stable offset advances,
 * this gives the number of newly readable bytes without reading the log.
 */
export class UnreadableBytes {
  #steps: { endOffset: Offset; bytes: number }[] = [];
  #total = 0;

  /** The bytes that are not readable yet. */
  get total(): number {
    return this.#total;
  }

  appended(endOffset: Offset, bytes: number): void {
    this.#total += bytes;
    const last = this.#steps.at(-1);
    if (last !== undefined && this.#steps.length >= STEPS_MAX) {
      last.endOffset = endOffset;
      last.bytes += bytes;
    } else {
      this.#steps.push({ endOffset, bytes });
    }
  }

  /** Returns the number of bytes below `offset` that have become readable since the last call. */
  readable(offset: Offset): number {
    let bytes = 0;
    for (let step = this.#steps[0]; step !== undefined && step.endOffset <= offset; step = this.#steps[0]) {
      bytes += step.bytes;
      this.#steps.shift();
    }
    this.#total -= bytes;
    return bytes;
  }

  clear(): void {
    this.#steps = [];
    this.#total = 0;
  }
}

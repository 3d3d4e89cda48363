import type { DiskFile } from '@milena/platform';

const WINDOW_BYTES = 1024 * 1024;

/** Reads a file by position through a large read-ahead buffer. A returned view is valid only until the next call. */
export class FileWindow {
  #window = Buffer.alloc(0);
  #start = 0;

  constructor(
    private readonly file: DiskFile,
    private readonly size: number,
  ) {}

  bytes(position: number, count: number): Buffer {
    if (position + count > this.#start + this.#window.length) {
      const wanted = Math.min(this.size - position, Math.max(count, WINDOW_BYTES));
      if (this.#window.buffer.byteLength < wanted) this.#window = Buffer.allocUnsafeSlow(wanted);
      const complete = Buffer.from(this.#window.buffer, 0, wanted);
      this.#window = complete.subarray(0, this.file.pread(complete, position));
      this.#start = position;
    }
    return this.#window.subarray(position - this.#start, position - this.#start + count);
  }
}

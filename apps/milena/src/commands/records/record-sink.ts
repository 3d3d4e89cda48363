import type { Writable } from 'node:stream';
import type { ConsumedRecord, RecordPrinter } from './record-format';
import { splitBySize } from './split-by-size';

/** A pipe takes a write of this size entirely or not at all (PIPE_BUF), so a stop leaves no record half printed. */
const WRITE_BYTES_MAX = 4096;

/** Receives the first record that is not printed yet, or undefined after the last one. */
type OnWritten = (next: ConsumedRecord | undefined) => void;

export interface RecordSinkOptions {
  readonly output: Writable;
  readonly print: RecordPrinter;
  readonly countMax: number;
  /** Called when `countMax` records are written, or when the reader of the output has gone. */
  readonly onFull: () => void;
}

/** The destination of consumed records. */
export class RecordSink {
  #remaining: number;
  #lastWrite = Promise.resolve();

  constructor(private readonly options: RecordSinkOptions) {
    this.#remaining = options.countMax;
    if (options.countMax === 0) options.onFull();
    options.output.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
      options.onFull();
    });
  }

  /**
   * Prints the records in small writes, one at a time, until the limit is reached or the signal aborts. A slow reader
   * therefore gets at most one write that is not committed. `onWritten` precedes `onFull`, so the last commit includes it.
   */
  write(records: readonly ConsumedRecord[], signal: AbortSignal, onWritten: OnWritten): Promise<void> {
    this.#lastWrite = this.#lastWrite.then(() => this.#write(records, signal, onWritten));
    return this.#lastWrite;
  }

  async #write(records: readonly ConsumedRecord[], signal: AbortSignal, onWritten: OnWritten): Promise<void> {
    const { output, print, onFull } = this.options;
    if (records.length === 0) return onWritten(undefined);
    let written = 0;
    for (const lines of splitBySize(
      records.slice(0, this.#remaining).map(print),
      WRITE_BYTES_MAX,
      ({ length }) => length,
    )) {
      if (signal.aborted) return;
      const error = await new Promise((resolve) => output.write(Buffer.concat(lines), resolve));
      if (error) return onFull();
      written += lines.length;
      this.#remaining -= lines.length;
      onWritten(records[written]);
    }
    if (this.#remaining === 0) onFull();
  }
}

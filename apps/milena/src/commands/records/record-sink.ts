import type { Writable } from 'node:stream';
import type { ConsumedRecord, RecordPrinter } from './record-format';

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

  constructor(private readonly options: RecordSinkOptions) {
    this.#remaining = options.countMax;
    if (options.countMax === 0) options.onFull();
    options.output.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
      options.onFull();
    });
  }

  /**
   * Prints as many of the records as the limit allows. When the output has accepted them, calls `onWritten` with the first
   * record that was left out, if any, and resolves. `onWritten` precedes `onFull`, so the last commit includes them.
   */
  write(records: readonly ConsumedRecord[], onWritten: (leftOut: ConsumedRecord | undefined) => void): Promise<void> {
    const { output, print, onFull } = this.options;
    if (this.#remaining === 0) return Promise.resolve();
    const accepted = records.slice(0, this.#remaining);
    this.#remaining -= accepted.length;
    const isLast = this.#remaining === 0;
    return new Promise((resolve) => {
      output.write(Buffer.concat(accepted.map(print)), (error) => {
        if (!error) onWritten(records[accepted.length]);
        if (error || isLast) onFull();
        resolve();
      });
    });
  }
}

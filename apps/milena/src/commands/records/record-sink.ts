import type { Writable } from 'node:stream';
import type { ConsumedRecord, RecordPrinter } from './record-format';
import { splitBySize } from './split-by-size';

/**
 * On Linux, a pipe takes a write of up to this size entirely or not at all (PIPE_BUF). A larger record is a write of its
 * own, of which a blocked reader may have got only a part.
 */
const WRITE_BYTES_MAX = 4096;

/** Receives the first record that is not printed yet, or undefined after the last one. */
type OnWritten = (next: ConsumedRecord | undefined) => void;

export interface RecordSinkOptions {
  readonly output: Writable;
  readonly print: RecordPrinter;
  readonly countMax: number;
  /** How long `finish` waits for a blocked reader. */
  readonly finishTimeoutMs: number;
  /** Called when `countMax` records are written, or when the reader of the output has gone. */
  readonly onFull: () => void;
}

/** The destination of consumed records. */
export class RecordSink {
  #remaining: number;
  #lastWrite = Promise.resolve();
  /** The record above WRITE_BYTES_MAX that is being written. */
  #largeRecord: ConsumedRecord | undefined;
  #finished: Promise<ConsumedRecord | undefined> | undefined;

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

  /**
   * Waits until a record that may be half printed is complete and passed to `onWritten`. Call it after the signal of the
   * writes has aborted. Returns that record if the reader stays blocked; only the first call waits.
   */
  finish(): Promise<ConsumedRecord | undefined> {
    this.#finished ??= this.#finish();
    return this.#finished;
  }

  async #finish(): Promise<ConsumedRecord | undefined> {
    if (this.#largeRecord === undefined) return undefined;
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, this.options.finishTimeoutMs)));
    await Promise.race([this.#lastWrite, timeout]).finally(() => clearTimeout(timer));
    return this.#largeRecord;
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
      const bytes = Buffer.concat(lines);
      this.#largeRecord = bytes.length > WRITE_BYTES_MAX ? records[written] : undefined;
      const error = await new Promise((resolve) => output.write(bytes, resolve));
      this.#largeRecord = undefined;
      if (error) return onFull();
      written += lines.length;
      this.#remaining -= lines.length;
      onWritten(records[written]);
    }
    if (this.#remaining === 0) onFull();
  }
}

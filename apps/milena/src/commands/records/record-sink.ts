import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { PipeProbe } from './output-pipe';
import type { ConsumedRecord, RecordPrinter } from './record-format';
import { splitBySize } from './split-by-size';

/**
 * On Linux, a pipe takes a write of up to this size entirely or not at all (PIPE_BUF). A larger record is a write of its
 * own, of which a blocked reader may have got only a part.
 */
const WRITE_BYTES_MAX = 4096;
/** The output between two proofs that the reader of a pipe has read it. A successor may print this much again. */
const HANDOVER_BYTES_MAX = 64 * 1024;
const PROBE_INTERVAL_MS_MAX = 100;

interface Line {
  readonly record: ConsumedRecord;
  readonly bytes: Buffer;
}

const sizeOf = ({ bytes }: Line): number => bytes.length;

/** Receives the first record that is not printed yet, or undefined after the last one. */
type OnWritten = (next: ConsumedRecord | undefined) => void;

export interface RecordSinkOptions {
  readonly output: Writable;
  /** If set, a record counts as written only when the reader of this pipe has read it. */
  readonly pipe: PipeProbe | undefined;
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
  #isAbandoned = false;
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
   * Prints the records in small writes, one at a time, until the limit is reached or the signal aborts.
   * `onWritten` precedes `onFull`, so the last commit includes it.
   */
  write(records: readonly ConsumedRecord[], signal: AbortSignal, onWritten: OnWritten): Promise<void> {
    this.#lastWrite = this.#lastWrite.then(() => this.#write(records, signal, onWritten));
    return this.#lastWrite;
  }

  /**
   * Waits until the records that are half delivered are complete and passed to `onWritten`. Call it after the signal of
   * the writes has aborted. Returns a record that is half printed if the reader stays blocked; only the first call waits.
   */
  finish(): Promise<ConsumedRecord | undefined> {
    this.#finished ??= this.#finish();
    return this.#finished;
  }

  async #finish(): Promise<ConsumedRecord | undefined> {
    if (this.#largeRecord === undefined && this.options.pipe === undefined) return undefined;
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, this.options.finishTimeoutMs)));
    await Promise.race([this.#lastWrite, timeout]).finally(() => clearTimeout(timer));
    this.#isAbandoned = true;
    return this.#largeRecord;
  }

  async #write(records: readonly ConsumedRecord[], signal: AbortSignal, onWritten: OnWritten): Promise<void> {
    const { print, pipe, onFull } = this.options;
    // After records that did not arrive, no later position may be committed.
    if (signal.aborted) return;
    if (records.length === 0) return onWritten(undefined);
    const lines = records.slice(0, this.#remaining).map((record) => ({ record, bytes: print(record) }));
    let written = 0;
    for (const part of splitBySize(lines, pipe === undefined ? WRITE_BYTES_MAX : HANDOVER_BYTES_MAX, sizeOf)) {
      if (signal.aborted) return;
      if (!(await (pipe === undefined ? this.#send(part) : this.#handOver(part, pipe)))) return onFull();
      written += part.length;
      this.#remaining -= part.length;
      onWritten(records[written]);
    }
    if (this.#remaining === 0) onFull();
  }

  /**
   * Returns whether the reader of the pipe has read the lines. An empty pipe does not prove that: `head -1` takes all
   * that is there and discards the rest. Only a reader that returns for more has used what it took, so the last line
   * follows alone.
   */
  async #handOver(lines: readonly Line[], pipe: PipeProbe): Promise<boolean> {
    for (const step of [lines.slice(0, -1), lines.slice(-1)].filter(({ length }) => length > 0)) {
      for (const part of splitBySize(step, WRITE_BYTES_MAX, sizeOf)) if (!(await this.#send(part))) return false;
      if (!(await this.#isTaken(pipe))) return false;
    }
    return true;
  }

  async #isTaken(pipe: PipeProbe): Promise<boolean> {
    for (let waitMs = 1; !this.#isAbandoned; waitMs = Math.min(2 * waitMs, PROBE_INTERVAL_MS_MAX)) {
      const state = pipe();
      if (state !== 'unread') return state === 'empty';
      await delay(waitMs);
    }
    return false;
  }

  async #send(lines: readonly Line[]): Promise<boolean> {
    const bytes = Buffer.concat(lines.map((line) => line.bytes));
    this.#largeRecord = bytes.length > WRITE_BYTES_MAX ? lines[0]?.record : undefined;
    const error = await new Promise((resolve) => this.options.output.write(bytes, resolve));
    this.#largeRecord = undefined;
    return !error;
  }
}

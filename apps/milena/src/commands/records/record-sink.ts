import { once } from 'node:events';
import type { Writable } from 'node:stream';
import type { ConsumedRecord, RecordPrinter } from './record-format';

/** The destination of consumed records. */
export interface RecordSink {
  /** Prints a record, waiting if the output applies backpressure. */
  write(record: ConsumedRecord): Promise<void>;
  /** Whether the sink accepts no more records. */
  readonly isFull: boolean;
}

/**
 * Creates a sink that prints to a stream. It is full after `countMax` records, or when the stream's reader has gone.
 */
export function createRecordSink(output: Writable, print: RecordPrinter, countMax: number): RecordSink {
  let written = 0;
  let isBroken = false;
  output.once('error', () => (isBroken = true));
  return {
    async write(record) {
      written += 1;
      if (!output.write(print(record))) await once(output, 'drain').catch(() => (isBroken = true));
    },
    get isFull() {
      return isBroken || written >= countMax;
    },
  };
}

import { producerId, timestampMs, type Offset } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, batchesOf, decodeRecords, replaceRecords, type LogRecord } from '@milena/record-batch';
import type { Compaction, CompactionRequest } from '../compaction/compaction-request';
import { batch, NOW, readNow, valueOf } from './log-fixture';
import type { PartitionLog } from '../log/partition-log';

/** A keyed record: the key and its new value, or null for a tombstone. */
export type Row = readonly [key: string, value: string | null];

/** The rows and options of one batch to append. */
export interface Rows {
  readonly rows: readonly Row[];
  /** The id of an idempotent producer. `TableWriter` tracks its sequence numbers. */
  readonly producer?: number | undefined;
  readonly isCompressed?: boolean;
}

/** Appends rows to a log and records which row was written at which offset. */
export class TableWriter {
  readonly written = new Map<number, Row>();
  readonly #sequences = new Map<number, number>();

  async append(log: PartitionLog, { rows, producer, isCompressed = false }: Rows, epoch = 0): Promise<void> {
    const records = rows.map(([key, value]) => ({
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
    }));
    const sequence = producer === undefined ? 0 : (this.#sequences.get(producer) ?? 0);
    const identity =
      producer === undefined ? {} : { producerId: producerId(producer), producerEpoch: 0, baseSequence: sequence };
    let bytes = batch(0, { records, ...identity });
    if (isCompressed) {
      bytes = replaceRecords(
        bytes,
        'gzip',
        await memoryCompressor.compress('gzip', bytes.subarray(BATCH_HEADER_BYTES)),
      );
    }
    const { firstOffset } = valueOf(log.appendAsLeader(bytes, epoch));
    if (producer !== undefined) this.#sequences.set(producer, sequence + rows.length);
    rows.forEach((row, index) => this.written.set(firstOffset + index, row));
  }

  /** Returns the latest value of each key, or null if the key was deleted. */
  table(): ReadonlyMap<string, string | null> {
    return new Map([...this.written].sort(([left], [right]) => left - right).map(([, row]) => row));
  }
}

/** All records of a log in order, decompressed, as a consumer reads them. */
export async function recordsOf(log: PartitionLog, from: Offset = log.logStartOffset): Promise<readonly LogRecord[]> {
  const found: LogRecord[] = [];
  for (let next = from; next < log.logEndOffset;) {
    const read = valueOf(
      readNow(log, { from: next, upTo: log.logEndOffset, maxBytes: 4096, minOneBatch: true, skipsEmpty: true }),
    );
    if (read.records.length === 0) break;
    for (const { header, bytes } of batchesOf(read.records)) {
      if (header.compression === 'none') found.push(...decodeRecords(bytes));
      else {
        const records = await memoryCompressor.decompress('gzip', bytes.subarray(BATCH_HEADER_BYTES), 1 << 20);
        if (!Buffer.isBuffer(records)) throw new Error(records);
        found.push(...decodeRecords(replaceRecords(bytes, 'none', records)));
      }
    }
    next = read.nextOffset;
  }
  return found;
}

/** Compacts all closed segments, with a `delete.retention.ms` of one second. */
export async function compact(log: PartitionLog, overrides: Partial<CompactionRequest> = {}): Promise<Compaction> {
  return valueOf(
    await log.compact({
      upTo: log.logEndOffset,
      now: NOW,
      deleteRetentionMs: 1000,
      minCleanOffset: log.logEndOffset,
      offsetMapBytesMax: 1 << 16,
      offsetMapLoadFactor: 0.9,
      hashSeed: 1,
      compressor: memoryCompressor,
      pause: () => Promise.resolve(true),
      ...overrides,
    }),
  );
}

/** Returns the timestamp `ms` milliseconds after that of the test records. */
export const later = (ms: number) => timestampMs(NOW + ms);

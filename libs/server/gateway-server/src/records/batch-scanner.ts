import { partitionName } from '@milena/admin-api';
import { MalformedInput } from '@milena/bytes';
import type { Plain } from '@milena/cluster-protocol';
import { failure, success, type Result, type TopicPartition } from '@milena/model';
import { SerialQueue, sleep, type Platform } from '@milena/platform';
import type { AbortedTransaction, StoredBatches } from '@milena/proto/broker/broker_records';
import {
  BATCH_HEADER_BYTES,
  batchesOf,
  lazyRecords,
  STORED_RECORDS_BYTES_MAX,
  verifyCrc,
  type BatchView,
  type LazyRecord,
} from '@milena/record-batch';
import type { DecodedRecord, RecordDecoder } from '@milena/record-serde';
import { heldBytes, isTooLarge } from './record-message';

/** How long a scan may block the event loop, plus the time for one record. */
const SLICE_MS = 5;
/** How long one scan may make the others wait. */
const TURN_MS = 500;
/** A scan ends when the records that wait for their schemas have this size. */
const WAITING_BYTES_MAX = 2 * 1024 * 1024;
/** How many scans may hold decoded records at a time. A few bytes can decode to megabytes. One principal gets half. */
const DECODING_SCANS_MAX = 8;

/** The decoder of one call, and the principal that has made the call. */
export type CallerDecoder = RecordDecoder & { readonly principal: string };

/** Receives the records of a scan, in offset order, until it is full. */
export interface RecordSink {
  readonly isFull: boolean;
  scan(partition: number, record: LazyRecord, decoded: DecodedRecord): void;
}

/** The offsets [from, upTo) of a partition to scan, and the page for their records. */
export interface Scan extends TopicPartition {
  readonly from: number;
  readonly upTo: number;
  readonly page: RecordSink;
  readonly decoder: CallerDecoder;
  /** Monotonic time at which the scan stops. It still scans one record, so that it always makes progress. */
  readonly deadlineMs?: number;
}

/**
 * Turns batches into the records that a Kafka consumer would return. One scan runs at a time, so that a gateway holds
 * one decompressed batch and runs one filter, however many callers there are. Records that need a schema are copied
 * and decoded between two turns, so that a slow registry delays no caller that needs no schema.
 */
export class BatchScanner {
  readonly #turns = new SerialQueue();
  readonly #decodings = Array.from({ length: DECODING_SCANS_MAX }, () => ({
    queue: new SerialQueue(),
    scans: new Set<Scan>(),
  }));
  #sliceEndMs = 0;

  constructor(private readonly platform: Pick<Platform, 'clock' | 'timers' | 'compressor'>) {}

  /**
   * Scans until the batches end, the page is full or the time is up, and returns the next offset to read. Fails with
   * INVALID_RECORD if the first batch is corrupt or too large; a later such batch ends the scan.
   */
  async scan(stored: Plain<StoredBatches>, scan: Scan): Promise<Result<number>> {
    if (stored.batches.length === 0) return success(scan.from);
    const { clock } = this.platform;
    const waiting: LazyRecord[] = [];
    const scanned = await this.#turns.run(() => this.#scan(stored, scan, waiting));
    const endMs = Math.min(scan.deadlineMs ?? Infinity, clock.monotonicMs() + TURN_MS);
    for (let first = waiting[0], isFirst = true; first !== undefined; first = waiting[0], isFirst = false) {
      if (scan.page.isFull || (!isFirst && clock.monotonicMs() >= endMs)) return success(first.offset);
      waiting.splice(0, await this.#decode(waiting, scan));
    }
    return scanned;
  }

  /** Decodes the first records when it is this scan's turn, passes them to the page, and returns how many. */
  async #decode(records: readonly LazyRecord[], scan: Scan): Promise<number> {
    const own = this.#decodings.filter(({ scans }) =>
      [...scans].some(({ decoder }) => decoder.principal === scan.decoder.principal),
    );
    const usable = own.length < DECODING_SCANS_MAX / 2 ? this.#decodings : own;
    const shortest = usable.reduce((best, each) => (each.scans.size < best.scans.size ? each : best));
    shortest.scans.add(scan);
    try {
      return await shortest.queue.run(async () => {
        const decoded = await scan.decoder.decode(scan.topic, records);
        return this.#turns.run(() => this.#scanDecoded(records, decoded, scan));
      });
    } finally {
      shortest.scans.delete(scan);
    }
  }

  /** Passes decoded records to the page, and returns how many. It ignores the deadline, so that no lookup is wasted. */
  async #scanDecoded(records: readonly LazyRecord[], decoded: readonly DecodedRecord[], scan: Scan): Promise<number> {
    const { clock } = this.platform;
    const endMs = clock.monotonicMs() + TURN_MS;
    for (const [index, parts] of decoded.entries()) {
      if (clock.monotonicMs() >= this.#sliceEndMs) await this.#pause();
      const record = records[index];
      if (record === undefined || scan.page.isFull || (index > 0 && clock.monotonicMs() >= endMs)) return index;
      scan.page.scan(scan.partition, record, parts);
    }
    return decoded.length;
  }

  /** From the first record on that needs a schema, records go to `waiting` instead of the page. */
  async #scan(stored: Plain<StoredBatches>, scan: Scan, waiting: LazyRecord[]): Promise<Result<number>> {
    const { clock } = this.platform;
    const { from, upTo, page, decoder, topic, partition, deadlineMs = Infinity } = scan;
    const endMs = Math.min(deadlineMs, clock.monotonicMs() + TURN_MS);
    const aborted = [...stored.aborted];
    let next = from;
    let waitingBytes = 0;
    const isOver = (): boolean =>
      next >= upTo || page.isFull || waitingBytes >= WAITING_BYTES_MAX || (next > from && clock.monotonicMs() >= endMs);
    try {
      for (const batch of batchesOf(stored.batches)) {
        if (isOver()) break;
        if (!verifyCrc(batch.bytes)) throw new MalformedInput(`the batch has a wrong checksum; ${skipping(batch)}`);
        const records = isVisible(batch, aborted) ? lazyRecords(batch.header, await this.#open(batch)) : [];
        for (const record of records) {
          if (clock.monotonicMs() >= this.#sliceEndMs) await this.#pause();
          if (record.offset < from) continue;
          if (record.offset >= upTo) return success(upTo);
          if (isOver() || (waiting.length > 0 && isTooLarge(record))) return success(next);
          const decoded = waiting.length > 0 ? undefined : decodedAtOnce(decoder, topic, record);
          if (decoded !== undefined) page.scan(partition, record, decoded);
          else {
            waiting.push(copyOf(record));
            waitingBytes += heldBytes(record);
          }
          next = record.offset + 1;
        }
        next = Math.max(next, batch.header.nextOffset);
      }
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      if (next === from)
        return failure('INVALID_RECORD', `failed to read ${partitionName(scan)} at offset ${from}: ${error.message}`);
    }
    return success(next);
  }

  async #open(batch: BatchView): Promise<Buffer> {
    const { compression } = batch.header;
    const bytes = batch.bytes.subarray(BATCH_HEADER_BYTES);
    if (compression === 'none') return bytes;
    const records = await this.platform.compressor.decompress(compression, bytes, STORED_RECORDS_BYTES_MAX);
    if (typeof records !== 'string') return records;
    const problem =
      records === 'corrupt'
        ? `is not valid ${compression} data`
        : `exceeds ${STORED_RECORDS_BYTES_MAX} bytes uncompressed`;
    throw new MalformedInput(`the batch ${problem}; ${skipping(batch)}`);
  }

  async #pause(): Promise<void> {
    const { clock, timers } = this.platform;
    await sleep(timers, 0);
    this.#sliceEndMs = clock.monotonicMs() + SLICE_MS;
  }
}

/** Returns undefined if the record has to wait for a schema. */
function decodedAtOnce(decoder: RecordDecoder, topic: string, record: LazyRecord): DecodedRecord | undefined {
  const decoded = decoder.decodeWithoutSchema(topic, record);
  if (decoded !== undefined || !isTooLarge(record)) return decoded;
  return { [record.value === null ? 'key' : 'value']: { format: 'none', error: 'the record is too large to decode' } };
}

/** Copies a record, so that it does not retain its decompressed batch. */
function copyOf(record: LazyRecord): LazyRecord {
  const copy = (bytes: Buffer | null) => bytes && Buffer.from(bytes);
  const headers = record.headers().map(({ key, value }) => ({ key, value: copy(value) }));
  return { ...record, key: copy(record.key), value: copy(record.value), headers: () => headers };
}

function skipping({ header }: BatchView): string {
  return `start at offset ${header.nextOffset} to skip it, or at offset ${header.baseOffset} if you read newest first`;
}

/**
 * Whether a consumer returns the records of a batch. Call it for the batches in order: a transaction marker removes its
 * transaction from `aborted`.
 */
function isVisible({ header }: BatchView, aborted: Plain<AbortedTransaction>[]): boolean {
  if (!header.isTransactional) return !header.isControl;
  const index = aborted.findIndex(
    ({ producerId, firstOffset }) => producerId === header.producerId && firstOffset <= header.lastOffset,
  );
  if (header.isControl && index >= 0) aborted.splice(index, 1);
  return !header.isControl && index < 0;
}

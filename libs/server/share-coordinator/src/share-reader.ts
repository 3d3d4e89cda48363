import { isAborted } from '@milena/coordinator-runtime';
import type { DeferredFetch, FetchedRecords, LogFetch } from '@milena/log-store';
import { success, type Offset, type Result } from '@milena/model';
import type { Timer, Timers } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import type { Isolation, Partition } from '@milena/replica-manager';
import type { ReadBatch } from '@milena/share-partitions';

/** Bytes read at a time. Members acquire only a few records per fetch. */
const READ_BYTES = 256 * 1024;
/** How long old records stay in memory after they were read from disk. */
const BUFFERED_MS = 30_000;

/** Complete record batches read for a share fetch, with their offset ranges and sizes. */
export interface ShareRead {
  readonly records: Buffer;
  readonly batches: readonly (ReadBatch & { readonly bytes: number })[];
}

/** Where a share fetch starts, and the bytes that its response has left. */
interface ShareRange {
  readonly from: number;
  readonly isolation: Isolation;
  readonly bytes: number;
}

export interface ShareReaderOptions {
  readonly partition: Pick<Partition, 'log' | 'readableEnd'>;
  readonly timers: Timers;
  /** Called when a read from disk has completed. */
  readonly onRead: () => void;
}

const NOTHING: ShareRead = { records: Buffer.alloc(0), batches: [] };

/**
 * Reads the records of one share partition without waiting for the disk, so that a fetch reads and acquires in one turn
 * of the event loop. Old records are read in the background, one read at a time, into a buffer that serves later fetches.
 */
export class ShareReader {
  #buffered: { readonly range: ShareRange; readonly result: Result<ShareRead> } | undefined;
  #expiry: Timer | undefined;
  #isReading = false;
  #isClosed = false;

  constructor(private readonly options: ShareReaderOptions) {}

  /**
   * Returns the next batches, or none if they must be read from disk first. Flags control batches and, under
   * `read_committed`, aborted ones as skipped.
   */
  read(range: ShareRange): Result<ShareRead> {
    const attempt = this.options.partition.log.fetch(this.#logRead(range));
    if (attempt.kind === 'ready') return success(toShareRead(attempt));
    if (attempt.kind === 'failed') return { ok: false, error: attempt.error };
    const buffered = this.#takeBuffered(range);
    if (buffered === undefined && !this.#isReading) void this.#fill(range, attempt);
    return buffered ?? success(NOTHING);
  }

  close(): void {
    this.#isClosed = true;
    this.#drop();
  }

  #logRead({ from, isolation, bytes }: ShareRange): Omit<LogFetch, 'readNowMax' | 'defersLargeBatch'> {
    const upTo = this.options.partition.readableEnd(isolation);
    const maxBytes = Math.min(bytes, READ_BYTES);
    return { from: from as Offset, upTo, maxBytes, minOneBatch: true, listsAborted: isolation === 'committed' };
  }

  #takeBuffered({ from, isolation, bytes }: ShareRange): Result<ShareRead> | undefined {
    if (this.#buffered === undefined) return undefined;
    const { range, result } = this.#buffered;
    // Offsets before the first batch count as compacted, so the buffer must not serve a fetch that starts before it.
    const applies = range.isolation === isolation && range.from <= from;
    const rest = applies && result.ok ? batchesFrom(result.value, from, bytes) : NOTHING;
    if (rest.batches.length > 0) return success(rest);
    this.#drop();
    // An error or an empty result is returned once.
    return applies && range.from === from ? result : undefined;
  }

  async #fill(range: ShareRange, deferred: DeferredFetch<Buffer>): Promise<void> {
    const { timers, onRead } = this.options;
    this.#isReading = true;
    const read = await deferred.run({ maxBytes: READ_BYTES, minOneBatch: true });
    this.#isReading = false;
    if (this.#isClosed) return;
    this.#buffered = { range, result: read.ok ? success(toShareRead(read.value)) : read };
    this.#expiry = timers.after(BUFFERED_MS, () => this.#drop());
    onRead();
  }

  #drop(): void {
    this.#expiry?.cancel();
    this.#buffered = undefined;
  }
}

function toShareRead({ records, abortedTransactions: aborted = [] }: FetchedRecords<Buffer>): ShareRead {
  const batches = [...batchesOf(records)].map(({ header }) => ({
    firstOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    isSkipped: header.isControl || isAborted(header, aborted),
    bytes: header.sizeInBytes,
  }));
  return { records, batches };
}

/** Returns the batches from offset `from` on that fit into `bytesMax`; the first one even if it is larger. */
function batchesFrom(read: ShareRead, from: number, bytesMax: number): ShareRead {
  let bytes = 0;
  const batches = read.batches
    .filter(({ lastOffset }) => lastOffset >= from)
    .filter((batch, index) => (bytes += batch.bytes) <= bytesMax || index === 0);
  const last = batches.at(-1);
  return last === undefined ? NOTHING : { records: recordsBetween(read, from, last.lastOffset), batches };
}

/** Returns the bytes of the batches that overlap an offset range. */
export function recordsBetween({ records, batches }: ShareRead, first: number, last: number): Buffer {
  let start = 0;
  let end = 0;
  let position = 0;
  for (const { firstOffset, lastOffset, bytes } of batches) {
    if (lastOffset < first) start = position + bytes;
    position += bytes;
    if (firstOffset <= last) end = position;
  }
  return records.subarray(start, end);
}

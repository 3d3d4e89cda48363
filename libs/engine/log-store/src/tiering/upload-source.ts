import { MalformedInput } from '@milena/bytes';
import { failure, NO_EPOCH, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import type { EpochEntry } from '@milena/replication';
import { encodeProducerSnapshot } from '../checkpoints/producer-snapshot';
import { findBoundary } from '../disk-reads/find-boundary';
import { findAborted } from '../disk-reads/read-batches';
import { CorruptBatch, readVerified, type SegmentView } from '../disk-reads/read-verified';
import { reportCorruption, viewOf } from '../disk-reads/run-read';
import { CHUNK_BYTES, ScanInterrupted } from '../integrity/segment-reader';
import type { LogState } from '../log-state';
import type { BatchBoundary } from '../segments/batch-boundary';
import type { LogSegment } from '../segments/log-segment';
import type { AbortedTransaction } from '../segments/transaction-index';
import { producersAt } from './producers-at';

/** Size of the reads that look for a batch after an index entry. */
const SEARCH_BYTES = 16 * 1024;

/** The next part of a log to upload: the batches of one closed segment from an offset on, and what describes them. */
export interface UploadSource {
  /** The source has every batch of the offsets [startOffset, endOffset). Its first batch may begin before or after the start. */
  readonly startOffset: Offset;
  readonly endOffset: Offset;
  /** The total size of the slices. It is never 0. */
  readonly sizeBytes: number;
  /** The leader epoch of the last batch. */
  readonly lastEpoch: number;
  /** The time from which retention counts: the largest record timestamp, or without one the time of the last write. */
  readonly retentionTimestamp: number;
  /** Every aborted transaction that overlaps the range, in the order of the markers, which may be beyond its end. */
  readonly abortedTransactions: readonly AbortedTransaction[];
  /** The leader epochs from the log start offset to `endOffset`. */
  readonly epochs: readonly EpochEntry[];
  /** The producer state at `endOffset`, in the format of Kafka's `.snapshot` file. */
  readonly producerSnapshot: Buffer;
  /**
   * Reads the batches off the event loop, and verifies them. A slice is a new buffer with complete batches, of at most
   * 256 KiB unless one batch is larger. An error, as of `LogTiering.uploadSource`, is the last item.
   */
  slices(): AsyncIterable<Result<Buffer>>;
}

/** Implements `LogTiering.uploadSource`. */
export async function findUploadSource(
  log: LogState,
  { from, upTo }: { readonly from: Offset; readonly upTo: Offset },
  isOpen: () => boolean,
): Promise<Result<UploadSource | undefined>> {
  // Compaction may have left segments without a batch. They become an offset gap at the start of the source.
  for (const segment of log.segments.from(from).slice(0, -1)) {
    const reader = new UploadReader(log, segment, isOpen);
    if (reader.view.endOffset > upTo) break;
    const source = await reader.run(() => reader.describe(from));
    if (!source.ok || source.value !== undefined) return source;
  }
  return success(undefined);
}

/** Reads one closed segment for as long as it is part of the log. */
class UploadReader {
  readonly view: SegmentView;
  readonly #generation: number;

  constructor(
    private readonly log: LogState,
    segment: LogSegment,
    private readonly isOpen: () => boolean,
  ) {
    this.view = viewOf(log, segment);
    this.#generation = segment.generation;
  }

  /** Runs `read` in the background of the log directory's reads. */
  run<T>(read: () => Promise<T>): Promise<Result<T>> {
    const { log, view } = this;
    const changed = (): Result<never> | undefined =>
      this.isOpen() && view.segment.generation === this.#generation && log.segments.isClosed(view.segment)
        ? undefined
        : failure('OPERATION_NOT_ATTEMPTED', `${view.segment.path('log')} was deleted, truncated or replaced`);
    return log.reads.runInBackground(async () => {
      try {
        const result = changed() ?? success(await read());
        return changed() ?? result;
      } catch (error) {
        return changed() ?? this.#failure(error);
      }
    });
  }

  #failure(error: unknown): Result<never> {
    if (error instanceof ScanInterrupted) return failure('OPERATION_NOT_ATTEMPTED', error.message);
    if (error instanceof DiskError) return failure('KAFKA_STORAGE_ERROR', error.message);
    if (error instanceof CorruptBatch) reportCorruption(this.log, error.corruption);
    else if (!(error instanceof MalformedInput)) throw error;
    const at = error instanceof CorruptBatch ? ` at offset ${error.corruption.offset}` : '';
    return failure('CORRUPT_MESSAGE', `the log in ${this.log.options.dir} is corrupt${at}: ${error.message}`);
  }

  /** Returns undefined if the segment has no batch from offset `from` on. */
  async describe(from: Offset): Promise<UploadSource | undefined> {
    const { log, view } = this;
    const start = await this.#batchWith(from);
    if (start.position >= view.size) return undefined;
    // The source ends with its last batch, not with a gap that Kafka's compaction has left: replicas compare the leader
    // epoch of its last offset.
    const { offset: endOffset, previousEpoch = NO_EPOCH } = await this.#batchWith(view.endOffset);
    const abortedTransactions = await findAborted(log, from, endOffset);
    const producers = await producersAt(log, view.endOffset, this.isOpen);
    return {
      startOffset: from,
      endOffset,
      sizeBytes: view.size - start.position,
      lastEpoch: previousEpoch,
      retentionTimestamp: view.segment.largestTimestamp,
      abortedTransactions,
      epochs: log.epochs.entries.filter(({ startOffset }) => startOffset < endOffset),
      producerSnapshot: encodeProducerSnapshot(producers),
      slices: () => this.#slices(start),
    };
  }

  /** Finds the first batch that ends above offset `at`, or else the end of the last batch. */
  async #batchWith(at: Offset): Promise<BatchBoundary> {
    let start = await findBoundary(this.view, at);
    while (start.position < this.view.size) {
      const { bytes } = await readVerified(this.view, start, { maxBytes: SEARCH_BYTES, allocate: Buffer.allocUnsafe });
      for (const { header } of batchesOf(bytes)) {
        if (header.nextOffset > at) return start;
        const { sizeInBytes, nextOffset, partitionLeaderEpoch } = header;
        start = { position: start.position + sizeInBytes, offset: nextOffset, previousEpoch: partitionLeaderEpoch };
      }
    }
    return start;
  }

  async *#slices(first: BatchBoundary): AsyncGenerator<Result<Buffer>, void, undefined> {
    const limits = { maxBytes: CHUNK_BYTES, allocate: Buffer.allocUnsafe };
    for (let start = first; start.position < this.view.size;) {
      const from = start;
      const read = await this.run(() => readVerified(this.view, from, limits));
      if (!read.ok) return yield read;
      start = read.value.end;
      yield success(read.value.bytes);
    }
  }
}

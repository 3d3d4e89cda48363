import { MalformedInput } from '@milena/bytes';
import { addOffset, failure, NO_EPOCH, success, type Offset, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';
import { batchesOf } from '@milena/record-batch';
import type { EpochEntry } from '@milena/replication';
import { encodeProducerSnapshot } from '../checkpoints/producer-snapshot';
import { findBoundary } from '../reads/find-boundary';
import { CorruptBatch, readVerified, type SegmentView } from '../reads/read-verified';
import { readStable, reportCorruption, reportIfCorruptIndex, viewOf } from '../reads/run-read';
import { CHUNK_BYTES, ScanInterrupted } from '../integrity/segment-reader';
import type { LogState } from '../state/log-state';
import { findAborted } from '../reads/query-log';
import type { BatchBoundary } from '../segments/batch-boundary';
import { awaitSteps, type ReadSteps } from '../base/read-steps';
import type { AbortedTransaction } from '../segments/transaction-index';
import { producersAt } from './producers-at';

/** Size of the reads that look for a batch after an index entry. */
const SEARCH_BYTES = 16 * 1024;

/** The end of a log at one moment. An upload may end there, although its segment is not closed. */
export interface UploadMark extends Pick<
  UploadSource,
  'endOffset' | 'lastEpoch' | 'retentionTimestamp' | 'producerSnapshot'
> {
  /** The active segment of that moment, with its size. */
  readonly view: SegmentView;
  readonly generation: number;
}

/** Implements `LogTiering.mark`. */
export function markLogEnd(log: LogState): UploadMark {
  const { active } = log.segments;
  return {
    view: viewOf(log, active),
    generation: active.generation,
    endOffset: log.logEndOffset,
    lastEpoch: log.epochs.epochAt(addOffset(log.logEndOffset, -1)),
    retentionTimestamp: active.largestTimestamp,
    producerSnapshot: encodeProducerSnapshot(log.producers.entries()),
  };
}

/** The next part of a log to upload: the batches of one segment from an offset on, and what describes them. */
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
  { from, upTo, mark }: { readonly from: Offset; readonly upTo: Offset; readonly mark?: UploadMark | undefined },
  isOpen: () => boolean,
): Promise<Result<UploadSource | undefined>> {
  // Compaction may have left segments without a batch. They become an offset gap at the start of the source.
  for (const segment of log.segments.from(from).slice(0, -1)) {
    const view = viewOf(log, segment);
    if (view.endOffset > upTo) break;
    const reader = new UploadReader(log, { view, generation: segment.generation }, isOpen);
    const source = await reader.run(() => reader.describe(from, undefined));
    if (!source.ok || source.value !== undefined) return source;
  }
  if (mark === undefined || mark.endOffset <= from || mark.endOffset > upTo) return success(undefined);
  const reader = new UploadReader(log, mark, isOpen);
  return reader.run(() => reader.describe(from, mark));
}

/** Reads one view of a segment for as long as the segment is part of the log. */
class UploadReader {
  readonly view: SegmentView;
  readonly #generation: number;
  readonly #wasClosed: boolean;

  constructor(
    private readonly log: LogState,
    { view, generation }: Pick<UploadMark, 'view' | 'generation'>,
    private readonly isOpen: () => boolean,
  ) {
    this.view = view;
    this.#generation = generation;
    this.#wasClosed = log.segments.isClosed(view.segment);
  }

  /** A closed segment that is active again shows a truncation. */
  #isInLog(): boolean {
    const { segments } = this.log;
    return this.#wasClosed ? segments.isClosed(this.view.segment) : segments.all.includes(this.view.segment);
  }

  /** Runs `read` in the background of the log directory's reads. */
  run<T>(read: () => Promise<T>): Promise<Result<T>> {
    const { log, view } = this;
    const changed = (): Result<never> | undefined =>
      this.isOpen() && view.segment.generation === this.#generation && this.#isInLog()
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
    reportIfCorruptIndex(this.log, error);
    const at = error instanceof CorruptBatch ? ` at offset ${error.corruption.offset}` : '';
    return failure('CORRUPT_MESSAGE', `the log in ${this.log.options.dir} is corrupt${at}: ${error.message}`);
  }

  /** Returns undefined if the segment has no batch from offset `from` on. */
  async describe(from: Offset, mark: UploadMark | undefined): Promise<UploadSource | undefined> {
    const { log, view } = this;
    const start = await awaitSteps(this.#batchWith(from));
    if (start.position >= view.size) return undefined;
    const { endOffset, lastEpoch, retentionTimestamp, producerSnapshot } = mark ?? (await this.#segmentEnd());
    return {
      startOffset: from,
      endOffset,
      sizeBytes: view.size - start.position,
      lastEpoch,
      retentionTimestamp,
      abortedTransactions: await awaitSteps(readStable(log, () => findAborted(log, from, endOffset))),
      epochs: log.epochs.entries.filter(({ startOffset }) => startOffset < endOffset),
      producerSnapshot,
      slices: () => this.#slices(start),
    };
  }

  async #segmentEnd(): Promise<Omit<UploadMark, 'view' | 'generation'>> {
    const { log, view } = this;
    // The source ends with its last batch, not with a gap that Kafka's compaction has left: replicas compare the leader
    // epoch of its last offset.
    const { offset: endOffset, previousEpoch: lastEpoch = NO_EPOCH } = await awaitSteps(
      this.#batchWith(view.endOffset),
    );
    const producerSnapshot = encodeProducerSnapshot(await producersAt(log, view.endOffset, this.isOpen));
    return { endOffset, lastEpoch, retentionTimestamp: view.segment.largestTimestamp, producerSnapshot };
  }

  /** Finds the first batch that ends above offset `at`, or else the end of the last batch. */
  *#batchWith(at: Offset): ReadSteps<BatchBoundary> {
    let start = yield* findBoundary(this.view, at);
    while (start.position < this.view.size) {
      const { bytes } = yield* readVerified(this.view, start, { maxBytes: SEARCH_BYTES, allocate: Buffer.allocUnsafe });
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
      const read = await this.run(() => awaitSteps(readVerified(this.view, from, limits)));
      if (!read.ok) return yield read;
      start = read.value.end;
      yield success(read.value.bytes);
    }
  }
}

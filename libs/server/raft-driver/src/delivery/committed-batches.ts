import type { ReadSteps } from '@milena/log-store';
import { invariant, type Offset } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import { batchesOf, type BatchView } from '@milena/record-batch';
import { committedBatch } from '../log/committed-batch';
import type { MetadataRaftLog } from '../log/metadata-raft-log';
import type { CommittedBatch } from '../metadata-log';
import type { RaftTracing } from '../tracing/raft-tracing';

/**
 * Bytes of the log that are delivered to one listener before yielding to the event loop: about 2,000 partition records.
 */
const CHUNK_BYTES = 256 * 1024;
/**
 * Records in a chunk of several batches. A leader change is a small record, but costs a broker more than most. One turn of
 * the event loop can deliver two chunks: one after a timer, and one after a fetch response.
 */
const CHUNK_RECORDS = 1_000;

/** A committed batch of the log, decoded once and shared by all listeners. */
export class DeliveredBatch {
  #committed: CommittedBatch | undefined;

  constructor(
    readonly view: BatchView,
    private readonly trace: TraceContext | undefined,
  ) {}

  /** The decoded form of a data batch. All listeners get the same object. Throws MalformedInput. */
  get committed(): CommittedBatch {
    const { view, trace } = this;
    return (this.#committed ??= trace === undefined ? committedBatch(view) : { ...committedBatch(view), trace });
  }
}

/** Reads committed batches. The last read is cached, so listeners at the same offset share it. */
export class CommittedBatches {
  #last: { readonly from: Offset; readonly upTo: Offset; readonly batches: readonly DeliveredBatch[] } | undefined;

  constructor(
    private readonly log: Pick<MetadataRaftLog, 'records'>,
    private readonly tracing: Pick<RaftTracing, 'traceOf'> | undefined,
  ) {}

  /** Returns the next chunk of batches between `from` and `highWatermark`: at least one, unless retention has passed `from`. */
  *next(from: Offset, highWatermark: Offset): ReadSteps<readonly DeliveredBatch[]> {
    if (this.#last?.from === from && this.#last.upTo === highWatermark) return this.#last.batches;
    const records = yield* this.log.records(from, CHUNK_BYTES);
    if (records === undefined) return [];
    const batches = this.chunkOf(batchesOf(records), from, highWatermark);
    this.#last = { from, upTo: highWatermark, batches };
    return batches;
  }

  /** Like `next`, from batches that begin at `from`. */
  chunkOf(views: Iterable<BatchView>, from: Offset, highWatermark: Offset): readonly DeliveredBatch[] {
    const batches: DeliveredBatch[] = [];
    for (const view of views) {
      if (view.header.lastOffset >= highWatermark) break;
      if (batches.length > 0 && view.header.nextOffset - from > CHUNK_RECORDS) break;
      batches.push(new DeliveredBatch(view, this.tracing?.traceOf(view.header.lastOffset)));
    }
    invariant(batches.length > 0, 'the log must contain the records below the high watermark', { from, highWatermark });
    return batches;
  }
}

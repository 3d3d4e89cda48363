import { type FetchTrace, type FetchTraces, raftFetchRpc } from '@milena/cluster-protocol';
import type { Offset } from '@milena/model';
import {
  incomingTrace,
  longPollStartMs,
  type Span,
  type SpanAttributes,
  startRpcSpan,
  type TraceContext,
  type Tracer,
} from '@milena/platform';
import type { FetchRequest, FetchResponse } from '@milena/raft';

/** Maximum number of traced batches that are fetched but not yet applied. Further batches are not traced. */
const BATCHES_MAX = 256;

/** A traced batch of a Fetch response. Times are readings of `Tracer.nowMs`. */
interface FetchedBatch {
  readonly trace: FetchTrace;
  /** The leader's span that appended the batch. */
  readonly cause: TraceContext;
  readonly epoch: number;
  readonly startMs: number;
  readonly receivedMs: number;
  readonly fetchAttributes: SpanAttributes;
  /** The span `replicate`. It starts only once the replica is known to have appended the batch. */
  replicate?: Span;
}

/**
 * A replica's side of tracing Fetch. Each traced batch gets a span `replicate`, which lasts until the batch is applied.
 * Its children are the Fetch, the append and the listeners' apply spans.
 */
export class FollowerFetchSpans {
  /** The batches that are not yet applied, by their last offset. */
  readonly #replicating = new Map<Offset, FetchedBatch>();
  /** The batches of the last response. The next request acknowledges them, and names their client spans. */
  #unacknowledged: FetchedBatch[] = [];
  #sentMs = 0;

  constructor(private readonly tracer: Tracer) {}

  /** Handles a Fetch response, before the state machine appends its records. */
  received({ epoch, leaderId, records, traces = [] }: FetchResponse & FetchTraces): void {
    const receivedMs = this.tracer.nowMs();
    for (const trace of traces) {
      const cause = incomingTrace(trace.traceparent);
      const { lastOffset, parkedMs, startMs: serverStartMs } = trace;
      if (cause === undefined || this.#replicating.has(lastOffset) || this.#replicating.size >= BATCHES_MAX) continue;
      const startMs = longPollStartMs({ sentMs: this.#sentMs, receivedMs, parkedMs, serverStartMs });
      const fetchAttributes = {
        'milena.peer.node.id': leaderId,
        'milena.raft.epoch': epoch,
        'milena.raft.fetch.bytes': records.length,
      };
      const batch = { trace, cause, epoch, startMs, receivedMs, fetchAttributes };
      this.#replicating.set(lastOffset, batch);
      this.#unacknowledged.push(batch);
    }
  }

  /** Returns `request` with the client spans of the previous Fetch. A voter sends it once its log is synced. */
  withTraces(request: FetchRequest): FetchRequest & FetchTraces {
    const { fetchOffset } = request;
    this.#sentMs = this.tracer.nowMs();
    const traces = this.#unacknowledged.splice(0).flatMap((batch) => {
      const traceparent = this.#recordFetch(batch, fetchOffset)?.traceparent ?? '';
      return batch.epoch === request.epoch ? [{ ...batch.trace, traceparent }] : [];
    });
    this.#end((lastOffset) => lastOffset >= fetchOffset, 'truncated');
    return traces.length === 0 ? request : { ...request, traces };
  }

  /** Returns the context of the `replicate` span of the appended batch that ends at `lastOffset`, if it is traced. */
  traceOf(lastOffset: Offset): TraceContext | undefined {
    const batch = this.#replicating.get(lastOffset);
    return batch && this.#replicateSpan(batch).context;
  }

  /** Records that the listeners have applied everything before `end`. */
  delivered(end: Offset): void {
    this.#end((lastOffset) => lastOffset < end, undefined);
  }

  /** Ends all open spans with `error`. */
  abandon(error: string): void {
    this.#unacknowledged = [];
    this.#end(() => true, error);
  }

  /** Records the Fetch that returned a batch, and its append if the log now ends after it. Returns the client span. */
  #recordFetch(batch: FetchedBatch, logEndOffset: Offset): TraceContext | undefined {
    const { trace, cause, startMs, receivedMs, fetchAttributes: attributes } = batch;
    const isAppended = trace.lastOffset < logEndOffset;
    const parent = isAppended ? this.#replicateSpan(batch).context : cause;
    const fetch = startRpcSpan(this.tracer, raftFetchRpc.method, { kind: 'client', parent, startMs, attributes });
    if (isAppended) this.tracer.startSpan('append', { parent, startMs: receivedMs }).end();
    // Not an error: a replica ignores the records of the response from which it learns who the leader is.
    else fetch.setAttribute('milena.raft.fetch.ignored', true);
    fetch.end(undefined, receivedMs);
    return fetch.context;
  }

  #replicateSpan(batch: FetchedBatch): Span {
    const { trace, cause: parent, startMs } = batch;
    const attributes = { 'milena.metadata.last_offset': trace.lastOffset };
    return (batch.replicate ??= this.tracer.startSpan('replicate', { parent, startMs, attributes }));
  }

  #end(isOver: (lastOffset: Offset) => boolean, error: string | undefined): void {
    for (const [lastOffset, batch] of this.#replicating) {
      if (!isOver(lastOffset)) continue;
      this.#replicating.delete(lastOffset);
      // An applied batch was appended, even if no listener has requested its span.
      (error === undefined ? this.#replicateSpan(batch) : batch.replicate)?.end(error);
    }
  }
}

import { FETCH_TRACES_MAX, type FetchTraces, raftFetchRpc } from '@milena/cluster-protocol';
import type { Offset } from '@milena/model';
import { incomingTrace, startRpcSpan, type TraceContext, type Tracer } from '@milena/platform';
import type { FetchRequest, FetchResponse } from '@milena/raft';
import { batchesOf } from '@milena/record-batch';

/** A replica that fetches a batch later than this after its commit is catching up, and adds no spans to its trace. */
const OPEN_AFTER_COMMIT_MS = 1000;
/** Maximum number of batches with an open trace. The oldest is forgotten first. */
const BATCHES_MAX = 256;

interface TracedBatch {
  readonly lastOffset: Offset;
  readonly trace: TraceContext;
  readonly appendedMs: number;
  closesAtMs: number;
}

/**
 * The leader's side of tracing Fetch: names the traced batches in each response, and records the server span when the
 * replica's next request names the client span. The traces are in memory only, so a replay of the log adds no spans.
 */
export class LeaderFetchSpans {
  #batches: TracedBatch[] = [];
  /** Arrival time of each Fetch request without a response, by request id. */
  readonly #arrivals = new Map<number, number>();

  constructor(private readonly tracer: Tracer) {}

  /** Records that this leader has appended a batch in `trace`. */
  appended(lastOffset: Offset, trace: TraceContext): void {
    this.#batches.push({ lastOffset, trace, appendedMs: this.tracer.nowMs(), closesAtMs: Infinity });
    if (this.#batches.length > BATCHES_MAX) this.#batches.shift();
  }

  committed(highWatermark: Offset): void {
    for (const batch of this.#batches) {
      if (batch.lastOffset >= highWatermark) return;
      batch.closesAtMs = Math.min(batch.closesAtMs, this.tracer.nowMs() + OPEN_AFTER_COMMIT_MS);
    }
  }

  /** Forgets all batches when leadership ends, because the next leader may write others at the same offsets. */
  clear(): void {
    this.#batches = [];
  }

  /** Returns the trace in which this leader appended the batch that ends at `lastOffset`, if it is still open. */
  traceOf(lastOffset: Offset): TraceContext | undefined {
    return this.#open().find((batch) => batch.lastOffset === lastOffset)?.trace;
  }

  /** Handles a Fetch request, which may name the client spans of the replica's previous Fetch. */
  requested(requestId: number, { replica, epoch, traces = [] }: FetchRequest & FetchTraces): void {
    const nowMs = this.tracer.nowMs();
    this.#arrivals.set(requestId, nowMs);
    for (const { traceparent, startMs, endMs } of traces) {
      const parent = incomingTrace(traceparent);
      if (parent === undefined || endMs > nowMs) continue;
      const attributes = { 'milena.peer.node.id': replica.id, 'milena.raft.epoch': epoch };
      const span = startRpcSpan(this.tracer, raftFetchRpc.method, { kind: 'server', parent, startMs, attributes });
      span.end(undefined, endMs);
    }
  }

  cancelled(requestId: number): void {
    this.#arrivals.delete(requestId);
  }

  /** Returns `response` with the open traces of its batches. */
  withTraces(requestId: number, response: FetchResponse): FetchResponse & FetchTraces {
    const arrivedMs = this.#arrivals.get(requestId);
    this.#arrivals.delete(requestId);
    const { buffer, byteOffset, length } = response.records;
    if (arrivedMs === undefined || length === 0 || this.#open().length === 0) return response;
    const sent = new Set(Array.from(batchesOf(Buffer.from(buffer, byteOffset, length)), (b) => b.header.lastOffset));
    const endMs = this.tracer.nowMs();
    const traces = this.#batches
      .filter(({ lastOffset }) => sent.has(lastOffset))
      .slice(0, FETCH_TRACES_MAX)
      .map(({ lastOffset, trace: { traceparent }, appendedMs }) => {
        const startMs = Math.max(arrivedMs, appendedMs);
        return { traceparent, lastOffset, parkedMs: startMs - arrivedMs, startMs, endMs };
      });
    return { ...response, traces };
  }

  #open(): readonly TracedBatch[] {
    while ((this.#batches[0]?.closesAtMs ?? Infinity) < this.tracer.nowMs()) this.#batches.shift();
    return this.#batches;
  }
}

import { type FetchTrace, type FetchTraces, raftFetchRpc } from '@milena/cluster-protocol';
import type { Offset } from '@milena/model';
import {
  incomingTrace,
  longPollStartMs,
  type Span,
  startRpcSpan,
  type TraceContext,
  type Tracer,
} from '@milena/platform';
import type { FetchRequest, FetchResponse } from '@milena/raft';

/** Maximum number of traced batches that are fetched but not yet applied. Further batches are not traced. */
const BATCHES_MAX = 256;

export interface FollowerFetchSpansOptions {
  readonly tracer: Tracer;
  readonly nodeId: number;
  /** This node in span names, such as `broker 3`. */
  readonly nodeName: string;
  /** Whether this node is a controller, and so belongs to the same service as the leader. */
  readonly isController: boolean;
}

/**
 * A replica's side of tracing Fetch. Each traced batch gets a span such as `replicate metadata to broker 3`, which
 * lasts until the batch is applied. Its children are the Fetch, the append and the listeners' apply spans.
 */
export class FollowerFetchSpans {
  /** The `replicate` spans, by the last offset of their batch. */
  readonly #replicating = new Map<Offset, Span>();
  /** The batches of the last response. The next request acknowledges them, and names their client spans. */
  #unacknowledged: {
    readonly receivedMs: number;
    readonly parent: TraceContext | undefined;
    readonly echo: FetchTrace;
    readonly epoch: number;
  }[] = [];
  #sentMs = 0;

  constructor(private readonly options: FollowerFetchSpansOptions) {}

  /** Handles a Fetch response, before the state machine appends its records. */
  received({ epoch, leaderId, records, traces = [] }: FetchResponse & FetchTraces): void {
    const { tracer, nodeId, nodeName, isController } = this.options;
    const nowMs = tracer.nowMs();
    for (const trace of traces) {
      const cause = incomingTrace(trace.traceparent);
      const { lastOffset, parkedMs, startMs: serverStartMs } = trace;
      if (cause === undefined || this.#replicating.has(lastOffset) || this.#replicating.size >= BATCHES_MAX) continue;
      const startMs = longPollStartMs({ sentMs: this.#sentMs, receivedMs: nowMs, parkedMs, serverStartMs });
      const span = tracer.startSpan(`replicate metadata to ${nodeName}`, {
        ...(isController ? { parent: cause } : { joins: cause }),
        startMs,
        attributes: { 'milena.node.id': nodeId, 'milena.metadata.last_offset': lastOffset },
      });
      this.#replicating.set(lastOffset, span);
      const parent = span.context;
      const attributes = {
        'milena.peer.node.id': leaderId,
        'milena.raft.epoch': epoch,
        'milena.raft.fetch.bytes': records.length,
      };
      const fetch = startRpcSpan(tracer, raftFetchRpc.method, { kind: 'client', parent, startMs, attributes });
      fetch.end(undefined, nowMs);
      this.#unacknowledged.push({
        receivedMs: nowMs,
        parent,
        epoch,
        echo: { ...trace, traceparent: fetch.context?.traceparent ?? '' },
      });
    }
  }

  /** Returns `request` with the client spans of the previous Fetch. A voter sends it once its log is synced. */
  withTraces(request: FetchRequest): FetchRequest & FetchTraces {
    const { fetchOffset } = request;
    const { tracer, nodeName, isController } = this.options;
    this.#sentMs = tracer.nowMs();
    const fetched = this.#unacknowledged.splice(0);
    for (const { receivedMs, parent, echo } of fetched) {
      if (echo.lastOffset < fetchOffset) {
        const name = `${isController ? 'append and fsync' : 'append'} on ${nodeName}`;
        tracer.startSpan(name, { parent, startMs: receivedMs }).end();
        continue;
      }
      // Not an error: a replica ignores the records of the response from which it learns who the leader is.
      this.#replicating.get(echo.lastOffset)?.setAttribute('milena.raft.fetch.ignored', true);
      this.#end((lastOffset) => lastOffset === echo.lastOffset, undefined);
    }
    this.#end((lastOffset) => lastOffset >= fetchOffset, 'truncated');
    const traces = fetched.filter(({ epoch }) => epoch === request.epoch).map(({ echo }) => echo);
    return traces.length === 0 ? request : { ...request, traces };
  }

  /** Returns the context of the `replicate` span of the batch that ends at `lastOffset`, if it has one. */
  traceOf(lastOffset: Offset): TraceContext | undefined {
    return this.#replicating.get(lastOffset)?.context;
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

  #end(isOver: (lastOffset: Offset) => boolean, error: string | undefined): void {
    for (const [lastOffset, span] of this.#replicating) {
      if (!isOver(lastOffset)) continue;
      this.#replicating.delete(lastOffset);
      span.end(error);
    }
  }
}

import type { LazyBytes } from '@milena/bytes';
import { incomingTrace, type Tracer } from '@milena/platform';
import type { ReplicaFetchRequest, ReplicaFetchResult, TracedBatch } from '@milena/replication';
import { replicaFetchSpan } from './replica-fetch-span';
import { TRACED_REQUESTS_MAX, type TracedAppends } from '../tracing/traced-appends';

/** The times of a server span that is not recorded yet. */
interface Served {
  readonly traceId: string | undefined;
  readonly startMs: number;
  readonly endMs: number;
}

const traceIdOf = (traceparent: string): string | undefined => traceparent.split('-')[1];

/**
 * Traces the leader's side of one replica Fetch stream. A follower learns only from the response that its fetch belongs
 * to a trace. The leader therefore records the server span afterwards, when a later request names the client span.
 */
export class LeaderFetchSpans {
  #receivedMs = 0;
  #served: Served[] = [];

  constructor(
    private readonly options: {
      readonly tracer: Tracer;
      readonly tracedAppends: TracedAppends;
      readonly isFramed: boolean;
    },
  ) {}

  /** Records the server spans of earlier responses. Call it after the response to the previous request. */
  requestReceived({ replicaId, clientTraceparents = [] }: ReplicaFetchRequest): void {
    const { tracer, isFramed } = this.options;
    this.#receivedMs = tracer.nowMs();
    for (const traceparent of clientTraceparents.slice(0, TRACED_REQUESTS_MAX)) {
      const parent = incomingTrace(traceparent);
      const served = parent && this.#served.find(({ traceId }) => traceId === traceIdOf(traceparent));
      if (served === undefined) continue;
      this.#served = this.#served.filter((other) => other !== served);
      const { startMs, endMs } = served;
      replicaFetchSpan(tracer, { kind: 'server', parent, startMs, peerId: replicaId, isFramed }).end(undefined, endMs);
    }
  }

  /** Returns the traced batches among the results of a response; undefined if there is none. */
  responding(
    replicaId: number,
    results: readonly ReplicaFetchResult<Buffer | LazyBytes>[],
  ): readonly TracedBatch[] | undefined {
    const { tracer, tracedAppends } = this.options;
    const sent = tracedAppends.takeSent(replicaId, results);
    if (sent.length === 0) return undefined;
    const endMs = tracer.nowMs();
    const batches = sent.map(({ batch, appendedMs }) => {
      const startMs = Math.max(this.#receivedMs, appendedMs);
      this.#served.push({ traceId: traceIdOf(batch.traceparent), startMs, endMs });
      return { ...batch, startMs, parkedMs: startMs - this.#receivedMs };
    });
    // A follower that does not trace never names its client spans.
    this.#served = this.#served.slice(-TRACED_REQUESTS_MAX);
    return batches;
  }
}

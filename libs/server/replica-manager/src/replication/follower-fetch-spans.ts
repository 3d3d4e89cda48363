import { incomingTrace, longPollStartMs, type Tracer } from '@milena/platform';
import type { ReplicaFetchResponse, TracedBatch } from '@milena/replication';
import type { FetchedPartitions } from './fetched-partitions';
import { partitionAttributes } from '../tracing/partition-attributes';
import { replicaFetchSpan } from './replica-fetch-span';
import { TRACED_REQUESTS_MAX } from '../tracing/traced-appends';

/** Readings of `Tracer.nowMs` for one fetch: request sent, response received, records appended. */
interface FetchTimes {
  readonly sentMs: number;
  readonly receivedMs: number;
  readonly appendedMs: number;
}

/**
 * Traces the follower's side of the replica Fetch stream to one leader. For each traced batch in a response it records
 * `replicate`, with the Fetch and the append as children. All spans are recorded after the append, so none
 * is ever left open.
 */
export class FollowerFetchSpans {
  /** Send times of the requests in flight, oldest first. */
  #sentMs: number[] = [];
  #clientTraceparents: string[] | undefined;

  constructor(
    private readonly options: { readonly tracer: Tracer; readonly leaderId: number },
    private readonly partitions: Pick<FetchedPartitions, 'find'>,
  ) {}

  /** Notes that a request is being sent. Returns the traceparents of the client spans that the request must carry. */
  requestSent(): readonly string[] | undefined {
    this.#sentMs.push(this.options.tracer.nowMs());
    const traceparents = this.#clientTraceparents;
    this.#clientTraceparents = undefined;
    return traceparents;
  }

  /** Notes a response. If it has traced batches, returns the function to call once its records are appended. */
  responseReceived({ tracedBatches }: ReplicaFetchResponse, isFramed: boolean): (() => void) | undefined {
    const sentMs = this.#sentMs.shift();
    if (tracedBatches === undefined || sentMs === undefined) return undefined;
    const { tracer } = this.options;
    const receivedMs = tracer.nowMs();
    return () => {
      const times = { sentMs, receivedMs, appendedMs: tracer.nowMs() };
      for (const batch of tracedBatches.slice(0, TRACED_REQUESTS_MAX)) this.#record(batch, times, isFramed);
    };
  }

  streamClosed(): void {
    this.#sentMs = [];
    this.#clientTraceparents = undefined;
  }

  #record(batch: TracedBatch, { sentMs, receivedMs, appendedMs }: FetchTimes, isFramed: boolean): void {
    const { tracer, leaderId } = this.options;
    const waiting = incomingTrace(batch.traceparent);
    const partition = this.partitions.find(batch);
    if (waiting === undefined || partition === undefined) return;
    const startMs = longPollStartMs({ sentMs, receivedMs, parkedMs: batch.parkedMs, serverStartMs: batch.startMs });
    const { logEndOffset } = partition.log;
    const error = logEndOffset > batch.baseOffset ? undefined : 'batch not appended';
    const attributes = partitionAttributes(partition.topicPartition, batch.baseOffset);

    const replicate = tracer.startSpan('replicate', { parent: waiting, startMs, attributes });
    const parent = replicate.context;
    const fetch = replicaFetchSpan(tracer, { kind: 'client', parent, startMs, peerId: leaderId, isFramed });
    fetch.end(undefined, receivedMs);
    if (fetch.context !== undefined) (this.#clientTraceparents ??= []).push(fetch.context.traceparent);
    const append = tracer.startSpan('append', { parent, startMs: receivedMs, attributes });
    append.setAttribute('milena.log_end_offset', logEndOffset);
    append.end(error, appendedMs);
    replicate.end(error, appendedMs);
  }
}

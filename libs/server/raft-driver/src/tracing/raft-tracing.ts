import { addOffset, type Offset, ZERO_OFFSET } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { Leadership, OutgoingRequest, OutgoingResponse, RaftRequest, RaftResponse } from '@milena/raft';
import type { RaftDriverOptions } from '../raft-driver-options';
import type { TracedRequest } from '../peers/raft-client';
import { ElectionSpans } from './election-spans';
import { FollowerFetchSpans } from './follower-fetch-spans';
import { LeaderFetchSpans } from './leader-fetch-spans';

/** Passes the events of a RaftPump to the spans of elections and of Fetch. A pump has one only if tracing is on. */
export class RaftTracing {
  readonly election: ElectionSpans;
  readonly leader: LeaderFetchSpans;
  readonly #follower: FollowerFetchSpans;
  /** The log end offset at the last change of leadership. On a new leader, the epoch's first batch ends there. */
  #enteredAt = ZERO_OFFSET;

  constructor({ platform: { tracer }, nodeId }: RaftDriverOptions) {
    this.election = new ElectionSpans(tracer, nodeId);
    this.leader = new LeaderFetchSpans(tracer);
    this.#follower = new FollowerFetchSpans(tracer);
  }

  /** Handles a change of leadership when the state machine makes it, so that spans include the quorum-state write. */
  entered(leadership: Leadership, logEndOffset: Offset): void {
    if (leadership.role !== 'leader') this.leader.clear();
    // A batch that waits for its commit might otherwise keep its span open for as long as the quorum is down.
    if (leadership.role !== 'follower') this.#follower.abandon('leader lost');
    this.#enteredAt = logEndOffset;
    this.election.entered(leadership);
  }

  /** Handles the same change again, after the quorum-state write and after its requests have been sent. */
  announced(leadership: Leadership): void {
    const firstBatch = this.election.announced(leadership);
    if (firstBatch !== undefined) this.leader.appended(addOffset(this.#enteredAt, -1), firstBatch);
  }

  requested(requestId: number, request: RaftRequest, trace: TraceContext | undefined): void {
    if (request.type === 'fetch') this.leader.requested(requestId, request);
    else if (request.type === 'endQuorumEpoch') this.election.leaderResigned(request.epoch, trace);
  }

  /** Returns a response with the trace contexts that it carries. */
  responding(outgoing: OutgoingResponse): OutgoingResponse {
    const { requestId, response } = outgoing;
    return response.type === 'fetch' ? { requestId, response: this.leader.withTraces(requestId, response) } : outgoing;
  }

  /** Returns a request with the trace contexts that it carries. */
  sending(outgoing: OutgoingRequest): TracedRequest {
    const { request } = outgoing;
    if (request.type === 'fetch') return { ...outgoing, request: this.#follower.withTraces(request) };
    const span = this.election.sending(outgoing);
    return span === undefined ? outgoing : { ...outgoing, span };
  }

  responded(request: OutgoingRequest, response: RaftResponse): void {
    this.election.responded(request, response);
    if (response.type === 'fetch') this.#follower.received(response);
  }

  committed(highWatermark: Offset): void {
    this.leader.committed(highWatermark);
    this.election.committed(highWatermark);
  }

  /** Returns `CommittedBatch.trace` for the batch that ends at `lastOffset`. */
  traceOf(lastOffset: Offset): TraceContext | undefined {
    return this.#follower.traceOf(lastOffset) ?? this.leader.traceOf(lastOffset);
  }

  /** Records that every listener has received everything before `end`. */
  delivered(end: Offset): void {
    this.#follower.delivered(end);
    this.election.delivered(end);
  }

  close(): void {
    this.#follower.abandon('shutdown');
    this.election.close();
  }
}

import type { Span, TraceContext, Tracer } from '@milena/platform';
import type { OutgoingRequest, RaftRequest, RaftResponse } from '@milena/raft';

/** Attempts per request and voter that get RPC spans. A voter that is down is retried every 20 ms. */
const TRACED_ATTEMPTS_MAX = 3;

/** One request to one voter, with its retries. */
interface VoterRequest {
  readonly span: Span;
  attempts: number;
  /** The correlation id of the attempt in flight. */
  inFlight: number | undefined;
  lastFailure: string | undefined;
  isEnded: boolean;
}

/** Traces the requests of an election: one span per request and voter, such as `request vote from controller 102`. */
export class VoterRequestSpans {
  /** The requests of the current election, by span name. */
  readonly #current = new Map<string, VoterRequest>();
  /** The requests with an attempt in flight, by correlation id. They may outlast their election. */
  readonly #inFlight = new Map<number, VoterRequest>();

  constructor(private readonly tracer: Tracer) {}

  /** Records a request that is sent during `election`. Returns the parent of its RPC span, if it gets one. */
  sending({ nodeId, correlationId, request }: OutgoingRequest, election: Span): TraceContext | undefined {
    const action = actionOf(request);
    if (action === undefined) return undefined;
    const name = `${action} controller ${nodeId}`;
    let sent = this.#current.get(name);
    if (sent === undefined) {
      const attributes = { 'milena.peer.node.id': nodeId };
      const span = this.tracer.startSpan(name, { parent: election.context, attributes });
      sent = { span, attempts: 0, inFlight: undefined, lastFailure: undefined, isEnded: false };
      this.#current.set(name, sent);
    }
    if (sent.isEnded) return undefined;
    sent.attempts += 1;
    sent.inFlight = correlationId;
    this.#inFlight.set(correlationId, sent);
    return sent.attempts <= TRACED_ATTEMPTS_MAX ? sent.span.context : undefined;
  }

  responded(correlationId: number, response: RaftResponse): void {
    const sent = this.#take(correlationId);
    if (sent === undefined) return;
    if (response.type === 'vote') sent.span.setAttribute('milena.raft.vote.granted', response.voteGranted);
    sent.span.setAttribute('milena.raft.epoch', response.epoch);
    end(sent, response.error === 'NONE' ? undefined : response.error);
  }

  failed(correlationId: number, reason: string): void {
    const sent = this.#take(correlationId);
    if (sent === undefined) return;
    sent.lastFailure = reason;
    if (![...this.#current.values()].includes(sent)) end(sent, reason);
  }

  /** Ends the spans that wait for a retry. A request in flight keeps its span until its response or its timeout. */
  electionEnded(): void {
    for (const sent of this.#current.values()) if (sent.inFlight === undefined) end(sent, sent.lastFailure);
    this.#current.clear();
  }

  /** Ends the spans of the requests in flight, which get no response after the driver has stopped. */
  close(): void {
    for (const sent of this.#inFlight.values()) end(sent, 'cancelled');
    this.#inFlight.clear();
  }

  #take(correlationId: number): VoterRequest | undefined {
    const sent = this.#inFlight.get(correlationId);
    this.#inFlight.delete(correlationId);
    if (sent?.inFlight !== correlationId) return undefined;
    sent.inFlight = undefined;
    return sent;
  }
}

function end(sent: VoterRequest, error: string | undefined): void {
  if (sent.isEnded) return;
  sent.isEnded = true;
  sent.span.setAttribute('milena.raft.attempts', sent.attempts);
  sent.span.end(error);
}

function actionOf(request: RaftRequest): string | undefined {
  if (request.type === 'vote') return request.preVote ? 'request pre-vote from' : 'request vote from';
  if (request.type === 'beginQuorumEpoch') return 'announce leader to';
  return request.type === 'endQuorumEpoch' ? 'announce resignation to' : undefined;
}

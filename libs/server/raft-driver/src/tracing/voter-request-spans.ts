import { beginQuorumEpochRpc, endQuorumEpochRpc, voteRpc } from '@milena/cluster-protocol';
import { startRpcSpan, type Span, type TraceContext, type Tracer } from '@milena/platform';
import type { OutgoingRequest, RaftRequest, RaftResponse } from '@milena/raft';

/** Attempts per request and voter that can get a server span. A voter that is down is retried every 20 ms. */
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

/** Traces the requests of an election: one client span per request and voter, which covers the retries. */
export class VoterRequestSpans {
  /** The requests of the current election, by span name and voter. */
  readonly #current = new Map<string, VoterRequest>();
  /** The requests with an attempt in flight, by correlation id. They may outlast their election. */
  readonly #inFlight = new Map<number, VoterRequest>();

  constructor(private readonly tracer: Tracer) {}

  /** Records a request that is sent during an election. Returns its client span, if this attempt is traced. */
  sending({ nodeId, correlationId, request }: OutgoingRequest, parent: TraceContext | undefined): Span | undefined {
    const rpc = rpcOf(request);
    if (rpc === undefined) return undefined;
    const { method, name } = rpc;
    const key = `${name} ${nodeId}`;
    let sent = this.#current.get(key);
    if (sent === undefined) {
      const attributes = { 'milena.peer.node.id': nodeId };
      const span = startRpcSpan(this.tracer, method, { kind: 'client', name, parent, attributes });
      sent = { span, attempts: 0, inFlight: undefined, lastFailure: undefined, isEnded: false };
      this.#current.set(key, sent);
    }
    if (sent.isEnded) return undefined;
    sent.attempts += 1;
    sent.inFlight = correlationId;
    this.#inFlight.set(correlationId, sent);
    return sent.attempts <= TRACED_ATTEMPTS_MAX ? sent.span : undefined;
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

/** The method and the span name of a request; undefined if the request is not part of an election. */
function rpcOf(request: RaftRequest): { readonly method: string; readonly name: string } | undefined {
  if (request.type === 'vote') return { method: voteRpc.method, name: request.preVote ? 'PreVote' : 'Vote' };
  if (request.type === 'beginQuorumEpoch') return { method: beginQuorumEpochRpc.method, name: 'BeginQuorumEpoch' };
  return request.type === 'endQuorumEpoch' ? { method: endQuorumEpochRpc.method, name: 'EndQuorumEpoch' } : undefined;
}

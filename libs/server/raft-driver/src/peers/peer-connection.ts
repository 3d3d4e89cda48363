import { unlessMalformed } from '@milena/bytes';
import { type Endpoint, endpointText, NO_NODE, type Uuid } from '@milena/model';
import {
  withClientSpan,
  type Channel,
  type ChannelFailure,
  type ChannelFailureReason,
  type Clock,
  type Connector,
  type Logger,
  type Span,
  type Timers,
} from '@milena/platform';
import type { DescribeReplicaRequest, OutgoingRequest, RaftRequest, RaftResponse, ReplicaKey } from '@milena/raft';
import { createFetchStream, type FetchStream } from './fetch-stream';
import type { RaftClientHandlers } from './raft-client-handlers';
import { unaryCall } from './unary-call';

/** Timeout of the DescribeReplica request that `greet` sends, in milliseconds. */
const GREETING_TIMEOUT_MS = 2000;

/** The response to a Raft request, or its transport failure. */
type Response =
  { readonly ok: true; readonly value: RaftResponse } | { readonly ok: false; readonly error: ChannelFailure };

export interface PeerConnectionOptions {
  readonly endpoint: Endpoint;
  readonly connector: Connector;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly handlers: RaftClientHandlers;
}

/**
 * The connection to one quorum node, opened on the first request. It carries unary calls and one long-lived Fetch
 * stream. A connection that was refused, reset or timed out is closed and re-created by the next request, so that the
 * peer's name is resolved again and the dead connection's reconnect backoff does not apply. A connection that is still in
 * its handshakes is kept; see `Channel.isConnecting`.
 */
export class PeerConnection {
  /** NO_NODE while only the address is known. */
  nodeId = NO_NODE;
  #channel: Channel | undefined;
  #stream: FetchStream | undefined;
  #calls = 0;
  #closed = false;

  constructor(private readonly options: PeerConnectionOptions) {}

  /** Whether no call is in flight and no Fetch stream is open. */
  get isIdle(): boolean {
    return this.#calls === 0 && this.#stream === undefined;
  }

  /**
   * If not connected, connects and verifies the voter's identity with DescribeReplica. This warms up the connection and
   * the code path for the next call, and logs an endpoint that leads to the wrong node before an election needs it.
   */
  greet(clusterId: Uuid, voter: ReplicaKey): void {
    if (this.#channel?.isConnected !== true) void this.#greet({ type: 'describeReplica', clusterId, replica: voter });
  }

  /** Sends a request other than Fetch. */
  call(request: OutgoingRequest, span: Span | undefined): void {
    void this.#call(request, span);
  }

  /** Sends a fetch on the stream. */
  fetch(request: OutgoingRequest): void {
    // The state machine sends a new fetch only after abandoning the previous one, whose response must not be mistaken
    // for the new one's.
    if (this.#stream?.awaitsResponse === true) this.endFetching();
    this.#stream ??= this.#openFetchStream();
    this.#stream.send(request);
  }

  /** Ends the Fetch stream. An in-flight fetch fails as cancelled. */
  endFetching(): void {
    this.#stream?.end();
    this.#stream = undefined;
  }

  /** Closes the connection. No handler runs afterwards. */
  close(): void {
    this.#closed = true;
    this.#channel?.close();
    this.#channel = undefined;
  }

  #connect(): Channel {
    return (this.#channel ??= this.options.connector.connect(this.options.endpoint, 'raft'));
  }

  #disconnect(failed: Channel): void {
    if (this.#channel !== failed || failed.isConnecting === true) return;
    this.#channel = undefined;
    failed.close();
  }

  #fail(request: OutgoingRequest, reason: ChannelFailureReason, message: string): void {
    const { endpoint, logger, handlers } = this.options;
    const facts = { to: endpointText(endpoint), request: request.request.type, reason, cause: message };
    logger.debug('raft request failed', facts);
    handlers.onFailure(request, reason);
  }

  async #call(request: OutgoingRequest, span: Span | undefined): Promise<void> {
    const response = await this.#unary(request.request, request.timeoutMs, span);
    if (this.#closed) return;
    if (response.ok) this.options.handlers.onResponse(request, response.value);
    else this.#fail(request, response.error.reason, response.error.message);
  }

  async #greet(request: DescribeReplicaRequest): Promise<void> {
    const response = await this.#unary(request, GREETING_TIMEOUT_MS);
    if (this.#closed || !response.ok || response.value.error === 'NONE') return;
    const { endpoint, logger } = this.options;
    const facts = { voter: request.replica.id, endpoint: endpointText(endpoint), error: response.value.error };
    logger.warn(
      'voter identity mismatch at endpoint; the node there rejected the expected cluster id, node id or directory id',
      facts,
    );
  }

  async #unary(request: RaftRequest, timeoutMs: number, span?: Span): Promise<Response> {
    const channel = this.#connect();
    const { method, encoded, decode } = unaryCall(request);
    this.#calls += 1;
    const call = { timeoutMs, ...withClientSpan(span) };
    const outcome = await channel.unary(method, encoded, call).finally(() => (this.#calls -= 1));
    if (!outcome.ok) {
      if (breaksConnection(outcome.error.reason)) this.#disconnect(channel);
      return outcome;
    }
    const value = unlessMalformed(() => decode(outcome.value));
    if (value !== undefined) return { ok: true, value };
    return { ok: false, error: { reason: 'status', message: 'the response is malformed' } };
  }

  #openFetchStream(): FetchStream {
    const channel = this.#connect();
    const { clock, timers, handlers } = this.options;
    const opened = createFetchStream({
      channel,
      clock,
      timers,
      onResponse: handlers.onResponse,
      onClosed: (inFlight, reason, message) => {
        if (this.#stream === opened) this.#stream = undefined;
        if (this.#closed) return;
        if (breaksConnection(reason)) this.#disconnect(channel);
        if (inFlight !== undefined) return this.#fail(inFlight, reason, message);
        const isDead = reason === 'reset' || reason === 'refused';
        if (isDead && this.nodeId !== NO_NODE) handlers.onPeerSuspected(this.nodeId);
      },
    });
    return opened;
  }
}

function breaksConnection(reason: ChannelFailureReason): boolean {
  return reason === 'refused' || reason === 'reset' || reason === 'timeout';
}

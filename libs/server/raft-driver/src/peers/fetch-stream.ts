import { MalformedInput } from '@milena/bytes';
import { raftFetchRpc } from '@milena/cluster-protocol';
import { invariant } from '@milena/model';
import { DeadlineTimer, type Channel, type ChannelFailureReason, type Clock, type Timers } from '@milena/platform';
import type { FetchResponse, OutgoingRequest } from '@milena/raft';

/** The client side of a Fetch stream, with at most one request in flight. */
export interface FetchStream {
  /** Whether a request is in flight. */
  readonly awaitsResponse: boolean;
  send(request: OutgoingRequest): void;
  /** Closes the stream gracefully, or cancels it if a request is in flight. That request then fails as cancelled. */
  end(): void;
}

/** Options of a FetchStream. The callbacks never run synchronously inside a method of the stream. */
export interface FetchStreamOptions {
  readonly channel: Channel;
  readonly clock: Clock;
  readonly timers: Timers;
  onResponse(request: OutgoingRequest, response: FetchResponse): void;
  /** Called once when the stream closes. After `end`, it is called only if a request was in flight. */
  onClosed(inFlight: OutgoingRequest | undefined, reason: ChannelFailureReason, message: string): void;
}

/** Opens a Fetch stream. It stays open between requests; an idle long poll costs one message each way per wait. */
export function createFetchStream({ channel, clock, timers, onResponse, onClosed }: FetchStreamOptions): FetchStream {
  let awaited: { readonly request: OutgoingRequest; readonly deadlineMs: number } | undefined;
  let state: 'open' | 'ending' | 'closed' = 'open';
  // A node that is starved of CPU must read a response that has arrived, or it would reconnect and never catch up.
  const responseTimer = new DeadlineTimer({
    clock,
    timers,
    nextMs: () => awaited?.deadlineMs,
    onDue() {
      if (clock.monotonicMs() >= (awaited?.deadlineMs ?? Infinity)) abandon('timeout', 'the Fetch request timed out');
    },
  });

  function takeAwaited(): OutgoingRequest | undefined {
    const taken = awaited;
    awaited = undefined;
    return taken?.request;
  }

  function close(reason: ChannelFailureReason, message: string): void {
    if (state === 'closed') return;
    const isReported = state === 'open' || awaited !== undefined;
    state = 'closed';
    responseTimer.close();
    const inFlight = takeAwaited();
    if (isReported) onClosed(inFlight, reason, message);
  }

  function abandon(reason: ChannelFailureReason, message: string): void {
    if (state === 'closed') return;
    stream.cancel();
    close(reason, message);
  }

  function onMessage(bytes: Uint8Array): void {
    if (state === 'closed') return;
    let response: FetchResponse;
    try {
      response = raftFetchRpc.decodeResponse(bytes);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      return abandon('status', error.message);
    }
    const request = takeAwaited();
    if (request === undefined) return abandon('status', 'received a response with no request in flight');
    onResponse(request, response);
  }

  const stream = channel.openStream(raftFetchRpc.method, {
    onMessage,
    onClosed: (failure) => close(failure?.reason ?? 'reset', failure?.message ?? 'the peer ended the stream'),
  });

  return {
    get awaitsResponse() {
      return awaited !== undefined;
    },
    send(request) {
      invariant(request.request.type === 'fetch', 'a Fetch stream must carry only Fetch requests', {
        type: request.request.type,
      });
      invariant(awaited === undefined, 'a Fetch stream must have at most one request in flight');
      awaited = { request, deadlineMs: clock.monotonicMs() + request.timeoutMs };
      responseTimer.schedule();
      stream.send(raftFetchRpc.encodeRequest(request.request));
    },
    end() {
      if (state !== 'open') return;
      state = 'ending';
      if (awaited === undefined) stream.end();
      else stream.cancel();
    },
  };
}

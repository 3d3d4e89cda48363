import type { ServerDuplexStream } from '@grpc/grpc-js';
import { success, type Result } from '@milena/model';
import type { CallContext } from '@milena/platform';
import { handleAuthenticatedCall, type AuthenticateCaller } from './authenticated-call';
import type { ObservedCall } from './call-instruments';
import { failureStatus } from './failure-status';
import type { PeerConnection } from './peer-connections';
import { runUnaryHandler } from './server-unary';

/** How long a client may take to read the last messages of a stream that has ended, before its connection is closed. */
export const STREAM_FLUSH_TIMEOUT_MS = 30_000;

/** The sending side of a server-streaming call. */
export interface ResponseStream {
  /** Aborted when the client cancels the call or disconnects, or when its deadline passes. */
  readonly signal: AbortSignal;
  /** Sends an encoded message. Resolves when HTTP/2 flow control has let it through. */
  send(message: Uint8Array): Promise<void>;
}

/** Handles a server-streaming call and resolves to its status. It may throw what a `UnaryHandler` may throw. */
export type ResponseStreamHandler = (
  request: Uint8Array,
  caller: CallContext,
  responses: ResponseStream,
) => Promise<Result<null>>;

/** Authenticates and serves one server-streaming call of which only the headers have been read. */
export async function serveResponseStream(
  call: ServerDuplexStream<Uint8Array, Uint8Array>,
  handler: ResponseStreamHandler,
  settings: {
    readonly identify: AuthenticateCaller;
    readonly context: CallContext;
    readonly connection: PeerConnection;
    readonly observed: ObservedCall;
  },
): Promise<void> {
  const { identify, context, connection, observed } = settings;
  const cancellation = new AbortController();
  call.on('cancelled', () => cancellation.abort());
  const responses: ResponseStream = {
    signal: cancellation.signal,
    send: (message) => new Promise((resolve) => call.write(message, () => resolve())),
  };
  const handle = async (request: Uint8Array, caller: CallContext): Promise<Result<Uint8Array>> => {
    const status = await handler(request, caller, responses);
    return status.ok ? success(new Uint8Array()) : status;
  };
  const outcome = await runUnaryHandler(() => handleAuthenticatedCall(identify, handle, call, context), observed);
  if (outcome === undefined || call.cancelled) return;
  if (outcome.ok) call.end();
  else call.emit('error', failureStatus(outcome.error));
  // The status queues behind an unsent message, which no stream limit counts any longer.
  if (call.writableLength === 0) return;
  const timer = setTimeout(() => connection.destroy(), STREAM_FLUSH_TIMEOUT_MS).unref();
  for (const event of ['finish', 'close']) call.once(event, () => clearTimeout(timer));
}

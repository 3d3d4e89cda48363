import type { LazyBytes } from '@milena/bytes';
import { errorInfo, type Endpoint, type Failure, type GrpcStatusName, type Result } from '@milena/model';
import type { Span, TraceContext } from './tracer';

/**
 * Why an RPC or stream ended without a response.
 * - `refused`: nothing listens on the port, or the peer is shutting down and accepts no new calls on this connection.
 * - `reset`: an established connection broke.
 * - `timeout`: the deadline passed; the peer may be slow or partitioned.
 * - `cancelled`: the caller cancelled.
 * - `status`: the peer returned a gRPC status other than OK.
 */
export type ChannelFailureReason = 'refused' | 'reset' | 'timeout' | 'cancelled' | 'status';

/** A failed RPC. Unless the reason is `refused` or `status`, it is unknown whether the peer executed the request. */
export interface ChannelFailure {
  readonly reason: ChannelFailureReason;
  /** Set when the reason is `status`. */
  readonly status?: GrpcStatusName;
  /** Set when the reason is `status` and the peer's handler returned this Failure. */
  readonly failure?: Failure;
  readonly message: string;
}

/** Converts a handler's Failure to the ChannelFailure that the caller sees. */
export function statusOf(failure: Failure): ChannelFailure {
  return { reason: 'status', status: errorInfo(failure.code).grpcStatus, failure, message: failure.message };
}

/** The result of a unary call: the encoded response, or the failure. */
export type UnaryOutcome =
  { readonly ok: true; readonly value: Uint8Array } | { readonly ok: false; readonly error: ChannelFailure };

/** The trace context and call ID of an RPC. They travel with the call and stay attached to the work that it causes. */
export interface CallOrigin {
  readonly trace?: TraceContext;
  /** Identical in every retry of a call, so that the server can detect duplicates; see `isCallId`. */
  readonly callId?: string;
  /**
   * The high watermark of the caller's metadata log when it sent this attempt. The active controller uses it to
   * recognize a delayed admin request. Absent if the caller does not know one.
   */
  readonly metadataOffset?: number;
}

export interface CallOptions extends CallOrigin {
  /** Timeout in milliseconds from now. It is required, because an unbounded wait is a bug. */
  readonly timeoutMs: number;
  /**
   * A client span that the caller starts and ends, so that it can cover retries or describe the response. The channel
   * adds its attributes to this span instead of starting one. Set it with `withClientSpan`.
   */
  // eslint-disable-next-line house/required-callbacks -- the span of one call, like `trace`, and not a port
  readonly clientSpan?: Span;
}

/**
 * An RPC connection to one peer. It connects on the first call, and reconnects on the next call after it broke. Order
 * is guaranteed only within one stream.
 */
export interface Channel {
  /**
   * Calls `method` (`/package.Service/Method`) with an encoded request, which the caller must not modify afterwards.
   * Never rejects.
   */
  unary(method: string, request: Uint8Array, options: CallOptions): Promise<UnaryOutcome>;
  /**
   * Opens a bidirectional stream. Handlers always run asynchronously, never inside a call to the channel or the stream,
   * and none runs after `onClosed`. If no connection is established within the connector's timeout, the stream ends
   * with `timeout`.
   */
  openStream(method: string, handlers: StreamHandlers): ChannelStream;
  /** Whether the channel has a working connection. Reading it does not trigger a connect. */
  readonly isConnected: boolean;
  /**
   * Whether the peer has begun the handshakes of a connection that has carried no response yet, and is still within the
   * connector's timeout. A timeout of a call does not show that such a connection is broken, so the caller should keep
   * the channel. Absent if the channel has no handshakes.
   */
  readonly isConnecting?: boolean;
  /** Cancels all in-flight calls and streams, and closes the connection. */
  close(): void;
}

/**
 * The receiving half of a stream. If `onMessage` throws MalformedInput, the stream ends: on the server with status
 * INVALID_REQUEST, on the caller as if by `cancel`. Any other exception from a handler is a broken invariant and stops
 * the process.
 */
export interface StreamHandlers {
  /**
   * Set by a caller that receives a lot of data and retains none of the buffers. A message is then valid only during
   * `onMessage`, and the stream may bypass HTTP/2 (decision 55), where every rejection by the server appears as
   * `reset`.
   */
  readonly borrowsMessages?: boolean;
  onMessage(message: Uint8Array): void;
  /**
   * Called exactly once, whichever side ended the stream. `undefined` is a clean close: for the caller the call is
   * complete, and for the server either the caller has finished sending or the server itself ended the call.
   */
  onClosed(failure: ChannelFailure | undefined): void;
}

/** The sending half of a stream. Sending on a closed stream does nothing. */
export interface ChannelStream {
  /**
   * Sends a message. The channel takes ownership of the bytes, which must not be modified afterwards. A stream is
   * cancelled if its unsent messages exceed the connection's limit, so a fast sender must wait for responses.
   */
  send(message: Uint8Array): void;
  /**
   * Returns a reusable buffer of exactly this size for the next message to send. Further calls before `send` return the
   * same memory, or fresh memory if they need more. Undefined if the stream has no buffer pool.
   */
  readonly lend: ((bytes: number) => Buffer) | undefined;
  /**
   * Sends the concatenation of `parts` as one message, and reads the lazy ones only as fast as the peer receives them. The
   * stream is cancelled if one cannot be read, or if one with a file range waits for its disk. Undefined if the stream needs a
   * message in memory.
   */
  readonly sendParts: ((parts: readonly (Uint8Array | LazyBytes)[]) => void) | undefined;
  /** True if `sendParts` passes a file range to the socket, which TLS rules out. */
  readonly sendsFileRanges?: boolean;
  /** True if the stream bypasses HTTP/2 (decision 55), and so is not gRPC. */
  readonly isFramed?: boolean;
  /**
   * Half-closes the stream after the messages already sent. The caller keeps receiving until the server ends its half
   * too, which completes the call. A server must end every stream whose `onClosed` reported no failure.
   */
  end(): void;
  /**
   * Aborts the stream. The local handlers see `cancelled`. A remote caller sees `reset`. A remote server sees
   * `cancelled` or a clean close, because HTTP/2 does not always distinguish the two; a broken connection never looks
   * like either.
   */
  cancel(): void;
}

/**
 * Opens channels to peers. Channels with different `purpose` (raft, replica, lifecycle ...) never share a connection.
 */
export interface Connector {
  connect(endpoint: Endpoint, purpose: string): Channel;
}

/**
 * What a server knows about an incoming RPC. A stream has no `CallOrigin`, because its messages carry their own trace
 * context.
 */
export interface CallContext extends CallOrigin {
  /** Remote address, `host:port`. */
  readonly peer: string;
  /**
   * Set on TLS connections: the principal of the caller's verified certificate, if it has one, and the URIs in the
   * certificate.
   */
  readonly tls?: { readonly principal: string | undefined; readonly uris: readonly string[] };
  /** The `authorization` header of a unary call. It is a secret. */
  readonly authorization?: string;
  /** The caller's authenticated principal in Kafka's format (`User:name`). Set if the server authenticates callers. */
  readonly principal?: string;
}

/**
 * Handles a unary call and returns the encoded response. A Failure is sent as a gRPC status with google.rpc.ErrorInfo,
 * and the caller receives the same Failure. If the handler throws or rejects with MalformedInput, the caller gets
 * INVALID_REQUEST; any other exception is a broken invariant and stops the process.
 */
export type UnaryHandler = (request: Uint8Array, context: CallContext) => Promise<Result<Uint8Array>>;

/** Accepts an incoming stream: receives its sending half and returns the handlers for its receiving half. */
export type StreamAcceptor = (stream: ChannelStream, context: CallContext) => StreamHandlers;

/** The registry in which a server adds its RPC methods before it starts listening. */
export interface ServiceHost {
  unary(method: string, handler: UnaryHandler): void;
  stream(method: string, accept: StreamAcceptor): void;
}

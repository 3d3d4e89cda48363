import type { ServerConfig } from '@milena/config-schema';

/** Memory and time limits for the clients of a listener. Kafka's keys are in brackets; times are in milliseconds. */
export interface ConnectionLimits {
  /** Maximum request size. A larger request closes its connection before it is buffered [socket.request.max.bytes]. */
  readonly requestBytesMax: number;
  /**
   * A connection without traffic and without an in-flight request is closed after this time [connections.max.idle.ms].
   */
  readonly idleTimeoutMs: number;
  /** A new connection must send its first byte within this time. */
  readonly firstByteTimeoutMs: number;
  /**
   * A partly received request must be complete within this time, or have arrived at 1 KiB/s or more since the last
   * check.
   */
  readonly frameTimeoutMs: number;
  /**
   * Memory limit for all partly received requests. Above it, only small requests and the one closest to completion are
   * read further.
   */
  readonly unfinishedBytesMax: number;
  /**
   * While `unfinishedBytesMax` is exceeded, a connection whose partial request receives no bytes for this long is
   * closed.
   */
  readonly frameStallTimeoutMs: number;
  /** Maximum number of queued and in-flight requests per connection. At the limit, the connection stops reading. */
  readonly queuedRequestsMax: number;
  /**
   * Memory limit for all complete requests, queued or in flight. Above it, no connection starts to read another request
   * [queued.max.request.bytes].
   */
  readonly heldBytesMax: number;
  /** Maximum unsent response bytes per connection. Above it, the connection's next request waits. */
  readonly responseBacklogBytesMax: number;
  /** A client that reads nothing of its response backlog for this long is disconnected. */
  readonly responseStallTimeoutMs: number;
  /** Set for SASL listeners: the maximum request size before authentication [sasl.server.max.receive.size]. */
  readonly beforeLogin?: { readonly requestBytesMax: number };
  /**
   * Time in which a client of a SASL listener must authenticate. Some clients do not retry a connection that closes
   * during authentication, so this is as long as librdkafka and the Java client wait at most to set one up.
   */
  readonly authenticationTimeoutMs: number;
}

export const DEFAULT_CONNECTION_LIMITS: ConnectionLimits = {
  requestBytesMax: 100 * 1024 * 1024,
  idleTimeoutMs: 600_000,
  firstByteTimeoutMs: 30_000,
  frameTimeoutMs: 30_000,
  unfinishedBytesMax: 64 * 1024 * 1024,
  frameStallTimeoutMs: 2_000,
  queuedRequestsMax: 100,
  heldBytesMax: 256 * 1024 * 1024,
  responseBacklogBytesMax: 256 * 1024,
  responseStallTimeoutMs: 60_000,
  authenticationTimeoutMs: 30_000,
};

/** Reads the connection limits that Kafka's config keys set. The other limits keep their defaults. */
export function connectionLimits(server: ServerConfig): Partial<ConnectionLimits> {
  const idleMs = server.number('connections.max.idle.ms');
  return {
    requestBytesMax: server.number('socket.request.max.bytes'),
    idleTimeoutMs: idleMs < 0 ? Infinity : idleMs,
  };
}

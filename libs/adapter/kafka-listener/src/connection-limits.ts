import type { ServerConfig } from '@milena/config-schema';

/** Bounds on what clients of a listener may take. Kafka's keys are in brackets; times are milliseconds. */
export interface ConnectionLimits {
  /** Largest request; a larger one closes its connection before any of it is kept [socket.request.max.bytes]. */
  readonly requestBytesMax: number;
  /** A connection without traffic and without a request under way is closed after this time [connections.max.idle.ms]. */
  readonly idleTimeoutMs: number;
  /** A new connection has this long to send its first byte. */
  readonly firstByteTimeoutMs: number;
  /** A request that has begun must be complete after this time, or have come at 1 KiB per second since the last look. */
  readonly frameTimeoutMs: number;
  /** What all requests may hold that have begun and not ended; above it only small ones and the nearest to its end are read on. */
  readonly unfinishedBytesMax: number;
  /** A request of which nothing comes for this long is closed when they hold more than that. */
  readonly frameStallTimeoutMs: number;
  /** Requests of one connection that may wait or be under way; then reading stops. */
  readonly queuedRequestsMax: number;
  /** Bytes of all whole requests, waiting and under way; above it no connection begins another one [queued.max.request.bytes]. */
  readonly heldBytesMax: number;
  /** Bytes of answers a client has not taken; above it its next request waits. */
  readonly responseBacklogBytesMax: number;
  /** A client that takes none of such a backlog for this long is cut off. */
  readonly responseStallTimeoutMs: number;
  /** Where clients log in: the largest request before they have [sasl.server.max.receive.size], and how long they may take. */
  readonly beforeLogin?: { readonly requestBytesMax: number; readonly timeoutMs: number };
}

/** What holds unless a listener is told otherwise. */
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
};

/** What a listener allows its clients, from Kafka's keys; the rest is the listener's own. */
export function connectionLimits(server: ServerConfig): Partial<ConnectionLimits> {
  const idleMs = server.number('connections.max.idle.ms');
  return {
    requestBytesMax: server.number('socket.request.max.bytes'),
    idleTimeoutMs: idleMs < 0 ? Infinity : idleMs,
  };
}

/** The times of one long poll, in milliseconds. The server's values are untrusted. */
export interface LongPollTimes {
  /** When the client sent the request, on the client's clock. */
  readonly sentMs: number;
  /** When the client received the response, on the client's clock. */
  readonly receivedMs: number;
  /** How long the server had parked the request before there was something to return. */
  readonly parkedMs: number;
  /** When the server had both the request and something to return, on the server's clock. */
  readonly serverStartMs: number;
}

/**
 * Returns the start of the client span of a long poll, which excludes the time parked. The client's clock bounds the
 * result. Within the bounds the server's time applies, so that a request that was slow to arrive does not appear before
 * the write that it fetched.
 */
export function longPollStartMs({ sentMs, receivedMs, parkedMs, serverStartMs }: LongPollTimes): number {
  // The comparison also rejects NaN.
  const candidates = [sentMs + parkedMs, serverStartMs].filter((timeMs) => timeMs > sentMs);
  return Math.min(receivedMs, Math.max(sentMs, ...candidates));
}

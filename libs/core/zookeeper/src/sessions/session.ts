import type { ClientIdentity } from '../protocol/reply';
import type { AttachedSession } from '../writes/write-requests';

/** Minimum and maximum session timeout, in milliseconds. */
export interface SessionTimeouts {
  readonly minMs: number;
  readonly maxMs: number;
}

/** A client session, as seen by the connection that it is attached to. */
export interface Session {
  readonly id: bigint;
  /** Negotiated session timeout. The client must send a packet at least this often. */
  readonly timeoutMs: number;
  /**
   * The session in the metadata log. Undefined for a local session, which is read-only and ends with its connection.
   */
  readonly attached: AttachedSession | undefined;
  /** Monotonic time of the connect request. The session is guaranteed to live for `timeoutMs` from then. */
  readonly requestedMs: number;
  /** Whether the handshake reported to the client that this server is read-only. */
  readonly isReadOnly: boolean;
  /** Identities of the connection. The first is its IP address. */
  readonly identities: readonly ClientIdentity[];
}

/** Clamps the requested session timeout to the configured bounds. */
export function negotiatedTimeoutMs(requestedMs: number, { minMs, maxMs }: SessionTimeouts): number {
  return Math.min(maxMs, Math.max(minMs, requestedMs));
}

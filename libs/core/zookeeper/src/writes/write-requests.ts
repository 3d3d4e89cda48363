import type { ClientIdentity } from '../protocol/reply';

/** A session as one connection carries it: its number in the log, and that of the connection. */
export interface AttachedSession {
  readonly sessionId: number;
  readonly attachment: number;
}

/** A session in a RenewZookeeperSessions request. */
export interface RenewedSession extends AttachedSession {
  /** Milliseconds of the session timeout that had already passed when the shim sent the request; absent means 0. */
  readonly idleMs?: number;
}

/** Asks for a session to carry. */
export interface AttachSessionRequest {
  /** A session that is there; absent to begin one. */
  readonly sessionId?: number;
  /** How long it lives from now on without a sign of life. */
  readonly timeoutMs: number;
  /** Of a session that begins: what its client will prove itself by. */
  readonly password?: Buffer;
}

/** The session to carry. */
export interface AttachSessionResponse {
  /** Undefined when it has ended. */
  readonly session: AttachedSession | undefined;
  /** Whoever has applied the log up to this zxid knows the session. */
  readonly zxid: number;
}

/** Requests of one client that change znodes, in the order in which they came. */
export interface ClientWrites {
  readonly session: AttachedSession;
  readonly identities: readonly ClientIdentity[];
  /** Whole packets without their length: request header and body. */
  readonly packets: readonly Buffer[];
}

/** What clients of one server change, decided in this order. */
export interface WriteZnodesRequest {
  readonly clients: readonly ClientWrites[];
  /** The server's `zookeeper.kafka.chroot`, which determines the reserved paths; `/` by default. */
  readonly kafkaChroot?: string;
}

/** What became of a session, as seen by one connection. */
export type SessionState = 'live' | 'expired' | 'moved';

/** How the requests of one client are answered. */
export interface ClientReplies {
  /** Unless it is live, nothing was changed and there are no packets. */
  readonly sessionState: SessionState;
  /** Whole packets without their length, one for each request. */
  readonly packets: readonly Buffer[];
}

/** How they are answered. */
export interface WriteZnodesResponse {
  /** In the order of the request. Those missing at its end found no room beside the others, and are to ask again. */
  readonly clients: readonly ClientReplies[];
  /** They may be sent by whoever has applied the log up to this zxid. */
  readonly zxid: number;
}

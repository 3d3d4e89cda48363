import type { ClientIdentity } from '../protocol/reply';

/** A session bound to one connection: its id in the log, and the attachment counter that identifies the connection. */
export interface AttachedSession {
  readonly sessionId: number;
  readonly attachment: number;
}

/** A session in a RenewZookeeperSessions request. */
export interface RenewedSession extends AttachedSession {
  /** Milliseconds of the session timeout that had already passed when the shim sent the request; absent means 0. */
  readonly idleMs?: number;
}

/** A request to create a session or move it to a new connection. */
export interface AttachSessionRequest {
  /** Id of the session to resume; absent for a new session. */
  readonly sessionId?: number;
  /** Session timeout that applies from now on. */
  readonly timeoutMs: number;
  /** Password of a new session, required to reconnect. */
  readonly password?: Buffer;
}

/** The response to an `AttachSessionRequest`. */
export interface AttachSessionResponse {
  /** The attached session; undefined if it has expired. */
  readonly session: AttachedSession | undefined;
  /** The session is visible on every node that has applied the log up to this zxid. */
  readonly zxid: number;
  /** Whether the controller has `authorizer.class.name`. */
  readonly hasAuthorizer: boolean;
}

/** The write requests of one client, in arrival order. */
export interface ClientWrites {
  readonly session: AttachedSession;
  readonly identities: readonly ClientIdentity[];
  /** Request packets (header and body) without the length prefix. */
  readonly packets: readonly Buffer[];
}

/** The writes of the clients of one shim, processed in this order. */
export interface WriteZnodesRequest {
  readonly clients: readonly ClientWrites[];
  /** The server's `zookeeper.kafka.chroot`, which determines the reserved paths; `/` by default. */
  readonly kafkaChroot?: string;
}

/** State of a session from the viewpoint of one connection. `moved` means that another connection has resumed it. */
export type SessionState = 'live' | 'expired' | 'moved';

/** The replies to the write requests of one client. */
export interface ClientReplies {
  /** State of the session. Unless it is `live`, nothing was changed and there are no packets. */
  readonly sessionState: SessionState;
  /** One reply packet per request, without the length prefix. */
  readonly packets: readonly Buffer[];
}

/** The response to a `WriteZnodesRequest`. */
export interface WriteZnodesResponse {
  /**
   * Replies by client, in request order. Clients missing at the end did not fit into the batch and must be resubmitted.
   */
  readonly clients: readonly ClientReplies[];
  /** A shim may send the replies once it has applied the log up to this zxid. */
  readonly zxid: number;
}

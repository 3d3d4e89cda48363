/** The connection on which a request arrived, as seen by an API handler. */
export interface ClientConnection {
  /** Connection id, unique for the lifetime of the process. */
  readonly id: number;
  /** Name of the listener that accepted the connection. Determines which broker endpoints the client receives. */
  readonly listenerName: string;
  /** `host:port` of the client. */
  readonly remoteAddress: string;
  /** The client's principal, such as `User:alice`; `User:ANONYMOUS` without authentication. */
  readonly principal: string;
  /** Aborted when the connection closes, after which no response can be delivered. */
  readonly closed: AbortSignal;
  /** Marks the connection as authenticated, which lifts the listener's limits for unauthenticated clients. */
  markAuthenticated(principal: string): void;
  /** Closes the connection after the response to the current request has been sent. */
  closeAfterResponse(): void;
}

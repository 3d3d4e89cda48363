/** The server's interface to one client's socket. */
export interface ClientChannel {
  /** `host:port` of the client. */
  readonly remoteAddress: string;
  /** Principal from the client's TLS certificate, as `User:name`. */
  readonly principal?: string | undefined;
  /** Sends one packet, preserving order. Does nothing once the channel is closed. */
  send(packet: Buffer): void;
  /** Flushes pending output and closes the connection. `ClientConnection.closed` is called later. */
  close(): void;
}

/** The socket's interface to the server, for one client. */
export interface ClientConnection {
  /**
   * Handles one packet, without its length prefix. The buffer may be reused once the call returns and the returned
   * promise, if any, settles; the next packet must wait for that promise. Client input never makes it throw or reject.
   */
  receive(packet: Buffer): Promise<void> | undefined;
  /** Reports that the connection has closed. */
  closed(): void;
}

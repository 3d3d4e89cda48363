/** A client connection, as seen by the request handler. */
export interface ClientSocket {
  /** `host:port` of the client. */
  readonly remoteAddress: string;
  /** Principal from the client's TLS certificate, as `User:name`. */
  readonly principal?: string | undefined;
  /** Reports that the client has authenticated with SASL. A listener with `requiresSasl` may evict the client until then. */
  authenticate(): void;
  /** Sends one packet, preserving order. Does nothing once the socket is closed. */
  send(packet: Buffer): void;
  /** Flushes pending output and closes the socket. */
  close(): void;
}

/** Handles the packets of one client connection. */
export interface PacketHandler {
  /**
   * Handles one packet, without its length prefix. The buffer is valid until the call returns and the returned promise,
   * if any, settles; the next packet waits for that promise. An exception or a rejection is a bug and terminates the
   * process.
   */
  receive(packet: Buffer): Promise<void> | undefined;
  /** Called once, when the socket has closed. */
  closed(): void;
}

/** The server behind a ZooKeeper listener: handles client connections and four-letter words. */
export interface ZookeeperHandler {
  /** Accepts a connection whose first bytes are not a four-letter word. */
  accept(socket: ClientSocket): PacketHandler;
  /** Returns the response to a four-letter word. The listener sends it and closes the connection. */
  runFourLetterWord(word: string, remoteAddress: string): string;
  /** Reports a connection that the listener has closed because it exceeds a configurable limit. */
  limitExceeded(limit: 'packetSize' | 'connections' | 'connectionsPerIp', remoteAddress: string): void;
  /** Parses the first four bytes of a connection as a four-letter word. Returns undefined if they are not one. */
  parseFourLetterWord(firstBytes: Buffer): string | undefined;
}

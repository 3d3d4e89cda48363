import type { Endpoint } from '@milena/model';

/** Callbacks of a `PacketConnection`. They never run inside a call to the connector or the connection. */
export interface PacketHandlers {
  /** The connection is established and packets can be sent. */
  onOpen(): void;
  /** Receives one packet without its length prefix. The receiver may retain the buffer. */
  onPacket(packet: Buffer): void;
  /**
   * The connection closed or could not be established. Called exactly once, whichever side closed it, and no callback
   * follows.
   */
  onClosed(reason: string): void;
}

/** A connection that carries length-prefixed packets. */
export interface PacketConnection {
  /** Sends a packet after all earlier ones. Does nothing if the connection is closed. */
  send(packet: Buffer): void;
  /** Aborts the connection. Packets already sent may be lost. */
  close(): void;
}

/** Opens connections to servers, such as Kafka brokers and ZooKeeper, whose packets have a 4-byte length prefix. */
export interface PacketConnector {
  /** Starts connecting. The caller is responsible for any connection timeout. */
  connect(endpoint: Endpoint, handlers: PacketHandlers): PacketConnection;
}

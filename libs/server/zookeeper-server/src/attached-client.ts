import type { ConnectionStatistics, Session, WatchEvent } from '@milena/zookeeper';
import type { ClientChannel } from './client-channel';
import type { SaslAuthentication } from './sasl-authentication';

/** A client connection, as seen by the components that manage all clients. */
export interface AttachedClient {
  /** The client's session. Undefined until the handshake completes. */
  readonly session: Session | undefined;
  /** Monotonic time of the client's last packet. */
  readonly lastContactMs: number;
  /** The longest gap between two packets from the client on this connection. */
  readonly longestIdleMs: number;
  /** Whether outgoing packets are deferred until the session is renewed. */
  readonly hasDeferredPackets: boolean;
  /** Number of packets received. `sent` counts the packets sent. */
  readonly received: number;
  readonly sent: number;
  /** Number of requests that have no response yet. */
  readonly outstanding: number;
  readonly statistics: ConnectionStatistics;
  readonly channel: ClientChannel;
  /** SASL settings of the client's port; undefined if it has no SASL. */
  readonly logins: SaslAuthentication | undefined;
  /** Whether the connection is closing, so that nothing more is sent. */
  readonly isClosing: boolean;
  send(packet: Buffer): void;
  /** Sends the deferred packets if the session's lease now allows it. */
  sendDeferred(): void;
  /** Closes the connection after the response to closeSession, which needs no lease. */
  sessionClosed(): void;
  /** Closes the connection without ending the session. */
  close(reason: string): void;
  /** Sends a watch event, ahead of any later reply. */
  sendEvent(event: WatchEvent): void;
}

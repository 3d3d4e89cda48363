import type { ConnectionStatistics, Session, WatchEvent } from '@milena/zookeeper';
import type { ClientChannel } from './client-channel';
import type { SaslLogins } from './sasl-login';

/** A client as those see it who keep or look after all of them. */
export interface AttachedClient {
  /** Undefined until hands are shaken. */
  readonly session: Session | undefined;
  /** When it last gave a sign of life. */
  readonly lastHeardMs: number;
  /** The longest time between two of its packets on this connection. */
  readonly longestIdleMs: number;
  /** Whether packets for it wait until its session is renewed. */
  readonly hasDeferredPackets: boolean;
  /** Packets received and sent. */
  readonly received: number;
  readonly sent: number;
  /** Requests that are not answered yet. */
  readonly outstanding: number;
  readonly statistics: ConnectionStatistics;
  readonly channel: ClientChannel;
  /** Undefined if its port has no SASL. */
  readonly logins: SaslLogins | undefined;
  /** Whether nothing more is sent to it. */
  readonly isClosing: boolean;
  /** Sends a reply. */
  send(packet: Buffer): void;
  /** Sends the deferred packets if the session's lease now allows it. */
  sendDeferred(): void;
  /** Closes the connection after the response to closeSession, which needs no lease. */
  sessionClosed(): void;
  /** Closes the connection; the session is not ended by it. */
  close(reason: string): void;
  /** Tells of an event, before anything that is answered later. */
  tell(event: WatchEvent): void;
}

import type { SaslStep } from '@milena/security';
import type { Session } from '@milena/zookeeper';

/** SASL authentication of a client port. */
export interface SaslAuthentication {
  /** Whether clients must authenticate before any other request (`sessionRequireClientSASLAuth`). */
  readonly isRequired: boolean;
  /** Starts a SASL exchange. The returned function is called with each client token and never rejects. */
  begin(remoteAddress: string): SaslExchange;
}

/** The SASL exchange of one connection: takes a client token and returns the next step. */
export type SaslExchange = (token: string) => Promise<SaslStep>;

/** Four-letter words that stay available when SASL is required, because they reveal no znode, session or client. */
export const UNAUTHENTICATED_WORDS: readonly string[] = ['ruok', 'isro', 'srvr', 'mntr'];

/** Whether SASL is required and the connection has not authenticated yet. */
export function needsAuthentication(logins: SaslAuthentication | undefined, { identities }: Session): boolean {
  return logins?.isRequired === true && !identities.some(({ scheme }) => scheme === 'sasl');
}

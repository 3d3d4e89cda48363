import type { SaslAuthenticator } from '@milena/authentication';
import type { AdminCaller, GatewayServer } from '@milena/gateway-server';
import { failure, invariant, success, type Result } from '@milena/model';
import type { CallContext } from '@milena/platform';
import { ANONYMOUS, type SaslSuccess } from '@milena/security';
import type { NodeSecurity } from '@milena/service-process';
import type { BrowserSession } from './console/browser-sessions';

/** The part of a gateway against which passwords are verified. */
export type CredentialSource = Pick<GatewayServer, 'image' | 'hasCaughtUp'>;

/** A caller of the gateway. `session` is set if an HTTP request has a valid session cookie and no `authorization` header. */
export interface GatewayCaller extends CallContext {
  readonly session?: BrowserSession;
}

/** Resolves to the caller's principal. A stream calls it again every second. */
export type IdentifyCaller = (caller: GatewayCaller) => Promise<Result<string>>;

/**
 * Creates the function that authenticates callers on a gateway listener. With SASL it uses the `authorization` header,
 * else the browser session, else the client certificate. Without SASL it uses the certificate, if any.
 */
export function identifyCallers(gateway: CredentialSource, security: NodeSecurity, listener: string): IdentifyCaller {
  const logins = security.saslAuthenticator(listener);
  const { clientAuth } = security.config.security(listener);
  return async (caller) => {
    const { peer: remoteAddress, tls, authorization, session } = caller;
    const certified = tls?.principal;
    // A closed socket has lost its address and certificate, so the call would bypass ACLs that name a host.
    if (!/:\d+$/.test(remoteAddress) || (clientAuth === 'required' && certified === undefined))
      return failure('SASL_AUTHENTICATION_FAILED', 'the connection is closed');
    if (session !== undefined)
      return session.isLive()
        ? success(session.principal)
        : failure('SASL_AUTHENTICATION_FAILED', 'the session has ended; sign in again');
    if (logins === undefined || (certified !== undefined && authorization === undefined))
      return success(certified ?? ANONYMOUS);
    const verified = await verifyHeader(gateway, logins, caller);
    return verified.ok ? success(`User:${verified.value.user}`) : verified;
  };
}

/** Verifies a caller's `authorization` header. A failure is audited and delayed. */
export async function verifyHeader(
  gateway: CredentialSource,
  sasl: SaslAuthenticator,
  { peer: remoteAddress, authorization }: CallContext,
): Promise<Result<SaslSuccess>> {
  // While the gateway replays the metadata log, its image may contain outdated passwords.
  if (authorization !== undefined && !gateway.hasCaughtUp())
    return failure('BROKER_NOT_AVAILABLE', 'this gateway has not caught up with the metadata log yet');
  const outcome = await sasl.authenticateHeader(authorization, { remoteAddress, image: () => gateway.image() });
  if (!('rejection' in outcome)) return success(outcome);
  return failure(outcome.isBusy ? 'BROKER_NOT_AVAILABLE' : 'SASL_AUTHENTICATION_FAILED', outcome.rejection);
}

/** The principal, address and trace of an authenticated call. */
export function adminCaller({ principal, peer: remoteAddress, trace }: CallContext): AdminCaller {
  invariant(principal !== undefined, 'the caller must be authenticated before the call is handled');
  return { principal, remoteAddress, ...(trace && { trace }) };
}

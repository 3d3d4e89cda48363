import type { AdminCaller, GatewayServer } from '@milena/gateway-server';
import { failure, invariant, success } from '@milena/model';
import type { NodeSecurity } from '@milena/node-security';
import type { CallContext } from '@milena/platform';
import type { AuthenticateCaller } from '@milena/rpc';
import { ANONYMOUS } from '@milena/security';

/**
 * Creates the function that authenticates callers on a gateway listener. With SASL it uses the `authorization` header,
 * or the client certificate if the header is absent. Without SASL it uses the certificate, if any.
 */
export function identifyCallers(
  gateway: Pick<GatewayServer, 'image' | 'hasCaughtUp'>,
  security: NodeSecurity,
  listener: string,
): AuthenticateCaller {
  const logins = security.saslAuthenticator(listener);
  const { clientAuth } = security.config.security(listener);
  return async ({ peer: remoteAddress, tls, authorization }) => {
    const certified = tls?.principal;
    // A closed socket has lost its address and certificate, so the call would bypass ACLs that name a host.
    if (!/:\d+$/.test(remoteAddress) || (clientAuth === 'required' && certified === undefined))
      return failure('SASL_AUTHENTICATION_FAILED', 'the connection is closed');
    if (logins === undefined || (certified !== undefined && authorization === undefined))
      return success(certified ?? ANONYMOUS);
    // While the gateway replays the metadata log, its image may contain outdated passwords.
    if (authorization !== undefined && !gateway.hasCaughtUp())
      return failure('BROKER_NOT_AVAILABLE', 'this gateway has not caught up with the metadata log yet');
    const login = await logins.authenticateHeader(authorization, { remoteAddress, image: () => gateway.image() });
    if (!('rejection' in login)) return success(`User:${login.user}`);
    return failure(login.isBusy ? 'BROKER_NOT_AVAILABLE' : 'SASL_AUTHENTICATION_FAILED', login.rejection);
  };
}

/** The principal, address and trace of an authenticated call. */
export function adminCaller({ principal, peer: remoteAddress, trace }: CallContext): AdminCaller {
  invariant(principal !== undefined, 'the caller must be authenticated before the call is handled');
  return { principal, remoteAddress, ...(trace && { trace }) };
}

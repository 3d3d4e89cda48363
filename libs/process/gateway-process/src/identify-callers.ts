import type { AdminCaller, GatewayServer } from '@milena/gateway-server';
import { failure, invariant, success } from '@milena/model';
import type { NodeSecurity } from '@milena/node-security';
import type { CallContext } from '@milena/platform';
import type { Identify } from '@milena/rpc';
import { ANONYMOUS } from '@milena/security';

/** Who calls at a listener: by header where it has SASL, else or without one by certificate. */
export function identifyCallers(
  gateway: Pick<GatewayServer, 'image' | 'hasCaughtUp'>,
  security: NodeSecurity,
  listener: string,
): Identify {
  const logins = security.logins(listener);
  const { clientAuth } = security.config.security(listener);
  return async ({ peer: remoteAddress, tls, authorization }) => {
    const certified = tls?.principal;
    // With a connection goes what is known of it, and ACLs that name a host would pass the call by.
    if (!/:\d+$/.test(remoteAddress) || (clientAuth === 'required' && certified === undefined))
      return failure('SASL_AUTHENTICATION_FAILED', 'the connection is gone');
    if (logins === undefined || (certified !== undefined && authorization === undefined))
      return success(certified ?? ANONYMOUS);
    // While the gateway replays the metadata log, its image has passwords that were changed later.
    if (authorization !== undefined && !gateway.hasCaughtUp())
      return failure('BROKER_NOT_AVAILABLE', 'this gateway has not caught up with a quorum yet');
    const login = await logins.byHeader(authorization, { remoteAddress, image: () => gateway.image() });
    if (!('refusal' in login)) return success(`User:${login.user}`);
    return failure(login.isBusy ? 'BROKER_NOT_AVAILABLE' : 'SASL_AUTHENTICATION_FAILED', login.refusal);
  };
}

/** The caller of a call that was identified. */
export function adminCaller({ principal, peer: remoteAddress, trace }: CallContext): AdminCaller {
  invariant(principal !== undefined, 'callers are identified first');
  return { principal, remoteAddress, ...(trace && { trace }) };
}

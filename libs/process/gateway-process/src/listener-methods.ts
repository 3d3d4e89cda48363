import type { AdminMethod, GatewayServer } from '@milena/gateway-server';
import { failure } from '@milena/model';
import type { NodeSecurity } from '@milena/node-security';
import type { CallContext } from '@milena/platform';
import { ANONYMOUS } from '@milena/security';

/** A method of the admin API as a listener calls it: with what the caller has shown, not yet with who that is. */
export type ListenerMethod = AdminMethod<CallContext>;

/** The methods of a gateway behind the logins of a listener: by header where it has SASL, else or without one by certificate. */
export function listenerMethods(
  gateway: GatewayServer,
  security: NodeSecurity,
  listener: string,
): readonly ListenerMethod[] {
  const logins = security.logins(listener);
  const { clientAuth } = security.config.security(listener);
  return gateway.methods.map(({ method, answer }) => ({
    method,
    async answer(request, { peer: remoteAddress, tls, authorization, trace }) {
      const answerAs = (principal: string) => answer(request, { principal, remoteAddress, ...(trace && { trace }) });
      const certified = tls?.principal;
      // Its connection is gone, and with it what the handshake told.
      if (clientAuth === 'required' && certified === undefined)
        return failure('SASL_AUTHENTICATION_FAILED', 'no certificate');
      if (logins === undefined || (certified !== undefined && authorization === undefined))
        return answerAs(certified ?? ANONYMOUS);
      const login = await logins.byHeader(authorization, { remoteAddress, image: () => gateway.image() });
      return 'refusal' in login ? failure('SASL_AUTHENTICATION_FAILED', login.refusal) : answerAs(`User:${login.user}`);
    },
  }));
}

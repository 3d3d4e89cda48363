import { saslFindings } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import { SaslAuthenticator, PasswordVerifier } from '@milena/authentication';
import type { Logger } from '@milena/platform';

/** Name and security protocol of the client listener when `sasl.enabled.mechanisms` is set. */
export const SASL_LISTENER = 'SASL_PLAINTEXT';

/** Name of the listener that serves the sockets of clients. */
export function clientListenerName(server: ServerConfig): string {
  return server.isGiven('sasl.enabled.mechanisms') ? SASL_LISTENER : 'PLAINTEXT';
}

/** The SASL authentication of the client listener; undefined without SASL. Throws if a `sasl.*` key is wrong or missing. */
export function createSaslAuthentication(server: ServerConfig, logger: Logger): SaslAuthenticator | undefined {
  if (clientListenerName(server) !== SASL_LISTENER) {
    if (server.isGiven('sasl.jaas.config')) throw new Error('config: sasl.jaas.config needs sasl.enabled.mechanisms');
    return undefined;
  }
  const listener = { name: SASL_LISTENER, hasTls: false, hasSasl: true, clientAuth: 'none', keys: () => server };
  const problems = [...saslFindings(listener)].map(([key, message]) => `config: ${key} ${message}`);
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return new SaslAuthenticator(listener, {
    passwords: new PasswordVerifier(),
    audit: (event) => logger.warn('failed to authenticate client', { ...event }),
    logger,
  });
}

import { createRequire } from 'node:module';
import { join } from 'node:path';
import { PasswordVerifier, SaslAuthenticator } from '@milena/authentication';
import { saslFindings } from '@milena/config';
import type { ServerConfig } from '@milena/config-schema';
import type { Logger } from '@milena/platform';
import type { ClientConfigs } from '../control/json-lines';
import type { SecurityOptions } from './security-options';
import type * as tlsBundle from './tls-main';

/** The SASL mechanisms that take a password, in the order in which a client's configuration prefers them. */
export const PASSWORD_MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const;

/** The security of the listener that serves the sockets of clients, on every broker. */
export interface ClientListener {
  /** The security protocol, which is also the name of the listener. */
  readonly protocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';
  readonly tls: Awaited<ReturnType<typeof tlsBundle.createTls>> | undefined;
  readonly sasl: SaslAuthenticator | undefined;
}

/** Generates the certificates, which are valid for `advertisedHost` and loopback. Throws if a `sasl.*` key is wrong or missing. */
export async function createClientListener(
  { hasTls, hasClientCertificates, users }: SecurityOptions,
  { server, advertisedHost, logger }: { server: ServerConfig; advertisedHost: string; logger: Logger },
): Promise<ClientListener> {
  const hasSasl = server.isGiven('sasl.enabled.mechanisms');
  if (!hasSasl && server.isGiven('sasl.jaas.config'))
    throw new Error('config: sasl.jaas.config needs sasl.enabled.mechanisms');
  const protocol = `${hasSasl ? 'SASL_' : ''}${hasTls ? 'SSL' : 'PLAINTEXT'}` as const;
  const listener = { name: protocol, hasTls, hasSasl, clientAuth: 'none', keys: () => server };
  const problems = hasSasl ? [...saslFindings(listener)].map(([key, message]) => `config: ${key} ${message}`) : [];
  if (problems.length > 0) throw new Error(problems.join('\n'));
  const audit = (event: object): void => logger.warn('failed to authenticate client', { ...event });
  const hosts = [...new Set([advertisedHost, 'localhost', '127.0.0.1', '::1'])];
  const openKeyStores = (options: ReadonlyMap<string, string>) => loadTls().openHttpsStores(options, logger);
  const shared = { passwords: new PasswordVerifier(), audit, logger, openKeyStores };
  return {
    protocol,
    sasl: hasSasl ? new SaslAuthenticator(listener, shared) : undefined,
    tls: hasTls ? await loadTls().createTls(hosts, hasClientCertificates ? [...users.keys()] : [], logger) : undefined,
  };
}

/** Loads the bundle for TLS, so that other clusters never read or compile that code. */
function loadTls(): typeof tlsBundle {
  return createRequire(join(__dirname, 'server.js'))('./tls.js') as typeof tlsBundle;
}

/** Returns librdkafka's properties for each user. The default client is the first user, if there is one. */
export function clientConfigsOf(
  listener: ClientListener,
  security: SecurityOptions,
  brokers: readonly string[],
): ClientConfigs {
  const configOf = (user?: string) => ({
    'bootstrap.servers': brokers.join(','),
    ...securityProperties(listener, security, user),
  });
  const users = [...security.users.keys()];
  return {
    clientConfig: configOf(users[0]),
    userConfigs: Object.fromEntries(users.map((user) => [user, configOf(user)])),
  };
}

function securityProperties(
  { protocol, tls, sasl }: ClientListener,
  { users }: SecurityOptions,
  user: string | undefined,
): Record<string, string> {
  const common = { 'security.protocol': protocol.toLowerCase(), ...(tls && { 'ssl.ca.pem': tls.ca }) };
  if (user === undefined) return common;
  const own = tls?.clients.get(user);
  if (own !== undefined) return { ...common, 'ssl.certificate.pem': own.certificate, 'ssl.key.pem': own.key };
  const mechanism = PASSWORD_MECHANISMS.find((each) => sasl?.mechanisms.includes(each));
  if (mechanism === undefined)
    throw new Error(`users: sasl.enabled.mechanisms must list one of ${PASSWORD_MECHANISMS.join(', ')}`);
  return { ...common, 'sasl.mechanisms': mechanism, 'sasl.username': user, 'sasl.password': users.get(user) ?? '' };
}

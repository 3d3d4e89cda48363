import type { ServerConfig } from '@milena/config-schema';
import type { ListenerOverrides } from './listener-overrides';

/** Kafka's four security protocols. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

/** The security protocol of a listener: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. */
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

/** The TLS and SASL settings of a listener. */
export interface ListenerSecurity {
  readonly name: string;
  readonly hasTls: boolean;
  readonly hasSasl: boolean;
  /** The effective `ssl.client.auth`: `required`, `requested` or `none`. */
  readonly clientAuth: string;
  /** The configuration with the overrides of this listener applied, and those of `mechanism` if given. */
  keys(mechanism?: string): ServerConfig;
}

/**
 * Parses `listener.security.protocol.map` without validating it. A listener that is named after a security protocol
 * needs no entry.
 */
export function protocolMap(server: ServerConfig): ReadonlyMap<string, string> {
  const items = server.string('listener.security.protocol.map').toUpperCase().split(',');
  const pairs = items.map((item) => item.split(':').map((part) => part.trim())).filter(([name]) => name !== '');
  return new Map([
    ...SECURITY_PROTOCOLS.map((protocol) => [protocol, protocol] as const),
    ...pairs.map(([name = '', ...rest]) => [name, rest.join(':')] as const),
  ]);
}

/** The security settings of the named listener. A listener that is not in the protocol map is PLAINTEXT. */
export function listenerSecurity(server: ServerConfig, overrides: ListenerOverrides, name: string): ListenerSecurity {
  const protocol = protocolMap(server).get(name) ?? 'PLAINTEXT';
  const keys = (mechanism?: string): ServerConfig => overrides.keys(server, name, mechanism);
  // KIP-684: on SASL_SSL, ssl.client.auth applies only if it has the listener prefix.
  const requestsCertificate =
    protocol === 'SSL' || (protocol === 'SASL_SSL' && overrides.of(name).has('ssl.client.auth'));
  const clientAuth = requestsCertificate ? keys().string('ssl.client.auth') : 'none';
  return { name, hasTls: protocol.endsWith('SSL'), hasSasl: protocol.startsWith('SASL'), clientAuth, keys };
}

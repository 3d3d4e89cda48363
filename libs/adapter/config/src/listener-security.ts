import type { ServerConfig } from '@milena/config-schema';
import type { ListenerOverrides } from './listener-overrides';

/** Kafka's four. */
export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

/** One of them. */
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

/** How a listener is secured. */
export interface ListenerSecurity {
  readonly name: string;
  readonly hasTls: boolean;
  readonly hasSasl: boolean;
  /** `required`, `requested` or `none`. */
  readonly clientAuth: string;
  /** The keys as they hold for it, or for one of its mechanisms. */
  keys(mechanism?: string): ServerConfig;
}

/** The items of `listener.security.protocol.map`, unchecked. A listener that is called as a protocol needs none. */
export function protocolMap(server: ServerConfig): ReadonlyMap<string, string> {
  const items = server.string('listener.security.protocol.map').toUpperCase().split(',');
  const pairs = items.map((item) => item.split(':').map((part) => part.trim())).filter(([name]) => name !== '');
  return new Map([
    ...SECURITY_PROTOCOLS.map((protocol) => [protocol, protocol] as const),
    ...pairs.map(([name = '', ...rest]) => [name, rest.join(':')] as const),
  ]);
}

/** Of the listener of that name; one that the map does not name is plain. */
export function listenerSecurity(server: ServerConfig, overrides: ListenerOverrides, name: string): ListenerSecurity {
  const protocol = protocolMap(server).get(name) ?? 'PLAINTEXT';
  const keys = (mechanism?: string): ServerConfig => overrides.keys(server, name, mechanism);
  // KIP-684
  const asks = protocol === 'SSL' || (protocol === 'SASL_SSL' && overrides.of(name).has('ssl.client.auth'));
  const clientAuth = asks ? keys().string('ssl.client.auth') : 'none';
  return { name, hasTls: protocol.endsWith('SSL'), hasSasl: protocol.startsWith('SASL'), clientAuth, keys };
}

import type { ListenerConfig } from './listener-config';
import type { ListenerOverrides } from './listener-overrides';
import type { ListenerSecurity } from './listener-security';

/**
 * Requires client certificates on an SSL listener that is dedicated to traffic between nodes: the controller listener,
 * or the inter-broker listener of a broker that has other listeners too. `listener.name.NAME.ssl.client.auth` can relax
 * this only for the inter-broker listener.
 */
export function withServiceClientAuth(
  security: ListenerSecurity,
  { controller, peer, clients }: ListenerConfig,
  overrides: ListenerOverrides,
): ListenerSecurity {
  const { name, hasTls, hasSasl } = security;
  const isDedicatedPeer = name === peer?.name && clients.length > 1 && !overrides.of(name).has('ssl.client.auth');
  const isForServices = name === controller?.name || isDedicatedPeer;
  return hasTls && !hasSasl && isForServices ? { ...security, clientAuth: 'required' } : security;
}

/**
 * Whether services use TLS on a listener. Services do not use SASL, so on a SASL_PLAINTEXT listener they use TLS if they do
 * on the controller listener.
 */
export function servicesUseTls(
  config: { readonly security: (listener: string) => ListenerSecurity; readonly serviceListeners: readonly string[] },
  listener: string,
): boolean {
  const { hasTls, hasSasl } = config.security(listener);
  return hasTls || (hasSasl && config.serviceListeners.some((name) => config.security(name).hasTls));
}

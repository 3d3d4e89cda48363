import { isIP } from 'node:net';
import type { ConnectionOptions, SecureContextOptions } from 'node:tls';
import type { Logger } from '@milena/platform';
import { KeyStores } from './key-stores';

/**
 * Returns the options for `tls.connect`. The server's certificate is always verified. Its host name is verified unless
 * `ssl.endpoint.identification.algorithm` is empty.
 */
export function clientOptions(stores: KeyStores, host?: string): ConnectionOptions {
  return {
    secureContext: stores.current().context,
    rejectUnauthorized: true,
    ...(host !== undefined && { host, ...(isIP(host) === 0 && { servername: host }) }),
    ...(!verifiesHostname(stores) && { checkServerIdentity: () => undefined }),
  };
}

/**
 * Loads the stores that `ssl.*` options name, or throws, and returns a function that gives the options of an HTTPS
 * request. They have no `secureContext`, because an agent would share connections between different contexts.
 */
export function openHttpsStores(keys: ReadonlyMap<string, string>, logger: Logger): () => SecureContextOptions {
  const stores = new KeyStores((key) => keys.get(key), logger, { checkUris() {}, nowMs: () => performance.now() });
  return () => stores.current().options;
}

/** Whether a client checks that a server's certificate names its host. As in Kafka, an empty algorithm disables that. */
export function verifiesHostname(stores: KeyStores): boolean {
  return stores.keys('ssl.endpoint.identification.algorithm') !== '';
}

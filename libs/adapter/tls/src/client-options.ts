import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { KeyStores } from './key-stores';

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

/** Whether a client checks that a server's certificate names its host. As in Kafka, an empty algorithm disables that. */
export function verifiesHostname(stores: KeyStores): boolean {
  return stores.keys('ssl.endpoint.identification.algorithm') !== '';
}
